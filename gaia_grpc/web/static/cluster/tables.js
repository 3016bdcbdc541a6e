// The long tables: /cluster/apps, /cluster/tasks, /cluster/limits, /cluster/sessions, /cluster/settings and /cluster/search.
import { signal } from "@preact/signals";
import { html } from "../html.js";
import { useSubscription } from "../subscription.js";
import { cluster as words } from "../words.js";
import { AppTable } from "./apps.js";
import { followList, sessions } from "./data.js";
import { LimitTable } from "./limits.js";
import { TaskTable } from "./list.js";
import { Matches } from "./search.js";
import { Sessions } from "./sessions.js";

const settings = signal(null);

const SessionTable = () => html`<${Sessions} sessions=${sessions.value} all=${true} />`;

function SettingTable({ socket }) {
  useSubscription(() => followList(socket, { topic: "settings" }, "settings", settings), []);
  return html`<section aria-labelledby="settings">
    <h1 id="settings">${words.settings}</h1>
    <p>${words.settingsHelp}</p>
    <pre>${words.settingsCommand}</pre>
    ${settings.value?.message && html`<p role="alert">${settings.value.message}</p>`}
    <table>
      <thead><tr><th>${words.setting}</th><th>${words.value}</th><th class="few">${words.meaning}</th></tr></thead>
      <tbody>
        ${(settings.value?.settings ?? []).map(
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

export const TABLES = { apps: AppTable, tasks: TaskTable, limits: LimitTable, sessions: SessionTable, settings: SettingTable, search: Matches };
