// /sets/CLASS: the sets of a class, and who has joined.
import { icon } from "../board/draw.js";
import { nameOf } from "../board/names.js";
import { pageAddress } from "../cell.js";
import { hasDecimalComma } from "../csv.js";
import { html } from "../html.js";
import { byName, dayOf, sets as words } from "../words.js";
import { CHOICE, CLOSED, DRAFT, FREE, NUMBER, OPEN, TEXT, useAct } from "./data.js";
import {
  Bar,
  Frame,
  holdersOf,
  LetJoin,
  membersOf,
  Nameless,
  Refusal,
  SignAllOut,
} from "./frame.js";

/** @import { Action, BodyProps, PageProps, QuestionSet, Shell } from "./types.js" */

const ORDER = [OPEN, DRAFT, CLOSED];

/** @param {PageProps} props */
export const Page = ({ parts: [classroomId], ...others }) =>
  html`<${Frame} Body=${List} classroomId=${classroomId} ...${others} />`;

function example() {
  const {
    title,
    choice: [asked, right, ...choices],
    number: [text, value, hint],
    text: [why, reference],
    free,
  } = words.example;
  const questions = [
    { kind: CHOICE, text: asked, references: [right], choices },
    { kind: NUMBER, text, references: [value], number: { unit: "g/cm³" }, hint },
    { kind: TEXT, text: why, references: [reference] },
    { kind: FREE, text: free },
  ];
  return { title, questions, state: OPEN, decimal_comma: hasDecimalComma };
}

/** @param {BodyProps} props */
function List(props) {
  const { socket, found, classroomId, go } = props;
  const action = useAct(socket, classroomId);
  const sets = [...found.sets.values()].sort(
    (a, b) =>
      ORDER.indexOf(a.state) - ORDER.indexOf(b.state) || Number(b.updateMs) - Number(a.updateMs),
  );
  const open = sets.find((each) => each.state === OPEN);
  const tryExample = async () => {
    const done = await action.act("put_set", example());
    if (done) go(pageAddress("sets", classroomId, done.set.setId));
  };
  const create = html`<a class=${sets.length && !open ? "button main" : "button"} href=${pageAddress("edit", classroomId)}>+ ${words.newSet}</a>`;
  return html`<${Bar} ...${props} />
    <main class="overview">
      <section class="stack">
        <header class="do"><h1>${words.listTitle}</h1>${sets.length > 0 && create}</header>
        <${Refusal} refusal=${action.refusal} />
        ${
          sets.length
            ? html`<ul class="box rows">${sets.map((each) => html`<${Row} key=${each.setId} set=${each} action=${action} go=${go} />`)}</ul>`
            : html`<div class="box stack">
              <h2>${words.firstTitle}</h2>
              <ol class="steps">${words.firstSteps.map((/** @type {string} */ each) => html`<li>${each}</li>`)}</ol>
              <p class="do"><button class="main" disabled=${action.isBusy} onClick=${tryExample}>${words.tryExample}</button>${create}</p>
            </div>`
        }
      </section>
      <${Students} ...${props} action=${action} setId=${open?.setId} isMain=${Boolean(open)} />
    </main>`;
}

/** @param {{ set: QuestionSet, action: Action, go: Shell["go"] }} props */
function Row({ set, action, go }) {
  const { classroomId, setId, title, state, questionIds = [] } = set;
  const [next, label] = state === OPEN ? [CLOSED, words.close] : [OPEN, words.open];
  const change = async () =>
    (await action.act("set_state", { set_id: setId, state: next })) &&
    next === OPEN &&
    go(pageAddress("sets", classroomId, setId));
  return html`<li>
    <div>
      <a href=${pageAddress(state === DRAFT ? "edit" : "sets", classroomId, setId)} id=${setId} dir="auto">${title}</a>
      <p class="soft">${state === OPEN ? html`<mark>${words.states[state]}</mark>` : words.states[state]} · ${words.questions(questionIds.length)} · ${dayOf(Number(set.updateMs))}</p>
    </div>
    <a class="button bare" href=${pageAddress("edit", classroomId, setId)} aria-describedby=${setId}>${words.edit}</a>
    <button aria-describedby=${setId} disabled=${!questionIds.length} onClick=${change}>${label}</button>
  </li>`;
}

/** @param {BodyProps & { action: Action, isMain: boolean }} props */
function Students(props) {
  const { found, classroomId, action } = props;
  const members = [...membersOf(found)].sort((a, b) =>
    byName(nameOf(a.studentId), nameOf(b.studentId)),
  );
  const mayEdit =
    found.classroom &&
    (found.join.ownClasses || classroomId.startsWith("own:") || members.some((each) => each.name));
  return html`<section class="box stack" aria-labelledby="students">
    <header class="do"><h2 id="students">${words.students}</h2><span class="soft">${found.join.joinCodes ? words.areIn(holdersOf(found).length, members.length) : members.length}</span></header>
    ${members.length ? html`<${LetJoin} ...${props} />` : html`<p>${words.noStudents}</p>`}
    <${Nameless} ...${props} />
    <p class="do links">
      ${mayEdit && html`<a class="button bare" href=${pageAddress("names", classroomId)}>${words.editClass}</a>`}
      <${SignAllOut} found=${found} action=${action} />
    </p>
    <ul class="members">
      ${members.map(
        ({ studentId, hold }) => html`<li key=${studentId} class=${hold ? "in" : null}>
        <span dir="auto">${hold && icon("check")} ${nameOf(studentId)}</span>
        ${hold && html`<button class="bare" onClick=${() => action.act("free_names", { student_ids: [studentId] })}>${words.free}<span class="unseen"> ${nameOf(studentId)}</span></button>`}
      </li>`,
      )}
    </ul>
  </section>`;
}
