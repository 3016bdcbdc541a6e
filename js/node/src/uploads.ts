// Large requests take turns on a connection. An upload shows no progress, so a peer gets the time
// that the running ones need; the window keeps that time short, however many calls are waiting.

import { onAbort } from "./waiting.js";

/** A request up to this size neither waits nor needs time. */
export const SMALL_BYTES = 4096;
const WINDOW_MS = 1000;
/** 800 kbit/s, which is assumed until the line has proved faster. */
const SLOW_MS_PER_BYTE = 0.01;
/** With this, the time of a repeated upload also grows if it is small. */
const BASE_MS = 3000;
/** At this speed the window holds 4 MiB. The leader would refuse a longer backlog. */
const FAST_MS_PER_BYTE = WINDOW_MS / (4 << 20);

export interface Upload {
  bytes: number;
  /** Doubles with each try that gets no response, since the line may be slower than assumed. */
  timeFactor: number;
}

export const NO_UPLOAD: Upload = { bytes: 0, timeFactor: 1 };

/** Frees the room of an upload. */
export type Leave = (isDelivered: boolean) => void;

interface Turn extends Upload {
  resolve(leave: Leave | undefined): void;
  reject(error: unknown): void;
}

export class UploadWindow {
  readonly #turns = new Set<Turn>();
  readonly #running = new Set<Upload>();
  /** The time that the running uploads need at the line's known speed. */
  #bookedMs = 0;
  #deliveredBytes = 0;
  #msPerByte = SLOW_MS_PER_BYTE;

  /** The time that the running uploads may need. Pings and other calls wait behind them. */
  get neededMs(): number {
    const repeated = [...this.#running].filter((each) => each.timeFactor > 1);
    const times = repeated.map(
      (each) => each.timeFactor * (BASE_MS + each.bytes * SLOW_MS_PER_BYTE),
    );
    return Math.max(this.#bookedMs, ...times);
  }

  /** Waits for room. Returns nothing if the upload must use another connection. */
  enter(upload: Upload, signal: AbortSignal | undefined): Leave | Promise<Leave | undefined> {
    if (upload.bytes <= SMALL_BYTES) return () => {};
    let remove = () => {};
    return new Promise<Leave | undefined>((resolve, reject) => {
      const turn = { ...upload, resolve, reject };
      this.#turns.add(turn);
      remove = onAbort(signal, () => {
        this.#turns.delete(turn);
        reject(signal?.reason);
      });
      this.#admit();
    }).finally(remove);
  }

  /** Ends all waits, with the error if the connection has failed. */
  dismiss(error?: Error): void {
    for (const turn of this.#turns) error ? turn.reject(error) : turn.resolve(undefined);
    this.#turns.clear();
  }

  #admit(): void {
    for (const turn of this.#turns) {
      const ms = Math.ceil(turn.bytes * this.#msPerByte);
      if (this.#running.size > 0 && this.#bookedMs + ms > WINDOW_MS) return;
      this.#turns.delete(turn);
      turn.resolve(this.#occupy(turn, ms));
    }
  }

  #occupy(upload: Upload, ms: number): Leave {
    const startMs = performance.now();
    const deliveredBefore = this.#deliveredBytes;
    this.#running.add(upload);
    this.#bookedMs += ms;
    return (isDelivered) => {
      this.#running.delete(upload);
      this.#bookedMs -= ms;
      if (isDelivered) {
        this.#deliveredBytes += upload.bytes;
        const measured = (performance.now() - startMs) / (this.#deliveredBytes - deliveredBefore);
        this.#msPerByte = Math.max(Math.min(this.#msPerByte, measured), FAST_MS_PER_BYTE);
      }
      this.#admit();
    };
  }
}
