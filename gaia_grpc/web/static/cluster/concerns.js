// "To look at": what needs an operator although the peers run.
import { entryOf } from "../stored.js";
import { cluster as words } from "../words.js";
import { taskAddress, tasksAddress } from "./addresses.js";
import { ageOf, dateTimeOf } from "./data.js";
import { isPaused, isSpent, refuses } from "./limits.js";
import { needCare } from "./sessions.js";

const LONG_MS = 60000;

// Returns [address, text] for each kind of concern.
export function concerns(queue, sessions, { limits, budgets }, reasons) {
  const pauses = queue.pauses ?? [];
  const stalled = (queue.types ?? [])
    .filter((each) => !pauses.some((pause) => pause.taskType === each.taskType))
    .filter((each) => !each.claimed && each.pending && ageOf(each.nextAvailableTime) >= LONG_MS);
  const paused = [...limits.values()].filter(isPaused).filter(({ status }) => {
    const planned = Date.parse(status.pauseEndTime) - Date.parse(status.pauseStartTime);
    return status.sessions && Math.max(planned, ageOf(status.pauseStartTime)) >= LONG_MS;
  });
  const spent = [...budgets.values()].filter(isSpent);
  const late = needCare(sessions);
  const refusing = [...budgets.values()].filter((each) => refuses(each) && !isSpent(each));
  const reasonOf = ({ taskType }) => entryOf(reasons, taskType) || "other";
  return [
    ...pauses.map(({ taskType, schoolId, reason, endTime }) => [
      tasksAddress({ state: "pending", task_type: taskType }),
      words.pausedType(schoolId ? `${taskType} (${schoolId})` : taskType, reason, endTime && dateTimeOf(endTime)),
    ]),
    ...(queue.types ?? []).filter((each) => each.held).map((each) => [taskAddress(each.heldTaskId), words.heldTasks(Number(each.held), each.taskType)]),
    ...Object.entries(words.stalled).map(([reason, tell]) => {
      const types = stalled.filter((each) => reasonOf(each) === reason);
      return types.length && [
        tasksAddress({ state: "pending", task_type: types.length === 1 ? types[0].taskType : "" }),
        tell(types.reduce((sum, each) => sum + Number(each.pending), 0), Math.max(...types.map((each) => ageOf(each.nextAvailableTime)))),
      ];
    }),
    paused.length && ["#limits", words.pausedLimits(paused.map((each) => each.name))],
    spent.length && ["#budgets", words.spentBudgets(spent.map((each) => each.account))],
    refusing.length && ["#budgets", words.refusingBudgets(refusing.map((each) => each.account))],
    queue.failed && ["#tasks", words.failedTasks(Number(queue.failed))],
    late && ["#sessions", words.lateSessions(late)],
  ].filter(Boolean);
}
