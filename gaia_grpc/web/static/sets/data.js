// What the pages of sets know, and how they act.
import { useEffect, useState } from "preact/hooks";
import { inCell } from "../cell.js";
import { merge } from "../socket.js";
import { stored } from "../stored.js";
import { sets as words } from "../words.js";

export const [DRAFT, OPEN, CLOSED] = ["SET_STATE_DRAFT", "SET_STATE_OPEN", "SET_STATE_CLOSED"];
export const [CHOICE, NUMBER, TEXT, FREE] = ["CHOICE", "NUMBER", "TEXT", "FREE"].map((each) => `QUESTION_KIND_${each}`);
const MOST_SHOWN = 40;

// The answers of one class whose texts the projector may show. Its window hears of a change at once.
const projected = stored(inCell("gaia.projected"), {});
export const shownIds = (classroomId) => (projected.value.classroomId === classroomId ? projected.value.ids : []);

export function setShown({ classroomId, answerId }, isShown) {
  const others = shownIds(classroomId).filter((each) => each !== answerId);
  projected.value = { classroomId, ids: (isShown ? [...others, answerId] : others).slice(-MOST_SHOWN) };
}

// Follows one set of a class, or its open ones. Returns { classroom, names, join, sets, questions,
// answers } or { refusal }; null until they have come.
export function useSet(socket, classroomId, setId = "") {
  const key = JSON.stringify([classroomId, setId]);
  const [found, setFound] = useState(null);
  useEffect(() => {
    let known = {};
    return socket.subscribe({ topic: "set", classroom_id: classroomId, set_id: setId }, (message) => {
      if (message.type === "error") return setFound({ key, refusal: message });
      known = {
        ...known, ...message, key,
        names: message.type === "snapshot" ? message.names : message.names ? { ...known.names, ...message.names } : known.names,
        sets: merge(known.sets, message, message.sets, (each) => each.setId),
        questions: merge(known.questions, message, message.questions, (each) => each.questionId),
        answers: merge(known.answers, message, message.answers, (each) => each.answerId),
      };
      setFound(known);
    });
  }, [key]);
  return found?.key === key ? found : null;
}

export const questionsOf = (found, set) => (set.questionIds ?? []).map((id) => found.questions.get(id)).filter(Boolean);

// Returns a refusal as a sentence. The cluster's own message is English, and names fields.
export function explain({ code, reason, question, message }) {
  const text = words.refusals[code === "UNIMPLEMENTED" ? "FEATURE_LEVEL" : reason] ?? words.refusals[code] ?? words.refused(message);
  return question ? words.inQuestion(question, text) : text;
}

// Returns { act, isBusy, refusal, refuse }. `act` resolves with the answer, or with nothing after a refusal.
export function useAct(socket, classroomId) {
  const [step, setStep] = useState({});
  const act = async (name, fields) => {
    setStep({ isBusy: true });
    try {
      const done = await socket.act({ do: name, classroom_id: classroomId, ...fields });
      setStep({});
      return done;
    } catch (refusal) {
      setStep({ refusal });
    }
  };
  return { act, ...step, refuse: (refusal) => setStep({ refusal }) };
}
