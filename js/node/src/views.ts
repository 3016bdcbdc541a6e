// What a chat has yet to answer, and which flows wait for a signal.

import { timestampDate } from "@bufbuild/protobuf/wkt";
import type { Cluster } from "./cluster.js";
import { flowOf } from "./dialogs.js";
import { TaskService } from "./gen/gaia/task/v1/task_pb.js";
import { checkOptions } from "./options.js";
import { type Abortable, limited } from "./requests.js";
import { type Task, taskOf } from "./tasks.js";
import { decode } from "./values.js";

const rpc = TaskService.method;
/** Smaller pages cost round trips, and a larger one holds up the peer's other calls. */
const WAITS_PER_PAGE = 500;

/** A message that the chat's state does not have yet. */
export interface OpenTurn<Message = unknown, Reply = unknown> {
  messageId: string;
  /** Reading it throws if the message is no JSON. */
  readonly message: Message;
  /** Is `undefined` until the flow has begun the reply, which may have finished since. */
  reply: Task<Reply> | undefined;
}

export interface ChatView<State = unknown, Message = unknown, Reply = unknown> {
  /** The data of the current round; `undefined` without a flow. */
  state: State | undefined;
  /** The oldest comes first. */
  turns: OpenTurn<Message, Reply>[];
}

export interface SignalWait<About = unknown> {
  /** The flow, to which you send the signal. */
  task: Task;
  /** What the flow waits for, if it says so. Reading it throws if that is no JSON. */
  readonly about: About | undefined;
  /** The flow's student, if it names one. */
  studentId: string;
  /** When the wait's time runs out. */
  until: Date;
}

/** The state is that of the first page, since later pages also have turns that have ended. */
export async function readView<State, Message, Reply>(
  cluster: Cluster,
  taskType: string,
  key: string,
  dialog: string,
  options: Abortable,
): Promise<ChatView<State, Message, Reply>> {
  checkOptions("view", options, ["signal"]);
  if (!dialog || typeof dialog !== "string") throw new TypeError("view needs the name of a dialog");
  const request = { ...flowOf("view", taskType, key), dialog };
  let page = await cluster.call(rpc.getFlowState, request, limited(options.signal));
  const { task } = page;
  const turns = [...page.turns];
  while (page.nextTurn) {
    const next = { ...request, nextTurn: page.nextTurn, withoutPayload: true };
    page = await cluster.call(rpc.getFlowState, next, limited(options.signal));
    const hasEnded = page.task?.taskId !== task?.taskId;
    if (hasEnded) return readView(cluster, taskType, key, dialog, options);
    turns.push(...page.turns);
  }
  return {
    state: task && (decode(task.payload, `the state of task ${task.taskId}`) as State),
    turns: turns.map(({ messageId, value, replyTaskId }) => ({
      messageId,
      get message() {
        return decode(value, `the message ${messageId}`) as Message;
      },
      reply: replyTaskId ? taskOf<Reply>(cluster, replyTaskId) : undefined,
    })),
  };
}

export async function* listWaits<About>(
  cluster: Cluster,
  taskType: string,
  signal: string,
  options: Abortable,
): AsyncIterableIterator<SignalWait<About>> {
  checkOptions("waiting", options, ["signal"]);
  if (!taskType || !signal || typeof signal !== "string") {
    throw new TypeError("waiting needs a task type and the name of a signal");
  }
  let pageToken = "";
  do {
    const request = { taskType, signal, pageSize: WAITS_PER_PAGE, pageToken };
    const page = await cluster.call(rpc.listTasks, request, limited(options.signal));
    for (const { parentTaskId, checkpoint, studentId, availableTime } of page.tasks) {
      yield {
        task: taskOf(cluster, parentTaskId),
        get about() {
          if (checkpoint.length === 0) return undefined;
          return decode(checkpoint, `the wait of task ${parentTaskId}`) as About;
        },
        studentId,
        until: availableTime ? timestampDate(availableTime) : new Date(0),
      };
    }
    pageToken = page.nextPageToken;
  } while (pageToken);
}
