// A set as the editor holds it. Until it is saved it stays in this tab, also over a reload.
import { useLayoutEffect, useState } from "preact/hooks";
import { hasDecimalComma } from "../csv.js";
import { CHOICE, FREE, NUMBER, questionsOf, TEXT } from "./data.js";

/** @import { Edited, Found, Kind, Question, QuestionSet } from "./types.js" */

/**
 * @typedef {{ title: string, decimalComma: boolean, questions: Edited[] }} Draft
 * @typedef {Draft & { base: string, version?: string }} Changed
 *   `base` is the saved draft, as JSON, from which it began.
 */

export const MOST_QUESTIONS = 50;

/**
 * A question keeps the fields of all kinds, so that a change of its kind loses no text.
 * @param {Partial<Question>} question
 * @returns {Edited}
 */
export function toEdit({
  kind = TEXT,
  choices = [],
  references = [],
  number = {},
  counts,
  updateMs,
  classroomId,
  setId,
  appName,
  ...others
}) {
  const isChoice = choices.length > 0;
  return {
    text: "",
    hint: "",
    ...others,
    kind,
    number,
    choices: isChoice ? choices : ["", "", ""],
    right: isChoice ? choices.indexOf(/** @type {string} */ (references[0])) : -1,
    references: isChoice || !references.length ? [""] : references,
  };
}

/** @param {string[]} texts */
const filled = (texts) => texts.map((each) => each.trim()).filter(Boolean);

/**
 * @param {Edited} question
 * @returns {Partial<Question> & { kind: Kind }}
 */
export function toSave({
  choices,
  right,
  references,
  number,
  hint,
  rubric,
  spellingCounts,
  teacherMarksAll,
  ...question
}) {
  /** @type {Partial<Record<Kind, Partial<Question>>>} */
  const ofKind = {
    [CHOICE]: { hint, choices: filled(choices), references: filled([choices[right] ?? ""]) },
    [NUMBER]: { hint, number, references: filled(references) },
    [TEXT]: { hint, rubric, spellingCounts, teacherMarksAll, references: filled(references) },
  };
  return { ...question, text: question.text.trim(), ...ofKind[question.kind] };
}

/** @param {Edited} each */
export const isBlank = (each) =>
  !each.questionId && !filled([each.text, each.hint, ...each.choices, ...each.references]).length;

/**
 * Returns what is missing in a question, as a reason; the cluster checks the rest.
 * @param {Edited} question
 */
export function missing(question) {
  const { kind, text, choices = [], references = [] } = toSave(question);
  if (!text) return "NO_TEXT";
  if (kind === CHOICE && (choices.length < 2 || new Set(choices).size < choices.length))
    return "BAD_CHOICES";
  if (kind !== FREE && !references.length)
    return kind === CHOICE ? "NO_RIGHT_CHOICE" : "NO_RIGHT_ANSWER";
  return "";
}

/**
 * The returned `version` is the one that a save replaces.
 * @param {Found} found
 * @param {QuestionSet | undefined} set
 * @param {string} key
 */
export function useDraft(found, set, key) {
  const place = `gaia.draft.${key}`;
  const [own, setOwn] = useState(
    () => /** @type {Changed | null} */ (JSON.parse(sessionStorage.getItem(place) ?? "null")),
  );
  const saved = set
    ? {
        title: set.title,
        decimalComma: Boolean(set.decimalComma),
        questions: questionsOf(found, set).map(toEdit),
      }
    : { title: "", decimalComma: hasDecimalComma, questions: [toEdit({ kind: CHOICE })] };
  useLayoutEffect(() => {
    /** @param {Event} event */
    const warn = (event) => own && event.preventDefault();
    addEventListener("beforeunload", warn);
    return () => removeEventListener("beforeunload", warn);
  }, [own]);
  /** @param {Changed | null} next */
  const keep = (next) => {
    setOwn(next);
    if (next) sessionStorage.setItem(place, JSON.stringify(next));
    else sessionStorage.removeItem(place);
  };
  const base = JSON.stringify(saved);
  return {
    draft: own ?? saved,
    isChanged: Boolean(own),
    change: (/** @type {Partial<Draft>} */ fields) =>
      keep({ base, version: set?.version, ...saved, ...own, ...fields }),
    drop: () => keep(null),
    // Opening and closing raise the version too, and are no reason to refuse.
    version: own && own.base !== base ? own.version : set?.version,
  };
}
