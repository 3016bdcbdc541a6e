// /results/CLASS: the scores of the term, students by sets.
import { useEffect, useRef, useState } from "preact/hooks";
import { useAnswers } from "../answers/data.js";
import { icon } from "../board/draw.js";
import { fullNameOf } from "../board/names.js";
import { pageAddress } from "../cell.js";
import { dialect, orderOf, saveCsv } from "../csv.js";
import { html } from "../html.js";
import { byName, common, dateOf, term, sets as words } from "../words.js";
import { OPEN, timeOf, useAct } from "./data.js";
import { dayOfDeletion } from "./expiry.js";
import { Bar, Frame, Refusal } from "./frame.js";

/** @import { BodyProps, PageProps, QuestionSet, Refused, ScoreCell, ScoreRow, Scores } from "./types.js" */

const REFRESH_MS = 30_000; // for a read that failed, and for changes that only an operator makes
const PAUSE_A_READ = 4; // a read covers the whole term, so a long one gets a long pause
const LONGEST_PAUSE_MS = 3_000;
const SETS_A_PAGE = 7; // as many as fit across a sheet of paper

/** @param {PageProps} props */
export const Page = ({ parts: [classroomId], ...others }) =>
  html`<${Frame} Body=${Results} classroomId=${classroomId} ...${others} />`;

/**
 * Reads the table after each change of the class, its sets or its answers, while the page is visible.
 * @param {BodyProps} props
 */
function useScores({ socket, classroomId, found, state: connection }) {
  const [state, setState] = useState(/** @type {{ scores?: Scores, refusal?: Refused }} */ ({}));
  const counted = useAnswers(socket, classroomId);
  const reader = useRef({ isStale: false, isBusy: false }).current;
  /** @param {Scores} scores */
  const show = (scores) => setState({ scores });
  const refresh = async () => {
    reader.isStale = true;
    while (reader.isStale && !reader.isBusy && !document.hidden) {
      Object.assign(reader, { isStale: false, isBusy: true });
      const beginMs = performance.now();
      await socket
        .act({ do: "read_results", classroom_id: classroomId })
        .then(show, (/** @type {Refused} */ refusal) =>
          setState((known) => ({ ...known, refusal })),
        );
      const pauseMs = Math.min(PAUSE_A_READ * (performance.now() - beginMs), LONGEST_PAUSE_MS);
      await new Promise((resolve) => setTimeout(resolve, pauseMs));
      reader.isBusy = false;
    }
  };
  const ofClass = JSON.stringify([found.classroom?.studentIds, [...found.sets.values()]]);
  useEffect(() => void refresh(), [connection.value.live, counted, ofClass]);
  useEffect(() => {
    const timer = setInterval(refresh, REFRESH_MS);
    document.addEventListener("visibilitychange", refresh);
    return () => {
      reader.isStale = false;
      clearInterval(timer);
      document.removeEventListener("visibilitychange", refresh);
    };
  }, []);
  return { ...state, show };
}

/** @param {BodyProps} props */
function Results(props) {
  const { socket, classroomId, className } = props;
  const action = useAct(socket, classroomId);
  const { scores, refusal, show } = useScores(props);
  const sets = scores?.sets ?? [];
  const students = [...(scores?.students ?? [])].sort((a, b) =>
    byName(fullNameOf(a.student_id), fullNameOf(b.student_id)),
  );
  const save = async () => {
    const done = await action.act("export_results", {
      in_parts: true,
      with_scores: true,
      order: orderOf(students.map((each) => each.student_id)),
      time_zone: Intl.DateTimeFormat().resolvedOptions().timeZone,
      ...dialect,
      words: { ...words.columns, ...words.cells },
    });
    if (!done) return;
    show(done.scores);
    saveCsv(`${className} - ${words.results}`, done.csv);
  };
  const columns = [...sets.entries()].reverse();
  const starts = sets.map((_, at) => at).filter((at) => at % SETS_A_PAGE === 0);
  return html`<${Bar} ...${props} here=${words.results} />
    <main class="results">
      <header class="do">
        <h1 dir="auto">${className} · ${words.results}</h1>
        <button disabled=${!sets.length} onClick=${() => print()}>${icon("print")} ${term.print}</button>
        <button disabled=${!sets.length || action.isBusy} onClick=${save}>${icon("save")} CSV</button>
      </header>
      <${Refusal} refusal=${action.refusal ?? refusal} />
      ${!sets.length && !refusal && html`<p class="box">${scores ? words.noResults : common.connecting}</p>`}
      ${
        sets.length > 0 &&
        html`<div class="sheet on-screen" role="group" aria-label=${words.results} tabindex="0"><${Table} sets=${sets} columns=${columns} students=${students} /></div>
        <div class="on-paper">${starts.map((at) => html`<${Table} key=${at} sets=${sets} columns=${columns.slice(at, at + SETS_A_PAGE)} students=${students} />`)}</div>`
      }
      ${scores && html`<${Notes} scores=${scores} now=${socket.now()} />`}
    </main>`;
}

/**
 * Counts the sets that a student's total could cover.
 * @param {QuestionSet[]} sets
 * @param {ScoreCell[]} cells
 */
const countGiven = (sets, cells) =>
  sets.filter((each, at) => !each.dueMs && cells[at]?.[0] !== "unknown").length;

/** @param {{ sets: QuestionSet[], columns: [at: number, set: QuestionSet][], students: ScoreRow[] }} props */
const Table = ({ sets, columns, students }) => html`<table>
  <thead><tr>
    <th scope="col">${words.columns.name}</th>
    <th scope="col" class="total">${words.total}</th>
    <th scope="col" class="sets-done">${words.cells.sets_done}</th>
    ${columns.map(
      ([, each]) => html`<th scope="col" key=${each.setId}>
      <a href=${pageAddress("sets", each.classroomId, each.setId)} title=${each.title} dir="auto">${each.title}</a>
      <small>${dateOf(timeOf(each))}${each.state === OPEN && ` · ${each.dueMs ? words.notInTotal : words.states[OPEN]}`}</small>
    </th>`,
    )}
  </tr></thead>
  <tbody>${students.map(
    ({ student_id: id, total: [done, right, outOf], cells }) => html`<tr key=${id}>
    <th scope="row"><bdi translate="no">${fullNameOf(id)}</bdi></th>
    <td class="total">${outOf > 0 && html`<b>${right}</b><wbr />/${outOf}`}</td>
    <td class="sets-done">${words.countOf(done, countGiven(sets, cells))}</td>
    ${columns.map(([at, each]) => html`<${Cell} key=${each.setId} cell=${cells[at]} href=${pageAddress("sets", each.classroomId, each.setId, id)} />`)}
  </tr>`,
  )}</tbody>
</table>`;

/** @param {{ cell: ScoreCell, href: string }} props */
function Cell({ cell: [kind, right, outOf, unmarked], href }) {
  const score = html`<span class="points"><b>${right}</b>/${outOf}</span>`;
  /** @type {Record<string, unknown>} */
  const contents = {
    score,
    partly_marked: html`${score} <mark>${words.toMarkCount(unmarked)}</mark>`,
    unmarked: html`<mark>${words.cells.unmarked}</mark>`,
    never_marked: html`${score} <div>${words.neverMarkedCount(unmarked)}</div>`,
  };
  const content = contents[kind] ?? words.cells[kind];
  return html`<td class=${kind}><a href=${href}>${content}</a></td>`;
}

/** @param {{ scores: Scores, now: number }} props */
function Notes({ scores: { sets, deleted_sets: deleted }, now }) {
  const [next] = sets
    .filter((each) => each.resultsExpireMs)
    .sort((a, b) => Number(a.resultsExpireMs) - Number(b.resultsExpireMs));
  return html`<div class="soft">
    ${sets.length > 0 && html`<p>${words.resultsHelp}</p>`}
    ${next && html`<p>${words.nextScoresGo(next.title, dayOfDeletion(next.resultsExpireMs ?? 0, now))}</p>`}
    ${deleted > 0 && html`<p>${words.setsDeleted(deleted)}</p>`}
  </div>`;
}
