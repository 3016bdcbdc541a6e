// One student, in the place of the list, so that the room stays in sight.
import { useEffect, useState } from "preact/hooks";
import { classAddress, pageAddress, termAddress } from "../cell.js";
import { html, withName, withNames } from "../html.js";
import { labelOf } from "../sets/presence.js";
import { merge } from "../socket.js";
import { board as words, dayOf, sets, term, timeOf } from "../words.js";
import { isAway, joinVisits, me, setAway, time, wallOf } from "./data.js";
import { icon, lesson } from "./draw.js";
import { fullNameOf, nameOf } from "./names.js";
import { Buttons } from "./next.js";
import { sentence } from "./reasons.js";
import { listedAt, NEEDS, statisticsOf, timeOfRecord } from "./students.js";
import { go, isNoting } from "./visits.js";
import { Ask, isVisiting, Noted, Unsent } from "./visit.js";

export function Panel({ socket, classroomId, student, row, others, setId }) {
  const name = fullNameOf(student.id);
  const [inAnyClass, setInAnyClass] = useState(new Map());
  useEffect(
    () =>
      socket.subscribe({ topic: "student", student_id: student.id }, (message) =>
        setInAnyClass((known) => merge(known, message, message.visits, (each) => each.interventionId)),
      ),
    [],
  );
  const visits = joinVisits([...inAnyClass.values()], student.visits);
  const needsHelp = NEEDS.includes(student.state);
  const isOwn = isVisiting(student) || isNoting(student.id);
  return html`<section class="who" aria-labelledby="who">
    <a class="back" href=${classAddress(classroomId)}>${icon("back")} ${words.back(others)}</a>
    <div>
      <h1 id="who" translate="no">${needsHelp ? html`<mark>${name}</mark>` : name}</h1>
      <p>${withNames((keep) => stateText(student, row, keep))} ${student.place && `${sentence([sets.atQuestion(student.place.number)])}.`}</p>
    </div>
    <${Unsent} />
    ${needsHelp && html`<${Buttons} socket=${socket} student=${student} />`}
    ${isNoting(student.id) && html`<${Noted} socket=${socket} />`}
    ${isVisiting(student) && html`<${Ask} socket=${socket} student=${student} />`}
    ${!needsHelp && !isOwn && html`<p class="do">
      <button onClick=${() => go(socket, student)}>${words.go}</button>
      <${Away} id=${student.id} />
    </p>`}
    ${setId && html`<p><a class="button" href=${pageAddress("sets", classroomId, setId, student.id)}>${icon("sets")} ${withName(sets.answersOf, nameOf(student.id))}</a></p>`}
    <${Facts} student=${student} />
    <${Statistics} student=${student} />
    ${student.alert && student.right + student.wrong > 0 && html`<${Chance} alert=${student.alert} name=${nameOf(student.id)} />`}
    ${student.lesson && html`<${Lesson} student=${student} />`}
    ${visits.length > 0 && html`<${Help} visits=${visits} />`}
    <p><a class="button" href=${termAddress(classroomId, student.id)}>${icon("weeks")} ${term.wholeTerm}</a></p>
  </section>`;
}

function stateText(student, row, keep) {
  const since = time.value - student.at;
  if (NEEDS.includes(student.state)) return words.urgency[student.state](since, row);
  if (student.byMetrics) return `${sentence([labelOf({ ...student.standing, place: null })[1]])}.`;
  const [text, more] = words.seat[student.state](since, student.who && student.who !== me.value && keep(nameOf(student.who)));
  return text ? `${sentence([text + more])}.` : words.atWork;
}

function Away({ id }) {
  return html`<button onClick=${() => setAway(id, !isAway(id))}>${isAway(id) ? words.backAgain : words.awayToday}</button>`;
}

function Facts({ student }) {
  const { right, wrong, handIns, rightAt, earlier, lesson: hour } = student;
  const sinceRight = rightAt ? words.duration(time.value - rightAt) : hour?.right?.some(Boolean) && !right ? words.overFive : null;
  const rows = [
    [words.handIns, handIns > 0 && String(handIns)],
    [words.wrongAnswers, right + wrong ? words.ofAll(wrong, right + wrong) : handIns ? words.noneMarked : words.noAnswers],
    [words.wrongEarlier, earlier && words.ofAll(earlier.wrong, earlier.all)],
    [words.sinceRight, sinceRight],
    [words.hintsTaken, String(student.hints)],
  ];
  return html`<div>
    <h2>${words.last5}</h2>
    <table class="facts">
      <tbody>${rows.map(([title, text]) => text && html`<tr key=${title}><th scope="row">${title}</th><td>${text}</td></tr>`)}</tbody>
    </table>
  </div>`;
}

// The statistics of the SDK's presets. Where the peer doesn't say which value is the latest, the range is shown.
function Statistics({ student }) {
  const textOf = ({ last, min = 0, max = 0 }) => (last === undefined && min !== max ? `${words.amount(min)}–${words.amount(max)}` : words.amount(last ?? max));
  return statisticsOf(student.aggregates, Object.keys(words.statistics), time.value).map(
    ({ appName, metrics }) => html`<div key=${appName} class="statistics">
      <h2>${withName(words.fromApp, appName)}</h2>
      <table class="facts">
        <tbody>${metrics.map((each) => html`<tr key=${each.metricType}><th scope="row">${words.statistics[each.metricType]}</th><td>${textOf(each)}</td></tr>`)}</tbody>
      </table>
    </div>`,
  );
}

function Chance({ alert, name }) {
  const stuck = Math.round((alert.confidence ?? 0) * 10);
  const usual = Math.round((alert.baseRate ?? 0) * 10);
  return html`<div>
    <h2>${words.chance(stuck)}</h2>
    <p class="tens" aria-hidden="true">${Array.from({ length: 10 }, (_, place) => html`<i class=${place < stuck && "on"}></i>`)}</p>
    <p class="soft">${withName((kept) => words.chanceHelp(usual, kept), name)}</p>
  </div>`;
}

function Lesson({ student }) {
  const { lesson: found, alert } = student;
  const right = found.right ?? found.activity;
  const wrong = found.wrong ?? [];
  const total = (counts) => counts.reduce((sum, each) => sum + each, 0);
  const length = found.step_ms * right.length;
  const begin = found.end_ms - length;
  const mark = alert ? Math.max(0, (listedAt(alert) - begin) / length) : 1;
  const times = [timeOf(wallOf(begin)), timeOf(wallOf(begin + length / 2)), time.value < found.end_ms + found.step_ms ? words.now : timeOf(wallOf(found.end_ms))];
  return html`<div>
    <h2>${words.lesson}</h2>
    ${lesson({ right, wrong }, mark, words.lessonLabel(total(right), total(wrong)), times)}
  </div>`;
}

const figures = (part) => part && { wrong: Math.round(part.errors ?? 0), all: Math.round(part.decisions ?? 0) };

const Help = ({ visits }) => html`<div>
  <h2>${words.helpSoFar}</h2>
  <ul class="log">
    ${visits.map(
      (each) => html`<li key=${each.interventionId}>
        <span class="soft">${dayOf(wallOf(timeOfRecord(each.createTime)))}</span>
        <span>
          ${withNames((keep) => words.visit(words.kinds[each.kind] ?? each.kind, each.teacherId && each.teacherId !== me.value && keep(nameOf(each.teacherId))))}
          ${figures(each.before)?.all > 0 && html`<br /><span class="soft">${words.beforeAfter(figures(each.before), figures(each.after))}</span>`}
          ${each.note && html`<br />${each.note}`}
        </span>
      </li>`,
    )}
  </ul>
</div>`;
