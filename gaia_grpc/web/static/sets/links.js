// /links/CLASS: the students' personal links for homework, and their cards on paper.
import { useEffect, useState } from "preact/hooks";
import { icon } from "../board/draw.js";
import { fullNameOf } from "../board/names.js";
import { html } from "../html.js";
import { ROOT } from "../root.js";
import { byName, calendarDayOf, sets as words } from "../words.js";
import { membersOf, useAct } from "./data.js";
import { Bar, Dialog, Frame, Refusal } from "./frame.js";
import { Square } from "./projector.js";

/** @import { BodyProps, PageProps, PersonalLink, PersonalLinks } from "./types.js" */

/** @param {PageProps} props */
export const Page = ({ parts: [classroomId], ...others }) =>
  html`<${Frame} Body=${Links} classroomId=${classroomId} ...${others} />`;

/**
 * The screen shows a link only on request: the class may be looking at it.
 * @param {BodyProps} props
 */
function Links(props) {
  const { socket, found, classroomId, className } = props;
  const action = useAct(socket, classroomId);
  const [issued, setIssued] = useState(/** @type {PersonalLinks | undefined} */ (undefined));
  const [openId, open] = useState("");
  /** @param {string[]} replaced */
  const issue = async (replaced) => {
    const fields = { replace_student_ids: replaced, address: location.origin + ROOT };
    const done = await action.act("issue_links", fields);
    if (done) setIssued(done);
    return done;
  };
  const ids = membersOf(found).map((each) => each.studentId);
  useEffect(() => void issue([]), [ids.join("\n")]);
  const links = [...(issued?.links ?? [])].sort((a, b) =>
    byName(fullNameOf(a.student_id), fullNameOf(b.student_id)),
  );
  const chosen = links.find((each) => each.student_id === openId);
  /** @param {string} id */
  const replace = async (id) =>
    confirm(words.reallyReplace(fullNameOf(id))) && (await issue([id])) && open(id);
  return html`<${Bar} ...${props} here=${words.personalLinks} />
    <main class="narrow personal">
      <section class="stack on-screen">
        <header class="do">
          <h1>${words.personalLinks}</h1>
          <button class="main" disabled=${!links.length} onClick=${() => print()}>${icon("print")} ${words.printCards}</button>
        </header>
        <p>${words.linksHelp}</p>
        <${Refusal} refusal=${action.refusal} />
        ${issued?.is_local && html`<p class="box"><mark>${words.linksLocal}</mark></p>`}
        ${issued && !links.length && html`<p class="box">${words.noStudents}</p>`}
        ${
          links.length > 0 &&
          html`<ul class="box rows">${links.map(
            ({ student_id: id }, at) => html`<li key=${id}>
            <b id=${`link-${at}`}><bdi>${fullNameOf(id)}</bdi></b>
            <button aria-describedby=${`link-${at}`} onClick=${() => open(id)}>${words.showLink}</button>
            <button class="bare" aria-describedby=${`link-${at}`} disabled=${action.isBusy} onClick=${() => replace(id)}>${words.replaceLink}</button>
          </li>`,
          )}</ul>
          <p class="soft">${words.linksUntil(calendarDayOf(issued?.end_ms))}</p>`
        }
      </section>
      <ul class="cards on-paper">${(chosen ? [chosen] : links).map((each) => html`<${Card} key=${each.student_id} link=${each} className=${className} />`)}</ul>
    </main>
    ${chosen && html`<${OneLink} link=${chosen} onClose=${() => open("")} />`}`;
}

/** @param {{ link: PersonalLink, className: string }} props */
const Card = ({ link, className }) => html`<li>
  <${Square} rows=${link.qr} label=${words.linkQr} />
  <div>
    <h2 dir="auto">${fullNameOf(link.student_id)}</h2>
    <p dir="auto">${className}</p>
    <p>${words.cardText}</p>
  </div>
  <small translate="no">${link.url}</small>
</li>`;

/** @param {{ link: PersonalLink, onClose: () => void }} props */
function OneLink({ link, onClose }) {
  const [isCopied, setCopied] = useState(false);
  /** A page without TLS has no `navigator.clipboard`. @param {Event & { target: HTMLElement }} event */
  const copy = async ({ target }) => {
    target.closest("dialog")?.querySelector("textarea")?.select();
    try {
      await navigator.clipboard.writeText(link.url);
      setCopied(true);
    } catch {
      setCopied(document.execCommand("copy"));
    }
  };
  return html`<${Dialog} title=${fullNameOf(link.student_id)} onClose=${onClose}>
    <div class="stack one-link">
      <${Square} rows=${link.qr} label=${words.linkQr} />
      <textarea readonly rows="3" aria-label=${words.personalLink} value=${link.url}></textarea>
      <p class="do">
        <button class="main" onClick=${copy}>${words.copyLink}</button>
        <button onClick=${() => print()}>${icon("print")} ${words.printCard}</button>
        <span role="status">${isCopied && words.copied}</span>
      </p>
    </div>
  <//>`;
}
