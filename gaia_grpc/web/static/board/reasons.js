// Why a student is on the list, in words. Made from counts and `evidence`, not from the cluster's
// English explanation, so that it can be translated.
import { board as words } from "../words.js";
import { QUIET_MS } from "./students.js";

const MINUTE_MS = 60000;

const evidenceOf = (alert) => new Map((alert?.evidence ?? []).map((each) => [each.feature, each]));

const startingWith = (evidence, prefix) =>
  [...evidence.values()].find((each) => each.feature.startsWith(prefix))?.value ?? 0;

// Returns short reasons, the most important first; none if the last minutes show none.
export function reasons(student, now) {
  const { right, wrong, hints, rightAt, activeAt, alert } = student;
  const evidence = evidenceOf(alert);
  const found = [];
  const written = student.alerts?.find((each) => each.pattern === "wrong_answers");
  const run = Math.round(evidenceOf(written).get("wrong_answers_in_a_row")?.value ?? 0);
  if (run) found.push(words.writtenWrong(run));
  // Marks count as answers too, so the figures may say the same again.
  if (wrong > run) {
    found.push(words.wrongOf(wrong, right + wrong));
    const streak = Math.round(evidence.get("error_streak")?.value ?? 0);
    if (streak > 2 && streak < wrong) found.push(words.inARow(streak));
  } else if (!wrong && startingWith(evidence, "errors_")) {
    found.push(words.errors(Math.round(startingWith(evidence, "errors_"))));
  }
  // Hints may be the whole reason, so they come before what only adds to it.
  if (hints > wrong) found.push(words.hints(hints));
  if (activeAt && now - activeAt >= QUIET_MS) found.push(words.noWorkFor(now - activeAt));
  const pause = startingWith(evidence, "pause_seconds_");
  const corrections = startingWith(evidence, "corrections_");
  if (pause) found.push(words.pause(Math.round(pause)));
  if (corrections) found.push(words.corrections(Math.round(corrections)));
  if (startingWith(evidence, "accuracy_fall_")) found.push(words.fall);
  if (rightAt && now - rightAt > 2 * MINUTE_MS && now - activeAt < QUIET_MS) found.push(words.noRightFor(now - rightAt));
  if (hints > 1 && hints <= wrong) found.push(words.hints(hints));
  return found;
}

export function sentence(parts) {
  const text = parts.join(", ");
  return text.charAt(0).toUpperCase() + text.slice(1);
}
