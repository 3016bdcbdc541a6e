// All tries of one student in a set, beside the grid.
import { useEffect, useRef } from "preact/hooks";
import { isMine } from "../answers/data.js";
import { shown } from "../answers/piles.js";
import { me } from "../board/data.js";
import { icon } from "../board/draw.js";
import { fullNameOf, nameOf } from "../board/names.js";
import { studentAddress } from "../cell.js";
import { html, withName } from "../html.js";
import { answers, board, dayOf, sets as words } from "../words.js";
import { CHOICE, CLOSED, hasLostAnswers, membersOf, setShown, shownIds } from "./data.js";
import { FreeName } from "./devices.js";
import { outcomeOf } from "./progress.js";

/** @import { Action, Answer, BodyProps, Question, QuestionSet, TriesOf } from "./types.js" */

/** @type {Record<string, string>} */
const SIGNS = { correct: "check", wrong: "cross", received: "written" };

/** @param {{ answer: Answer }} props */
export function Sign({ answer }) {
  const outcome = outcomeOf(answer);
  if (outcome === "open" && answer.deletedTries) return html`<b>${words.neverMarked}</b>`;
  return outcome === "open"
    ? html`<mark>${words.outcomes.open}</mark>`
    : html`${icon(SIGNS[outcome])}<span class="unseen">${words.outcomes[outcome]}:</span>`;
}

/** @param {BodyProps & { id: string, set: QuestionSet, questions: Question[], tries: TriesOf, isAsking: boolean, action: Action }} props */
export function Student({ id, found, set, classroomId, questions, tries, isAsking, action }) {
  const panel = useRef(/** @type {HTMLElement | null} */ (null));
  useEffect(() => panel.current?.scrollIntoView({ block: "nearest" }), []);
  const member = membersOf(found).find((each) => each.studentId === id);
  const hold = member?.hold;
  const written = questions
    .map((question, at) => ({ question, at, all: tries(question.questionId).get(id) }))
    .filter((each) => each.all);
  const count = written
    .flatMap((each) => each.all ?? [])
    .reduce((sum, each) => sum + (each.deletedTries ?? 1), 0);
  const again = () =>
    confirm(words.reallyAgain(fullNameOf(id), count)) &&
    action.act("remove_answers", { set_id: set.setId, student_id: id });
  const mayKnow = written.length > 0 && (set.showsRightAnswers || set.revealedQuestionIds);
  const reopen = () =>
    (!mayKnow || confirm(words.reallyReopen(fullNameOf(id)))) &&
    action.act("assign_set", { set_id: set.setId, reopen_student_id: id });
  return html`<section class="box stack student" aria-labelledby="student" ref=${panel}>
    <div>
      <h2 id="student" dir="auto" translate="no">${fullNameOf(id)}</h2>
      ${hold && html`<small class="soft">${words.inSince(dayOf(Number(hold.startMs)))}</small>`}
      ${isAsking && html`<p>${icon("hand")} <a href=${studentAddress(classroomId, id)}>${words.asks}</a></p>`}
    </div>
    ${
      written.length
        ? html`<ol>${written.map(
            ({ question, at, all }) => html`<li key=${question.questionId}>
          <small class="soft" dir="auto">${at + 1}. ${question.text}</small>
          ${all?.map((each) => (each.deletedTries ? html`<p class="try"><span><${Sign} answer=${each} /> <span class="gone">${words.triesDeleted(each.deletedTries)}</span></span></p>` : html`<${Try} key=${each.answerId} answer=${each} mayShow=${question.kind !== CHOICE} action=${action} />`))}
        </li>`,
          )}</ol>`
        : html`<p class="soft">${hasLostAnswers(set) ? words.expired : set.resultsExpired ? words.scoresDeleted : words.nothingYet}</p>`
    }
    <p class="do">
      ${member && set.state === CLOSED && !found.results.get(id)?.reopened && html`<button onClick=${reopen}>${withName(words.reopenFor, nameOf(id))}</button>`}
      ${written.length > 0 && html`<button onClick=${again}>${words.startAgain}</button>`}
      ${member && html`<${FreeName} found=${found} classroomId=${classroomId} member=${member} action=${action} />`}
    </p>
  </section>`;
}

/** @param {{ answer: Answer, mayShow: boolean, action: Action }} props */
function Try({ answer, mayShow, action }) {
  const { answerId: id } = answer;
  const isShown = shownIds(answer.classroomId).includes(id);
  /** @param {"correct" | "wrong" | "undo"} verdict */
  const mark = (verdict) =>
    action.act("mark_answers", { answer_ids: [id], verdict, teacher_id: me.value });
  /** @param {"correct" | "wrong"} verdict */
  const button = (verdict) =>
    html`<button aria-describedby=${id} onClick=${() => mark(verdict)}>${icon(SIGNS[verdict])} ${answers.verdicts[verdict]}</button>`;
  return html`<div class="try">
    <p id=${id} dir="auto"><${Sign} answer=${answer} /> <span translate="no">${shown(answer.text)}</span></p>
    ${
      mayShow &&
      html`<button class="bare" aria-pressed=${isShown} title=${words.project} aria-label=${words.project} aria-describedby=${id}
      onClick=${() => setShown(answer, !isShown)}>${icon("screen")}</button>`
    }
    ${outcomeOf(answer) === "open" && html`<p class="do">${button("correct")}${button("wrong")}</p>`}
    ${isMine(answer) && html`<p class="do"><button class="bare" aria-describedby=${id} onClick=${() => mark("undo")}>${board.undo}</button></p>`}
  </div>`;
}
