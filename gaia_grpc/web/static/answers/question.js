// One question: what is open, what is marked, and the keys.
import { useLayoutEffect, useRef, useState } from "preact/hooks";
import { options } from "../board/data.js";
import { isFocusFree } from "../focus.js";
import { html } from "../html.js";
import { answers as words, board, common } from "../words.js";
import { Card, hasProposal, kindOf, meantBy, UsualHint } from "./card.js";
import { isByTeacher, isMarked, isMine, isReceived, useMarks } from "./data.js";
import { isOpen, Open, useLayout } from "./open.js";
import { cardsOf, shown } from "./piles.js";

const PAGE = 60; // marked cards that are drawn at first
const DOCK_PX = 80;
const STEPS = { ArrowLeft: -1, ArrowUp: -1, ArrowRight: 1, ArrowDown: 1 };
const KEYS = { 1: "correct", 2: "wrong", 3: "hint" };

// Choices and numbers are marked at the hand-in, and free answers never. A correction of the unit or
// form may still leave a number to the teacher.
const isJudged = ({ kind = "QUESTION_KIND_TEXT" }) => kind === "QUESTION_KIND_TEXT";

export function Question({ socket, classroomId, question, stored, marking, onEdit }) {
  const marks = useMarks(socket, classroomId, stored, marking);
  const byId = new Map(marks.answers.map((each) => [each.answerId, each]));
  const layout = useLayout(byId);
  const [hinted, setHinted] = useState(null); // the card whose hint is being written
  const cards = layout.piles.flat();

  const mark = (card, verdict, hint) => {
    if (verdict === "hint") return setHinted(card);
    const ids = card.ids.filter((id) => byId.has(id));
    if (!ids.length) return;
    const meant = meantBy({ ids }, byId);
    marks.mark(meant, verdict, hint);
    for (const each of meant) byId.set(each.answerId, { ...each, mark: { state: "ANSWER_STATE_MARKED" } }); // for a quick next key
    const at = cards.findIndex((each) => each.key === card.key);
    if (at < 0) return;
    const next = [...cards.slice(at + 1), ...cards.slice(0, at)].find((each) => isOpen(each, byId));
    layout.choose(next?.ids[0] ?? "");
  };
  const undo = () => {
    const [id] = marks.undo();
    if (id) layout.choose(id);
  };
  useKeys((key, target) => {
    const row = KEYS[key] && target.closest(".marked .answer");
    if (row) return row.querySelectorAll("button")[key - 1]?.click(), true;
    const at = cards.findIndex((card) => card.ids.includes(layout.chosen));
    if (key === "z" || key === "Z") undo();
    else if (STEPS[key] && cards.length) layout.choose(cards[Math.min(Math.max(at + STEPS[key], 0), cards.length - 1)].ids[0]);
    else if (!KEYS[key] || at < 0) return false;
    else if (isInSight(document.querySelector(".answer.chosen"))) mark(cards[at], KEYS[key]);
    else layout.choose(layout.chosen); // nobody marks what they have not seen
    Object.assign(layout, { byKey: true, isHovered: false });
    return true;
  });

  const onTop = new Set(cards.flatMap((card) => card.ids));
  const below = marks.answers.filter((each) => isMarked(each) && !onTop.has(each.answerId));
  return html`<${UsualHint.Provider} value=${question.hint}>
    <${Head} question=${question} answers=${marks.answers} onEdit=${onEdit} />
    <div class="lists" ...${layout.listeners}>
      ${(isJudged(question) || !byId.size || cards.length > 0) && html`<${Open} layout=${layout} byId=${byId} onMark=${mark} />`}
      <${Marked} answers=${below} byId=${byId} onMark=${mark} />
    </div>
    ${hinted && html`<${HintForm} card=${hinted} onClose=${() => setHinted(null)} onSave=${(hint) => mark(hinted, "wrong", hint)} />`}
    <div class=${marks.refusal || marks.last ? "dock" : "dock idle"}>
      <p class="keys soft">${options.value.keys && words.keys.map(([key, text]) => html`<span key=${key}><kbd>${key}</kbd> ${text}</span>`)}</p>
      <p role="status">
        ${marks.refusal
          ? html`<strong>${board.failed(marks.refusal)}</strong>`
          : marks.last && html`<b>${words.verdicts[marks.last.verdict]}:</b> <span dir="auto" translate="no">${shown(marks.last.before[0].text)}</span>
              <button onClick=${undo}>${board.undo}<kbd>Z</kbd></button>`}
      </p>
    </div>
  <//>`;
}

function isInSight(element) {
  const { top, bottom } = element.getBoundingClientRect();
  return bottom > 0 && top < innerHeight - DOCK_PX;
}

// `act` returns whether it has taken the key.
function useKeys(act) {
  const newest = useRef();
  newest.current = act;
  useLayoutEffect(() => {
    const press = (event) => {
      const { target, key, repeat } = event;
      if (event.ctrlKey || event.metaKey || event.altKey || target.closest("input, textarea, select, dialog")) return;
      // Arrows scroll the page unless the focus is among the cards. A key that is held marks only one.
      const isMeant = STEPS[key] ? isFocusFree() || target.closest(".to-mark") : options.value.keys && !repeat;
      if (isMeant && newest.current(key, target)) event.preventDefault();
    };
    addEventListener("keydown", press);
    return () => removeEventListener("keydown", press);
  }, []);
}

function Head({ question, answers, onEdit }) {
  const { references } = question;
  const checked = answers.filter((each) => isMine(each) && hasProposal(each));
  const agreed = checked.filter((each) => each.proposal.verdict === each.mark.verdict).length;
  const count = (verdict) => answers.filter((each) => each.mark.verdict === verdict).length;
  const parts = { correct: count("VERDICT_CORRECT"), wrong: count("VERDICT_WRONG"), unmarked: count(undefined) };
  return html`<header class="topic">
    <h1 dir="auto">${question.text}</h1>
    <button onClick=${onEdit}>${words.edit}</button>
    ${references && html`<p class="reference"><span class="soft">${words.reference}:</span> <span dir="auto">${references[0]}</span> ${question.number?.unit}
      ${references.length > 1 && html` <span class="soft">${words.moreReferences(references.length - 1)}</span>`}</p>`}
    ${references && answers.length > 0 &&
    html`<div class="shares" aria-hidden="true">${Object.entries(parts).map(([name, each]) => each > 0 && html`<i key=${name} class=${name} style=${{ flex: each }}></i>`)}</div>
      <p class="tally">
        ${Object.entries(parts).map(([name, each]) => html`<span key=${name}><i class=${name}></i>${words.parts[name](each)}</span> `)}
        ${isJudged(question) &&
        html`<span class="agreed">${checked.length ? words.agreed(agreed, checked.length) : words.notCompared}${question.teacherMarksAll && ` ${words.onlyYou}`}</span>`}
      </p>`}
  </header>`;
}

const listOf = (answer) =>
  isReceived(answer) ? "received" : isByTeacher(answer) ? "byTeachers" : answer.mark.marker === "MARKER_EXACT" ? "exact" : "automatic";

// What a grader has marked comes first, since nobody has read it. A card that the teacher changes keeps
// its place, so that the next one does not slide under the finger.
function Marked({ answers, byId, onMark }) {
  const places = useRef(new Map()).current; // answer -> its list and kind when it was first drawn
  const [most, setMost] = useState(PAGE);
  const ids = new Set(answers.map((each) => each.answerId));
  for (const id of places.keys()) if (!ids.has(id)) places.delete(id);
  for (const each of answers) if (!places.has(each.answerId)) places.set(each.answerId, listOf(each));
  return ["received", "exact", "automatic", "byTeachers"].map((name) => {
    const ofList = [...places].filter(([, list]) => list === name).map(([id]) => byId.get(id));
    const cards = cardsOf(ofList, kindOf);
    return cards.length > 0 && html`<section key=${name} class=${`marked ${name}`} aria-labelledby=${name}>
      <header><h2 id=${name}>${name === "byTeachers" && ofList.every(isMine) ? words.byYou : words[name]} <span>${ofList.length}</span></h2>${name === "automatic" && html`<p class="soft">${words.automaticHelp}</p>`}</header>
      <ul>${cards.slice(0, most).map((card) => html`<${Card} key=${card.key} card=${card} byId=${byId} list=${name} onMark=${onMark} />`)}</ul>
      ${cards.length > most && html`<button onClick=${() => setMost(most + 4 * PAGE)}>${board.more}</button>`}
    </section>`;
  });
}

function HintForm({ card, onSave, onClose }) {
  const dialog = useRef();
  useLayoutEffect(() => dialog.current.showModal(), []);
  const save = (event) => {
    event.preventDefault();
    const hint = event.target.elements.hint.value.trim();
    dialog.current.close();
    onSave(hint);
  };
  return html`<dialog ref=${dialog} onClose=${onClose} aria-label=${words.withHint}>
    <form class="fields" onSubmit=${save}>
      <p class="text" dir="auto" translate="no">${shown(card.text)}</p>
      <label>${words.ownHint} <input name="hint" maxlength="300" required autocomplete="off" dir="auto" /></label>
      <p class="do"><button class="main">${words.withHint}</button> <button type="button" onClick=${() => dialog.current.close()}>${common.close}</button></p>
    </form>
  </dialog>`;
}
