// Finds a task by its id, number or idempotency key, and tasks by their student, their type or the session that holds them.
import { html } from "../html.js";
import { cluster as words } from "../words.js";
import { taskAddress, tasksAddress } from "./addresses.js";
import { sessions, typeNames } from "./data.js";

const NUMBER = /^(t-)?(\d{1,20})$/i;

// A reader may not filter by student, and not every text can be a student's id.
const NO_STUDENT = ["PERMISSION_DENIED", "INVALID_ARGUMENT"];

function findTasks(socket, filter) {
  return new Promise((resolve, reject) => {
    const end = socket.subscribe({ topic: "tasks", ...filter }, ({ code, message, tasks = [] }) => {
      end();
      if (code && !(filter.student_id && NO_STUDENT.includes(code))) reject(new Error(message));
      else resolve(tasks);
    });
  });
}

// Returns the address of the task with this key, or of a list by this key or student; "" if no task has either.
async function findKeyOrStudent(socket, text) {
  const [ofKey, ofStudent] = await Promise.all([{ idempotency_key: text }, { student_id: text }].map((each) => findTasks(socket, each)));
  // An app may use a student's id as the key of a chat, which the student's list then has too.
  if (ofStudent.length) return tasksAddress({ student_id: text });
  return ofKey.length > 1 ? tasksAddress({ key: text }) : ofKey.length ? taskAddress(ofKey[0].taskId) : "";
}

export function Search({ socket, go }) {
  const types = typeNames();
  const known = [...(sessions.value?.values() ?? [])];
  const addressOf = async (text) => {
    if (types.includes(text)) return tasksAddress({ task_type: text });
    const session = known.find((each) => [each.name, each.sessionId].includes(text));
    if (session) return tasksAddress({ claimed_by: session.sessionId });
    // A key or a student may be a number, or a part of a type. It goes first, since the others have a longer form.
    const [, prefix, number] = NUMBER.exec(text) ?? [];
    const ofKey = !prefix && (await findKeyOrStudent(socket, text));
    if (ofKey) return ofKey;
    if (number) return taskAddress(`t-${number.replace(/^0+/, "").padStart(12, "0")}`);
    const alike = types.filter((type) => type.toLowerCase().includes(text.toLowerCase()));
    return alike.length === 1 ? tasksAddress({ task_type: alike[0] }) : "";
  };
  const find = async (event) => {
    event.preventDefault();
    const field = event.target.elements.text;
    try {
      const address = field.value.trim() && (await addressOf(field.value.trim()));
      if (address) return void (field.form.reset(), go(address));
      field.setCustomValidity(words.nothingFound);
    } catch (error) {
      field.setCustomValidity(error.message);
    }
    field.reportValidity();
  };
  return html`<form class="search" role="search" onSubmit=${find}>
    <input name="text" type="search" list="findable" autocomplete="off" autocapitalize="none" enterkeyhint="search"
      aria-label=${words.search} placeholder=${words.search} onInput=${(event) => event.target.setCustomValidity("")} />
    <datalist id="findable">${[...new Set([...types, ...known.map((each) => each.name)])].map((each) => html`<option key=${each} value=${each} />`)}</datalist>
  </form>`;
}
