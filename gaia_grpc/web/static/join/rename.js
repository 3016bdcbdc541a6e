// Follows the teacher's change of a student's name.

import { post } from "./calls.js";
import { keep, seats } from "./seats.js";
import { draw } from "./view.js";

/**
 * Until her name changes, the one that she has picked stays: it tells her from her classmates.
 * @param {import("./seats.js").Seat} seat
 */
export async function followRename(seat) {
  /** @type {import("./calls.js").Outcome<{ name: string, child?: string, version: string }>} */
  const { answer } = await post("/join/name", {}, { pass: seat.pass });
  const stored = seats().find((each) => each.pass === seat.pass);
  if (!stored || !answer?.name || answer.version === seat.nameVersion) return;
  const { name, child, version } = answer;
  const isNew = seat.nameVersion || !seat.name.startsWith(name);
  const change = { nameVersion: version, ...(isNew && { name, child }) };
  Object.assign(seat, change);
  keep({ ...stored, ...change });
  draw();
}
