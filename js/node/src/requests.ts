// The options of a caller's calls, and the requests and errors that several of them share.

import { AsyncLocalStorage } from "node:async_hooks";
import { randomUUID } from "node:crypto";
import { durationFromMs } from "@bufbuild/protobuf/wkt";
import type { CallOptions } from "./cluster.js";
import { MAX_DELAY_MS, TaskError } from "./errors.js";
import { type Task, TaskState } from "./gen/gaia/task/v1/task_pb.js";
import { type TaskHeaders, withTraceContext } from "./headers.js";
import { checkInteger, checkNumber, encode, withSortedKeys } from "./values.js";

const RETRY_FOR_MS = 30_000;
/** In a busy process, a single try may last longer than that. */
const MIN_TRIES = 4;

/** The options that `enqueue` and `ensure` share. */
export const TASK_OPTIONS = [
  "priority",
  "maxRetries",
  "delayMs",
  "deadlineMs",
  "fairKey",
  "account",
  "studentId",
  "headers",
  "signal",
] satisfies (keyof EnqueueOptions)[];

export interface Abortable {
  /** Ends the call, which then throws the signal's reason. It does not cancel the task. */
  signal?: AbortSignal;
}

export interface EnqueueOptions extends Abortable {
  /**
   * The same key, type and data give the same task, for as long as it is retained. Data is compared
   * as JSON text. Python and Node differ in writing `1.0`, and in sorting the keys `"9"` and `"10"`.
   * If both enqueue such data with one key, the second gets `ALREADY_EXISTS`; use `find` then.
   */
  idempotencyKey?: string;
  /** Higher goes first; -1,000 to 1,000. */
  priority?: number;
  /** Retries before the task fails, 0 to 1,000. By default the policy of its type decides. */
  maxRetries?: number;
  /** The wait before the task may start. */
  delayMs?: number;
  /** The time from now after which an unfinished task fails. */
  deadlineMs?: number;
  /** Tasks with different keys, such as classrooms, take turns. */
  fairKey?: string;
  /** The account whose budget pays. */
  account?: string;
  /** The student whose data the task holds. It is exported and deleted with that student. */
  studentId?: string;
  /** Up to 8 short texts for `job.headers`. The current OpenTelemetry context is added. */
  headers?: TaskHeaders;
  // TypeScript checks only literals for unknown keys. These are the usual options of other queues.
  /** @deprecated There is no such option; use `delayMs`. */
  delay?: never;
  /** @deprecated There is no such option; use `maxRetries`. */
  attempts?: never;
  /** @deprecated There is no such option; use `idempotencyKey`. */
  jobId?: never;
}

export interface MessageOptions extends Abortable {
  /** A mailbox takes each id once, which makes a repeated call safe. The default is a new one. */
  messageId?: string;
}

export interface AskOptions extends MessageOptions {
  /** The reply gets them, with the flow's headers and the current OpenTelemetry context. */
  headers?: TaskHeaders;
}

/** Returns the options of one call, which gives up after 30 s of failures. */
export function limited(signal: AbortSignal | undefined): CallOptions {
  let endMs: number | undefined;
  const givesUp = (failures: number) => {
    endMs ??= performance.now() + RETRY_FOR_MS;
    return failures >= MIN_TRIES && performance.now() > endMs;
  };
  return { signal, givesUp };
}

function toDuration(name: string, ms: number | undefined, leastMs: number) {
  if (ms === undefined) return undefined;
  checkNumber(name, ms, leastMs, MAX_DELAY_MS);
  return durationFromMs(Math.ceil(ms));
}

/** The task of the running handler. */
export const runningTask = new AsyncLocalStorage<Task>();

/** Returns an `EnqueueTaskRequest`. */
export function newTask(taskType: string, data: unknown, options: EnqueueOptions) {
  const { idempotencyKey, priority, maxRetries, fairKey, account, studentId } = options;
  checkInteger("priority", priority ?? 0, -1000, 1000);
  checkInteger("maxRetries", maxRetries ?? 0, 0, 1000);
  const payload = encode(data);
  // A key compares the bytes of `payload`, and must not depend on the order of an object's keys.
  const compared = idempotencyKey && payload !== data ? withSortedKeys(payload) : payload;
  const origin = studentId ? runningTask.getStore() : undefined;
  return {
    taskType,
    payload: compared,
    orderedPayload: Buffer.compare(compared, payload) === 0 ? undefined : payload,
    idempotencyKey,
    priority,
    maxRetries,
    delay: toDuration("delayMs", options.delayMs, 0),
    deadline: toDuration("deadlineMs", options.deadlineMs, 1),
    fairKey,
    account,
    studentId,
    originTaskId: origin?.studentId === studentId ? origin?.taskId : undefined,
    headers: withTraceContext(options.headers),
    requestId: randomUUID(),
  };
}

/** Returns the error of a task that has failed or was cancelled. */
export function outcomeError(id: string, task: Task): TaskError {
  const state = task.state === TaskState.CANCELLED ? "cancelled" : "failed";
  const end = state === "failed" ? "failed" : "was cancelled";
  const cause = task.lastError && `: ${task.lastError}`;
  return new TaskError(`task ${id} ${end}${cause}`, id, state, task.lastErrorType);
}
