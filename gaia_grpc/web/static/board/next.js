// The left side: whom this teacher is with, and who next.
import { useEffect, useRef, useState } from "preact/hooks";
import { inCell, pageAddress, studentAddress } from "../cell.js";
import { html, withList, withName, withNames } from "../html.js";
import { stored } from "../stored.js";
import { board as words, sets, timeOf } from "../words.js";
import { me, room, time, wallOf } from "./data.js";
import { icon } from "./draw.js";
import { Ended, Ending, Outcome, Still } from "./end.js";
import { nameOf } from "./names.js";
import { arrange, isTogether, isTouched, notSeen, SHOWN } from "./queue.js";
import { reasons, sentence } from "./reasons.js";
import { isIn, isPresent, isWorking, NEEDS, usesOtherApp, worksAfter } from "./students.js";
import { go, later, noNeed, noting, tellAll } from "./visits.js";
import { Ask, isVisiting, Noted, Unsent } from "./visit.js";

const MOST_SETTLED = 50;
const settled = stored(inCell("gaia.settled"), []); // hard questions that the teacher has dealt with
const keyOf = ({ questionId }) => `${room.value.classroomId} ${questionId}`;

// Calls `onShown` with the rows, so that keys can mean the first one.
export function Next({ socket, students, ended, stillAt, rowOf, inLine, hard, work, onShown }) {
  const memory = useRef({ rows: [], touchedAt: -Infinity, isTogether: false }).current;
  const [isSplit, setSplit] = useState(false);
  const [showsAll, setShowsAll] = useState(false);
  const touch = () => (memory.touchedAt = time.value);
  const byId = new Map(students.map((each) => [each.id, each]));
  const own = students.filter(isVisiting);
  const isBusy = own.length > 0 || Boolean(noting.value);

  const isOver = Boolean(ended || stillAt);
  const alone = ended ? students.filter((each) => worksAfter(each, ended) && isWorking(each, time.value)) : [];
  // An explanation for all answers no request for help.
  const mayBeTold = students.filter((each) => NEEDS.includes(each.state) && each.state !== "asked");
  const [question, ...alsoHard] = ended ? [] : hard.filter((each) => !settled.value.includes(keyOf(each)));
  const atQuestion = question ? mayBeTold.filter((each) => each.place?.questionId === question.questionId) : [];
  // The suggestion moves the rows below it, so it neither comes nor goes under a finger.
  const touchedAt = ended ? -Infinity : memory.touchedAt;
  if (!isTouched(touchedAt, time.value)) memory.isTogether = Boolean(isTogether(students));
  const suggestsClass = memory.isTogether && !isSplit && !isOver && !question && mayBeTold.length > 1;
  useEffect(() => void (memory.isTogether || setSplit(false)), [memory.isTogether]);

  memory.rows = arrange(memory.rows, students, me.value, touchedAt, time.value);
  const all = memory.rows.map(({ id, state, at }) => ({ ...byId.get(id), state, at }));
  const rows = showsAll ? all : all.slice(0, SHOWN);
  onShown(rows);

  return html`<section
    class="next"
    aria-labelledby="next"
    onPointerDown=${touch}
    onPointerMove=${touch}
    onKeyDown=${touch}
  >
    ${noting.value && html`<${Noted} socket=${socket} />`}
    ${own.map((each) => html`<${Ask} key=${each.id} socket=${socket} student=${each} />`)}
    <${Unsent} />
    <h1 id="next">${ended ? words.lastLesson : words.next}</h1>
    ${ended && html`<${Ended} lesson=${ended} />`}
    ${alone.length > 0 && html`<p class="alone">${withList(words.alone, alone.map((each) => nameOf(each.id)))}</p>`}
    ${stillAt > 0 && html`<${Still} at=${stillAt} />`}
    ${isOver && rows.length > 0 && html`<p>${words.stillOpen}</p>`}
    ${suggestsClass && html`<${Class} socket=${socket} open=${mayBeTold} students=${students} onSplit=${() => setSplit(true)} />`}
    ${question && html`<${Hard} socket=${socket} question=${question} others=${alsoHard.filter((each) => each.setId === question.setId)} students=${atQuestion} />`}
    ${rows.length
      ? html`<ol>
          ${rows.map((student, place) =>
            place || suggestsClass || question || isOver || isBusy
              ? html`<${Row} key=${student.id} socket=${socket} student=${student} />`
              : html`<${First} key=${student.id} socket=${socket} student=${student} row=${rowOf(student.id)} />`,
          )}
        </ol>`
      : !question && !isOver && !isBusy && html`<${Calm} students=${students} inLine=${inLine} />`}
    ${all.length > SHOWN && html`<p class="others">
      <button class="bare" aria-expanded=${showsAll} onClick=${() => setShowsAll(!showsAll)}>${showsAll ? words.showFirst(SHOWN) : words.showOthers(all.length - SHOWN)}</button>
    </p>`}
    ${!isOver && html`<${Rest} students=${students} />`}
    ${ended && html`<${Outcome} lesson=${ended} />`}
    <${Ending} socket=${socket} isStill=${stillAt > 0} work=${work} />
  </section>`;
}

function First({ socket, student, row }) {
  if (student.state === "with") return html`<${Row} socket=${socket} student=${student} />`;
  const { wrong, earlier } = student;
  const why = [atOf(student), reasons(student, time.value)].map(sentence).filter(Boolean).join(". ");
  return html`<li class=${`first ${student.state}`}>
    <h2><${Name} id=${student.id} /></h2>
    <p>${words.urgency[student.state](time.value - student.at, row)}</p>
    <p class="why">
      ${why && `${why}.`} ${wrong > 0 && earlier && words.earlier(earlier.wrong, earlier.all)}
    </p>
    <${Buttons} socket=${socket} student=${student} />
  </li>`;
}

const atOf = ({ place, standing }) => (place ? [sets.atQuestion(place.number)] : standing?.state === "offline" ? [sets.offline] : []);

const Name = ({ id }) =>
  html`<a href=${studentAddress(room.value.classroomId, id)}><mark translate="no">${nameOf(id)}</mark></a>`;

export const Buttons = ({ socket, student }) => html`<p class="do">
  <button class="main" onClick=${() => go(socket, student)}>${words.go}</button>
  <button onClick=${() => later(socket, student)}>${words.later}</button>
  <button onClick=${() => noNeed(socket, student)}>${words.noNeed}</button>
</p>`;

function Row({ socket, student }) {
  const { state } = student;
  const text = {
    with: () => withName(words.taken, nameOf(student.who)),
    asked: () => html`${icon("hand")} ${words.askedAgo(time.value - student.at)}`,
  }[state];
  return html`<li class=${`row ${state}`}>
    <h2><${Name} id=${student.id} /></h2>
    ${state !== "with" && html`<button onClick=${() => go(socket, student)}>${words.go}<span class="unseen" translate="no"> ${nameOf(student.id)}</span></button>`}
    <p>${text ? text() : sentence(reasons(student, time.value).slice(0, 2)) || (state === "look" ? words.look : words.urgency[state](time.value - student.at))}${atOf(student).map((each) => `, ${each}`)}</p>
  </li>`;
}

// Many at the same time: one explanation may help more than nine visits.
function Class({ socket, open, students, onSplit }) {
  const since = Math.min(...open.map((each) => each.at));
  const present = students.filter(isPresent).length;
  return html`<div class="together">
    <p><b>${words.together(open.length, present, timeOf(wallOf(since)))}</b> ${words.oneForAll}</p>
    <p class="do">
      <button class="main" onClick=${() => tellAll(socket, open)}>${words.tellAll}</button>
      <button onClick=${onSplit}>${words.oneByOne}</button>
    </p>
  </div>`;
}

function Hard({ socket, question, others, students }) {
  const settle = () => (settled.value = [...settled.value, keyOf(question)].slice(-MOST_SETTLED));
  return html`<div class="first hard">
    <h2 class="said"><a href=${pageAddress("sets", room.value.classroomId, question.setId)}><mark>${sets.hard(question.number, question.wrong, question.all)}</mark></a></h2>
    <p class="why">${withNames((keep) => sets.hardHelp(question.usual && { ...question.usual, text: keep(question.usual.text) }))}</p>
    <small class="soft">${sets.firstTries}</small>
    ${others.length > 0 && html`<p class="why">${sets.alsoHard(others.map((each) => sets.question(each.number)))}</p>`}
    <p class="do">
      <button class="main" onClick=${() => (tellAll(socket, students), settle())}>${words.tellAll}</button>
      <button onClick=${settle}>${words.oneByOne}</button>
    </p>
  </div>`;
}

function Calm({ students, inLine }) {
  const working = students.filter((each) => isWorking(each, time.value)).length;
  const unseen = notSeen(students, time.value).map((each) => nameOf(each.id));
  const [title, text] = !students.length
    ? [words.noStudents, words.noStudentsHelp]
    : !students.some(isIn)
      ? [words.noStart, words.noStartHelp]
      : [words.calm, inLine && !students.some(usesOtherApp) ? `${inLine}.` : working === students.length ? words.allAtWork(working) : words.someAtWork(working, students.length)];
  return html`<div class="first">
    <h2 class="said">${title}</h2>
    <p class="why">${text} ${working > 0 && unseen.length > 0 && withList(words.notVisited, unseen)}</p>
    ${students.length > 0 && !students.some(isIn) && html`<p><a class="button" href=${pageAddress("sets", room.value.classroomId)}>${icon("sets")} ${sets.askClass}</a></p>`}
  </div>`;
}

const withTimes = (list, pairs) => withNames((keep) => list(pairs.map(([name, when]) => [keep(name), when])));

function Rest({ students }) {
  const inState = (state) => students.filter((each) => each.state === state).sort((a, b) => a.at - b.at);
  const [quiet, stalled] = [inState("quiet"), inState("online").filter((each) => each.isStalled)].map((found) =>
    found.map((each) => [nameOf(each.id), time.value - each.at]),
  );
  const [gone, offline] = ["gone", "offline"].map((state) => inState(state).map((each) => [nameOf(each.id), timeOf(wallOf(each.at))]));
  const done = students.filter((each) => each.standing?.isDone).map((each) => nameOf(each.id));
  const unseen = notSeen(students, time.value).map((each) => nameOf(each.id));
  const lines = [
    ["pause", words.quiet, quiet.length && withTimes(words.quietFor, quiet)],
    ["pause", words.stalled, stalled.length && withTimes(words.quietFor, stalled)],
    ["off", words.gone, gone.length && withTimes(words.goneSince, gone)],
    ["off", sentence([sets.offline]), offline.length && withTimes(words.goneSince, offline)],
    ["flag", sentence([sets.done]), done.length && withList(words.names, done)],
    ["clock", words.notSeen, unseen.length && withList(words.names, unseen)],
  ].filter(([, , text]) => text);
  return (
    lines.length > 0 &&
    html`<dl class="rest">
      ${lines.map(([sign, title, text]) => html`<dt>${icon(sign)} ${title}</dt><dd>${text}</dd>`)}
    </dl>`
  );
}
