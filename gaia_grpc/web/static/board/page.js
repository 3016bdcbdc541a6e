// /class/ID and /class/ID/STUDENT: the board of a teacher.
import { useEffect, useRef } from "preact/hooks";
import { classAddress } from "../cell.js";
import { html } from "../html.js";
import { board as words, common, exactTimeOf, timeOf } from "../words.js";
import { Cover, covered, setCovered } from "./cover.js";
import {
  alerts, away, classes, followAlerts, followClasses, followRoom, going, groupBy, me, refused, room,
  rooms, time, today, wallOf,
} from "./data.js";
import { icon } from "./draw.js";
import { useElsewhere, withElsewhere } from "./elsewhere.js";
import { Find, finding, useKeys } from "./keys.js";
import { More } from "./more.js";
import { Next } from "./next.js";
import { Panel } from "./panel.js";
import { columnsFor, placeSeats, Room } from "./room.js";
import { findSilence, NEEDS, readStudents } from "./students.js";
import { sendNote, trouble } from "./visits.js";
import { WhoAreYou } from "./who.js";

const LOST_MS = 10000; // shorter breaks are no news

export function Page({ parts: [classroomId, openId], socket, state, go }) {
  const dialog = useRef();
  const shown = useRef([]); // the rows of "Who next"
  const isMine = classes.value?.has(classroomId) ?? null;

  useEffect(() => {
    const move = () => (time.value = socket.now());
    const timer = setInterval(move, 1000);
    const leave = () => sendNote(socket);
    addEventListener("pagehide", leave);
    return () => {
      clearInterval(timer);
      removeEventListener("pagehide", leave);
    };
  }, []);
  useEffect(() => void (time.value = socket.now()), [state.value.live]); // the first one comes at once
  useEffect(() => followClasses(socket), [me.value]);
  useElsewhere(socket, state);
  useEffect(() => followRoom(socket, classroomId), [classroomId]);
  // One subscription feeds the counts of all tabs too, unless this class is somebody else's.
  const filter = isMine ? { teacher_id: me.value } : { classroom_id: classroomId };
  const filterKey = isMine === null ? "" : JSON.stringify(filter);
  useEffect(() => (filterKey ? followAlerts(socket, filter) : undefined), [filterKey]);

  const students = room.value && time.value ? read(classroomId) : [];
  const open = students.find((each) => each.id === openId);
  useKeys({ socket, students, open, shown, dialog, classroomId, go });

  const className = room.value?.classroom?.name || classroomId;
  const count = students.filter((each) => NEEDS.includes(each.state)).length;
  useEffect(() => {
    document.title = covered.value ? className : words.title(count, className);
  });

  if (covered.value) return html`<${Cover} className=${className} />`;
  if (!room.value || !time.value) return html`<main class="plain"><p>${refused.value || common.connecting}</p></main>`;
  if (!me.value) return html`<${WhoAreYou} teacherIds=${room.value.classroom?.teacherIds ?? []} />`;

  const ids = students.map((each) => each.id);
  const seats = rooms.value[classroomId]?.seats;
  // Only the teacher's own plan has rows that mean something.
  const rowOf = (id) =>
    seats ? Math.floor(placeSeats(ids, { seats }).indexOf(id) / columnsFor(ids.length)) + 1 : 0;
  const silence = findSilence(students, time.value);
  const lostAt = lostSince(state.value.liveAt);
  return html`<div class="board">
    <header class="bar">
      <${Tabs} classroomId=${classroomId} className=${className} />
      ${finding.value && html`<${Find} students=${students} classroomId=${classroomId} go=${go} />`}
      <span class=${state.value.live ? "live" : "live lost"} role="status">${state.value.live ? common.live : common.connecting}</span>
      <time>${timeOf(Date.now())}</time>
      <button onClick=${() => setCovered(true)}>${icon("cover")} <span>${words.cover}</span><kbd>P</kbd></button>
      <${More} classroomId=${classroomId} ids=${ids} dialog=${dialog} />
    </header>
    <${Notice} lostAt=${lostAt} savedAt=${state.value.writableAt} silence=${silence} />
    <main>
      ${open
        ? html`<${Panel} key=${openId} socket=${socket} classroomId=${classroomId} student=${open} row=${rowOf(openId)}
            others=${students.filter((each) => each.id !== openId && NEEDS.includes(each.state)).length} />`
        : html`<${Next} key=${classroomId} socket=${socket} students=${students} rowOf=${rowOf}
            onShown=${(rows) => (shown.current = rows)} />`}
      <${Room} classroomId=${classroomId} students=${students} openId=${openId} silence=${silence} lostAt=${lostAt} />
    </main>
  </div>`;
}

function read(classroomId) {
  const { classroom, aggregates, lessons, visits } = room.value;
  const byStudent = groupBy(aggregates.values(), "studentId");
  const ids = [...new Set([...(classroom?.studentIds ?? []), ...byStudent.keys()])].sort(byNumber);
  const here = [...alerts.value.values()].filter((each) => each.classroomId === classroomId);
  const records = { aggregates: byStudent, lessons, visits, alerts: groupBy(here, "studentId") };
  const awayToday = new Set(ids.filter((id) => away.value[id] === today()));
  const own = { me: me.value, away: awayToday, going: going.value };
  return readStudents(ids, records, own, time.value);
}

// pupil-2 comes before pupil-10.
const byNumber = new Intl.Collator("en", { numeric: true }).compare;

const lostSince = (at) => (Date.now() - at > LOST_MS ? at : 0);

function Tabs({ classroomId, className }) {
  const here = [...(classes.value?.values() ?? [])];
  if (!classes.value?.has(classroomId)) here.push({ classroomId, name: className });
  const waiting = ({ classroomId: id, alerts: known = alerts.value, now = time.value }) => {
    const open = [...known.values()].filter(
      (each) => each.classroomId === id && each.severity !== "SEVERITY_LOW" && Number(each.mutedUntilMs ?? 0) < now,
    );
    return new Set(open.map((each) => each.studentId)).size;
  };
  return html`<nav aria-label=${words.classes}>
    ${withElsewhere(here).map((tab) => {
      const address = classAddress(tab.classroomId, tab.cell);
      const isOpen = address === classAddress(classroomId);
      const count = isOpen || tab.isLost ? 0 : waiting(tab);
      return html`<a key=${address} href=${address} aria-current=${isOpen ? "page" : null}>
        ${tab.isLost ? words.lostTab(tab.label) : tab.label}${count > 0 && html`<b><span class="unseen">${words.mayNeedHelp} </span>${count}</b>`}
      </a>`;
    })}
  </nav>`;
}

// One dark bar at a time, the most serious first.
function Notice({ lostAt, savedAt, silence }) {
  const [title, text] =
    (room.value.classroom?.school_left && [words.schoolLeft, words.schoolLeftHelp]) ||
    (lostAt && [words.notLive(exactTimeOf(lostAt)), words.notLiveHelp]) ||
    (lostSince(savedAt) && [words.cantSave, words.cantSaveHelp]) ||
    (trouble.value && [words.failed(trouble.value)]) ||
    (silence && [words.silent(silence.ids.size, silence.all, timeOf(wallOf(silence.at)))]) ||
    [];
  return title && html`<p class="notice" role="alert"><strong>${title}</strong> ${text}</p>`;
}
