// How far a class is in its sets, from the answers. Nothing here draws or stores.
//
// A cell of the grid shows the correct try, or else the last try without a mark, or else the last
// try. A score counts correct cells, out of all questions but free ones. A question's share is its
// correct cells, out of its correct and wrong cells.
import { verdictOf } from "../answers/data.js";

/** @import { Answer, Found, QuestionSet, Result, Tries, TriesOf } from "./types.js" */

const LEAST_WRONG = 5;
const LONGEST_USUAL = 80; // characters of a wrong answer that a sentence can quote

/** @type {Record<string, Answer["mark"]>} */
const MARKS = {
  OUTCOME_CORRECT: { state: "ANSWER_STATE_MARKED", verdict: "VERDICT_CORRECT" },
  OUTCOME_WRONG: { state: "ANSWER_STATE_MARKED", verdict: "VERDICT_WRONG" },
  OUTCOME_RECEIVED: { state: "ANSWER_STATE_RECEIVED" },
};

/**
 * Returns one stand-in for a student's deleted tries at each question.
 * @param {Result} result
 * @returns {Answer[]}
 */
const deletedAnswers = ({ classroomId, studentId, questions = [] }) =>
  questions.map(({ questionId, tries, outcome }) => ({
    classroomId,
    studentId,
    questionId,
    answerId: "",
    text: "",
    submitMs: "0",
    mark: MARKS[outcome] ?? { state: "ANSWER_STATE_OPEN" },
    deletedTries: tries,
  }));

/** @param {Answer} answer */
const isWrong = (answer) => answer.mark.verdict === "VERDICT_WRONG";
/** @param {Found["answers"]} answers */
const inOrder = (answers) =>
  [...answers.values()].sort((a, b) => (a.answerId < b.answerId ? -1 : 1));

/**
 * @param {Answer} answer
 * @returns {"correct" | "wrong" | "received" | "open"}
 */
export const outcomeOf = ({ mark }) =>
  verdictOf(mark) ?? (mark.state === "ANSWER_STATE_RECEIVED" ? "received" : "open");

/**
 * Returns the right try, or else the last without a mark, or else the last: any may be right.
 * @param {Tries} tries
 */
export const countedTry = (tries) =>
  tries.find((each) => outcomeOf(each) === "correct") ??
  tries.findLast((each) => outcomeOf(each) === "open") ??
  /** @type {Answer} */ (tries.at(-1));

/**
 * Returns the number of a try, from 1.
 * @param {Tries} tries
 * @param {Answer} answer
 */
export const numberOf = (tries, answer) => tries.indexOf(answer) + (tries[0].deletedTries ?? 1);

/**
 * Counts the outcomes in a row or a column of the grid.
 * @param {Iterable<Tries | undefined>} cells
 */
export function countOutcomes(cells) {
  const counts = { correct: 0, wrong: 0, received: 0, open: 0 };
  for (const tries of cells) if (tries) counts[outcomeOf(countedTry(tries))] += 1;
  return counts;
}

/**
 * Groups answers by question and student.
 * @param {Found["answers"]} answers
 * @param {Found["results"]} [results]
 * @returns {TriesOf}
 */
export function triesOf(answers, results = new Map()) {
  /** @type {Map<string, Map<string, Tries>>} */
  const found = new Map();
  for (const each of [...[...results.values()].flatMap(deletedAnswers), ...inOrder(answers)]) {
    const students = found.get(each.questionId) ?? new Map();
    found.set(each.questionId, students);
    students.set(each.studentId, [...(students.get(each.studentId) ?? []), each]);
  }
  return (questionId) => found.get(questionId) ?? new Map();
}

/**
 * @param {Iterable<QuestionSet>} sets
 * @param {string} questionId
 */
export function placeOf(sets, questionId) {
  for (const { setId, questionIds = [] } of sets) {
    const number = questionIds.indexOf(questionId) + 1;
    if (number) return { setId, questionId, number };
  }
  return null;
}

/**
 * Returns the most frequent answer. Numbers count by their value, in their most frequent spelling.
 * @param {Answer[]} answers
 * @param {string} [unit]
 */
function commonest(answers, unit) {
  /** @type {Map<string, string[]>} */
  const groups = new Map();
  for (const each of answers) {
    const typed = each.text.trim();
    const text = unit && typed.endsWith(unit) ? typed.slice(0, -unit.length).trim() : typed;
    groups.set(each.value ?? text, [...(groups.get(each.value ?? text) ?? []), text]);
  }
  const [texts = []] = [...groups.values()].sort((a, b) => b.length - a.length);
  /** @param {string} text */
  const countOf = (text) => texts.filter((each) => each === text).length;
  const [text = ""] = [...new Set(texts)].sort(
    (a, b) => countOf(b) - countOf(a) || a.length - b.length,
  );
  return { text, count: texts.length };
}

/**
 * Returns the questions of which at least 5 and half of the marked first tries are wrong, the worst first.
 * `usual` is the most frequent wrong text, `at` the last wrong first try.
 * @param {Found} found
 */
export function hardQuestions(found, tries = triesOf(found.answers)) {
  const hard = [...found.questions.keys()].map((questionId) => {
    const marked = [...tries(questionId).values()].filter(
      ([first]) => first.mark.verdict && !first.deletedTries,
    );
    const wrong = marked.map(([first]) => first).filter(isWrong);
    const place = placeOf(found.sets.values(), questionId);
    if (!place || wrong.length < Math.max(LEAST_WRONG, marked.length / 2)) return null;
    const { text, count } = commonest(wrong, found.questions.get(questionId)?.number?.unit);
    return {
      ...place,
      wrong: wrong.length,
      all: marked.length,
      usual: count > 1 && text.length <= LONGEST_USUAL ? { text, count } : null,
      at: Math.max(...wrong.map((each) => Number(each.submitMs))),
    };
  });
  return hard
    .filter((each) => each !== null)
    .sort((a, b) => b.wrong - a.wrong || a.number - b.number);
}
