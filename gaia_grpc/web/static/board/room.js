// The right side: the seats, in the teacher's own plan. A seat never moves by itself.
import { signal } from "@preact/signals";
import { studentAddress } from "../cell.js";
import { html, withName } from "../html.js";
import { labelOf } from "../sets/presence.js";
import { rowsOf } from "../term/figures.js";
import { board as words, timeOf } from "../words.js";
import { me, options, time } from "./data.js";
import { icon, strip } from "./draw.js";
import { nameOf } from "./names.js";
import { planOf, savePlan } from "./seats.js";
import { hasPage, isIn, isPresent, isWorking, usesOtherApp, worksAfter } from "./students.js";

const SIGNS = { asked: "hand", quiet: "pause", gone: "off", with: "person", seen: "check", visited: "check", noted: "clock" };
const SPARE = 6; // free places after the last seat, while seats are moved

export const arranging = signal(false);
const picked = signal(null); // the place of the seat that moves

// Returns the students' ids by place; null is a free place.
export function placeSeats(ids, plan) {
  const known = new Set(ids);
  const seats = (plan?.seats ?? []).map((id) => (known.delete(id) ? id : null));
  while (seats.length && seats.at(-1) === null) seats.pop();
  return [...seats, ...known];
}

export const columnsFor = (count) => (count <= 8 ? 4 : count <= 30 ? 6 : 10);

export function Room({ socket, classroomId, students, openId, ended, stillAt, lostAt, inLine, restraints, areAtHome }) {
  const plan = planOf(classroomId);
  const byId = new Map(students.map((each) => [each.id, each]));
  const seats = placeSeats([...byId.keys()], plan);
  if (arranging.value) seats.push(...Array(SPARE).fill(null));
  const columns = columnsFor(students.length);
  if (plan?.turned) {
    while (seats.length % columns) seats.push(null);
    seats.reverse();
  }
  const swap = (from, to) => {
    if (from !== null && from !== to) {
      const next = [...seats];
      [next[from], next[to]] = [next[to], next[from]];
      if (plan?.turned) next.reverse();
      savePlan(socket, classroomId, { ...plan, seats: next });
    }
    picked.value = null;
  };
  const present = students.filter(isPresent).length;
  const tookPart = new Map(ended ? rowsOf(ended).filter((each) => each.minutes).map((each) => [each.id, each]) : []);
  const hasStrips = !options.value.namesOnly && !ended;
  const atWork = words.room(students.filter((each) => isWorking(each, time.value)).length, students.length);
  // Students come in before their work begins the next lesson, and the teacher looks for who is missing.
  const areBack = !areAtHome && students.some(hasPage);
  const title = lostAt
    ? words.roomThen(present, timeOf(lostAt))
    : ended && !areBack
      ? words.tookPart(tookPart.size, new Set([...tookPart.keys(), ...byId.keys()]).size)
      : [(!inLine || students.some(usesOtherApp)) && atWork, inLine].filter(Boolean).join(" · ");
  return html`<section class="room" aria-labelledby="room">
    <header>
      <h2 id="room">${title}</h2>
      ${restraints.length > 0 && html`<b><mark>${restraints.join(" · ")}</mark></b>`}
      ${arranging.value
        ? html`<p>${words.arrangeHelp}</p><button onClick=${() => (arranging.value = false)}>${words.done}</button>`
        : hasStrips && !restraints.length && html`<p>${words.strip}</p>`}
    </header>
    <ul class="seats" style=${{ "--cols": columns }}>
      ${seats.map((id, place) =>
        arranging.value
          ? html`<${Place} key=${place} id=${id} place=${place} onSwap=${swap} />`
          : id === null
            ? html`<li class="seat free" key=${`free-${place}`}></li>`
            : html`<${Seat}
                key=${id}
                classroomId=${classroomId}
                student=${byId.get(id)}
                isOpen=${id === openId}
                state=${areBack && byId.get(id).byMetrics ? byId.get(id).state : seatState(byId.get(id), ended, tookPart.get(id), stillAt > 0)}
                hasStrip=${hasStrips || (ended && !options.value.namesOnly && worksAfter(byId.get(id), ended))}
              />`,
      )}
    </ul>
  </section>`;
}

// When all have stopped, no single seat has lost its signal. `row` is the student's in a lesson that has ended.
function seatState(student, ended, row, isStill) {
  const { state } = student;
  if (ended && worksAfter(student, ended)) return state === "work" ? "alone" : state;
  if (ended && !row && state === "gone") return "over";
  // The end signs everybody out, so "not in" would call a student absent who was there.
  if (ended && !row && state === "out") return "noWork";
  if (row && ["work", "seen", "quiet", "gone", "blank", "in", "out", "online", "offline"].includes(state)) return row.inVain ? "waited" : row.visits.length ? "visited" : "over";
  return isStill && ["quiet", "gone"].includes(state) ? "still" : state;
}

function Seat({ classroomId, student, isOpen, state, hasStrip }) {
  const { id } = student;
  const [sign, told] = state === student.standing?.state ? labelOf(student.standing) : [SIGNS[state]];
  const colleague = state === "with" && student.who && student.who !== me.value && withName((name) => words.seat[state](0, name)[0], nameOf(student.who));
  const isStalled = told && student.isStalled;
  const [text, more] = isStalled
    ? words.seat.stalled(time.value - student.at, told)
    : told || colleague ? [told || colleague] : words.seat[state](time.value - student.at);
  const marked = ["asked", "soon", "look", "waited"].includes(state);
  const address = studentAddress(classroomId, id);
  return html`<li class=${`seat ${state}`} aria-current=${isOpen ? "true" : null}>
    <a href=${address} data-student=${id}>
      ${marked ? html`<mark translate="no">${nameOf(id)}</mark>` : html`<bdi translate="no">${nameOf(id)}</bdi>`}
      ${isIn(student) && html`<span class="unseen">${words.answers(student.right, student.wrong)}</span>`}
    </a>
    ${text && html`<small>${isStalled ? icon("pause") : sign && icon(sign)} ${text}<span>${more}</span></small>`}
    ${isPresent(student) && hasStrip && strip(student.recent)}
  </li>`;
}

// A place while seats are moved: by two taps, two keys, or a drag.
const Place = ({ id, place, onSwap }) => html`<li
  class="seat place"
  draggable="true"
  onDragStart=${() => (picked.value = place)}
  onDragOver=${(event) => event.preventDefault()}
  onDrop=${() => onSwap(picked.value, place)}
>
  <button
    class="bare"
    aria-pressed=${picked.value === place}
    onClick=${() => (picked.value === null ? (picked.value = place) : onSwap(picked.value, place))}
  >
    ${id === null ? words.free : html`<bdi translate="no">${nameOf(id)}</bdi>`}
  </button>
</li>`;
