// /cluster and its tables: is it well, and if not, what to do?
import { useEffect } from "preact/hooks";
import { inCell } from "../cell.js";
import { Plain, Waiting } from "../entry.js";
import { html } from "../html.js";
import { entryOf } from "../stored.js";
import { useSubscription } from "../subscription.js";
import { cluster as words, common, exactTimeOf, timeOf } from "../words.js";
import { Actions } from "./actions.js";
import { Apps } from "./apps.js";
import { concerns } from "./concerns.js";
import { APART_MS, cluster, followCluster, metering, now, refusal, refusals, sessions, waitReasons } from "./data.js";
import { LastHour } from "./hour.js";
import { Budgets, Limits } from "./limits.js";
import { Peers } from "./peers.js";
import { Search } from "./search.js";
import { Sessions } from "./sessions.js";
import { TABLES } from "./tables.js";
import { Task } from "./task.js";
import { Tasks } from "./tasks.js";
import { judge, readPeers, Verdict } from "./verdict.js";

const LOST_MS = 10000; // shorter breaks are no news
const ELECTION_MS = 3000;

export function Page({ parts: [table, taskId], socket, state, go }) {
  useSubscription(() => followCluster(socket), []);
  useEffect(() => void document.querySelector(".bar [aria-current]")?.scrollIntoView({ block: "nearest", inline: "nearest" }), [table]);
  const peers = cluster.value && readPeers(cluster.value);
  useEffect(() => {
    const { bad, rest } = peers ? judge(peers) : { rest: words.title };
    document.title = `GAIA: ${bad ?? ""}${rest}`;
  });
  if (refusal.value?.code === "PERMISSION_DENIED") return html`<${Plain} title=${words.forOperators} text=${words.forOperatorsHelp} />`;
  if (!peers && (refusal.value || state.value.isForeign || state.value.isUnreachable)) return html`<${Waiting} state=${state} refusal=${refusal.value?.message} />`;
  const lostAt = !state.value.connected && Date.now() - state.value.liveAt > LOST_MS ? state.value.liveAt : 0;
  const { connected, writable, writableAt } = state.value;
  const isStopped = connected && !writable && Date.now() - writableAt > ELECTION_MS && peers && !peers.living.some((each) => each.writable);
  const onlyStatus = socket.welcome?.only_status;
  const inside = taskId
    ? html`<${Task} key=${taskId} socket=${socket} taskId=${taskId} />`
    : html`<${entryOf(TABLES, table) ?? TABLES.tasks} socket=${socket} go=${go} search=${location.search} />`;
  return html`<div class="ops">
    <header class="bar">
      <nav aria-label=${words.title}>
        ${Object.entries(words.pages).map(
          ([name, text]) => html`<a key=${name} href=${inCell(name ? `/cluster/${name}` : "/cluster")} aria-current=${name === (table ?? "") ? "page" : null}>${text}</a>`,
        )}
      </nav>
      ${!onlyStatus && html`<${Search} go=${go} />`}
      <span class=${connected && !isStopped ? "live" : "live lost"} role="status">${!connected ? common.connecting : isStopped ? words.notSaving : common.live}</span>
      <${Clock} />
    </header>
    ${lostAt > 0 && html`<p class="notice" role="alert">${words.notLive(exactTimeOf(lostAt))}</p>`}
    ${!onlyStatus && [...new Set(Object.values(refusals.value))].map((text) => text && html`<p key=${text} class="notice text" role="alert">${words.partMissing(text)}</p>`)}
    ${isStopped && table && !onlyStatus && html`<${Outage} peers=${peers} />`}
    ${!peers ? html`<main><p>${common.connecting}</p></main>`
      : onlyStatus ? html`<${Status} socket=${socket} peers=${peers} />`
      : table ? html`<main class="one">${inside}</main>`
      : html`<${Overview} socket=${socket} peers=${peers} />`}
    <${Actions} />
  </div>`;
}

function Outage({ peers }) {
  const { bad = "", rest } = judge(peers);
  return html`<p class="notice" role="alert"><strong>${bad}${rest}</strong> <a href=${inCell("/cluster")}>${words.whatToDo}</a></p>`;
}

// For a visitor whose token no majority has confirmed.
const Status = ({ socket, peers }) => html`<main>
  <${Verdict} peers=${peers} concerns=${[]} />
  <div>
    <${Peers} socket=${socket} found=${peers.found} areReplicas=${peers.areReplicas} />
    <p class="soft">${words.onlyStatus}</p>
  </div>
</main>`;

function Overview({ socket, peers }) {
  const { queue, hour, events } = cluster.value;
  return html`<main>
    <${Verdict} peers=${peers} concerns=${concerns(queue ?? {}, sessions.value, metering.value, waitReasons.value)} />
    <div>
      <${LastHour} hour=${hour} events=${events} hasLeader=${!peers.areReplicas} />
      <${Apps} />
      <${Tasks} socket=${socket} queue=${queue} />
      <${Limits} />
    </div>
    <div>
      <${Peers} socket=${socket} found=${peers.found} areReplicas=${peers.areReplicas} />
      <${Budgets} />
      <${Sessions} sessions=${sessions.value} />
    </div>
  </main>`;
}

function Clock() {
  const apart = now.value > 0 && Math.abs(Date.now() - now.value) > APART_MS;
  return html`<time>${timeOf(Date.now())} ${apart && html`<span class="soft">(${words.logTime(timeOf(now.value))})</span>`}</time>`;
}
