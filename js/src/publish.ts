// One call of MetricsService/PublishMetrics, in the Connect protocol with JSON.

import type { Batch } from "./batch.js";
import { Problem } from "./problem.js";

const PATH = "/api/gaia.metrics.v1.MetricsService/PublishMetrics";
/** Longer than the 10 s for which the gateway itself retries. */
const TIMEOUT_MS = 15_000;
const MAX_BYTES = 128_000;
/** All keepalive requests of a page share 64 KiB. */
const MAX_KEEPALIVE_BYTES = 32_000;
/** The cluster recognises only the last 1,024 batches of a source. */
const MAX_BATCHES = 200;
/** Refusals that no retry changes. */
const FINAL = ["INVALID_ARGUMENT", "ALREADY_EXISTS", "OUT_OF_RANGE"];

/** The fields of gaia.metrics.v1.BatchResult that the SDK reads. JSON leaves out zeros. */
export interface BatchResult {
  acceptedCount?: number;
  lateCount?: number;
  sampledCount?: number;
  reason?: string;
  message?: string;
}

interface Answer {
  results?: BatchResult[];
  message?: string;
}

export function isFinal(result: BatchResult): boolean {
  return !result.reason || FINAL.includes(result.reason);
}

/** Returns the first batches that fit into one call. */
export function fitting(batches: Iterable<Batch>, keepalive: boolean): Batch[] {
  const taken: Batch[] = [];
  let room = keepalive ? MAX_KEEPALIVE_BYTES : MAX_BYTES;
  for (const batch of batches) {
    room -= JSON.stringify(onWire(batch)).length + 1;
    if ((room < 0 && taken.length > 0) || taken.length === MAX_BATCHES) break;
    taken.push(batch);
  }
  return taken;
}

/** Returns a result for each batch. Throws a `Problem` if they must all be sent again. */
export async function publish(
  url: string,
  pass: string,
  batches: Batch[],
  keepalive: boolean,
): Promise<BatchResult[]> {
  const timeout = new AbortController();
  const timer = setTimeout(() => timeout.abort(), TIMEOUT_MS);
  try {
    const response = await fetch(url + PATH, {
      method: "POST",
      headers: { "Content-Type": "application/json", Authorization: `Bearer ${pass}` },
      body: JSON.stringify({ batches: batches.map(onWire) }),
      credentials: "omit",
      keepalive,
      signal: timeout.signal,
    }).catch(() => {
      throw new Problem("NO_ANSWER", `no answer from ${url}`);
    });
    const answer: Answer | null = await response.json().catch(() => null);
    return resultsOf(response, answer ?? {}, batches);
  } finally {
    clearTimeout(timer);
  }
}

function resultsOf(response: Response, answer: Answer, batches: Batch[]): BatchResult[] {
  if (response.ok && answer.results?.length === batches.length) return answer.results;
  const reason = response.headers.get("Gaia-Reason");
  if (!reason) {
    // Such as the login page of a guest network, or a proxy's error.
    throw new Problem("NO_ANSWER", `an answer (HTTP ${response.status}) that is not GAIA's`);
  }
  const { message = "" } = answer;
  if (FINAL.includes(reason)) return batches.map(() => ({ reason, message }));
  const retryAfterMs = Number(response.headers.get("Retry-After")) * 1000 || 0;
  throw new Problem(reason, message, retryAfterMs, response.status === 401);
}

function onWire({ sourceId, sequence, metrics, omissions }: Batch) {
  // The wall clock, because `performance.now` stands still while a device sleeps. If it was set
  // back, the cluster would refuse the metrics as being in the future.
  const sentAtMs = Math.max(Date.now(), ...metrics.map((metric) => metric.eventTimeMs));
  return { sourceId, sourceEpoch: 1, sequence, sentAtMs, metrics, omissions };
}
