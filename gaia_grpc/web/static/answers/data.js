// What the page of answers knows, and the teacher's marks on their way.
import { useEffect, useRef, useState } from "preact/hooks";
import { me } from "../board/data.js";
import { merge } from "../socket.js";

const AT_ONCE = 200; // answers that one action may mark
const SHOWN_MS = 5000; // by then the socket has told of a saved mark, or of a later one
const VERDICTS = { VERDICT_CORRECT: "correct", VERDICT_WRONG: "wrong" };

export const verdictOf = (mark) => VERDICTS[mark?.verdict];
export const isByTeacher = (answer) => answer.mark.marker === "MARKER_TEACHER";
// Where all teachers have one link, a browser may not know who this one is.
export const isMine = (answer) => isByTeacher(answer) && (!me.value || !answer.teacherId || answer.teacherId === me.value);
// Its question has no right answer.
export const isReceived = (answer) => answer.mark.state === "ANSWER_STATE_RECEIVED";
export const isMarked = (answer) => answer.mark.state === "ANSWER_STATE_MARKED" || isReceived(answer);

// An answer that waits for a grader can be marked too: there may be none.
export const openOf = ({ counts }) => (counts?.open ?? 0) + (counts?.waiting ?? 0);

// Follows the questions of a class, and the answers to one. Returns { classroom, names, questions,
// answers, questionId } or { refusal }; null until they have come. After a change of the question it
// has the earlier one for a moment.
export function useAnswers(socket, classroomId, questionId = "") {
  const [found, setFound] = useState(null);
  useEffect(() => {
    let known = {};
    return socket.subscribe({ topic: "answers", classroom_id: classroomId, question_id: questionId }, (message) => {
      if (message.type === "error") return setFound({ classroomId, refusal: message });
      known = {
        classroomId, questionId,
        classroom: "classroom" in message ? message.classroom : known.classroom,
        names: message.type === "snapshot" ? message.names : message.names ? { ...known.names, ...message.names } : known.names,
        questions: merge(known.questions, message, message.questions, (each) => each.questionId),
        answers: merge(known.answers, message, message.answers, (each) => each.answerId),
      };
      setFound(known);
    });
  }, [classroomId, questionId]);
  return found?.classroomId === classroomId ? found : null;
}

// Returns what keeps the teacher's marks by question. It outlasts a look at another question, so that
// she can still undo a mark, and hears of one that was refused.
export function useMarkings() {
  const markings = useRef(new Map()).current;
  useEffect(() => {
    const warn = (event) => [...markings.values()].some((each) => each.unsaved) && event.preventDefault();
    addEventListener("beforeunload", warn);
    return () => removeEventListener("beforeunload", warn);
  }, []);
  return (key) => {
    if (!markings.has(key)) markings.set(key, { shown: new Map(), steps: [], queue: Promise.resolve(), unsaved: 0, refusal: "" });
    return markings.get(key);
  };
}

// Returns the answers as they will be once the teacher's marks are saved, oldest first, and what marks:
// { answers, mark(answers, verdict, hint), undo(), last, unsaved, refusal }.
export function useMarks(socket, classroomId, stored, own) {
  [, own.redraw] = useState();
  const redraw = (state) => own.redraw(state); // the component may be another one by then

  const send = (ids, verdict, hint, markOf, step) => {
    const marks = new Map(ids.map((id) => [id, markOf(id)]));
    for (const [id, mark] of marks) own.shown.set(id, mark);
    const drop = () => {
      for (const [id, mark] of marks) if (own.shown.get(id) === mark) own.shown.delete(id);
      redraw({});
    };
    own.unsaved += 1;
    own.refusal = "";
    // One after the other, so that an undo never overtakes its mark.
    own.queue = own.queue.then(async () => {
      try {
        for (let at = 0; at < ids.length; at += AT_ONCE) {
          const answerIds = ids.slice(at, at + AT_ONCE);
          await socket.act({ do: "mark_answers", classroom_id: classroomId, answer_ids: answerIds, verdict, hint, teacher_id: me.value });
        }
        setTimeout(drop, SHOWN_MS);
      } catch (error) {
        own.refusal = error.message;
        own.steps = own.steps.filter((each) => each !== step);
        drop();
      }
      own.unsaved -= 1;
      redraw({});
    });
    redraw({});
  };

  const mark = (answers, verdict, hint = "") => {
    const step = { before: answers, verdict };
    const given = { state: "ANSWER_STATE_MARKED", marker: "MARKER_TEACHER", verdict: `VERDICT_${verdict.toUpperCase()}`, hint };
    own.steps.push(step);
    send(answers.map((each) => each.answerId), verdict, hint, () => ({ ...given }), step);
  };

  // Answers that share a click had the same mark before.
  const undo = () => {
    const { before } = own.steps.pop() ?? {};
    if (!before) return [];
    const [ids, [first]] = [before.map((each) => each.answerId), before];
    const [verdict, hint] = isByTeacher(first) ? [verdictOf(first.mark), first.mark.hint ?? ""] : ["undo", ""];
    send(ids, verdict, hint, () => ({ ...first.mark }));
    return ids;
  };

  const answers = [...stored.values()].sort((a, b) => (a.answerId < b.answerId ? -1 : 1));
  return {
    answers: answers.map((each) => (own.shown.has(each.answerId) ? { ...each, teacherId: me.value, mark: own.shown.get(each.answerId) } : each)),
    mark, undo, last: own.steps.at(-1), unsaved: own.unsaved, refusal: own.refusal,
  };
}
