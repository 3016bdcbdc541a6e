// /projector/CLASS and /projector/CLASS/SET: what the class may see. Its topic has no student's name or id.
import { useEffect, useState } from "preact/hooks";
import { shown } from "../answers/piles.js";
import { icon } from "../board/draw.js";
import { pageAddress } from "../cell.js";
import { html } from "../html.js";
import { ROOT } from "../root.js";
import { common, timeOf, sets as words } from "../words.js";
import { CHOICE, FREE, shownIds, useAct } from "./data.js";
import { NotYet, Refusal } from "./frame.js";

/** @import { Entrance, PageProps, Refused, Tally } from "./types.js" */

/**
 * @typedef {{ door: Entrance, set?: { questions: Tally[] } | null, refusal?: undefined }} Screen
 * @typedef {[label: string, count: number, isRight: boolean]} Bar
 */

const CODE = -1; // the place before the first question

/** @param {PageProps} props */
export function Page({ parts: [classroomId, setId = ""], socket, state }) {
  const [found, setFound] = useState(/** @type {Screen | { refusal: Refused } | null} */ (null));
  const [chosen, choose] = useState(CODE);
  const [revealed, reveal] = useState(""); // the question whose answers are shown
  const action = useAct(socket, classroomId);
  useEffect(() => {
    const request = {
      topic: "projector",
      classroom_id: classroomId,
      set_id: setId,
      answer_ids: shownIds(classroomId),
      address: location.origin + ROOT,
    };
    return socket.subscribe(request, (/** @type {any} */ message) =>
      setFound((known) =>
        message.type === "error" ? { refusal: message } : { ...known, ...message },
      ),
    );
  }, [classroomId, setId, shownIds(classroomId).join()]);
  useEffect(() => {
    document.title = words.projector;
  }, []);
  if (!found || found.refusal) return html`<${NotYet} state=${state} refusal=${found?.refusal} />`;

  const { door } = found;
  const questions = found.set?.questions ?? [];
  const first = door.code || !questions.length ? CODE : 0;
  const at = Math.min(Math.max(chosen, first), questions.length - 1);
  const question = questions[at];
  const isRevealed = question && revealed === question.id;
  /** @param {boolean} week */
  const open = (week) => action.act("open_join", { week }).then(() => choose(CODE));
  return html`<div class="sets wall">
    ${
      question
        ? html`<${Question} question=${question} number=${at + 1} all=${door.students} isRevealed=${isRevealed} />`
        : html`<${Door} door=${door} onOpen=${() => open(false)} />`
    }
    <${Refusal} refusal=${action.refusal} />
    <footer class="do">
      <a class="button" href=${pageAddress("sets", classroomId, setId)}>${icon("back")} ${setId ? words.toGrid : words.listTitle}</a>
      <p class="soft">${!state.value.live ? common.connecting : question ? words.noNames : door.code && words.codeUntil(timeOf(door.end_ms), door.week)}</p>
      ${
        !question &&
        door.code &&
        html`
        <button class="bare" onClick=${() => open(!door.week)}>${door.week ? words.stayLesson : words.stayWeek}</button>
        <button onClick=${() => action.act("close_join")}>${words.stopJoining}</button>`
      }
      ${at > first && html`<button onClick=${() => choose(at - 1)}>${icon("back")} ${at ? words.question(at) : words.code}</button>`}
      ${question && html`<button onClick=${() => reveal(isRevealed ? "" : question.id)}>${isRevealed ? words.hideAnswers : words.showAnswers}</button>`}
      ${at + 1 < questions.length && html`<button class="main" onClick=${() => choose(at + 1)}>${words.question(at + 2)} ${icon("on")}</button>`}
    </footer>
  </div>`;
}

/** @param {{ door: Entrance, onOpen: () => void }} props */
function Door({ door, onOpen }) {
  const count = html`<p class="count" role="status">${words.areIn(door.joined, door.students)}</p>`;
  return html`<main class="door">
    <div>
      <h1 dir="auto">${words.join(door.name)}</h1>
      ${
        door.code
          ? html`<p class="step">${door.qr ? words.scan : words.openAddress}</p>
            <p class="address">${door.address.replace(/^http:..|^https:../, "")}</p>
            <p class="step">${words.andType}</p>
            <p class="code" translate="no">${door.code.slice(0, 4)} ${door.code.slice(4)}</p>`
          : html`<p class="step">${door.may_join ? words.noCode : words.refusals.JOIN_CODES_OFF}</p>
            ${door.may_join && html`<p class="step"><button class="main" onClick=${onOpen}>${words.letJoin}</button></p>`}`
      }
      ${count}
    </div>
    ${door.code && (door.qr ? html`<${Square} rows=${door.qr} />` : html`<p class="box local">${words.onlyHere} <code>gaia up --room</code></p>`)}
  </main>`;
}

/**
 * Always black on white, with the margin of four modules that scanners need.
 * @param {{ rows: string[] }} props
 */
function Square({ rows }) {
  const path = rows
    .flatMap((row, y) =>
      [...row.matchAll(/1+/g)].map((run) => `M${run.index} ${y}h${run[0].length}v1H${run.index}z`),
    )
    .join("");
  return html`<svg class="qr" viewBox=${`-4 -4 ${rows.length + 8} ${rows.length + 8}`} role="img" aria-label=${words.qr} shape-rendering="crispEdges"><path d=${path} /></svg>`;
}

/** @param {{ question: Tally, number: number, all: number, isRevealed: boolean }} props */
function Question({ question, number, all, isRevealed }) {
  const { kind, text, answered, choices, right, outcomes, texts, wrong_numbers: usual } = question;
  /** @type {Bar[]} */
  const bars =
    kind === CHOICE
      ? choices.map(([choice, count]) => [choice, count, choice === right])
      : kind === FREE || !isRevealed
        ? []
        : ["correct", "wrong", "open"]
            .filter((each) => each !== "open" || outcomes.open)
            .map((each) => [words.outcomes[each], outcomes[each] ?? 0, each === "correct"]);
  const most = Math.max(1, ...bars.map(([, count]) => count));
  return html`<main class="result">
    <p class="step" role="status">${words.question(number)} · ${words.answered(answered, all)}</p>
    <h1 dir="auto">${text}</h1>
    <ol>${bars.map(
      ([
        label,
        count,
        isRight,
      ]) => html`<li key=${label} class=${isRevealed && isRight ? "key" : null}>
      <span dir="auto">${label}</span>
      ${isRevealed && html`<span><i style=${{ width: `${(70 * count) / most}%` }}></i>${count} ${isRight && kind === CHOICE && html`<mark>${icon("check")} ${words.outcomes.correct}</mark>`}</span>`}
    </li>`,
    )}</ol>
    ${
      isRevealed &&
      kind !== CHOICE &&
      html`
      ${right && html`<p class="solution"><mark>${icon("check")} <span dir="auto">${right}</span></mark></p>`}
      ${usual.length > 0 && html`<ul class="usual">${usual.map(([number, count]) => html`<li key=${number}>${icon("cross")} ${words.triedBy(number, count)}</li>`)}</ul>`}
      <ul>${texts.map((each) => html`<li><q dir="auto">${shown(each)}</q></li>`)}</ul>
      ${!texts.length && html`<p class="soft">${words.projectHelp}</p>`}`
    }
  </main>`;
}
