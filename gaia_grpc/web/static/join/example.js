// The work that a teacher's preview shows: her open sets, or else an example, which is marked here.
// No answer is sent.

import { post } from "./calls.js";
import { language, words } from "./view.js";

const TRIES = 5;
export const EXAMPLE = "example";

/** @param {string | null} ticket from an LMS's launch @returns {import("./calls.js").Link} */
export function exampleLink(ticket) {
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
    const isKnown = isNumber || question.questionId === "choice";
    const given = isKnown ? { verdict, hint: isNumber && !isRight ? hint : "" } : {};
    question.answers = [...(question.answers ?? []), { text, mark: given }];
    question.attemptsLeft = isRight || !isKnown ? 0 : (question.attemptsLeft ?? 1) - 1;
    return "";
  }

  const sets = [{ setId: EXAMPLE, title, decimalComma: language !== "en", questions }];
  /** @type {import("./desk.js").Work} */
  let work = { sets, classroomName: words.sample.className, version: "1" };
  /** @type {Promise<import("./calls.js").Outcome<import("./desk.js").Work>> | undefined} */
  const own = ticket ? post("/lti/preview", {}, { pass: ticket }) : undefined;
  const loaded = own?.then(({ answer }) => {
    if (answer?.sets) work = answer;
  });
  return {
    app: {
      async handIn(questionId, text) {
        const all = work.sets?.flatMap((each) => each.questions ?? []);
        const question = all?.find((each) => each.questionId === questionId);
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
      counters: { rejected: 0, dropped: 0 },
      help: () => true,
      flush: async () => true,
      close: async () => true,
    },
    async getWork(version, { signal }) {
      if (version) await new Promise((resolve) => signal.addEventListener("abort", resolve));
      await loaded;
      return { answer: work, reason: "" };
    },
    leave: async () => ({ reason: "" }),
  };
}
