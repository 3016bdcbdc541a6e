// Converts values to the bytes of payloads, results and signals, and back.

import { inspect, types } from "node:util";

const PLAIN_KINDS = ["Object", "Array", "String", "Number", "Boolean", "Null", "Undefined"];

/** Rejects what `JSON.stringify` would silently turn into `null`, `{}` or a list of bytes. */
function rejectLosses(this: Record<string, unknown>, key: string, value: unknown): unknown {
  const original = this[key];
  const checked = types.isUint8Array(original) || value === null ? original : value;
  const kind = Object.prototype.toString.call(checked).slice("[object ".length, -1);
  const isNonFinite = typeof checked === "number" && !Number.isFinite(checked);
  if (PLAIN_KINDS.includes(kind) && !isNonFinite) return value;
  const place = key ? ` at the key ${JSON.stringify(key)}` : "";
  // A valid Date has become a string by now.
  const name = isNonFinite || kind === "Date" ? checked : kind;
  throw new TypeError(`JSON has no ${name}${place}`);
}

/** TypeScript's library lacks these. */
const exactJson = JSON as JSON & {
  rawJSON(text: string): object;
  isRawJSON(value: unknown): boolean;
};

/** A number would round a long integer. */
function keepDigits(_key: string, value: unknown, context?: { source?: string }): unknown {
  return typeof value === "number" && context?.source ? exactJson.rawJSON(context.source) : value;
}

function sortKeys(_key: string, value: unknown): unknown {
  if (typeof value !== "object" || value === null || Array.isArray(value)) return value;
  if (exactJson.isRawJSON(value)) return value;
  return Object.fromEntries(Object.entries(value).sort(([a], [b]) => (a < b ? -1 : 1)));
}

/** Returns the value as JSON, or a `Uint8Array` unchanged. */
export function encode(value: unknown): Uint8Array {
  if (types.isUint8Array(value)) return value;
  return Buffer.from(JSON.stringify(value ?? null, rejectLosses));
}

/** Returns the same JSON with the keys of each object in a fixed order. */
export function withSortedKeys(json: Uint8Array): Uint8Array {
  const value = JSON.parse(new TextDecoder().decode(json), keepDigits);
  return Buffer.from(JSON.stringify(value, sortKeys));
}

/** Whether valid JSON has an integer that JavaScript would write with other digits. */
function hasRoundedInteger(json: string): boolean {
  if (!/\d{16}/.test(json)) return false;
  const withoutStrings = json.replace(/\\./g, "").replace(/"[^"]*"/g, "");
  const numbers = withoutStrings.match(/\d[\d.eE+-]*/g) ?? [];
  return numbers.some((each) => /^\d+$/.test(each) && String(Number(each)) !== each);
}

/**
 * Reads JSON. No bytes mean `null`, as in the Python SDK. An error has the `name` of the data, and
 * any `accessor` that returns its bytes.
 */
export function decode(data: Uint8Array, name: string, accessor?: string): unknown {
  let problem: string;
  try {
    const json = new TextDecoder("utf-8", { fatal: true }).decode(data) || "null";
    const value = JSON.parse(json);
    if (!hasRoundedInteger(json)) return value;
    problem = "has an integer beyond 2^53, which JavaScript would round";
  } catch (error) {
    problem = `is not JSON: ${(error as Error).message}`;
  }
  throw new TypeError(`${name} ${problem}${accessor ? `; ${accessor} has its bytes` : ""}`);
}

export function checkNumber(name: string, value: number, least: number, most: number): void {
  if (typeof value === "number" && value >= least && value <= most) return;
  throw outOfRange(name, `a number from ${least} to ${most}`, value);
}

export function checkInteger(name: string, value: number, least: number, most: number): void {
  if (Number.isInteger(value) && value >= least && value <= most) return;
  throw outOfRange(name, `an integer from ${least} to ${most}`, value);
}

function outOfRange(name: string, range: string, value: unknown): RangeError {
  return new RangeError(`${name} must be ${range}, but is ${inspect(value)}`);
}
