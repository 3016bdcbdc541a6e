// Model work: the limits with their pauses and what they have used, and the budgets.
import { inCell } from "../cell.js";
import { html } from "../html.js";
import { cluster as words, dayOf, exactTimeOf } from "../words.js";
import { cluster, logDateOf, metering, wallOf } from "./data.js";

const SHOWN = 5;

export const isPaused = ({ status }) => ["LIMIT_STATE_PAUSED", "LIMIT_STATE_PROBING"].includes(status.state);

const usedOf = ({ status }) => Number(status?.spentMicros ?? 0) + Number(status?.reservedMicros ?? 0);
const shareOf = (budget) => Math.min(usedOf(budget) / Number(budget.capMicros ?? 0) || 0, 1);

export const isSpent = (budget) => budget.capMicros > 0 && Number(budget.status?.spentMicros ?? 0) >= Number(budget.capMicros);

// A budget may refuse work before it is at its cap: a claim needs room for the most that it can cost.
export const refuses = (budget) => isSpent(budget) || Number(budget.status?.refusedClaims ?? 0) > 0;

const firstOf = (records, care, all) => [...records.values()].sort((a, b) => care(b) - care(a)).slice(0, all ? undefined : SHOWN);

// Nothing in a cluster without any. `all` is the long table.
export function Limits({ all }) {
  const { limits } = metering.value;
  if (!limits.size) return null;
  return html`<section class="limits" aria-labelledby="limits">
    <h2 id="limits">${words.limits}</h2>
    <table>
      <thead><tr>
        <th>${words.limit}</th><th>${words.state}</th><th class="n few">${words.states.claimed}</th><th class="n few">${words.requests}</th>
        <th class="n few">${words.tokensIn}</th><th class="n few">${words.tokensOut}</th><th class="n">${words.cost}</th>
      </tr></thead>
      <tbody>${firstOf(limits, isPaused, all).map((each) => html`<${Limit} key=${each.name} limit=${each} />`)}</tbody>
    </table>
    ${!all && limits.size > SHOWN && html`<p><a href=${inCell("/cluster/limits")}>${words.allOf(limits.size)}</a></p>`}
  </section>`;
}

function Limit({ limit }) {
  const { name, status, maxRunning } = limit;
  const { inputTokens = 0, outputTokens = 0, costMicros = 0 } = status.usageTotal ?? {};
  const state = words.limitStates[status.state.replace("LIMIT_STATE_", "").toLowerCase()];
  const rates = Object.entries(words.rates).filter(([rate]) => limit[rate]).map(([rate, text]) => text(Number(limit[rate])));
  const next = status.state === "LIMIT_STATE_PAUSED" ? words.nextTry(exactTimeOf(wallOf(status.pauseEndTime))) : words.oneAtATime;
  return html`<tr>
      <th class="text">${name}</th>
      <td>${isPaused(limit) ? html`<span class="bad">${words.since(state, dayOf(wallOf(status.pauseStartTime)))}</span>` : status.sessions ? state : words.noWorker}</td>
      <td class="n few">${maxRunning ? words.ofMost(status.running ?? 0, maxRunning) : (status.running ?? 0)}</td>
      ${[status.requestsTotal ?? 0, inputTokens, outputTokens].map((each) => html`<td class="n few">${words.count(Number(each))}</td>`)}
      <td class="n">${words.money(costMicros)}</td>
    </tr>
    <tr class="why"><td colspan="7" class="text">
      ${isPaused(limit) && html`<p><q>${status.pauseReason || words.noError}</q> ${next}</p>`}
      <p class="soft">${rates.length ? words.aMinute(rates) : words.noRates}${status.pausesTotal && ` ${words.pauses(Number(status.pausesTotal))}`}</p>
    </td></tr>`;
}

export function Budgets({ all }) {
  const { budgets } = metering.value;
  if (!budgets.size) return null;
  return html`<section class="budgets" aria-labelledby="budgets">
    <h2 id="budgets">${words.budgets}</h2>
    <ul>${firstOf(budgets, (each) => refuses(each) + shareOf(each), all).map((each) => html`<${Budget} key=${each.account} budget=${each} />`)}</ul>
    ${!all && budgets.size > SHOWN && html`<p><a href=${inCell("/cluster/limits")}>${words.allOf(budgets.size)}</a></p>`}
  </section>`;
}

function Budget({ budget }) {
  const { account, capMicros = 0, status: { spentMicros = 0, reservedMicros, refusedClaims, endTime } = {} } = budget;
  const notes = [reservedMicros && words.reserved(reservedMicros), endTime ? words.renews(logDateOf(endTime)) : words.neverRenews];
  return html`<li class=${refuses(budget) ? "spent" : null}>
    <b class="text">${account}</b> <span>${words.ofMost(words.money(spentMicros), words.money(capMicros))}</span>
    <div class="meter" aria-hidden="true"><i style=${{ width: `${shareOf(budget) * 100}%` }}></i></div>
    <p>
      ${refuses(budget) && html`<span class="bad">${(isSpent(budget) ? words.isSpent : words.didNotFit)(Number(refusedClaims ?? 0))} </span>`}
      <span class="soft">${notes.filter(Boolean).join(" ")}</span>
    </p>
  </li>`;
}

// /cluster/limits
export function LimitTable() {
  const { limits, budgets, isKnown } = metering.value;
  const { queue } = cluster.value;
  return html`<div class="parts">
    <section>
      <h1>${words.pages.limits}</h1>
      <p>${queue ? words.usedInAll(queue.usageTotal ?? {}) : words.queueUnknown} ${isKnown && !limits.size && !budgets.size && words.noLimits}</p>
    </section>
    <${Limits} all=${true} />
    <${Budgets} all=${true} />
    <section><p>${words.limitsHelp}</p><pre>${"gaia limits set NAME --requests 120\ngaia budgets set SCHOOL 20 --per 30d"}</pre></section>
  </div>`;
}
