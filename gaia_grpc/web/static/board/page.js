// /class/ID and /class/ID/STUDENT: the board of a teacher.
import { useEffect, useLayoutEffect, useMemo, useRef } from "preact/hooks";
import { AnswersLink } from "../answers/link.js";
import { classAddress, pageAddress, termAddress } from "../cell.js";
import { Plain, Waiting } from "../entry.js";
import { html } from "../html.js";
import { useSet } from "../sets/data.js";
import { Confirm } from "../sets/devices.js";
import { restraintsOf } from "../sets/lead.js";
import { areAtHome, classLine, standingsOf, usesOwnPage } from "../sets/presence.js";
import { hardQuestions, triesOf } from "../sets/progress.js";
import { useSubscription } from "../subscription.js";
import { board as words, byName, common, exactTimeOf, sets, term, timeOf } from "../words.js";
import { Cover, covered, setCovered, useCover } from "./cover.js";
import {
  active, alerts, alertsKnown, awaySince, classes, clock, followAlerts, followClasses, followRoom, going, groupBy, isAway, me,
  moveTime, ownerId, refused, room, time, wallOf,
} from "./data.js";
import { icon } from "./draw.js";
import { useElsewhere, withElsewhere } from "./elsewhere.js";
import { Find, finding, useKeys } from "./keys.js";
import { More } from "./more.js";
import { fullNameOf, inRoom } from "./names.js";
import { MoveNames } from "./move.js";
import { Next } from "./next.js";
import { Panel } from "./panel.js";
import { columnsFor, placeSeats, Room } from "./room.js";
import { planOf, sharePlan } from "./seats.js";
import { endedLesson, findSilence, findStill, isIn, NEEDS, readStudents, timeOfRecord } from "./students.js";
import { isMuted, useSound, useWakeLock } from "./tell.js";
import { sending, sendNote, trouble, unsentTimes } from "./visits.js";
import { WhoAreYou } from "./who.js";

const LOST_MS = 10000; // shorter breaks are no news
const FRESH_MS = 300000; // a class has a lesson for so long after its last metric
const HARD_MS = 900000; // a question stays hard for so long after its last wrong first try

export function Page({ parts: [classroomId, openId], socket, state, go }) {
  const dialog = useRef();
  const shown = useRef([]); // the rows of "Who next"
  const isMine = classes.value?.has(classroomId) ?? null;

  useCover(socket);
  useEffect(() => {
    const leave = () => sendNote(socket);
    const warn = (event) => sending.value.length && event.preventDefault();
    addEventListener("pagehide", leave);
    addEventListener("beforeunload", warn);
    return () => {
      removeEventListener("pagehide", leave);
      removeEventListener("beforeunload", warn);
    };
  }, []);
  useEffect(() => moveTime(socket), [state.value.live]); // the first one comes at once
  useSubscription(() => followClasses(socket), [me.value]);
  useElsewhere(socket, state);
  useSubscription(() => followRoom(socket, classroomId), [classroomId]);
  const found = useSet(socket, classroomId);
  const work = found?.sets ? found : null; // the open sets, if the cluster has sets
  const tries = useMemo(() => work && triesOf(work.answers), [work]);
  const hard = useMemo(() => (work ? hardQuestions(work, tries) : []), [work]);
  const standingOf = work && usesOwnPage(work, classroomId) ? standingsOf(work, tries) : null;
  // One subscription feeds the counts of all tabs too, unless this class is somebody else's.
  const filter = isMine ? { teacher_id: me.value } : { classroom_id: classroomId };
  // A class that is new to the teacher may have alerts already, so it needs a new snapshot.
  const meant = isMine ? [...classes.value.keys()] : [classroomId];
  const filterKey = isMine === null ? "" : JSON.stringify([filter, meant]);
  useSubscription(() => (filterKey ? followAlerts(socket, filter, meant) : undefined), [filterKey]);

  // Nothing is said until all of it has come: a list that is missing would look like an empty one.
  const isKnown = Boolean(room.value?.classroomId === classroomId && alertsKnown.value.has(classroomId) && time.value);
  useEffect(() => void (isKnown && sharePlan(socket, classroomId)), [isKnown, classroomId]);
  const students = isKnown ? read(classroomId, standingOf) : [];
  const ids = students.map((each) => each.id);
  useLayoutEffect(() => void (inRoom.value = ids), [ids.join("\n")]);
  const ended = isKnown ? endedLesson(room.value.record) : null;
  const stillAt = ended ? 0 : findStill(students, time.value);
  useSound();
  useWakeLock(!ended && !stillAt && students.some(isIn));
  const open = students.find((each) => each.id === openId);
  useKeys({ socket, students, open, shown, dialog, classroomId, go });

  const className = room.value?.classroom?.name || classroomId;
  const count = students.filter((each) => NEEDS.includes(each.state)).length;
  // Before the paint, so that the tab of a covered page never shows the count.
  useLayoutEffect(() => {
    document.title = covered.value ? className : words.title(count, className);
  });

  if (covered.value) return html`<${Cover} className=${className} />`;
  if (!isKnown) return html`<${Waiting} state=${state} refusal=${refused.value} />`;
  // To a teacher of a secure cluster, the classes of others do not exist.
  if (ownerId.value && !room.value.classroom) {
    return html`<${Plain} title=${words.notYours} text=${html`${words.notYoursHelp} <a href="/">${common.toClasses}</a>`} />`;
  }
  if (!me.value) return html`<${WhoAreYou} socket=${socket} teacherIds=${room.value.classroom?.teacherIds ?? []} />`;

  const seats = planOf(classroomId)?.seats;
  // Only the teacher's own plan has rows that mean something.
  const rowOf = (id) =>
    seats?.length ? Math.floor(placeSeats(ids, { seats }).indexOf(id) / columnsFor(ids.length)) + 1 : 0;
  const silence = !ended && findSilence(students, time.value);
  const inLine = standingOf && classLine(work, standingOf);
  const restraints = [...new Set([...(work?.sets.values() ?? [])].flatMap(restraintsOf))];
  const lostAt = lostSince(state.value.liveAt);
  const isLive = state.value.live && !lostSince(state.value.writableAt); // peers without a quorum send no alerts
  return html`<div class="board">
    <header class="bar">
      <${Tabs} classroomId=${classroomId} className=${className} />
      ${finding.value && html`<${Find} students=${students} classroomId=${classroomId} go=${go} />`}
      <span class=${isLive ? "live" : "live lost"} role="status">${isLive ? common.live : common.connecting}</span>
      <time>${timeOf(clock.value)}</time>
      <a class="button" href=${pageAddress("sets", classroomId)}>${icon("sets")} <span>${sets.title}</span></a>
      <${AnswersLink} socket=${socket} classroomId=${classroomId} />
      <a class="button" href=${termAddress(classroomId)}>${icon("weeks")} <span>${term.weeks}</span></a>
      <button onClick=${() => setCovered(true)}>${icon("cover")} <span>${words.cover}</span><kbd>P</kbd></button>
      <${More} socket=${socket} classroomId=${classroomId} className=${className} ids=${ids} dialog=${dialog}
        mayName=${Boolean(work?.join.ownClasses && work.classroom)} />
    </header>
    <${Notice} lostAt=${lostAt} savedAt=${state.value.writableAt} silence=${silence} />
    ${trouble.value && html`<${Trouble} />`}
    ${work?.join.ownClasses && html`<${MoveNames} key=${classroomId} socket=${socket} classroomId=${classroomId} found=${work} />`}
    ${work && html`<${Confirm} socket=${socket} classroomId=${classroomId} found=${work} look="offer do" />`}
    <main>
      ${open
        ? html`<${Panel} key=${openId} socket=${socket} classroomId=${classroomId} student=${open} row=${rowOf(openId)} setId=${open.place?.setId ?? lastSetOf(work, openId)}
            others=${students.filter((each) => each.id !== openId && NEEDS.includes(each.state)).length} />`
        : html`<${Next} work=${work} key=${classroomId} socket=${socket} students=${students} ended=${ended} stillAt=${stillAt} rowOf=${rowOf}
            inLine=${inLine} hard=${hard.filter(recent)} onShown=${(rows) => (shown.current = rows)} />`}
      <${Room} socket=${socket} classroomId=${classroomId} students=${students} openId=${openId} ended=${ended} stillAt=${stillAt} lostAt=${lostAt}
        inLine=${inLine} restraints=${restraints} areAtHome=${ended && work && areAtHome(work)} />
    </main>
  </div>`;
}

function read(classroomId, standingOf) {
  const { classroom, aggregates, lessons, visits } = room.value;
  const byStudent = groupBy(aggregates.values(), "studentId");
  const ids = [...new Set([...(classroom?.studentIds ?? []), ...byStudent.keys(), ...Object.keys(lessons)])].sort(byNumber);
  // The ids of an own class are random.
  if (classroomId.startsWith("own:")) ids.sort((a, b) => byName(fullNameOf(a), fullNameOf(b)));
  const here = [...alerts.value.values()].filter((each) => each.classroomId === classroomId);
  const records = { aggregates: byStudent, lessons, visits, alerts: groupBy(here, "studentId"), standingOf };
  const own = {
    me: me.value,
    away: new Map(ids.filter(isAway).map((id) => [id, awaySince(id)])),
    going: going.value,
    sending: unsentTimes(),
  };
  return readStudents(ids, records, own, time.value);
}

// Returns the open set of a student's last answer.
function lastSetOf(work, id) {
  const own = [...(work?.answers.values() ?? [])].filter((each) => each.studentId === id).sort((a, b) => b.submitMs - a.submitMs);
  return work?.questions.get(own[0]?.questionId)?.setId;
}

// An open set may be of yesterday.
const recent = (record) => time.value - record.at < HARD_MS;

// pupil-2 comes before pupil-10.
const byNumber = new Intl.Collator("en", { numeric: true }).compare;

const lostSince = (at) => (clock.value - at > LOST_MS ? at : 0);

function Tabs({ classroomId, className }) {
  const here = [...(classes.value?.values() ?? [])];
  if (!classes.value?.has(classroomId)) here.push({ classroomId, name: className });
  const nav = useRef();
  useEffect(() => {
    nav.current.querySelector("[aria-current]").scrollIntoView({ block: "nearest", inline: "center" });
  }, [classroomId, here.length]);
  const waiting = ({ classroomId: id, alerts: known = alerts.value, active: running = active.value, now = time.value }) => {
    // A request for help may outlast its lesson.
    const isCurrent = (alert) => running.has(id) || now - timeOfRecord(alert.createTime) < FRESH_MS;
    const open = [...known.values()].filter(
      (each) => each.classroomId === id && each.severity !== "SEVERITY_LOW" && Number(each.mutedUntilMs ?? 0) < now && isCurrent(each),
    );
    return new Set(open.map((each) => each.studentId)).size;
  };
  return html`<nav ref=${nav} aria-label=${words.classes}>
    ${withElsewhere(here).map((tab) => {
      const address = classAddress(tab.classroomId, tab.cell);
      const isOpen = address === classAddress(classroomId);
      const count = isOpen || tab.isLost ? 0 : waiting(tab);
      return html`<a key=${address} href=${address} aria-current=${isOpen ? "page" : null}>
        <span class="label">${tab.isLost ? words.lostTab(tab.label) : tab.label}</span>${count > 0 && html`<b><span class="unseen">${words.mayNeedHelp} </span>${count}</b>`}
      </a>`;
    })}
  </nav>`;
}

// A note is sent when the teacher has walked off, and may fail during an outage that has a bar too.
function Trouble() {
  // The lesson's record is usually right even so: a colleague or a corrected mark may have ended it.
  const text = trouble.value === words.alertHadEnded ? trouble.value : words.failed(trouble.value);
  return html`<aside class="offer do">
    <p role="alert"><mark>${text}</mark></p>
    <button onClick=${() => (trouble.value = "")}>${common.close}</button>
  </aside>`;
}

// One dark bar at a time, the most serious first.
function Notice({ lostAt, savedAt, silence }) {
  const [title, text] =
    (room.value.classroom?.school_left && [words.schoolLeft, words.schoolLeftHelp]) ||
    (lostAt && [words.notLive(exactTimeOf(lostAt)), words.notLiveHelp]) ||
    (lostSince(savedAt) && [words.cantSave, words.cantSaveHelp]) ||
    (silence && [words.silent(silence.ids.size, timeOf(wallOf(silence.at))), words.silentHelp]) ||
    (isMuted.value && [words.muted]) ||
    [];
  return title && html`<p class="notice" role="alert"><strong>${title}</strong> ${text}</p>`;
}
