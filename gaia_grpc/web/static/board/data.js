// What the board knows: the socket's records, and what this browser keeps.
import { signal } from "@preact/signals";
import { inCell } from "../cell.js";
import { merge } from "../socket.js";
import { stored } from "../stored.js";

// Kept in this browser. The same id in another cell is another student or class.
export const me = stored("gaia.me", ""); // the teacher's id
export const names = stored(inCell("gaia.names"), {}); // id -> name, of students and teachers
export const rooms = stored(inCell("gaia.rooms"), {}); // class -> { seats: [id or null], turned }
export const away = stored(inCell("gaia.away"), {}); // student -> the day on which a teacher said so
export const options = stored("gaia.options", { keys: true, namesOnly: false });

// From the socket. `time` is the cluster's, in milliseconds, and moves each second.
export const time = signal(0);
export const classes = signal(null); // id -> class of this teacher; null until they are known
export const alerts = signal(new Map()); // id -> alert that is not resolved
export const refused = signal(""); // why there can't be such a class
export const room = signal(null); // the records of the class; null until they are known

// On this page only.
export const going = signal(new Map()); // student -> since when this teacher is with them

export const nameOf = (id) => names.value[id] || id;
export const today = () => new Date().toDateString();

// Returns the time on this computer's clock. The cluster's may differ after an outage.
export const wallOf = (ms) => Date.now() - (time.value - ms);

// Follows the classes of this teacher. Returns a function that ends it.
export function followClasses(socket) {
  classes.value = null;
  return socket.subscribe({ topic: "classrooms", teacher_id: me.value }, (message) => {
    classes.value = merge(classes.value, message, message.classrooms, (each) => each.classroomId);
  });
}

// Follows the alerts of all classes of this teacher, or of one class that is not theirs.
export function followAlerts(socket, filter) {
  alerts.value = new Map();
  return socket.subscribe({ topic: "alerts", ...filter }, (message) => (alerts.value = withAlerts(alerts.value, message)));
}

// Returns the alerts that are not resolved after a message.
export function withAlerts(known, message) {
  const next = merge(known, message, message.alerts, (each) => each.alertId);
  const alert = message.event?.alert;
  if (alert?.state === "ALERT_STATE_RESOLVED") next.delete(alert.alertId);
  else if (alert) next.set(alert.alertId, alert);
  return next;
}

// Follows the students of one class.
export function followRoom(socket, classroomId) {
  room.value = null;
  refused.value = "";
  return socket.subscribe({ topic: "classroom", classroom_id: classroomId }, (message) => {
    if (message.type === "error") {
      refused.value = message.message;
      return;
    }
    const known = message.type === "snapshot" ? {} : room.value;
    room.value = {
      classroom: message.classroom ?? known.classroom ?? null,
      aggregates: merge(
        known.aggregates,
        message,
        message.aggregates,
        (each) => `${each.studentId}/${each.appName}`,
      ),
      lessons: { ...known.lessons, ...message.lessons },
      visits: { ...known.visits, ...message.visits },
    };
  });
}

// Adds a visit of this teacher, which the socket would tell some seconds later.
export function addVisit(visit) {
  const { visits } = room.value;
  const earlier = visits[visit.studentId] ?? [];
  room.value = { ...room.value, visits: { ...visits, [visit.studentId]: [visit, ...earlier] } };
}

// Returns a new Map with `key` set, or without it if `value` is undefined.
export function changed(map, key, value) {
  const next = new Map(map);
  if (value === undefined) next.delete(key);
  else next.set(key, value);
  return next;
}

// Groups records by a field.
export function groupBy(records, field) {
  const found = new Map();
  for (const each of records) {
    const group = found.get(each[field]);
    if (group) group.push(each);
    else found.set(each[field], [each]);
  }
  return found;
}
