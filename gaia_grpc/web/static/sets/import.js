// Reads questions from a file or from pasted text, and names each line that was left out.
import { html } from "../html.js";
import { sets as words } from "../words.js";
import { useAct } from "./data.js";
import { Dialog, Refusal } from "./frame.js";

const MOST_BYTES = 2 ** 20;

const base64Of = (blob) =>
  new Promise((resolve, reject) => {
    const reader = Object.assign(new FileReader(), { onload: () => resolve(reader.result.replace(/^.*,/, "")), onerror: reject });
    reader.readAsDataURL(blob);
  });

export function Import({ socket, onRead, onClose }) {
  const action = useAct(socket, "");
  const read = async (name, blob) => {
    if (blob.size > MOST_BYTES) return action.refuse({ reason: "FILE_TOO_LARGE" });
    const data = blob.size ? await base64Of(blob).catch(() => "") : "";
    const done = await action.act("read_set", { name, data, words: words.trueFalse });
    if (done) onRead(done);
  };
  const paste = (event) => {
    event.preventDefault();
    read("", new Blob([event.target.elements.pasted.value]));
  };
  return html`<${Dialog} title=${words.import} onClose=${onClose}>
    <form class="fields" onSubmit=${paste}>
      <label><b>${words.file}</b><small>${words.fileHelp}</small>
        <input type="file" onChange=${({ target: { files: [file] } }) => file && read(file.name, file)} /></label>
      <label><b>${words.pasted}</b><textarea name="pasted" rows="6" required spellcheck=${false} placeholder=${words.pastedExample}></textarea></label>
      <${Refusal} refusal=${action.refusal} />
      <p><button class="main" disabled=${action.isBusy}>${words.addQuestions}</button></p>
    </form>
  <//>`;
}

export const Imported = ({ read: { questions, left_out: leftOut, notes } }) => html`<div class="box stack imported" role="status">
  <p><mark>${words.imported(questions.length, leftOut.length)}</mark></p>
  ${leftOut.length + notes.length > 0 && html`<ul tabindex="0">
    ${leftOut.map((each) => html`<li>${words.lineLeftOut(each.line, sentenceOf(each))}</li>`)}
    ${notes.map((each) => html`<li class="soft">${words.lineNote(each.line, sentenceOf(each))}</li>`)}
  </ul>`}
</div>`;

const sentenceOf = ({ code, parameters }) => words.remarks[code].replace(/\{(\w+)\}/g, (_, name) => parameters[name]);
