// All words of the pages. Functions put in names, numbers and times. For another language, write a
// file with the same names, and import that one instead in ../words.js.

export const LANGUAGE = "en";

const number = new Intl.NumberFormat(LANGUAGE, { maximumFractionDigits: 0 });
const plural = (count, one, many) => `${number.format(count)} ${count === 1 ? one : many}`;
const minutes = (ms) => Math.max(1, Math.round(ms / 60000));
const SHORT = 3; // so many names stand in a line

const list = (names) =>
  names.length > SHORT
    ? `${names.slice(0, SHORT).join(", ")} and ${names.length - SHORT} more`
    : names.join(", ");

export const common = {
  live: "Live",
  connecting: "Connecting…",
  close: "Close",
  noLink: "This page needs its link",
  noLinkHelp: "Open the link that you were given, or that gaia up has printed. The browser keeps it. If it has ended, ask for a new one.",
  about: "About these pages",
  aboutText: [
    "GAIA counts what apps report: answers, hints and pauses. From that it estimates who may need help in the next 5 minutes.",
    "It misses some students and names others who need nothing. It does not know how a student feels, or what happens away from the screen. A quiet student may be thinking.",
    "Names, seats and “away today” stay in this browser. The server knows only the ids that your school has chosen.",
  ],
};

export const home = {
  title: "Your classes",
  none: "There are no classes yet. This command makes one:",
  command: "gaia classrooms put 5b --teachers kim --students student-17,student-18",
  whoAreYou: "Who are you?",
  whoHelp: "The other teachers of a class see with whom you are.",
  otherId: "Another teacher id",
  go: "Continue",
};

export const board = {
  classes: "Your classes",
  lostTab: (name) => `${name} (not live)`,
  schoolLeft: "This school is no longer served here.",
  schoolLeftHelp: "You see the class as it was. Choose its new tab above, or ask for the new link.",
  mayNeedHelp: "may need help:",
  title: (count, name) => (count ? `(${count}) ${name}` : name),
  next: "Who next",
  go: "I’ll go",
  later: "Later",
  noNeed: "No need",
  more: "More",

  // Lines below the first name, and on the seats.
  urgency: {
    now: (forMs, row) => `May need help now.${place(row, forMs)}`,
    asked: (forMs, row) => `Asked for help.${place(row, forMs)}`,
    soon: (forMs, row) => `May need help soon.${place(row, forMs)}`,
    look: (forMs, row) => `Worth a look when you pass.${place(row, forMs)}`,
  },
  askedAgo: (ms) => `Asked for help ${plural(minutes(ms), "minute", "minutes")} ago`,
  look: "Worth a look when you pass",
  seat: {
    now: (ms) => ["now", `, ${minutes(ms)} min`],
    asked: (ms) => ["asked", `, ${minutes(ms)} min`],
    soon: (ms) => ["soon", `, ${minutes(ms)} min`],
    look: () => ["when you pass", ""],
    with: (ms, who) => [who ? `${who} is there` : "you are there", ""],
    quiet: (ms) => ["quiet", ` ${minutes(ms)} min`],
    gone: (ms) => ["no signal", ` ${minutes(ms)} min`],
    seen: (ms) => ["helped", ms < 60000 ? " just now" : ` ${minutes(ms)} min ago`],
    later: (ms) => ["later", `, in ${minutes(-ms)} min`],
    away: () => ["away", ""],
    work: () => ["", ""],
  },
  answers: (right, wrong) => `, ${right} right and ${wrong} wrong answers in 5 minutes`,

  // Reasons. They say what happened, and never what a student is like.
  wrongOf: (wrong, all) => `${wrong} of ${all} answers wrong`,
  inARow: (count) => `${count} of them in a row`,
  usually: (wrong, all) => `Usually ${wrong} of ${all}.`,
  noRightFor: (ms) => `no right answer for ${plural(minutes(ms), "minute", "minutes")}`,
  hints: (count) => plural(count, "hint", "hints"),
  errors: (count) => plural(count, "wrong answer", "wrong answers") + " within a minute",
  corrections: (count) => plural(count, "correction", "corrections") + " within a minute",
  pause: (seconds) => `a pause of ${plural(seconds, "second", "seconds")}`,
  fall: "fewer right answers than a minute ago",
  other: "works differently than usual",

  // The class as a whole.
  theClass: "The class",
  together: (count, all, since) => `${count} of ${all} at the same time, since ${since}.`,
  oneForAll: "Perhaps one explanation for all?",
  tellAll: "I’ll tell all",
  oneByOne: "One by one",
  silent: (count, all, since) =>
    count === all
      ? `Nothing from anyone since ${since}: a break, or the network.`
      : `${count} students lost the signal at ${since}, probably the network.`,

  // Nobody on the list.
  calm: "Nobody stands out",
  allAtWork: (count) => `All ${count} are at work.`,
  someAtWork: (count, all) => `${count} of ${all} are at work.`,
  notVisited: (names) => `Nobody has noted a visit to ${list(names)} for a week.`,
  noStart: "Nobody has started",
  noStartHelp: "The first answer appears here within a second.",
  noStudents: "This class has no students yet",
  noStudentsHelp: "They appear as soon as an app reports something. This command names them before:",
  command: (id) => `gaia classrooms put ${id} --teachers kim --students student-17,student-18`,

  quiet: "Quiet",
  gone: "No signal",
  notSeen: "No visit for a week",
  quietFor: (names) => list(names.map(([name, ms]) => `${name} ${minutes(ms)} min`)),
  goneSince: (names) => list(names.map(([name, since]) => `${name} since ${since}`)),
  names: list,

  room: (count, all) => `${count} of ${all} at work`,
  roomThen: (all, time) => `${all} in the room, as of ${time}`,
  strip: "Last 5 minutes: right answers up, wrong ones down",

  // A visit.
  youAreWith: (name) => `You are with ${name}`,
  whatDidYouDo: "What did you do?",
  kinds: {
    guidance: "Explained",
    encouragement: "Encouraged",
    help: "Helped out",
    technical_help: "Fixed device",
    feedback: "Gave feedback",
    reassign: "Other task",
    referral: "Called someone in",
  },
  noHelpNeeded: "No help needed",
  notGoing: "I’m not going",
  without: { later: "Later: again in 5 minutes", no_need: "Taken off the list" },
  noted: (name, time) => `Noted for ${name}, ${time}.`,
  undo: "Undo",
  addNote: "Add a note",
  note: "Note",
  send: "Send",
  taken: (who) => `${who} is there`,
  failed: (what) => `That was not saved: ${what}`,

  // One student.
  back: (count) => (count ? `Who next: ${count} more` : "Who next"),
  since: (ms) => `for ${plural(minutes(ms), "minute", "minutes")}`,
  atWork: "At work.",
  last5: "Last 5 minutes",
  now: "now",
  usualFor: (name) => `usual for ${name}`,
  wrongAnswers: "Wrong answers",
  ofAll: (wrong, all) => `${wrong} of ${all}`,
  sinceRight: "Since the last right one",
  hintsTaken: "Hints taken",
  duration: (ms) => {
    const seconds = Math.round(ms / 1000);
    return seconds < 60 ? `${seconds} s` : `${Math.floor(seconds / 60)} min ${seconds % 60} s`;
  },
  overFive: "over 5 min",
  chance: (stuck) =>
    `Of 10 students in this situation, ${stuck || "fewer than 1"} would still be stuck in 5 minutes`,
  chanceHelp: (usual, name) =>
    `Usually it is ${usual ? `${usual} in 10` : "fewer than 1 in 10"}. This is an estimate from answers. How ${name} feels, GAIA can’t know.`,
  lesson: "The last hour",
  lessonLabel: (right, wrong) => `${right} right and ${wrong} wrong answers in the last hour`,
  helpSoFar: "Help so far",
  visit: (kind, who) => (who ? `${kind} (${who})` : kind),
  beforeAfter: (before, after) =>
    `${before.wrong} of ${before.all} wrong, ` +
    (after ? `then ${after.wrong} of ${after.all}` : "what came after is not known yet"),
  awayToday: "Away today",
  backAgain: "Is here",

  // Trouble.
  notLive: (time) => `Not live since ${time}.`,
  notLiveHelp: "You see the class as it was then. What you tap is kept, and sent as soon as GAIA answers.",
  cantSave: "GAIA can’t save at the moment.",
  cantSaveHelp: "What you tap is kept, and sent as soon as it can.",

  // The cover.
  cover: "Cover",
  show: "Show the board",
  mine: "Only I see this screen: show the board",
  sum: (count) => `${plural(count, "right answer", "right answers")} together in the last hour`,

  // The dialog behind "More".
  namesTitle: "Names",
  namesHelp: "One student a line: id, name. The names stay in this browser.",
  namesExample: "student-17, Ben",
  save: "Save",
  roomTitle: "Room",
  arrange: "Move seats",
  arrangeHelp: "Choose a seat, then its new place. Or drag it.",
  done: "Done",
  turn: "Turn the room",
  namesOnly: "Names only",
  free: "free place",
  me: (id) => `You are ${id}.`,
  change: "Change",
  keysTitle: "Keys",
  keysOn: "Use single keys",
  keys: [
    ["Arrows", "move in the room"],
    ["Enter", "open a student"],
    ["Esc", "go back"],
    ["G", "I’ll go"],
    ["L", "later"],
    ["1 to 6", "what you did"],
    ["/", "find a name"],
    ["P", "cover the page"],
    ["?", "this list"],
  ],
  find: "Find a name",
};

function place(row, forMs) {
  const since = `for ${plural(minutes(forMs), "minute", "minutes")}`;
  return row ? ` Row ${row}, ${since}.` : ` ${since[0].toUpperCase()}${since.slice(1)}.`;
}

const seconds = (ms) => Math.round(ms / 1000);
const span = (ms) =>
  seconds(ms) < 120 ? `${seconds(ms)} s` : ms < 7200000 ? `${minutes(ms)} min` : `${Math.round(ms / 3600000)} h`;
const size = (bytes) =>
  bytes >= 1e9 ? `${(bytes / 1e9).toFixed(bytes < 1e10 ? 1 : 0)} GB` : `${number.format(Math.ceil(bytes / 1e6))} MB`;
const short = (ms) => (ms < 10 ? `${ms.toFixed(1)} ms` : ms < 10000 ? `${number.format(ms)} ms` : `${seconds(ms)} s`);
const and = (names) => [names.slice(0, -1).join(", "), names.at(-1)].filter(Boolean).join(" and ");

export const cluster = {
  title: "Cluster",
  pages: { "": "Overview", apps: "Apps", tasks: "Tasks", sessions: "Sessions", settings: "Settings" },
  notLive: (time) => `Not connected since ${time}. You see the cluster as it was then.`,
  logTime: (time) => `log ${time}`,
  count: (count) => number.format(count),
  age: span,
  ms: short,

  // The verdict: `bad` stands in red, `rest` follows it.
  nobody: {
    bad: "No peer answers",
    rest: "",
    text: "Nothing can be saved or read. Look at the machines first, then start the peers. They lose nothing.",
    command: "gaia serve --node-id n1 …   # on each machine, as before",
  },
  noMajority: (gone, all, needed) => ({
    bad: `${and(gone)} ${gone.length > 1 ? "are" : "is"} gone`,
    rest: ", nothing can be saved",
    text: `${all - gone.length} of ${all} peers answer, and ${needed} are needed. Nothing is lost. Start one of them again.`,
    command: `gaia serve --node-id ${gone[0]} …   # on its machine, as before`,
  }),
  noLeader: {
    bad: "No peer leads",
    rest: ", nothing can be saved",
    text: "The peers choose a leader within a second. If this stays, they can’t reach each other: check the network between them.",
  },
  otherData: (name) => ({
    bad: `${name} holds other data`,
    rest: "",
    text: "The others agree with each other. Stop this peer, keep a copy of its directory, and replace it.",
    command: `gaia peers remove ${name}   # then start it with an empty directory`,
  }),
  gone: (names, isLast) => ({
    bad: `${and(names)} ${names.length > 1 ? "are" : "is"} gone`,
    rest: ", work goes on",
    text: `The others save everything.${isLast ? " If one more stops, nothing can be saved until it is back." : ""}`,
    command: `gaia serve --node-id ${names[0]} …   # start it again on its machine`,
  }),
  fullDisk: (name, free) => ({
    bad: `The disk of ${name} is nearly full`,
    rest: "",
    text: `${size(Number(free ?? 0))} are free. Without space the peer saves nothing. Make room on its machine.`,
  }),
  well: (count, leader) => ({
    rest: "All is running",
    text: count > 1 ? `${count} of ${count} peers answer, ${leader} leads.` : "One peer answers. Three would go on if one fails.",
  }),
  cutOff: (names, isAll) => ({
    bad: `${and(names)} can’t save`,
    rest: isAll ? ", nothing can be saved" : ", work goes on",
    text: "Replicas save through the NATS servers. Look at those, and at the network between. The log of a replica says what it misses.",
  }),
  replicasDiffer: {
    bad: "The replicas hold different data",
    rest: "",
    text: "The stream may be damaged. Keep the replicas running, since they hold the data. Make a backup, and restore it into a new stream.",
  },
  replicasWell: (count) => ({
    rest: "All is running",
    text: count > 1 ? `${count} of ${count} replicas answer, and each saves.` : "One replica answers. Two would go on if one fails.",
  }),
  toLookAt: "To look at:",
  failedTasks: (count) => plural(count, "failed task", "failed tasks"),
  lateSessions: (count) => plural(count, "session", "sessions") + " not heard",

  hour: "The last hour",
  lastMinutes: (ms) => `The last ${minutes(ms)} minutes`,
  leader: "Leader",
  reign: (name, ms) => (ms < 60000 ? name : `${name}, ${span(ms)}`),
  events: "Events",
  metrics: "Metrics a second",
  answerTime: "Answer time",
  waitingTasks: "Tasks waiting",
  most: (count) => `most ${number.format(count)}`,
  slow: (ms) => `1 in 100: ${short(ms)}`,
  lane: (name, now, most) => `${name}: now ${now}, ${most}`,
  happened: {
    leader: ({ node_id: name, former, gap_ms: gap }) => `${name} leads instead of ${former}. No answer took longer than ${short(gap)}.`,
    lost: ({ node_id: name }) => `${name} does not answer any more.`,
    back: ({ node_id: name }) => `${name} is back.`,
  },

  apps: "Apps",
  appsHelp: (since) => `Batches of metrics and xAPI statements that reached this web process since ${since}. Other web processes count their own, and apps that use gRPC are not here.`,
  noApps: "Nothing has arrived yet. Check the address in the app, and whether a firewall or the browser blocks it.",
  app: "App",
  unknownApp: "(unknown)",
  counted: "Counted",
  refused: "Not counted",
  last: "Last",
  ago: (ms) => `${span(ms)} ago`,
  howMany: "Number",
  outcome: "Outcome",
  allOutcomes: "What arrived, and why not",
  // Reason -> what it means, and what to do. Other reasons are shown as they are.
  outcomes: {
    counted: ["counted"],
    duplicate: ["sent again", "They were counted the first time."],
    no_answer: ["no answer", "Statements that are neither an answer nor a hint, and totals of answers."],
    not_graded: ["not graded", "Answers without success or score, such as essays."],
    no_student: ["without a student", "The actor is a group, or has no identifier that GAIA can take as an id."],
    too_old: ["too old", "The timestamp is more than 55 minutes ago. Check the sender’s queue, clock and time zone."],
    invalid: ["broken", "Statements without a verb, or with a timestamp that is no time."],
    no_statements: ["without statements", "The body of the request is no xAPI in JSON. The answer to it says more."],
    not_your_class: ["not on a roster", "No roster of the app’s classrooms has the student’s id, or several have and the app names none. Compare the ids with gaia classrooms show."],
    not_your_pass: ["for another student", "The batch names a student, classroom or app that its pass does not."],
    pass_expired: ["with an ended pass", "The page must get a new one from its backend."],
    pass_invalid: ["with an invalid pass", "It was changed, or comes from a web process with another secret file."],
    pass_limit: ["too often", "One student’s pages call too often. They may send again."],
    unauthenticated: ["without a valid token", "The token or pass is missing or unknown."],
    credential_expired: ["with an ended token", "Give the app a new token."],
    credential_revoked: ["with an unknown token", "It is mistyped, or was revoked."],
    role: ["with a token of another role", "Give the app a token of the role app."],
    too_large: ["too large", "Let the app send less at once."],
    too_slow: ["too slow", "The request did not arrive in time. The device’s network may be poor."],
    bad_json: ["not JSON", "The body of the request can’t be read. The answer to it says where."],
    bad_message: ["with wrong fields", "A field is unknown or has the wrong type. The answer to the request names it."],
    content_type: ["of another type", "The request needs the header Content-Type: application/json."],
    invalid_argument: ["invalid", "A field breaks a rule. The answer to the request names it."],
    rate_limited: ["too fast", "The app has reached a limit of the settings access.*. It may send again."],
    feature_level: ["before the upgrade", "The cluster takes statements once every peer is upgraded."],
  },

  tasks: "Tasks",
  noTasks: "Nobody has added a task yet.",
  type: "Type",
  waiting: "Waiting",
  longest: "Oldest",
  inWork: "In work",
  later: "Later",
  done: "Done",
  failed: "Failed",
  seeWhy: "See why",
  close: "Close",
  noError: "No reason given",
  tryAgain: (count) => `Try ${number.format(count)} again`,
  trying: "Trying…",
  tried: (count) => `${plural(count, "task is", "tasks are")} in the queue again.`,

  peers: "Peers",
  peer: "Peer",
  role: "Role",
  behind: "Entries behind",
  data: "Data",
  leads: "leads",
  saves: "replica",
  savesNothing: "replica, can’t save",
  follows: "follows",
  learns: "catches up",
  isGone: "gone",
  identical: "identical",
  differs: "differs",
  resources: ({ dataBytes = 0, freeDiskBytes = 0, memoryBytes = 0, writeMs = 0 }) =>
    `${size(dataBytes)} data, ${size(freeDiskBytes)} free, ${size(memoryBytes)} memory, writes take ${short(writeMs)}`,
  tryFailover: "Try a failover",
  leadsNow: (name) => `${name} leads now.`,

  sessions: "AI sessions",
  noSessions: "No AI worker has registered yet.",
  session: "Session",
  speciality: "For",
  provider: "Provider",
  load: "Load",
  heard: "Heard",
  ofMost: (count, most) => `${count} of ${most}`,
  sessionFailed: "failed",
  sessionLate: "late",
  allSessions: (count) => `All ${count} sessions`,

  task: "Task",
  state: "State",
  allTypes: "All",
  states: {
    failed: "Failed", pending: "Waiting", scheduled: "Later", claimed: "In work",
    blocked: "Waits for others", completed: "Done", cancelled: "Cancelled",
  },
  tries: "Retries",
  changed: "Changed",
  lastError: "Last error",
  tryOne: "Try again",
  noneLikeThis: "There is none.",
  firstOf: (count) => `These are the first ${count}. Choose a type to see others.`,

  settings: "Settings",
  settingsHelp: "All peers share these. Changes apply at once, without a restart:",
  settingsCommand: "gaia settings set task.claim_timeout=5m",
  setting: "Setting",
  value: "Value",
  meaning: "Meaning",
  usually: (value) => `(default ${value})`,
};
