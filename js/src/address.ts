// A pass in the page's address, as an LMS sends it. It leaves the address and stays with the tab.

import { attempt } from "./store.js";

/** A hash router may have put a slash before it. */
const IN_HASH = /([#&?/!])gaia_pass=([^&]*)(&?)/;
const KEY = "gaia.pass";
/** The passes of frames that were running beside the last launch, by their places. */
const FRAMES_KEY = "gaia.frames";
/** Shows the pass of this page to other frames of its site. */
const SHOWN = Symbol.for(KEY);

type Frame = Window & { [SHOWN]?: string };

/** Returns the address that the page was opened with, whatever a router has made of it. */
export function addressAtLoad(): string {
  return performance.getEntriesByType?.("navigation")[0]?.name ?? "";
}

/**
 * Returns the pass in the address, or else in an `earlier` one that a router has replaced. Removes
 * it, so that it gets into no bookmark or shared link.
 */
export function takePass(earlier: string): string | undefined {
  const found = IN_HASH.exec(location.hash);
  if (found) {
    const [, before = "", , more] = found;
    const address = new URL(location.href);
    address.hash = location.hash.replace(IN_HASH, more || "/!".includes(before) ? before : "");
    // A router may have noted the address, and would put it back.
    const isNoted = attempt(() => JSON.stringify(history.state).includes("gaia_pass"));
    history.replaceState(isNoted ? null : history.state, "", address);
    // A router that has seen the pass shows no page. These events make it look again.
    const { href } = location;
    dispatchEvent(new PopStateEvent("popstate"));
    dispatchEvent(new HashChangeEvent("hashchange", { oldURL: href, newURL: href }));
  }
  const text = (found ?? IN_HASH.exec(earlier.replace(/^[^#]*/, "")))?.[2];
  return text && (new URLSearchParams(`pass=${text}`).get("pass") ?? undefined);
}

/** Returns all frames of the tab, each with its place, such as `/0/2/`. */
function framesOf(frame: Frame = top ?? window, place = "/"): [string, Frame][] {
  const found: [string, Frame][] = [[place, frame]];
  // A page's own variable may have replaced `frame.length`. Another site's frame throws at its end.
  for (let at = 0; attempt(() => frame[at]); at++)
    found.push(...framesOf(frame[at], `${place}${at}/`));
  return found;
}

function ownPlace(): string {
  return framesOf().find(([, frame]) => frame === window)?.[0] ?? "";
}

/**
 * Keeps the pass for the next pages of this tab. An activity that runs in a frame beside this one
 * keeps its own. An empty pass deletes them all.
 */
export function keepPass(pass: string): void {
  attempt(() => {
    const own = ownPlace();
    const beside = framesOf()
      .filter(([place]) => pass && !place.startsWith(own) && !own.startsWith(place))
      .map(([place, frame]) => [place, attempt(() => frame[SHOWN])])
      .filter(([, shown]) => shown);
    (window as Frame)[SHOWN] = pass;
    store(KEY, pass);
    store(FRAMES_KEY, beside.length ? JSON.stringify(beside) : "");
  });
}

function store(key: string, text: string): void {
  if (text) sessionStorage.setItem(key, text);
  else sessionStorage.removeItem(key);
}

export function keptPass(): string | undefined {
  return attempt(() => {
    const [own, last] = [ownPlace(), sessionStorage.getItem(KEY)];
    const beside: [string, string][] = JSON.parse(sessionStorage.getItem(FRAMES_KEY) ?? "[]");
    const pass = last ? (beside.find(([place]) => own.startsWith(place))?.[1] ?? last) : undefined;
    (window as Frame)[SHOWN] = pass ?? "";
    return pass;
  });
}
