// A double tap counts once. Its first tap may have put another control under the pointer.
// A control with `data-repeats`, such as "Move down", takes each tap of a series that began on it.

const PAIR_MS = 500;
const PAIR_PX = 24;

export function ignoreSecondTaps() {
  /** @type {PointerEvent | undefined} The press whose click is yet to come. */
  let down;
  let isMouse = true;
  /** The last press that counted. */
  let taken = { x: 0, y: 0, timeStamp: -Infinity };
  /** @type {Element | null} The control of that press, if it repeats. */
  let repeating = null;

  /** The system counts a mouse's clicks, by its user's settings. Safari counts no taps. @param {number} count */
  function isSecond(count) {
    const isSoon = down && down.timeStamp - taken.timeStamp < PAIR_MS;
    if (isMouse) return count === 2 || (count > 2 && isSoon);
    return down && isSoon && Math.hypot(down.x - taken.x, down.y - taken.y) < PAIR_PX;
  }

  /** @param {PointerEvent} event */
  function press(event) {
    [down, isMouse] = [event, event.pointerType === "mouse"];
  }

  /** @param {MouseEvent} event */
  function click(event) {
    if (!event.detail) return; // from a key or a script
    const control = /** @type {Element} */ (event.target).closest("[data-repeats]");
    if (isSecond(event.detail) && !(control && control === repeating)) {
      event.stopImmediatePropagation();
      event.preventDefault();
    } else if (down) [taken, repeating] = [down, control];
    down = undefined; // a label repeats its click on its field
  }

  addEventListener("pointerdown", press, true);
  addEventListener("click", click, true);
}
