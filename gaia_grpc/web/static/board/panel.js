// One student, in the place of the list, so that the room stays in sight.
import { classAddress } from "../cell.js";
import { html } from "../html.js";
import { board as words, dayOf, timeOf } from "../words.js";
import { away, me, nameOf, time, today, wallOf } from "./data.js";
import { icon, lesson } from "./draw.js";
import { Buttons } from "./next.js";
import { evidenceOf, usualWrong } from "./reasons.js";
import { NEEDS, timeOfRecord } from "./students.js";
import { go } from "./visits.js";
import { VisitOf } from "./visit.js";

const WINDOW_MS = 300000;

export function Panel({ socket, classroomId, student, row, others }) {
  const name = nameOf(student.id);
  const needsHelp = NEEDS.includes(student.state);
  const mine = student.state === "with" && student.who === me.value;
  return html`<section class="who" aria-labelledby="who">
    <a class="back" href=${classAddress(classroomId)}>${icon("back")} ${words.back(others)}</a>
    <div>
      <h1 id="who">${needsHelp ? html`<mark>${name}</mark>` : name}</h1>
      <p>${stateText(student, row)}</p>
    </div>
    ${mine
      ? html`<${VisitOf} socket=${socket} student=${student} />`
      : needsHelp
        ? html`<${Buttons} socket=${socket} student=${student} />`
        : html`<p class="do">
            <button onClick=${() => go(socket, student)}>${words.go}</button>
            <${Away} id=${student.id} />
          </p>`}
    <${Facts} student=${student} name=${name} />
    ${student.alert && html`<${Chance} alert=${student.alert} name=${name} />`}
    ${student.lesson && html`<${Lesson} student=${student} />`}
    ${student.visits.length > 0 && html`<${Help} visits=${student.visits} />`}
  </section>`;
}

function stateText(student, row) {
  const since = time.value - student.at;
  if (NEEDS.includes(student.state)) return words.urgency[student.state](since, row);
  const [text, more] = words.seat[student.state](since, student.who !== me.value && nameOf(student.who));
  return text ? `${text[0].toUpperCase()}${text.slice(1)}${more}.` : words.atWork;
}

function Away({ id }) {
  const isAway = away.value[id] === today();
  const change = () => (away.value = { ...away.value, [id]: isAway ? "" : today() });
  return html`<button onClick=${change}>${isAway ? words.backAgain : words.awayToday}</button>`;
}

function Facts({ student, name }) {
  const evidence = evidenceOf(student.alert ?? student.alerts[0]);
  const answers = student.right + student.wrong;
  const usual = usualWrong(evidence, answers);
  const stuck = evidence.get("stuck")?.own;
  const hints = evidence.get("hints")?.own;
  const hasUsual = usual !== null;
  const rows = [
    [words.wrongAnswers, words.ofAll(student.wrong, answers), hasUsual && words.ofAll(usual, answers)],
    [
      words.sinceRight,
      student.rightAt ? words.duration(time.value - student.rightAt) : words.overFive,
      hasUsual && stuck !== undefined && words.duration(stuck * WINDOW_MS),
    ],
    [words.hintsTaken, student.hints, hasUsual && hints !== undefined && Math.round(Math.expm1(hints))],
  ];
  return html`<table class="facts">
    <thead>
      <tr><th>${words.last5}</th><th>${words.now}</th>${hasUsual && html`<th>${words.usualFor(name)}</th>`}</tr>
    </thead>
    <tbody>
      ${rows.map(([title, now, own]) => html`<tr><th>${title}</th><td>${now}</td>${hasUsual && html`<td>${own}</td>`}</tr>`)}
    </tbody>
  </table>`;
}

function Chance({ alert, name }) {
  const stuck = Math.round((alert.confidence ?? 0) * 10);
  const usual = Math.round((alert.baseRate ?? 0) * 10);
  return html`<div>
    <h2>${words.chance(stuck)}</h2>
    <p class="tens" aria-hidden="true">${Array.from({ length: 10 }, (_, place) => html`<i class=${place < stuck && "on"}></i>`)}</p>
    <p class="soft">${words.chanceHelp(usual, name)}</p>
  </div>`;
}

function Lesson({ student }) {
  const { lesson: found, alert } = student;
  const right = found.right ?? found.activity;
  const wrong = found.wrong ?? [];
  const total = (counts) => counts.reduce((sum, each) => sum + each, 0);
  const length = found.step_ms * right.length;
  const begin = found.end_ms - length;
  const mark = alert ? Math.max(0, (timeOfRecord(alert.createTime) - begin) / length) : 1;
  const times = [timeOf(wallOf(begin)), timeOf(wallOf(begin + length / 2)), words.now];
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
          ${words.visit(words.kinds[each.kind] ?? each.kind, each.teacherId !== me.value && nameOf(each.teacherId))}
          ${each.before?.decisions && html`: ${words.beforeAfter(figures(each.before), figures(each.after))}`}
          ${each.note && html`<br />${each.note}`}
        </span>
      </li>`,
    )}
  </ul>
</div>`;
