// Keeps the keyboard's focus when the control that has it is removed, hidden or disabled.
//
// The focus then rests on the nearest part of the page that is left, and returns if the control does.
// It never moves on to another control, since a second press of the key would use that one.

const RESTING = "data-resting";
const FIELD = "textarea, input:not([type]), input[type=text]";

/** @type {HTMLElement[]} The element that last had the focus, and those around it from the inside out. */
let trail = [];
/** @type {HTMLElement[]} The last trail outside a dialog, which begins at the button that opened it. */
let outside = [];
/** @type {Element | null} */
let resting = null;
let isSubmitted = false;

/** @param {Element} element */
const isUsable = (element) =>
  !element.closest("[inert]") &&
  !element.matches(":disabled") &&
  element.getClientRects().length > 0;

/** Whether no control has the focus. */
export const isFocusFree = () =>
  document.activeElement === document.body || document.activeElement === resting;

/** A `ref` for the heading of what replaces a pressed button. @param {HTMLElement | null} element */
export const takeFocus = (element) => isFocusFree() && element?.focus({ preventScroll: true });

/** @param {HTMLElement} element */
function remember(element) {
  const dialog = element.closest("dialog");
  [trail, resting, isSubmitted] = [[], null, false];
  /** @type {HTMLElement | null} */
  let each = element;
  for (; each && each !== (dialog ?? document.body).parentElement; each = each.parentElement)
    trail.push(each);
  if (dialog) trail.push(...(outside.length ? outside : [document.body]));
  else outside = trail;
}

/** @param {HTMLElement} element */
function rest(element) {
  if (element === document.activeElement) return;
  if (element.tabIndex < 0 && !element.hasAttribute("tabindex")) {
    element.tabIndex = -1;
    element.setAttribute(RESTING, "");
  }
  resting = element;
  // Only the outcome of the user's own form is worth a move of the page.
  element.focus({ preventScroll: !(isSubmitted && element.matches("[role=status]")) });
}

/** Otherwise a click inside it would give it the focus. @param {HTMLElement} element */
function release(element) {
  if (!element.hasAttribute(RESTING) || element === document.activeElement) return;
  element.removeAttribute(RESTING);
  element.removeAttribute("tabindex");
}

/** Returns what a screen reader should read of a part. @param {HTMLElement} part */
function placeIn(part) {
  if (part.tabIndex >= 0 && part.tagName !== "DIALOG") return part;
  const selectors =
    part === document.body
      ? ["h1", "main", "body > *"]
      : [":scope > [role=status]", ":scope > h1, :scope > h2, :scope > h3"];
  const found = selectors
    .flatMap((each) => [.../** @type {NodeListOf<HTMLElement>} */ (part.querySelectorAll(each))])
    .find((each) => each.textContent?.trim() && isUsable(each));
  return found ?? part;
}

/**
 * Gives the cursor back to a field that was taken away during the typing, and is there again.
 * @param {HTMLElement} held @param {HTMLElement} part
 */
function resumeTyping(held, part) {
  if (isSubmitted || !held.matches(FIELD) || part === document.body) return false;
  const old = /** @type {HTMLInputElement} */ (held);
  /** @param {HTMLInputElement} field */
  const describe = (field) => `${field.name}\n${field.getAttribute("aria-label")}\n${field.value}`;
  const fields = /** @type {NodeListOf<HTMLInputElement>} */ (part.querySelectorAll(FIELD));
  const [field, other] = [...fields].filter((each) => describe(each) === describe(old));
  if (!field || other || !isUsable(field)) return false;
  field.focus({ preventScroll: true });
  field.setSelectionRange(old.selectionStart, old.selectionEnd);
  return true;
}

/** @param {MutationRecord[]} records */
function follow(records) {
  const [held] = trail;
  const active = document.activeElement;
  if (!held || held === document.body || (active !== held && !isFocusFree())) return;
  const had = resting ?? held;
  if (active === document.body && isUsable(had)) {
    // An element also loses the focus when it moves in its list.
    const isMoved = records.some((each) => [...each.removedNodes].some((it) => it.contains(had)));
    if (!isMoved) return remember(document.body); // the user has clicked beside it
  }
  const part = trail.find(isUsable) ?? document.body;
  if (part === held) {
    if (active !== held) held.focus({ preventScroll: true });
  } else if (!resumeTyping(held, part)) {
    const place = placeIn(part);
    if (place.tabIndex >= 0) place.focus({ preventScroll: true });
    else if (place !== document.body) rest(place);
  }
}

export function keepFocus() {
  /** @param {Event} event */
  const targetOf = (event) => /** @type {HTMLElement} */ (event.target);
  document.addEventListener(
    "focusin",
    (event) => event.target === resting || remember(targetOf(event)),
  );
  document.addEventListener("focusout", (event) => release(targetOf(event)));
  document.addEventListener("submit", () => {
    isSubmitted = true;
  });
  document.addEventListener("input", () => {
    isSubmitted = false;
  });
  const changes = { subtree: true, childList: true, attributes: true };
  new MutationObserver(follow).observe(document.body, changes);
  addEventListener("resize", () => follow([])); // a narrow layout hides some controls
}
