// Apps: what arrived at the doors of this web process, and why not.
import { inCell } from "../cell.js";
import { html } from "../html.js";
import { cluster as words, dayOf } from "../words.js";
import { arrivals, now } from "./data.js";
import { Access } from "./principals.js";

const SHOWN = 6;
const RECENT_MS = 900000; // an older problem is no longer red
const HARMLESS = ["duplicate", "no_answer", "not_graded"]; // every sender has these

// The times are those of the web process and no log time. Reading `now` renders anew each second.
function since(ms) {
  void now.value;
  return Math.max(Date.now() - ms, 0);
}

// Returns the apps, those with a recent problem first. Reasons come in the same order.
function inOrder(apps) {
  const byCare = (a, b) => b.bad - a.bad;
  const read = ({ app_name: name, outcomes: { counted, ...others } }) => {
    const reasons = Object.entries(others).map(([reason, { count, last_ms: lastMs }]) => {
      const harmless = HARMLESS.includes(reason);
      return { reason, count, lastMs, harmless, bad: !harmless && since(lastMs) < RECENT_MS };
    });
    reasons.sort((a, b) => byCare(a, b) || a.harmless - b.harmless || b.count - a.count);
    return { name, counted, reasons, bad: reasons.some((each) => each.bad) };
  };
  return [...apps.values()].map(read).sort((a, b) => byCare(a, b) || a.name.localeCompare(b.name));
}

const ago = (ms) => words.ago(since(ms));
const explain = (reason) => words.outcomes[reason] ?? [reason.replaceAll("_", " ")];

// For the overview: a line for each app, and nothing in a cluster that only gRPC reaches.
export function Apps() {
  const found = inOrder(arrivals.value.apps);
  if (!found.length) return null;
  const problem = ({ reasons: [first] }) =>
    first && !first.harmless && html`<span class=${first.bad ? "bad" : "soft"}>${words.count(first.count)} ${explain(first.reason)[0]}</span>`;
  return html`<section aria-labelledby="apps">
    <h2 id="apps">${words.apps}</h2>
    <table>
      <thead><tr><th>${words.app}</th><th>${words.refused}</th><th class="n">${words.counted}</th><th class="n few">${words.last}</th></tr></thead>
      <tbody>
        ${found.slice(0, SHOWN).map(
          (app) => html`<tr key=${app.name}>
            <th class="text">${app.name || words.unknownApp}</th><td>${problem(app)}</td>
            <td class="n">${words.count(app.counted?.count ?? 0)}</td><td class="n few">${app.counted && ago(app.counted.last_ms)}</td>
          </tr>`,
        )}
      </tbody>
    </table>
    <p><a href=${inCell("/cluster/apps")}>${words.allOutcomes}</a></p>
  </section>`;
}

// /cluster/apps: each outcome of each app, with what to do, and who has access.
export function AppTable({ socket }) {
  const { apps, sinceMs } = arrivals.value;
  const found = inOrder(apps);
  return html`<div class="parts"><section aria-labelledby="apps">
    <h1 id="apps">${words.apps}</h1>
    ${sinceMs > 0 && html`<p class="soft">${words.appsHelp(dayOf(sinceMs))}</p>`}
    ${sinceMs > 0 && !found.length && html`<p>${words.noApps}</p>`}
    ${found.length > 0 &&
    html`<table class="outcomes">
      <thead><tr><th>${words.app}</th><th class="n">${words.howMany}</th><th>${words.outcome}</th><th class="n few">${words.last}</th></tr></thead>
      ${found.map((app) => html`<${Outcomes} key=${app.name} app=${app} />`)}
    </table>`}
  </section><${Access} socket=${socket} /></div>`;
}

function Outcomes({ app: { name, counted, reasons } }) {
  const rows = [{ reason: "counted", count: counted?.count ?? 0, lastMs: counted?.last_ms }, ...reasons];
  return html`<tbody>
    ${rows.map(({ reason, count, lastMs, bad }, place) => {
      const [title, advice] = explain(reason);
      return html`<tr key=${reason}>
        ${place === 0 && html`<th class="text" scope="rowgroup" rowspan=${rows.length}>${name || words.unknownApp}</th>`}
        <td class="n">${words.count(count)}</td>
        <td><span class=${bad ? "bad" : null}>${title}</span>${advice && html`<span class="soft advice">${advice}</span>`}</td>
        <td class="n few">${lastMs && ago(lastMs)}</td>
      </tr>`;
    })}
  </tbody>`;
}
