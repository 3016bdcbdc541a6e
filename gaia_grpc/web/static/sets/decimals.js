// Writes the numbers of questions with the decimal sign of their set.
import { NUMBER } from "./data.js";

/** @import { Question } from "./types.js" */

/** A point or comma before a digit, in the scripts that the cluster reads. */
const SEPARATORS = /[.,\u066b\uff0e\uff0c](?=\p{Nd})/gu;

/**
 * Keeps the value of a number that its own set can read. There the last separator begins the decimals
 * unless it is repeated, since the cluster refuses a single one that could group thousands.
 * @param {string} text
 * @param {boolean} isComma
 */
export function withSign(text, isComma) {
  const [decimal, grouping] = isComma ? [",", "."] : [".", ","];
  const found = [...text.matchAll(SEPARATORS)];
  const last = found.at(-1);
  const isRepeated = found.at(-2)?.[0] === last?.[0];
  return text.replace(SEPARATORS, (_, at) =>
    at === last?.index && !isRepeated ? decimal : grouping,
  );
}

/**
 * @template {Partial<Question>} Each
 * @param {Each[]} questions
 * @param {boolean} isComma
 * @returns {Each[]}
 */
export const allWithSign = (questions, isComma) =>
  questions.map((each) => {
    const { kind, references = [], number = {} } = each;
    if (kind !== NUMBER) return each;
    const tolerance = number.tolerance && withSign(number.tolerance, isComma);
    return {
      ...each,
      references: references.map((text) => withSign(text, isComma)),
      number: { ...number, tolerance },
    };
  });
