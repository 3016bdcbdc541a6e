// Reads questions from a file or from pasted text, and shows them before they are added.
import { useEffect, useState } from "preact/hooks";
import { html } from "../html.js";
import { sets as words } from "../words.js";
import { allWithSign } from "./decimals.js";
import { Dialog, Refusal } from "./frame.js";
import { onlyPicked, Questions, usePicks } from "./picks.js";
import { upload } from "./upload.js";

/** @import { FieldEvent, FormEvent, Layout, Refused, Remark, Socket, Table } from "./types.js" */

/**
 * @typedef {{ columns?: string[], key?: string, header?: boolean, no_header?: boolean }} Reading
 *   What the teacher has said about a table.
 * @typedef {{ source: File | string, reading: Reading }} Asked
 * @typedef {{ table: Layout, reading: Reading, onPick: (fields: Reading) => void }} PickProps
 */

const UNSURE_COLUMNS = [
  "guessed_columns",
  "guessed_header",
  "unknown_columns",
  "no_right_column",
  "no_choice_columns",
];

/**
 * @param {{ socket: Socket, classroomId: string, decimalComma: boolean, room: number, onRead: (read: Table) => void, onClose: () => void }} props
 *   `room` is the number of questions that the set can still take.
 */
export function Import({ socket, classroomId, decimalComma, room, onRead, onClose }) {
  const [asked, ask] = useState(/** @type {Asked | null} */ (null));
  const [got, setGot] = useState(
    /** @type {{ to?: Asked, read?: Table, refusal?: Refused }} */ ({}),
  );
  useEffect(() => {
    if (!asked) return;
    let isWanted = true;
    const fields = {
      classroom_id: classroomId,
      words: words.trueFalse,
      bank: true,
      decimal_comma: decimalComma,
      ...asked.reading,
    };
    upload(socket, "read_set", asked.source, fields).then(
      (read) => {
        const questions = allWithSign(read.questions, decimalComma);
        if (isWanted) setGot({ to: asked, read: { ...read, questions } });
      },
      (refusal) => isWanted && setGot({ to: asked, refusal }),
    );
    return () => {
      isWanted = false;
    };
  }, [asked]);
  const isBusy = Boolean(asked) && got.to !== asked;
  /** @param {FormEvent<{ pasted: HTMLTextAreaElement }>} event */
  const paste = (event) => {
    event.preventDefault();
    ask({ source: event.target.elements.pasted.value, reading: {} });
  };
  /** @param {FieldEvent} event */
  const pick = ({ target }) => {
    if (target.files?.[0]) ask({ source: target.files[0], reading: {} });
    target.value = ""; // so that the same file can be picked again, once it is mended
  };
  return html`<${Dialog} title=${words.import} onClose=${onClose}>
    ${
      asked && got.read
        ? html`<${Preview} read=${got.read} room=${room} reading=${asked.reading} isBusy=${isBusy} onAdd=${onRead} onBack=${() => setGot({ to: asked })}
          onPick=${(/** @type {Reading} */ fields) => ask({ ...asked, reading: { ...asked.reading, ...fields } })} />`
        : html`<form class="fields" onSubmit=${paste}>
      <label><b>${words.file}</b><small>${words.fileHelp}</small>
        <input type="file" onChange=${pick} /></label>
      <label><b>${words.pasted}</b><textarea name="pasted" rows="6" required spellcheck=${false} placeholder=${words.pastedExample}
        defaultValue=${typeof asked?.source === "string" ? asked.source : ""}></textarea></label>
      <${Refusal} refusal=${!isBusy && got.refusal} />
      <p><button class="main" disabled=${isBusy}>${words.preview}</button></p>
    </form>`
    }
  <//>`;
}

/** @param {HTMLElement | null} element */
const focus = (element) => void queueMicrotask(() => element?.focus());

/** @param {Omit<PickProps, "table"> & { read: Table, room: number, isBusy: boolean, onAdd: (read: Table) => void, onBack: () => void }} props */
function Preview({ read, room, isBusy, onAdd, onBack, ...picking }) {
  const { questions, table, notes } = read;
  const [picked, setPicked] = usePicks(read, room);
  const count = picked.size;
  const mustPick = notes.some((each) => each.code === "open_key");
  const [isUnsure] = useState(
    !questions.length || notes.some((each) => UNSURE_COLUMNS.includes(each.code)),
  );
  return html`<div class="stack preview" aria-busy=${isBusy}>
    <p role="status" tabindex="-1" ref=${focus}><b>${words.found(questions.length, read.left_out.length)}</b></p>
    <${Remarks} read=${read} />
    ${table && table.keys.length > 0 && html`<${Keys} table=${table} ...${picking} />`}
    ${table && html`<details open=${isUnsure}><summary>${words.tableColumns}</summary><${Columns} table=${table} ...${picking} /></details>`}
    <${Questions} read=${read} room=${room} picked=${picked} onChange=${setPicked} />
    <p class="do">
      <button class="main" disabled=${isBusy || (mustPick && Boolean(table?.key)) || !count || count > room} onClick=${() => onAdd(onlyPicked(read, picked))}>${words.addQuestions}</button>
      <button disabled=${isBusy} onClick=${onBack}>${words.otherFile}</button>
      ${questions.length > 0 && html`<span class=${count > room ? "refusal" : "soft"} aria-live="polite">${words.picked(count, room)}</span>`}
    </p>
  </div>`;
}

/** @param {PickProps} props */
const Keys = ({ table, reading, onPick }) => html`<fieldset class="box">
  <legend><mark>${words.whichKey}</mark></legend>
  ${table.keys.map(
    (key) =>
      html`<label key=${key}><input type="radio" name="key" checked=${key === reading.key} onChange=${() => onPick({ key })} /> ${words.keys[key]}</label>`,
  )}
</fieldset>`;

/** @param {PickProps} props */
function Columns({ table, reading, onPick }) {
  const roles = table.columns.map((each, at) => reading.columns?.[at] ?? each.role);
  const header = reading.header ?? table.header;
  /** @type {(at: number) => (event: FieldEvent) => void} */
  const set = (at) => (event) =>
    onPick({
      key: "",
      columns: roles.map((role, place) => (place === at ? event.target.value : role)),
    });
  return html`<label><input type="checkbox" checked=${header} onChange=${() => onPick({ key: "", columns: roles, header: !header, no_header: header })} /> ${words.hasHeader}</label>
    <div class="columns">${table.columns.map(
      ({ name, example }, at) =>
        example &&
        html`<label key=${at}><b dir="auto">${name}</b><small class="soft" dir="auto">${example}</small>
        <select value=${roles[at]} onChange=${set(at)}>${Object.entries(words.roles).map(([role, text]) => html`<option value=${role}>${text}</option>`)}</select></label>`,
    )}</div>`;
}

/** @param {{ read: Table }} props */
export const Imported = ({ read }) => html`<div class="box stack imported" role="status">
  <p><mark>${words.imported(read.questions.length, read.left_out.length)}</mark></p>
  <${Remarks} read=${read} />
</div>`;

/** @param {{ read: Table }} props */
const Remarks = ({ read: { left_out: leftOut, notes } }) =>
  leftOut.length + notes.length > 0 &&
  html`<ul class="remarks" tabindex="0">
    ${linesBySentence(leftOut).map(([why, lines]) => html`<li>${lines.length > 1 ? words.linesLeftOut(lines, why) : words.lineLeftOut(lines[0], why)}</li>`)}
    ${linesBySentence(notes).map(([why, lines]) => html`<li>${lines.length > 1 ? html`<details><summary>${words.linesNote(lines, why)}</summary>${lines.join(", ")}</details>` : words.lineNote(lines[0], why)}</li>`)}
  </ul>`;

/**
 * A bank may have the same remark at every question.
 * @param {Remark[]} remarks
 */
function linesBySentence(remarks) {
  /** @type {Map<string, number[]>} */
  const groups = new Map();
  for (const each of [...remarks].sort((a, b) => a.line - b.line)) {
    const sentence = sentenceOf(each);
    const lines = groups.get(sentence) ?? [];
    if (lines.at(-1) !== each.line) lines.push(each.line);
    groups.set(sentence, lines);
  }
  return [...groups];
}

/** @param {Remark} remark */
const sentenceOf = ({ code, parameters }) =>
  /** @type {string} */ (words.remarks[code]).replace(/\{(\w+)\}/g, (_, name) =>
    String(parameters[name]),
  );
