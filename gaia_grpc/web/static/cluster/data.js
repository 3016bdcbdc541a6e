// What the operator page knows: the socket's records.
import { signal } from "@preact/signals";
import { merge } from "../socket.js";
import { calendarDayOf, cluster as words, dateOf, exactTimeOf } from "../words.js";

const HOUR_MS = 3600000;
export const APART_MS = 60000; // log time and wall time differ after an outage

export const cluster = signal(/** @type {any} */ (null)); // { peers, queue, hour, events }; null until it is known, and so is `queue`
export const refusal = signal(null); // the error that came in the place of `cluster`
export const refusals = signal(/** @type {Record<string, string | undefined>} */ ({})); // topic -> the error that ended it, for the other topics
export const sessions = signal(/** @type {Map<string, any> | null} */ (null)); // id -> session; null until they are known
export const arrivals = signal({ apps: new Map(), sinceMs: 0 }); // name -> what the app sent to the doors
export const metering = signal({ limits: new Map(), budgets: new Map(), isKnown: false }); // by name, by account
export const waitReasons = signal({}); // task type -> why none of its tasks runs
export const now = signal(0); // the cluster's time in milliseconds, for ages

let aheadMs = 0;

// Returns a log time by this computer's clock. Small differences would only make seconds flicker.
export const wallOf = (timestamp) => Date.parse(timestamp) + (Math.abs(aheadMs) > APART_MS ? aheadMs : 0);

// Follows peers, queue, sessions, limits and apps. Returns a function that ends it.
export function followCluster(socket) {
  // An error is no empty list.
  const follow = (topic, take) =>
    socket.subscribe({ topic }, (message) => {
      const error = message.type === "error" ? message.message : undefined;
      if (error !== refusals.value[topic]) refusals.value = { ...refusals.value, [topic]: error };
      if (error === undefined) take(message);
    });
  const ends = [
    socket.subscribe({ topic: "cluster" }, (message) => {
      refusal.value = message.type === "error" ? message : null;
      if (refusal.value) return;
      const known = message.type === "snapshot" ? {} : cluster.value;
      const oldest = Date.now() - HOUR_MS;
      const recent = (list, time) => (list ?? []).filter((each) => each[time] >= oldest);
      const hour = merge(known.hour, message, recent(message.hour, "begin_ms"), (each) => each.begin_ms);
      cluster.value = {
        peers: { ...known.peers, ...message.peers },
        queue: message.queue ?? known.queue ?? null,
        hour: new Map([...hour].filter(([begin]) => begin >= oldest)),
        events: [...recent(known.events, "at_ms"), ...recent(message.events, "at_ms")],
      };
    }),
    follow("sessions", (message) => {
      sessions.value = merge(sessions.value, message, message.sessions, (each) => each.sessionId);
    }),
    follow("limits", (message) => {
      const { limits, budgets } = metering.value;
      metering.value = {
        limits: merge(limits, message, message.limits, (each) => each.name),
        budgets: merge(budgets, message, message.budgets, (each) => each.account),
        isKnown: true,
      };
    }),
    follow("waiting", (message) => {
      waitReasons.value = { ...(message.type === "changed" && waitReasons.value), ...message.reasons };
    }),
    follow("arrivals", (message) => {
      const { apps, sinceMs } = arrivals.value;
      arrivals.value = { apps: merge(apps, message, message.apps, (each) => each.app_name), sinceMs: message.since_ms ?? sinceMs };
    }),
  ];
  const timer = setInterval(() => {
    now.value = socket.now();
    if (now.value) aheadMs = Date.now() - now.value;
  }, 1000);
  return () => {
    clearInterval(timer);
    for (const end of ends) end();
  };
}

// Follows one list for as long as a component shows it. Returns a function that ends it.
// `into` gets the fields of the messages; it is null until the first one. After an error, the list is empty.
export function followList(socket, request, section, into) {
  into.value = null;
  return socket.subscribe(request, (message) => {
    const known = message.type === "changed" ? into.value : { [section]: [] };
    into.value = { ...known, ...message, [section]: replaceIn(known[section], message[section] ?? []) };
  });
}

function replaceIn(known, changed) {
  const idOf = (each) => each.taskId ?? each.name ?? each.cause;
  const next = new Map(known.map((each) => [idOf(each), each]));
  for (const each of changed) next.set(idOf(each), each);
  return [...next.values()];
}

// Milliseconds since a log time, such as "2026-12-18T09:21:58Z"; 0 without one.
export const ageOf = (timestamp) => (timestamp && now.value ? Math.max(now.value - Date.parse(timestamp), 0) : 0);

// Returns the state of a task as a key of `words.states`.
export const stateOf = (task) => (task.state ?? "removed").replace("TASK_STATE_", "").toLowerCase();

// A held task is scheduled or pending, but every list calls it held.
export const stateTextOf = (task) => (task.holdReason ? words.held : words.states[stateOf(task)]);

// Returns the date of a log time, with its year unless that is the present one.
export function logDateOf(time) {
  const isThisYear = new Date(wallOf(time)).getFullYear() === new Date().getFullYear();
  return (isThisYear ? dateOf : calendarDayOf)(wallOf(time));
}

export const dateTimeOf = (time) => `${logDateOf(time)} ${exactTimeOf(wallOf(time))}`;

// Returns a log time for people, with its date if it is over 12 hours ago.
export const momentOf = (time) => (ageOf(time) > 12 * HOUR_MS ? dateTimeOf(time) : exactTimeOf(wallOf(time)));

export const typeNames = () => (cluster.value?.queue?.types ?? []).map((each) => each.taskType);
export const holderIds = () => [...(sessions.value?.values() ?? [])].filter((each) => each.claimedTasks).map((each) => each.sessionId);
export const nameOf = (sessionId) => sessions.value?.get(sessionId)?.name ?? sessionId;
