// The words of the students' page in Spanish; en.js says how they are meant.

/** @type {typeof import("./en.js").default} */
const words = {
  typeCode: "Escribe el código de la pizarra",
  goOn: "Continuar",
  oneMoment: "Un momento…",
  backTo: (title) => `Volver a ${title}`,
  codeEnded: "Este código ha caducado. Pide otro a tu profe.",
  signedOut: "Se ha cerrado tu sesión en este dispositivo. Para seguir, vuelve a entrar.",
  openAgain: "Abre esta página de nuevo desde tu curso.",
  stillTrying: "Aún no hay conexión. La página lo sigue intentando.",

  whoAreYou: "¿Quién eres?",
  nameMissing: "¿Tu nombre está ocupado o no aparece? Díselo a tu profe.",
  noNames: "Esta clase aún no tiene nombres. Díselo a tu profe.",
  taken: "ocupado",
  otherCode: "Otro código",
  whoReads: "Tus profes leen lo que entregas. Pueden mostrarlo a la clase, sin tu nombre.",
  pickName: "Elige tu nombre",
  iAm: (name) => `Soy ${name}`,
  notYou: (name) => `¿No eres ${name}?`,
  alsoIn: (title) => `¿También estás en ${title}?`,
  signedInThere: (name) =>
    `Alguien que se llama ${name} ha entrado en esa clase en este dispositivo.`,
  thatIsMe: "Sí, soy yo",
  somebodyElse: "No, es otra persona",
  leaving:
    "Si sales, el nombre queda libre y este dispositivo olvida tu trabajo. Lo entregado se queda con tu profe. Para volver necesitas un código.",
  signOut: "Salir",
  otherClass: "Otra clase",

  noQuestions: "Ya estás dentro",
  questionsWillCome: "Ahora no hay preguntas abiertas. Aparecerán aquí cuando tu profe las abra.",
  offline: "Sin conexión. Sigue trabajando: tus respuestas se enviarán después.",
  sets: "Series de preguntas abiertas",
  questions: "Preguntas",
  question: (number) => `Pregunta ${number}`,
  yourAnswer: "Tu respuesta",
  handIn: "Entregar",
  tryAgain: "Reintentar",
  change: "Cambiar mi respuesta",
  next: "Siguiente pregunta",
  nextSet: "Continuar con:",
  nextHomework: "Ir a los deberes:",
  setDone: "Has terminado estas preguntas.",
  allDone: "Has respondido a todas las preguntas.",
  tries: (count) => (count === 1 ? "Tienes un intento." : `Tienes ${count} intentos.`),
  triesLeft: (count) => (count === 1 ? "Te queda un intento." : `Te quedan ${count} intentos.`),
  outcomes: {
    right: "Correcto",
    wrong: "No es correcto",
    handedIn: "Entregada",
    sending: "En camino",
  },
  notYet: "Todavía no",
  hint: "Pista:",
  keptHere:
    "Tu respuesta está guardada en este dispositivo. Deja la página abierta para que se envíe.",
  toQuestion: "Ir a la pregunta",
  marks: {
    ANSWER_STATE_WAITING: "Se está corrigiendo.",
    ANSWER_STATE_OPEN: "Tu profe la revisará.",
    MARKER_TEACHER: "Corregida por tu profe.",
    MARKER_EMBEDDED: "Corregida por un programa, que puede equivocarse.",
    MARKER_MODEL: "Corregida por una IA, que puede equivocarse.",
  },

  textWaits:
    "Tienes una respuesta sin entregar. Se guarda aquí hasta que vuelvas a entrar, salvo que otra persona entre antes aquí.",
  earlier:
    "Tienes una respuesta anterior, oculta en este dispositivo. Pide a tu profe que la muestre.",
  notHandedIn: "Sin entregar.",
  notOpen: "Esta pregunta ya no está abierta.",
  onlyHere: "Tu respuesta está guardada en este dispositivo. Tu profe no la ve.",
  handInAgain: "Esta respuesta no se entregó. Puedes entregarla ahora.",
  keepForLater: "Dejar a un lado",
  keptTexts: (count) => `Sin entregar (${count})`,
  discard: "Borrar esta respuesta",

  earlierWork: "Tu trabajo anterior",
  olderSets: (count) =>
    count === 1
      ? "Hay un trabajo más antiguo que no aparece. Pregunta a tu profe."
      : `Hay ${count} trabajos más antiguos que no aparecen. Pregunta a tu profe.`,
  closed: "Estas preguntas están cerradas. Las correcciones aparecen aquí.",
  noneOpen: "Ahora no hay preguntas abiertas.",
  textBelow: "Lo que no entregaste está guardado abajo.",
  notAnswered: "Sin respuesta.",
  otherTry: (verdict) => `Otro intento (${verdict.toLowerCase()}):`,
  back: "Volver",
  toOpen: "A las preguntas abiertas",
  isNew: "Nuevo",
  marked: (where) => `Ver la corrección: ${where}`,
  backToWrong: (number) => `Reintentar la pregunta ${number}`,

  homework: "Deberes",
  /** @param {number} count */
  neverMarked: (count) =>
    count === 1
      ? "Una respuesta quedó sin corregir."
      : `${count} respuestas quedaron sin corregir.`,
  me: "Yo",
  openLink: "Abre tu enlace personal",
  linkFailed: "Este enlace no funciona",
  codeInClass: "En clase puedes escribir el código de la pizarra.",
  linkSignedOut:
    "Se ha cerrado tu sesión en este dispositivo. Para seguir, abre otra vez tu enlace personal. Si ya no funciona, pide uno nuevo a tu profe.",
  leavingLink:
    "Si sales, este dispositivo olvida tu trabajo. Lo entregado se queda con tu profe. Para volver, abre tu enlace personal.",
  /** @param {string} moment */
  homeworkUntil: (moment) => `Deberes hasta el ${moment}`,
  /** @param {number} right @param {number} all */
  score: (right, all) => `Aciertos: ${right} de ${all}.`,
  /** @param {number} count */
  unmarked: (count) =>
    count === 1 ? "Queda una respuesta por corregir." : `Quedan ${count} respuestas por corregir.`,
  rightAnswer: "Respuesta correcta:",
  exampleAnswer: "Una respuesta correcta:",
  textDeleted: "Tu respuesta se ha borrado, porque GAIA solo guarda las respuestas un tiempo.",
  /** @param {string} day */
  answersGo: (day) => `Tus textos se borrarán a partir del ${day}.`,
  /** @param {string} day */
  marksGo: (day) => `Tu resultado se borrará el ${day}.`,
  textHidden: "Hay texto escrito aquí antes que está oculto. Pide a tu profe que lo muestre.",

  paused: "En pausa",
  lookUp: "Escucha a tu profe. Tu trabajo está guardado.",
  questionOf: (number, count) => `Pregunta ${number} de ${count}`,
  paced: "Tu profe elige la pregunta.",
  waitForNext: "Espera a que tu profe continúe.",
  revealed: "Tu profe ha mostrado las respuestas. Esta pregunta ha terminado.",
  noneLeft: "No hay más preguntas.",

  needHelp: "Necesito ayuda",
  helpSending: "Tu petición de ayuda está en camino.",
  helpLost: "Tu petición de ayuda no ha llegado. Pídela otra vez o levanta la mano.",
  helpAsked: "Has pedido ayuda.",
  helpPrivate: "Solo lo ven tus profes.",

  spellingCounts: "La ortografía cuenta, también las mayúsculas.",
  asFraction: "Escríbelo como fracción, por ejemplo 2/3.",
  asDecimal: (example) => `Escríbelo como número decimal, por ejemplo ${example}.`,
  notANumber: (example) =>
    `Eso no se puede leer como un número. Escribe un solo número, como 12 o ${example}.`,
  unclearNumber: (example) =>
    `Ese número se puede leer de dos maneras. Escribe los miles como 16000 y los decimales como ${example}.`,
  otherUnit: (unit) => `Da tu respuesta en ${unit}.`,
  noUnit: "Escribe solo el número, sin unidad.",
  noTryLost: "No has perdido ningún intento.",
  refusals: {
    NO_ANSWER: "Sin conexión. Revisa el wifi o espera un momento.",
    NOT_A_CODE: "Un código tiene 8 letras. Mira otra vez la pizarra.",
    NO_SUCH_CODE: "Ese código no funciona. Revisa cada letra o pide otro código a tu profe.",
    NO_SUCH_LINK: "Comprueba que el enlace esté completo o pide uno nuevo a tu profe.",
    TOO_MANY_CODES:
      "Se han escrito demasiados códigos incorrectos. Escanea el código QR o espera un minuto.",
    NAME_HELD: "Alguien acaba de elegir este nombre. Si es el tuyo, díselo a tu profe.",
    JOIN_CODES_OFF: "Aquí no se puede entrar con un código. Díselo a tu profe.",
    NO_DOOR:
      "La entrada con código no está configurada. Díselo a tu profe: el equipo técnico debe dar al servidor web un token con el rol «door».",
    NOT_YOUR_CLASS: "No estás en la lista de esta clase. Díselo a tu profe.",
    EMPTY: "Escribe primero tu respuesta.",
    NO_CHOICE: "Elige primero una respuesta.",
    NOT_A_CHOICE: "Las opciones han cambiado. Elige de nuevo.",
    SAME: "Ya has entregado esta respuesta. Cámbiala primero.",
    TOO_LONG: "Tu respuesta es demasiado larga. Acórtala a 2000 caracteres.",
    INVALID_ARGUMENT: "Así no se puede enviar. Acórtalo o escríbelo de nuevo.",
    SET_CLOSED: "Llegó cuando estas preguntas ya estaban cerradas.",
    SET_PAUSED: "Llegó durante la pausa.",
    ANSWERS_SHOWN: "Llegó después de mostrarse las respuestas.",
    TOO_LATE: "Tu sesión se cerró antes de que llegara.",
    NOT_FOUND: "Tu profe ha quitado esta pregunta.",
    TOO_MANY_ATTEMPTS: "No te quedan intentos para esta pregunta.",
    TOO_MANY_ANSWERS: "No hay espacio para más respuestas. Díselo a tu profe.",
  },
  otherRefusal: (reason) => `No ha funcionado. Enséñale esto a tu profe: ${reason}`,

  preview: "Vista previa de tus actividades abiertas. No se envía ni se corrige nada.",
  example: "Un ejemplo de lo que ve la clase. No se envía nada.",
  sample: {
    className: "Clase de ejemplo",
    title: "Figuras",
    choice: "¿Cuántos lados tiene un hexágono?",
    choices: ["Cinco", "Seis", "Ocho"],
    number: "Un cuadrado tiene lados de 6 cm. ¿Cuánto mide su perímetro?",
    hint: "Suma los cuatro lados.",
    free: "¿Dónde ves hexágonos en la vida diaria?",
  },
};

export default words;
