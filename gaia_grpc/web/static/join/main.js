// The students' page. It needs no import map, so that older tablets run it too.
//
//   main.js      chooses the screen by the address and by what the device remembers
//   device.js    what stays on the device: passes and typed text
//   calls.js     its calls to the web process
//   entry.js     the code and the name
//   desk.js      a student's work: follows it, hands in, asks for help
//   work.js      its screen
//   question.js  one question with its mark
//   example.js   the work that a teacher's preview shows
//   view.js      templates, signs and words
//   words/       a language a file

import { linkTo } from "./calls.js";
import { Desk } from "./desk.js";
import { forget, inMemory, inTab, keep, notesOf, seats, tidy } from "./device.js";
import { Entry, EntryScreen } from "./entry.js";
import { exampleLink } from "./example.js";
import { draw, html, show, words } from "./view.js";
import { WorkScreen } from "./work.js";

/** @typedef {import("./device.js").Seat} Seat */

/** @type {Desk | undefined} */
let desk;
/** @type {Entry | undefined} */
let entry;
/** The pass of the seat whose desk is open. */
let seated = "";

function begin() {
  const hash = location.hash.slice(1);
  const given = new URLSearchParams(hash);
  const pass = given.get("gaia_pass");
  if (given.has("gaia_preview") || location.pathname.endsWith("/practice")) {
    if (!given.has("gaia_preview")) cleanAddress(); // an old link has tokens there
    return showExample(given.get("gaia_preview"));
  }
  if (hash) inTab.set("lms", pass ?? undefined);
  cleanAddress();
  const fromLms = inTab.get("lms");
  if (fromLms) return showCourse(fromLms);
  tidy();
  const [seat] = seats();
  if (seat && !hash && !inTab.get("taking")) return sit(seat);
  enter("", hash || undefined);
}

function cleanAddress() {
  history.replaceState(history.state, "", location.pathname);
}

function clear() {
  entry?.close();
  void desk?.close();
  [entry, desk, seated] = [undefined, undefined, ""];
}

/**
 * @param {string} notice why the student is here
 * @param {string} [scanned] a code from the address
 */
function enter(notice, scanned) {
  clear();
  const own = new Entry(notice, arrive);
  entry = own;
  show(() => html`<${EntryScreen} entry=${own} seats=${seats()} sit=${sit} />`);
  void own.begin(scanned);
}

/** Begins the work under a name, and ends what the last child left here. @param {Seat} seat */
function arrive(seat) {
  for (const old of seats()) {
    if (old.pass === seat.pass || (old.week && old.classKey !== seat.classKey)) continue;
    const left = new Desk(linkTo(old.pass), inMemory());
    forget(old);
    void left.leave().finally(() => left.close(true));
  }
  sit(seat);
}

/** @param {Seat} seat */
function sit(seat) {
  clear();
  keep(seat);
  const own = new Desk(linkTo(seat.pass), notesOf(seat));
  [desk, seated] = [own, seat.pass];
  /** @param {string} notice */
  const end = (notice) => {
    void own.close(true);
    forget(seat);
    if (desk === own) enter(notice);
  };
  const leave = async () => (await own.leave()) && end("");
  const other = () => {
    inTab.set("scan", undefined);
    enter("");
  };
  show(() => html`<${WorkScreen} desk=${own} seat=${seat} leave=${leave} other=${other} />`);
  void own.follow().then((reason) => reason && end(own.isLeaving ? "" : signedOut(own)));
}

/** The device forgets all, so an unsent answer is shown one last time. @param {Desk} left */
function signedOut(left) {
  const texts = left.unsent().map((each) => `“${each}”`);
  return [words.signedOut, ...(texts.length ? [words.notArrived, ...texts] : [])].join(" ");
}

/** @param {string} pass */
function showCourse(pass) {
  clear();
  // The holder is the same at the next launch, so the typed text is too.
  const own = new Desk(linkTo(pass), inTab.part(`notes.${pass.split(".")[1]}`));
  desk = own;
  show(() => html`<${WorkScreen} desk=${own} />`);
  void own.follow().then((reason) => {
    if (!reason) return;
    clear();
    show(() => html`<header>GAIA</header><main><h1 tabindex="-1">${words.openAgain}</h1></main>`);
  });
}

/** @param {string | null} ticket */
function showExample(ticket) {
  clear();
  const own = new Desk(exampleLink(ticket), inMemory());
  desk = own;
  show(() => html`<${WorkScreen} desk=${own} isExample />`);
  void own.follow();
}

addEventListener("hashchange", begin);
// Each scan opens a tab, and a later one may have signed this one's student out.
addEventListener("storage", () => {
  if (seated && !seats().some((seat) => seat.pass === seated)) enter("");
  else draw();
});
begin();
