// The last hour on one time axis, so that a dip stands under its cause.
import { useRef } from "preact/hooks";
import { html } from "../html.js";
import { cluster as words, exactTimeOf, timeOf } from "../words.js";

const MINUTE_MS = 60000;
const HOUR_MS = 3600000;
const SHORTEST_MS = 300000; // a server that was just started has little to show
const STEP_MS = 15000;
const HEIGHT = 64;
const MARGIN = 6;
const MARKER_PX = 56; // room for a marker such as "10–12"
const LEAST_PLOT_PX = 280;

export function LastHour({ hour, events, hasLeader }) {
  const axis = useRef();
  const steps = [...hour.values()].sort((a, b) => a.begin_ms - b.begin_ms);
  const last = steps.at(-1);
  if (!last) return null;
  const end = Date.now();
  const length = Math.min(Math.max(end - steps[0].begin_ms, SHORTEST_MS), HOUR_MS);
  const begin = end - length;
  const place = (ms) => Math.min(Math.max(((ms - begin) / length) * 100, 0), 100);
  const numbered = events.map((event, at) => ({ ...event, number: at + 1 }));
  const lane = (name, lines, now, most) => html`<div class="name">${name}</div>
    <div class="plot">
      <svg viewBox=${`0 0 100 ${HEIGHT}`} preserveAspectRatio="none" role="img" aria-label=${words.lane(name, now, most)}>
        ${lines.map(({ of, faint }, at) => html`<path key=${at} class=${faint ? "most" : null} d=${draw(steps, of, lines, place)} />`)}
        <path class="event" d=${numbered.map((event) => `M${place(event.at_ms)} 0v${HEIGHT}`).join("")} />
      </svg>
    </div>
    <div class="now">${now} <small>${most}</small></div>`;
  const highest = (of) => Math.max(...steps.map(of));
  const metrics = (each) => each.metrics_per_s;
  const waiting = (each) => each.waiting;
  return html`<section aria-labelledby="hour">
    <h2 id="hour">${length === HOUR_MS ? words.hour : words.lastMinutes(length)}</h2>
    <div class="hour">
      ${hasLeader && html`<div class="name low">${words.leader}</div>
      <div class="plot low reign">${reigns(steps, begin, end).map(
        ({ id, from, to, blank }) => html`<span key=${from} class=${blank ? "blank" : id ? null : "none"} style=${{ flex: to - from }}>
          ${!blank && html`<span>${id || words.noOne}</span>${to - from >= MINUTE_MS && html`<span>(${words.age(to - from)})</span>`}`}
        </span>`,
      )}</div>
      <div class="now low">${last.leader_id || "–"}</div>`}
      ${numbered.length > 0 &&
      html`<div class="name low few">${words.events}</div>
        <div class="plot low few events">
          ${markers(numbered, (length * MARKER_PX) / (axis.current?.clientWidth || LEAST_PLOT_PX)).map(
            ({ at_ms: at, number, last }) => html`<a key=${number} href=${`#event-${number}`} style=${{ left: `${place(at)}%` }}>${last ? `${number}–${last}` : number}</a>`,
          )}
        </div>
        <div class="low few"></div>`}
      ${lane(words.metrics, [{ of: metrics }], words.count(last.metrics_per_s), words.most(highest(metrics)))}
      ${lane(words.answerTime, [{ of: (each) => each.slow_ms, faint: true }, { of: (each) => each.answer_ms }], words.ms(last.answer_ms), words.slow(last.slow_ms))}
      ${lane(words.waitingTasks, [{ of: waiting }], words.count(last.waiting), words.most(highest(waiting)))}
      <div class="low"></div>
      <div class="plot low axis" ref=${axis}>${[0, 1, 2, 3, 4].map((quarter) => html`<span>${timeOf(begin + (quarter * length) / 4)}</span>`)}</div>
      <div class="low"></div>
    </div>
    <ol class="happened">
      ${numbered.map(
        (event) => html`<li key=${event.number} id=${`event-${event.number}`}>
          <b>${event.number}</b> <time>${exactTimeOf(event.at_ms)}</time> ${words.happened[event.kind](event)}
        </li>`,
      )}
    </ol>
  </section>`;
}

// A line that breaks where nothing was measured. All lines of a lane have one scale. Its root makes
// ordinary changes visible beside a peak.
function draw(steps, of, lines, place) {
  const top = Math.sqrt(Math.max(1, ...lines.flatMap((line) => steps.map(line.of))));
  const y = (value) => HEIGHT - MARGIN - (Math.sqrt(value) / top) * (HEIGHT - 2 * MARGIN);
  return steps
    .map((each, at) => {
      const isNew = !at || each.begin_ms - steps[at - 1].begin_ms > 2 * STEP_MS;
      return `${isNew ? "M" : "L"}${place(each.begin_ms).toFixed(2)} ${y(of(each)).toFixed(1)}`;
    })
    .join("");
}

// Events that are too close for a marker each share one. `last` is the number of the last of them.
function markers(events, apartMs) {
  const found = [];
  for (const event of events) {
    const before = found.at(-1);
    if (before && event.at_ms - before.at_ms < apartMs) before.last = event.number;
    else found.push({ ...event });
  }
  return found;
}

// Who led, from when to when. The time before the first step belongs to nobody.
function reigns(steps, begin, end) {
  const found = [{ id: "", from: begin, to: Math.max(steps[0].begin_ms, begin), blank: true }];
  for (const { from_ms: from, leader_id: id } of steps.flatMap((each) => each.reigns)) {
    const before = found.at(-1);
    if (before.id === id && !before.blank) continue;
    before.to = Math.max(from, before.from);
    found.push({ id, from: before.to, to: end });
  }
  return found.filter((each) => each.to > each.from);
}
