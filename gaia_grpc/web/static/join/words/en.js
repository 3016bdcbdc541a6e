// The words of the students' page. Children read them: short sentences that say what to do.

const words = {
  typeCode: "Type the code from the board",
  goOn: "Go on",
  oneMoment: "One moment …",
  /** @param {string} title */
  backTo: (title) => `Back to ${title}`,
  codeEnded: "This code has ended. Ask your teacher for a new one.",
  signedOut: "You were signed out on this device. To go on, join again.",
  openAgain: "Open this page again from your course.",
  stillTrying: "No connection yet. This page keeps trying.",

  whoAreYou: "Who are you?",
  nameMissing: "Is your name taken or missing? Tell your teacher.",
  noNames: "This class has no names yet. Tell your teacher.",
  taken: "taken",
  otherCode: "Other code",
  whoReads:
    "Your teachers read what you hand in. They may show it to the class, without your name.",
  pickName: "Pick your name",
  /** @param {string} name */
  iAm: (name) => `I am ${name}`,
  /** @param {string} name */
  notYou: (name) => `Not ${name}?`,
  /** @param {string} title */
  alsoIn: (title) => `Are you also in ${title}?`,
  /** @param {string} name */
  signedInThere: (name) => `Somebody called ${name} is signed in to that class on this device.`,
  thatIsMe: "Yes, that is me",
  somebodyElse: "No, that is somebody else",
  leaving:
    "If you sign out, the name is free again, and this device forgets your work. What was handed in stays with the teacher. To come back you need a code.",
  signOut: "Sign out",
  otherClass: "Other class",

  noQuestions: "You are in",
  questionsWillCome: "No questions are open now. They appear here when your teacher opens them.",
  offline: "No connection. Keep working: your answers are sent later.",
  sets: "Open sets of questions",
  questions: "Questions",
  /** @param {number} number */
  question: (number) => `Question ${number}`,
  yourAnswer: "Your answer",
  handIn: "Hand in",
  tryAgain: "Try again",
  change: "Change my answer",
  next: "Next question",
  nextSet: "Go on with:",
  nextHomework: "Go to your homework:",
  setDone: "You have finished this set.",
  allDone: "You have answered all questions.",
  /** @param {number} count */
  tries: (count) => (count === 1 ? "You have one try." : `You have ${count} tries.`),
  /** @param {number} count */
  triesLeft: (count) => (count === 1 ? "One try left." : `${count} tries left.`),
  outcomes: { right: "Right", wrong: "Not right", handedIn: "Handed in", sending: "On its way" },
  notYet: "Not yet",
  hint: "Hint:",
  keptHere: "Your answer is saved on this device. Keep this page open, so that it can be sent.",
  toQuestion: "Go to the question",
  marks: {
    ANSWER_STATE_WAITING: "It is being marked.",
    ANSWER_STATE_OPEN: "Your teacher will look at it.",
    MARKER_TEACHER: "Marked by your teacher.",
    MARKER_EMBEDDED: "Marked by a program, which can be wrong.",
    MARKER_MODEL: "Marked by an AI, which can be wrong.",
  },

  textWaits:
    "One of your answers was not handed in. It is saved here until you join again, unless somebody else joins here first.",
  earlier:
    "You have an earlier answer, which is hidden on this device. Ask your teacher to show it.",
  notHandedIn: "Not handed in.",
  notOpen: "This question is no longer open.",
  onlyHere: "Your answer is saved on this device. Your teacher can’t see it.",
  handInAgain: "This answer was not handed in. You can hand it in now.",
  keepForLater: "Put it aside",
  /** @param {number} count */
  keptTexts: (count) => `Not handed in (${count})`,
  discard: "Delete this answer",

  earlierWork: "Your earlier work",
  /** @param {number} count */
  olderSets: (count) =>
    count === 1
      ? "One older set is not listed. Ask your teacher about it."
      : `${count} older sets are not listed. Ask your teacher about them.`,
  closed: "These questions are closed. Your marks appear here.",
  noneOpen: "No questions are open now.",
  textBelow: "What you did not hand in is saved below.",
  notAnswered: "No answer.",
  /** @param {string} verdict */
  otherTry: (verdict) => `Another try (${verdict.toLowerCase()}):`,
  back: "Back",
  toOpen: "To the open questions",
  isNew: "New",
  /** @param {string} where */
  marked: (where) => `See your mark: ${where}`,
  /** @param {number} number */
  backToWrong: (number) => `Try question ${number} again`,

  homework: "Homework",
  /** @param {number} count */
  neverMarked: (count) =>
    count === 1 ? "One answer got no mark." : `${count} answers got no mark.`,
  me: "Me",
  openLink: "Open your personal link",
  linkFailed: "This link does not work",
  codeInClass: "In class, you can type the code from the board.",
  linkSignedOut:
    "You were signed out on this device. To go on, open your personal link again. If it no longer works, ask your teacher for a new one.",
  leavingLink:
    "If you sign out, this device forgets your work. What was handed in stays with the teacher. To come back, open your personal link.",
  /** @param {string} moment */
  homeworkUntil: (moment) => `Homework until ${moment}`,
  /** @param {number} right @param {number} all */
  score: (right, all) => `${right} of ${all} right.`,
  /** @param {number} count */
  unmarked: (count) =>
    count === 1 ? "One answer is not marked yet." : `${count} answers are not marked yet.`,
  rightAnswer: "Right answer:",
  exampleAnswer: "A right answer:",
  textDeleted: "Your answer was deleted, because GAIA keeps answers only for some time.",
  /** @param {string} day */
  answersGo: (day) => `Your texts will be deleted on or after ${day}.`,
  /** @param {string} day */
  marksGo: (day) => `Your marks will be deleted on ${day}.`,
  textHidden: "Text that was typed here earlier is hidden. Ask your teacher to show it.",

  paused: "Paused",
  lookUp: "Listen to your teacher. Your work is saved.",
  /** @param {number} number @param {number} count */
  questionOf: (number, count) => `Question ${number} of ${count}`,
  paced: "Your teacher picks the question.",
  waitForNext: "Wait for your teacher to go on.",
  revealed: "Your teacher has shown the answers, so this question is over.",
  noneLeft: "There are no more questions.",

  needHelp: "I need help",
  helpSending: "Your request for help is on its way.",
  helpLost: "Your request for help did not arrive. Ask again, or raise your hand.",
  helpAsked: "You asked for help.",
  helpPrivate: "Only your teachers see this.",

  spellingCounts: "Spelling counts, and so do capitals.",
  asFraction: "Write it as a fraction, like 2/3.",
  /** @param {string} example */
  asDecimal: (example) => `Write it as a decimal number, like ${example}.`,
  /** @param {string} example */
  notANumber: (example) =>
    `That can’t be read as a number. Write one number, like 12 or ${example}.`,
  /** @param {string} example */
  unclearNumber: (example) =>
    `That number can be read in two ways. Write thousands like 16000, and decimals like ${example}.`,
  /** @param {string} unit */
  otherUnit: (unit) => `Give your answer in ${unit}.`,
  noUnit: "Write only the number, without a unit.",
  noTryLost: "You have not lost a try.",
  refusals: {
    NO_ANSWER: "No connection. Check the Wi-Fi, or wait a moment.",
    NOT_A_CODE: "A code has 8 letters. Look at the board again.",
    NO_SUCH_CODE: "That code does not work. Check each letter, or ask your teacher for a new code.",
    NO_SUCH_LINK: "Check that the link is complete, or ask your teacher for a new one.",
    TOO_MANY_CODES: "Too many wrong codes were typed. Scan the QR code, or wait a minute.",
    NAME_HELD: "This name has just been taken. If it is yours, tell your teacher.",
    JOIN_CODES_OFF: "Joining by a code is turned off here. Tell your teacher.",
    NO_DOOR:
      "Joining by a code is not set up here. Tell your teacher: the school’s IT must give the web server a door’s token.",
    NOT_YOUR_CLASS: "You are not on the list of this class. Tell your teacher.",
    EMPTY: "Write your answer first.",
    NO_CHOICE: "Pick an answer first.",
    NOT_A_CHOICE: "The choices have changed. Pick again.",
    SAME: "You have handed in this answer already. Change it first.",
    TOO_LONG: "Your answer is too long. Shorten it to 2,000 characters.",
    INVALID_ARGUMENT: "This can’t be sent as it is. Make it shorter, or type it again.",
    SET_CLOSED: "It arrived after these questions were closed.",
    SET_PAUSED: "It arrived during the pause.",
    ANSWERS_SHOWN: "It arrived after the answers were shown.",
    TOO_LATE: "You were signed out before it arrived.",
    NOT_FOUND: "Your teacher has taken this question away.",
    TOO_MANY_ATTEMPTS: "You have no try left for this question.",
    TOO_MANY_ANSWERS: "There is no room for more answers. Tell your teacher.",
  },
  /** @param {string} reason */
  otherRefusal: (reason) => `That did not work. Show this to your teacher: ${reason}`,

  preview: "A preview of your open sets. Nothing is sent or marked.",
  example: "An example of what students see. Nothing is sent.",
  sample: {
    className: "Example class",
    title: "Shapes",
    choice: "How many sides does a hexagon have?",
    choices: ["Five", "Six", "Eight"],
    number: "A square has sides of 6 cm. How long is its perimeter?",
    hint: "Add up all four sides.",
    free: "Where do you see hexagons in everyday life?",
  },
};

export default words;
