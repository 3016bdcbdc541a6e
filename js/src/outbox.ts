// Batches without an outcome: stores them, and sends them until the cluster has answered.
//
// To count each metric once, a browser client needs these rules besides those of
// docs/apps/metrics-protocol.md. The first two replace its rules 1 and 3.
//
// - Choose a random `source_id` at each page load, with epoch 1. Tabs can't share a sequence: with
//   a single source, the cluster would reject the first batch of an older tab.
// - Take both times from `Date.now()`. `performance.now()` may stop while a device sleeps, so old
//   errors would look new.
// - Store each batch in IndexedDB. On `pagehide`, and when the page is hidden, also write
//   unacknowledged batches to `localStorage`. A closing page may lose its last writes to IndexedDB.
// - Never wait for storage, and keep sending if it fails. A frame may have no storage, and Safari
//   loses its connection to storage in the background.
// - Send the last batches by `fetch` with `keepalive`, in under 32 kB. All such requests of a page
//   share 64 KiB, and `sendBeacon` can't send a pass.
// - Drop a stored batch before the cluster forgets its source. The response to a page's last
//   request is lost, so a later retry would be counted again.
// - Store the holder, the middle part of the pass, with each batch. Send only the batches of the
//   current holder, since students share devices.
// - Keep a batch if the response has neither results nor the header `Gaia-Reason`. Such a response
//   comes from a proxy, or from the login page of a guest network.

import { type Batch, isExpired, keyOf } from "./batch.js";
import { pauseAfter } from "./call.js";
import { askForPass, type Pass, type PassSource, parsePass } from "./pass.js";
import { asProblem, Problem, Status } from "./problem.js";
import { type BatchResult, fitting, isFinal, type Transport } from "./publish.js";
import type { Store } from "./store.js";
import { within } from "./wait.js";

export const MAX_PENDING = 10_000;
const CLEAR_TIMEOUT_MS = 5_000;

/**
 * What became of the metrics. At any moment:
 * recorded + recovered = pending + acknowledged + late + rejected + sampled + dropped
 */
export interface Counters {
  /** Recorded by this page. */
  recorded: number;
  /** Found in storage, from an earlier page or another tab. */
  recovered: number;
  /** Without an outcome yet. */
  pending: number;
  /** Counted in the student's window. */
  acknowledged: number;
  /** Counted in the history only, because their window had moved on. */
  late: number;
  /** Refused, for example because of an invalid type. */
  rejected: number;
  /** Left out by an overloaded peer. */
  sampled: number;
  /** Given up: the buffer was full or closed, or they waited for 55 minutes. */
  dropped: number;
}

export class Outbox {
  readonly counters: Counters = {
    recorded: 0,
    recovered: 0,
    pending: 0,
    acknowledged: 0,
    late: 0,
    rejected: 0,
    sampled: 0,
    dropped: 0,
  };
  readonly status = new Status();
  stopped = false;

  private queue = new Map<string, Batch>();
  /** Batches in a keepalive request. */
  private readonly leaving = new Set<Batch>();
  private readonly waiters = new Set<() => void>();
  private pass: Pass | undefined;
  private asking: Promise<Pass> | undefined;
  private takeHolder: ((holder: string) => void) | undefined;
  /** Missing until the first pass says whose metrics these are. */
  private store: Store | undefined;
  private sending = false;
  private failures = 0;
  private retry: ReturnType<typeof setTimeout> | undefined;

  constructor(
    private readonly transport: Transport,
    private readonly openStore: (holder: string) => Store,
    private readonly passSource: PassSource,
  ) {
    const pass = parsePass(passSource);
    if (pass) this.use(pass);
    else void this.send();
  }

  get problem(): string {
    return this.status.reason;
  }

  /** Stands for student, classroom and app; undefined until the first pass has come. */
  get holder(): string | undefined {
    return this.store?.holder;
  }

  /** Calls `take` once, as soon as the holder is known. */
  onHolder(take: (holder: string) => void): void {
    if (this.holder) take(this.holder);
    else this.takeHolder = take;
  }

  /** Returns the pass. All who need a new one share one request. Throws a `Problem`. */
  async getPass(): Promise<Pass> {
    if (this.pass) return this.pass;
    this.asking ??= askForPass(this.passSource)
      .then((pass) => this.use(pass))
      .finally(() => {
        this.asking = undefined;
      });
    return this.asking;
  }

  dropPass(): void {
    this.pass = undefined;
  }

  /** Takes a batch whose metrics are counted as pending. */
  add(batch: Batch): void {
    this.queue.set(keyOf(batch), batch);
    this.store?.put(batch);
    this.holdProcess();
  }

  /** Sends all batches, unless a call is under way or a retry is planned. */
  async send(): Promise<void> {
    if (this.sending || this.retry !== undefined || this.stopped) return;
    this.sending = true;
    try {
      const pass = this.pass ?? (await this.getPass());
      for (let batches = this.next(false); batches.length > 0; batches = this.next(false)) {
        await this.call(pass, batches, false);
      }
      if (!this.stopped) this.status.set();
      this.failures = 0;
    } catch (error) {
      this.fail(asProblem(error));
    } finally {
      this.sending = false;
    }
  }

  /** Tries again at once, also with what closed tabs have left. */
  wake(): void {
    this.recover();
    this.sendNow();
  }

  /** Saves and sends what it can before the page is closed or frozen. */
  leave(): void {
    this.store?.stash();
    const batches = this.next(true);
    if (!this.pass || batches.length === 0) return;
    for (const batch of batches) this.leaving.add(batch);
    // If the page lives on, `send` repeats what has failed and reports the problem.
    void this.call(this.pass, batches, true)
      .catch(() => {})
      .then(() => {
        for (const batch of batches) this.leaving.delete(batch);
        return this.send();
      });
  }

  /** Tries at once. Returns whether all batches that wait now get their outcome in time. */
  async drain(timeoutMs: number): Promise<boolean> {
    this.sendNow();
    const keys = [...this.queue.keys()];
    const isDone = () => !keys.some((key) => this.queue.has(key));
    let check = () => {};
    const ended = new Promise<void>((resolve) => {
      check = () => (this.stopped || isDone()) && resolve();
    });
    this.waiters.add(check);
    check();
    await within(timeoutMs, ended);
    this.waiters.delete(check);
    return isDone();
  }

  /** Ends for good. What waits stays in storage, unless `forget` is set. */
  async close(forget: boolean): Promise<void> {
    this.stop();
    if (forget) {
      for (const batch of this.queue.values()) this.settle(batch);
      await within(CLEAR_TIMEOUT_MS, this.clear()).catch(() => {});
    }
    this.store?.close();
  }

  private async clear(): Promise<void> {
    // Only a pass says whose batches to delete, and the first one may not have come yet.
    if (!this.store) this.use(await askForPass(this.passSource));
    await this.store?.clear();
  }

  private sendNow(): void {
    clearTimeout(this.retry);
    this.retry = undefined;
    void this.send();
  }

  private stop(): void {
    this.stopped = true;
    clearTimeout(this.retry);
    this.store?.stash();
    this.notify();
  }

  private use(pass: Pass): Pass {
    if (!this.store) {
      this.store = this.openStore(pass.holder);
      if (this.stopped) return pass;
      for (const batch of this.queue.values()) this.store.put(batch);
      this.recover();
      queueMicrotask(() => this.takeHolder?.(pass.holder));
    } else if (pass.holder !== this.store.holder) {
      this.stop();
      const problem = new Problem(
        "OTHER_STUDENT",
        "the new pass is for somebody else: connect again",
      );
      this.status.end(problem);
      throw problem;
    }
    this.pass = pass;
    return pass;
  }

  private recover(): void {
    if (this.stopped) return;
    void this.store?.read((found) => {
      const batches = [...this.queue.values()];
      for (const batch of found.sort(byAge)) {
        if (this.stopped || this.counters.pending >= MAX_PENDING) break;
        if (this.queue.has(keyOf(batch))) continue;
        batches.push(batch);
        this.counters.recovered += batch.metrics.length;
        this.counters.pending += batch.metrics.length;
      }
      if (batches.length === this.queue.size) return;
      this.queue = new Map(batches.sort(byAge).map((batch) => [keyOf(batch), batch]));
      // Not at once: `use` may be about to set the pass.
      queueMicrotask(() => this.send());
    });
  }

  /** Returns the batches of the next call. */
  private next(keepalive: boolean): Batch[] {
    if (this.stopped) return [];
    this.dropExpired();
    const waiting = [...this.queue.values()];
    return fitting(keepalive ? waiting.filter((b) => !this.leaving.has(b)) : waiting, keepalive);
  }

  private dropExpired(): void {
    for (const batch of this.queue.values()) if (isExpired(batch)) this.settle(batch);
    this.notify();
  }

  private async call(pass: Pass, batches: Batch[], keepalive: boolean): Promise<void> {
    const results = await this.transport(pass.text, batches, keepalive);
    for (const [place, batch] of batches.entries()) {
      const result = results[place];
      if (result && isFinal(result)) this.settle(batch, result);
    }
    const kept = results.find((result) => !isFinal(result));
    if (!kept && !this.stopped) this.status.set();
    this.notify();
    if (kept?.reason) throw new Problem(kept.reason, kept.message ?? "");
  }

  /** Counts the outcome of a batch, and forgets it. Without a result it is dropped. */
  private settle(batch: Batch, result?: BatchResult): void {
    // Two calls may have carried it.
    if (!this.queue.delete(keyOf(batch))) return;
    this.store?.remove(batch);
    const { counters } = this;
    const { acceptedCount = 0, lateCount = 0, sampledCount = 0 } = result ?? {};
    const size = batch.metrics.length;
    counters.pending -= size;
    counters.acknowledged += acceptedCount;
    counters.late += lateCount;
    counters.sampled += sampledCount;
    counters[result ? "rejected" : "dropped"] += size - acceptedCount - lateCount - sampledCount;
    if (result?.reason) this.status.warn(result.reason, result.message ?? "");
  }

  private fail(problem: Problem): void {
    this.status.set(problem);
    if (problem.needsPass) this.dropPass();
    if (this.stopped) return;
    this.dropExpired();
    this.retry = setTimeout(() => this.sendNow(), pauseAfter(++this.failures, problem));
    this.holdProcess();
  }

  /** In Node a timer keeps the process alive. Only metrics that wait are worth that. */
  private holdProcess(): void {
    const timer = this.retry as { ref?(): void; unref?(): void } | undefined;
    if (this.queue.size > 0) timer?.ref?.();
    else timer?.unref?.();
  }

  private notify(): void {
    for (const check of this.waiters) check();
  }
}

function byAge(one: Batch, other: Batch): number {
  return one.madeAtMs - other.madeAtMs || one.sequence - other.sequence;
}
