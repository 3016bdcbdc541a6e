import assert from "node:assert/strict";
import { randomUUID } from "node:crypto";
import { describe, it } from "node:test";
import { type AlertOptions, connect, type Task } from "gaia-node";
import { gaia, metrics, PEER, startProxy, startWorker, stored, tasks } from "./support.js";

describe("a caller", { concurrency: true }, () => {
  it("enqueues once, although a response is lost and a peer is down", async (test) => {
    let calls = 0;
    const proxy = await startProxy(test, () => (++calls === 1 ? "lose the response" : undefined));
    const taskType = randomUUID();
    const { id } = await connect({ cluster: ["127.0.0.1:0", proxy] }).enqueue(taskType);
    const listed = await tasks.listTasks({ taskType });
    assert.deepEqual([calls > 1, listed.tasks.map((each) => each.taskId)], [true, [id]]);
  });

  it("passes its options on", async () => {
    const options = { priority: 3, maxRetries: 7, fairKey: "5b", account: "north" };
    const { id } = await gaia.enqueue("idle", 1, { ...options, delayMs: 6e5, deadlineMs: 9e5 });
    const { priority, maxRetries, fairKey, account, ...task } = await stored(id);
    assert.deepEqual({ priority, maxRetries, fairKey, account }, options);
    const times = [task.availableTime, task.deadlineTime].map((each) => Number(each?.seconds));
    assert.deepEqual(
      times.map((each) => each - Number(task.createTime?.seconds)),
      [600, 900],
    );
  });

  it("has keys that ignore the order of an object, which the handler still gets", async () => {
    const options = { idempotencyKey: randomUUID() };
    const { id } = await gaia.enqueue("idle", { b: 1, a: 2 }, options);
    assert.equal((await gaia.enqueue("idle", { a: 2, b: 1 }, options)).id, id);
    assert.equal(Buffer.from((await stored(id)).payload).toString(), '{"b":1,"a":2}');
    await assert.rejects(gaia.enqueue("idle", { a: 3 }, options), {
      name: "GaiaError",
      code: "ALREADY_EXISTS",
      reason: "IDEMPOTENCY_KEY_REUSED",
    });
  });

  it("is told when the output starts again", async (test) => {
    let onRead = () => {};
    const read = new Promise<void>((resolve) => (onRead = resolve));
    const { type } = startWorker(test, async (job) => {
      job.write(`attempt ${job.attempt}`);
      await read;
      if (job.attempt === 1) throw new Error("again");
    });
    let shown = "";
    for await (const { text, restarted } of (await gaia.enqueue(type)).output()) {
      shown = restarted ? text : shown + text;
      if (shown) onRead();
    }
    assert.equal(shown, "attempt 2");
  });

  it("stops waiting at its signal, and for an unknown task", async () => {
    const task: Task<number> = await gaia.enqueue<number>("idle");
    await assert.rejects(task.result({ signal: AbortSignal.timeout(200) }), {
      name: "TimeoutError",
    });
    await assert.rejects(gaia.task("t-999999999999").result(), { code: "NOT_FOUND" });
    // @ts-expect-error: the result is a number
    task satisfies Task<string>;
  });

  it("names the cause of a wrong input", async (test) => {
    assert.throws(() => connect({ cluster: `http://${PEER}` }), /must be HOST:PORT/);
    assert.throws(() => connect({ credentials: "package.json" }), /not a credentials file/);
    await assert.rejects(gaia.enqueue("idle", { at: new Date(NaN) }), /no Date at the key "at"/);
    await assert.rejects(gaia.enqueue("idle", 1, { delayMs: -1 }), /delayMs must be/);
    const { type } = startWorker(test, () => Buffer.from("plain"));
    await assert.rejects((await gaia.enqueue(type)).result(), /result of task .* is not JSON/);
  });

  it("continues alerts after a cursor, but not that of another cluster", async () => {
    const classroomId = randomUUID();
    const next = async (options: AlertOptions) => {
      for await (const event of gaia.alerts({ classroomId, ...options })) return event;
      throw new Error("the alerts have ended");
    };
    let sequence = 0n;
    const askForHelp = (studentId: string) => {
      const source = { sourceId: classroomId, sourceEpoch: 1n, sequence: ++sequence };
      const batch = { ...source, classroomId, studentId, appName: "math" };
      return metrics.publishMetrics({
        batches: [{ ...batch, metrics: [{ metricType: "help", value: 1 }] }],
      });
    };
    let hasSubscribed = false;
    const first = next({ after: undefined }).finally(() => (hasSubscribed = true));
    while (!hasSubscribed) await askForHelp(`early-${sequence}`);
    await askForHelp("ben");
    const { cursor, change } = await first;
    assert.equal(change, "ALERT_CHANGE_OPENED");
    const missed = await next({ after: cursor, studentId: "ben" });
    assert.deepEqual([missed.alert.studentId, missed.alert.resolvedBy], ["ben", ""]);
    await assert.rejects(next({ after: "1@other" }), { reason: "CLUSTER_MISMATCH" });
  });
});
