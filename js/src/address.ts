// A pass in the page's address, as an LMS sends it. It leaves the address and stays with the tab.

import { attempt } from "./store.js";

/** A hash router may have put a slash before it. */
const IN_HASH = /([#&?/!])gaia_pass=([^&]*)(&?)/;
const KEY = "gaia.pass";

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

/** Keeps the pass for the next pages of this tab. An empty one deletes it. */
export function keepPass(pass: string): void {
  attempt(() => (pass ? sessionStorage.setItem(KEY, pass) : sessionStorage.removeItem(KEY)));
}

export function keptPass(): string | undefined {
  return attempt(() => sessionStorage.getItem(KEY)) ?? undefined;
}
