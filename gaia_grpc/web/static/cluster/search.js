// The search field, and /cluster/search: the task, student, key, types and session that a text names.
import { useLayoutEffect, useRef, useState } from "preact/hooks";
import { html } from "../html.js";
import { useSubscription } from "../subscription.js";
import { common, cluster as words } from "../words.js";
import { searchAddress, taskAddress, tasksAddress } from "./addresses.js";
import { cluster, refusals, sessions, typeNames } from "./data.js";

/**
 * @typedef {import("../socket.js").GaiaSocket} Socket
 * @typedef {import("./list.js").Go} Go
 * @typedef {{ kind: string, name: string, address: string, count: number, hasMore?: boolean }} Match
 * @typedef {{ code?: string, message?: string, task?: { taskId: string } | null,
 *   tasks?: { taskId: string }[], page?: { has_more: boolean } }} Answer
 * @typedef {Record<string, Answer | undefined>} Answers By kind: task, student and key.
 */

const NUMBER = /^(t-)?(\d{1,20})$/i;
const STATES = ["pending", "scheduled", "claimed", "blocked", "completed", "failed", "cancelled"];

/** @returns {{ sessionId: string, name: string, claimedTasks?: number }[]} */
const allSessions = () => [...(sessions.value?.values() ?? [])];

/** @param {{ go: Go }} props */
export function Search({ go }) {
  /** @param {SubmitEvent} event */
  const open = (event) => {
    event.preventDefault();
    const form = /** @type {HTMLFormElement} */ (event.target);
    const text = String(new FormData(form).get("text")).trim();
    form.reset();
    if (text) go(searchAddress(text));
  };
  const names = new Set([...typeNames(), ...allSessions().map((each) => each.name)]);
  return html`<form class="search" role="search" onSubmit=${open}>
    <input name="text" type="search" list="findable" autocomplete="off" autocapitalize="none" enterkeyhint="search"
      aria-label=${words.search} placeholder=${words.search} />
    <datalist id="findable">${[...names].map((each) => html`<option key=${each} value=${each} />`)}</datalist>
  </form>`;
}

/** @param {{ socket: Socket, go: Go, search: string }} props */
export function Matches({ socket, go, search }) {
  const text = new URLSearchParams(search).get("text");
  return text && html`<${Found} key=${text} socket=${socket} go=${go} text=${text} />`;
}

/** @param {{ socket: Socket, go: Go, text: string }} props */
function Found({ socket, go, text }) {
  const [, prefix, number] = NUMBER.exec(text) ?? [];
  const taskId = number && `t-${number.replace(/^0+/, "").padStart(12, "0")}`;
  const answers = useAnswers(socket, text, taskId);
  const isKnown = Boolean(answers && (sessions.value || refusals.value.sessions));
  const matches = answers ? [...matchesIn(answers, text), ...typesAndSessions(text)] : [];
  const gaps = answers ? gapsIn(answers) : [];
  // The page of a task that is gone says why.
  const only = matches.length
    ? matches.length === 1 && matches[0]?.address
    : prefix && taskAddress(taskId);
  const leadsTo = isKnown && !gaps.length && only;
  const isSettled = isKnown && Boolean(cluster.value.queue); // a new feed may lack it for a moment
  const wasShown = useRef(false); // then it stays, whatever changes
  useLayoutEffect(() => {
    if (leadsTo && !wasShown.current) go(leadsTo, { replace: true });
    wasShown.current ||= isSettled;
  }, [isSettled]);
  if (!isKnown) return html`<p>${common.connecting}</p>`;
  return html`<section class="matches" aria-labelledby="matches">
    <h1 id="matches" class="text">${words.searchFor(text)}</h1>
    ${matches.length ? html`<${Table} matches=${matches} />` : html`<p>${gaps.length ? words.nothingSoFar : words.nothingFound}</p>`}
    ${gaps.map((gap) => html`<p key=${gap} class="text" role="alert">${gap}</p>`)}
  </section>`;
}

/**
 * Returns null until the cluster has answered or refused each question.
 * @param {Socket} socket
 * @param {string} text
 * @param {string | undefined} taskId
 */
function useAnswers(socket, text, taskId) {
  const [answers, setAnswers] = useState(/** @type {Answers} */ ({}));
  const requests = Object.entries({
    ...(taskId && { task: { topic: "task", task_id: taskId } }),
    student: { topic: "tasks", student_id: text },
    key: { topic: "tasks", idempotency_key: text },
  });
  useSubscription(() => {
    const ends = requests.map(([kind, request]) =>
      socket.subscribe(request, (/** @type {Answer & { type: string }} */ answer) => {
        setAnswers((known) => ({ ...known, [kind]: withNews(known[kind], answer) }));
      }),
    );
    return () => {
      for (const end of ends) end();
    };
  }, []);
  return requests.every(([kind]) => kind in answers) ? answers : null;
}

/**
 * The first tasks of an empty list come as a change. Each further one brings a snapshot.
 * @param {Answer | undefined} known
 * @param {Answer & { type: string }} news
 * @returns {Answer}
 */
const withNews = (known, news) =>
  news.type === "changed"
    ? { ...known, ...news, ...(known?.tasks?.length && { tasks: known.tasks }) }
    : news;

/**
 * @param {Answers} answers
 * @param {string} text
 * @returns {Match[]}
 */
function matchesIn({ task, student, key }, text) {
  /** @type {(kind: string, answer: Answer | undefined, address: string) => Match[]} */
  const list = (kind, { tasks = [], page } = {}, address) =>
    tasks.length
      ? [{ kind, name: text, address, count: tasks.length, hasMore: Boolean(page?.has_more) }]
      : [];
  const taskId = task?.task?.taskId;
  const [first, second] = key?.tasks ?? [];
  return [
    ...(taskId ? [{ kind: words.task, name: taskId, address: taskAddress(taskId), count: 1 }] : []),
    ...list(words.narrowing.student_id, student, tasksAddress({ student_id: text })),
    ...list(
      words.key,
      key,
      first && !second ? taskAddress(first.taskId) : tasksAddress({ key: text }),
    ),
  ];
}

/**
 * @param {string} text
 * @returns {Match[]}
 */
function typesAndSessions(text) {
  /** @type {(Record<string, string> & { taskType: string })[]} */
  const types = cluster.value.queue?.types ?? [];
  return [
    ...types
      .filter((each) => each.taskType.toLowerCase().includes(text.toLowerCase()))
      .map((each) => ({
        kind: words.type,
        name: each.taskType,
        address: tasksAddress({ task_type: each.taskType }),
        count: STATES.reduce((sum, state) => sum + Number(each[state] ?? 0), 0),
      })),
    ...allSessions()
      .filter((each) => [each.name, each.sessionId].includes(text))
      .map((each) => ({
        kind: words.session,
        name: each.name,
        address: tasksAddress({ claimed_by: each.sessionId }),
        count: each.claimedTasks ?? 0,
      })),
  ];
}

/**
 * Returns why some kinds were not searched.
 * @param {Answers} answers
 * @returns {string[]}
 */
function gapsIn({ task, student, key }) {
  // A text that no student can have as an id is no gap.
  const ofStudent =
    student?.code === "PERMISSION_DENIED"
      ? words.studentsWithheld
      : student?.code !== "INVALID_ARGUMENT" && student?.message;
  const ofTypes = !cluster.value.queue && words.queueUnknown;
  return [
    ...new Set([task?.message, ofStudent, key?.message, ofTypes, refusals.value.sessions]),
  ].filter(Boolean);
}

/** @param {{ matches: Match[] }} props */
const Table = ({ matches }) => html`<table>
  <thead><tr><th>${words.kind}</th><th>${words.name}</th><th class="n">${words.tasks}</th></tr></thead>
  <tbody>${matches.map(
    ({ kind, name, address, count, hasMore }) => html`<tr key=${kind + address}>
    <td>${kind}</td><th class="text"><a href=${address} translate="no">${name}</a></th><td class="n">${`${words.count(count)}${hasMore ? "+" : ""}`}</td>
  </tr>`,
  )}</tbody>
</table>`;
