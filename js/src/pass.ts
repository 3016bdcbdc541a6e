// Passes: `gaiap.HOLDER.SEALED`. HOLDER stands for student, classroom and app, and names none.

import { Problem } from "./problem.js";
import { attempt } from "./store.js";
import { within } from "./wait.js";

const PASS = /^gaiap\.([\w-]+)\.[!-~]+$/;
const ASK_TIMEOUT_MS = 15_000;

/** A pass, or the answer of `/passes` that has it, as JSON or parsed. */
type Given = string | { pass: string };

/** A pass, or a function that gets a new one from your backend. */
export type PassSource = Given | (() => Given | Promise<Given>);

export interface Pass {
  text: string;
  holder: string;
}

export function parsePass(given: unknown): Pass | undefined {
  const parsed = (typeof given === "string" && attempt(() => JSON.parse(given))) || given;
  const found: unknown = parsed?.pass ?? parsed;
  const [text, holder] = (typeof found === "string" && PASS.exec(found.trim())) || [];
  return text && holder ? { text, holder } : undefined;
}

/** Returns the source's pass. Throws a `Problem` if it has none. */
export async function askForPass(source: PassSource): Promise<Pass> {
  let given: unknown = source;
  try {
    if (typeof source === "function") {
      const asked = Promise.resolve(source()).then((answer) => ({ answer }));
      const came = await within(ASK_TIMEOUT_MS, asked);
      if (!came) throw new Error(`no answer in ${ASK_TIMEOUT_MS / 1000} s`);
      given = came.answer;
    }
  } catch (error) {
    throw new Problem("NO_PASS", `the request for a pass failed: ${error}`);
  }
  const pass = parsePass(given);
  if (!pass) throw new Problem("NO_PASS", `expected a pass, "gaiap.…", but got ${kindOf(given)}`);
  return pass;
}

/** Says what came instead of a pass. It never quotes it: it may be the app's token. */
function kindOf(given: unknown): string {
  const text = typeof given === "string" ? given.trim() : given;
  if (!text) {
    return "nothing: a tag needs data-pass, data-pass-url with an answer, or #gaia_pass in the address";
  }
  if (typeof text !== "string") return "a value that is no text and has no field `pass`";
  if (text.startsWith("<")) return "HTML, such as a page for signing in";
  if (/^[{[]/.test(text)) return "JSON without a pass in its field `pass`";
  if (/^[\w-]{20,}$/.test(text)) return "a token: keep it on your server, and ask /passes with it";
  return "another text";
}
