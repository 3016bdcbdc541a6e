// What a teacher does about a student: two taps for one visit. The log takes nothing back, so it is
// sent after 5 s, or at once if something else is done.
import { batch, signal } from "@preact/signals";
import { addVisit, changed, going, me, takeAlert, time } from "./data.js";

const UNDO_MS = 5000;
const LATER_MS = 5 * 60000;
const TROUBLE_MS = 10000;
// What is done about a student without a visit. It can be undone like the note of one.
export const LATER = "later";
export const NO_NEED = "no_need";
const OVER = ["FAILED_PRECONDITION", "NOT_FOUND"]; // the alert has ended meanwhile

export const noting = signal(null); // { student, kind, note, at, isOpen } until it is sent
export const sending = signal(new Map()); // student -> the same, until the cluster has answered
export const trouble = signal(""); // why the last action was refused

let timer = 0;

export function tellTrouble(text) {
  trouble.value = text;
  setTimeout(() => (trouble.value = ""), TROUBLE_MS);
}

async function act(socket, request) {
  try {
    const done = await socket.act({ teacher_id: me.value, ...request });
    if (done.alert) takeAlert(done.alert);
    return done;
  } catch (error) {
    if (OVER.includes(error.code)) return null;
    tellTrouble(error.message);
    return null;
  }
}

const each = (socket, student, request) =>
  Promise.all(student.alerts.map((alert) => act(socket, { ...request, alert_id: alert.alertId })));

export function go(socket, student) {
  sendNote(socket);
  going.value = changed(going.value, student.id, time.value);
  each(socket, student, { do: "acknowledge" });
}

export const later = (socket, student) => note(socket, student, LATER);
export const noNeed = (socket, student) => note(socket, student, NO_NEED);

// Puts a student back on the list whom this teacher wanted to see.
export function putBack(socket, student) {
  leave(student);
  each(socket, student, { do: "snooze", seconds: 1 });
}

// Acknowledges the alerts of many students, for one explanation to all.
export function tellAll(socket, students) {
  sendNote(socket);
  for (const student of students) each(socket, student, { do: "acknowledge" });
}

function leave(student) {
  going.value = changed(going.value, student.id, undefined);
}

export function note(socket, student, kind) {
  sendNote(socket);
  noting.value = { student, kind, note: "", at: Date.now(), isOpen: false };
  timer = setTimeout(() => sendNote(socket), UNDO_MS);
}

export function undo() {
  clearTimeout(timer);
  noting.value = null;
}

// Opens the field for a text, and waits for it.
export function openNote() {
  clearTimeout(timer);
  noting.value = { ...noting.value, isOpen: true };
}

// Keeps a text that is being typed: it is sent too if the teacher goes on without pressing "Send".
export const typeNote = (text) => (noting.value = { ...noting.value, note: text });

export async function sendNote(socket) {
  clearTimeout(timer);
  const noted = noting.value;
  if (!noted) return;
  const { student } = noted;
  batch(() => {
    noting.value = null;
    sending.value = changed(sending.value, student.id, { ...noted, sentAt: Date.now() });
    leave(student);
  });
  await send(socket, noted);
  if (sending.value.get(student.id)?.at === noted.at) sending.value = changed(sending.value, student.id, undefined);
}

async function send(socket, { student, kind, note: text }) {
  if (kind === LATER) return each(socket, student, { do: "snooze", seconds: LATER_MS / 1000 });
  if (kind === NO_NEED) return each(socket, student, { do: "resolve" });
  const done = await act(socket, {
    do: "intervene",
    kind,
    note: text,
    student_id: student.id,
    alert_id: student.alerts[0]?.alertId ?? "",
    app_name: student.app,
  });
  if (done) addVisit(done.intervention);
}
