// The work that a teacher's preview shows. It is marked here, and nothing is sent.

import { language, words } from "./view.js";

const TRIES = 5;

/** @returns {import("./calls.js").Link} */
export function exampleLink() {
  const { title, choice, choices, number, hint, free } = words.sample;
  /** @type {import("./desk.js").Question[]} */
  const questions = [
    { questionId: "choice", kind: "QUESTION_KIND_CHOICE", text: choice, choices, attemptsLeft: 1 },
    {
      questionId: "number",
      kind: "QUESTION_KIND_NUMBER",
      text: number,
      unit: "cm",
      attemptsLeft: TRIES,
    },
    { questionId: "free", kind: "QUESTION_KIND_FREE", text: free, attemptsLeft: 1 },
  ];
  /** @type {(answer: import("../../../../js/src/index.js").WrittenAnswer) => void} */
  let tell = () => {};

  /** Returns why an answer is refused, or nothing. @param {import("./desk.js").Question} question @param {string} text */
  function mark(question, text) {
    const value = Number(text.replace(/cm$/, "").replace(",", "."));
    const isNumber = question.questionId === "number";
    if (isNumber && Number.isNaN(value)) return "NOT_A_NUMBER";
    const isRight = isNumber ? value === 24 : text === choices[1];
    const verdict = isRight ? "VERDICT_CORRECT" : "VERDICT_WRONG";
    const given =
      question.questionId === "free" ? {} : { verdict, hint: isNumber && !isRight ? hint : "" };
    question.answers = [...(question.answers ?? []), { text, mark: given }];
    question.attemptsLeft = isRight ? 0 : (question.attemptsLeft ?? 1) - 1;
    return "";
  }

  const sets = [{ setId: "example", title, decimalComma: language !== "en", questions }];
  return {
    app: {
      async handIn(questionId, text) {
        const question = questions.find((each) => each.questionId === questionId);
        const problem = question ? mark(question, text) : "NOT_FOUND";
        /** @type {Parameters<typeof tell>[0]} */
        const answer = {
          questionId,
          state: problem ? "refused" : "waiting",
          hint: "",
          problem,
          message: "",
        };
        tell(answer);
        return answer;
      },
      onAnswer(listener) {
        tell = listener;
        return () => {};
      },
      help: () => true,
      flush: async () => true,
      close: async () => true,
    },
    async getWork(version, { signal }) {
      if (version) await new Promise((resolve) => signal.addEventListener("abort", resolve));
      return { answer: { sets, classroomName: words.sample.className, version: "1" }, reason: "" };
    },
    leave: async () => ({ reason: "" }),
  };
}
