// The apps that have access, and the commands that give and remove it.
import { useEffect, useState } from "preact/hooks";
import { html } from "../html.js";
import { common, cluster as words } from "../words.js";
import { ageOf } from "./data.js";

/**
 * @typedef {{ principalId: string, classroomIds?: string[], allClassrooms?: boolean,
 *   studentId?: string, credentials?: Token[] }} App
 * @typedef {{ expired?: boolean, expireTime?: string }} Token
 * @typedef {{ apps?: App[], is_open?: boolean, has_more?: boolean, message?: string }} Answer
 */

const COMMANDS = "gaia access add NAME --role app --classroom 5b\ngaia access remove NAME";

/** @param {{ socket: import("../socket.js").GaiaSocket }} props */
export function Access({ socket }) {
  const [answer, setAnswer] = useState(/** @type {Answer | null} */ (null));
  const mayRead = !socket.welcome?.only_reads;
  useEffect(() => {
    if (!mayRead) return;
    let isAsking = false;
    const ask = async () => {
      if (isAsking) return;
      isAsking = true;
      setAnswer(await socket.act({ do: "list_apps" }).catch((refusal) => refusal));
      isAsking = false;
    };
    void ask();
    addEventListener("focus", ask); // the operator comes back from a terminal
    return () => removeEventListener("focus", ask);
  }, [mayRead, socket.welcome]);
  return html`<section aria-labelledby="access">
    <h2 id="access">${words.access}</h2>
    <p>${answer?.is_open ? words.accessIsOpen : words.accessHelp}</p>
    <pre>${COMMANDS}</pre>
    ${!mayRead ? html`<p class="soft">${words.accessWithheld}</p>` : answer ? html`<${Holders} ...${answer} />` : html`<p>${common.connecting}</p>`}
  </section>`;
}

/** @param {Answer} answer */
function Holders({ apps, is_open: isOpen, has_more: hasMore, message }) {
  if (!apps) return html`<p role="alert">${message}</p>`;
  if (!apps.length) return isOpen ? null : html`<p>${words.noAccess}</p>`;
  return html`<table>
      <thead><tr><th>${words.app}</th><th>${words.classrooms}</th><th>${words.accessTokens}</th></tr></thead>
      <tbody>${apps.map(
        (app) => html`<tr key=${app.principalId}>
          <th class="text" translate="no">${app.principalId}</th>
          <td class="text">${app.allClassrooms ? words.allTypes : app.classroomIds?.join(", ")}${app.studentId && ` (${app.studentId})`}</td>
          <${Tokens} tokens=${app.credentials ?? []} />
        </tr>`,
      )}</tbody>
    </table>
    ${hasMore && html`<p class="soft">${words.moreApps}</p>`}`;
}

/** @param {{ tokens: Token[] }} props */
function Tokens({ tokens }) {
  // A token may also end while the page is open.
  const expired = tokens.filter((each) => each.expired || ageOf(each.expireTime) > 0).length;
  const valid = tokens.length - expired;
  if (!valid) return html`<td class="bad">${words.noValidToken(expired)}</td>`;
  return html`<td>${expired ? words.validTokens(valid, expired) : valid}</td>`;
}
