// What stays in this browser: typed names, choices, the teacher's id.
import { effect, signal } from "@preact/signals";

// Returns a signal that is kept in localStorage under `key`.
export function stored(key, initial) {
  const kept = signal(read(key) ?? initial);
  // Other tabs of this browser change it too.
  addEventListener("storage", (event) => {
    if (event.key === key) kept.value = read(key) ?? initial;
  });
  effect(() => localStorage.setItem(key, JSON.stringify(kept.value)));
  return kept;
}

// Returns a record by id. A plain lookup would find something for the student `constructor`.
export const entryOf = (records, id) => (Object.hasOwn(records, id) ? records[id] : undefined);

function read(key) {
  try {
    return JSON.parse(localStorage.getItem(key));
  } catch {
    return null; // another program wrote it
  }
}
