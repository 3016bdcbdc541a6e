// Homework, the right answers of a closed set, and a closed set that is open for single students.
//
// The latest due day ends at least 7 days before `answer.retention` deletes the set's oldest
// unmarked answer, or one handed in now. It is at most 60 days ahead.
import { useState } from "preact/hooks";
import { icon } from "../board/draw.js";
import { nameOf } from "../board/names.js";
import { pageAddress } from "../cell.js";
import { html, withName } from "../html.js";
import { midnight } from "../term/figures.js";
import { byName, calendarDayOf, timeOf, weekdayDateOf, sets as words } from "../words.js";
import { Unreachable, useAddress, usesLinks } from "./cards.js";
import { CLOSED, useAct } from "./data.js";
import { dayOfDeletion } from "./expiry.js";
import { Dialog, Refusal } from "./frame.js";
import { outcomeOf } from "./progress.js";

/** @import { Action, BodyProps, FormEvent, Found, QuestionSet } from "./types.js" */

const MAX_DAYS = 60;
const USUAL_DAYS = 7;
const MARKING_DAYS = 7;
const END_OF_DAY = "23:59";

/** @param {number} number */
const twoDigits = (number) => String(number).padStart(2, "0");

/** Returns the values of a date field and a time field, in this browser's time zone. @param {number} ms */
function fieldsOf(ms) {
  const at = new Date(ms);
  return {
    day: `${at.getFullYear()}-${twoDigits(at.getMonth() + 1)}-${twoDigits(at.getDate())}`,
    time: `${twoDigits(at.getHours())}:${twoDigits(at.getMinutes())}`,
  };
}

/**
 * Returns the state of a set in a few words.
 * @param {QuestionSet} set
 * @returns {string}
 */
export const stateOf = ({ state, dueMs, reopenedCount }) =>
  dueMs
    ? words.homeworkUntil(weekdayDateOf(Number(dueMs)), timeOf(Number(dueMs)))
    : reopenedCount
      ? words.closedExcept(reopenedCount)
      : words.states[state];

/** @param {QuestionSet} [set] */
const hasShownRight = (set) => set?.state === CLOSED && set.showsRightAnswers;

/**
 * Returns whether to open a set. It asks first if students could read the right answers.
 * @param {QuestionSet} [set]
 */
export const confirmOpening = (set) =>
  !hasShownRight(set) || confirm(`${words.mayHaveSeen} ${words.openAnyway}`);

/**
 * Returns the last day that leaves a week for marking, and the reason. If no day does, it is
 * tomorrow, so that a school with a short retention can still give homework.
 * @param {Found} found
 * @param {number} now
 */
function latestDay(found, now) {
  const retentionMs = Number(found.join.answerRetentionMs ?? 0);
  const oldestMs = [...found.answers.values()]
    .filter((each) => outcomeOf(each) === "open")
    .reduce((oldest, each) => Math.min(oldest, Number(each.submitMs)), now);
  const deletionMs = oldestMs + retentionMs;
  const dayMs = midnight(deletionMs, -MARKING_DAYS - 1); // homework lasts until the end of its day
  if (!retentionMs || dayMs >= midnight(now, MAX_DAYS)) return { dayMs: midnight(now, MAX_DAYS) };
  const reason =
    dayMs > now
      ? words.latestDay(calendarDayOf(dayMs))
      : html`<mark>${words.littleTime(dayOfDeletion(deletionMs, now))}</mark>`;
  return {
    dayMs: Math.max(dayMs, midnight(now, 1)),
    reason: html`<p>${reason} ${oldestMs < midnight(now, 0) && words.markFirst}</p>`,
  };
}

/** @param {BodyProps & { set: QuestionSet, action: Action }} props */
export function Homework(props) {
  const { found, set, classroomId, action } = props;
  const [isAsking, ask] = useState(false);
  const toggle = () =>
    action.act("assign_set", { set_id: set.setId, shows_right_answers: !set.showsRightAnswers });
  return html`<div class="stack homework">
      <p class="do">
        <button onClick=${() => ask(true)}>${icon("clock")} ${set.dueMs ? words.changeDate : words.giveHomework}</button>
        ${set.dueMs && usesLinks(found, classroomId) && html`<a class="button" href=${pageAddress("links", classroomId)}>${words.personalLinks}</a>`}
      </p>
      <label class="allow"><input type="checkbox" checked=${Boolean(set.showsRightAnswers)} onChange=${toggle} /> ${words.showRight}</label>
    </div>
    ${isAsking && html`<${DueDate} ...${props} onClose=${() => ask(false)} />`}`;
}

/** @param {BodyProps & { set: QuestionSet, onClose: () => void }} props */
function DueDate(props) {
  const { socket, found, set, classroomId, onClose } = props;
  const { target } = useAddress(props);
  const action = useAct(socket, classroomId);
  const now = socket.now();
  const latest = latestDay(found, now);
  // The fields keep what is typed, since these values don't change when the page is drawn anew.
  const [first] = useState(() =>
    set.dueMs
      ? fieldsOf(Number(set.dueMs))
      : { day: fieldsOf(Math.min(midnight(now, USUAL_DAYS), latest.dayMs)).day, time: END_OF_DAY },
  );
  /** @param {number} dueMs */
  const save = async (dueMs) =>
    (await action.act("assign_set", { set_id: set.setId, due_ms: dueMs })) && onClose();
  /** @param {FormEvent<{ day: HTMLInputElement, time: HTMLInputElement }>} event */
  const submit = (event) => {
    event.preventDefault();
    const { day, time } = event.target.elements;
    const dueMs = new Date(`${day.value}T${time.value}`).getTime();
    // The whole day counts: its last minute, and its last hour if the clocks repeat that.
    const noonMs = new Date(`${day.value}T12:00`).getTime();
    void save(time.value === END_OF_DAY ? midnight(noonMs, 1) - 1 : dueMs);
  };
  return html`<${Dialog} title=${words.giveHomework} onClose=${onClose}>
    <form class="stack" onSubmit=${submit}>
      <div class="do due">
        <label><b>${words.dueDay}</b><input type="date" name="day" required defaultValue=${first.day}
          min=${fieldsOf(now).day} max=${fieldsOf(latest.dayMs).day} /></label>
        <label><b>${words.dueTime}</b><input type="time" name="time" required defaultValue=${first.time} /></label>
      </div>
      <p>${words.homeworkHelp}${usesLinks(found, classroomId) && ` ${words.homeworkLinks}`}</p>
      ${usesLinks(found, classroomId) && html`<${Unreachable} target=${target} />`}
      ${latest.reason}
      ${set.revealedQuestionIds && html`<p><mark>${words.someEnded(set.revealedQuestionIds.length)}</mark></p>`}
      ${hasShownRight(set) && html`<p><mark>${words.mayHaveSeen}</mark></p>`}
      <${Refusal} refusal=${action.refusal} />
      <p class="do">
        <button class="main" disabled=${action.isBusy}>${words.setHomework}</button>
        ${set.dueMs && html`<button type="button" onClick=${() => save(0)}>${words.noDate}</button>`}
      </p>
    </form>
  <//>`;
}

/**
 * Lists the students for whom a closed set is open, each with the way back.
 * @param {{ found: Found, set: QuestionSet, action: Action }} props
 */
export function Reopened({ found, set, action }) {
  const ids = [...found.results.values()]
    .filter((each) => each.reopened)
    .map((each) => each.studentId)
    .sort((a, b) => byName(nameOf(a), nameOf(b)));
  return (
    ids.length > 0 &&
    html`<ul class="box leading">${ids.map(
      (id, at) => html`<li key=${id}>
      <b id=${`reopened-${at}`}>${withName(words.isOpenFor, nameOf(id))}</b>
      <button class="bare" aria-describedby=${`reopened-${at}`} onClick=${() => action.act("assign_set", { set_id: set.setId, close_student_id: id })}>${words.closeAgain}</button>
    </li>`,
    )}</ul>`
  );
}
