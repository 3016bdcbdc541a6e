// Who next: the order of the list, and why it does not jump.
//
// Among equals, the order follows the risk every 10 s, ignoring differences of up to 0.02. It stays
// for 3 s after a touch.
import { isPresent, NEEDS, timeOfRecord } from "./students.js";

export const SHOWN = 5;
const TOUCH_MS = 3000;
const FAREWELL_MS = 5000;
const RISK_MS = 10000; // the order takes new risks so often
const RISK_MARGIN = 0.02; // a student passes another only with a risk that is higher by more than this
const WEEK_MS = 7 * 86400000;

export const isTouched = (touchedAt, now) => now - touchedAt < TOUCH_MS;

// Requests for help are answered in turn, those of one's own students first. Other equals go by their risk.
function compare(a, b) {
  return (
    NEEDS.indexOf(a.state) - NEEDS.indexOf(b.state) ||
    (a.state === "asked" ? 0 : b.risk - a.risk) ||
    Number(b.mine) - Number(a.mine) ||
    a.at - b.at
  );
}

// Returns a listed student's row. It keeps the risk of `before` for a while, since each answer changes the risk.
function rowOf({ id, state, at, risk = 0, mine = false }, before, now) {
  const period = Math.floor(now / RISK_MS);
  return { id, state, at, mine, period, risk: before?.period === period && before.state === state ? before.risk : risk, leavesAt: null };
}

// Sorts the rows, but keeps the order of `before` among equals with nearly the same risk.
function sortSteadily(rows, before) {
  const placeOf = (row) => (before.get(row.id)?.state === row.state ? before.get(row.id).place : Infinity);
  const left = [...rows].sort(compare);
  return rows.map(() => {
    const [best] = left;
    const close = left.filter((row) => row.state === best.state && row.state !== "asked" && best.risk - row.risk <= RISK_MARGIN);
    const next = close.reduce((first, row) => (placeOf(row) < placeOf(first) ? row : first), best);
    return left.splice(left.indexOf(next), 1)[0];
  });
}

// Returns all rows of the list: [{ id, state, at, leavesAt }]. `leavesAt` is set once another teacher was quicker.
//
// rows: what it returned before
// touchedAt: when this page was last touched; the order stays for 3 s after that
export function arrange(rows, students, me, touchedAt, now) {
  const byId = new Map(students.map((each) => [each.id, each]));
  const before = new Map(rows.map((row, place) => [row.id, { ...row, place }]));
  const listed = students.filter((each) => NEEDS.includes(each.state));
  const next = sortSteadily(listed.map((each) => rowOf(each, before.get(each.id), now)), before);
  const isTaken = ({ id }) => byId.get(id)?.state === "with" && byId.get(id).who !== me;
  const leaving = [...before.values()]
    .filter(isTaken)
    .map((row) => ({ ...row, state: "with", leavesAt: row.leavesAt ?? now + FAREWELL_MS }));
  if (isTouched(touchedAt, now)) {
    const current = new Map([...next, ...leaving].map((row) => [row.id, row]));
    // A student who recovers stays too, or the next row would slip under the finger.
    const stays = ({ id, state }) => current.has(id) || (state !== "with" && byId.has(id) && !["with", "noted"].includes(byId.get(id).state));
    return [...rows.filter(stays).map((row) => current.get(row.id) ?? row), ...next.filter((row) => !before.has(row.id))];
  }
  for (const row of leaving) if (row.leavesAt > now) next.splice(row.place, 0, row);
  return next;
}

// Whether so many need help at once that one explanation may do: a third of the class, and 4 or more.
export function isTogether(students) {
  const open = students.filter((each) => each.state !== "asked" && NEEDS.includes(each.state));
  const present = students.filter(isPresent).length;
  return open.length >= Math.max(4, present / 3) ? open : null;
}

// Students without a visit for a week, the longest first. Where teachers note few visits, that says
// nothing, so there are none. Nor are there any until a visit shows that the notes go back so far.
export function notSeen(students, now) {
  const visitOf = (student) => timeOfRecord(student.visits[0]?.createTime);
  if (!students.some(({ visits }) => visits.some((each) => now - timeOfRecord(each.createTime) > WEEK_MS))) return [];
  const unseen = students.filter((each) => isPresent(each) && !["with", "noted"].includes(each.state) && now - visitOf(each) > WEEK_MS);
  if (unseen.length >= students.length / 2) return [];
  return unseen.sort((a, b) => visitOf(a) - visitOf(b));
}
