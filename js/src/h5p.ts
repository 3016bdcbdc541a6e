// H5P tells its page of each answer by an xAPI statement. Only a number of it leaves the device.

/** `H5P.externalDispatcher`. */
export interface H5PDispatcher {
  on(name: "xAPI", listener: (event: { data?: { statement?: unknown } }) => void): unknown;
}

interface Statement {
  verb?: { id?: unknown };
  result?: { success?: unknown; score?: Record<string, unknown> };
}

/** Returns the type and value of a statement's metric, as the xAPI door of `gaia web` finds them. */
export function metricOf(statement: unknown): [string, number] | undefined {
  const { verb, result } = (statement ?? {}) as Statement;
  const name = String(verb?.id).toLowerCase().split(/[/#]/).filter(Boolean).pop() ?? "";
  if (name.includes("hint")) return ["hint", 1];
  if (name !== "answered" || result?.score?.max === 0) return undefined;
  const share =
    typeof result?.success === "boolean" ? Number(result.success) : shareOf(result?.score);
  if (share >= 1) return ["correct", 1];
  if (share <= 0) return ["error", 1];
  return Number.isNaN(share) ? undefined : ["accuracy", share];
}

function shareOf(score: Record<string, unknown> | undefined): number {
  const { scaled, raw, min = 0, max } = score ?? {};
  if (typeof scaled === "number") return scaled;
  if (typeof raw !== "number" || typeof min !== "number" || typeof max !== "number") return NaN;
  return max > min ? (raw - min) / (max - min) : NaN;
}
