// Templates, signs and words. Values in a template are text: they never become markup.

import { ROOT } from "../root.js";
import { language } from "../start.js";
import { bindNames, bindTemplates } from "../text.js";
import htm from "../vendor/htm.mjs";
import * as preact from "../vendor/preact.mjs";

/** @typedef {import("preact").ComponentChildren} Shown */

const { h, render } = /** @type {typeof import("preact")} */ (/** @type {unknown} */ (preact));
export const html = bindTemplates(htm, /** @type {import("../text.js").CreateElement} */ (h));
export const { withName } = bindNames(html);

export { language };
/** @type {typeof import("./words/en.js").default} */
export let words;
/** Only one language is loaded. Older tablets have no `await` at the top of a module. */
export const wordsLoaded = import(`${ROOT}/static/join/words/${language}.js`).then((loaded) => {
  words = loaded.default;
});

export const dayOf = new Intl.DateTimeFormat(language, {
  day: "numeric",
  month: "long",
  year: "numeric",
}).format;
export const momentOf = new Intl.DateTimeFormat(language, {
  weekday: "long",
  day: "numeric",
  month: "long",
  hour: "numeric",
  minute: "2-digit",
}).format;

const SIGNS = {
  right: "M5 13l4 4L19 7",
  wrong: "M6 6l12 12M18 6L6 18",
  handedIn: "M21 3L3 10.5l7.5 3 3 7.5L21 3L10.5 13.5",
  sending: "M12 4a8 8 0 1 0 0 16a8 8 0 1 0 0-16M12 8v4l3 2",
  pause: "M8 5v14M16 5v14",
  hand: "M8 12V5a1.5 1.5 0 0 1 3 0v5-7a1.5 1.5 0 0 1 3 0v7-5a1.5 1.5 0 0 1 3 0v9a7 7 0 0 1-7 7c-3 0-4.5-1.5-6-4l-2-3.5a1.5 1.5 0 0 1 2.5-1.5L8 14",
};

/** @param {keyof typeof SIGNS} name */
export const sign = (name) =>
  html`<svg class="icon" viewBox="0 0 24 24" aria-hidden="true"><path d=${SIGNS[name]} /></svg>`;

/** Returns the sentence for a refusal. @param {string} reason */
export function sentence(reason) {
  return new Map(Object.entries(words.refusals)).get(reason) ?? words.otherRefusal(reason);
}

/** @type {() => Shown} */
let screen = () => null;
/** @type {Element | null} */
let heading = null;
let refusal = "";

/** @param {() => Shown} next */
export function show(next) {
  screen = next;
  draw();
}

/** Draws the screen anew, after any change. */
export function draw() {
  render(screen(), document.body);
  const before = heading;
  heading = document.querySelector("h1");
  // A screen reader goes on at a new heading.
  if (before && heading !== before) {
    scrollTo(0, 0);
    /** @type {HTMLElement | null} */ (heading)?.focus({ preventScroll: true });
  }
  const told = document.getElementById("refusal")?.textContent ?? "";
  if (told && told !== refusal)
    document.querySelector(".hand-in")?.scrollIntoView({ block: "nearest" });
  refusal = told;
  if (heading === before) return;
  const step = /** @type {HTMLElement | null} */ (document.querySelector(".steps [aria-current]"));
  const row = step?.parentElement;
  if (step && row) row.scrollLeft = step.offsetLeft - (row.clientWidth - step.offsetWidth) / 2;
}

/** Returns a handler for a form. @param {() => unknown} action */
export const onSubmit = (action) => (/** @type {Event} */ event) => {
  event.preventDefault();
  action();
};

/** Returns a handler for a field. @param {(text: string) => unknown} take */
export const onInput = (take) => (/** @type {Event} */ event) =>
  take(/** @type {HTMLInputElement} */ (event.target).value);
