// What the pages of sets share: the bar, the cover, refusals, and the button that draws a code.
import { useEffect, useId, useLayoutEffect, useRef } from "preact/hooks";
import { Cover, covered, setCovered, useCover } from "../board/cover.js";
import { clock } from "../board/data.js";
import { icon } from "../board/draw.js";
import { inRoom, served } from "../board/names.js";
import { classAddress, pageAddress } from "../cell.js";
import { Plain, Waiting } from "../entry.js";
import { html } from "../html.js";
import { board, common, exactTimeOf, term, sets as words } from "../words.js";
import { explain, isCourse, membersOf, useSet } from "./data.js";

/** @import { Action, BodyProps, Children, Refused, Shell } from "./types.js" */

const LOST_MS = 10000; // shorter breaks are no news

/**
 * Draws `Body` once the class has come. It gets `found`, `set`, `classroomId`, `className` and the others.
 * @param {Shell & { Body: (props: BodyProps) => Children, classroomId: string, setId?: string }} props
 */
export function Frame({ Body, classroomId, setId, ...others }) {
  const found = useSet(others.socket, classroomId, setId);
  const className = found?.classroom?.name || classroomId;
  const set = found?.sets?.get(setId ?? "");
  useCover(others.socket);
  useEffect(() => {
    document.title = `${className} · ${set?.title ?? words.title}`;
  }, [className, set?.title]);
  useLayoutEffect(() => {
    served.value = found?.names ?? {};
    /** @type {{ value: string[] }} */ (inRoom).value = found?.classroom?.studentIds ?? [];
  }, [found?.names, found?.classroom]);
  if (!found || found.refusal)
    return html`<${NotYet} state=${others.state} refusal=${found?.refusal} />`;
  // The page stays under the cover, so that it keeps what was typed.
  return html`${covered.value && html`<${Cover} className=${className} />`}
    <div class="sets" hidden=${covered.value}>
      <${Body} key=${found.key} found=${found} set=${set} setId=${setId} classroomId=${classroomId} className=${className} ...${others} />
    </div>`;
}

/** @param {{ state: Shell["state"], refusal?: Refused }} props */
export function NotYet({ state, refusal }) {
  const home = html`<a href="/">${common.toClasses}</a>`;
  if (refusal?.code === "NOT_FOUND")
    return html`<${Plain} title=${board.notYours} text=${html`${board.notYoursHelp} ${home}`} />`;
  return html`<${Waiting} state=${state} refusal=${refusal && html`${explain(refusal)} ${home}`} />`;
}

/**
 * `here` is the title of a page below the list of sets; `children` are its buttons.
 * @param {BodyProps & { here?: string, children?: Children }} props
 */
export function Bar({ classroomId, className, state, here, children }) {
  const { live, liveAt, writableAt } = state.value;
  return html`<header class="bar">
      <nav aria-label=${className}>
        <a href=${classAddress(classroomId)}>${icon("back")} ${term.board}</a>
        <a href=${pageAddress("sets", classroomId)} aria-current=${here ? null : "page"}><span class="label">${className} · ${words.title}</span></a>
        ${here && html`<span class="here" aria-current="page" dir="auto">${here}</span>`}
      </nav>
      <span class=${live ? "live" : "live lost"}>${live ? common.live : common.connecting}</span>
      ${children}
      <button onClick=${() => setCovered(true)}>${icon("cover")} <span>${board.cover}</span><kbd>P</kbd></button>
    </header>
    ${
      clock.value - writableAt > LOST_MS &&
      html`<p class="notice" role="alert"><strong>${live ? board.cantSave : board.notLive(exactTimeOf(liveAt))}</strong> ${board.cantSaveHelp}</p>`
    }`;
}

/** @param {{ refusal?: Refused | null, children?: Children }} props */
export function Refusal({ refusal, children }) {
  const box = useRef(/** @type {HTMLElement | null} */ (null));
  useEffect(() => void box.current?.scrollIntoView({ block: "nearest" }), [refusal]);
  return (
    refusal &&
    html`<div class="box refusal" role="alert" ref=${box}><p><strong>${explain(refusal)}</strong></p>${children}</div>`
  );
}

/** @param {BodyProps} props */
export const Gone = (props) =>
  html`<${Bar} ...${props} here="…" /><${Plain} title=${words.gone} text=${words.goneHelp} />`;

/**
 * Opens the projector with a code. One that is open stays, since students may be typing it.
 * @param {BodyProps & { action: Action, isMain: boolean }} props
 */
export function LetJoin({ found, classroomId, setId, action, go, isMain }) {
  const start = async () => {
    if (found.join.code || (await action.act("open_join")))
      go(pageAddress("projector", classroomId, setId));
  };
  if (!found.join.joinCodes && isCourse(classroomId)) return null;
  if (!found.join.joinCodes) return html`<p class="soft">${words.refusals.JOIN_CODES_OFF}</p>`;
  return html`<button class=${isMain ? "main" : null} disabled=${action.isBusy} onClick=${start}>${icon("code")} ${words.letJoin}</button>`;
}

/**
 * Who has no name can't pick one.
 * @param {BodyProps} props
 */
export function Nameless({ found, classroomId }) {
  const count = membersOf(found).filter(
    (each) => !Object.hasOwn(found.names, each.studentId),
  ).length;
  return (
    found.join.joinCodes &&
    count > 0 &&
    html`<p>${words.nameless(count)}
    ${" "}${found.join.ownClasses ? html`<a href=${pageAddress("names", classroomId)}>${words.typeNames}</a>` : words.askForNames}</p>`
  );
}

/** @param {{ title: string, isName?: boolean, dismiss?: string, onClose: () => void, children: Children }} props */
export function Dialog({ title, isName = false, dismiss = common.close, onClose, children }) {
  const dialog = useRef(/** @type {HTMLDialogElement | null} */ (null));
  const headingId = useId();
  useLayoutEffect(() => dialog.current?.showModal(), []);
  return html`<dialog ref=${dialog} onClose=${onClose} aria-labelledby=${headingId}>
    <header><h2 id=${headingId} translate=${isName && "no"}>${title}</h2><button class="bare" onClick=${() => dialog.current?.close()}>${dismiss}</button></header>
    ${children}
  </dialog>`;
}
