// The field for the names of a class. The web process reads them, pasted or from a file.
import { useEffect, useRef, useState } from "preact/hooks";
import { html, withList } from "../html.js";
import { sets as words } from "../words.js";
import { explain } from "./data.js";
import { upload } from "./upload.js";

/** @import { Done, FieldEvent, NamesQuestion, Refused, Socket } from "./types.js" */

/** @typedef {Partial<Done["read_names"]> & { text: string, beside?: string, answer?: Answer, refusal?: Refused }} Read */
/** @typedef {{ header?: boolean, no_header?: boolean, columns?: string[] }} Answer */
/** @typedef {{ known: string, areOthers: boolean }} Namesakes Whether names that the class has mean other students. */

const TYPING_MS = 500;
/** @type {Answer} */
const NO_ANSWER = {};

/** @param {string} text */
const firstLineOf = (text) => text.trim().split("\n")[0] ?? "";
/** @param {Answer} answer */
const isAnswered = (answer) => Boolean(answer.header || answer.no_header);
/** Returns the rows below a known header that a question names. @param {Read} found */
const rowsAskedIn = ({ question }) => (question?.columns.length === 0 ? question.heading : "");
/** @param {Read} found */
const knownIn = ({ known = [] }) => known.join("\n");

/**
 * @param {Socket} socket
 * @param {string[]} others The names that the class has already.
 */
export function useNames(socket, others = []) {
  const [text, setText] = useState("");
  const [last, setLast] = useState(/** @type {Read} */ ({ text: "" }));
  const [isBusy, setBusy] = useState(false);
  // An answer holds only for the names that it was given about.
  const [namesakes, setNamesakes] = useState({ known: "", areOthers: false });
  const beside = JSON.stringify([others, namesakes.areOthers]);
  // An answer holds for as long as the list begins with the same line.
  const [given, setGiven] = useState({ line: "", rows: "", answer: NO_ANSWER });
  // An answer about other rows would drop a student whom the teacher has typed in since.
  /** @param {Read} found */
  const asksAnew = (found) => ![given.rows, ""].includes(rowsAskedIn(found));
  const answer = given.line === firstLineOf(text) && !asksAnew(last) ? given.answer : NO_ANSWER;
  /** @param {Answer} next */
  const setAnswer = (next) =>
    setGiven({ line: firstLineOf(text), rows: rowsAskedIn(last), answer: next });
  const isRead = text === last.text && answer === last.answer;
  /** @type {(source: File | string, said?: Answer, fields?: object) => Promise<Read>} */
  const read = (source, said = answer, fields = {}) =>
    upload(socket, "read_names", source, {
      others,
      only_new: !namesakes.areOthers,
      ...said,
      ...fields,
    }).then(
      (found) => ({ ...found, text, beside, answer: said }),
      (refusal) => ({
        refusal,
        text,
        beside,
        answer: said,
        question: isAnswered(said) ? last.question : null,
      }),
    );
  useEffect(() => {
    if (text ? isRead && beside === last.beside : !last.text) return;
    let isWanted = true;
    const timer = setTimeout(
      () => read(text).then((found) => isWanted && setLast(found)),
      text === last.text && !isRead ? 0 : TYPING_MS,
    );
    return () => {
      isWanted = false;
      clearTimeout(timer);
    };
  }, [text, beside, answer, last]);
  /** Returns whether no question about headings is open. @param {Read} found */
  const isSure = (found) =>
    !found.question ||
    (isAnswered(found.answer ?? NO_ANSWER) && !asksAnew(found) && found.names?.length);
  const newest = useRef({ text, answer, ofFile: "" }).current;
  Object.assign(newest, { text, answer });
  /** @type {(file: File, typed: string) => Promise<Read>} */
  const readAlone = async (file, typed) => {
    const found = await read(file, NO_ANSWER);
    if (!found.names) return { ...found, text: typed, answer: newest.answer };
    newest.ofFile = found.question?.text ?? found.names.join("\n");
    return { ...found, text: newest.ofFile };
  };
  /** Two lists may have different columns, so only their names are joined. @type {typeof readAlone} */
  const readBelow = async (file, typed) => {
    const own = await read(typed, newest.answer);
    const more = await read(file, NO_ANSWER, { others: own.names ?? [] });
    if (!own.names || !isSure(own) || !more.new || more.question)
      return { ...own, text: typed, refusal: more.refusal ?? { reason: "FILE_NOT_ADDED" } };
    const both = [...own.names, ...more.new].join("\n");
    const leftOut = [...(own.left_out ?? []), ...(more.left_out ?? [])];
    return { ...(await read(both, NO_ANSWER)), text: both, left_out: leftOut, note: more.note };
  };
  /**
   * A file's names go into the field, where they can be changed. They replace only those of another file.
   * @param {FieldEvent} event
   */
  const pick = async ({ target }) => {
    const file = target.files?.[0];
    if (!file) return;
    setBusy(true);
    let typed, found;
    do {
      typed = newest.text;
      found = await (typed.trim() && typed !== newest.ofFile ? readBelow : readAlone)(file, typed);
    } while (typed !== newest.text);
    target.value = "";
    setBusy(false);
    if (!found.refusal) setAnswer(NO_ANSWER);
    setLast(found);
    setText(found.text);
  };
  /** Returns the names to add, or nothing if the field says why not. */
  const settle = async () => {
    if (!text.trim()) return [];
    setBusy(true);
    const found = isRead && beside === last.beside && last.names ? last : await read(text);
    setBusy(false);
    setLast(found);
    if (!isSure(found) || !["", namesakes.known].includes(knownIn(found))) return undefined;
    return namesakes.areOthers ? found.names : found.new;
  };
  return { text, setText, last, pick, settle, isBusy, answer, setAnswer, namesakes, setNamesakes };
}

/** @param {{ title: string, field: ReturnType<typeof useNames>, rows: string, required?: boolean }} props */
export function Pasted({
  title,
  field: { text, setText, last, pick, answer, setAnswer, namesakes, setNamesakes },
  rows,
  required,
}) {
  const { short = [], equal = [], left_out: leftOut = [], note, refusal, question } = last;
  return html`<label><b>${title}</b><small>${words.pasteHelp}</small>
    <textarea name="names" rows=${rows} required=${required} spellcheck=${false} dir="auto" value=${text} onInput=${(/** @type {FieldEvent} */ event) => setText(event.target.value)}></textarea></label>
    <label><small>${words.namesFile}</small><input type="file" onChange=${pick} /></label>
    ${question && html`<${Ask} question=${question} answer=${answer} onAnswer=${setAnswer} />`}
    ${knownIn(last) && html`<${AskKnown} found=${last} answer=${namesakes} onAnswer=${setNamesakes} />`}
    <p class="seen">${short.length > 0 && html`<span class="soft">${words.seenAs}</span> ${short.map((each, at) => html`${at > 0 && " · "}<bdi translate="no">${each}</bdi>`)}`}</p>
    ${equal.length > 0 && html`<p role="alert"><mark>${withList(words.equalNames, equal)}</mark></p>`}
    ${leftOut.length > 0 && html`<p dir="auto">${words.noNamesIn} ${leftOut.join(" · ")}</p>`}
    ${note && html`<p>${words.checkNames(note)}</p>`}
    ${refusal && html`<p role="alert"><strong>${explain(refusal)}</strong></p>`}`;
}

/** @param {{ question: NamesQuestion, answer: Answer, onAnswer: (answer: Answer) => void }} props */
function Ask({ question: { heading, columns }, answer, onAnswer }) {
  const roles = columns.map((each, at) => answer.columns?.[at] ?? each.role);
  /** @type {(key: "header" | "no_header", title: string) => unknown} */
  const choice = (key, title) =>
    html`<label><input type="radio" name="heading" required checked=${Boolean(answer[key])} onChange=${() => onAnswer({ columns: answer.columns, [key]: true })} /> ${title}</label>`;
  /** @type {(at: number) => (event: FieldEvent) => void} */
  const set = (at) => (event) =>
    onAnswer({
      ...answer,
      columns: roles.map((role, place) => (place === at ? event.target.value : role)),
    });
  return html`<fieldset class="stack heading">
    <legend><b role="alert">${words.isHeading}</b> <bdi translate="no">${heading}</bdi></legend>
    ${choice("header", words.aHeading)}${choice("no_header", words.aStudent)}
    ${
      columns.length > 1 &&
      html`<div class="columns">${columns.map(
        (each, at) =>
          each.example &&
          html`<label key=${at}><b dir="auto" translate="no">${each.heading}</b><small class="soft" dir="auto" translate="no">${each.example}</small>
        <select value=${roles[at]} onChange=${set(at)}>${Object.entries(words.nameRoles).map(([role, text]) => html`<option value=${role === "none" ? "" : role}>${text}</option>`)}</select></label>`,
      )}</div>`
    }
  </fieldset>`;
}

/** @param {{ found: Read, answer: Namesakes, onAnswer: (answer: Namesakes) => void }} props */
function AskKnown({ found, answer, onAnswer }) {
  const known = knownIn(found);
  /** @type {(areOthers: boolean, title: string) => unknown} */
  const choice = (areOthers, title) =>
    html`<label><input type="radio" name="known" required checked=${answer.known === known && answer.areOthers === areOthers}
      onChange=${() => onAnswer({ known, areOthers })} /> ${title}</label>`;
  return html`<fieldset class="stack heading">
    <legend><b role="alert">${words.knownNames}</b> <bdi translate="no">${found.known?.join(", ")}</bdi></legend>
    ${choice(false, words.sameStudents)}${choice(true, words.otherStudents)}
  </fieldset>`;
}
