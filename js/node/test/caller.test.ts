import assert from "node:assert/strict";
import { randomUUID } from "node:crypto";
import { writeFileSync } from "node:fs";
import http2 from "node:http2";
import net from "node:net";
import { describe, it } from "node:test";
import type { ConnectRouter } from "@connectrpc/connect";
import { connectNodeAdapter } from "@connectrpc/connect-node";
import { type AlertEvent, connect, type Task } from "gaia-node";
import {
  type GetTaskRequest,
  TaskService,
  TaskState,
  type WatchOutputRequest,
} from "./gen/gaia/task/v1/task_pb.js";
import { gaia, listen, PEER, startProxy, startWorker, stored, tasks } from "./support.js";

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

  it("has keys that tell long integers apart", async () => {
    const options = { idempotencyKey: randomUUID() };
    const { rawJSON } = JSON as JSON & { rawJSON(text: string): object };
    await gaia.enqueue("idle", { id: rawJSON("9007199254740992") }, options);
    await assert.rejects(gaia.enqueue("idle", { id: rawJSON("9007199254740993") }, options), {
      reason: "IDEMPOTENCY_KEY_REUSED",
    });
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

  it("is not told of a new attempt while there is no text to discard", async (test) => {
    const watchOutput = async function* () {
      yield { claimToken: 1n };
      yield { claimToken: 2n, restarted: true };
      yield { claimToken: 2n, data: Buffer.from("two") };
      yield { claimToken: 3n, restarted: true };
      yield { claimToken: 4n, restarted: true };
      yield { claimToken: 4n, last: true, task: { state: TaskState.COMPLETED } };
    };
    const routes = (router: ConnectRouter) => router.service(TaskService, { watchOutput });
    const client = connect({
      cluster: await listen(test, http2.createServer(connectNodeAdapter({ routes }))),
    });
    const pieces = [];
    for await (const piece of client.task("t-1").output()) pieces.push(piece);
    assert.deepEqual(pieces, [
      { text: "two", restarted: false },
      { text: "", restarted: true },
    ]);
  });

  it("asks for fewer progress messages while it reads many outputs", async (test) => {
    const intervals: number[] = [];
    const watchOutput = async function* ({ intervalMs }: WatchOutputRequest) {
      intervals.push(intervalMs);
      yield { last: true, task: { state: TaskState.COMPLETED } };
    };
    const routes = (router: ConnectRouter) => router.service(TaskService, { watchOutput });
    const client = connect({
      cluster: await listen(test, http2.createServer(connectNodeAdapter({ routes }))),
    });
    const read = () => Array.fromAsync(client.task("t-1").output());
    await Promise.all(Array.from({ length: 100 }, read));
    assert.ok(Math.max(...intervals) > 5000);
    await read();
    assert.equal(intervals.at(-1), 1000);
  });

  it("repeats the wait for a result, and waits longer beside many others", async (test) => {
    const waits: bigint[] = [];
    const getTask = ({ wait }: GetTaskRequest) => {
      const isFirst = waits.push(wait?.seconds ?? 0n) === 1;
      return { task: { state: isFirst ? TaskState.CLAIMED : TaskState.COMPLETED } };
    };
    const routes = (router: ConnectRouter) => router.service(TaskService, { getTask });
    const client = connect({
      cluster: await listen(test, http2.createServer(connectNodeAdapter({ routes }))),
    });
    await client.task("t-1").result();
    assert.deepEqual(waits, [1n, 1n]);
    await Promise.all(Array.from({ length: 100 }, () => client.task("t-1").result()));
    assert.ok(waits.includes(6n));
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

  it("names the cause of a wrong input", async () => {
    assert.throws(() => connect({ cluster: `http://${PEER}` }), /must be HOST:PORT/);
    assert.throws(() => connect({ credentials: "package.json" }), /not a credentials file/);
    await assert.rejects(gaia.enqueue("idle", { at: new Date(NaN) }), /no Invalid Date at the key/);
    await assert.rejects(gaia.enqueue("idle", 1, { delayMs: -1 }), /delayMs must be/);
    await assert.rejects(gaia.enqueue("idle", 1, { deadlineMs: 0 }), /deadlineMs .* from 1 to/);
    await assert.rejects(gaia.enqueue("idle", 1, { priority: 1.5 }), /priority must be an integer/);
    await assert.rejects(gaia.enqueue("idle", 1, { maxRetries: Infinity }), /maxRetries must be/);
    assert.throws(() => connect({ credentials: "out" }), /credentials file out .*EISDIR/);
  });

  it("names the cause of a wrong port, or of credentials for a plain cluster", async (test) => {
    const cluster = process.env.PEER_PORT_ADDRESS;
    await assert.rejects(connect({ cluster }).enqueue("idle"), {
      code: "UNIMPLEMENTED",
      message: new RegExp(`^${cluster}: .*instead of the client port`),
    });
    writeFileSync("dummy.json", JSON.stringify({ ca: "", token: "dummy" }));
    // A real peer also resets the connection, and that may be noticed first.
    const plain = net.createServer((socket) =>
      socket
        .on("error", () => {})
        .resume()
        .write("no TLS"),
    );
    const options = { cluster: await listen(test, plain), credentials: "dummy.json" };
    const warned = new AbortController();
    // On a busy machine, a try may end with "no response" instead.
    const log = (message: string) => /no response/.test(message) || warned.abort(message);
    const call = connect({ ...options, log }).enqueue("idle", 1, warned);
    await assert.rejects(call, /speaks no TLS, but credentials are set/);
  });

  it("gets the bytes of a result that is not JSON, or would be rounded", async (test) => {
    const { type } = startWorker(test, (job) => job.payload);
    const causes = { plain: /not JSON.*resultBytes/, "9007199254740993": /round.*resultBytes/ };
    for (const [text, message] of Object.entries(causes)) {
      const task = await gaia.enqueue(type, Buffer.from(text));
      await assert.rejects(task.result(), { name: "TypeError", message });
      assert.equal(Buffer.from(await task.resultBytes()).toString(), text);
      await assert.rejects(task.cancel(), { reason: "ILLEGAL_TRANSITION" });
    }
  });

  it("continues alerts after a cursor, but not that of another cluster", async (test) => {
    const find = async (after: string | undefined, isWanted: (event: AlertEvent) => boolean) => {
      for await (const event of gaia.alerts({ kind: "ALERT_KIND_OPERATIONAL", after })) {
        if (isWanted(event)) return event;
      }
      throw new Error("the alerts have ended");
    };
    const raiseAlert = async () => {
      const { type } = startWorker(test, () => Promise.reject(new Error("a dead letter")));
      await assert.rejects((await gaia.enqueue(type, null, { maxRetries: 0 })).result());
      return type;
    };
    let hasSubscribed = false;
    const first = find(undefined, () => true).finally(() => (hasSubscribed = true));
    while (!hasSubscribed) await raiseAlert();
    const { cursor, sequence } = await first;
    const type = await raiseAlert();
    assert.equal(Number((await find(cursor, () => true)).sequence), Number(sequence) + 1);
    const { change, alert } = await find(cursor, (event) => event.alert.subject === type);
    assert.deepEqual([change, alert.resolvedBy], ["ALERT_CHANGE_OPENED", ""]);
    await assert.rejects(
      find("1@other", () => true),
      { reason: "CLUSTER_MISMATCH" },
    );
  });
});
