// Adds up records of lessons. Nothing here draws, and only the cluster judges. A row is one student in
// one lesson.
const BY_DAY = 28; // a time of up to so many days has a column a day, a longer one a column a week
export const FEW_ANSWERS = 10; // a share of fewer says little

// Returns a student's times of trouble, the oldest first. Alerts that overlap and fared alike are one.
function joinOverlaps(alerts) {
  const joined = [];
  for (const alert of alerts.sort((a, b) => a.start - b.start)) {
    const isAlike = (each) => ["asked", "unanswered", "visitAt"].every((key) => each[key] === alert[key]);
    const open = joined.find((each) => isAlike(each) && (!each.end || each.end >= alert.start));
    if (open) open.end = open.end && alert.end && Math.max(open.end, alert.end);
    else joined.push(alert);
  }
  return joined;
}

// Returns the rows of a lesson in the cluster's JSON, where zeros are missing and times are texts.
export const rowsOf = (lesson) =>
  (lesson.students ?? []).map((each) => ({
    id: each.studentId, minutes: each.minutes ?? 0, right: each.right ?? 0, wrong: each.wrong ?? 0, hints: each.hints ?? 0,
    stuck: Boolean(each.stuck), inVain: Boolean(each.notReached), waiting: Boolean(each.waiting),
    wait: "waitMs" in each ? Number(each.waitMs) : null,
    kinds: (each.visits ?? []).map((visit) => visit.kind),
    start: Number(each.startMs), end: Number(each.endMs),
    visits: (each.visits ?? []).map(({ timeMs, kind }) => ({ at: Number(timeMs), kind })),
    alerts: joinOverlaps((each.alerts ?? [])
      .filter((alert) => alert.stuck)
      .map((alert) => ({
        start: Number(alert.startMs), end: Number(alert.endMs ?? 0), visitAt: Number(alert.visitMs ?? 0),
        asked: Boolean(alert.asked), unanswered: Boolean(alert.unanswered),
      }))),
  }));

// Returns a lesson of the topic `term`, with rows that know their lesson's `at`.
export const lessonOf = ({ start_ms: start, end_ms: end, running, incomplete, waiting = [], students }) => ({
  start, end, running, incomplete,
  rows: students.map(([id, minutes, right, wrong, hints, stuck, inVain, wait, kinds]) => ({
    id, minutes, right, wrong, hints, stuck, inVain, wait, kinds, at: start, waiting: waiting.includes(id),
  })),
});

// Each stuck row counts as one of `inVain`, `helped` and `other`. `wait` is the median.
export function sumOf(rows) {
  const sum = { present: 0, minutes: 0, right: 0, wrong: 0, hints: 0, visits: 0, visited: 0, stuck: 0, inVain: 0, helped: 0, other: 0, visitedAt: 0 };
  const waits = [];
  for (const row of rows) {
    sum.minutes += row.minutes;
    sum.right += row.right;
    sum.wrong += row.wrong;
    sum.hints += row.hints;
    sum.visits += row.kinds.length;
    if (row.minutes) sum.present++;
    if (row.kinds.length) [sum.visited, sum.visitedAt] = [sum.visited + 1, Math.max(sum.visitedAt, row.at ?? 0)];
    if (row.wait !== null) waits.push(row.wait);
    if (!row.stuck) continue;
    sum.stuck++;
    sum[row.inVain ? "inVain" : row.kinds.length && !row.waiting ? "helped" : "other"]++;
  }
  waits.sort((a, b) => a - b);
  const answers = sum.right + sum.wrong;
  const wait = waits.length ? (waits[(waits.length - 1) >> 1] + waits[waits.length >> 1]) / 2 : null;
  return { ...sum, answers, share: answers ? sum.right / answers : null, wait };
}

export const allRows = (lessons) => lessons.flatMap((each) => each.rows);

// Midnight in this browser's time zone, `days` later. A day may have 23 or 25 hours.
export function midnight(ms, days = 0) {
  const date = new Date(ms);
  return new Date(date.getFullYear(), date.getMonth(), date.getDate() + days).getTime();
}

// A school's week begins after the weekend: on Sunday in Israel, but on Monday in the USA, whatever its calendars do.
function firstDay() {
  try {
    const locale = new Intl.Locale(navigator.language);
    return ((locale.getWeekInfo?.() ?? locale.weekInfo).weekend.at(-1) + 1) % 7;
  } catch {
    return 1; // not every browser knows the weekends
  }
}
const FIRST_DAY = firstDay();
const weekStart = (ms) => midnight(ms, -((new Date(ms).getDay() + 7 - FIRST_DAY) % 7));

export const isLong = (lessons) => lessons.length > 0 && lessons.at(-1).start < recentFrom(lessons);
// Returns the begin of the four weeks that end with the newest lesson.
export const recentFrom = (lessons) => midnight(lessons[0].start, 1 - BY_DAY);

// Returns each day or week from the oldest lesson to the newest: [{ start, lessons, sum }]. Those
// without lessons stay, so that a holiday is a gap. `lessons` are sorted, the newest first.
export function periodsOf(lessons, byWeek) {
  const begin = byWeek ? weekStart : (ms) => midnight(ms);
  const found = new Map();
  for (let at = begin(lessons.at(-1).start); at <= lessons[0].start; at = midnight(at, byWeek ? 7 : 1)) found.set(at, []);
  for (const each of lessons) found.get(begin(each.start)).push(each);
  return [...found].map(([start, own]) => ({ start, lessons: own, sum: sumOf(allRows(own)) }));
}

// Returns the marks of an axis from 0 to at least `most`: up to five, at whole round numbers.
export function ticksTo(most) {
  const power = 10 ** Math.max(0, Math.floor(Math.log10(Math.max(most, 1) / 4)));
  const step = [1, 2, 5, 10].map((each) => each * power).find((each) => each * 4 >= most);
  return Array.from({ length: Math.max(Math.ceil(most / step), 2) + 1 }, (_, place) => place * step);
}
