// Small drawings: icons, and bars with right answers up and wrong ones down.
import { html } from "../html.js";

const ICONS = {
  clock: "M12 7v5l3 2M12 21a9 9 0 1 0 0-18 9 9 0 0 0 0 18z",
  hand: "M8 12V5a1.5 1.5 0 0 1 3 0v5-7a1.5 1.5 0 0 1 3 0v7-5a1.5 1.5 0 0 1 3 0v9a7 7 0 0 1-7 7c-3 0-4.5-1.5-6-4l-2-3.500a1.5 1.5 0 0 1 2.5-1.500L8 14",
  pause: "M9 6v12M15 6v12",
  play: "M8 5l11 7-11 7z",
  flag: "M6 21V4h13l-3 4.500 3 4.500H6",
  off: "M3 3l18 18M8.5 16.500a5 5 0 0 1 5.5-1M5 13a10 10 0 0 1 4-2.400M19 13a10 10 0 0 0-5.5-2.900M12 20h.01",
  person: "M12 11a4 4 0 1 0 0-8 4 4 0 0 0 0 8zM4 21a8 8 0 0 1 16 0",
  check: "M5 13l4 4L19 7",
  cover: "M3 3l18 18M10.6 6.100A9 9 0 0 1 21 12a14 14 0 0 1-2.3 3M6.6 7.100A14 14 0 0 0 3 12s3.5 6 9 6a8.5 8.5 0 0 0 4-1",
  more: "M5 12h.5M12 12h.5M19 12h.5",
  cross: "M6 6l12 12M18 6L6 18",
  hint: "M4 5h16v11H10l-4 4v-4H4zM8 9h8M8 12.500h5",
  written: "M4 20l1-4L16 5l3 3L8 19zM14 7l3 3",
  back: "M15 5l-7 7 7 7",
  on: "M9 5l7 7-7 7",
  down: "M5 9l7 7 7-7",
  weeks: "M5 20v-7M12 20V5M19 20v-11",
  screen: "M3 4h18v12H3zM12 16v4M8 20h8",
  code: "M4 4h6v6H4zM14 4h6v6h-6zM4 14h6v6H4zM14 14h2v2h-2zM20 14v6h-6",
  sets: "M4 6h.5M9 6h11M4 12h.5M9 12h11M4 18h.5M9 18h11",
  print: "M7 8V3h10v5M7 17H4V8h16v9h-3M7 13h10v8H7z",
  save: "M12 4v11M7 11l5 5 5-5M5 20h14",
};

export const icon = (name) =>
  html`<svg class="icon" viewBox="0 0 24 24" aria-hidden="true"><path d=${ICONS[name]} /></svg>`;

// Returns the path of bars that begin at `base`; `unit` is the height of one answer, down if negative.
const bars = (counts, width, base, unit) =>
  counts
    .map((count, place) => {
      const height = count && Math.sign(unit) * Math.max(count * Math.abs(unit), 1); // one answer among many still shows
      return height ? `M${(place + 0.5) * width} ${base}v${Math.round(height * 10) / 10}` : "";
    })
    .join("");

// The last 5 minutes on a seat. Apps without answers have `activity` instead, up only.
export function strip(answers) {
  const up = answers.right ?? answers.activity;
  const down = answers.wrong ?? [];
  const unit = answers.right ? 15 / Math.max(3, ...up, ...down) : 18 / Math.max(9, ...up);
  return html`<svg class="strip" viewBox="0 0 120 36" preserveAspectRatio="xMinYMax" aria-hidden="true">
    <path class="zero" d="M0 20h120" />
    <path class="right" d=${bars(up, 12, 19, -unit)} />
    <path class="wrong" d=${bars(down, 12, 21, unit)} />
  </svg>`;
}

// The last hour in the student's panel. `mark` is the share of it at which the alert began.
export function lesson({ right, wrong }, mark, label, times) {
  const width = 374 / right.length;
  const unit = Math.min(7, 33 / Math.max(1, ...right, ...wrong));
  return html`<svg class="lesson" viewBox="0 0 374 92" role="img" aria-label=${label}>
    ${mark < 1 && html`<rect x=${mark * 374} y="0" width=${(1 - mark) * 374} height="72" />`}
    <path class="zero" d="M0 38h374" />
    <path class="right" d=${bars(right, width, 37, -unit)} />
    <path class="wrong" d=${bars(wrong, width, 39, unit)} />
    <text x="0" y="90">${times[0]}</text>
    <text x="187" y="90" text-anchor="middle">${times[1]}</text>
    <text x="374" y="90" text-anchor="end">${times[2]}</text>
  </svg>`;
}
