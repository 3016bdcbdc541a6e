// The addresses of one task, of the tasks that a filter finds, and of a search.
import { cell, inCell } from "../cell.js";

// `before` and `after` are ids: the page has the tasks that are next older, or next newer.
const FIELDS = ["task_type", "claimed_by", "parent", "key", "student_id", "cause", "before", "after"];

export const taskAddress = (taskId) => inCell(`/cluster/tasks/${encodeURIComponent(taskId)}`);

// `filter` has `state` and any of `FIELDS`. An empty state is all, and none is "failed".
export function tasksAddress({ state = "", ...others }) {
  const given = Object.entries({ ...others, cell }).filter(([, value]) => value);
  return `/cluster/tasks?${new URLSearchParams([["state", state], ...given])}`;
}

export const searchAddress = (text) => `/cluster/search?${new URLSearchParams({ text, ...(cell && { cell }) })}`;

export function filterIn(search) {
  const given = new URLSearchParams(search);
  return { state: given.get("state") ?? "failed", ...Object.fromEntries(FIELDS.map((name) => [name, given.get(name) ?? ""])) };
}
