// Who was not reached, who got help, and who got no visit in one lesson.
import { fullNameOf, nameOf } from "../board/names.js";
import { termAddress } from "../cell.js";
import { html } from "../html.js";
import { board, byName, term as words, timeOf } from "../words.js";
import { rowsOf } from "./figures.js";

export const kindOf = (kind) => board.kinds[kind] ?? kind;
export const inNameOrder = (rows) => [...rows].sort((a, b) => byName(fullNameOf(a.id), fullNameOf(b.id)));

const isUnanswered = (row) => row.inVain || row.waiting;

// Returns one line for a student's requests and one for her other alerts, the earlier first.
const beginnings = (alerts) =>
  [...new Set(alerts.map((each) => each.asked))].map((asked) => {
    const [first, ...later] = new Set(alerts.filter((each) => each.asked === asked).map((each) => timeOf(each.start)));
    const [began, again] = asked ? [words.askedAt, words.askedAgain] : [words.stuckAt, words.stuckAgain];
    return began(first) + (later.length ? again(later) : "");
  });

function visitText(row, { at, kind }) {
  const answered = row.alerts.find((each) => each.visitAt === at);
  return words.visitAt(kindOf(kind), timeOf(at)) + (answered ? words.after(at - answered.start) : "");
}

// `roster` has the ids of the class as it is now, and `rosterMs` is the time of its last change.
export function Summary({ lesson, roster, rosterMs = 0 }) {
  const rows = inNameOrder(rowsOf(lesson));
  const known = new Set(rows.map((each) => each.id));
  const isRunning = lesson.state === "LESSON_STATE_RUNNING";
  const link = (id, isMarked) =>
    html`<a href=${termAddress(lesson.classroomId, id)} translate="no">${isMarked ? html`<mark>${nameOf(id)}</mark>` : nameOf(id)}</a>`;
  const group = (name, title, found, body) =>
    found.length > 0 && html`<section class=${name}><h2>${title} <span class="soft">${found.length}</span></h2>${body}</section>`;
  const cases = (name, title, found, lines) =>
    group(name, title, found, html`<dl>
      ${found.map((row) => html`<div key=${row.id}>
        <dt>${link(row.id, name === "in-vain")}</dt>
        <dd>${lines(row).map((line) => html`<p>${line}</p>`)}</dd>
      </div>`)}
    </dl>`);
  const names = (name, title, found) =>
    group(name, title, found, html`<p class="soft" translate="no">${found.map((each) => nameOf(each.id)).join(", ")}</p>`);
  return html`<div class="summary">
    ${cases("in-vain", isRunning ? words.waiting : words.inVain, rows.filter(isUnanswered), (row) =>
      beginnings(row.alerts.filter((each) => each.unanswered)))}
    ${cases("helped", words.gotHelp, rows.filter((each) => each.visits.length), (row) => row.visits.map((each) => visitText(row, each)))}
    ${cases("closed", words.closed, rows.filter((each) => each.stuck && !isUnanswered(each) && !each.visits.length), (row) => beginnings(row.alerts))}
    ${names("unvisited", words.noVisit, rows.filter((each) => !each.visits.length))}
    ${names("absent", rosterMs > Number(lesson.endMs) ? words.noWorkOrNew : words.noWork, inNameOrder(roster.filter((id) => !known.has(id)).map((id) => ({ id }))))}
    ${lesson.incomplete && html`<p class="soft">${words.incomplete}</p>`}
  </div>`;
}
