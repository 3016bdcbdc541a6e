// /class/ID/answers and /class/ID/answers/QUESTION: a teacher marks written answers.
import { useEffect, useLayoutEffect, useState } from "preact/hooks";
import { Cover, covered, setCovered, useCover } from "../board/cover.js";
import { clock } from "../board/data.js";
import { icon } from "../board/draw.js";
import { inRoom, served } from "../board/names.js";
import { answersAddress, classAddress, hasNamesake, pageAddress, studentAddress } from "../cell.js";
import { Plain, Waiting } from "../entry.js";
import { html } from "../html.js";
import { OPEN, TEXT, useSet } from "../sets/data.js";
import { answers as words, board, common, exactTimeOf, sets, term } from "../words.js";
import { openOf, useAnswers, useMarkings } from "./data.js";
import { QuestionForm } from "./form.js";
import { Question } from "./question.js";

const LOST_MS = 10000; // shorter breaks are no news

// Returns the questions of one set in their order. Without a set: those outside sets, the newest first,
// then those of sets that students can answer or that wait for a mark.
function listed(questions, known, setId) {
  const ofSet = (set) => (set.questionIds ?? []).map((id) => questions.get(id)).filter(Boolean);
  if (known?.has(setId)) return ofSet(known.get(setId));
  const inSets = [...(known?.values() ?? [])].reverse().flatMap((set) => ofSet(set).filter((each) => set.state === OPEN || openOf(each)));
  return [...[...questions.values()].filter((each) => !each.setId).sort((a, b) => b.updateMs - a.updateMs), ...inSets];
}

export function Page({ parts: [classroomId, questionId], socket, state, go }) {
  const found = useAnswers(socket, classroomId, questionId);
  const markingOf = useMarkings();
  const [form, setForm] = useState(""); // "new" or "edit"
  const [awaited, setAwaited] = useState(""); // a saved question of which the socket has not told yet
  const className = found?.classroom?.name || classroomId;
  const addressOf = (id) => answersAddress(classroomId, id, found?.classroom);
  const isCurrent = found?.questions && found.questionId === (questionId ?? "");
  const question = found?.questions?.get(questionId);
  const work = useSet(socket, classroomId);
  const set = work?.sets?.get(question?.setId);
  const isKnown = found?.questions && (work || ![...found.questions.values()].some((each) => each.setId));
  const all = isKnown ? listed(found.questions, work?.sets) : [];
  useCover(socket);
  useEffect(() => void (document.title = `${className} · ${words.title}`), [className]);
  useLayoutEffect(() => {
    served.value = found?.names ?? {};
    inRoom.value = found?.classroom?.studentIds ?? [];
  }, [found?.names, found?.classroom]);
  useLayoutEffect(() => {
    if (!isCurrent || !isKnown || form) return;
    if (question) return setAwaited("");
    // This address was that student's first.
    if (questionId === undefined && hasNamesake(found.classroom)) return go(studentAddress(classroomId, "answers"), { replace: true });
    const next = all.find(openOf) ?? all[0];
    if (next && !awaited) go(addressOf(next.questionId), { replace: true });
  }, [found, work, form, questionId]);

  if (covered.value) return html`<${Cover} className=${className} />`;
  if (found?.refusal?.code === "NOT_FOUND") {
    return html`<${Plain} title=${board.notYours} text=${html`${board.notYoursHelp} <a href="/">${common.toClasses}</a>`} />`;
  }
  if (!found || found.refusal || !(isKnown || question)) return html`<${Waiting} state=${state} refusal=${found?.refusal?.message} />`;
  const done = (id) => {
    setForm("");
    setAwaited(id);
    if (id && id !== questionId) go(addressOf(id));
  };
  const isFirst = !all.length && !question && !awaited;
  const shared = { socket, classroomId, questions: found.questions, onDone: done, onCancel: isFirst ? null : () => setForm("") };
  const isLost = clock.value - state.value.writableAt > LOST_MS;
  return html`<div class="answers">
    <header class="bar">
      <nav aria-label=${className}>
        <a href=${classAddress(classroomId)}>${icon("back")} ${term.board}</a>
        ${set && html`<a href=${pageAddress("sets", classroomId, set.setId)}><span class="label" dir="auto">${set.title}</span></a>`}
        <a href=${addressOf("")} aria-current="page">${className} · ${words.title}</a>
      </nav>
      <span class=${state.value.live ? "live" : "live lost"}>${state.value.live ? common.live : common.connecting}</span>
      <button onClick=${() => setCovered(true)}>${icon("cover")} <span>${board.cover}</span><kbd>P</kbd></button>
    </header>
    ${isLost && html`<p class="notice" role="alert"><strong>${state.value.live ? board.cantSave : board.notLive(exactTimeOf(state.value.liveAt))}</strong> ${board.cantSaveHelp}</p>`}
    <main class=${isFirst ? "alone" : null}>
      ${!isFirst && html`<${Questions} questions=${set ? [...listed(found.questions, work.sets, set.setId), ...all.filter((each) => each.setId !== set.setId)] : all}
        current=${form === "new" ? "" : questionId} addressOf=${addressOf} onPick=${() => done("")} onNew=${() => setForm("new")} />`}
      <div class="sheet">
        ${(form === "new" || isFirst) && work?.sets && html`<p>${sets.forApps} <a href=${pageAddress("sets", classroomId)}>${sets.listTitle}</a></p>`}
        ${form === "new" || isFirst
          ? html`<${QuestionForm} key="new" ...${shared} />`
          : !question || !isCurrent
            ? html`<p>${common.connecting}</p>`
            : form === "edit"
              ? html`<${QuestionForm} key=${`edit ${questionId}`} question=${question} ...${shared} />`
              : html`<${Question} key=${questionId} socket=${socket} classroomId=${classroomId} question=${question} stored=${found.answers}
                  marking=${markingOf(`${classroomId}\n${questionId}`)} onEdit=${() => (question.setId ? go(pageAddress("edit", classroomId, question.setId)) : setForm("edit"))} />`}
      </div>
      ${[undefined, TEXT].includes(question?.kind) && html`<${Honesty} />`}
    </main>
  </div>`;
}

function Questions({ questions, current, addressOf, onPick, onNew }) {
  useEffect(() => void document.querySelector(".questions [aria-current]")?.scrollIntoView({ block: "nearest", inline: "nearest" }), [current]);
  return html`<nav class="questions" aria-label=${words.questions}>
    <button onClick=${onNew}>+ <span>${words.newQuestion}</span></button>
    <ul>
      ${questions.map((each) => html`<li key=${each.questionId}>
        <a href=${addressOf(each.questionId)} aria-current=${each.questionId === current ? "page" : null} onClick=${onPick}>
          <span dir="auto">${each.text}</span>${openOf(each) > 0 && html`<b>${openOf(each)}<i class="unseen"> ${words.open}</i></b>`}
        </a>
      </li>`)}
    </ul>
  </nav>`;
}

const Honesty = () => html`<aside class="honesty" aria-labelledby="honesty">
  <h2 id="honesty">${words.honestyTitle}</h2>
  <p>${words.honestyLead}</p>
  <details><summary>${words.measured}</summary>${words.honesty.map((each) => html`<p>${each}</p>`)}</details>
</aside>`;
