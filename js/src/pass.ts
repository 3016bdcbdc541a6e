// Passes: `gaiap.HOLDER.SEALED`. HOLDER stands for student, classroom and app, and names none.

import { Problem } from "./problem.js";
import { within } from "./wait.js";

const PASS = /^gaiap\.([\w-]+)\.[!-~]+$/;
const ASK_TIMEOUT_MS = 15_000;

/** A pass, or a function that gets a new one from your backend. */
export type PassSource = string | (() => string | Promise<string>);

export interface Pass {
  text: string;
  holder: string;
}

export function parsePass(given: unknown): Pass | undefined {
  const [text, holder] = (typeof given === "string" && PASS.exec(given.trim())) || [];
  return text && holder ? { text, holder } : undefined;
}

/** Returns the source's pass. Throws a `Problem` if it has none. */
export async function askForPass(source: PassSource): Promise<Pass> {
  let given: unknown = source;
  try {
    if (typeof source === "function") {
      given = await within(ASK_TIMEOUT_MS, Promise.resolve(source()));
    }
  } catch (error) {
    throw new Problem("NO_PASS", `the request for a pass failed: ${error}`);
  }
  const pass = parsePass(given);
  // The message leaves out what came instead: it may be the app's token.
  if (!pass) throw new Problem("NO_PASS", 'expected a pass: a text that begins with "gaiap."');
  return pass;
}
