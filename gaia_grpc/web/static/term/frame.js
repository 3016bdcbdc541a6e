// What the pages of records share: their subscription, the bar, the cover, print and export.
import { useEffect, useState } from "preact/hooks";
import { Cover, covered, setCovered, useCover } from "../board/cover.js";
import { ownerId } from "../board/data.js";
import { icon } from "../board/draw.js";
import { inRoom, served } from "../board/names.js";
import { classAddress, pageAddress, termAddress } from "../cell.js";
import { dialect, orderOf, saveCsv } from "../csv.js";
import { Plain, Waiting } from "../entry.js";
import { html } from "../html.js";
import { pathOf } from "../root.js";
import { merge } from "../socket.js";
import { useSubscription } from "../subscription.js";
import { board, common, sets, term as words } from "../words.js";
import { lessonOf } from "./figures.js";
import { Legend } from "./plots.js";

// Follows a topic of records. Returns its sections, or { refusal }; null until they have come.
export function useRecords(socket, request) {
  const key = JSON.stringify(request);
  const [found, setFound] = useState(null);
  useSubscription(() => {
    let known = {};
    return socket.subscribe(request, (message) => {
      if (message.type === "error") return setFound({ key, refusal: message.message });
      const names = { ...(message.type === "snapshot" ? {} : known.names), ...message.names };
      const lessons = merge(known.lessons, message, message.lessons?.map(lessonOf), (each) => each.start);
      const lone = merge(known.lone, message, message.lone_work?.map(lessonOf), (each) => each.start);
      known = { ...known, ...message, key, names, lessons, lone };
      served.value = names;
      inRoom.value = known.classroom?.studentIds ?? [];
      setFound(known);
    });
  }, [key]);
  return found?.key === key ? found : null;
}

// `Body` gets `found`, `className` and the other properties, once there is something to show.
export function Frame({ Body, found, state, ...others }) {
  const { socket, classroomId } = others;
  const className = found?.classroom?.name || classroomId;
  useEffect(() => void (document.title = `${className} · ${words.weeks}`), [className]);
  useCover(socket);
  if (covered.value) return html`<${Cover} className=${className} />`;
  if (!found || found.refusal) return html`<${Waiting} state=${state} refusal=${found?.refusal} />`;
  if (ownerId.value && !found.classroom) {
    return html`<${Plain} title=${board.notYours} text=${html`${board.notYoursHelp} <a href="/">${common.toClasses}</a>`} />`;
  }
  const weeks = termAddress(classroomId);
  return html`<div class="records">
    <header class="bar">
      <nav aria-label=${className}>
        <a href=${classAddress(classroomId)}>${icon("back")} ${words.board}</a>
        <a href=${weeks} aria-current=${weeks === pathOf(location) + location.search ? "page" : null}>${words.weeks}</a>
        <a href=${pageAddress("results", classroomId)}>${sets.results}</a>
      </nav>
      ${!state.value.live && html`<span class="live lost" role="status">${common.connecting}</span>`}
      <button onClick=${() => setCovered(true)}>${icon("cover")} <span>${board.cover}</span><kbd>P</kbd></button>
    </header>
    <main>
      ${(found.kept ?? found.record).retention_ms
        ? html`<${Body} key=${found.key} found=${found} className=${className} ...${others} />`
        : html`<${Nothing} title=${words.noRecords} text=${words.noRecordsHelp} />`}
    </main>
  </div>`;
}

export const Nothing = ({ title, text }) => html`<header class="title"><div><h1>${title}</h1><p>${text}</p></div></header>`;

// The heading of a page. `selection` has the fields of its export, `file` the parts of that file's name,
// and `children` further buttons.
export function Title({ socket, title, text, selection, file, children }) {
  const [step, setStep] = useState({});
  const save = async () => {
    setStep({ isBusy: true });
    try {
      const { csv, is_cut: isCut, unknown_zone: isUtc } = await socket.act({
        do: "export_lessons", ...selection, words: { ...board.kinds, yes: words.yes, no: words.no },
        time_zone: Intl.DateTimeFormat().resolvedOptions().timeZone,
        ...dialect, order: orderOf(inRoom.value), with_title: true,
      });
      saveCsv([words.lessons, ...file].join(" - "), csv);
      setStep({ note: [isCut && words.cut, isUtc && words.onlyUtc].filter(Boolean).join(" ") });
    } catch (error) {
      setStep({ note: words.notExported(error.message) });
    }
  };
  return html`<header class="title">
    <div><h1>${title}</h1><p>${text}</p></div>
    <p class="do">
      ${children}
      <button onClick=${() => print()}>${icon("print")} <span>${words.print}</span></button>
      <button disabled=${step.isBusy} onClick=${save}>${icon("save")} <span>${words.export}</span></button>
    </p>
    ${step.note && html`<p role="alert">${step.note}</p>`}
  </header>`;
}

// `figures` are [title, value, remark].
export const Tiles = ({ figures }) => html`<dl class="tiles">
  ${figures.map(([title, value, remark]) => html`<div key=${title}><dt>${title}</dt><dd><b>${value}</b> <span>${remark}</span></dd></div>`)}
</dl>`;

// A table that may be wider than a phone. `columns` are [title, class].
export const Table = ({ name, title, legend = [], columns, children }) => html`<section class=${`card ${name}`}>
  <header><h2 id=${name}>${title}</h2><${Legend} items=${legend} /></header>
  <div class="scrolls" role="group" aria-labelledby=${name} tabindex="0">
    <table>
      <thead><tr>${columns.map(([text, kind]) => html`<th scope="col" class=${kind}>${text}</th>`)}</tr></thead>
      ${children}
    </table>
  </div>
</section>`;

// A zero is pale, so that the eye finds what happened.
export const Count = ({ value, kind }) =>
  html`<td class=${[kind, !value && "soft"].filter(Boolean).join(" ")}>${words.amount(value)}</td>`;
