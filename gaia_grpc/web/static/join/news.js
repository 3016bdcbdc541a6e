// Which marks this device has not shown yet. An exact mark comes with its answer, so it is news only
// after a correction of the question.

/**
 * @typedef {import("./desk.js").Question} Question
 * @typedef {import("./desk.js").WorkSet} WorkSet
 */

const UNSEEN = 0;

/** @param {Question} question */
function markedMs({ answers = [] }) {
  const late = answers.filter(
    ({ mark, markedAgain }) => mark?.verdict && (mark.marker !== "MARKER_EXACT" || markedAgain),
  );
  return Math.max(0, ...late.map(({ mark }) => Number(mark?.markMs ?? 0)));
}

export class News {
  /** @param {import("./device.js").Shelf} shelf */
  constructor(shelf) {
    this.shelf = shelf;
    /** @type {Set<string>} Questions that stay "new" while they are on the screen. */
    this.shown = new Set();
  }

  /** Returns the time of the mark that was shown, by question. @param {string} setId @returns {Record<string, number>} */
  seen(setId) {
    return this.shelf.get(setId) ?? {};
  }

  /** @param {WorkSet} set @param {Question} question */
  isUnseen({ setId }, question) {
    return markedMs(question) > (this.seen(setId)[question.questionId] ?? UNSEEN);
  }

  /** @param {import("./desk.js").ClosedSet} set */
  isInClosed(set) {
    const [times, newest] = [Object.values(this.seen(set.setId)), Number(set.markedMs ?? 0)];
    return newest > 0 && (times.includes(UNSEEN) || newest > Math.max(0, ...times));
  }

  /** @param {WorkSet[]} sets @param {Question[]} onScreen */
  see(sets, onScreen) {
    this.shown = new Set(
      onScreen.map((each) => each.questionId).filter((id) => this.shown.has(id)),
    );
    for (const set of sets) {
      /** @type {Record<string, number>} */
      const seen = {};
      for (const each of set.questions?.filter(markedMs) ?? []) {
        const [isUnseen, isShown] = [this.isUnseen(set, each), onScreen.includes(each)];
        if (isUnseen && isShown) this.shown.add(each.questionId);
        seen[each.questionId] = isUnseen && !isShown ? UNSEEN : markedMs(each);
      }
      this.shelf.set(set.setId, Object.keys(seen).length ? seen : undefined);
    }
  }

  /** @param {{ setId: string }[]} sets */
  keepOnly(sets) {
    for (const id of this.shelf.keys())
      if (!sets.some((each) => each.setId === id)) this.shelf.set(id, undefined);
  }
}
