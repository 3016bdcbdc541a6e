// What a task is doing, as its caller may read it.

import { timestampDate } from "@bufbuild/protobuf/wkt";
import type { CallOptions, Cluster } from "./cluster.js";
import { type Task, TaskService, TaskState } from "./gen/gaia/task/v1/task_pb.js";

/** The type of the children that stand for a flow's waits. */
const WAIT_TYPE = "gaia wait";
const rpc = TaskService.method;

/** A wait of a flow that has not ended. */
export interface OpenWait {
  kind: "sleep" | "signal" | "mailbox";
  /** The name of that sleep, signal or mailbox. */
  name: string;
  /** When its time runs out. */
  until: Date;
}

export interface TaskStatus {
  state: "PENDING" | "SCHEDULED" | "CLAIMED" | "BLOCKED" | "COMPLETED" | "FAILED" | "CANCELLED";
  /** What the last run has reported with `job.progress`, from 0 to 1. */
  progress: number;
  /** The oldest comes first. */
  waits: OpenWait[];
  /** The names of a flow's finished steps. A full queue may evict those of a completed task. */
  steps: string[];
  /** A message counts as read once the flow asks for the next one, or returns. */
  unreadMessages: number;
  /** How often the flow has continued as new. `steps` and `waits` are those of this round. */
  round: number;
  /** Why a typed task of Python is held, and the remedy. It is empty while a worker tries it. */
  holdReason: string;
}

/** A wait's key is `NAME//KIND`. For a mailbox, `NAME` continues after a slash. */
function waitOf({ idempotencyKey, availableTime }: Task): OpenWait {
  const end = idempotencyKey.lastIndexOf("//");
  const [name = "", ...position] = idempotencyKey.slice(0, end).split("/");
  const kind = position.length > 0 ? "mailbox" : idempotencyKey.slice(end + 2);
  const until = availableTime ? timestampDate(availableTime) : new Date(0);
  return { kind: kind as OpenWait["kind"], name, until };
}

/**
 * The checkpoint has a line of JSON for each step and each event, or is in a worker's own format.
 */
function stepsOf(checkpoint: Uint8Array): string[] {
  const text = Buffer.from(checkpoint).toString();
  if (!text.startsWith('{"step":')) return [];
  try {
    const entries = text
      .trimEnd()
      .split("\n")
      .map((line) => JSON.parse(line));
    if (!entries.every((each) => typeof each.step === "string" && "value" in each)) return [];
    return entries.filter((each) => !("event" in each)).map((each) => each.step);
  } catch {
    return [];
  }
}

async function readWaits(cluster: Cluster, parentTaskId: string, options: CallOptions) {
  const filter = { parentTaskId, taskType: WAIT_TYPE, state: TaskState.SCHEDULED };
  const waits: OpenWait[] = [];
  let pageToken = "";
  do {
    const page = await cluster.call(rpc.listTasks, { ...filter, pageToken }, options);
    waits.push(...page.tasks.map(waitOf));
    pageToken = page.nextPageToken;
  } while (pageToken);
  return waits;
}

export async function readStatus(
  cluster: Cluster,
  taskId: string,
  options: CallOptions,
): Promise<TaskStatus> {
  const { task } = await cluster.call(rpc.getTask, { taskId }, options);
  if (!task) throw new Error(`the peer sent no task ${taskId}`);
  return {
    state: (TaskState[task.state] ?? String(task.state)) as TaskStatus["state"],
    progress: task.progress,
    waits: task.openChildCount > 0 ? await readWaits(cluster, taskId, options) : [],
    steps: stepsOf(task.checkpoint),
    unreadMessages: task.unreadMessages,
    round: Number(task.round),
    holdReason: task.holdReason,
  };
}
