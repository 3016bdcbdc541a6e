// A double tap counts once. Its first tap may have put another control under the pointer.

const PAIR_MS = 500;
const PAIR_PX = 24;

export function ignoreSecondTaps() {
  /** @type {PointerEvent | undefined} The press whose click is yet to come. */
  let down;
  let isMouse = true;
  /** The last press that counted. */
  let taken = { x: 0, y: 0, timeStamp: -Infinity };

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
    if (isSecond(event.detail)) {
      event.stopImmediatePropagation();
      event.preventDefault();
    } else if (down) taken = down;
    down = undefined; // a label repeats its click on its field
  }

  addEventListener("pointerdown", press, true);
  addEventListener("click", click, true);
}
