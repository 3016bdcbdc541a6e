// Tells the web process where this tab is: in each call that waits for work, and by a call of its
// own if none of those begins soon after a change.

const GATHER_MS = 400;
const RETRY_MS = 5_000;
/** A short answer is handed in sooner, and costs no call. */
const WRITING_MS = 2_000;
const MAX_WRITING = 10;

export class PlaceTeller {
  /** @param {(place: object) => Promise<{ isPassing?: boolean }>} send */
  constructor(send) {
    this.send = send;
    this.tab = Math.random().toString(36).slice(2);
    this.serial = 0;
    this.questionId = "";
    /** @type {Map<string, boolean>} Questions with typed text, and whether it has stood long enough. */
    this.typed = new Map();
    this.told = "";
    /** @type {ReturnType<typeof setTimeout> | undefined} */
    this.timer = undefined;
    this.isClosed = false;
  }

  /** @param {string} questionId @param {string[]} typed */
  move(questionId, typed) {
    const before = this.typed;
    this.questionId = questionId;
    // Text from before a reload has stood already.
    this.typed = new Map(typed.map((id) => [id, before.get(id) ?? !this.serial]));
    for (const id of typed.filter((each) => !before.has(each))) {
      setTimeout(() => {
        if (this.typed.has(id)) this.typed.set(id, true);
        this.plan(0);
      }, WRITING_MS);
    }
    if (this.hasMoved()) this.plan(GATHER_MS);
  }

  place() {
    const writing = [...this.typed.keys()].filter((id) => this.typed.get(id));
    return { questionId: this.questionId, writing: writing.slice(0, MAX_WRITING) };
  }

  hasMoved() {
    return JSON.stringify(this.place()) !== this.told;
  }

  /** Returns the next message, and counts it as sent. */
  message() {
    this.told = JSON.stringify(this.place());
    return { ...this.place(), tab: this.tab, serial: ++this.serial };
  }

  /** @param {number} ms */
  plan(ms) {
    if (this.timer !== undefined) return;
    this.timer = setTimeout(async () => {
      this.timer = undefined;
      if (this.isClosed || !this.hasMoved()) return;
      if (!(await this.send(this.message())).isPassing) return;
      this.told = "";
      this.plan(RETRY_MS);
    }, ms);
  }

  close() {
    this.isClosed = true;
  }
}
