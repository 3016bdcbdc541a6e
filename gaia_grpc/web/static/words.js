// The words of the pages, and times, in the first of the browser's languages that has a file in strings/.
const LANGUAGES = ["en", "de", "es"];

const language = navigator.languages.map((each) => each.split("-")[0].toLowerCase()).find((each) => LANGUAGES.includes(each)) ?? "en";
document.documentElement.lang = language;

export const { board, cluster, common, home } = await import(`./strings/${language}.js`);

const minute = new Intl.DateTimeFormat(language, { hour: "numeric", minute: "2-digit", hourCycle: "h23" });
const second = new Intl.DateTimeFormat(language, { timeStyle: "medium", hourCycle: "h23" });
const weekday = new Intl.DateTimeFormat(language, { weekday: "short" });
const date = new Intl.DateTimeFormat(language, { day: "numeric", month: "short" });
const DAY_MS = 86400000;

export const timeOf = (ms) => minute.format(ms);
export const exactTimeOf = (ms) => second.format(ms);

// A time of today, a weekday of the last week, or a date.
export function dayOf(ms, now = Date.now()) {
  if (new Date(ms).toDateString() === new Date(now).toDateString()) return timeOf(ms);
  return (now - ms < 6 * DAY_MS ? weekday : date).format(ms);
}
