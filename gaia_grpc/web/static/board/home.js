// / goes to the class that has a lesson now; if there are none or several, it lists them.
import { signal } from "@preact/signals";
import { useEffect } from "preact/hooks";
import { cell, classAddress, pageAddress } from "../cell.js";
import { Waiting } from "../entry.js";
import { html } from "../html.js";
import { useSubscription } from "../subscription.js";
import { home as words, sets } from "../words.js";
import { active, allowed, classes, followClasses, me, refused } from "./data.js";
import { useElsewhere, withElsewhere } from "./elsewhere.js";
import { WhoAreYou, WhoIAm } from "./who.js";

const unlisted = signal(new Set()); // classes that have alerts, but no list of teachers and students

export function Page({ socket, state, go }) {
  useElsewhere(socket, state);
  useSubscription(
    () =>
      socket.subscribe({ topic: "alerts" }, ({ alerts, event }) => {
        const found = [...(alerts ?? []), ...(event ? [event.alert] : [])].map((each) => each.classroomId);
        unlisted.value = new Set([...unlisted.value, ...found.filter(Boolean)]);
      }),
    [],
  );
  useSubscription(() => {
    document.title = words.title;
    return followClasses(socket);
  }, [me.value]);
  const only = classes.value && me.value && active.value.size === 1 ? [...active.value][0] : "";
  // It replaces this address, or "back" would lead here and on to the class again.
  useEffect(() => void (only && go(classAddress(only), { replace: true })), [only]);

  const here = [...(classes.value?.values() ?? [])];
  const hasClasses = withElsewhere(here).length > 0;
  if (classes.value === null && !hasClasses) return html`<${Waiting} state=${state} refusal=${refused.value} />`;
  // Everybody may look at classes that belong to nobody.
  const isFirstStep = !hasClasses && !me.value;
  if (isFirstStep || me.value) {
    for (const id of unlisted.value) if (!classes.value?.has(id)) here.push({ classroomId: id });
  }
  const found = withElsewhere(here);
  const mayMake = Boolean(allowed.value?.own_classes);
  if (!me.value && !isFirstStep) {
    const teacherIds = new Set(found.flatMap((each) => each.teacherIds ?? []));
    return html`<${WhoAreYou} socket=${socket} teacherIds=${[...teacherIds].sort()} />`;
  }
  return html`<main class="plain">
    <h1>${words.title}</h1>
    ${found.length
      ? html`<ul id="classes" class="cards">
          ${found.map(
            (each) => html`<li key=${classAddress(each.classroomId, each.cell)}>
              <a href=${classAddress(each.classroomId, each.cell)}>${each.label}</a>
              ${each.studentIds && html`<span class="soft">${words.students(each.studentIds.length)}</span>`}
              ${(each.cell === cell ? active.value : each.active).has(each.classroomId) && html`<mark>${words.lessonNow}</mark>`}
            </li>`,
          )}
        </ul>`
      : html`<p>${mayMake ? sets.noClasses : me.value ? words.noneOfYours : words.none}</p>`}
    ${mayMake && html`<p><a class=${found.length ? "button" : "button main"} href=${pageAddress("names")}>+ ${sets.newClass}</a></p>`}
    ${me.value && html`<${WhoIAm} socket=${socket} />`}
  </main>`;
}
