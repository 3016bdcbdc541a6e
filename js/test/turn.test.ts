// When an app sends its metrics, with a fake server and clock.

import "fake-indexeddb/auto";
import assert from "node:assert/strict";
import { afterEach, beforeEach, mock, test } from "node:test";
import { type Clock, install } from "@sinonjs/fake-timers";
import { type App, connect } from "../src/app.js";

let clock: Clock;
let app: App;
let header: string;
let sentAtMs: number;
let students = 0;

beforeEach(() => {
  clock = install({ now: 1_800_000_000_000, toFake: ["Date", "setTimeout", "clearTimeout"] });
  mock.method(globalThis, "fetch", async () => {
    sentAtMs = Date.now();
    const headers = new Headers(header ? { "Gaia-Turn": header } : {});
    return { ok: true, headers, json: async () => ({ results: [{ acceptedCount: 1 }] }) };
  });
  app = connect({ url: "http://127.0.0.1", pass: `gaiap.student${++students}.first` });
});

afterEach(async () => {
  await app.close();
  clock.uninstall();
  mock.restoreAll();
});

async function receive(given: string): Promise<void> {
  header = given;
  app.error();
  await clock.tickAsync(0);
}

async function delayMs(metricType: string): Promise<number> {
  const beginMs = Date.now();
  app.record(metricType);
  await clock.tickAsync(3_000);
  return sentAtMs - beginMs;
}

for (const [given, laterMs, expectedMs] of [
  ["2500/3000", 0, 2_500],
  ["200/3000", 6_500, 2_700],
  ["200/1000", 0, 200],
  ["59000/60000", 0, 2_000],
  ["2500/3000", 120_000, 1_000],
  ["2500/3000", -3_600_000, 1_000],
  ["", 0, 1_000],
  ["0/1", 0, 1_000],
  ["-5/3000", 0, 1_000],
] as const) {
  test(`${laterMs} ms after the header "${given}", a metric waits ${expectedMs} ms`, async () => {
    await receive("1700/2000");
    await receive(given);
    clock.setSystemTime(Date.now() + laterMs);
    assert.equal(await delayMs("key"), expectedMs);
  });
}

test("urgent metrics wait for no turn", async () => {
  await receive("2500/3000");
  for (const each of ["error", "hesitation", "help"]) assert.equal(await delayMs(each), 0);
});
