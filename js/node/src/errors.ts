import { checkOptions } from "./options.js";
import { checkNumber } from "./values.js";

export const MAX_DELAY_MS = 30 * 24 * 3600 * 1000;

/** The cluster rejected a call, or no peer responded in time. */
export class GaiaError extends Error {
  override name = "GaiaError";

  constructor(
    message: string,
    /** The gRPC status, such as `NOT_FOUND`. After `UNAVAILABLE` the call may have had its effect. */
    readonly code: string,
    /** The `ErrorReason` of the contracts, such as `TASK_FINISHED`; empty if no peer sent one. */
    readonly reason: string,
  ) {
    super(message);
  }
}

/** A task has ended without a result. */
export class TaskError extends Error {
  override name = "TaskError";

  constructor(
    message: string,
    readonly taskId: string,
    readonly state: "failed" | "cancelled",
    /** The name of the handler's error, such as `TypeError`. */
    readonly errorType: string,
  ) {
    super(message);
  }
}

/** Thrown by a handler if the task can never succeed. The task fails without a retry. */
export class Fail extends Error {
  override name = "Fail";
}

/** Thrown by a handler to fail this attempt, like any other error, and to time the next one. */
export class Retry extends Error {
  override name = "Retry";
  /** The wait before the next attempt, instead of the cluster's back-off. */
  readonly afterMs: number | undefined;

  constructor(message?: string, options: { afterMs?: number; cause?: unknown } = {}) {
    super(message, options);
    checkOptions("Retry", options, ["afterMs", "cause"]);
    if (options.afterMs !== undefined) checkNumber("afterMs", options.afterMs, 0, MAX_DELAY_MS);
    this.afterMs = options.afterMs;
  }
}

// A program may load several copies of the package, such as by `import` and by `require`.
for (const [name, kind] of Object.entries({ GaiaError, TaskError, Fail, Retry })) {
  const mark = Symbol.for(`gaia-node.${name}`);
  Object.defineProperty(kind.prototype, mark, { value: true });
  Object.defineProperty(kind, Symbol.hasInstance, {
    value(this: unknown, value: unknown) {
      const isSubclass = this !== kind;
      if (isSubclass) return Function.prototype[Symbol.hasInstance].call(this, value);
      return typeof value === "object" && value !== null && mark in value;
    },
  });
}
