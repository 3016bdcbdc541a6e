// Single keys, which can be switched off, and the field that finds a name.
import { signal } from "@preact/signals";
import { useLayoutEffect } from "preact/hooks";
import { classAddress, studentAddress } from "../cell.js";
import { html } from "../html.js";
import { board as words } from "../words.js";
import { covered } from "./cover.js";
import { options } from "./data.js";
import { fullNameOf, nameOf } from "./names.js";
import { isVisiting } from "./visit.js";
import { go as visit, later, note } from "./visits.js";

export const finding = signal(false);

const STEPS = { ArrowLeft: [-1, 0], ArrowRight: [1, 0], ArrowUp: [0, -1], ArrowDown: [0, 1] };
const KINDS = Object.keys(words.kinds).slice(0, 6);

// Moves the focus to the next seat in a direction, from the middle of one to the middle of the other.
function move([x, y]) {
  const seats = [...document.querySelectorAll(".seat a")];
  const from = seats.find((each) => each === document.activeElement);
  if (!from) return seats[0]?.focus();
  const middle = (seat) => {
    const { left, top, width, height } = seat.parentElement.getBoundingClientRect();
    return [left + width / 2, top + height / 2];
  };
  const [startX, startY] = middle(from);
  const found = seats
    .map((seat) => {
      const [toX, toY] = middle(seat);
      const along = (toX - startX) * x + (toY - startY) * y;
      const aside = Math.abs((toX - startX) * y) + Math.abs((toY - startY) * x);
      return { seat, along, far: along + 10 * aside };
    })
    .filter((each) => each.along > 1)
    .sort((a, b) => a.far - b.far);
  found[0]?.seat.focus();
}

// `context` is what the page shows now: { socket, students, open, shown, dialog, classroomId, go }.
export function useKeys(context) {
  // `useEffect` runs after the paint. Until then a key would be lost, or act on the previous page.
  useLayoutEffect(() => {
    const press = (event) => {
      const { target, key } = event;
      if (event.ctrlKey || event.metaKey || event.altKey || target.closest("input, textarea, dialog")) return;
      if (!options.value.keys && !STEPS[key] && key !== "Escape") return;
      if (act(key, context)) event.preventDefault();
    };
    addEventListener("keydown", press);
    return () => removeEventListener("keydown", press);
  });
}

function showKeys(dialog) {
  dialog?.showModal();
  dialog?.querySelector("dl").scrollIntoView({ block: "center" });
}

function act(key, { socket, students, open, shown, dialog, classroomId, go }) {
  if (covered.value) return false;
  if (STEPS[key]) return move(STEPS[key]), true;
  if (key === "Escape" && open) return go(classAddress(classroomId)), true;
  if (key === "/") return (finding.value = true);
  if (key === "?") return showKeys(dialog.current), true;

  // Whom a key is about: the open student, the seat with the focus, or the first of the list.
  const focused = document.activeElement?.dataset?.student;
  const student = open ?? students.find((each) => each.id === focused) ?? shown.current[0];
  if (student && (key === "g" || key === "G")) return visit(socket, student), true;
  if (student && (key === "l" || key === "L")) return later(socket, student), true;
  const visited = students.find(isVisiting);
  const kind = KINDS[Number(key) - 1];
  if (visited && kind) return note(socket, visited, kind), true;
  return false;
}

export function Find({ students, classroomId, go }) {
  const close = () => (finding.value = false);
  const find = (event) => {
    event.preventDefault();
    const text = new FormData(event.target).get("name").trim().toLowerCase();
    const fits = (each) => [fullNameOf(each.id), nameOf(each.id), each.id].some((name) => name.toLowerCase().startsWith(text));
    const found = text && students.find(fits);
    if (found) go(studentAddress(classroomId, found.id));
    close();
  };
  return html`<form class="find" onSubmit=${find} onKeyDown=${(event) => event.key === "Escape" && close()}>
    <input name="name" list="students" aria-label=${words.find} placeholder=${words.find} autocomplete="off"
      ref=${(input) => input?.focus()} onBlur=${close} />
    <datalist id="students">${students.map((each) => html`<option key=${each.id} translate="no">${fullNameOf(each.id)}</option>`)}</datalist>
  </form>`;
}
