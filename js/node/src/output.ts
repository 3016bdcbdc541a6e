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
    const data = Buffer.from(text);
    if (this.#writtenBytes + data.length > this.#maxBytes) {
      throw new Fail(`the output would exceed ${this.#maxBytes} bytes (task.max_output_kib)`);
    }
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
