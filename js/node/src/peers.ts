// Chooses the peer that gets the calls, and keeps it until a call fails there.

import { Connection } from "./connection.js";
import type { Settings } from "./settings.js";
import { orAbort, pause } from "./waiting.js";

/** The head start of each peer over the next one. */
const STAGGER_MS = 100;
const CONNECT_MS = 2000;
const MAX_CONNECT_MS = 10_000;

export class Peers {
  readonly #settings: Settings;
  /** In the order of preference. It starts at random, which spreads clients over the peers. */
  #addresses: string[];
  #current: Connection | undefined;
  #opening: Promise<void> | undefined;
  #connectMs = CONNECT_MS;

  constructor(settings: Settings) {
    const first = Math.floor(Math.random() * settings.addresses.length);
    this.#addresses = [...settings.addresses.slice(first), ...settings.addresses.slice(0, first)];
    this.#settings = settings;
  }

  /** Returns a connection that counts this call until `release` is called. */
  async acquire(requestBytes: number, signal: AbortSignal | undefined) {
    while (!this.#current?.acceptsCalls) {
      this.#opening ??= this.#open().finally(() => {
        this.#opening = undefined;
      });
      await orAbort(this.#opening, signal);
    }
    return { connection: this.#current, release: this.#current.use(requestBytes) };
  }

  /** Gives later calls a new connection, which behind a load balancer may reach another peer. */
  leave(connection: Connection): void {
    if (connection !== this.#current) return;
    connection.retire();
    this.#current = undefined;
    const others = this.#addresses.filter((address) => address !== connection.address);
    this.#addresses = [...others, connection.address];
  }

  async #open(): Promise<void> {
    this.#current?.retire();
    const ended = new AbortController();
    // Counting ticks leaves out the time in which this process was too busy to see a response.
    let ticksLeft = this.#connectMs / STAGGER_MS + this.#addresses.length;
    const timer = setInterval(() => --ticksLeft <= 0 && ended.abort(), STAGGER_MS);
    const tries = this.#addresses.map(async (address, place) => {
      if (place > 0) await pause(place * STAGGER_MS, ended.signal);
      ended.signal.throwIfAborted();
      const connection = await Connection.open(address, this.#settings.credentials, ended.signal);
      if (connection.acceptsCalls && !ended.signal.aborted) return connection;
      connection.retire();
      throw new Error(`${address}: the peer accepts no calls`);
    });
    try {
      this.#current = await Promise.any(tries);
      this.#connectMs = CONNECT_MS;
    } catch (error) {
      if (ended.signal.aborted) this.#connectMs = Math.min(this.#connectMs + 500, MAX_CONNECT_MS);
      throw new Error((error as AggregateError).errors.map((each) => each.message).join("; "));
    } finally {
      clearInterval(timer);
      ended.abort();
    }
  }
}
