// Chooses the page by the address. A page is a module that exports `Page`, a Preact component. It gets
// `parts` of the address, the `socket`, its `state` as a signal, and `go`, which opens an address.
import { render } from "preact";
import { signal } from "@preact/signals";
import { people, peopleOf, token } from "./access.js";
import { ownerId } from "./board/data.js";
import { cell, cellIn, idIn } from "./cell.js";
import { NoLink, Plain } from "./entry.js";
import { html } from "./html.js";
import { pathOf, ROOT } from "./root.js";
import { GaiaSocket } from "./socket.js";
import { common as words } from "./words.js";

const PAGES = [
  { address: /^\/class\/([^/]+)\/answers(?:\/([^/]+))?\/?$/, module: "./answers/page.js" },
  { address: /^\/class\/([^/]+)(?:\/([^/]+))?\/?$/, module: "./board/page.js" },
  { address: /^\/lesson\/([^/]+)\/(\d{1,15})$/, module: "./term/lesson.js" },
  { address: /^\/term\/([^/]+)\/?$/, module: "./term/weeks.js" },
  { address: /^\/term\/([^/]+)\/([^/]+)\/?$/, module: "./term/student.js" },
  { address: /^\/sets\/([^/]+)\/?$/, module: "./sets/list.js" },
  { address: /^\/sets\/([^/]+)\/([^/]+)(?:\/([^/]+))?\/?$/, module: "./sets/grid.js" },
  { address: /^\/edit\/([^/]+)(?:\/([^/]+))?\/?$/, module: "./sets/editor.js" },
  { address: /^\/projector\/([^/]+)(?:\/([^/]+))?\/?$/, module: "./sets/projector.js" },
  { address: /^\/results\/([^/]+)\/?$/, module: "./sets/results.js" },
  { address: /^\/links\/([^/]+)\/?$/, module: "./sets/links.js" },
  { address: /^\/names(?:\/([^/]+))?$/, module: "./sets/names.js" },
  { address: /^\/$/, module: "./board/home.js" },
  { address: /^\/cluster(?:\/([^/]+))?$/, module: "./cluster/page.js" },
  { address: /^\/cluster\/(tasks)\/([^/]+)$/, module: "./cluster/page.js" },
  { address: /^\/about$/, module: "./about.js" },
];

const find = (pathname) => PAGES.find((each) => each.address.test(pathname));
const current = signal(null); // { Page, parts }

const NoPage = () => html`<${Plain} title=${words.noPage} text=${html`<a href="/">${words.toClasses}</a>`} />`;

async function show() {
  const path = pathOf(location);
  const page = find(path);
  let parts;
  try {
    parts = page.address.exec(path).slice(1).map((part) => part && idIn(part));
  } catch {
    return void (current.value = { Page: NoPage }); // too many segments, or a broken escape
  }
  const { Page } = await import(page.module);
  if (pathOf(location) === path) current.value = { Page, parts }; // a later address may have loaded sooner
}

// Opens an address of the same people without a reload, so that the socket stays.
function go(address, { replace = false } = {}) {
  history[replace ? "replaceState" : "pushState"](null, "", ROOT + address);
  const before = current.value?.Page;
  show().then(() => current.value.Page !== before && scrollTo(0, 0));
}

addEventListener("popstate", show);
addEventListener("click", (event) => {
  const link = event.target.closest?.("a[href]");
  const isPlain = !event.button && !event.ctrlKey && !event.metaKey && !event.shiftKey && !event.altKey;
  if (!link || !isPlain || link.origin !== location.origin) return;
  if (link.hash && link.pathname === location.pathname) return; // a place on this page
  if (!find(pathOf(link)) || peopleOf(pathOf(link)) !== people) return;
  if (cellIn(link.search) !== cell) return; // a new page keeps no id of this cell
  event.preventDefault();
  go(pathOf(link) + link.search);
});

const state = signal({ live: false, denied: people !== "all" && !token, liveAt: Date.now(), writableAt: Date.now() });
const socket = token ? new GaiaSocket(token, follow, cell, ROOT) : null;

function follow(next) {
  ownerId.value = next.teacherId ?? "";
  state.value = next;
}

function Root() {
  if (state.value.denied) return html`<${NoLink} maySignIn=${people === "teachers"} />`;
  if (!current.value) return null;
  const { Page, parts } = current.value;
  return html`<${Page} parts=${parts} socket=${socket} state=${state} go=${go} />`;
}

await show();
render(html`<${Root} />`, document.body);
