// The words of the students' page in German; en.js says how they are meant.

/** @type {typeof import("./en.js").default} */
const words = {
  typeCode: "Gib den Code von der Tafel ein",
  goOn: "Weiter",
  oneMoment: "Einen Moment …",
  backTo: (title) => `Zurück zu ${title}`,
  codeEnded: "Dieser Code ist abgelaufen. Frag deine Lehrkraft nach einem neuen.",
  signedOut: "Du wurdest auf diesem Gerät abgemeldet. Melde dich neu an, um weiterzumachen.",
  openAgain: "Öffne diese Seite noch einmal aus deinem Kurs.",
  stillTrying: "Noch keine Verbindung. Die Seite versucht es weiter.",

  whoAreYou: "Wer bist du?",
  nameMissing: "Dein Name ist vergeben oder fehlt? Sag es deiner Lehrkraft.",
  noNames: "Diese Klasse hat noch keine Namen. Sag es deiner Lehrkraft.",
  taken: "vergeben",
  otherCode: "Anderer Code",
  whoReads:
    "Deine Lehrkräfte lesen, was du abgibst. Sie können es der Klasse zeigen, ohne deinen Namen.",
  pickName: "Wähle deinen Namen",
  iAm: (name) => `Ich bin ${name}`,
  notYou: (name) => `Nicht ${name}?`,
  alsoIn: (title) => `Bist du auch in ${title}?`,
  signedInThere: (name) => `Auf diesem Gerät ist dort jemand mit dem Namen ${name} angemeldet.`,
  thatIsMe: "Ja, das bin ich",
  somebodyElse: "Nein, das ist jemand anderes",
  leaving:
    "Wenn du dich abmeldest, ist der Name wieder frei, und dieses Gerät vergisst deine Arbeit. Was abgegeben wurde, bleibt bei der Lehrkraft. Zum Zurückkommen brauchst du einen Code.",
  signOut: "Abmelden",
  otherClass: "Andere Klasse",

  noQuestions: "Du bist dabei",
  questionsWillCome:
    "Gerade sind keine Fragen offen. Sie erscheinen hier, wenn deine Lehrkraft sie öffnet.",
  offline: "Keine Verbindung. Arbeite weiter: Deine Antworten werden später gesendet.",
  sets: "Offene Fragensets",
  questions: "Fragen",
  question: (number) => `Frage ${number}`,
  yourAnswer: "Deine Antwort",
  handIn: "Abgeben",
  tryAgain: "Neuer Versuch",
  change: "Meine Antwort ändern",
  next: "Nächste Frage",
  nextSet: "Weiter mit:",
  nextHomework: "Zur Hausaufgabe:",
  setDone: "Mit diesen Fragen bist du fertig.",
  allDone: "Du hast alle Fragen beantwortet.",
  tries: (count) => (count === 1 ? "Du hast einen Versuch." : `Du hast ${count} Versuche.`),
  triesLeft: (count) => (count === 1 ? "Noch ein Versuch." : `Noch ${count} Versuche.`),
  outcomes: {
    right: "Richtig",
    wrong: "Nicht richtig",
    handedIn: "Abgegeben",
    sending: "Unterwegs",
  },
  notYet: "Noch nicht",
  hint: "Tipp:",
  keptHere:
    "Deine Antwort ist auf diesem Gerät gespeichert. Lass die Seite offen, damit sie gesendet wird.",
  toQuestion: "Zur Frage",
  marks: {
    ANSWER_STATE_WAITING: "Sie wird gerade geprüft.",
    ANSWER_STATE_OPEN: "Deine Lehrkraft sieht sie sich an.",
    MARKER_TEACHER: "Von deiner Lehrkraft geprüft.",
    MARKER_EMBEDDED: "Von einem Programm geprüft. Es kann sich irren.",
    MARKER_MODEL: "Von einer KI geprüft. Sie kann sich irren.",
  },

  textWaits:
    "Eine Antwort von dir wurde nicht abgegeben. Sie bleibt hier gespeichert, bis du dich neu anmeldest, wenn sich hier vorher niemand anderes anmeldet.",
  earlier:
    "Du hast eine frühere Antwort, die auf diesem Gerät verborgen ist. Bitte deine Lehrkraft, sie zu zeigen.",
  notHandedIn: "Nicht abgegeben.",
  notOpen: "Diese Frage ist nicht mehr offen.",
  onlyHere: "Deine Antwort ist auf diesem Gerät gespeichert. Deine Lehrkraft sieht sie nicht.",
  handInAgain: "Diese Antwort wurde nicht abgegeben. Du kannst sie jetzt abgeben.",
  keepForLater: "Beiseitelegen",
  keptTexts: (count) => `Nicht abgegeben (${count})`,
  discard: "Diese Antwort löschen",

  earlierWork: "Deine früheren Antworten",
  olderSets: (count) =>
    count === 1
      ? "Ein älterer Eintrag wird nicht angezeigt. Frag deine Lehrkraft danach."
      : `${count} ältere Einträge werden nicht angezeigt. Frag deine Lehrkraft danach.`,
  closed: "Diese Fragen sind geschlossen. Rückmeldungen erscheinen hier.",
  noneOpen: "Gerade sind keine Fragen offen.",
  textBelow: "Was du nicht abgegeben hast, ist unten gespeichert.",
  notAnswered: "Keine Antwort.",
  otherTry: (verdict) => `Anderer Versuch (${verdict.toLowerCase()}):`,
  back: "Zurück",
  toOpen: "Zu den offenen Fragen",
  isNew: "Neu",
  marked: (where) => `Rückmeldung ansehen: ${where}`,
  backToWrong: (number) => `Frage ${number} noch einmal versuchen`,

  homework: "Hausaufgabe",
  /** @param {number} count */
  neverMarked: (count) =>
    count === 1 ? "Eine Antwort wurde nicht geprüft." : `${count} Antworten wurden nicht geprüft.`,
  me: "Ich",
  openLink: "Öffne deinen persönlichen Link",
  linkFailed: "Dieser Link funktioniert nicht",
  codeInClass: "Im Unterricht kannst du den Code von der Tafel eingeben.",
  linkSignedOut:
    "Du wurdest auf diesem Gerät abgemeldet. Öffne deinen persönlichen Link noch einmal. Wenn er nicht mehr geht, bitte deine Lehrkraft um einen neuen.",
  leavingLink:
    "Wenn du dich abmeldest, vergisst dieses Gerät deine Arbeit. Was abgegeben wurde, bleibt bei der Lehrkraft. Zum Zurückkommen öffnest du deinen persönlichen Link.",
  /** @param {string} moment */
  homeworkUntil: (moment) => `Hausaufgabe bis ${moment}`,
  /** @param {number} right @param {number} all */
  score: (right, all) => `${right} von ${all} richtig.`,
  /** @param {number} count */
  unmarked: (count) =>
    count === 1
      ? "Eine Antwort ist noch nicht geprüft."
      : `${count} Antworten sind noch nicht geprüft.`,
  rightAnswer: "Richtige Antwort:",
  exampleAnswer: "Eine richtige Antwort:",
  textDeleted: "Deine Antwort wurde gelöscht, denn GAIA bewahrt Antworten nur eine Zeit lang auf.",
  /** @param {string} day */
  answersGo: (day) => `Deine Texte werden ab dem ${day} gelöscht.`,
  /** @param {string} day */
  marksGo: (day) => `Dein Ergebnis wird am ${day} gelöscht.`,
  textHidden:
    "Text, der hier früher getippt wurde, ist verborgen. Bitte deine Lehrkraft, ihn zu zeigen.",

  paused: "Pause",
  lookUp: "Hör deiner Lehrkraft zu. Deine Arbeit ist gespeichert.",
  questionOf: (number, count) => `Frage ${number} von ${count}`,
  paced: "Deine Lehrkraft wählt die Frage.",
  waitForNext: "Warte, bis deine Lehrkraft weitermacht.",
  revealed: "Deine Lehrkraft hat die Antworten gezeigt. Diese Frage ist vorbei.",
  noneLeft: "Es gibt keine weiteren Fragen.",

  needHelp: "Ich brauche Hilfe",
  helpSending: "Deine Bitte um Hilfe ist unterwegs.",
  helpLost: "Deine Bitte um Hilfe ist nicht angekommen. Frag noch einmal, oder melde dich.",
  helpAsked: "Du hast um Hilfe gebeten.",
  helpPrivate: "Das sehen nur deine Lehrkräfte.",

  spellingCounts: "Die Schreibweise zählt, auch groß und klein.",
  asFraction: "Schreib es als Bruch, zum Beispiel 2/3.",
  asDecimal: (example) => `Schreib es als Dezimalzahl, zum Beispiel ${example}.`,
  notANumber: (example) =>
    `Das lässt sich nicht als Zahl lesen. Schreib eine Zahl, zum Beispiel 12 oder ${example}.`,
  unclearNumber: (example) =>
    `Diese Zahl kann man auf zwei Arten lesen. Schreib Tausender wie 16000 und Dezimalzahlen wie ${example}.`,
  otherUnit: (unit) => `Gib deine Antwort in ${unit} an.`,
  noUnit: "Schreib nur die Zahl, ohne Einheit.",
  noTryLost: "Du hast keinen Versuch verloren.",
  refusals: {
    NO_ANSWER: "Keine Verbindung. Prüfe das WLAN oder warte einen Moment.",
    NOT_A_CODE: "Ein Code hat 8 Buchstaben. Schau noch einmal auf die Tafel.",
    NO_SUCH_CODE:
      "Dieser Code geht nicht. Prüfe jeden Buchstaben oder frag deine Lehrkraft nach einem neuen Code.",
    NO_SUCH_LINK: "Prüfe, ob der Link vollständig ist, oder bitte deine Lehrkraft um einen neuen.",
    TOO_MANY_CODES:
      "Es wurden zu viele falsche Codes eingegeben. Scanne den QR-Code oder warte eine Minute.",
    NAME_HELD: "Dieser Name wurde gerade vergeben. Wenn es deiner ist, sag es deiner Lehrkraft.",
    JOIN_CODES_OFF: "Der Beitritt mit Code ist hier ausgeschaltet. Sag es deiner Lehrkraft.",
    NO_DOOR:
      "Der Beitritt mit Code ist hier nicht eingerichtet. Sag es deiner Lehrkraft: Die IT muss dem Webserver ein Token der Rolle „door“ geben.",
    NOT_YOUR_CLASS: "Du stehst nicht auf der Liste dieser Klasse. Sag es deiner Lehrkraft.",
    EMPTY: "Schreib zuerst deine Antwort.",
    NO_CHOICE: "Wähle zuerst eine Antwort.",
    NOT_A_CHOICE: "Die Auswahl hat sich geändert. Wähle noch einmal.",
    SAME: "Diese Antwort hast du schon abgegeben. Ändere sie zuerst.",
    TOO_LONG: "Deine Antwort ist zu lang. Kürze sie auf 2000 Zeichen.",
    INVALID_ARGUMENT: "So lässt sich das nicht senden. Kürze es oder tippe es neu.",
    SET_CLOSED: "Die Antwort kam an, als diese Fragen schon geschlossen waren.",
    SET_PAUSED: "Die Antwort kam während der Pause an.",
    ANSWERS_SHOWN: "Die Antworten wurden schon gezeigt.",
    TOO_LATE: "Du wurdest abgemeldet, bevor die Antwort ankam.",
    NOT_FOUND: "Deine Lehrkraft hat diese Frage entfernt.",
    TOO_MANY_ATTEMPTS: "Für diese Frage hast du keinen Versuch mehr.",
    TOO_MANY_ANSWERS: "Für weitere Antworten ist kein Platz. Sag das deiner Lehrkraft.",
  },
  otherRefusal: (reason) => `Das hat nicht geklappt. Zeig das deiner Lehrkraft: ${reason}`,

  preview: "Eine Vorschau Ihrer offenen Blätter. Nichts wird gesendet oder bewertet.",
  example: "Ein Beispiel dafür, was die Klasse sieht. Nichts wird gesendet.",
  sample: {
    className: "Beispielklasse",
    title: "Formen",
    choice: "Wie viele Seiten hat eine Bienenwabe?",
    choices: ["Fünf", "Sechs", "Acht"],
    number: "Ein Quadrat hat Seiten von 6 cm. Wie groß ist sein Umfang?",
    hint: "Zähle alle vier Seiten zusammen.",
    free: "Wo siehst du im Alltag Sechsecke?",
  },
};

export default words;
