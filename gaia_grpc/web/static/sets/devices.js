// The teacher's word on devices: confirm a student on a new one, or make GAIA forget it.
import { useEffect, useState } from "preact/hooks";
import { nameOf } from "../board/names.js";
import { html, withName } from "../html.js";
import { byName, sets as words } from "../words.js";
import { explain, isCourse, membersOf, useAct } from "./data.js";

/** @import { Action, Found, Member, Socket } from "./types.js" */

/**
 * A tap names the holds that the teacher saw, so it confirms nobody who took a name since.
 * @param {{ socket: Socket, found: Found, classroomId: string, look: string }} props
 */
export function Confirm({ socket, found, classroomId, look }) {
  const action = useAct(socket, classroomId);
  const waiting = membersOf(found)
    .filter((each) => each.waits)
    .sort((a, b) => byName(nameOf(a.studentId), nameOf(b.studentId)));
  if (!waiting.length) return null;
  /** @param {Member[]} members */
  const confirm = (members) => () => action.act("confirm_names", { members });
  return html`<section class=${`confirm ${look}`} aria-label=${words.newDevices(waiting.length)}>
    <p><b><mark>${words.newDevices(waiting.length)}</mark></b> ${words.confirmHelp}
      ${action.refusal && html` <strong role="alert">${explain(action.refusal)}</strong>`}</p>
    <div class="do">
      ${waiting.length > 1 && html`<button class="main" onClick=${confirm(waiting)}>${words.confirmAll}</button>`}
      ${waiting.map((each) => {
        const name = nameOf(each.studentId);
        return html`<button key=${each.studentId} aria-label=${words.confirm(name)} translate="no" onClick=${confirm([each])}>
          <span translate="yes">${withName(waiting.length > 1 ? String : words.confirm, name)}</span>
        </button>`;
      })}
    </div>
  </section>`;
}

/** @typedef {{ found: Found, classroomId: string, action: Action }} Props */

/**
 * GAIA remembers a device also while it holds no name.
 * @param {Props} props
 */
const mayFree = ({ found, classroomId }) =>
  membersOf(found).some((each) => each.hold || (found.join.joinCodes && !isCourse(classroomId)));

/** @param {Props & { member: Member }} props */
export function FreeName(props) {
  const { member, action } = props;
  const [isFreed, setFreed] = useState(false);
  useEffect(() => member.hold && setFreed(false), [member.hold?.startMs]);
  if (isFreed && !member.hold)
    return html`<span class="soft" role="alert">${words.forgotten}</span>`;
  const free = async () =>
    setFreed(Boolean(await action.act("free_names", { student_ids: [member.studentId] })));
  return (
    mayFree(props) &&
    html`<button onClick=${free}>${member.hold ? words.free : words.forget}</button>`
  );
}

/** @param {Props} props */
export function SignAllOut(props) {
  const { act } = props.action;
  const signOut = async () => {
    if (!confirm(words.reallySignOut)) return;
    // With a valid code, each device would offer the names of the class again.
    if (props.found.join.code && !(await act("close_join"))) return;
    await act("free_names", { everybody: true });
  };
  return (
    mayFree(props) && html`<button class="bare" onClick=${signOut}>${words.signAllOut}</button>`
  );
}
