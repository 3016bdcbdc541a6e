// The actions of the operator page that wait or were refused. They are listed below every tab, since
// the row of a button may be gone before the answer comes.
import { signal } from "@preact/signals";
import { html } from "../html.js";
import { common, cluster as words } from "../words.js";

/**
 * @typedef {object} Action
 * @property {string} key
 * @property {string} label
 * @property {boolean} [isSlow]
 * @property {string} [refusal]
 */

const SLOW_MS = 1000;

const actions = signal(/** @type {Action[]} */ ([]));

/** @param {string} key */
const without = (key) => actions.value.filter((each) => each.key !== key);

/**
 * Resolves with the response; with null if the action is refused, or is under way already.
 * @param {import("../socket.js").GaiaSocket} socket
 * @param {string} label
 * @param {Record<string, string | number>} request
 */
export async function act(socket, label, request) {
  const key = JSON.stringify(request);
  if (actions.value.some((each) => each.key === key && each.refusal === undefined)) return null;
  /** @param {Partial<Action>} news */
  const note = (news) => {
    actions.value = [...without(key), { key, label, ...news }];
  };
  note({});
  const timer = setTimeout(() => note({ isSlow: true }), SLOW_MS);
  try {
    const response = await socket.act(request);
    remove(key);
    return response;
  } catch (error) {
    note({ refusal: /** @type {Error} */ (error).message });
    return null;
  } finally {
    clearTimeout(timer);
  }
}

/** @param {string} key */
function remove(key) {
  actions.value = without(key);
}

export function Actions() {
  const shown = actions.value.filter((each) => each.isSlow || each.refusal !== undefined);
  return html`<ul class="actions" aria-live="polite">${shown.map(
    (each) => html`<li key=${each.key}>
      <p class="text" role=${each.isSlow ? null : "alert"}><b>${each.label}</b> ${each.refusal ?? words.notDoneYet}</p>
      ${!each.isSlow && html`<button onClick=${() => remove(each.key)}>${common.close}</button>`}
    </li>`,
  )}</ul>`;
}
