// The script tag's `gaia`: one object for the life of a page, and behind it an app for each student.

import { type App, type Options, open } from "./app.js";
import { newSource } from "./batch.js";
import { follow, type H5PDispatcher } from "./h5p.js";
import { type PassSource, parsePass } from "./pass.js";

/** Adds one of the page's listeners to an app. Returns a function that removes it. */
type Listening = (app: App) => () => void;

interface Student extends Options {
  app: App;
  isClosed: boolean;
  holder?: string | undefined;
}

export class Follower {
  private student: Student | undefined;
  /** One for all apps: a site may bring a tag with each page, and a pass allows few sources. */
  private readonly source = newSource();
  /** The page's listeners, each with what removes it from the student's app. */
  private readonly listeners = new Map<Listening, () => void>();
  private readonly dispatchers = new WeakSet<H5PDispatcher>();

  readonly app: App;

  constructor(
    /** Called before each use of `app`, and may call `start`. */
    private readonly look: () => void,
    /** Gets the pass of a student who signs out, and a pass that has ended. */
    private readonly onEnd: (pass: PassSource) => void,
  ) {
    const now = () => this.current();
    this.app = {
      answer: (correct) => now().answer(correct),
      correct: () => now().correct(),
      error: () => now().error(),
      hint: () => now().hint(),
      help: () => now().help(),
      record: (metricType, value) => now().record(metricType, value),
      h5p: (dispatcher) => this.h5p(dispatcher),
      handIn: (questionId, text) => now().handIn(questionId, text),
      onAnswer: (listener) => this.listen((app) => app.onAnswer(listener)),
      onProblem: (listener) => this.listen((app) => app.onProblem(listener)),
      flush: (timeoutMs) => now().flush(timeoutMs),
      close: (options) => {
        // No look: the next student's tag may be in the page already.
        const student = this.student ?? this.start({ url: "", pass: "" });
        student.isClosed = true;
        onEnd(student.pass);
        return student.app.close(options);
      },
      get counters() {
        return now().counters;
      },
      get problem() {
        return now().problem;
      },
    };
  }

  /** Whether a tag or the address has named a pass. */
  get isStarted(): boolean {
    return Boolean(this.student?.pass);
  }

  /** Whom the student's backend has named; undefined until it has. */
  get holder(): string | undefined {
    return this.student?.holder;
  }

  /** Goes on with the student of the pass. Only a new app is safe while that may be another. */
  start({ url, pass }: Options): Student {
    const last = this.student;
    if (last && !last.isClosed && last.url === url && isSameHolder(last.pass, pass)) {
      last.pass = pass;
      return last;
    }
    for (const remove of this.listeners.values()) remove();
    const asked: Omit<Student, "app"> = { url, pass, isClosed: false };
    let inUse = pass;
    const ask = () => {
      inUse = asked.pass;
      if (typeof inUse !== "function") return inUse;
      return Promise.resolve(inUse()).then((given) => {
        asked.holder ??= parsePass(given)?.holder;
        return given;
      });
    };
    const student = Object.assign(asked, { app: open({ url, pass: ask }, this.source) });
    this.student = student;
    if (last) {
      // Its backend would now answer for the next student.
      if (typeof last.pass === "function") last.pass = "";
      if (!last.isClosed) void last.app.close();
    }
    student.app.onProblem((problem) => problem === "PASS_EXPIRED" && this.onEnd(inUse));
    for (const add of this.listeners.keys()) this.listeners.set(add, add(student.app));
    return student;
  }

  h5p(dispatcher: H5PDispatcher): void {
    if (typeof dispatcher?.on !== "function") this.current().h5p(dispatcher);
    else if (!this.dispatchers.has(dispatcher)) {
      this.dispatchers.add(dispatcher);
      follow(dispatcher, this.app.record);
    }
  }

  /** Without a pass the page's calls must still work, and `problem` says what is missing. */
  private current(): App {
    this.look();
    return (this.student ?? this.start({ url: "", pass: "" })).app;
  }

  private listen(add: Listening): () => void {
    this.listeners.set(add, add(this.current()));
    return () => {
      this.listeners.get(add)?.();
      this.listeners.delete(add);
    };
  }
}

function isSameHolder(one: PassSource, other: PassSource): boolean {
  const holder = parsePass(one)?.holder;
  return holder !== undefined && holder === parsePass(other)?.holder;
}
