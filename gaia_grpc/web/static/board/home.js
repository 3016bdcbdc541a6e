// / goes to the class that has a lesson now; if there are none or several, it lists them.
import { signal } from "@preact/signals";
import { useEffect } from "preact/hooks";
import { classAddress } from "../cell.js";
import { html } from "../html.js";
import { merge } from "../socket.js";
import { common, home as words } from "../words.js";
import { me } from "./data.js";
import { useElsewhere, withElsewhere } from "./elsewhere.js";
import { WhoAreYou } from "./who.js";

const classes = signal(null); // id -> class, once they are known
const unlisted = signal(new Set()); // classes that have alerts, but no list of teachers and students

export function Page({ socket, state, go }) {
  useElsewhere(socket, state);
  useEffect(
    () =>
      socket.subscribe({ topic: "alerts" }, ({ alerts, event }) => {
        const found = [...(alerts ?? []), ...(event ? [event.alert] : [])].map((each) => each.classroomId);
        unlisted.value = new Set([...unlisted.value, ...found.filter(Boolean)]);
      }),
    [],
  );
  useEffect(() => {
    document.title = words.title;
    classes.value = null;
    return socket.subscribe({ topic: "classrooms", teacher_id: me.value }, (message) => {
      const isFirst = classes.value === null;
      classes.value = merge(classes.value, message, message.classrooms, (each) => each.classroomId);
      if (isFirst && me.value && message.active?.length === 1) go(classAddress(message.active[0]));
    });
  }, [me.value]);

  const here = [...(classes.value?.values() ?? [])];
  const hasClasses = withElsewhere(here).length > 0;
  if (classes.value === null && !hasClasses) return html`<main class="plain"><p>${common.connecting}</p></main>`;
  // Everybody may look at classes that belong to nobody.
  const isFirstStep = !hasClasses && !me.value;
  if (isFirstStep || me.value) {
    for (const id of unlisted.value) if (!classes.value?.has(id)) here.push({ classroomId: id });
  }
  const found = withElsewhere(here);
  if (!found.length) {
    return html`<main class="plain"><h1>${words.title}</h1><p>${words.none}</p><pre>${words.command}</pre></main>`;
  }
  if (!me.value && !isFirstStep) {
    const teacherIds = new Set(found.flatMap((each) => each.teacherIds ?? []));
    return html`<${WhoAreYou} teacherIds=${[...teacherIds].sort()} />`;
  }
  return html`<main class="plain">
    <h1>${words.title}</h1>
    <ul id="classes">
      ${found.map(
        (each) => html`<li key=${classAddress(each.classroomId, each.cell)}>
          <a href=${classAddress(each.classroomId, each.cell)}>${each.label}</a>
        </li>`,
      )}
    </ul>
  </main>`;
}
