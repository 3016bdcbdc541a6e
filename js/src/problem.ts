/** Why a call has failed. */
export class Problem extends Error {
  constructor(
    readonly reason: string,
    message: string,
    /** How long the server asks to wait. */
    readonly retryAfterMs = 0,
    /** The HTTP status of GAIA's refusal; 0 if there was none. */
    readonly status = 0,
  ) {
    super(message);
  }

  /** Whether only another pass can help. */
  get needsPass(): boolean {
    return this.status === 401;
  }
}

export function asProblem(error: unknown): Problem {
  return error instanceof Problem ? error : new Problem("NO_ANSWER", String(error));
}

/** Gets why nothing arrives, and the same in English words. Both are empty when all is well again. */
export type ProblemListener = (problem: string, message: string) => void;

/** The problem of one app. Tells the console and the page's listeners of it. */
export class Status {
  reason = "";
  private message = "";
  private isFinal = false;
  private readonly warned = new Set<string>();
  private readonly listeners = new Set<ProblemListener>();

  /** Sets the problem; without one, all is well. */
  set({ reason, message } = { reason: "", message: "" }): void {
    if (this.isFinal || reason === this.reason) return;
    [this.reason, this.message] = [reason, message];
    if (reason) this.warn(reason, message);
    for (const each of this.listeners) this.tell(each);
  }

  /** Sets a problem that stays. */
  end(problem: Problem): void {
    this.set(problem);
    this.isFinal = true;
  }

  /** Writes to the console, once for each reason. */
  warn(reason: string, message: string): void {
    if (!this.warned.has(reason)) console.warn(`GAIA: ${reason}: ${message}`);
    this.warned.add(reason);
  }

  listen(listener: ProblemListener): () => void {
    if (typeof listener !== "function") return () => {};
    this.listeners.add(listener);
    this.tell(listener);
    return () => void this.listeners.delete(listener);
  }

  private tell(listener: ProblemListener): void {
    const { reason, message } = this;
    // In a task of its own, so that an exception of the page ends nothing here.
    queueMicrotask(() => this.listeners.has(listener) && listener(reason, message));
  }
}
