// What counts as a pass, and an app in Node that gets none.

import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { test } from "node:test";
import { askForPass, type PassSource } from "../src/pass.js";

const PASS = "gaiap.ana.sealed";

test("the answer of /passes is as good as the pass in it", async () => {
  const answer = { pass: PASS, expiresInS: 60 };
  for (const given of [`${PASS}\n`, answer, JSON.stringify(answer), JSON.stringify(PASS)]) {
    assert.deepEqual(await askForPass(async () => given), { text: PASS, holder: "ana" });
  }
});

test("the message says what came instead of a pass, and never quotes it", async () => {
  for (const [given, said] of [
    ["", /nothing.*data-pass/],
    [undefined, /nothing/],
    ["gaia_secret0123456789abcdef", /a token/],
    ["<!doctype html>secret", /HTML/],
    ['{"pass": "secret"}', /JSON without/],
    [new Response("secret"), /no text/],
    ["a secret", /another text/],
  ] as [PassSource, RegExp][]) {
    await assert.rejects(askForPass(given), ({ message }: Error) => {
      assert.match(message, said);
      return !message.includes("secret");
    });
  }
});

test("Node ends while an app waits for its pass, but not while a metric does", () => {
  const run = (then: string) => {
    const program = `
      import { connect } from "../gaia_grpc/web/sdk/gaia.mjs";
      let asked = 0;
      const pass = () => (++asked < 2 ? "" : process.exit(7));
      const app = connect({ url: "http://127.0.0.1:1", pass });
      setTimeout(() => { ${then} });`;
    return spawnSync(process.execPath, ["--input-type=module", "-e", program]).status;
  };
  assert.deepEqual([run(""), run("app.error()")], [0, 7]);
});
