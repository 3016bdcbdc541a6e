// What the page of a class and that of a student share: the choice of the time, and its table.
import { signal } from "@preact/signals";
import { useMemo, useState } from "preact/hooks";
import { icon } from "../board/draw.js";
import { lessonAddress } from "../cell.js";
import { html } from "../html.js";
import { dateOf, term as words, timeOf, weekdayDateOf } from "../words.js";
import { allRows, isLong, periodsOf, recentFrom, sumOf } from "./figures.js";
import { Count, Table } from "./frame.js";

const isRecent = signal(false); // stays when the teacher goes on to a student
const OPEN_LESSONS = 12; // up to so many are all listed at first

// Returns the lessons of the chosen time, the newest first, with their sums; null if there is none.
export function usePeriods(found) {
  return useMemo(() => {
    const all = [...found.lessons.values()].sort((a, b) => b.start - a.start);
    if (!all.length) return null;
    const from = isRecent.value && isLong(all) ? recentFrom(all) : 0;
    const lessons = all.filter((each) => each.start >= from);
    const byWeek = isLong(lessons);
    return { lessons, from, byWeek, hasChoice: isLong(all), periods: periodsOf(lessons, byWeek), sum: sumOf(allRows(lessons)) };
  }, [found.lessons, isRecent.value]);
}

export const Choice = ({ time }) =>
  time.hasChoice &&
  html`<span class="choice">
    ${[[false, words.all], [true, words.fourWeeks]].map(
      ([value, text]) => html`<button aria-pressed=${isRecent.value === value} onClick=${() => (isRecent.value = value)}>${text}</button>`,
    )}
  </span>`;

// Each week with its sums, and below it its lessons. `work` is the column [title, function of a sum and
// its number of lessons] that says how much was worked.
export function Weeks({ classroomId, lessons, work: [workTitle, work] }) {
  const weeks = useMemo(() => periodsOf(lessons, true).filter((each) => each.lessons.length).reverse(), [lessons]);
  const [chosen, setChosen] = useState({});
  const cells = (sum, count) => html`
    <${Count} value=${work(sum, count)} kind="wide" />
    <${Count} value=${sum.answers} kind="wide" />
    <td>${sum.share === null ? "–" : words.percent(sum.share)}</td>
    <${Count} value=${sum.hints} kind="wide" />
    <${Count} value=${sum.stuck} /><${Count} value=${sum.visits} /><${Count} value=${sum.inVain} />`;
  const columns = [
    [words.when], [workTitle, "wide"], [words.answers, "wide"], [words.right], [words.hints, "wide"], [words.stuck], [words.visits], [words.inVain],
  ];
  return html`<${Table} name="weeks" title=${words.lessons} columns=${columns}>
    ${weeks.map(({ start, lessons: own, sum }, place) => {
      const isOpen = chosen[start] ?? (!place || lessons.length <= OPEN_LESSONS);
      return html`<tbody key=${start}>
        <tr class="week">
          <th scope="row">
            <button class="bare" aria-expanded=${isOpen} onClick=${() => setChosen({ ...chosen, [start]: !isOpen })}>
              ${icon(isOpen ? "down" : "on")} ${words.weekOf(dateOf(start))} <span class="soft wide">${words.lessonCount(own.length)}</span>
            </button>
          </th>
          ${cells(sum, own.length)}
        </tr>
        ${isOpen && own.map((each) => html`<tr key=${each.start} class="one">
          <th scope="row">
            <a href=${lessonAddress(classroomId, each.start)}>${weekdayDateOf(each.start)}, ${timeOf(each.start)}</a>
            ${each.running && html` <span class="soft">${words.running}</span>`}
          </th>
          ${cells(sumOf(each.rows), 1)}
        </tr>`)}
      </tbody>`;
    })}
  <//>`;
}

export const Notes = ({ kept, lessons }) => html`<footer class="soft">
  ${kept.is_cut && html`<p>${words.cut}</p>`}
  ${lessons.some((each) => each.incomplete) && html`<p>${words.incomplete}</p>`}
  <p>${words.meaning} ${words.written} ${words.keptFor(kept.retention_ms)}</p>
</footer>`;
