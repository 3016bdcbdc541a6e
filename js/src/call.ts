// One call of the HTTP API, in the Connect protocol with JSON.

import { Problem } from "./problem.js";

/** Longer than the 10 s for which the gateway itself retries. */
const TIMEOUT_MS = 15_000;
const FIRST_PAUSE_MS = 500;
const MAX_PAUSE_MS = 10_000;
const MAX_RETRY_AFTER_MS = 60_000;

export interface Call {
  url: string;
  /** Such as `gaia.metrics.v1.MetricsService/PublishMetrics`. */
  method: string;
  pass: string;
  keepalive?: boolean;
  /** How long the server may wait on purpose. */
  waitMs?: number;
  /** Ends the call early. */
  abort?: AbortController;
}

/** Returns the answer. Throws a `Problem` if there is none, or a refusal. */
export async function call<Answer>(
  { url, method, pass, keepalive = false, waitMs = 0, abort = new AbortController() }: Call,
  request: unknown,
  isValid: (answer: Partial<Answer>) => unknown,
  onHeaders?: (headers: Headers) => void,
): Promise<Answer> {
  const timer = setTimeout(() => abort.abort(), TIMEOUT_MS + waitMs);
  try {
    const response = await fetch(`${url}/api/${method}`, {
      method: "POST",
      headers: { "Content-Type": "application/json", Authorization: `Bearer ${pass}` },
      body: JSON.stringify(request),
      credentials: "omit",
      keepalive,
      signal: abort.signal,
    }).catch(() => {
      throw new Problem("NO_ANSWER", `no answer from ${url}`);
    });
    const answer = (await response.json().catch(() => null)) ?? {};
    if (response.ok && isValid(answer)) {
      onHeaders?.(response.headers);
      return answer;
    }
    const reason = response.headers.get("Gaia-Reason");
    if (!reason) {
      // Such as the login page of a guest network, or a proxy's error.
      throw new Problem("NO_ANSWER", `an answer (HTTP ${response.status}) that is not GAIA's`);
    }
    const retryAfterMs = Number(response.headers.get("Retry-After")) * 1000 || 0;
    throw new Problem(reason, answer.message ?? "", retryAfterMs, response.status);
  } finally {
    clearTimeout(timer);
  }
}

/** Returns the pause after some failures in a row. */
export function pauseAfter(failures: number, problem: Problem): number {
  const longestMs = Math.min(FIRST_PAUSE_MS * 2 ** (failures - 1), MAX_PAUSE_MS);
  // At random, so that a whole school does not come back in the same moment.
  const waitMs = (longestMs * (1 + Math.random())) / 2;
  return Math.max(waitMs, Math.min(problem.retryAfterMs, MAX_RETRY_AFTER_MS));
}
