// The steps, waits and children of one task, by name and in the order of time.
import { html } from "../html.js";
import { cluster as words } from "../words.js";
import { taskAddress, tasksAddress } from "./addresses.js";
import { momentOf, stateOf } from "./data.js";

/**
 * @typedef {object} Row A step has only the first three fields.
 * @property {"step" | "sleep" | "signal" | "mailbox" | "message" | "reply" | "children"} kind
 * @property {string} name
 * @property {string} state
 * @property {string} [task_id]
 * @property {number} count
 * @property {number} failed
 * @property {number} open
 * @property {number} held
 * @property {number} begin_ms
 * @property {number} end_ms
 */

const MINUTE_MS = 60000;

/** @param {number} ms */
const durationOf = (ms) => (ms < MINUTE_MS ? words.ms(ms) : words.age(ms));

/** @param {{ taskId: string, course: { rows: Row[], earlier: number } }} props */
export function Course({ taskId, course: { rows, earlier } }) {
  /** @param {Row} row */
  const addressOf = ({ count, failed, task_id: childId }) =>
    count > 1
      ? tasksAddress({ state: failed ? "failed" : "", parent: taskId })
      : taskAddress(childId);
  const hasTimes = rows.some((row) => row.begin_ms); // steps have none
  return html`<section id="course">
    <h2>${words.course}</h2>
    ${earlier > 0 && html`<p class="soft">${words.earlierRows(earlier)}</p>`}
    <table>
      <thead><tr>
        <th>${words.name}</th><th>${words.kind}</th><th>${words.state}</th>
        ${hasTimes && html`<th class="few">${words.began}</th><th class="n few">${words.took}</th>`}
      </tr></thead>
      <tbody>${rows.map(
        (row) => html`<tr>
        <th class="text whole"><span>${row.task_id ? html`<a href=${addressOf(row)}>${row.name}</a>` : row.name}</span></th>
        <td>${words.kinds[row.kind](row.count)}</td>
        <td class=${row.failed || row.held || stateOf(row) === "failed" ? "bad" : null}>${outcomeOf(row)}</td>
        ${
          hasTimes &&
          html`<td class="few"><time>${row.begin_ms && momentOf(new Date(row.begin_ms).toISOString())}</time></td>
          <td class="n few">${row.end_ms > 0 && durationOf(row.end_ms - row.begin_ms)}</td>`
        }
      </tr>`,
      )}</tbody>
    </table>
  </section>`;
}

/** @param {Row} row */
function outcomeOf(row) {
  const { kind, count, open, failed, held } = row;
  if (count === 1 && held) return words.held;
  if (!["children", "reply"].includes(kind) && open) return words.waiting;
  if (!(count > 1 && (open || failed))) return words.states[stateOf(row)];
  return [
    open && words.childCounts({ childCount: count, openChildCount: open }),
    held && words.heldOf(held),
    failed && words.failedOf(failed, count),
  ]
    .filter(Boolean)
    .join(", ");
}
