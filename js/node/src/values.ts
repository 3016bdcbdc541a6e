// Converts values to the bytes of payloads, results and signals, and back.

const PLAIN_KINDS = ["Object", "Array", "String", "Number", "Boolean", "Null", "Undefined"];

/** Rejects what `JSON.stringify` would silently turn into `null`, `{}` or a list of bytes. */
function rejectLosses(this: Record<string, unknown>, key: string, value: unknown): unknown {
  const original = this[key];
  const checked = original instanceof Uint8Array || value === null ? original : value;
  const kind = Object.prototype.toString.call(checked).slice("[object ".length, -1);
  const isNonFinite = typeof checked === "number" && !Number.isFinite(checked);
  if (PLAIN_KINDS.includes(kind) && !isNonFinite) return value;
  const place = key ? ` at the key ${JSON.stringify(key)}` : "";
  throw new TypeError(`JSON has no ${isNonFinite ? checked : kind}${place}`);
}

function sortKeys(_key: string, value: unknown): unknown {
  if (typeof value !== "object" || value === null || Array.isArray(value)) return value;
  return Object.fromEntries(Object.entries(value).sort(([a], [b]) => (a < b ? -1 : 1)));
}

/** Returns the value as JSON, or a `Uint8Array` unchanged. */
export function encode(value: unknown): Uint8Array {
  if (value instanceof Uint8Array) return value;
  return Buffer.from(JSON.stringify(value ?? null, rejectLosses));
}

/** Returns the same JSON with the keys of each object in a fixed order. */
export function withSortedKeys(json: Uint8Array): Uint8Array {
  return Buffer.from(JSON.stringify(decode(json), sortKeys));
}

/** Reads JSON. No bytes mean `null`, as in the Python SDK. */
export function decode(data: Uint8Array): unknown {
  return JSON.parse(new TextDecoder("utf-8", { fatal: true }).decode(data) || "null");
}

export function checkNumber(name: string, value: number, least: number, most: number): void {
  if (typeof value === "number" && value >= least && value <= most) return;
  throw new RangeError(`${name} must be a number from ${least} to ${most}, but is ${value}`);
}
