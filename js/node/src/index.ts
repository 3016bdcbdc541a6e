// The public API. Whatever this file exports must keep working in later versions.

import { type AlertEvent, type AlertOptions, followAlerts } from "./alerts.js";
import type { Handler } from "./attempt.js";
import { Cluster } from "./cluster.js";
import { type ConnectOptions, readSettings } from "./settings.js";
import { type Abortable, type EnqueueOptions, enqueue, find, type Task, taskOf } from "./tasks.js";
import { type ServeOptions, serve } from "./worker.js";

export type { Handler, Job } from "./attempt.js";
export { Fail, GaiaError, Retry, TaskError } from "./errors.js";
export type { OpenWait, TaskStatus } from "./status.js";
export type { MessageOptions } from "./tasks.js";
export type { AlertEvent, AlertOptions, ConnectOptions, EnqueueOptions, ServeOptions, Task };

/** A client of one cluster. It needs no closing: only running calls keep the process alive. */
export interface Gaia {
  /**
   * Runs a worker with one handler for each task type. Resolves after it has stopped. It ends the
   * process only by passing on a signal that the program has raised again. A handler that ignores
   * `job.signal` may still run, and keep the process alive; to prevent that, call `process.exit()`
   * after your own cleanup.
   */
  serve(handlers: Record<string, Handler>, options?: ServeOptions): Promise<void>;
  /** Adds a task. `data` is encoded like the result of a `Handler`. */
  enqueue<Result = unknown>(
    type: string,
    data?: unknown,
    options?: EnqueueOptions,
  ): Promise<Task<Result>>;
  /** Returns the handle of an existing task, without a call. */
  task<Result = unknown>(id: string): Task<Result>;
  /**
   * Returns the task that `enqueue` would return for this type and key. Otherwise returns the newest
   * one of another principal that the program may read, but never that of another school.
   * A task that a full queue has evicted is not found, although `enqueue` still returns its id.
   */
  find<Result = unknown>(
    type: string,
    idempotencyKey: string,
    options?: Abortable,
  ): Promise<Task<Result> | undefined>;
  /**
   * Yields each alert event once and in order, also if peers fail. Alerts about students need the
   * role `teacher` or `operator`; a `reader` gets only those about the cluster. A `classroomId`,
   * `studentId` or `teacherId` without a value throws, unless another of them has one.
   */
  alerts(options?: AlertOptions): AsyncIterableIterator<AlertEvent>;
}

/** Returns a client, which connects at its first call. Share it: each has its own connection. */
export function connect(options: ConnectOptions = {}): Gaia {
  const settings = readSettings(options);
  const cluster = new Cluster(settings);
  return {
    serve: (handlers, options = {}) => serve(settings, handlers, options),
    enqueue: (type, data, options = {}) => enqueue(cluster, type, data, options),
    task: (id) => taskOf(cluster, id),
    find: (type, key, options = {}) => find(cluster, type, key, options),
    alerts: (options = {}) => followAlerts(cluster, options),
  };
}
