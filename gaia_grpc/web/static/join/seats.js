// The names that this device holds, or has held. It is one child's: another name ends all of hers.
// A like name in another class may be another child's, so it opens only if she says that it is hers.
// Only the typed text of a personal link stays, since siblings share devices. Nothing but that link opens it.
//
// The page keeps two classes unless the names show that these are two students. If the first is a
// 7-day hold or a personal link with exactly the same name, it asks once. A code always asks for the
// name. Signing out, or picking another name, sends the pending answers, frees the names in all
// classes, and forgets the work.

import { onDevice } from "./device.js";
import { Drafts } from "./drafts.js";

/**
 * @typedef {object} Seat A name in one class.
 * @property {string} pass After its end it still shows that this is her device.
 * @property {string} name
 * @property {string} [child] Stands for her whole name, if that is more than a given name.
 * @property {string} [nameVersion] Changes when the teacher renames her.
 * @property {string} title The class.
 * @property {string} classKey Stands for the class, and is not its id.
 * @property {boolean} week Whether it outlasts the lesson.
 * @property {boolean} [isLink] It comes from a personal link.
 * @property {boolean} [isParked] Only its notes are left, and its pass has only its holder.
 * @property {number} endMs
 * @property {boolean} [isOver] The hold has ended early.
 * @property {boolean} [needsCode] She has gone on to another class's lesson, or a code asks who is there.
 * @property {string} [owner] The same for the names that a child has called hers; else its holder.
 * @property {string} [askedOf] The holder who is yet to say whether it is hers.
 * @property {string} [notes] The name of its notes, if they are from an earlier hold.
 */

const KEPT_MS = 30 * 86_400_000;
/** The cluster may prolong a hold by this much, also while the device sleeps. It reports the end. */
const OVERTIME_MS = 4 * 3_600_000;
const allNotes = onDevice.part("notes");
/** Passes whose hold and unsent answers must still be ended, also after a reload. */
export const leaving = onDevice.part("leaving");

/** Returns what stands for a student in a class. @param {string} pass */
export const holderOf = (pass) => pass.split(".")[1] ?? "";
/** @param {Seat} seat */
const notesName = (seat) => seat.notes ?? seat.pass.slice(-16);
/** Returns the place for a student's typed text. @param {Seat} seat */
export const notesOf = (seat) => allNotes.part(notesName(seat));
/** @param {Seat} seat */
export const isHeld = (seat) => !seat.isOver && seat.endMs + OVERTIME_MS > Date.now();

/** Returns all names, the one that was used last first. @returns {Seat[]} */
function all() {
  const found = onDevice.get("seats");
  return Array.isArray(found) ? found.filter((each) => each?.endMs + KEPT_MS > Date.now()) : [];
}

/** Returns the names that open without a code. */
export const seats = () => all().filter((each) => isHeld(each) && !each.needsCode);

/** @param {string} classKey */
export const seatIn = (classKey) =>
  all().find((each) => each.classKey === classKey && !each.isParked);

/** @param {Seat} seat */
const ownerOf = (seat) => seat.owner ?? holderOf(seat.pass);

/**
 * In two classes a child has two ids, and may be "Anna" and "Anna Be.". This decides only what is deleted.
 * @param {Seat} one
 * @param {Seat} other
 */
function mayBeOneChild(one, other) {
  if (one.classKey === other.classKey) return holderOf(one.pass) === holderOf(other.pass);
  if (ownerOf(one) === ownerOf(other)) return true;
  if (one.child && other.child) return one.child === other.child;
  const [short, long] = [one, other].map((each) => `${each.name.toLowerCase()} `).sort();
  return Boolean(short && long?.startsWith(short));
}

/** Makes the device that of a child who has picked her name. Returns her seat. @param {Seat} picked */
export function settle(picked) {
  const known = all().filter((each) => holderOf(each.pass) === holderOf(picked.pass));
  const own = known.find((each) => picked.isLink && each.isParked);
  const child = { ...picked, owner: known.find((each) => !each.isParked)?.owner };
  sendAway((each) => !mayBeOneChild(each, child));
  const earlier = own ?? seatIn(picked.classKey);
  const seat = {
    ...child,
    needsCode: false,
    askedOf: undefined,
    notes: notesName(earlier ?? picked),
  };
  const others = all().filter((each) =>
    each.isParked ? each.pass !== own?.pass : each.classKey !== seat.classKey,
  );
  save([seat, ...others.map((each) => beside(seat, each))]);
  if (earlier && earlier.pass !== seat.pass) new Drafts(notesOf(seat)).hide();
  for (const name of ["reading", "helpMs"]) notesOf(seat).set(name, undefined);
  return seat;
}

/** Returns a name in another class as it stays after `seat` was picked. @param {Seat} seat @param {Seat} other */
function beside(seat, other) {
  const couldOpen = other.week && (!other.needsCode || Boolean(other.askedOf));
  if (ownerOf(other) === ownerOf(seat))
    return { ...other, needsCode: !couldOpen, askedOf: undefined };
  // Homework has no code, so she could not get back to it without the question.
  const isAsked = couldOpen && (other.child ?? other.name) === (seat.child ?? seat.name);
  return { ...other, needsCode: true, askedOf: isAsked ? holderOf(seat.pass) : undefined };
}

/** Returns a name in another class that may be hers. @param {Seat} seat */
export const inDoubt = (seat) =>
  all().find((each) => each.askedOf === holderOf(seat.pass) && isHeld(each));

/** Takes her word on such a name. @param {Seat} seat @param {Seat} other @param {boolean} isHers */
export function decide(seat, other, isHers) {
  /** @param {Seat} each */
  const isMeant = (each) => ownerOf(each) === ownerOf(other);
  if (!isHers) return sendAway(isMeant);
  const owner = ownerOf(seat);
  save(all().map((each) => (isMeant(each) ? beside(seat, { ...each, owner }) : each)));
}

/** @param {Seat} seat */
export function keep(seat) {
  save([{ ...seat, needsCode: false }, ...all().filter((each) => each.pass !== seat.pass)]);
}

/** Keeps a reload and other tabs from opening a seat until its name is picked. @param {Seat} seat */
export function suspend(seat) {
  save(all().map((each) => (each.pass === seat.pass ? { ...each, needsCode: true } : each)));
}

/** Returns whether a device has text from a student's earlier hold. @param {Seat} [seat] */
export const hasUnsentText = (seat) => Boolean(seat && new Drafts(notesOf(seat)).hasAny());

/** Notes the end of a hold. Its pass and its notes stay for the next one. @param {Seat} seat */
export function retire(seat) {
  save(all().map((each) => (each.pass === seat.pass ? { ...each, isOver: true } : each)));
}

/**
 * A longer stay ends the hold of her older tab. That tab may note the end before it hears of the new
 * seat, and so overwrite it. The tab that has the new seat then stores it again.
 * @param {Seat} seat
 */
export function repair(seat) {
  const old = seatIn(seat.classKey);
  if (old?.isOver && old.pass !== seat.pass && mayBeOneChild(old, seat) && old.endMs < seat.endMs)
    save([seat, ...all().filter((each) => each.pass !== old.pass)]);
}

/** Removes a child who has signed out, in all her classes. @param {Seat} seat */
export function forget(seat) {
  save(all().filter((each) => each.pass !== seat.pass));
  drop((each) => mayBeOneChild(each, seat));
}

/** Ends the names of another child. @param {(seat: Seat) => boolean} isOthers */
function sendAway(isOthers) {
  /** @param {Seat} each */
  const goes = (each) => !each.isParked && isOthers(each);
  const parked = all().filter((each) => goes(each) && each.isLink && hasUnsentText(each));
  drop(goes, parked.map(park));
}

/** @param {Seat} seat @returns {Seat} */
function park(seat) {
  const pass = `.${holderOf(seat.pass)}.`;
  return { ...seat, pass, notes: notesName(seat), endMs: Date.now(), isOver: true, isParked: true };
}

/** @param {(seat: Seat) => boolean} goes @param {Seat[]} added */
function drop(goes, added = []) {
  for (const each of all().filter(goes))
    if (!each.isParked) leaving.set(holderOf(each.pass), each.pass);
  save([...all().filter((each) => !goes(each)), ...added]);
}

/** @param {Seat[]} kept */
function save(kept) {
  onDevice.set("seats", kept.length > 0 ? kept : undefined);
  allNotes.clear(kept.map(notesOf));
}

/** Removes the names that ended long ago. 0.12 stored like names as one child's, without asking. */
export function tidy() {
  const [last, ...others] = seats();
  if (!last) return save(all());
  const unasked = others.filter((each) => ownerOf(each) !== ownerOf(last)).map(({ pass }) => pass);
  save(all().map((each) => (unasked.includes(each.pass) ? beside(last, each) : each)));
}
