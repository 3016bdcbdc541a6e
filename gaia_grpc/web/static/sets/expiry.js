// The days on which the answers and the scores of a set will be deleted.
import { answersAddress } from "../cell.js";
import { html } from "../html.js";
import { answers, calendarDayOf, sets as words } from "../words.js";
import { outcomeOf } from "./progress.js";

/** @import { Found, QuestionSet } from "./types.js" */

const WARNING_MS = 8 * 86_400_000; // so that a class that meets weekly sees it in time

/**
 * A server that was off deletes late, so the time may be past.
 * @param {string | number} timeMs
 * @param {number} now
 */
export const dayOfDeletion = (timeMs, now) => calendarDayOf(Math.max(Number(timeMs), now));

/**
 * Returns a warning if the answers or the scores of a set go soon.
 * @param {QuestionSet} set
 * @param {number} now
 */
export function warningOf({ answersExpireMs, resultsExpireMs }, now) {
  if (resultsExpireMs && Number(resultsExpireMs) < now + WARNING_MS)
    return words.scoresGo(dayOfDeletion(resultsExpireMs, now));
  const isSoon = answersExpireMs && Number(answersExpireMs) < now + WARNING_MS;
  return isSoon ? words.answersGo(dayOfDeletion(answersExpireMs, now)) : "";
}

/** @param {{ set: QuestionSet, now: number }} props */
export function Expiry({ set: { answersExpireMs, resultsExpireMs }, now }) {
  const sentences = [
    answersExpireMs && words.answersGo(dayOfDeletion(answersExpireMs, now)),
    resultsExpireMs && words.scoresGo(dayOfDeletion(resultsExpireMs, now)),
  ].filter(Boolean);
  return sentences.length > 0 && html`<p class="soft expiry">${sentences.join(" ")}</p>`;
}

/**
 * A deleted text can't be marked any more.
 * @param {{ set: QuestionSet, found: Found, now: number }} props
 */
export function Unmarked({ set: { answersExpireMs }, found, now }) {
  if (!answersExpireMs || Number(answersExpireMs) >= now + WARNING_MS) return null;
  const open = [...found.answers.values()].filter((each) => outcomeOf(each) === "open");
  return (
    open[0] &&
    html`<p class="box expiry"><mark>${words.markSoon(open.length, dayOfDeletion(answersExpireMs, now))}</mark>
      ${" "}<a href=${answersAddress(open[0].classroomId, open[0].questionId)}>${answers.title}</a></p>`
  );
}
