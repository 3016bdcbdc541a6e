// AI sessions: late and failed ones first.
import { inCell } from "../cell.js";
import { html } from "../html.js";
import { cluster as words, common } from "../words.js";
import { tasksAddress } from "./addresses.js";
import { ageOf, cluster } from "./data.js";

const HOUR_MS = 3600000;
const SHOWN = 12;
const CARE = { HEALTH_FAILED: 0, HEALTH_DEGRADED: 1 };

const careOf = (session) => CARE[session.health] ?? 2;
const isOld = (session) => session.health === "HEALTH_FAILED" && ageOf(session.lastHeartbeatTime) > HOUR_MS;

// Returns the sessions in the order of the list. Long failed ones are not in it.
export const inOrder = (sessions) =>
  [...(sessions?.values() ?? [])]
    .filter((each) => !isOld(each))
    .sort((a, b) => careOf(a) - careOf(b) || a.name.localeCompare(b.name, undefined, { numeric: true }));

export const needCare = (sessions) => inOrder(sessions).filter((each) => careOf(each) < 2).length;

export function Sessions({ sessions, all }) {
  const found = inOrder(sessions);
  const shown = all ? found : found.slice(0, SHOWN);
  const claims = Number(cluster.value.queue?.claimsTotal ?? 0);
  return html`<section aria-labelledby="sessions">
    <h2 id="sessions">${words.sessions}</h2>
    ${!found.length
      ? html`<p>${sessions ? words.noSessions : common.connecting} ${sessions && claims > 0 && words.earlierWorkers(claims)}</p>`
      : html`<table>
          <thead><tr>
            <th>${words.session}</th><th>${words.speciality}</th>${all && html`<th class="few">${words.provider}</th><th class="few">${words.limit}</th>`}
            <th>${words.load}</th><th class="n">${words.heard}</th>
          </tr></thead>
          <tbody>
            ${shown.map(
              (each) => html`<tr key=${each.sessionId}>
                <th class="text">${each.claimedTasks ? html`<a href=${tasksAddress({ claimed_by: each.sessionId })}>${each.name}</a>` : each.name}</th><td>${each.specialty}</td>${all && html`<td class="few">${each.provider}</td><td class="few text">${each.limit}</td>`}
                <td>${words.ofMost(each.claimedTasks ?? 0, each.maxConcurrentTasks)}</td>
                <td class="n"><time datetime=${each.lastHeartbeatTime}>${heard(each)}</time></td>
              </tr>`,
            )}
          </tbody>
        </table>`}
    ${found.length > shown.length && html`<p><a href=${inCell("/cluster/sessions")}>${words.allSessions(found.length)}</a></p>`}
  </section>`;
}

function heard(session) {
  const text = words.age(ageOf(session.lastHeartbeatTime));
  const problem = { HEALTH_FAILED: words.sessionFailed, HEALTH_DEGRADED: words.sessionLate }[session.health];
  return problem ? html`<span class="bad">${problem}, ${text}</span>` : text;
}
