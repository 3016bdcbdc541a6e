// Reads questions from a file or from pasted text, and names each line that was left out.
import { html } from "../html.js";
import { sets as words } from "../words.js";
import { useAct } from "./data.js";
import { Dialog, Refusal } from "./frame.js";

/** @import { FieldEvent, FormEvent, Remark, Socket, Table } from "./types.js" */

const MOST_BYTES = 2 ** 20;

/**
 * @param {Blob} blob
 * @returns {Promise<string>}
 */
const base64Of = (blob) =>
  new Promise((resolve, reject) => {
    /** @type {FileReader} */
    const reader = Object.assign(new FileReader(), {
      onload: () => resolve(/** @type {string} */ (reader.result).replace(/^.*,/, "")),
      onerror: reject,
    });
    reader.readAsDataURL(blob);
  });

/** @param {{ socket: Socket, onRead: (read: Table) => void, onClose: () => void }} props */
export function Import({ socket, onRead, onClose }) {
  const action = useAct(socket, "");
  /**
   * @param {string} name
   * @param {Blob} blob
   */
  const read = async (name, blob) => {
    if (blob.size > MOST_BYTES) return action.refuse({ reason: "FILE_TOO_LARGE" });
    const data = blob.size ? await base64Of(blob).catch(() => "") : "";
    const done = await action.act("read_set", { name, data, words: words.trueFalse });
    if (done) onRead(done);
  };
  /** @param {FormEvent<{ pasted: HTMLTextAreaElement }>} event */
  const paste = (event) => {
    event.preventDefault();
    void read("", new Blob([event.target.elements.pasted.value]));
  };
  /** @param {FieldEvent} event */
  const pick = (event) => {
    const file = event.target.files?.[0];
    if (file) void read(file.name, file);
  };
  return html`<${Dialog} title=${words.import} onClose=${onClose}>
    <form class="fields" onSubmit=${paste}>
      <label><b>${words.file}</b><small>${words.fileHelp}</small>
        <input type="file" onChange=${pick} /></label>
      <label><b>${words.pasted}</b><textarea name="pasted" rows="6" required spellcheck=${false} placeholder=${words.pastedExample}></textarea></label>
      <${Refusal} refusal=${action.refusal} />
      <p><button class="main" disabled=${action.isBusy}>${words.addQuestions}</button></p>
    </form>
  <//>`;
}

/** @param {{ read: Table }} props */
export const Imported = ({
  read: { questions, left_out: leftOut, notes },
}) => html`<div class="box stack imported" role="status">
  <p><mark>${words.imported(questions.length, leftOut.length)}</mark></p>
  ${
    leftOut.length + notes.length > 0 &&
    html`<ul tabindex="0">
    ${leftOut.map((each) => html`<li>${words.lineLeftOut(each.line, sentenceOf(each))}</li>`)}
    ${notes.map((each) => html`<li class="soft">${words.lineNote(each.line, sentenceOf(each))}</li>`)}
  </ul>`
  }
</div>`;

/** @param {Remark} remark */
const sentenceOf = ({ code, parameters }) =>
  /** @type {string} */ (words.remarks[code]).replace(/\{(\w+)\}/g, (_, name) =>
    String(parameters[name]),
  );
