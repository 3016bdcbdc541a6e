// /names makes a class from pasted names; /names/CLASS changes one.
import { useState } from "preact/hooks";
import { allowed, chosenId, followClasses, me } from "../board/data.js";
import { icon } from "../board/draw.js";
import { fullNameOf } from "../board/names.js";
import { inCell, pageAddress } from "../cell.js";
import { html } from "../html.js";
import { entryOf } from "../stored.js";
import { useSubscription } from "../subscription.js";
import { answers, board, byName, common, sets as words } from "../words.js";
import { membersOf, useAct } from "./data.js";
import { Bar, Frame, NotYet, Refusal } from "./frame.js";
import { Pasted, useNames } from "./pasted.js";

/** @import { BodyProps, FieldEvent, FormEvent, Member, Shell } from "./types.js" */

const MOST_STUDENTS = 60;
const LONGEST_NAME = 60;
const EMPTY = { reason: "NAME_EMPTY" }; // a required field still takes spaces
const FIRST_TEACHER = "teacher"; // where all have one link, and nobody has said who they are

/** @param {Shell & { parts: [classroomId?: string] }} props */
export const Page = ({ parts: [classroomId], ...others }) =>
  classroomId
    ? html`<${Frame} Body=${Change} classroomId=${classroomId} ...${others} />`
    : html`<${Create} ...${others} />`;

/**
 * @param {string[]} names
 * @param {number} count
 */
function fault(names, count) {
  if (count > MOST_STUDENTS) return { reason: "TOO_MANY_STUDENTS" };
  return names.some((each) => [...each].length > LONGEST_NAME) && { reason: "NAME_TOO_LONG" };
}

/** @param {{ value?: string }} props */
const Title = ({ value }) => html`<label><b>${words.className}</b>
  <input name="title" required maxlength="100" autocomplete="off" dir="auto" placeholder=${words.classExample} defaultValue=${value} /></label>`;

/** @param {Shell} props */
function Create({ socket, state, go }) {
  const action = useAct(socket, "");
  const field = useNames(socket);
  useSubscription(() => {
    document.title = words.newClass;
    return followClasses(socket);
  }, []);
  const may = /** @type {{ own_classes: boolean } | null} */ (allowed.value);
  if (!may) return html`<${NotYet} state=${state} />`;
  if (!may.own_classes)
    return html`<${NotYet} state=${state} refusal=${{ reason: "OWN_CLASSES_OFF" }} />`;
  const count = field.last.names?.length ?? 0;
  /** @param {FormEvent<{ title: HTMLInputElement }>} event */
  const save = async (event) => {
    event.preventDefault();
    const names = await field.settle();
    if (!names) return;
    const name = event.target.elements.title.value.trim();
    const wrong = name ? fault(names, names.length) : EMPTY;
    if (wrong) return action.refuse(wrong);
    const teacherId = me.value || FIRST_TEACHER;
    const done = await action.act("put_own_class", {
      name,
      teacher_id: teacherId,
      add_names: names,
    });
    if (!done) return;
    if (!me.value) chosenId.value = teacherId;
    go(pageAddress("sets", done.classroom_id), { replace: true });
  };
  return html`<div class="sets">
    <header class="bar"><nav aria-label=${words.newClass}><a href=${inCell("/")}>${icon("back")} ${common.toClasses}</a></nav></header>
    <main class="narrow"><form class="box fields" onSubmit=${save}>
      <h1>${words.newClass}</h1>
      <${Title} />
      <${Pasted} title=${words.students} field=${field} rows="10" required />
      <p class="soft">${words.namesStored}</p>
      <${Refusal} refusal=${action.refusal} />
      <p class="do"><button class="main" disabled=${action.isBusy || field.isBusy}>${words.makeClass}</button><span role="status">${count > 0 && words.nameCount(count)}</span></p>
    </form></main>
  </div>`;
}

/** @param {BodyProps} props */
function Change(props) {
  const { socket, found, classroomId, className, go } = props;
  const action = useAct(socket, classroomId);
  const [typed, setTyped] = useState(/** @type {Record<string, string>} */ ({}));
  const [leaving, setLeaving] = useState(/** @type {string[]} */ ([]));
  const isOwn = classroomId.startsWith("own:");
  const members = [...membersOf(found)].sort((a, b) =>
    byName(fullNameOf(a.studentId), fullNameOf(b.studentId)),
  );
  const field = useNames(
    socket,
    members
      .filter((each) => !leaving.includes(each.studentId))
      .map((each) => entryOf(typed, each.studentId) ?? each.name ?? ""),
  );
  /** @param {(counts: Record<string, number>) => string} ask Gets each student's number of answers. */
  const confirmLoss = async (ask) => {
    const done = await action.act("count_answers");
    return done && confirm(ask(done.counts));
  };
  /** @param {Record<string, number>} counts */
  const askAboutLeaving = (counts) =>
    words.reallyRemove(
      leaving.map((id) => words.withAnswers(fullNameOf(id), entryOf(counts, id) ?? 0)),
    );
  /** @param {Record<string, number>} counts */
  const askAboutClass = (counts) =>
    words.reallyDeleteClass(
      className,
      Object.values(counts).reduce((sum, each) => sum + each, 0),
    );
  /** @param {FormEvent<{ title?: HTMLInputElement }>} event */
  const save = async (event) => {
    event.preventDefault();
    const added = await field.settle();
    if (!added) return;
    const wrong = isOwn && fault(added, members.length - leaving.length + added.length);
    if (wrong) return action.refuse(wrong);
    const names = Object.fromEntries(
      Object.entries(typed)
        .filter(([id]) => !leaving.includes(id))
        .map(([id, name]) => [id, name.trim()]),
    );
    const title = event.target.elements.title?.value.trim() ?? className;
    if (isOwn && [title, ...Object.values(names)].includes("")) return action.refuse(EMPTY);
    if (leaving.length && !(await confirmLoss(askAboutLeaving))) return;
    const change = {
      name: title === className ? "" : title,
      names,
      add_names: added,
      remove_student_ids: leaving,
    };
    if (await action.act("put_own_class", change)) go(pageAddress("sets", classroomId));
  };
  const remove = async () =>
    (await confirmLoss(askAboutClass)) &&
    (await action.act("delete_own_class")) &&
    go(inCell("/"), { replace: true });
  /** @param {Member} member */
  const row = ({ studentId: id, name = "" }) => {
    const isLeaving = leaving.includes(id);
    // Students with one name pick it by a number, which is no part of what was typed.
    const [, number] = / (\d+)$/.exec(fullNameOf(id)) ?? [];
    return html`<li key=${id} class="do">
      <input value=${entryOf(typed, id) ?? name} placeholder=${name ? "" : fullNameOf(id)} aria-label=${words.nameOf(fullNameOf(id))} maxlength=${LONGEST_NAME} required=${isOwn}
        disabled=${isLeaving} autocomplete="off" dir="auto" translate="no" onInput=${(/** @type {FieldEvent} */ event) => setTyped({ ...typed, [id]: event.target.value })} />
      ${number && name && !name.includes(number) && html`<small>${number}</small>`}
      ${
        isOwn &&
        html`<button type="button" class="bare" onClick=${() => setLeaving(isLeaving ? leaving.filter((each) => each !== id) : [...leaving, id])}>
        ${isLeaving ? words.keep : words.remove}<span class="unseen" translate="no"> ${fullNameOf(id)}</span></button>`
      }
    </li>`;
  };
  return html`<${Bar} ...${props} here=${words.students} />
    <main class="narrow"><form class="box fields" onSubmit=${save}>
      <h1>${words.editClass}</h1>
      ${!found.join.ownClasses && html`<p>${words.refusals.OWN_CLASSES_OFF}</p>`}
      ${isOwn && html`<${Title} value=${className} />`}
      ${isOwn && html`<${Pasted} title=${words.addStudents} field=${field} rows="2" />`}
      <ul class="typed">${members.map(row)}</ul>
      <p class="soft">${words.namesStored}</p>
      <${Refusal} refusal=${action.refusal} />
      <p class="do stays">
        <button class="main" disabled=${action.isBusy || field.isBusy}>${board.save}</button>
        <a class="button" href=${pageAddress("sets", classroomId)}>${answers.cancel}</a>
        ${isOwn && html`<button type="button" class="bare delete" onClick=${remove}>${words.deleteClass}</button>`}
      </p>
    </form></main>`;
}
