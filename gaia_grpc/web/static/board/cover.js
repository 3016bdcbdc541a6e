// What the class may see: nothing of any single student.
import { signal } from "@preact/signals";
import { useLayoutEffect } from "preact/hooks";
import { html } from "../html.js";
import { board as words, timeOf } from "../words.js";
import { clock, moveTime, options, room } from "./data.js";

const LEAST = 5; // a sum of fewer students could be told apart
// In these fields a letter is input, not a shortcut.
const TEXT_FIELDS = "textarea, select, input:not([type=checkbox], [type=radio], [type=date], [type=file])";

// Where there is a second screen, the page opens covered until the teacher says who sees it. Only
// some browsers tell.
const isShared = () => Boolean(screen.isExtended) && localStorage.getItem("gaia.mine") !== "1";

export const covered = signal(localStorage.getItem("gaia.covered") === "1" || isShared());

export function setCovered(next) {
  // A hidden modal dialog would block the cover's button.
  if (next) document.querySelectorAll("dialog[open]").forEach((dialog) => dialog.close());
  covered.value = next;
  localStorage.setItem("gaia.covered", next ? "1" : "0");
  if (!next) localStorage.setItem("gaia.mine", "1");
}

// Moves the page's clock, and lets P cover and show the page.
export function useCover(socket) {
  useLayoutEffect(() => {
    const timer = setInterval(() => moveTime(socket), 1000);
    const press = (event) => {
      const { key, target, ctrlKey, metaKey, altKey } = event;
      if (!options.value.keys || ctrlKey || metaKey || altKey || !/^p$/i.test(key) || target.closest(TEXT_FIELDS)) return;
      event.preventDefault();
      setCovered(!covered.value);
    };
    addEventListener("keydown", press);
    return () => {
      clearInterval(timer);
      removeEventListener("keydown", press);
    };
  }, []);
}

export function Cover({ className }) {
  const lessons = Object.values(room.value?.lessons ?? {}).filter((each) => each.right);
  const sum = lessons.flatMap((each) => each.right).reduce((total, each) => total + each, 0);
  return html`<main class="cover">
    <p class="clock">${timeOf(clock.value)}</p>
    <h1>${className}</h1>
    ${lessons.length >= LEAST && html`<p class="sum">${words.sum(sum)}</p>`}
    <button class="bare" onClick=${() => setCovered(false)}>${isShared() ? words.mine : words.show}<kbd>P</kbd></button>
  </main>`;
}
