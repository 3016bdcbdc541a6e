// What all pages need at their start: the language, the focus, double taps, and the message in their HTML.

import { keepFocus } from "./focus.js";
import { ignoreSecondTaps } from "./taps.js";

/** The server lists the files that it has, so an added language needs no new bundle. */
const available = document.documentElement.getAttribute("data-languages")?.split(" ") ?? [];

export const language =
  navigator.languages
    .map((each) => each.toLowerCase().replace(/-.*/, ""))
    .find((each) => available.includes(each)) ?? "en";

/**
 * Replaces the message for a page that can't start, unless the first render fails.
 * @param {() => void} render
 */
export function start(render) {
  const message = document.getElementById("starting");
  message?.remove();
  document.documentElement.lang = language;
  keepFocus();
  ignoreSecondTaps();
  try {
    render();
  } catch (error) {
    if (message) document.body.prepend(message);
    throw error;
  }
}
