// A name lookup can't be aborted, and Node runs only two at once. Repeated slow ones would delay all
// others of the process, so a name has one at a time, and a slow failure is remembered.

import dns from "node:dns";
import type { LookupFunction } from "node:net";
import { setTimeout } from "./timers.js";

const SLOW_MS = 1000;
const REMEMBER_MS = 30_000;

type Outcome = Parameters<Parameters<LookupFunction>[2]>;
const lookups = new Map<string, Promise<Outcome>>();
/** Their failures are not remembered, since the program may have no other way to the cluster. */
export const givenHosts = new Set<string>();

export async function lookUp(host: string, options: dns.LookupOptions): Promise<Outcome> {
  const key = JSON.stringify([host, options]);
  const known = lookups.get(key);
  if (known) return known;
  const startMs = performance.now();
  const lookup = new Promise<Outcome>((resolve) => {
    dns.lookup(host, options, (...outcome) => resolve(outcome));
  }).catch((error): Outcome => [error, ""]);
  lookups.set(key, lookup);
  const [error] = await lookup;
  const isRemembered = error && performance.now() - startMs > SLOW_MS && !givenHosts.has(host);
  if (isRemembered) setTimeout(() => lookups.delete(key), REMEMBER_MS).unref();
  else lookups.delete(key);
  return lookup;
}
