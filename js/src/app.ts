// The public API: collects the metrics of one student into batches, and takes their written answers.

import { type Metric, newSource, type Omission, type Source } from "./batch.js";
import { follow, type H5PDispatcher } from "./h5p.js";
import { type Counters, MAX_PENDING, Outbox } from "./outbox.js";
import type { PassSource } from "./pass.js";
import { Problem, type ProblemListener } from "./problem.js";
import { publish } from "./publish.js";
import { BrowserStore } from "./store.js";
import { Turn } from "./turn.js";
import { Written, type WrittenAnswer } from "./written.js";

const METRIC_TYPE = /^[\w.:-]{1,128}$/;
const MAX_VALUE = 9e9;
const URGENT = ["error", "hesitation", "help"];
const BATCH_SIZE = 100;
const MAX_OMISSIONS = 100;
const FLUSH_TIMEOUT_MS = 10_000;
const AFTER_CLOSE = "a metric after close() is dropped: the next student needs a new start";

export interface Options {
  /** The address of `gaia web`, such as `https://gaia.school.example`. */
  url: string;
  /** The student's pass. A function is called at the start, and again when the pass has ended. */
  pass: PassSource;
  /** With `false` it asks for no marks: a hand-in ends as `waiting`, once the cluster has it. */
  marks?: boolean;
}

export interface CloseOptions {
  /** Delete this student's unsent metrics and their hand-ins from the device. */
  forget?: boolean;
  /** How long to try sending them first; 10 s by default. */
  timeoutMs?: number;
}

/** One student in one app. No method throws. Those that record return whether the metric is kept. */
export interface App {
  /** The student gave an answer. Records `correct` or `error`. */
  answer(correct: boolean): boolean;
  /** An answer was right. */
  correct(): boolean;
  /** An answer was wrong. Sent at once. */
  error(): boolean;
  /** A hint was shown. */
  hint(): boolean;
  /** The student asked for help. Sent at once. */
  help(): boolean;
  /** Records any metric. A type has up to 128 of `A-Za-z0-9._:-`. The value is 1 by default. */
  record(metricType: string, value?: number): boolean;
  /** Records the answers of H5P activities. Pass `H5P.externalDispatcher`. */
  h5p(dispatcher: H5PDispatcher): void;
  /**
   * Hands in a written answer. Resolves when it is marked or refused, which may take long. The same
   * text again, before its mark or within 2 s of the last call, is the same hand-in.
   */
  handIn(questionId: string, text: string): Promise<WrittenAnswer>;
  /**
   * Calls `listener` with each change of the newest answer to each question, also of those from
   * before a reload. Returns a function that ends the calls.
   */
  onAnswer(listener: (answer: WrittenAnswer) => void): () => void;
  /**
   * Calls `listener` with `problem` as it is, and then with each change of it. Returns a function
   * that ends the calls.
   */
  onProblem(listener: ProblemListener): () => void;
  /** Sends now. Resolves to false if metrics or answers still wait after the time, 10 s by default. */
  flush(timeoutMs?: number): Promise<boolean>;
  /** Flushes and ends. What is not sent stays on the device for the student's next visit. */
  close(options?: CloseOptions): Promise<boolean>;
  /** A copy of the counts. */
  readonly counters: Counters;
  /** Why nothing arrives, such as `NO_ANSWER` or `NOT_YOUR_CLASS`; empty if all is well. */
  readonly problem: string;
}

/** Starts to send one student's metrics. Returns at once, also without a network. */
export function connect(options: Options): App {
  return open(options, newSource());
}

/** Returns an app that takes the numbers of its batches from `source`. */
export function open({ url, pass, marks = true }: Options, source: Source): App {
  if (typeof url !== "string") throw new TypeError("GAIA: `url` must be the address of gaia web");
  const root = url.replace(/\/+$/, "");
  const turn = new Turn();
  const outbox = new Outbox(
    (text, batches, keepalive) => publish(root, text, batches, keepalive, turn),
    (holder) => new BrowserStore(holder),
    pass,
  );
  const written = new Written(root, outbox, marks);
  const buffer = new Buffer(outbox, source, turn);
  const followed = new WeakSet<H5PDispatcher>();
  const record = (metricType: string, value: unknown = 1) => buffer.record(metricType, value);
  const flush = async (timeoutMs = FLUSH_TIMEOUT_MS) =>
    (await Promise.all([buffer.flush(timeoutMs), written.flush(timeoutMs)])).every(Boolean);
  return {
    answer: (correct) => buffer.answer(correct),
    correct: () => record("correct"),
    error: () => record("error"),
    hint: () => record("hint"),
    help: () => record("help"),
    record,
    h5p(dispatcher) {
      if (typeof dispatcher?.on !== "function") {
        return outbox.status.warn("NO_H5P", "h5p() needs H5P.externalDispatcher; has H5P loaded?");
      }
      if (followed.has(dispatcher)) return;
      followed.add(dispatcher);
      follow(dispatcher, (metricType, value) => buffer.closed || record(metricType, value));
    },
    handIn: (questionId, text) => written.handIn(questionId, text),
    onAnswer: (listener) => written.listen(listener),
    onProblem: (listener) => outbox.status.listen(listener),
    flush,
    async close({ forget = false, timeoutMs = FLUSH_TIMEOUT_MS } = {}) {
      buffer.closed = true;
      written.mute();
      const sent = await flush(timeoutMs);
      written.close();
      await buffer.close(forget);
      if (forget) written.forget();
      return sent;
    },
    get counters() {
      return { ...outbox.counters };
    },
    get problem() {
      return outbox.problem;
    },
  };
}

/** Metrics that are in no batch yet. */
class Buffer {
  private metrics: Metric[] = [];
  private readonly omissions = new Map<string, Omission>();
  private timer: ReturnType<typeof setTimeout> | undefined;
  closed = false;
  /** Whether the page is being left. No timer runs after that. */
  private gone = false;

  private readonly listeners = Object.entries({
    online: () => this.outbox.wake(),
    pagehide: () => {
      this.gone = true;
      this.leave();
    },
    pageshow: () => {
      this.gone = false;
    },
    // Tablets end a hidden page without `pagehide`.
    visibilitychange: () => (document.hidden ? this.leave() : this.outbox.wake()),
  });

  constructor(
    private readonly outbox: Outbox,
    private readonly source: Source,
    private readonly turn: Turn,
  ) {
    for (const [name, listener] of this.listeners) globalThis.addEventListener?.(name, listener);
  }

  answer(correct: unknown): boolean {
    if (correct === true || correct === 1) return this.record("correct", 1);
    if (correct === false || correct === 0) return this.record("error", 1);
    // "false" would be right, and undefined wrong.
    return this.reject("answer() takes true or false");
  }

  record(metricType: unknown, given: unknown): boolean {
    if (metricType === "correct" && given === false) return this.answer(false);
    const value = typeof given === "boolean" ? Number(given) : given;
    if (typeof metricType !== "string" || !METRIC_TYPE.test(metricType)) {
      return this.reject("a metric's type has 1 to 128 characters of A-Za-z0-9._:-");
    }
    if (typeof value !== "number" || !(Math.abs(value) <= MAX_VALUE)) {
      return this.reject("a metric's value is a number from -9e9 to 9e9");
    }
    const { counters, stopped } = this.outbox;
    counters.recorded++;
    if (this.closed || stopped) {
      counters.dropped++;
      if (this.closed) this.outbox.status.end(new Problem("CLOSED", AFTER_CLOSE));
      return false;
    }
    const hasRoom = counters.pending < MAX_PENDING;
    if (hasRoom) {
      counters.pending++;
      this.metrics.push({ metricType, value, eventTimeMs: Date.now() });
    } else {
      counters.dropped++;
      this.omit(metricType);
    }
    if (hasRoom && (URGENT.includes(metricType) || this.metrics.length >= BATCH_SIZE)) this.send();
    else this.timer ??= setTimeout(() => this.send(), this.turn.waitMs());
    // The page's own listeners for `pagehide` may run after ours.
    if (this.gone) queueMicrotask(() => this.leave());
    return hasRoom;
  }

  flush(timeoutMs: number): Promise<boolean> {
    this.seal();
    return this.outbox.drain(timeoutMs);
  }

  async close(forget: boolean): Promise<void> {
    for (const [name, listener] of this.listeners) globalThis.removeEventListener?.(name, listener);
    await this.outbox.close(forget);
  }

  private reject(message: string): false {
    this.outbox.counters.recorded++;
    this.outbox.counters.rejected++;
    this.outbox.status.warn("INVALID_METRIC", message);
    return false;
  }

  private omit(given: string): void {
    const fits = this.omissions.has(given) || this.omissions.size < MAX_OMISSIONS - 1;
    const metricType = fits ? given : "";
    this.omissions.set(metricType, {
      metricType,
      count: (this.omissions.get(metricType)?.count ?? 0) + 1,
      eventTimeMs: Date.now(),
      reason: "OMISSION_REASON_BUFFER_FULL",
    });
  }

  private seal(): void {
    clearTimeout(this.timer);
    this.timer = undefined;
    if (this.metrics.length === 0 && this.omissions.size === 0) return;
    this.outbox.add({
      sourceId: this.source.id,
      sequence: ++this.source.sequence,
      madeAtMs: Date.now(),
      metrics: this.metrics,
      omissions: [...this.omissions.values()],
    });
    this.metrics = [];
    this.omissions.clear();
  }

  private send(): void {
    this.seal();
    void this.outbox.send();
  }

  private leave(): void {
    this.seal();
    this.outbox.leave();
  }
}
