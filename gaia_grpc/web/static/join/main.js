// The students' page. `make js` bundles it into ../students.bundle.js.
//
//   main.js      chooses the screen by the address and by what the device remembers
//   device.js    the browser's storage
//   seats.js     the names that the device holds, and whose device it is
//   rename.js    follows a change of her name
//   calls.js     its calls to the web process
//   entry.js     the code and the name, or a personal link
//   desk.js      a student's work: follows it, hands in, asks for help
//   drafts.js    her typed text
//   news.js      the marks that she has not seen
//   place.js     tells where she is
//   work.js      the screen of her work
//   question.js  one question with its mark
//   earlier.js   closed sets, what is new, and text that was not handed in
//   example.js   the work that a teacher's preview shows
//   view.js      templates, signs and words
//   words/       a language a file

import { start } from "../start.js";
import { linkTo } from "./calls.js";
import { Desk, sendAndForget } from "./desk.js";
import { inMemory, inTab, onDevice } from "./device.js";
import { DoubtScreen, Entry, EntryScreen } from "./entry.js";
import { exampleLink } from "./example.js";
import { Unsent } from "./question.js";
import { followRename } from "./rename.js";
import {
  decide,
  forget,
  holderOf,
  inDoubt,
  keep,
  leaving,
  notesOf,
  repair,
  retire,
  seats,
  tidy,
} from "./seats.js";
import { draw, html, show, words, wordsLoaded } from "./view.js";
import { WorkScreen } from "./work.js";

/** @typedef {import("./seats.js").Seat} Seat */

/** @type {Desk | undefined} */
let desk;
/** @type {Entry | undefined} */
let entry;
/** @type {Seat | undefined} The seat whose desk is open. */
let seated;
/** @type {(() => string) | undefined} Says why the last student was signed out. */
let farewell;

function begin() {
  const hash = location.hash.slice(1);
  const given = new URLSearchParams(hash);
  const pass = given.get("gaia_pass");
  if (given.has("gaia_preview") || location.pathname.endsWith("/practice")) {
    if (!given.has("gaia_preview")) cleanAddress(); // an old link has tokens there
    return showExample(given.get("gaia_preview"));
  }
  if (hash) inTab.set("lms", pass ?? undefined);
  if (hash) inTab.set("link", given.get("link") ?? undefined);
  cleanAddress();
  const fromLms = inTab.get("lms");
  if (fromLms) return showCourse(fromLms);
  tidy();
  seeOff();
  const [seat] = seats();
  if (seat && !hash && !inTab.get("taking") && !inTab.get("link")) return sit(seat);
  enter("", given.has("link") ? undefined : hash || undefined);
}

function cleanAddress() {
  history.replaceState(history.state, "", location.pathname);
}

function clear() {
  entry?.close();
  void desk?.close();
  [entry, desk, seated] = [undefined, undefined, undefined];
}

/**
 * @param {string} notice why the student is here
 * @param {string} [scanned] a code from the address
 * @param {string} [heading] for a student who has no board in front of her
 */
function enter(notice, scanned, heading) {
  clear();
  const own = new Entry(notice, arrive, heading);
  entry = own;
  show(() => html`<${EntryScreen} entry=${own} seats=${seats()} sit=${sit} />`);
  void own.begin(scanned);
}

/** @param {Seat} seat @param {Desk["openedBy"]} openedBy */
function arrive(seat, openedBy = "code") {
  seeOff();
  sit(seat, openedBy);
}

/** Sends what the last child has left here if it can, frees her names, and deletes the rest. */
function seeOff() {
  leaving.keys().forEach(async (holder) => {
    if (!leaving.get(holder)) return;
    const link = linkTo(leaving.get(holder));
    await sendAndForget(link);
    if (!(await link.leave()).isPassing) leaving.set(holder, undefined);
  });
}

/** @param {Seat} seat @param {Desk["openedBy"]} [openedBy] */
function sit(seat, openedBy) {
  clear();
  keep(seat);
  const own = new Desk(linkTo(seat.pass), notesOf(seat));
  [desk, seated] = [own, seat];
  own.openedBy = openedBy;
  void followRename(seat);
  const end = () => {
    if (own.isClosed && !own.isLeaving) return;
    farewell = () => signedOut(own, seat);
    const notice = own.isLeaving ? "" : farewell();
    void own.close(true);
    if (own.isLeaving) forget(seat);
    else retire(seat);
    if (desk !== own) return;
    seeOff();
    enter(notice, undefined, seat.isLink ? words.openLink : undefined);
  };
  const leave = async () => (await own.leave()) && end();
  const other = () => {
    inTab.set("scan", undefined);
    enter("");
  };
  show(() => {
    const doubted = inDoubt(seat);
    if (!doubted)
      return html`<${WorkScreen} desk=${own} seat=${seat} leave=${leave} other=${other} />`;
    /** @param {boolean} isHers */
    const answer = (isHers) => {
      decide(seat, doubted, isHers);
      seeOff();
      draw();
    };
    return html`<${DoubtScreen} seat=${seat} other=${doubted} answer=${answer} />`;
  });
  void own.follow().then((reason) => reason && end());
}

/** The next child may read this, so it quotes nothing. @param {Desk} left @param {Seat} seat */
function signedOut(left, seat) {
  const hasText = left.drafts.ids().some((id) => !left.drafts.about(id).isNoted);
  const why = seat.isLink ? words.linkSignedOut : words.signedOut;
  return hasText ? `${why} ${words.textWaits}` : why;
}

/** @param {string} pass */
function showCourse(pass) {
  clear();
  // The holder is the same at the next launch, so the typed text is too.
  const notes = inTab.part("notes").part(holderOf(pass));
  const own = new Desk(linkTo(pass), notes, onDevice.part("seen").part(holderOf(pass)));
  desk = own;
  show(() => html`<${WorkScreen} desk=${own} />`);
  void own.follow().then((reason) => {
    if (!reason) return;
    clear();
    // The next launch may open another tab, which does not have her text.
    const unsent = own.drafts
      .ids()
      .map((id) => html`<${Unsent} desk=${own} id=${id} withQuestion />`);
    show(
      () =>
        html`<header>GAIA</header><main><h1 tabindex="-1">${words.openAgain}</h1>${unsent}</main>`,
    );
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

/** Each scan opens a tab, and a later one may have signed this one's student out. */
function followOtherTabs() {
  if (document.hidden && desk?.link.isBehind?.()) desk.wake();
  if (seated) repair(seated);
  // A sign-out deletes her text only after the hold has ended.
  if (farewell && entry?.notice.endsWith(words.textWaits)) entry.notice = farewell();
  if (!seated || seats().some((seat) => seat.pass === seated?.pass)) return draw();
  inTab.set("scan", undefined);
  if (seated.isLink) enter(words.linkSignedOut, undefined, words.openLink);
  else enter("");
}

void wordsLoaded.then(() => {
  addEventListener("hashchange", begin);
  addEventListener("storage", followOtherTabs);
  start(begin);
});
