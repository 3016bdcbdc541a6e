// /cluster/tasks: the tasks that a filter finds, the newest first, a page at a time.
import { signal } from "@preact/signals";
import { useLayoutEffect } from "preact/hooks";
import { html } from "../html.js";
import { useSubscription } from "../subscription.js";
import { cluster as words } from "../words.js";
import { act } from "./actions.js";
import { filterIn, taskAddress, tasksAddress } from "./addresses.js";
import { ageOf, followList, holderIds, nameOf, stateOf, stateTextOf, typeNames } from "./data.js";

/**
 * @typedef {import("../socket.js").GaiaSocket} Socket
 * @typedef {Record<string, string>} Filter See addresses.js.
 * @typedef {(address: string, options?: { replace: boolean }) => void} Go
 * @typedef {{ taskId: string, taskType?: string, state?: string, idempotencyKey?: string,
 *   parentTaskId?: string, retryCount?: number, updateTime?: string, lastError?: string,
 *   outcomeUsed?: boolean, holdReason?: string,
 *   part?: { kind: string, name: string, index?: number } }} Task
 * @typedef {{ tasks: Task[], page?: { has_more: boolean, newest_first: boolean }, message?: string }} List
 */

const STATES = ["failed", "pending", "scheduled", "claimed", "blocked", "completed", "cancelled"];
const NARROWING = ["key", "student_id", "cause", "parent"]; // filters that only a link or the search sets

const list = signal(/** @type {List | null} */ (null));

/** @param {{ socket: Socket, go: Go, search: string }} props */
export function TaskTable({ socket, go, search }) {
  const { before, after, ...filter } = /** @type {Filter} */ (filterIn(search));
  const { parent, key, ...others } = filter;
  const request = {
    topic: "tasks",
    ...others,
    parent_task_id: parent,
    idempotency_key: key,
    newest_first: !after,
    after_task_id: after || before,
  };
  useSubscription(() => followList(socket, request, "tasks", list), [search]);
  useLayoutEffect(() => void scrollTo(0, 0), [search]);
  const { tasks = [], page, message } = list.value ?? {};
  const shown = page?.newest_first ? tasks : [...tasks].reverse();
  const pages =
    page &&
    html`<${Pages} filter=${filter} tasks=${shown} hasNewer=${page.newest_first ? Boolean(before) : page.has_more} hasOlder=${page.newest_first ? page.has_more : Boolean(after)} />`;
  return html`<section aria-labelledby="tasks">
    <h1 id="tasks">${words.tasks}</h1>
    <div class="filters"><${Filters} filter=${filter} go=${go} />${pages}</div>
    ${
      message
        ? html`<p role="alert">${message}</p>`
        : list.value && !shown.length
          ? html`<p>${words.noneLikeThis}</p>`
          : html`<${TaskRows} socket=${socket} tasks=${shown} />`
    }
    ${shown.length > 0 && pages}
  </section>`;
}

/** @param {{ filter: Filter, go: Go }} props */
function Filters({ filter, go }) {
  const types = new Set([...typeNames(), filter.task_type].filter(Boolean));
  const holders = new Set([...holderIds(), filter.claimed_by].filter(Boolean));
  /** @type {(name: string, value: string) => void} A cause has one state and type, so it ends. */
  const choose = (name, value) =>
    go(tasksAddress({ ...filter, cause: "", [name]: value }), { replace: true });
  /** @type {(name: string, label: string, values: string[][]) => unknown} */
  const select = (name, label, values) => html`<label>${label}
    <select value=${filter[name]} onChange=${(/** @type {{ target: HTMLSelectElement }} */ event) => choose(name, event.target.value)}>
      ${values.map(([value, text]) => html`<option key=${value} value=${value}>${text}</option>`)}
    </select>
  </label>`;
  return html`<p class="do">
    ${select("state", words.state, [["", words.allTypes], ...STATES.map((state) => [state, words.states[state]])])}
    ${select("task_type", words.type, [["", words.allTypes], ...[...types].map((type) => [type, type])])}
    ${holders.size > 0 && select("claimed_by", words.session, [["", words.allTypes], ...[...holders].map((id) => [id, nameOf(id)])])}
    ${NARROWING.map(
      (name) =>
        filter[name] &&
        html`<span key=${name} class="text narrowed">
      ${words.narrowing[name]} <b>${filter[name]}</b> <a href=${tasksAddress({ ...filter, [name]: "" })}>${words.removeFilter}</a>
    </span>`,
    )}
  </p>`;
}

/** @param {{ filter: Filter, tasks: Task[], hasNewer: boolean, hasOlder: boolean }} props */
function Pages({ filter, tasks, hasNewer, hasOlder }) {
  /** @type {(place: { before?: string, after?: string }, text: string) => unknown} */
  const link = (place, text) => html`<a href=${tasksAddress({ ...filter, ...place })}>${text}</a>`;
  const isEmpty = !tasks.length; // its tasks may have been removed or requeued
  if (!hasNewer && !hasOlder) return null;
  return html`<p class="pages">
    ${(hasNewer || isEmpty) && link({}, words.newest)}
    ${hasNewer && !isEmpty && link({ after: tasks[0]?.taskId }, words.newer)}
    ${hasOlder && !isEmpty && link({ before: tasks.at(-1)?.taskId }, words.older)}
  </p>`;
}

/** @param {Task} task */
export const mayRequeue = (task) =>
  ["failed", "cancelled"].includes(stateOf(task)) && !task.outcomeUsed;

/** @param {Task} task */
function keyOf({ idempotencyKey = "", part }) {
  if (!part) return idempotencyKey;
  const { kind, name, index } = part;
  if (kind !== "children") return `${name} (${words.kinds[kind]()})`;
  return index === undefined ? name : `${name}[${index}]`;
}

/** @param {{ socket: Socket, tasks: Task[] }} props */
export function TaskRows({ socket, tasks }) {
  const hasKeys = tasks.some((each) => each.idempotencyKey);
  return html`<table class="rows">
    <thead><tr>
      <th>${words.task}</th><th>${words.type}</th>${hasKeys && html`<th class="few">${tasks.every((each) => each.parentTaskId) ? words.name : words.key}</th>`}
      <th>${words.state}</th><th class="n few">${words.tries}</th><th class="n few">${words.changed}</th><th class="few">${words.lastError}</th><td></td>
    </tr></thead>
    <tbody>${tasks.map(
      (each) => html`<tr key=${each.taskId}>
      <th class="id"><a href=${taskAddress(each.taskId)}>${each.taskId}</a></th><td class="text whole"><span>${each.taskType}</span></td>
      ${hasKeys && html`<td class="text whole few"><span>${keyOf(each)}</span></td>`}
      <td class=${stateOf(each) === "failed" || each.holdReason ? "bad" : null}>${stateTextOf(each)}</td><td class="n few">${each.state && (each.retryCount ?? 0)}</td>
      <td class="n few">${each.state && words.age(ageOf(each.updateTime))}</td><td class="text few"><span class="error">${each.holdReason ?? each.lastError}</span></td>
      <td class="n few">${mayRequeue(each) && !socket.welcome?.only_reads && html`<${Again} socket=${socket} taskId=${each.taskId} />`}</td>
    </tr>`,
    )}</tbody>
  </table>`;
}

/** @param {{ socket: Socket, taskId: string }} props */
const Again = ({ socket, taskId }) => html`<button
  onClick=${() => act(socket, `${words.tryOne} ${taskId}`, { do: "requeue", task_id: taskId })}
>${words.tryOne}<span class="unseen"> ${taskId}</span></button>`;
