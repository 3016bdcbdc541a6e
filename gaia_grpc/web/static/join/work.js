// The screen of a student at work: her name, the steps of a set, one question, and "I need help".

import { NO_ANSWER } from "./calls.js";
import { ClosedList, ClosedPart, Kept, Lost, NewsLine } from "./earlier.js";
import { EXAMPLE } from "./example.js";
import { outcomeOf, QuestionPart } from "./question.js";
import { html, momentOf, onInput, sentence, sign, withName, words } from "./view.js";

/**
 * @typedef {import("./desk.js").Desk} Desk
 * @typedef {import("./seats.js").Seat} Seat
 */

/** @param {{ desk: Desk, seat?: Seat, leave?: () => void, other?: () => void, isExample?: boolean }} props */
export function WorkScreen({ desk, seat, leave, other, isExample }) {
  if (seat && desk.isAskedToLeave)
    return html`<${Leaving} desk=${desk} seat=${seat} leave=${leave} />`;
  const title = desk.work?.classroomName || seat?.title || "GAIA";
  const [place, reading] = [desk.place(), desk.reading()];
  const preview = place && (place.set.setId === EXAMPLE ? words.example : words.preview);
  const problem =
    desk.problem === NO_ANSWER && desk.work
      ? words.offline
      : desk.problem && sentence(desk.problem);
  return html`
    <header>
      <bdi translate="no">${seat?.name ?? title}</bdi>
      ${seat && html`<button class="bare" onClick=${() => desk.askToLeave(true)}>${withName(words.notYou, seat.name)}</button>`}
    </header>
    <p class="banner" role="status">${isExample ? preview : problem}</p>
    <main>
      <div class="lead" role="status">${place && html`<${Lead} ...${place} />`}</div>
      ${place?.set.dueMs && html`<p class="due">${words.homeworkUntil(momentOf(Number(place.set.dueMs)))}</p>`}
      <${NewsLine} desk=${desk} />
      ${desk.work?.waits && desk.drafts.hasHidden() && html`<p class="note">${words.textHidden}</p>`}
      <${Lost} desk=${desk} />
      ${place && !desk.ledSet() && html`<${Steps} desk=${desk} ...${place} />`}
      ${place && html`<${QuestionPart} key=${place.question.questionId} desk=${desk} ...${place} />`}
      ${reading && html`<${ClosedPart} key=${reading.setId} desk=${desk} title=${reading.title} />`}
      ${
        !place &&
        !reading &&
        html`<section key=${Boolean(desk.work)} class="idle">
          <h1 tabindex="-1">${desk.work ? words.noQuestions : words.oneMoment}</h1>
          ${desk.work && html`<p class="soft">${words.questionsWillCome}</p>`}
        </section>`
      }
      <${ClosedList} desk=${desk} />
      <${Kept} desk=${desk} />
      ${
        other &&
        html`<p class="class soft">
          <span><bdi>${title}</bdi>${place?.sets.length === 1 && html` · <bdi>${place.set.title}</bdi>`}</span>
          <button class="bare" onClick=${other}>${words.otherClass}</button>
        </p>`
      }
    </main>
    ${desk.work && !desk.work.outsideLesson && html`<footer><${Help} desk=${desk} /></footer>`}`;
}

/** @param {{ desk: Desk } & NonNullable<ReturnType<Desk["place"]>>} props */
function Steps({ desk, sets, set, question }) {
  const choose = onInput((id) =>
    desk.goTo(desk.firstOf(sets.find((each) => each.setId === id) ?? set)),
  );
  /** @param {import("./desk.js").Question} each @param {number} at */
  const step = (each, at) => {
    const outcome = outcomeOf(desk, each);
    const label = [words.question(at + 1), ...(outcome ? [words.outcomes[outcome]] : [])].join(
      ": ",
    );
    return html`<button aria-current=${each === question ? "step" : undefined} aria-label=${label}
      onClick=${() => desk.goTo(each)}>${at + 1}${outcome && sign(outcome)}</button>`;
  };
  return html`
    ${
      sets.length > 1 &&
      html`<select aria-label=${words.sets} value=${set.setId} onChange=${choose}>
            ${sets.map((each) => html`<option value=${each.setId}>${each.dueMs ? `${words.homework}: ` : ""}${each.title}</option>`)}
          </select>`
    }
    ${set.questions?.length !== 1 && html`<nav class="steps" aria-label=${words.questions}>${set.questions?.map(step)}</nav>`}`;
}

/** Says why she can't choose the question. @param {NonNullable<ReturnType<Desk["place"]>>} props */
function Lead({ set, question }) {
  const { paused, pacedQuestionId, questions = [] } = set;
  if (paused)
    return html`<div class="paused"><strong>${sign("pause")} ${words.paused}</strong> <p>${words.lookUp}</p></div>`;
  const number = words.questionOf(questions.indexOf(question) + 1, questions.length);
  return (
    pacedQuestionId &&
    html`<p class="paced"><b>${number}</b> <span class="soft">${words.paced}</span></p>`
  );
}

/** @param {{ desk: Desk }} props */
function Help({ desk }) {
  const asked = desk.isHelpSent
    ? html`<b>${sign("hand")} ${words.helpAsked}</b><br />${words.helpPrivate}`
    : html`<b>${sign("sending")} ${words.helpSending}</b>`;
  return html`
    <p role="status">${desk.hasAskedForHelp ? asked : desk.isHelpLost && html`<b>${words.helpLost}</b>`}</p>
    ${!desk.hasAskedForHelp && html`<button onClick=${() => desk.askForHelp()}>${sign("hand")} ${words.needHelp}</button>`}`;
}

/** @param {{ desk: Desk, seat: Seat, leave: () => void }} props */
function Leaving({ desk, seat, leave }) {
  const reason = desk.whyNotLeft;
  return html`
    <header><bdi translate="no">${seat.name}</bdi></header>
    <main>
      <h1 tabindex="-1">${withName(words.notYou, seat.name)}</h1>
      <p>${seat.isLink ? words.leavingLink : words.leaving}</p>
      <p class="refusal" role="alert">${reason && sentence(reason)}</p>
      <button class="main" aria-disabled=${desk.isLeaving} onClick=${leave}>
        ${desk.isLeaving ? words.oneMoment : words.signOut}
      </button>
      <button disabled=${desk.isLeaving} onClick=${() => desk.askToLeave(false)}>${withName(words.iAm, seat.name)}</button>
    </main>`;
}
