// /edit/CLASS makes a set; /edit/CLASS/SET changes one.
import { useEffect, useLayoutEffect, useRef, useState } from "preact/hooks";
import { icon } from "../board/draw.js";
import { pageAddress } from "../cell.js";
import { saveCsv } from "../csv.js";
import { html } from "../html.js";
import { answers, board, dateOf, sets as words } from "../words.js";
import { Copy, StaleCopies } from "./copies.js";
import { CHOICE, DRAFT, FREE, OPEN, useAct } from "./data.js";
import { allWithSign } from "./decimals.js";
import { isBlank, MOST_QUESTIONS, missing, toEdit, toSave, useDraft } from "./draft.js";
import { Bar, Frame, Gone, Refusal } from "./frame.js";
import { confirmOpening } from "./homework.js";
import { Import, Imported } from "./import.js";
import { QuestionFields } from "./question.js";

/** @import { BodyProps, Edited, FieldEvent, PageProps, Question, SetState, Table } from "./types.js" */

/** @param {PageProps} props */
export const Page = ({ parts: [classroomId, setId], ...others }) =>
  html`<${Frame} Body=${Editor} classroomId=${classroomId} setId=${setId} ...${others} />`;

/** @param {Partial<Question>} [question] */
const answersTo = ({ counts = {} } = {}) =>
  ["waiting", "open", "automatic", "byTeacher", "received"].reduce(
    (sum, name) => sum + (counts[name] ?? 0),
    0,
  );

/** @param {BodyProps} props */
function Editor(props) {
  const { socket, found, set, setId, classroomId, go } = props;
  const action = useAct(socket, classroomId);
  const { draft, isChanged, change, drop, version } = useDraft(found, set, found.key);
  const [chosen, choose] = useState(0);
  const [dialog, setDialog] = useState("");
  const [imported, setImported] = useState(/** @type {Table | null} */ (null));
  const [awaited, setAwaited] = useState(0); // a saved version of which the socket has not told yet
  const form = useRef(/** @type {HTMLFormElement | null} */ (null));
  useLayoutEffect(() => {
    if (!awaited || Number(set?.version) < awaited) return;
    drop();
    setAwaited(0);
  }, [awaited, set?.version]);
  useLayoutEffect(
    () => void (action.refusal?.question && choose(action.refusal.question - 1)),
    [action.refusal],
  );
  if (setId && !set && !isChanged) return html`<${Gone} ...${props} />`;

  const { questions } = draft;
  const at = Math.min(chosen, questions.length - 1);
  const current = /** @type {Edited} */ (questions[at]); // a draft has at least one
  const state = set?.state ?? DRAFT;
  const isBusy = action.isBusy || awaited > 0;
  const deleted = [...found.results.values()].flatMap((each) => each.questions ?? []);
  /** @param {Edited} question */
  const deletedOf = ({ questionId }) =>
    deleted.reduce((sum, each) => sum + (each.questionId === questionId ? each.tries : 0), 0);
  const answerCount = deleted.reduce((sum, each) => sum + each.tries, found.answers.size);
  /** @param {Edited} question */
  const countOf = (question) =>
    answersTo(found.questions.get(question.questionId ?? "")) + deletedOf(question);
  /**
   * @param {Edited[]} next
   * @param {number} place
   * @param {{ title: string }} [others]
   */
  const setQuestions = (next, place, others) => {
    change({ questions: next.length ? next : [toEdit({ kind: CHOICE })], ...others });
    choose(place);
  };

  /**
   * Returns the saved set. A new one gets an address of its own.
   * @param {{ set_id?: string, version?: string | number, state?: SetState }} fields
   */
  const save = async (fields = {}) => {
    const kept = questions.filter((each) => !isBlank(each));
    const place = kept.findIndex(missing);
    if (kept.length && kept.length < questions.length) setQuestions(kept, at); // so that places are those of the cluster
    if (place >= 0)
      return action.refuse({
        reason: missing(/** @type {Edited} */ (kept[place])),
        question: place + 1,
      });
    if (kept.length > MOST_QUESTIONS) return action.refuse({ reason: "SET_TOO_LONG" });
    const request = {
      set_id: set?.setId ?? "",
      version: version ?? 0,
      state,
      title: draft.title.trim() || words.untitled(dateOf(Date.now())),
      decimal_comma: draft.decimalComma,
      questions: kept.map(toSave),
      ...fields,
    };
    const done = await action.act("put_set", request);
    if (!done) return;
    if (done.set.setId === setId && !fields.state) return setAwaited(Number(done.set.version));
    drop();
    go(pageAddress(fields.state === OPEN ? "sets" : "edit", classroomId, done.set.setId), {
      replace: !set,
    });
  };
  const add = () => {
    setQuestions([...questions, toEdit({ kind: current.kind })], questions.length);
    /** @type {HTMLElement | undefined} */ (form.current?.elements.namedItem("text"))?.focus();
  };
  /** @param {number} by */
  const move = (by) =>
    setQuestions(
      questions.map((each, place) =>
        place === at
          ? /** @type {Edited} */ (questions[at + by])
          : place === at + by
            ? current
            : each,
      ),
      at + by,
    );
  const remove = () => {
    if (!isBlank(current) && !confirm(words.reallyDeleteQuestion(countOf(current)))) return;
    setQuestions(
      questions.filter((_, place) => place !== at),
      at,
    );
  };
  // Somebody has answered while the teacher was rewording.
  const split = () => {
    const place = /** @type {number} */ (action.refusal?.question) - 1;
    const { questionId = "", ...own } = /** @type {Edited} */ (questions[place]);
    setQuestions(
      questions.flatMap((each, other) =>
        other === place
          ? [toEdit(/** @type {Question} */ (found.questions.get(questionId))), own]
          : [each],
      ),
      place + 1,
    );
    action.refuse(null);
  };
  /** @param {Table} read */
  const take = (read) => {
    const kept = questions.filter((each) => !isBlank(each));
    setQuestions([...kept, ...read.questions.map(toEdit)], kept.length, {
      title: draft.title || read.title,
    });
    setImported(read);
    setDialog("");
  };
  /** @param {FieldEvent} event */
  const setSign = ({ target }) => {
    const decimalComma = target.value === ",";
    change({ decimalComma, questions: allWithSign(questions, decimalComma) });
  };
  const saveTable = async () => {
    const done = await action.act("write_set", {
      title: draft.title,
      questions: questions.filter((each) => !isBlank(each)).map(toSave),
      decimal_comma: draft.decimalComma,
    });
    if (done) saveCsv(draft.title || words.newSet, done.csv);
  };
  const removeSet = async () => {
    if (
      !confirm(words.reallyDeleteSet(answerCount)) ||
      !(await action.act("delete_set", { set_id: setId }))
    )
      return;
    drop();
    go(pageAddress("sets", classroomId), { replace: true });
  };
  const discard = () => {
    if (!confirm(words.reallyDiscard)) return;
    drop();
    action.refuse(null);
  };

  return html`<${Bar} ...${props} here=${set?.title ?? words.newSet} />
    <main class="two editor" inert=${isBusy}>
      <header class="do">
        <h1 class="unseen">${set?.title ?? words.newSet}</h1>
        <p><b>${words.states[state]}.</b> <span class="soft">${words.stateHelp[state]}</span></p>
        <span class="soft" role="status">${isChanged ? words.unsaved : set && words.saved}</span>
        <button class=${state === OPEN && isChanged ? "main" : null} disabled=${!isChanged} onClick=${() => save()}>${board.save}</button>
        ${
          state === OPEN
            ? html`<a class="button" href=${pageAddress("sets", classroomId, setId)}>${words.toGrid}</a>`
            : html`<button class="main" onClick=${() => confirmOpening(set) && save({ state: OPEN })}>${words.open}</button>`
        }
      </header>
      <div class="stack fields">
        <label><b>${words.setTitle}</b><input name="title" maxlength="120" autocomplete="off" dir="auto" placeholder=${words.untitled(dateOf(Date.now()))}
          value=${draft.title} onInput=${(/** @type {FieldEvent} */ event) => change({ title: event.target.value })} /></label>
        <label><b>${words.decimalSign}</b><select name="sign" value=${draft.decimalComma ? "," : "."} onChange=${setSign}>
          <option value=".">${words.decimalPoint}</option><option value=",">${words.decimalComma}</option>
        </select></label>
        <ol class="order">${questions.map((each, place) => html`<${Entry} key=${place} question=${each} place=${place} isChosen=${place === at} onChoose=${choose} />`)}</ol>
        <p class="do">
          <button disabled=${questions.length >= MOST_QUESTIONS} data-repeats onClick=${add}>+ ${answers.question}</button>
          <button onClick=${() => setDialog("import")}>${words.import}</button>
        </p>
      </div>
      <div class="stack">
        <${Refusal} refusal=${action.refusal}>
          ${
            action.refusal?.reason === "SET_CHANGED" &&
            html`<p class="do">
            <button class="main" onClick=${() => save({ set_id: "", version: 0, state: DRAFT })}>${words.saveAsNew}</button>
            <button onClick=${() => save({ version: set?.version })}>${words.saveOver}</button>
          </p>`
          }
          ${action.refusal?.reason === "QUESTION_HAS_ANSWERS" && html`<p><button class="main" onClick=${split}>${words.keepBoth}</button></p>`}
        <//>
        ${set && html`<${StaleCopies} ...${props} />`}
        ${imported && html`<${Imported} read=${imported} />`}
        <form class="box fields" ref=${form} onSubmit=${(/** @type {Event} */ event) => event.preventDefault()}>
          <header class="do links">
            <h2>${words.question(at + 1)}</h2>
            <button type="button" class="bare" disabled=${!at} data-repeats onClick=${() => move(-1)}>${words.moveUp}</button>
            <button type="button" class="bare" disabled=${at === questions.length - 1} data-repeats onClick=${() => move(1)}>${words.moveDown}</button>
            <button type="button" class="bare" onClick=${remove}>${answers.delete}</button>
          </header>
          <${QuestionFields} question=${current} isFixed=${countOf(current) > 0}
            change=${(/** @type {Partial<Edited>} */ fields) =>
              setQuestions(
                questions.map((each, place) => (place === at ? { ...each, ...fields } : each)),
                at,
              )} />
          ${deletedOf(current) > 0 && current.kind !== FREE && html`<p class="soft">${words.deletedKeepMarks}</p>`}
        </form>
        <p class="do links">
          <button class="bare" disabled=${questions.every(isBlank)} onClick=${saveTable}>${icon("save")} ${words.saveTable}</button>
          ${set && html`<button class="bare" disabled=${isChanged} onClick=${() => setDialog("copy")}>${words.copy}</button>`}
          ${set && state !== DRAFT && !answerCount && html`<button class="bare" onClick=${() => save({ state: DRAFT })}>${words.toDraft}</button>`}
          ${isChanged && html`<button class="bare" onClick=${discard}>${words.discard}</button>`}
          ${set && html`<button class="bare" onClick=${removeSet}>${words.deleteSet}</button>`}
        </p>
      </div>
    </main>
    ${dialog === "import" && html`<${Import} socket=${socket} classroomId=${classroomId} decimalComma=${draft.decimalComma} room=${MOST_QUESTIONS - questions.filter((each) => !isBlank(each)).length} onRead=${take} onClose=${() => setDialog("")} />`}
    ${dialog === "copy" && html`<${Copy} ...${props} onClose=${() => setDialog("")} />`}`;
}

/** @param {{ question: Edited, place: number, isChosen: boolean, onChoose: (place: number) => void }} props */
function Entry({ question, place, isChosen, onChoose }) {
  const { kind, text, references = [], number } = toSave(question);
  const right = [references[0], references[0] && number?.unit].filter(Boolean).join(" ");
  const item = useRef(/** @type {HTMLElement | null} */ (null));
  useEffect(() => {
    const {
      offsetTop,
      offsetHeight,
      parentElement: list,
    } = /** @type {HTMLElement} */ (item.current);
    if (isChosen && list)
      list.scrollTop = Math.min(
        Math.max(list.scrollTop, offsetTop + offsetHeight - list.clientHeight),
        offsetTop,
      );
  }, [isChosen]);
  return html`<li ref=${item}><button aria-current=${isChosen} onClick=${() => onChoose(place)}>
    <span>${place + 1}</span><span dir="auto">${text || answers.newQuestion}</span><small>${words.kinds[kind]}${right && ` · ${right}`}</small>
  </button></li>`;
}
