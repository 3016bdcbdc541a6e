// The public API. Whatever this file exports must keep working in later versions.
//
// The package loads as an ES module, by `require`, from a bundle, and in Vitest and Jest
// (environment `node`).

import { type AlertEvent, type AlertOptions, followAlerts } from "./alerts.js";
import type { Handler } from "./attempt.js";
import { Cluster } from "./cluster.js";
import { type EnsureOptions, ensure, readState } from "./dialogs.js";
import type { Abortable, EnqueueOptions } from "./requests.js";
import { type ConnectOptions, readSettings } from "./settings.js";
import { enqueue, find, type Task, taskOf } from "./tasks.js";
import { type ChatView, listWaits, type OpenTurn, readView, type SignalWait } from "./views.js";
import { type ServeOptions, serve } from "./worker.js";

export type { Handler, Job } from "./attempt.js";
export { Fail, GaiaError, Retry, TaskError } from "./errors.js";
export type { AskOptions, MessageOptions } from "./requests.js";
export type { OpenWait, TaskStatus } from "./status.js";
export type {
  AlertEvent,
  AlertOptions,
  ChatView,
  ConnectOptions,
  EnqueueOptions,
  EnsureOptions,
  OpenTurn,
  ServeOptions,
  SignalWait,
  Task,
};

/**
 * A client of one cluster. It needs no closing: only running calls keep the process alive. An
 * unknown option of any call is a `TypeError`, unless its value is `undefined`.
 */
export interface Gaia {
  /**
   * Runs a worker with one handler for each task type. Resolves after it has stopped. It ends the
   * process only by passing on a signal that the program has raised again. A handler that ignores
   * `job.signal` may still run, and keep the process alive; to prevent that, call `process.exit()`
   * after your own cleanup.
   *
   * If a host such as NestJS or Terminus raises its stop signal again, the process ends at most a
   * second after `serve` has resolved. After hooks of over a second, that signal also aborts the
   * handlers and releases their tasks. To let them finish, await `serve` in the host's first hook.
   */
  serve(handlers: Record<string, Handler>, options?: ServeOptions): Promise<void>;
  /**
   * Adds a task. `data` is encoded like the result of a `Handler`. Concurrent calls share their
   * writes. They keep their order, unless a request exceeds 4 KiB or the cluster stalls for seconds.
   */
  enqueue<Result = unknown>(
    type: string,
    data?: unknown,
    options?: EnqueueOptions,
  ): Promise<Task<Result>>;
  /**
   * Returns the task with this key, whatever its data, or else enqueues one. A completed or
   * cancelled task is replaced. A failed one keeps the key, unless a Python worker could not decode
   * its first data. Another `account` applies from the task's next claim. Throws
   * `ALREADY_EXISTS` if the key's task has another type, or lacks the given `studentId`.
   */
  ensure<Result = unknown>(
    type: string,
    key: string,
    data?: unknown,
    options?: EnsureOptions,
  ): Promise<Task<Result>>;
  /**
   * Returns the data of the flow's current round, or `undefined` if `ensure` would start anew. It
   * needs no worker, but waits while the flow has yet to see a completed reply. Throws a `TaskError`
   * if the flow has failed after that reply.
   */
  state<State = unknown>(
    type: string,
    key: string,
    options?: Abortable,
  ): Promise<State | undefined>;
  /**
   * Returns a chat's state and the messages of the dialog that it does not have yet, at once. Each
   * accepted message is in one of the two, also if the chat is held or has failed.
   */
  view<State = unknown, Message = unknown, Reply = unknown>(
    type: string,
    key: string,
    dialog: string,
    options?: Abortable,
  ): Promise<ChatView<State, Message, Reply>>;
  /** Yields the open waits of this type's flows for the signal `name`, the oldest first. */
  waiting<About = unknown>(
    type: string,
    name: string,
    options?: Abortable,
  ): AsyncIterableIterator<SignalWait<About>>;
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
    ensure: async (type, key, data, options = {}) =>
      taskOf(cluster, await ensure(cluster, type, key, data, options)),
    state: (type, key, options = {}) => readState(cluster, type, key, options),
    view: (type, key, dialog, options = {}) => readView(cluster, type, key, dialog, options),
    waiting: (type, name, options = {}) => listWaits(cluster, type, name, options),
    task: (id) => taskOf(cluster, id),
    find: (type, key, options = {}) => find(cluster, type, key, options),
    alerts: (options = {}) => followAlerts(cluster, options),
  };
}
