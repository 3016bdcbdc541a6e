// A student's work: follows it, hands in, asks for help. Typed text stays until the cluster has it.

import { NO_ANSWER, pause } from "./calls.js";
import { draw } from "./view.js";

/**
 * The messages of GetWork. JSON leaves out what is empty.
 * @typedef {{ state?: string, verdict?: string, hint?: string, marker?: string }} Mark
 * @typedef {{ text: string, mark?: Mark }} Answer
 * @typedef {{ questionId: string, kind: string, text: string, choices?: string[], unit?: string,
 *   form?: string, spellingCounts?: boolean, answers?: Answer[],
 *   earlierAnswers?: number, attemptsLeft?: number }} Question
 * @typedef {{ setId: string, title?: string, decimalComma?: boolean, questions?: Question[] }} WorkSet
 * @typedef {{ sets?: WorkSet[], classroomName?: string, version: string }} Work
 */

const ENDS = ["NAME_FREED", "PASS_EXPIRED", "PASS_INVALID", "UNAUTHENTICATED"];
const WAKING = ["online", "offline", "visibilitychange"];
const MAX_CHARACTERS = 2_000;
const FIRST_PAUSE_MS = 500;
const MAX_PAUSE_MS = 8_000;
const LEAVE_MS = 3_000;
/** After this time a student may ask again. */
const HELP_MS = 120_000;

/** @param {Question} question */
export const isAnswered = ({ answers, earlierAnswers }) =>
  Boolean(answers?.length || earlierAnswers);

export class Desk {
  /**
   * @param {import("./calls.js").Link} link
   * @param {import("./device.js").Shelf} notes
   */
  constructor(link, notes) {
    this.link = link;
    this.notes = notes;
    this.drafts = notes.part("draft");
    /** @type {Work | undefined} */
    this.work = undefined;
    /** Why the work may be outdated. */
    this.problem = "";
    /** @type {Map<string, { text: string, hasArrived?: boolean, problem?: string }>} Not yet in the work. */
    this.sending = new Map();
    /** @type {Map<string, string>} The reasons, by question. */
    this.refused = new Map();
    this.isHelpSent = false;
    this.isAskedToLeave = false;
    this.isLeaving = false;
    this.isClosed = false;
    this.abort = new AbortController();
    /** Ends a wait, so that the work is read anew. */
    this.wake = () => this.abort.abort();
  }

  /** Follows the work. Returns why the pass has ended; nothing after `close`. */
  async follow() {
    this.link.app.onAnswer((answer) => this.hear(answer));
    for (const name of WAKING) addEventListener(name, this.wake);
    void this.followHelp();
    for (let failures = 0, version = ""; !this.isClosed; ) {
      this.abort = new AbortController();
      const { signal } = this.abort;
      // A tab that nobody sees leaves its connection to the others.
      if (document.hidden && this.work) {
        await new Promise((resolve) => signal.addEventListener("abort", resolve));
        version = "";
        continue;
      }
      const arrived = [...this.sending].filter(([, each]) => each.hasArrived);
      const call = new AbortController();
      signal.addEventListener("abort", () => call.abort());
      const { answer, reason, isPassing } = await this.link.getWork(
        arrived.length ? "" : version,
        call,
      );
      version = answer?.version ?? "";
      if (signal.aborted) continue;
      if (ENDS.includes(reason)) return reason;
      if (answer) {
        for (const [questionId] of arrived) this.sending.delete(questionId);
        this.take(answer);
      }
      // If too many calls wait, the page only learns of changes a moment later.
      const isCrowded = isPassing && reason !== NO_ANSWER && this.work;
      this.problem = isCrowded ? "" : reason;
      failures = answer ? 0 : failures + 1;
      draw();
      if (isCrowded) await pause(MAX_PAUSE_MS / 2, signal);
      else if (failures)
        await pause(Math.min(FIRST_PAUSE_MS * 2 ** (failures - 1), MAX_PAUSE_MS), signal);
    }
    return "";
  }

  /** @param {Work} work */
  take(work) {
    const before = this.place()?.question;
    this.work = work;
    const newest = work.sets?.[0]?.setId;
    // A set that has just opened comes to the front, but not while the student writes.
    if (newest && newest !== this.notes.get("newest")) {
      this.notes.set("newest", newest);
      if (!before || !this.drafts.get(before.questionId)) this.notes.set("at", undefined);
    }
    const now = this.place();
    if (now) this.notes.set("at", now.question.questionId);
  }

  /** Returns the question on the screen, and its set. */
  place() {
    const at = this.notes.get("at");
    const sets = this.work?.sets?.filter((each) => each.questions?.length) ?? [];
    const set =
      sets.find((each) => each.questions?.some((one) => one.questionId === at)) ?? sets[0];
    const question =
      set?.questions?.find((each) => each.questionId === at) ?? (set && this.firstOf(set));
    return set && question && { sets, set, question };
  }

  /** Returns the question with which a student goes on in a set. @param {WorkSet} set */
  firstOf({ questions }) {
    return questions?.find((each) => !this.isDone(each)) ?? questions?.[0];
  }

  /** @param {Question} question */
  isDone(question) {
    return isAnswered(question) || this.sending.has(question.questionId);
  }

  /** @param {Question | undefined} question */
  goTo(question) {
    const seen = this.place()?.question.questionId;
    if (seen) this.refused.delete(seen);
    this.notes.set("at", question?.questionId);
    draw();
  }

  /** @param {Question} question @param {string} text */
  type({ questionId }, text) {
    this.drafts.set(questionId, text);
    this.refused.delete(questionId);
    draw();
  }

  /** @param {Question} question @param {string} typed */
  handIn({ questionId, choices, answers }, typed) {
    if (this.sending.has(questionId)) return;
    const text = choices ? typed : typed.trim();
    this.refused.delete(questionId);
    if (!text) this.refused.set(questionId, choices ? "NO_CHOICE" : "EMPTY");
    else if ([...text].length > MAX_CHARACTERS) this.refused.set(questionId, "TOO_LONG");
    else if (answers?.some((each) => each.text === text)) this.refused.set(questionId, "SAME");
    else {
      this.drafts.set(questionId, typed);
      this.sending.set(questionId, { text });
      void this.link.app.handIn(questionId, text);
    }
    draw();
  }

  /** @param {import("../../../../js/src/index.js").WrittenAnswer} answer */
  hear({ questionId, state, problem }) {
    const text = this.sending.get(questionId)?.text ?? this.drafts.get(questionId) ?? "";
    if (state === "refused") {
      this.sending.delete(questionId);
      this.refused.set(questionId, problem);
    } else this.sending.set(questionId, { text, hasArrived: state !== "sending", problem });
    if (state === "waiting") this.drafts.set(questionId, undefined);
    if (state !== "sending") this.wake();
    draw();
  }

  /** Returns the texts that were handed in, and that the cluster does not have. */
  unsent() {
    const waiting = [...this.sending.values()].filter((each) => !each.hasArrived);
    const ended = [...this.refused].filter(([, reason]) => ENDS.includes(reason));
    const texts = [
      ...waiting.map((each) => each.text),
      ...ended.map(([id]) => this.drafts.get(id)),
    ];
    return texts.filter(Boolean);
  }

  get hasAskedForHelp() {
    return Date.now() - this.notes.get("helpMs") < HELP_MS;
  }

  askForHelp() {
    if (this.hasAskedForHelp) return;
    this.link.app.help();
    this.notes.set("helpMs", Date.now());
    void this.followHelp();
  }

  async followHelp() {
    if (!this.hasAskedForHelp) return;
    this.isHelpSent = false;
    draw();
    // After a reload the SDK first has to find a request that it could not send.
    await pause(FIRST_PAUSE_MS / 2);
    while (!(await this.link.app.flush()) && !this.isClosed) this.notes.set("helpMs", Date.now());
    this.isHelpSent = true;
    draw();
    setTimeout(draw, this.notes.get("helpMs") + HELP_MS - Date.now() + FIRST_PAUSE_MS);
  }

  /** @param {boolean} isAsked */
  askToLeave(isAsked) {
    this.isAskedToLeave = isAsked;
    this.refused.delete("");
    draw();
  }

  /** Sends what waits, and gives the name back. Returns whether that has worked. */
  async leave() {
    if (this.isLeaving) return false;
    this.isLeaving = true;
    draw();
    await pause(0); // the SDK finds its stored answers
    const isSent = await this.link.app.flush(LEAVE_MS);
    const { reason } =
      isSent || !this.sending.size ? await this.link.leave() : { reason: NO_ANSWER };
    if (!reason || ENDS.includes(reason)) return true;
    this.isLeaving = false;
    this.refused.set("", reason);
    draw();
    return false;
  }

  /** @param {boolean} forget whether unsent answers go too */
  async close(forget = false) {
    if (this.isClosed) return;
    this.isClosed = true;
    for (const name of WAKING) removeEventListener(name, this.wake);
    this.wake();
    await this.link.app.close({ forget, timeoutMs: forget ? 0 : LEAVE_MS });
  }
}
