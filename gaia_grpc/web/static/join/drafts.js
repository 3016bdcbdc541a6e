// Typed text that the cluster does not have. It stays until it is handed in, or its writer deletes it.

/**
 * @typedef {import("./desk.js").Question} Question
 * @typedef {object} About
 * @property {string} [asked] The question's text, since the teacher may take the question away.
 * @property {string} [reason] Why it was refused.
 * @property {boolean} [isCopy] It is an answer that she has opened, and not changed.
 * @property {boolean} [isNoted] She has been told that it was not handed in.
 */

/** @param {(string | undefined)[]} texts */
const joined = (...texts) => [...new Set(texts.filter(Boolean))].join(" … ");

export class Drafts {
  /** @param {import("./device.js").Shelf} notes */
  constructor(notes) {
    this.texts = notes.part("draft");
    this.abouts = notes.part("about");
    this.hidden = notes.part("hidden");
  }

  /** Puts the text of an earlier hold away: the teacher may have told GAIA to forget this device. */
  hide() {
    for (const id of this.texts.keys()) {
      const text = joined(this.hidden.get(id)?.text, this.get(id));
      const about = this.about(id);
      if (about.reason === "SET_PAUSED") about.reason = "TOO_LATE"; // or it would be sent unseen
      if (this.has(id)) this.hidden.set(id, { text, about });
      this.remove(id);
    }
  }

  /** Brings it back, before what she has typed since. */
  unhide() {
    for (const id of this.hidden.keys()) {
      const kept = this.hidden.get(id);
      if (!kept) continue;
      this.texts.set(id, joined(kept.text, this.has(id) ? this.get(id) : ""));
      this.abouts.set(id, kept.about);
      this.hidden.set(id, undefined);
    }
  }

  /** @param {string} id @returns {string | undefined} */
  get(id) {
    return this.texts.get(id);
  }

  /** @param {string} id @returns {About} */
  about(id) {
    return this.abouts.get(id) ?? {};
  }

  /** Returns whether a question has text that would be lost. @param {string} id */
  has(id) {
    return Boolean(this.get(id)?.trim()) && !this.about(id).isCopy;
  }

  hasHidden() {
    return this.hidden.keys().some((id) => this.hidden.get(id));
  }

  hasAny() {
    return this.hasHidden() || this.ids().length > 0;
  }

  ids() {
    return this.texts.keys().filter((id) => this.has(id));
  }

  /** @param {Question} question @param {string} text */
  set(question, text) {
    this.texts.set(question.questionId, text);
    this.abouts.set(question.questionId, { asked: question.text, isCopy: isIn(question, text) });
  }

  /** @param {string} id @param {About} change */
  note(id, change) {
    if (this.get(id) !== undefined) this.abouts.set(id, { ...this.about(id), ...change });
  }

  /** @param {string} id */
  remove(id) {
    this.texts.set(id, undefined);
    this.abouts.set(id, undefined);
  }

  /** Removes those that have arrived, though the response was lost. @param {Question[]} questions */
  compare(questions) {
    for (const question of questions.filter((each) => this.has(each.questionId))) {
      const id = question.questionId;
      if (isIn(question, this.get(id) ?? "")) this.remove(id);
      else this.note(id, { asked: question.text });
    }
  }
}

/** Returns whether a text is one of the student's answers. @param {Question} question @param {string} text */
export const isIn = ({ answers = [] }, text) =>
  answers.some((each) => each.text.trim() === text.trim());
