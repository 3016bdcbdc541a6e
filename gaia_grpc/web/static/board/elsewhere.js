// The teacher's classes in other cells. Each cell has a socket of its own, since ids, cursors and time
// mean something in one cell only. So a cell that fails holds up no other.
import { signal } from "@preact/signals";
import { cell, classAddress } from "../cell.js";
import { ROOT } from "../root.js";
import { GaiaSocket, merge } from "../socket.js";
import { useSubscription } from "../subscription.js";
import { byName } from "../words.js";
import { changed, me, withAlerts } from "./data.js";
import { hear } from "./tell.js";

const elsewhere = signal(new Map()); // cell -> { socket, classes, active, alerts }

// Follows the other cells while the page is shown.
export function useElsewhere(socket, state) {
  const names = state.value.cells ? ["", ...state.value.cells].filter((name) => name !== cell) : [];
  useSubscription(() => {
    elsewhere.value = new Map();
    const sockets = names.map((name) => follow(socket, name));
    return () => sockets.forEach((each) => each.close());
  }, [JSON.stringify(names), me.value]);
}

function follow({ token, origins }, name) {
  const socket = new GaiaSocket(token, undefined, name, ROOT);
  socket.origins = [...new Set([location.origin, ...origins])];
  const known = { socket, classes: new Map(), active: new Map(), alerts: new Map() };
  const take = (change) => (elsewhere.value = changed(elsewhere.value, name, Object.assign(known, change)));
  socket.subscribe({ topic: "classrooms", teacher_id: me.value }, (message) =>
    take({
      classes: merge(known.classes, message, message.classrooms, (each) => each.classroomId),
      active: merge(known.active, message, message.active, (id) => id),
    }),
  );
  if (me.value) {
    socket.subscribe({ topic: "alerts", teacher_id: me.value }, (message) => {
      take({ alerts: withAlerts(known.alerts, message) });
      hear(message, (id) => ({ address: classAddress(id, name), className: known.classes.get(id)?.name || id }));
    });
  }
  return socket;
}

// Returns the classes `here` and those of the other cells, in the same order on every page. Each has its
// `cell` and a `label`; one of another cell also that cell's `active`, `alerts`, time `now`, and `isLost`.
export function withElsewhere(here) {
  const all = here.map((each) => ({ ...each, cell }));
  for (const [name, { socket, classes, active, alerts }] of elsewhere.value) {
    const there = { cell: name, active, alerts, now: socket.now(), isLost: !socket.state.live };
    for (const each of classes.values()) all.push({ ...each, ...there });
  }
  const isSpread = all.some((each) => each.cell !== all[0].cell);
  for (const each of all) {
    const name = each.name || each.classroomId;
    const where = isSpread && (each.schoolId || each.cell);
    each.label = where ? `${name} · ${where}` : name;
  }
  // The ids of own classes are random. Those classes come last, by name.
  const ownName = (each) => (each.classroomId.startsWith("own:") ? each.label : "");
  return all.sort((a, b) => a.cell.localeCompare(b.cell) || byName(ownName(a), ownName(b)));
}
