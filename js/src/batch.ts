// Batches: what the SDK stores and sends.

/** The cluster forgets a silent source after an hour, and would count an older batch again. */
const KEEP_MS = 55 * 60_000;

export interface Metric {
  metricType: string;
  value: number;
  eventTimeMs: number;
}

/** Metrics of one type that did not fit into the buffer. */
export interface Omission {
  metricType: string;
  count: number;
  eventTimeMs: number;
  reason: "OMISSION_REASON_BUFFER_FULL";
}

/** Metrics that count once, however often they are sent. A batch never changes. */
export interface Batch {
  sourceId: string;
  sequence: number;
  madeAtMs: number;
  metrics: Metric[];
  omissions: Omission[];
}

/** Numbers batches. Each page has its own, because the tabs of a browser can't agree on sequences. */
export interface Source {
  readonly id: string;
  sequence: number;
}

export function newSource(): Source {
  return { id: randomSourceId(), sequence: 0 };
}

export function keyOf(batch: Batch): string {
  return `${batch.sourceId}.${batch.sequence}`;
}

/** Returns whether a batch is too old to send. After the clock was set back, its age is unknown. */
export function isExpired(batch: Batch): boolean {
  return !(Math.abs(Date.now() - batch.madeAtMs) <= KEEP_MS);
}

export function randomSourceId(): string {
  const bytes = crypto.getRandomValues(new Uint8Array(12));
  return Array.from(bytes, (byte) => byte.toString(16).padStart(2, "0")).join("");
}
