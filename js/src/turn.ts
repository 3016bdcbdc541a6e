// When to send ordinary metrics. The server gives a class one time slot, and fewer when it is busy.

const DEFAULT_WAIT_MS = 1_000;
const MAX_PERIOD_MS = 3_000;
/** After a longer silence, the server's load may be another. */
const MAX_AGE_MS = 60_000;

export class Turn {
  private readAtMs = 0;
  private inMs = 0;
  private everyMs = 0;

  /** Reads `Gaia-Turn: IN_MS/EVERY_MS`. Without a valid header, the default wait applies again. */
  read(headers: Headers): void {
    const found = /^(\d{1,9})\/(\d{4,9})$/.exec(headers.get("Gaia-Turn") ?? "");
    this.readAtMs = Date.now();
    this.inMs = Number(found?.[1] ?? 0);
    this.everyMs = Math.min(Number(found?.[2] ?? 0), MAX_PERIOD_MS);
  }

  /** Returns the time until the next turn: at most a period, whatever the device's clock does. */
  waitMs(): number {
    const { inMs, everyMs } = this;
    const ageMs = Date.now() - this.readAtMs;
    if (!everyMs || ageMs < 0 || ageMs > MAX_AGE_MS) return DEFAULT_WAIT_MS;
    return everyMs - ((ageMs + everyMs - (inMs % everyMs)) % everyMs);
  }
}
