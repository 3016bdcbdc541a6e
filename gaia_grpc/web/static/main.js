// Chooses the page by the address. A page is a module that exports `Page`, a Preact component. It gets
// `parts` of the address, the `socket`, its `state` as a signal, and `go`, which opens an address.
import { render } from "preact";
import { signal } from "@preact/signals";
import { takeToken } from "./access.js";
import { me } from "./board/data.js";
import { cell, cellIn } from "./cell.js";
import { html } from "./html.js";
import { GaiaSocket } from "./socket.js";
import { common as words } from "./words.js";

const PAGES = [
  { address: /^\/class\/([^/]+)(?:\/([^/]+))?$/, module: "./board/page.js", people: "teachers" },
  { address: /^\/$/, module: "./board/home.js", people: "teachers" },
  { address: /^\/cluster(?:\/([^/]+))?$/, module: "./cluster/page.js", people: "operators" },
  { address: /^\/about$/, module: "./about.js", people: "all" },
];

const find = (pathname) => PAGES.find((each) => each.address.test(pathname));
const current = signal(null); // { Page, parts }

async function show() {
  const page = find(location.pathname);
  const parts = page.address.exec(location.pathname).slice(1);
  const { Page } = await import(page.module);
  current.value = { Page, parts: parts.map((part) => part && decodeURIComponent(part)) };
}

// Opens an address of the same people without a reload, so that the socket stays.
function go(address) {
  history.pushState(null, "", address);
  show();
}

addEventListener("popstate", show);
addEventListener("click", (event) => {
  const link = event.target.closest?.("a[href]");
  const isPlain = !event.button && !event.ctrlKey && !event.metaKey && !event.shiftKey && !event.altKey;
  if (!link || !isPlain || link.origin !== location.origin) return;
  if (link.hash && link.pathname === location.pathname) return; // a place on this page
  if (find(link.pathname)?.people !== find(location.pathname).people) return;
  if (cellIn(link.search) !== cell) return; // a new page keeps no id of this cell
  event.preventDefault();
  go(link.pathname + link.search);
});

const needsLink = find(location.pathname).people !== "all";
const token = needsLink ? takeToken(find(location.pathname).people) : "";
const state = signal({ live: false, denied: needsLink && !token, liveAt: Date.now(), writableAt: Date.now() });
const socket = token ? new GaiaSocket(token, follow, cell) : null;

function follow(next) {
  if (next.teacherId) me.value = next.teacherId; // in a secure cluster each teacher has the own link
  state.value = next;
}

function Root() {
  if (state.value.denied) {
    return html`<main class="plain"><h1>${words.noLink}</h1><p>${words.noLinkHelp}</p></main>`;
  }
  if (!current.value) return null;
  const { Page, parts } = current.value;
  return html`<${Page} parts=${parts} socket=${socket} state=${state} go=${go} />`;
}

await show();
render(html`<${Root} />`, document.body);
