// The questions in the preview of an import, of which the teacher picks those for her set.
import { useState } from "preact/hooks";
import { html } from "../html.js";
import { sets as words } from "../words.js";
import { TEXT } from "./data.js";

/** @import { FieldEvent, Question, Table } from "./types.js" */

/** Fewer questions are quicker to read than to search. */
const SEARCH_FROM = 10;

/**
 * Returns the lines of the picked questions. At first these are all, or none if they don't fit.
 * They are lines and not places, since another reading of a table may leave out other rows.
 * @param {Table} read
 * @param {number} room
 * @returns {[Set<number>, (lines: Set<number>) => void]}
 */
export function usePicks({ lines }, room) {
  const [own, setOwn] = useState(/** @type {Set<number> | null} */ (null));
  return [new Set(lines.filter((each) => own?.has(each) ?? lines.length <= room)), setOwn];
}

/**
 * @param {Table} read
 * @param {Set<number>} picked
 * @returns {Table}
 */
export function onlyPicked(read, picked) {
  const others = new Set(read.lines.filter((each) => !picked.has(each)));
  return {
    ...read,
    questions: read.questions.filter((_, at) => picked.has(read.lines[at] ?? 0)),
    lines: [...picked],
    notes: read.notes.filter((each) => !others.has(each.line) || each.code === "feedback"),
  };
}

/** @param {{ read: Table, room: number, picked: Set<number>, onChange: (lines: Set<number>) => void }} props */
export function Questions({ read: { questions, lines }, room, picked, onChange }) {
  const [search, setSearch] = useState("");
  const wanted = search.trim().toLowerCase();
  const shown = questions
    .map((question, at) => ({ question, number: at + 1, line: lines[at] ?? 0 }))
    .filter(({ question: { text, references = [], choices = references } }) =>
      [text, ...choices].join("\n").toLowerCase().includes(wanted),
    );
  const unpicked = shown.map((each) => each.line).filter((each) => !picked.has(each));
  const more = unpicked.slice(0, Math.max(room - picked.size, 0));
  /** @param {number} line */
  const toggle = (line) => {
    const next = new Set(picked);
    if (!next.delete(line)) next.add(line);
    onChange(next);
  };
  return html`${
    questions.length >= SEARCH_FROM &&
    html`<div class="picking">
      <input type="search" aria-label=${words.searchQuestions} placeholder=${words.searchQuestions}
        value=${search} onInput=${(/** @type {FieldEvent} */ event) => setSearch(event.target.value)} />
      <button disabled=${!more.length} onClick=${() => onChange(new Set([...picked, ...more]))}>${more.length && more.length < unpicked.length ? words.pickFirst(more.length) : words.pickAll}</button>
      <button disabled=${!picked.size} onClick=${() => onChange(new Set())}>${words.pickNone}</button>
    </div>`
  }
    ${wanted && !shown.length && html`<p class="soft">${words.noQuestionFound}</p>`}
    <ol>${shown.map(
      ({ question, number, line }) => html`<li key=${line} value=${number}>
        <label><input type="checkbox" checked=${picked.has(line)} onChange=${() => toggle(line)} /><span dir="auto">${question.text}</span></label>
        <${Answers} question=${question} />
      </li>`,
    )}</ol>`;
}

/** @param {{ question: Partial<Question> }} props */
function Answers({
  question: { kind = TEXT, references = [], choices = references, number = {} },
}) {
  const rule = [number.tolerance && ` ± ${number.tolerance}`, number.unit && ` ${number.unit}`];
  return html`<p class="do"><small class="soft">${words.kinds[kind]}</small>${choices.map((each) =>
    references.includes(each)
      ? html`<b><span role="img" aria-label=${words.outcomes.correct}>✓</span> <bdi>${each}${rule}</bdi></b>`
      : html`<bdi>${each}</bdi>`,
  )}</p>`;
}
