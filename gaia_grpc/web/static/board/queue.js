// Who next: the order of the list, and why it does not jump.
import { isPresent, NEEDS, timeOfRecord } from "./students.js";

export const SHOWN = 5;
const TOUCH_MS = 3000;
const FAREWELL_MS = 5000;
const WEEK_MS = 7 * 86400000;

// Most urgent first; among equals one's own students, then who waits longest.
function compare(a, b) {
  return (
    NEEDS.indexOf(a.state) - NEEDS.indexOf(b.state) ||
    Number(b.mine ?? false) - Number(a.mine ?? false) ||
    a.at - b.at
  );
}

// Returns the rows to show: [{ id, leavesAt }]. `leavesAt` is set once another teacher was quicker.
//
// rows: what was shown before
// touchedAt: when this page was last touched; the order stays for 3 s after that
export function arrange(rows, students, me, touchedAt, now) {
  const byId = new Map(students.map((each) => [each.id, each]));
  const wanted = students.filter((each) => NEEDS.includes(each.state)).sort(compare);
  const kept = rows
    .map((row, place) => {
      const student = byId.get(row.id);
      const taken = student?.state === "with" && student.who !== me;
      return { ...row, place, leavesAt: taken ? (row.leavesAt ?? now + FAREWELL_MS) : null };
    })
    .filter((row) => byId.has(row.id));
  const isWanted = (row) => NEEDS.includes(byId.get(row.id).state);
  const leaving = kept.filter((row) => row.leavesAt !== null && row.leavesAt > now);
  if (now - touchedAt < TOUCH_MS) {
    const still = kept.filter((row) => isWanted(row) || leaving.includes(row));
    const shown = new Set(still.map((row) => row.id));
    const added = wanted.filter((each) => !shown.has(each.id)).map(({ id }) => ({ id, leavesAt: null }));
    return [...still, ...added].slice(0, SHOWN).map(({ id, leavesAt }) => ({ id, leavesAt }));
  }
  const next = wanted.map(({ id }) => ({ id, leavesAt: null }));
  for (const { id, leavesAt, place } of leaving) next.splice(place, 0, { id, leavesAt });
  return next.slice(0, SHOWN);
}

// Whether so many need help at once that the class comes first: a third of it, and 4 or more.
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
