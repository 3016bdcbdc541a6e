// Collects what a handler writes, and sends it in order, one call at a time.

import { Fail } from "./errors.js";
import { pause } from "./waiting.js";

const BATCH_MS = 60;
const MAX_WRITE_BYTES = 256 << 10;

export class Output {
  readonly #send: (offset: bigint, data: Uint8Array) => Promise<unknown>;
  readonly #maxBytes: number;
  #unsent: Uint8Array[] = [];
  #sentBytes: number;
  #writtenBytes: number;
  #sending: Promise<void> | undefined;
  #failure: unknown;
  /** The first half of a surrogate pair, which waits for the next write. */
  #heldBack = "";

  constructor(
    send: (offset: bigint, data: Uint8Array) => Promise<unknown>,
    keptBytes: number,
    maxBytes: number,
  ) {
    this.#send = send;
    this.#sentBytes = this.#writtenBytes = keptBytes;
    this.#maxBytes = maxBytes;
  }

  write(text: string): void {
    if (typeof text !== "string") throw new TypeError(`write takes a string, not ${typeof text}`);
    const joined = this.#heldBack + text;
    const end = /[\ud800-\udbff]/.test(joined.slice(-1)) ? joined.length - 1 : joined.length;
    const data = Buffer.from(joined.slice(0, end));
    if (this.#writtenBytes + data.length > this.#maxBytes) {
      throw new Fail(`the output would exceed ${this.#maxBytes} bytes (task.max_output_kib)`);
    }
    this.#heldBack = joined.slice(end);
    this.#writtenBytes += data.length;
    if (this.#failure) return;
    this.#unsent.push(data);
    this.#sending ??= this.#sendAll();
  }

  /** Waits until everything is stored. Throws if a part was not. */
  async flush(): Promise<void> {
    await this.#sending;
    if (this.#failure) throw this.#failure;
  }

  async #sendAll(): Promise<void> {
    try {
      while (this.#unsent.length > 0) {
        await pause(BATCH_MS);
        const batch = Buffer.concat(this.#unsent.splice(0));
        for (let start = 0; start < batch.length; start += MAX_WRITE_BYTES) {
          const data = batch.subarray(start, start + MAX_WRITE_BYTES);
          await this.#send(BigInt(this.#sentBytes), data);
          this.#sentBytes += data.length;
        }
      }
    } catch (error) {
      this.#failure = error;
      this.#unsent = [];
    }
    this.#sending = undefined;
  }
}
