// "To look at": what needs an operator although the peers run.
import { cluster as words, dateOf, exactTimeOf } from "../words.js";
import { taskAddress, tasksAddress } from "./addresses.js";
import { ageOf, wallOf } from "./data.js";
import { isPaused, isSpent } from "./limits.js";
import { needCare } from "./sessions.js";

const LONG_MS = 60000;

// Returns [address, text] for each kind of concern.
export function concerns(queue, sessions, { limits, budgets }) {
  const pauses = queue.pauses ?? [];
  const unserved = (queue.types ?? [])
    .filter((each) => !pauses.some((pause) => pause.taskType === each.taskType))
    .filter((each) => !each.claimed && each.pending && ageOf(each.nextAvailableTime) >= LONG_MS);
  const paused = [...limits.values()].filter(isPaused).filter(({ status }) => {
    const planned = Date.parse(status.pauseEndTime) - Date.parse(status.pauseStartTime);
    return status.sessions && Math.max(planned, ageOf(status.pauseStartTime)) >= LONG_MS;
  });
  const spent = [...budgets.values()].filter(isSpent);
  const late = needCare(sessions);
  const waiting = unserved.reduce((sum, each) => sum + Number(each.pending), 0);
  return [
    ...pauses.map(({ taskType, schoolId, reason, endTime }) => [
      tasksAddress({ state: "pending", task_type: taskType }),
      words.pausedType(schoolId ? `${taskType} (${schoolId})` : taskType, reason, endTime && `${dateOf(wallOf(endTime))} ${exactTimeOf(wallOf(endTime))}`),
    ]),
    ...(queue.types ?? []).filter((each) => each.held).map((each) => [taskAddress(each.heldTaskId), words.heldTasks(Number(each.held), each.taskType)]),
    waiting && [
      tasksAddress({ state: "pending", task_type: unserved.length === 1 ? unserved[0].taskType : "" }),
      words.unserved(waiting, Math.max(...unserved.map((each) => ageOf(each.nextAvailableTime)))),
    ],
    paused.length && ["#limits", words.pausedLimits(paused.map((each) => each.name))],
    spent.length && ["#budgets", words.spentBudgets(spent.map((each) => each.account))],
    queue.failed && ["#tasks", words.failedTasks(Number(queue.failed))],
    late && ["#sessions", words.lateSessions(late)],
  ].filter(Boolean);
}
