// One call of MetricsService/PublishMetrics.

import type { Batch } from "./batch.js";
import { call } from "./call.js";
import { asProblem } from "./problem.js";
import type { Turn } from "./turn.js";

const METHOD = "gaia.metrics.v1.MetricsService/PublishMetrics";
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

/** Returns a result for each batch. Throws a `Problem` if they must all be sent again. */
export type Transport = (
  pass: string,
  batches: Batch[],
  keepalive: boolean,
) => Promise<BatchResult[]>;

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

/** The `Transport` to the `gaia web` at `url`. */
export async function publish(
  url: string,
  pass: string,
  batches: Batch[],
  keepalive: boolean,
  turn?: Turn,
): Promise<BatchResult[]> {
  try {
    const { results } = await call<{ results: BatchResult[] }>(
      { url, method: METHOD, pass, keepalive },
      { batches: batches.map(onWire) },
      (answer) => answer.results?.length === batches.length,
      (headers) => turn?.read(headers),
    );
    return results;
  } catch (error) {
    const { reason, message } = asProblem(error);
    if (FINAL.includes(reason)) return batches.map(() => ({ reason, message }));
    throw error;
  }
}

function onWire({ sourceId, sequence, metrics, omissions }: Batch) {
  // The wall clock, because `performance.now` stands still while a device sleeps. If it was set
  // back, the cluster would refuse the metrics as being in the future.
  const sentAtMs = Math.max(Date.now(), ...metrics.map((metric) => metric.eventTimeMs));
  return { sourceId, sourceEpoch: 1, sequence, sentAtMs, metrics, omissions };
}
