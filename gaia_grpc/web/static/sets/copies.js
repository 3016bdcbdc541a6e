// Copies of a set in other classes: makes one, and points at those that mark an answer differently.
import { useEffect, useState } from "preact/hooks";
import { classes, followClasses } from "../board/data.js";
import { pageAddress } from "../cell.js";
import { html } from "../html.js";
import { useSubscription } from "../subscription.js";
import { sets as words } from "../words.js";
import { useAct } from "./data.js";
import { Dialog, Refusal } from "./frame.js";

/** @import { BodyProps, Classroom, SetCopy } from "./types.js" */

const MAX_CLASSES = 50; // the web process searches no more

/**
 * Returns the names of the teacher's classes by their ids.
 * @param {BodyProps} props
 */
function useClasses({ socket, classroomId, className }) {
  useSubscription(() => followClasses(socket), []);
  const known = /** @type {Map<string, Classroom> | null} */ (classes.value);
  return new Map([...(known ?? [])].map(([id, each]) => [id, each.name || id])).set(
    classroomId,
    className,
  );
}

/** @param {BodyProps & { onClose: () => void }} props */
export function Copy(props) {
  const { socket, classroomId, setId, go, onClose } = props;
  const action = useAct(socket, classroomId);
  const targets = useClasses(props);
  /** @param {string} id */
  const copy = async (id) => {
    const done = await action.act("copy_set", { set_id: setId, to_classroom_id: id });
    if (done) go(pageAddress("edit", id, done.set.setId));
  };
  return html`<${Dialog} title=${words.copy} onClose=${onClose}>
    <p>${words.copyHelp}</p>
    <p class="do">${[...targets].map(([id, name]) => html`<button key=${id} disabled=${action.isBusy} onClick=${() => copy(id)}>${name}</button>`)}</p>
    <${Refusal} refusal=${action.refusal} />
  <//>`;
}

/**
 * A copy does not follow a correction, so a teacher who corrects a set must hear of it.
 * @param {BodyProps} props
 */
export function StaleCopies(props) {
  const { socket, set, classroomId, setId } = props;
  const action = useAct(socket, classroomId);
  const names = useClasses(props);
  const [copies, setCopies] = useState(/** @type {SetCopy[]} */ ([]));
  const others = [...names.keys()].filter((each) => each !== classroomId);
  useEffect(() => {
    if (!others.length) return;
    const fields = { set_id: setId, classroom_ids: others.slice(0, MAX_CLASSES) };
    let isWanted = true;
    void action
      .act("find_copies", fields)
      .then((done) => isWanted && setCopies(done?.copies ?? []));
    return () => {
      isWanted = false;
    };
  }, [set?.version, others.join("\n")]);
  return (
    copies.length > 0 &&
    html`<div class="box stack" role="status">
      <p><mark>${words.copiesDiffer}</mark></p>
      <p class="do">${copies.map((each) => html`<a key=${each.set_id} class="button" href=${pageAddress("edit", each.classroom_id, each.set_id)}><bdi>${names.get(each.classroom_id)}</bdi></a>`)}</p>
    </div>`
  );
}
