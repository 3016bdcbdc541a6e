// Offers once for each class to give the cluster the names that were typed in this browser.
import { inCell } from "../cell.js";
import { html } from "../html.js";
import { explain, useAct } from "../sets/data.js";
import { entryOf, stored } from "../stored.js";
import { sets as words } from "../words.js";
import { classes } from "./data.js";
import { typed } from "./names.js";

/** @import { Classroom, Found, Socket } from "../sets/types.js" */

const asked = stored(inCell("gaia.namesAsked"), []); // classes

/** @param {{ socket: Socket, classroomId: string, found: Found }} props */
export function MoveNames({ socket, classroomId, found }) {
  const action = useAct(socket, classroomId);
  // Another teacher may have named a student for all.
  const ids = (found.join.members ?? [])
    .filter((each) => !each.name && entryOf(typed.value, each.studentId))
    .map((each) => each.studentId);
  if (!ids.length || asked.value.includes(classroomId)) return null;
  const settle = () => (asked.value = [...asked.value, classroomId]);
  const move = async () => {
    if (
      !(await action.act("put_own_class", {
        names: Object.fromEntries(ids.map((id) => [id, typed.value[id]])),
      }))
    )
      return;
    settle();
    // The cluster has a name for one class, and this browser for all.
    const known = /** @type {Map<string, Classroom> | null} */ (classes.value);
    const others = [...(known?.values() ?? [])].filter(
      (each) => !asked.value.includes(each.classroomId),
    );
    /** @param {string} id */
    const isNeeded = (id) =>
      !ids.includes(id) || others.some((each) => each.studentIds?.includes(id));
    typed.value = Object.fromEntries(Object.entries(typed.value).filter(([id]) => isNeeded(id)));
  };
  return html`<aside class="offer do">
    <p>${words.moveNames(ids.length)} ${action.refusal && html`<strong role="alert">${explain(action.refusal)}</strong>`}</p>
    <button disabled=${action.isBusy} onClick=${move}>${words.moveThem}</button>
    <button class="bare" onClick=${settle}>${words.leaveThem}</button>
  </aside>`;
}
