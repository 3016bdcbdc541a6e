// The outbox with a fake cluster, storage and clock.

import assert from "node:assert/strict";
import { afterEach, beforeEach, mock, test } from "node:test";
import { type Clock, install } from "@sinonjs/fake-timers";
import type { Batch } from "../src/batch.js";
import { MAX_PENDING, Outbox } from "../src/outbox.js";
import type { PassSource } from "../src/pass.js";
import { Problem } from "../src/problem.js";
import { batchOf, FakeCluster, FakeDevice } from "./fakes.js";

const ANA = "gaiap.ana.first";
const BEN = "gaiap.ben.first";
const NO_ANSWER = new Problem("NO_ANSWER", "no network");
const PASS_ENDED = new Problem("PASS_EXPIRED", "the pass has ended", 0, 401);
const MINUTE_MS = 60_000;

let clock: Clock;
let cluster: FakeCluster;
let device: FakeDevice;
let outboxes: Outbox[];
let warnings: string[];
let random: number;

beforeEach(() => {
  clock = install({ now: 1_800_000_000_000, toFake: ["Date", "setTimeout", "clearTimeout"] });
  [cluster, device, outboxes, warnings, random] = [new FakeCluster(), new FakeDevice(), [], [], 1];
  mock.method(console, "warn", (text: string) => warnings.push(text));
  mock.method(Math, "random", () => random);
});

afterEach(() => {
  clock.uninstall();
  mock.restoreAll();
  assert.deepEqual(cluster.violations, []);
  for (const { counters } of outboxes) {
    const { recorded, recovered, ...outcomes } = counters;
    const sum = Object.values(outcomes).reduce((one, other) => one + other);
    assert.equal(recorded + recovered, sum, "the counters do not add up");
  }
});

/** Moves the clock, and lets all promises run. */
const tick = (ms = 0) => clock.tickAsync(ms);

async function open(pass: PassSource = ANA): Promise<Outbox> {
  const outbox = new Outbox(cluster.transport, device.openStore, pass);
  outboxes.push(outbox);
  await tick();
  return outbox;
}

/** Adds batches as the app's buffer does. */
function add(outbox: Outbox, ...batches: Batch[]): void {
  for (const batch of batches) {
    outbox.counters.recorded += batch.metrics.length;
    outbox.counters.pending += batch.metrics.length;
    outbox.add(batch);
  }
}

async function sending(batches: Batch[], pass: PassSource = ANA): Promise<Outbox> {
  const outbox = await open(pass);
  add(outbox, ...batches);
  void outbox.send();
  await tick();
  return outbox;
}

async function answer(...given: Parameters<FakeCluster["last"]["answer"]>): Promise<void> {
  cluster.last.answer(...given);
  await tick();
}

/** Lets the last call fail; returns the time until the next one. */
async function pauseAfter(problem: Problem): Promise<number> {
  const [failedAtMs, calls] = [Date.now(), cluster.calls.length];
  cluster.last.fail(problem);
  await clock.nextAsync();
  assert.equal(cluster.calls.length, calls + 1);
  return Date.now() - failedAtMs;
}

const many = (count: number, size = 1) =>
  Array.from({ length: count }, (_, place) => batchOf(place + 1, size));
const sent = () => cluster.calls.map((call) => call.keys);

function leftOnDevice(holder: string, batches: Batch[]): void {
  const store = device.openStore(holder);
  for (const batch of batches) store.put(batch);
}

// --- order and retries ---

test("batches go in order, one call at a time, and are stored until their answer", async () => {
  const outbox = await sending(many(2));
  add(outbox, batchOf(3), batchOf(4));
  void outbox.send();
  assert.deepEqual(sent(), [["tab.1", "tab.2"]]);
  await answer();
  assert.deepEqual([cluster.last.keys, cluster.last.pass], [["tab.3", "tab.4"], ANA]);
  assert.deepEqual(device.keys, ["tab.3", "tab.4"]);
  await answer();
  assert.deepEqual([outbox.counters.acknowledged, device.keys, clock.countTimers()], [4, [], 0]);
});

test("a batch whose answer is lost goes again with its sequence, and counts once", async () => {
  const outbox = await sending([batchOf(1, 3)]);
  cluster.last.loseAnswer(NO_ANSWER);
  await tick();
  assert.deepEqual([outbox.problem, outbox.counters.pending], ["NO_ANSWER", 3]);
  await tick(500);
  await answer();
  assert.deepEqual(sent(), [["tab.1"], ["tab.1"]]);
  assert.deepEqual([cluster.counted, outbox.counters.acknowledged, outbox.problem], [3, 3, ""]);
});

test("the pause doubles up to 10 s, and starts anew after a success", async () => {
  const outbox = await sending(many(1));
  const pauses = [];
  for (let failure = 0; failure < 7; failure++) pauses.push(await pauseAfter(NO_ANSWER));
  assert.deepEqual(pauses, [500, 1_000, 2_000, 4_000, 8_000, 10_000, 10_000]);
  assert.deepEqual(warnings, ["GAIA: NO_ANSWER: no network"]);
  await answer();
  add(outbox, batchOf(2));
  void outbox.send();
  assert.equal(await pauseAfter(NO_ANSWER), 500);
});

test("chance shortens a pause by up to half", async () => {
  random = 0;
  await sending(many(1));
  assert.equal(await pauseAfter(NO_ANSWER), 250);
});

test("the server may ask for a longer pause, of up to a minute", async () => {
  await sending(many(1));
  assert.equal(await pauseAfter(new Problem("RATE_LIMITED", "", 7_000, 429)), 7_000);
  assert.equal(await pauseAfter(new Problem("RATE_LIMITED", "", 3_600_000, 429)), MINUTE_MS);
});

test("new batches do not end a pause, but a network that is back does", async () => {
  const outbox = await sending(many(1));
  cluster.last.fail(NO_ANSWER);
  await tick();
  add(outbox, batchOf(2));
  void outbox.send();
  assert.equal(cluster.calls.length, 1);
  outbox.wake();
  assert.deepEqual([cluster.last.keys, clock.countTimers()], [["tab.1", "tab.2"], 0]);
});

// --- bounds ---

test("a call has at most 200 batches", async () => {
  await sending(many(201));
  await answer();
  assert.deepEqual([cluster.calls[0]?.keys.length, cluster.last.keys], [200, ["tab.201"]]);
});

test("a call has at most 128 kB, unless one batch is larger", async () => {
  // A metric takes 61 bytes.
  await sending([batchOf(1, 1_000), batchOf(2, 1_000), batchOf(3, 200), batchOf(4, 3_000)]);
  await answer();
  await answer();
  assert.deepEqual(sent(), [["tab.1", "tab.2"], ["tab.3"], ["tab.4"]]);
});

test("a batch is dropped after 55 minutes, since the cluster might count it again", async () => {
  const outbox = await sending([batchOf(1, 2)]);
  await tick(55 * MINUTE_MS - 500);
  assert.equal(await pauseAfter(NO_ANSWER), 500);
  cluster.last.fail(NO_ANSWER);
  await tick(MINUTE_MS);
  assert.deepEqual([cluster.calls.length, outbox.counters.dropped, device.keys], [2, 2, []]);
});

test("recovery stops when the buffer is full, and the rest stays stored", async () => {
  leftOnDevice("ana", many(101, 100));
  const outbox = await open();
  assert.deepEqual([outbox.counters.recovered, device.keys.length], [MAX_PENDING, 101]);
});

// --- recovery ---

test("a page sends what earlier ones of its student have left, the oldest first", async () => {
  const older = { ...batchOf(5, 1, "z"), madeAtMs: Date.now() - 1 };
  leftOnDevice("ana", [batchOf(10), batchOf(2), older]);
  leftOnDevice("ben", [batchOf(1, 1, "ben")]);
  const outbox = await open();
  await answer();
  assert.deepEqual(sent(), [["z.5", "tab.2", "tab.10"]]);
  assert.deepEqual([outbox.counters.recovered, device.keys], [3, ["ben.1"]]);
});

test("waking takes over a closed tab's batches, but not the own ones again", async () => {
  const outbox = await sending(many(1));
  leftOnDevice("ana", [batchOf(1, 2, "closed")]);
  outbox.wake();
  await tick();
  await answer();
  assert.deepEqual([sent(), outbox.counters.recovered], [[["tab.1"], ["closed.1"]], 2]);
});

test("a page that is left sends what keepalive allows, and stashes for the next", async () => {
  device.losesWrites = true;
  const outbox = await open();
  add(outbox, ...many(20, 100));
  // `visibilitychange`, then `pagehide`
  outbox.leave();
  outbox.leave();
  const calls = cluster.calls.map((call) => [call.keepalive, call.keys[0], call.keys.length]);
  assert.deepEqual(calls, [
    [true, "tab.1", 5],
    [true, "tab.6", 5],
  ]);
  assert.equal((await open()).counters.recovered, 2_000);
});

test("a batch that two calls carry has one outcome", async () => {
  const outbox = await sending([batchOf(1, 3)]);
  outbox.leave();
  for (const call of cluster.calls) call.answer();
  await tick();
  assert.deepEqual([cluster.calls.length, outbox.counters.acknowledged], [2, 3]);
});

// --- refusals and passes ---

test("each metric of a batch gets the outcome that the cluster names", async () => {
  const outbox = await sending([batchOf(1, 10)]);
  await answer({ 0: { acceptedCount: 4, lateCount: 3, sampledCount: 2 } });
  const { acknowledged, late, sampled, rejected, pending } = outbox.counters;
  assert.deepEqual([acknowledged, late, sampled, rejected, pending], [4, 3, 2, 1, 0]);
});

for (const reason of ["INVALID_ARGUMENT", "ALREADY_EXISTS", "OUT_OF_RANGE"]) {
  test(`a batch that is refused with ${reason} is not sent again`, async () => {
    const outbox = await sending(many(2));
    await answer({ 0: { reason, message: "no" } });
    await tick(MINUTE_MS);
    const { rejected, acknowledged } = outbox.counters;
    assert.deepEqual([rejected, acknowledged, cluster.calls.length, device.keys], [1, 1, 1, []]);
    assert.deepEqual([outbox.problem, warnings], ["", [`GAIA: ${reason}: no`]]);
  });
}

test("after another refusal only that batch goes again, after a pause", async () => {
  const outbox = await sending(many(3));
  await answer({ 1: { reason: "NOT_YOUR_CLASS" } });
  assert.deepEqual([outbox.problem, cluster.calls.length], ["NOT_YOUR_CLASS", 1]);
  await tick(500);
  assert.deepEqual([cluster.last.keys, device.keys], [["tab.2"], ["tab.2"]]);
});

test("a new pass is asked for only when the old one is refused", async () => {
  let asked = 0;
  await sending(many(1), () => `gaiap.ana.${++asked}`);
  await pauseAfter(NO_ANSWER);
  await pauseAfter(PASS_ENDED);
  const passes = cluster.calls.map((call) => call.pass);
  assert.deepEqual(passes, ["gaiap.ana.1", "gaiap.ana.1", "gaiap.ana.2"]);
});

test("batches from before the first pass are stored and sent when it comes", async () => {
  let pass = "";
  const outbox = await sending(many(1), () => pass);
  assert.deepEqual([outbox.problem, sent(), device.keys], ["NO_PASS", [], []]);
  pass = ANA;
  await tick(500);
  assert.deepEqual([outbox.holder, sent(), device.keys], ["ana", [["tab.1"]], ["tab.1"]]);
});

test("a student's batches never go with the pass of another", async () => {
  let pass = ANA;
  const outbox = await sending(many(1), () => pass);
  pass = BEN;
  cluster.last.fail(PASS_ENDED);
  await tick(MINUTE_MS);
  assert.deepEqual([outbox.problem, outbox.stopped], ["OTHER_STUDENT", true]);
  assert.deepEqual([cluster.calls.length, device.keys], [1, ["tab.1"]]);
});

// --- the end ---

test("drain waits for the batches that it found, until its time is over", async () => {
  const outbox = await sending(many(1));
  const results: boolean[] = [];
  for (const ms of [1_000, 5_000]) void outbox.drain(ms).then((done) => results.push(done));
  add(outbox, batchOf(2));
  await tick(1_000);
  assert.deepEqual(results, [false]);
  await answer();
  assert.deepEqual([results, outbox.counters.pending], [[false, true], 1]);
});

test("close ends the retries, and leaves the batches for the next visit", async () => {
  const outbox = await sending(many(1));
  cluster.last.fail(NO_ANSWER);
  await tick();
  await outbox.close(false);
  outbox.wake();
  assert.deepEqual([clock.countTimers(), cluster.calls.length, device.keys], [0, 1, ["tab.1"]]);
});

test("close with forget deletes the student's batches of all tabs", async () => {
  const outbox = await sending(many(1));
  leftOnDevice("ana", [batchOf(1, 1, "other")]);
  leftOnDevice("ben", [batchOf(1, 1, "ben")]);
  await outbox.close(true);
  assert.deepEqual([outbox.counters.dropped, device.keys], [1, ["ben.1"]]);
});
