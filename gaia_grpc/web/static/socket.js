// The client of the socket gaia.v1. It reconnects by itself, at any web process, and goes on at its
// cursors: no alert event is missed and none comes twice. Actions are kept until they are answered.
//
//   const socket = new GaiaSocket(token, (state) => ...);
//   const stop = socket.subscribe({ topic: "alerts", classroom_id: "5b" }, (message) => ...);
//   const { alert } = await socket.act({ do: "acknowledge", alert_id: "alert-41", teacher_id: "kim" });

const PROTOCOL = "gaia.v1";
const FIRST_PAUSE_MS = 250;
const LONGEST_PAUSE_MS = 5000;
const CONNECT_TIMEOUT_MS = 10000;
const GOING_AWAY = [1001, 1012];
const DENIED = [4401, 4404]; // no valid token, no such cell
const FOREIGN_ORIGIN = 4403;
const FEW_FAILURES = 4;
// Codes after which the same action may succeed later. A limit that passes by itself names a time.
const TEMPORARY = ["UNAVAILABLE", "UNKNOWN"];
// The cluster keeps the outcome of a request_id for 15 minutes.
const REPEAT_MS = 10 * 60 * 1000;
// A message may have 64 KiB, and a character takes up to 4 bytes.
const PARTS = /[^]{1,15000}/gu;
// Without a node_id, each transfer chooses another leader, whatever its request_id is.
const mayRepeat = (request) => request.do !== "transfer" || Boolean(request.node_id);

export class GaiaSocket {
  // `onState` gets the state after each change: { connected, live, writable, denied, teacherId, liveAt,
  // writableAt }. The last two are when it was last so, in milliseconds by this browser's clock. Until
  // the first welcome, `isForeign` and `isUnreachable` tell of a proxy that is set up wrongly.
  // `cell` is one of the state's `cells`; without it the socket shows the web process's own cluster.
  // `root` is the path under which a proxy serves GAIA, such as "/gaia".
  constructor(token, onState = () => {}, cell = "", root = "") {
    this.root = root;
    this.cell = cell;
    this.token = token;
    this.onState = onState;
    this.state = { connected: false, live: false, writable: false, denied: false };
    this.state.liveAt = this.state.writableAt = Date.now();
    this.welcome = null;
    this.origins = [location.origin];
    this.place = 0;
    this.failures = 0;
    this.lastId = 0;
    this.clock = null;
    this.subscriptions = new Map(); // id -> { request, onMessage, cursor }
    this.actions = new Map(); // id -> { request, resolve, reject, sentAt }
    this.retry = () => this.#connect();
    addEventListener("online", this.retry);
    this.#connect();
  }

  // Calls `onMessage` with each snapshot, changed, alert, progress and error message. Returns a
  // function that ends the subscription.
  subscribe(request, onMessage) {
    const id = `s${++this.lastId}`;
    this.subscriptions.set(id, { request, onMessage, cursor: "" });
    this.#sendSubscription(id);
    return () => {
      this.subscriptions.delete(id);
      this.#send({ type: "unsubscribe", id });
    };
  }

  // Resolves with the `done` message. Rejects with the `error` message if the cluster refuses. While
  // nobody answers, the action waits: its request_id makes a repeat safe. The message then has `isRepeat`.
  act(request) {
    const id = `a${++this.lastId}`;
    return new Promise((resolve, reject) => {
      const named = { request_id: randomId(), ...request, type: "act", id };
      this.actions.set(id, { request: named, resolve, reject, sentAt: 0 });
      this.#sendAction(id);
    });
  }

  // The cluster's time in milliseconds since 1970; 0 if it is not known yet.
  now() {
    return this.clock ? this.clock.ms + performance.now() - this.clock.at : 0;
  }

  close() {
    removeEventListener("online", this.retry);
    this.closed = true;
    this.#lose(0);
  }

  #connect() {
    if (this.closed || this.state.denied || this.state.connected) return;
    this.#drop();
    const origin = this.origins[this.place % this.origins.length];
    const socket = new WebSocket(`${origin.replace(/^http/, "ws")}${origin === location.origin ? this.root : ""}/ws`, [PROTOCOL]);
    this.socket = socket;
    socket.onopen = () => this.#send({ type: "hello", token: this.token, cell: this.cell });
    socket.onmessage = (event) => this.#receive(JSON.parse(event.data));
    socket.onclose = (event) => this.#lose(event.code);
    this.#expectMessage(CONNECT_TIMEOUT_MS);
  }

  #drop() {
    clearTimeout(this.timer);
    if (!this.socket) return;
    this.socket.onopen = this.socket.onmessage = this.socket.onclose = null;
    this.socket.close();
    this.socket = null;
  }

  // A connection can die without a word, so silence counts as its end.
  #expectMessage(withinMs) {
    clearTimeout(this.timer);
    this.timer = setTimeout(() => this.#lose(0), withinMs);
  }

  #lose(code) {
    this.#drop();
    const isNew = !this.welcome;
    this.#setState({
      connected: false, live: false, writable: false, denied: DENIED.includes(code),
      isForeign: isNew && code === FOREIGN_ORIGIN, isUnreachable: isNew && this.failures >= FEW_FAILURES,
    });
    if (this.state.denied) {
      for (const id of this.actions.keys()) this.#finish({ type: "error", id, code: "UNAUTHENTICATED", message: "the token has ended" });
    }
    if (this.closed || this.state.denied) return;
    this.place += 1;
    const longest = Math.min(FIRST_PAUSE_MS * 2 ** this.failures, LONGEST_PAUSE_MS);
    const pause = GOING_AWAY.includes(code) && !this.failures ? 0 : longest * (0.5 + Math.random() / 2);
    this.failures += 1;
    this.timer = setTimeout(this.retry, pause);
  }

  #receive(message) {
    this.#expectMessage(3 * (this.welcome?.heartbeat_ms ?? 2000));
    if (message.now_ms) this.clock = { ms: message.now_ms, at: performance.now() };
    if (message.type === "welcome") this.#begin(message);
    if ("live" in message) this.#setHealth(message);
    const subscription = this.subscriptions.get(message.id);
    if (subscription) {
      subscription.onMessage(message);
      // Only now: after an exception above, the message comes again.
      if (message.cursor) subscription.cursor = message.cursor;
    } else if (this.actions.has(message.id)) {
      this.#finish(message);
    }
  }

  #begin(welcome) {
    this.welcome = welcome;
    this.failures = 0;
    const current = this.origins[this.place % this.origins.length];
    this.origins = [...new Set([current, location.origin, ...welcome.also])];
    this.place = 0;
    Object.assign(this.state, { connected: true, isForeign: false, isUnreachable: false });
    this.state.cells = welcome.cells;
    this.state.teacherId = welcome.teacher_id; // empty if the link is the same for all teachers
    for (const id of this.subscriptions.keys()) this.#sendSubscription(id);
    for (const id of this.actions.keys()) this.#sendAction(id);
  }

  #finish(message) {
    const action = this.actions.get(message.id);
    if (message.type === "part") {
      action.csv += message.text;
      return;
    }
    if (message.type === "error" && mayRepeat(action.request) && (TEMPORARY.includes(message.code) || "retry_ms" in message)) {
      setTimeout(() => this.#sendAction(message.id), message.retry_ms ?? 1000);
      return;
    }
    this.actions.delete(message.id);
    if (message.type === "done") action.resolve({ ...message, ...(action.csv && { csv: action.csv }), ...(action.isRepeat && { isRepeat: true }) });
    else action.reject(message);
  }

  #sendSubscription(id) {
    const { request, cursor } = this.subscriptions.get(id);
    const after = cursor ? { after: cursor } : {};
    if (this.state.connected) this.#send({ ...request, ...after, type: "subscribe", id });
  }

  #sendAction(id) {
    const action = this.actions.get(id);
    if (!action || !this.state.connected) return;
    if (action.sentAt && (!mayRepeat(action.request) || Date.now() - action.sentAt > REPEAT_MS)) {
      this.actions.delete(id);
      action.reject({ type: "error", id, code: "UNKNOWN", message: "no answer in time" });
      return;
    }
    action.csv = ""; // all parts come again
    action.isRepeat = action.sentAt > 0;
    action.sentAt ||= Date.now();
    this.#send(action.request);
  }

  #send(message) {
    if (this.socket?.readyState !== WebSocket.OPEN) return;
    const parts = JSON.stringify(message).match(PARTS);
    parts.forEach((text, at) => this.socket.send(parts.length > 1 ? JSON.stringify({ type: "part", text, last: at === parts.length - 1 }) : text));
  }

  #setHealth({ live, writable }) {
    const change = { live, writable };
    if (live) change.liveAt = Date.now();
    if (writable) change.writableAt = Date.now();
    this.#setState(change);
  }

  #setState(change) {
    Object.assign(this.state, change);
    this.onState({ ...this.state });
  }
}

// Returns a new Map with what a subscription has sent: a `snapshot` replaces the known records, a
// `changed` message adds or replaces those in `list`.
export function merge(known, message, list, idOf) {
  const next = new Map(message.type === "snapshot" ? [] : known);
  for (const each of list ?? []) next.set(idOf(each), each);
  return next;
}

// crypto.randomUUID exists only on pages with TLS or from loopback.
function randomId() {
  const bytes = crypto.getRandomValues(new Uint8Array(16));
  return Array.from(bytes, (byte) => byte.toString(16).padStart(2, "0")).join("");
}
