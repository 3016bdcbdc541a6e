// The cluster and a device's storage, in memory.

import assert from "node:assert/strict";
import { type Batch, isExpired, keyOf } from "../src/batch.js";
import type { BatchResult, Transport } from "../src/publish.js";
import type { Store } from "../src/store.js";

const REMEMBERED_BATCHES = 1_024;
const MAX_KEEPALIVE_BYTES = 65_536;

export function batchOf(sequence: number, size = 1, sourceId = "tab"): Batch {
  const metric = { metricType: "error", value: 1, eventTimeMs: Date.now() };
  const metrics = Array.from({ length: size }, () => ({ ...metric }));
  return { sourceId, sequence, madeAtMs: Date.now(), metrics, omissions: [] };
}

/** A call that waits for the test to end it. */
export interface Call {
  pass: string;
  keys: string[];
  keepalive: boolean;
  /** Gives the cluster's results, except for the batches that `instead` has by their place. */
  answer(instead?: Record<number, BatchResult>): void;
  /** Fails before the cluster has the batches. */
  fail(error: unknown): void;
  /** Fails after the cluster has counted them. */
  loseAnswer(error: unknown): void;
}

/** Counts a batch once, and refuses other content under its key. */
export class FakeCluster {
  readonly calls: Call[] = [];
  counted = 0;
  /** Rules that the outbox broke. It would catch an error that the transport throws. */
  readonly violations: string[] = [];
  private readonly seen = new Map<string, string>();
  private keepaliveBytes = 0;

  readonly transport: Transport = (pass, given, keepalive) => {
    const batches = structuredClone(given);
    const bytes = keepalive ? JSON.stringify(batches).length : 0;
    this.keepaliveBytes += bytes;
    if (this.keepaliveBytes > MAX_KEEPALIVE_BYTES) this.violations.push("keepalive is too large");
    if (batches.length === 0) this.violations.push("a call has no batch");
    if (batches.length > REMEMBERED_BATCHES) this.violations.push("a retry would count twice");
    return new Promise<BatchResult[]>((resolve, reject) => {
      this.calls.push({
        pass,
        keys: batches.map(keyOf),
        keepalive,
        answer: (instead = {}) =>
          resolve(batches.map((batch, place) => instead[place] ?? this.count(batch))),
        fail: reject,
        loseAnswer: (error) => {
          for (const batch of batches) this.count(batch);
          reject(error);
        },
      });
    }).finally(() => {
      this.keepaliveBytes -= bytes;
    });
  };

  get last(): Call {
    const call = this.calls.at(-1);
    assert.ok(call, "nothing was sent");
    return call;
  }

  private count(batch: Batch): BatchResult {
    const content = JSON.stringify([batch.metrics, batch.omissions]);
    const before = this.seen.get(keyOf(batch));
    if (before === undefined) this.counted += batch.metrics.length;
    else if (before !== content) return { reason: "ALREADY_EXISTS" };
    this.seen.set(keyOf(batch), content);
    return { acceptedCount: batch.metrics.length };
  }
}

type Entry = Batch & { holder: string };

/** What the pages of one browser share. store.test.ts holds it to the rules of the real store. */
export class FakeDevice {
  private readonly database = new Map<string, Entry>();
  private readonly stashed = new Map<string, Entry>();
  /** Whether writes to the database never end, as in a page that is closed at once. */
  losesWrites = false;

  get keys(): string[] {
    return [...new Set([...this.database.keys(), ...this.stashed.keys()])].sort();
  }

  readonly openStore = (holder: string): Store => {
    const unwritten = new Map<string, Entry>();
    let closed = false;
    const remove = (batch: Batch) => {
      unwritten.delete(keyOf(batch));
      this.stashed.delete(keyOf(batch));
      if (!closed) this.database.delete(keyOf(batch));
    };
    const own = (entries: Map<string, Entry>) => {
      for (const entry of entries.values()) if (isExpired(entry)) remove(entry);
      // IndexedDB orders by the text of the key, so 10 comes before 2.
      const keys = [...entries.keys()].sort();
      const all = keys.flatMap((key) => structuredClone(entries.get(key)) ?? []);
      return all.filter((entry) => entry.holder === holder);
    };
    const read = async (take: (batches: Batch[]) => void) => {
      take(own(this.stashed));
      await Promise.resolve();
      take(closed ? [] : own(this.database));
    };
    return {
      holder,
      remove,
      read,
      put: (batch) => {
        const target = this.losesWrites || closed ? unwritten : this.database;
        target.set(keyOf(batch), structuredClone({ ...batch, holder }));
      },
      stash: () => {
        for (const [key, entry] of [...unwritten].slice(-50)) this.stashed.set(key, entry);
      },
      clear: () => {
        unwritten.clear();
        return read((batches) => {
          for (const batch of batches) remove(batch);
        });
      },
      close: () => {
        closed = true;
      },
    };
  };
}
