// The end of a lesson on the board. Only the cluster's record says that it has ended.
import { useState } from "preact/hooks";
import { lessonAddress } from "../cell.js";
import { html } from "../html.js";
import { restraintsOf, unfinished } from "../sets/lead.js";
import { triesOf } from "../sets/progress.js";
import { rowsOf, sumOf } from "../term/figures.js";
import { Summary } from "../term/summary.js";
import { board as words, daysBefore, fullDateOf, term, timeOf } from "../words.js";
import { me, room, time, wallOf } from "./data.js";
import { sendNote, tellTrouble } from "./visits.js";

export function Ended({ lesson }) {
  const at = Number(lesson.endMs);
  const days = daysBefore(at, time.value);
  const title = days <= 0 ? words.ended(timeOf(at)) : days === 1 ? words.endedYesterday(timeOf(at)) : fullDateOf(at);
  const { stuck, present } = sumOf(rowsOf(lesson));
  return html`<div class="first">
    <h2 class="said">${title}</h2>
    <p class="why">${term.stuckOf(stuck, present)}</p>
  </div>`;
}

export const Outcome = ({ lesson }) => html`
  <${Summary} lesson=${lesson} roster=${room.value.classroom?.studentIds ?? []} />
  <div class="ending">
    <p class="do"><a class="button" href=${lessonAddress(lesson.classroomId, lesson.startMs)}>${words.wholeLesson}</a><${Earlier} /></p>
  </div>`;

// All apps are silent, and no record says why.
export const Still = ({ at }) => html`<div class="first">
  <h2 class="said">${words.still(timeOf(wallOf(at)))}</h2>
  <p class="why">${words.stillHelp}</p>
  ${!room.value.record.retention_ms && html`<p class="soft">${term.noRecords}. ${term.noRecordsHelp}</p>`}
</div>`;

function Earlier() {
  const { classroomId, record } = room.value;
  return record.has_earlier && html`<a class="button bare" href=${lessonAddress(classroomId, record.lesson.startMs - 1)}>${term.earlier}</a>`;
}

// The end closes alerts and can't be undone, so it takes two taps. It is not kept for later like a visit,
// since it might then end the next lesson.
export function Ending({ socket, isStill, work }) {
  const [step, setStep] = useState("");
  const { classroomId, classroom, record } = room.value;
  const isRunning = record.lesson?.state === "LESSON_STATE_RUNNING";
  // Silence ends a lesson's record, but signs nobody out: the class may only be listening.
  const isHeld = work?.join.members?.some((each) => each.hold?.stay === "STAY_LESSON");
  const isLed = [...(work?.sets.values() ?? [])].some((each) => restraintsOf(each).length);
  if (!isRunning && !isHeld && !isLed) return null;
  if (classroom?.limitedTeacherIds?.includes(me.value)) return isRunning && html`<p class="do"><${Earlier} /></p>`;
  const end = async () => {
    setStep("sent");
    await sendNote(socket); // the last visit belongs to this lesson
    try {
      const done = await socket.act({ do: "end_lesson", classroom_id: classroomId });
      if (room.value?.classroomId === classroomId) room.value = { ...room.value, record: done.record };
    } catch (error) {
      tellTrouble(error.message);
    }
    setStep("");
  };
  // The first button stays in its place, so that it keeps the focus.
  return html`<div class="ending">
    <p class="do">
      <button class=${isStill && !step ? "main" : null} disabled=${step === "sent"} onClick=${() => setStep(step ? "" : "asked")}>
        ${step ? words.goOn : words.end}
      </button>
      ${isRunning && html`<${Earlier} />`}
    </p>
    ${step && html`<p id="end-help" role="status">${words.endHelp}</p>
      ${work && unfinished(work, triesOf(work.answers))}
      <p><button class="main" aria-describedby="end-help" disabled=${step === "sent" || !socket.state.writable} onClick=${end}>${words.endNow}</button></p>`}
  </div>`;
}
