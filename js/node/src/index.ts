// The public API. Whatever this file exports must keep working in later versions.

import { type AlertEvent, type AlertOptions, followAlerts } from "./alerts.js";
import type { Handler } from "./attempt.js";
import { Cluster } from "./cluster.js";
import { type ConnectOptions, readSettings } from "./settings.js";
import { type EnqueueOptions, enqueue, type Task, taskOf } from "./tasks.js";
import { type ServeOptions, serve } from "./worker.js";

export type { Job } from "./attempt.js";
export { Fail, GaiaError, Retry, TaskError } from "./errors.js";
export type { AlertEvent, AlertOptions, ConnectOptions, EnqueueOptions, ServeOptions, Task };

/** A client of one cluster. It needs no closing: only running calls keep the process alive. */
export interface Gaia {
  /** Runs a worker with one handler for each task type. Resolves after it has stopped. */
  serve(handlers: Record<string, Handler>, options?: ServeOptions): Promise<void>;
  /** Adds a task. `data` is sent as JSON, or unchanged if it is a `Uint8Array`. */
  enqueue<Result = unknown>(
    type: string,
    data?: unknown,
    options?: EnqueueOptions,
  ): Promise<Task<Result>>;
  /** Returns the handle of an existing task, without a call. */
  task<Result = unknown>(id: string): Task<Result>;
  /** Yields each alert event once and in order, also if peers fail. */
  alerts(options?: AlertOptions): AsyncIterableIterator<AlertEvent>;
}

/** Returns a client, which connects at its first call. */
export function connect(options: ConnectOptions = {}): Gaia {
  const settings = readSettings(options);
  const cluster = new Cluster(settings);
  return {
    serve: (handlers, options = {}) => serve(settings, handlers, options),
    enqueue: (type, data, options = {}) => enqueue(cluster, type, data, options),
    task: (id) => taskOf(cluster, id),
    alerts: (options = {}) => followAlerts(cluster, options),
  };
}
