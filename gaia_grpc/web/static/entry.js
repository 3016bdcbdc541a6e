// What stands in the place of a page that can't open.
import { useEffect, useState } from "preact/hooks";
import { tokenIn } from "./access.js";
import { html } from "./html.js";
import { ROOT } from "./root.js";
import { common as words } from "./words.js";

export const Plain = ({ title, text }) => html`<main class="plain"><h1>${title}</h1><p>${text}</p></main>`;

// Until the first records have come. `refusal` is the cluster's answer, if it gave one.
export function Waiting({ state, refusal }) {
  const { isForeign, isUnreachable } = state.value;
  if (isForeign) return html`<${Plain} title=${words.refused} text=${words.foreignHelp} />`;
  if (refusal) return html`<${Plain} title=${words.refused} text=${refusal} />`;
  return html`<main class="plain"><p>${words.connecting}</p>${isUnreachable && html`<p>${words.unreachableHelp}</p>`}</main>`;
}

// An app on the home screen has no address bar, so the link can be pasted here too.
export function NoLink({ maySignIn }) {
  const [{ offered: isOffered, lms: hasLms }, setWays] = useState({});
  useEffect(() => {
    if (!maySignIn) return;
    fetch(`${ROOT}/signin/offered`).then((answer) => answer.json()).then(setWays, () => {});
  }, []);
  const open = (event) => {
    event.preventDefault();
    const field = event.target.elements.link;
    const hash = `#${field.value.trim().replace(/^[^#]*#/, "")}`;
    if (tokenIn(hash)) return void (location.hash = hash);
    field.setCustomValidity(words.notALink);
    field.reportValidity();
  };
  return html`<main class="entry"><header><img src="/static/icon.svg" alt="" width="28" height="28" />GAIA</header><div>
    <h1>${isOffered ? words.signIn : hasLms ? words.fromCourse : words.noLink}</h1>
    ${isOffered && html`<p><a class="button main" href="/signin">${words.signInAtSchool}</a></p>`}
    ${hasLms && html`<p>${words.fromCourseHelp}</p>`}
    <p class=${isOffered || hasLms ? "soft" : null}>${isOffered || hasLms ? words.orLink : words.noLinkHelp}</p>
    <form class="do" onSubmit=${open}>
      <input name="link" required aria-label=${words.yourLink} placeholder=${words.yourLink} autocomplete="off"
        onInput=${(event) => event.target.setCustomValidity("")} />
      <button>${words.open}</button>
    </form>
  </div></main>`;
}
