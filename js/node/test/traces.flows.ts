// tests/e2e/test_node_dialogs.py runs these tests, and serves the flow `traced`.

import assert from "node:assert/strict";
import { createRequire } from "node:module";
import { after, it } from "node:test";
import { connect, type Job } from "gaia-node";

// The package does not depend on OpenTelemetry, so these come from its development tools.
const load = createRequire(process.env.TOOLS ?? "");
const { trace } = load("@opentelemetry/api");
new (load("@opentelemetry/sdk-trace-node").NodeTracerProvider)().register(); // it has no exporter

const gaia = connect({ school: "oak" });
const traceId = (): string => trace.getActiveSpan()?.spanContext().traceId ?? "";
const where = (job: Job) => [traceId(), job.headers.lang ?? "", job.headers.page ?? ""];
const stopping = new AbortController();
const serving = connect().serve({ where }, { signal: stopping.signal });
after(() => {
  stopping.abort();
  return serving;
});

const inRequest = (call: () => Promise<void>): Promise<void> =>
  trace.getTracer("web").startActiveSpan("POST", call);

it("runs a task with the headers and in the trace of its enqueue", () =>
  inRequest(async () => {
    const task = await gaia.enqueue("where", null, { headers: { lang: "de" } });
    assert.match(traceId(), /^\w{32}$/);
    assert.deepEqual(await task.result(), [traceId(), "de", ""]);
  }));

it("runs each reply in the trace of its own request", async () => {
  async function say(page: string) {
    const chat = await gaia.ensure("traced", "ana", null, { headers: { lang: "de" } });
    const reply = await chat.ask("tutor", "ice", { headers: { page } });
    assert.deepEqual(await reply.result(), [traceId(), "de", page]);
  }
  for (const page of ["1", "2"]) await inRequest(() => say(page));
  await say("untraced");
});

it("refuses wrong headers and schools", async () => {
  for (const headers of [{ page: 7 }, new Map(), null, "page"] as never[]) {
    await assert.rejects(gaia.enqueue("where", null, { headers }), TypeError);
  }
  for (const school of ["", "oak tree", 7] as never[]) {
    assert.throws(() => connect({ school }), TypeError);
  }
  await assert.rejects(connect({ school: "elm" }).enqueue("where"), { reason: "WRONG_CELL" });
});
