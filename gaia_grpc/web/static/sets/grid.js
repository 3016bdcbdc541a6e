// /sets/CLASS/SET and /sets/CLASS/SET/STUDENT: students by questions, live.
import { useEffect, useState } from "preact/hooks";
import { shown } from "../answers/piles.js";
import { withAlerts } from "../board/data.js";
import { icon } from "../board/draw.js";
import { nameOf } from "../board/names.js";
import { asksForHelp } from "../board/students.js";
import { answersAddress, pageAddress } from "../cell.js";
import { dialect, saveCsv } from "../csv.js";
import { html } from "../html.js";
import { byName, term, sets as words } from "../words.js";
import { CLOSED, OPEN, questionsOf, useAct } from "./data.js";
import {
  Bar,
  Frame,
  Gone,
  holdersOf,
  LetJoin,
  membersOf,
  Nameless,
  Refusal,
  SignAllOut,
} from "./frame.js";
import { hardQuestions, triesOf } from "./progress.js";
import { outcomeOf, Sign, Student } from "./student.js";

/** @import { Answer, BodyProps, PageProps, Socket, Tries } from "./types.js" */

/** @param {PageProps} props */
export const Page = ({ parts: [classroomId, setId, openId], ...others }) =>
  html`<${Frame} Body=${Grid} classroomId=${classroomId} setId=${setId} openId=${openId} ...${others} />`;

/**
 * Returns the students whose request for help is open.
 * @param {Socket} socket
 * @param {string} classroomId
 * @returns {Set<string>}
 */
function useAsking(socket, classroomId) {
  const [alerts, setAlerts] = useState(new Map());
  useEffect(
    () =>
      socket.subscribe(
        { topic: "alerts", classroom_id: classroomId },
        (/** @type {unknown} */ message) => setAlerts((known) => withAlerts(known, message)),
      ),
    [],
  );
  return new Set(
    [...alerts.values()]
      .filter((each) => asksForHelp(each, socket.now()))
      .map((each) => each.studentId),
  );
}

/** @param {BodyProps & { openId?: string }} props */
function Grid(props) {
  const { socket, found, set, setId, classroomId, className, openId } = props;
  const action = useAct(socket, classroomId);
  const asking = useAsking(socket, classroomId);
  if (!set) return html`<${Gone} ...${props} />`;
  const questions = questionsOf(found, set);
  const tries = triesOf(found.answers);
  const writers = new Set([...found.answers.values()].map((each) => each.studentId));
  // A student from an LMS needs no hold.
  const present = new Set([...holdersOf(found).map((each) => each.studentId), ...writers]);
  const ids = [...new Set([...membersOf(found).map((each) => each.studentId), ...writers])].sort(
    (a, b) => byName(nameOf(a), nameOf(b)),
  );
  const isOpen = set.state === OPEN;
  const [hard] = hardQuestions(found);
  const saveGrid = async () => {
    const done = await action.act("export_set", {
      set_id: setId,
      in_parts: true,
      ...dialect,
      words: { ...words.outcomes, ...words.columns },
    });
    if (done) saveCsv(`${className} - ${set.title}`, done.csv);
  };
  /** @param {string} id */
  const cells = (id) => {
    if (isOpen && !present.has(id) && !set.answersExpired)
      return html`<td colspan=${questions.length}>${words.notIn}</td>`;
    return questions.map(
      ({ questionId }) =>
        html`<${Cell} key=${questionId} tries=${tries(questionId).get(id)} isExpired=${set.answersExpired} />`,
    );
  };
  return html`<${Bar} ...${props} here=${set.title}>
      <a class="button" href=${pageAddress("edit", classroomId, setId)}>${icon("written")} <span>${words.edit}</span></a>
      <a class="button" href=${pageAddress("projector", classroomId, setId)}>${icon("screen")} <span>${words.projector}</span></a>
    <//>
    <main class="two progress">
      <h1 dir="auto">${className} · ${set.title}</h1>
      <div class="stack side">
        <header class="do">
          <p role="status"><b>${words.states[set.state]}</b>${isOpen && ` · ${words.areIn(present.size, ids.length)}`}</p>
          <button class=${isOpen ? null : "main"} onClick=${() => action.act("set_state", { set_id: setId, state: isOpen ? CLOSED : OPEN })}>${isOpen ? words.close : words.open}</button>
        </header>
        <${Refusal} refusal=${action.refusal} />
        ${isOpen && html`<${LetJoin} ...${props} action=${action} isMain=${!present.size} /><${Nameless} ...${props} />`}
        ${hard && html`<div class="box stack hard"><h2><mark>${words.hard(hard.number, hard.wrong, hard.all)}</mark></h2><p>${words.hardHelp(hard.usual)}</p></div>`}
        ${
          openId && ids.includes(openId)
            ? html`<${Student} key=${openId} ...${props} id=${openId} questions=${questions} tries=${tries} isAsking=${asking.has(openId)} action=${action} />`
            : html`<p class="soft">${present.size || !isOpen || !found.join.joinCodes ? words.gridHelp : words.joinHelp}</p>`
        }
        <p class="do links">
          <button class="bare" onClick=${() => print()}>${icon("print")} ${term.print}</button>
          <button class="bare" onClick=${saveGrid}>${icon("save")} CSV</button>
          <${SignAllOut} found=${found} action=${action} />
        </p>
      </div>
      <div class="stack">
        ${set.answersExpired && html`<p class="box">${words.expired}</p>`}
        <div class="sheet" role="group" aria-label=${set.title} tabindex="0"><table style=${{ "--columns": questions.length }}>
          <thead><tr>
            <th scope="col">${words.columns.name}</th>
            ${questions.map(
              ({ questionId, text }, at) => html`<th key=${questionId} scope="col">
              <a href=${answersAddress(classroomId, questionId)} title=${text} dir="auto">${at + 1}. ${text}</a>
              ${!set.answersExpired && html`<small>${words.answered(tries(questionId).size, ids.length)}</small>`}
            </th>`,
            )}
          </tr></thead>
          <tbody>${ids.map(
            (
              id,
            ) => html`<tr key=${id} class=${isOpen && !present.has(id) ? "out" : null} aria-current=${id === openId}>
            <th scope="row"><div><a href=${pageAddress("sets", classroomId, setId, id === openId ? "" : id)} dir="auto">${nameOf(id)}</a>
              ${asking.has(id) && html` <mark>${icon("hand")} ${words.help}</mark>`}</div></th>
            ${cells(id)}
          </tr>`,
          )}</tbody>
        </table></div>
      </div>
    </main>`;
}

/** @param {{ tries?: Tries, isExpired?: boolean }} props */
function Cell({ tries, isExpired }) {
  if (!tries)
    return html`<td>${isExpired ? words.outcomes.deleted : html`<span aria-hidden="true">–</span><span class="unseen">${words.noAnswer}</span>`}</td>`;
  // The teacher may have found an earlier try right.
  const last =
    tries.find((each) => outcomeOf(each) === "correct") ?? /** @type {Answer} */ (tries.at(-1));
  return html`<td class=${outcomeOf(last)} title=${shown(last.text)}><div>
    <${Sign} answer=${last} /> <span class="wrote" dir="auto">${shown(last.text)}</span>${last !== tries[0] && html` <small>${words.attempt(tries.indexOf(last) + 1)}</small>`}
  </div></td>`;
}
