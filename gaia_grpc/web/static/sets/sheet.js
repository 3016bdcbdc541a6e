// The table of the grid: a row for each student with her score, a column for each question with its share.
import { render } from "preact";
import { useLayoutEffect, useRef } from "preact/hooks";
import { shown } from "../answers/piles.js";
import { icon } from "../board/draw.js";
import { nameOf } from "../board/names.js";
import { answersAddress, pageAddress } from "../cell.js";
import { html } from "../html.js";
import { sets as words } from "../words.js";
import { CHOICE, FREE, hasLostAnswers, NUMBER } from "./data.js";
import { Label } from "./presence.js";
import { countedTry, countOutcomes, numberOf, outcomeOf } from "./progress.js";
import { Sign } from "./student.js";

/** @import { Question, QuestionSet, Standing, Tries, TriesOf } from "./types.js" */

/**
 * @typedef {object} SheetProps
 * @property {QuestionSet} set
 * @property {Question[]} questions
 * @property {TriesOf} tries
 * @property {string[]} ids The students, in order.
 * @property {string[]} hardIds The hard questions.
 * @property {(id: string) => Standing} [standingOf] Missing if nothing tells who is in.
 * @property {Set<string>} asking
 * @property {string} [openId]
 */

/** @param {Question} question */
const widthOf = ({ kind }) => (kind === CHOICE || kind === NUMBER ? "brief" : "long");

/** What fits across a sheet of paper, and the share of a column in it. */
const PAPER = { all: 12, brief: 2, long: 3 };
const PRINT_EVENTS = ["beforeprint", "afterprint"];

/**
 * Returns the places of the questions in each table on paper.
 * @param {Question[]} questions
 */
function splitForPaper(questions) {
  /** @type {number[][]} */
  const tables = [];
  let left = 0;
  for (const [at, each] of questions.entries()) {
    const width = PAPER[widthOf(each)];
    if (width > left) {
      tables.push([]);
      left = PAPER.all;
    }
    tables.at(-1)?.push(at);
    left -= width;
  }
  return tables;
}

/**
 * Returns the `ref` of an element that has the tables while the page is printed. At other times they
 * would double the work for each answer. They are drawn at once, since printing waits for nothing.
 * @param {SheetProps} props
 */
function usePaper(props) {
  const paper = useRef(/** @type {HTMLElement | null} */ (null));
  useLayoutEffect(() => {
    /** @param {Event} event */
    const draw = ({ type }) => {
      const tables = (type === "beforeprint" ? splitForPaper(props.questions) : []).map(
        (places) => html`<${Table} ...${props} standingOf=${undefined} places=${places} />`,
      );
      if (paper.current) render(tables, paper.current);
    };
    for (const each of PRINT_EVENTS) addEventListener(each, draw);
    return () => {
      for (const each of PRINT_EVENTS) removeEventListener(each, draw);
    };
  });
  return paper;
}

/** @param {SheetProps} props */
export function Sheet(props) {
  return html`<div class="on-paper" ref=${usePaper(props)}></div>
    <div class="sheet" role="group" aria-label=${props.set.title} tabindex="0"><${Table} ...${props} places=${[...props.questions.keys()]} /></div>`;
}

/** @param {SheetProps & { places: number[] }} props `places` are those of the questions to show. */
function Table(props) {
  const { set, questions, ids, standingOf, places } = props;
  const most = hasLostAnswers(set) ? 0 : questions.filter(({ kind }) => kind !== FREE).length;
  return html`<table>
    <thead><tr>
      <th scope="col">${words.columns.name}</th>
      ${standingOf && html`<th scope="col" class="where">${words.now}</th>`}
      ${most > 0 && html`<th scope="col" class="score">${words.columns.score}</th>`}
      ${questions.map((each, at) => places.includes(at) && html`<${Heading} key=${each.questionId} ...${props} question=${each} number=${at + 1} />`)}
    </tr></thead>
    <tbody>${ids.map((id) => html`<${Row} key=${id} ...${props} id=${id} most=${most} />`)}</tbody>
  </table>`;
}

/** @param {SheetProps & { question: Question, number: number }} props */
function Heading({ set, tries, ids, hardIds, question, number }) {
  const { questionId, text } = question;
  const { correct, wrong, open } = countOutcomes(tries(questionId).values());
  const marked = correct + wrong;
  return html`<th scope="col" class=${widthOf(question)}>
    <a href=${answersAddress(set.classroomId, questionId)} title=${text} dir="auto">${number}. ${text}</a>
    ${
      !hasLostAnswers(set) &&
      (!set.resultsExpired || tries(questionId).size > 0) &&
      html`<small>${words.answered(tries(questionId).size, ids.length)}</small>
      ${marked > 0 && html`<span class="share">${words.shareRight(correct / marked)}${open > 0 && html` <small>(${correct}/${marked})</small>`}</span>`}`
    }
    ${hardIds.includes(questionId) && html` <mark>${words.isHard}</mark>`}
  </th>`;
}

/** @param {SheetProps & { id: string, most: number, places: number[] }} props */
function Row({ set, questions, tries, standingOf, asking, openId, id, most, places }) {
  const own = questions.map(({ questionId }) => tries(questionId).get(id));
  const standing = standingOf?.(id);
  const isExpired = hasLostAnswers(set) || (set.resultsExpired && !own.some(Boolean));
  return html`<tr class=${standing?.state} aria-current=${id === openId}>
    <th scope="row"><div><a href=${pageAddress("sets", set.classroomId, set.setId, id === openId ? "" : id)} dir="auto" translate="no">${nameOf(id)}</a>
      ${asking.has(id) && html` <mark>${icon("hand")} ${words.help}</mark>`}</div></th>
    ${standing && html`<td class="where"><${Label} standing=${standing} setId=${set.setId} /></td>`}
    ${most > 0 && html`<td class="score">${own.some(Boolean) && html`<b>${countOutcomes(own).correct}</b>/${most}`}</td>`}
    ${questions.map(
      (each, at) =>
        places.includes(at) &&
        html`<${Cell} key=${each.questionId} width=${widthOf(each)} tries=${own[at]} isExpired=${isExpired} unsent=${standing?.writing.includes(each.questionId) && (each.kind === CHOICE ? words.choosing : words.writing)} />`,
    )}
  </tr>`;
}

/** @param {{ width: string, tries?: Tries, isExpired?: boolean, unsent?: string }} props */
function Cell({ width, tries, isExpired, unsent }) {
  if (!tries && unsent) return html`<td><i>${unsent}</i></td>`;
  if (!tries)
    return html`<td>${isExpired ? words.outcomes.deleted : html`<span aria-hidden="true">–</span><span class="unseen">${words.noAnswer}</span>`}</td>`;
  const counted = countedTry(tries);
  const [number, text] = [
    numberOf(tries, counted),
    counted.deletedTries ? words.textDeleted : shown(counted.text),
  ];
  const translate = counted.deletedTries ? "yes" : "no";
  return html`<td class=${`${width} ${outcomeOf(counted)}`} title=${text} translate=${translate}><div translate="yes">
    <${Sign} answer=${counted} /> <span class=${counted.deletedTries ? "wrote gone" : "wrote"} dir="auto" translate=${translate}>${text}</span>${number > 1 && html` <small>${words.attempt(number)}</small>`}
  </div></td>`;
}
