// Keeps hand-ins over a reload: the text until the cluster has it, and then only the key.

import { attempt } from "./store.js";

const PREFIX = "gaia.answer.";
const DAY_MS = 86_400_000;
/** The default of `answer.retention` on a cluster from before version 0.6. */
const KEPT_MS = 7 * DAY_MS;

export interface HandIn {
  key: string;
  questionId: string;
  madeAtMs: number;
  /** Missing once the cluster has it. */
  text?: string | undefined;
  attemptsLeft?: number | undefined;
  /** Missing until the first pass says whose it is. */
  holder?: string | undefined;
}

export function save(handIn: HandIn): void {
  if (!handIn.holder) return;
  attempt(() => localStorage.setItem(PREFIX + handIn.key, JSON.stringify(handIn)));
}

export function remove({ key }: HandIn): void {
  attempt(() => localStorage.removeItem(PREFIX + key));
}

/** Returns the hand-ins of all holders, oldest first. Deletes those that are too old. */
export function readAll(): HandIn[] {
  const found: HandIn[] = [];
  for (const name of attempt(() => Object.keys(localStorage)) ?? []) {
    if (!name.startsWith(PREFIX)) continue;
    const each: HandIn | undefined = attempt(() => JSON.parse(localStorage.getItem(name) ?? ""));
    const keptMs = each?.text === undefined ? KEPT_MS : DAY_MS;
    if (each && PREFIX + each.key === name && Date.now() - each.madeAtMs < keptMs) found.push(each);
    else attempt(() => localStorage.removeItem(name));
  }
  return found.sort((one, other) => one.madeAtMs - other.madeAtMs);
}
