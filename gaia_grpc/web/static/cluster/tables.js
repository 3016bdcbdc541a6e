// The long tables: /cluster/apps, /cluster/tasks, /cluster/sessions and /cluster/settings.
import { signal } from "@preact/signals";
import { useEffect } from "preact/hooks";
import { html } from "../html.js";
import { cluster as words } from "../words.js";
import { AppTable } from "./apps.js";
import { ageOf, cluster, followList, sessions } from "./data.js";
import { Sessions } from "./sessions.js";

const STATES = ["failed", "pending", "scheduled", "claimed", "blocked", "completed", "cancelled"];
const MOST = 200; // the server sends no more tasks

const chosen = signal({ state: "failed", task_type: "" });
const tasks = signal(null);
const settings = signal(null);

function TaskTable({ socket }) {
  const filter = chosen.value;
  useEffect(() => followList(socket, { topic: "tasks", ...filter }, "tasks", tasks), [filter]);
  const types = (cluster.value?.queue.types ?? []).map((each) => each.taskType);
  const select = (name, label, values) => html`<label>${label}
    <select value=${filter[name]} onChange=${(event) => (chosen.value = { ...filter, [name]: event.target.value })}>
      ${values.map(([value, text]) => html`<option key=${value} value=${value}>${text}</option>`)}
    </select>
  </label>`;
  const found = tasks.value ?? [];
  return html`<section aria-labelledby="tasks">
    <h1 id="tasks">${words.tasks}</h1>
    <p class="do">
      ${select("state", words.state, STATES.map((state) => [state, words.states[state]]))}
      ${select("task_type", words.type, [["", words.allTypes], ...types.map((type) => [type, type])])}
    </p>
    ${tasks.value && !found.length
      ? html`<p>${words.noneLikeThis}</p>`
      : html`<table>
          <thead><tr><th>${words.task}</th><th>${words.type}</th><th class="n few">${words.tries}</th><th class="n">${words.changed}</th><th>${words.lastError}</th><td></td></tr></thead>
          <tbody>
            ${found.map(
              (each) => html`<tr key=${each.taskId}>
                <th>${each.taskId}</th><td>${each.taskType}</td><td class="n few">${each.retryCount ?? 0}</td>
                <td class="n">${words.age(ageOf(each.updateTime))}</td><td class="text">${each.lastError}</td>
                <td class="n">${["TASK_STATE_FAILED", "TASK_STATE_CANCELLED"].includes(each.state) && html`<${Again} socket=${socket} taskId=${each.taskId} />`}</td>
              </tr>`,
            )}
          </tbody>
        </table>`}
    ${found.length === MOST && html`<p class="soft">${words.firstOf(MOST)}</p>`}
  </section>`;
}

const Again = ({ socket, taskId }) => html`<button
  onClick=${() => socket.act({ do: "requeue", task_id: taskId }).catch(() => {})}
>${words.tryOne}<span class="unseen"> ${taskId}</span></button>`;

const SessionTable = () => html`<${Sessions} sessions=${sessions.value} all=${true} />`;

function SettingTable({ socket }) {
  useEffect(() => followList(socket, { topic: "settings" }, "settings", settings), []);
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

export const TABLES = { apps: AppTable, tasks: TaskTable, sessions: SessionTable, settings: SettingTable };
