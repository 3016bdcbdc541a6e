// What a call makes of the responses of the gateway, and of proxies in front of it.

import assert from "node:assert/strict";
import { test } from "node:test";
import { call, pauseAfter } from "../src/call.js";

const TARGET = { url: "http://127.0.0.1:1", method: "Service/Method", pass: "pass" };
const LIMIT = { "gaia-reason": "PASS_LIMIT" };
const LONGEST_FIRST_PAUSE_MS = 500;

type Form = [name: string, status: number, headers: Record<string, string>, body: string];
const FORMS: [...Form, reason: string, pauseMs: number][] = [
  ["seconds", 429, { ...LIMIT, "retry-after": "7" }, "{}", "PASS_LIMIT", 7000],
  ["capitals", 429, { "GAIA-REASON": "BUSY", "RETRY-AFTER": "1.5" }, "{}", "BUSY", 1500],
  ["a day", 429, { ...LIMIT, "retry-after": "86400" }, "{}", "PASS_LIMIT", 60_000],
  ["a date", 429, { ...LIMIT, "retry-after": new Date(0).toUTCString() }, "{}", "PASS_LIMIT", 0],
  ["a body that a proxy has replaced", 429, LIMIT, "<h1>Error</h1>", "PASS_LIMIT", 0],
  ["a proxy's refusal", 403, { "retry-after": "7" }, '{"message": "no"}', "NO_ANSWER", 0],
  ["a login page", 200, {}, "<h1>Guest network</h1>", "NO_ANSWER", 0],
  ["the JSON of another server", 200, {}, '{"status": "ok"}', "NO_ANSWER", 0],
  ["null", 200, {}, "null", "NO_ANSWER", 0],
];

for (const [name, status, headers, body, reason, pauseMs] of FORMS) {
  test(`a failed call has its reason and its pause: ${name}`, async ({ mock }) => {
    mock.method(globalThis, "fetch", async () => new Response(body, { status, headers }));
    mock.method(Math, "random", () => 1);
    const outcome = call<{ results: [] }>(TARGET, {}, (answer) => answer.results);
    const problem = await outcome.then(
      () => assert.fail("the call succeeded"),
      (error) => error,
    );
    assert.equal(problem.reason, reason);
    assert.equal(pauseAfter(1, problem), pauseMs || LONGEST_FIRST_PAUSE_MS);
  });
}
