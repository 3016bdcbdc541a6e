// The long tables: /cluster/apps, /cluster/tasks, /cluster/limits, /cluster/sessions and /cluster/settings.
import { signal } from "@preact/signals";
import { html } from "../html.js";
import { useSubscription } from "../subscription.js";
import { cluster as words } from "../words.js";
import { filterIn, taskAddress, tasksAddress } from "./addresses.js";
import { AppTable } from "./apps.js";
import { ageOf, cluster, followList, sessions } from "./data.js";
import { LimitTable } from "./limits.js";
import { Sessions } from "./sessions.js";

const STATES = ["failed", "pending", "scheduled", "claimed", "blocked", "completed", "cancelled"];
const MOST = 200; // the server sends no more tasks

const tasks = signal(null);
const settings = signal(null);

function TaskTable({ socket, go, search }) {
  const filter = filterIn(search);
  useSubscription(() => followList(socket, { topic: "tasks", ...filter }, "tasks", tasks), [search]);
  const types = new Set([...(cluster.value?.queue.types ?? []).map((each) => each.taskType), filter.task_type].filter(Boolean));
  const holders = new Set([...[...(sessions.value?.values() ?? [])].filter((each) => each.claimedTasks).map((each) => each.sessionId), filter.claimed_by].filter(Boolean));
  const select = (name, label, values) => html`<label>${label}
    <select value=${filter[name]} onChange=${(event) => go(tasksAddress({ ...filter, [name]: event.target.value }), { replace: true })}>
      ${values.map(([value, text]) => html`<option key=${value} value=${value}>${text}</option>`)}
    </select>
  </label>`;
  const found = tasks.value ?? [];
  return html`<section aria-labelledby="tasks">
    <h1 id="tasks">${words.tasks}</h1>
    <p class="do">
      ${select("state", words.state, [["", words.allTypes], ...STATES.map((state) => [state, words.states[state]])])}
      ${select("task_type", words.type, [["", words.allTypes], ...[...types].map((type) => [type, type])])}
      ${holders.size > 0 && select("claimed_by", words.session, [["", words.allTypes], ...[...holders].map((id) => [id, sessions.value?.get(id)?.name ?? id])])}
    </p>
    ${tasks.value && !found.length ? html`<p>${words.noneLikeThis}</p>` : html`<${TaskRows} socket=${socket} tasks=${found} />`}
    ${found.length === MOST && html`<p class="soft">${words.firstOf(MOST)}</p>`}
  </section>`;
}

export const stateOf = (task) => (task.state ?? "removed").replace("TASK_STATE_", "").toLowerCase();
export const mayRequeue = (task) => ["failed", "cancelled"].includes(stateOf(task)) && !task.outcomeUsed;

export const TaskRows = ({ socket, tasks }) => html`<table>
  <thead><tr><th>${words.task}</th><th>${words.type}</th><th>${words.state}</th><th class="n few">${words.tries}</th><th class="n few">${words.changed}</th><th class="few">${words.lastError}</th><td></td></tr></thead>
  <tbody>${tasks.map((each) => html`<tr key=${each.taskId}>
    <th class="id"><a href=${taskAddress(each.taskId)}>${each.taskId}</a></th><td class="text">${each.taskType}</td>
    <td class=${stateOf(each) === "failed" ? "bad" : null}>${words.states[stateOf(each)]}</td><td class="n few">${each.state && (each.retryCount ?? 0)}</td>
    <td class="n few">${each.state && words.age(ageOf(each.updateTime))}</td><td class="text few">${each.lastError}</td>
    <td class="n few">${mayRequeue(each) && html`<${Again} socket=${socket} taskId=${each.taskId} />`}</td>
  </tr>`)}</tbody>
</table>`;

const Again = ({ socket, taskId }) => html`<button
  onClick=${() => socket.act({ do: "requeue", task_id: taskId }).catch(() => {})}
>${words.tryOne}<span class="unseen"> ${taskId}</span></button>`;

const SessionTable = () => html`<${Sessions} sessions=${sessions.value} all=${true} />`;

function SettingTable({ socket }) {
  useSubscription(() => followList(socket, { topic: "settings" }, "settings", settings), []);
  return html`<section aria-labelledby="settings">
    <h1 id="settings">${words.settings}</h1>
    <p>${words.settingsHelp}</p>
    <pre>${words.settingsCommand}</pre>
    <table>
      <thead><tr><th>${words.setting}</th><th>${words.value}</th><th class="few">${words.meaning}</th></tr></thead>
      <tbody>
        ${(settings.value ?? []).map(
          (each) => html`<tr key=${each.name}>
            <th>${each.name}</th>
            <td>${each.is_default ? each.value : html`<strong>${each.value}</strong> <span class="soft">${words.usually(each.defaultValue)}</span>`}</td>
            <td class="few">${each.description}</td>
          </tr>`,
        )}
      </tbody>
    </table>
  </section>`;
}

export const TABLES = { apps: AppTable, tasks: TaskTable, limits: LimitTable, sessions: SessionTable, settings: SettingTable };
