import assert from "node:assert/strict";
import { randomUUID } from "node:crypto";
import { describe, it, type TestContext } from "node:test";
import { setImmediate as nextTurn, setTimeout as sleep } from "node:timers/promises";
import { fromBinary } from "@bufbuild/protobuf";
import { Code, ConnectError, type HandlerContext } from "@connectrpc/connect";
import { connect } from "gaia-node";
import { BatchService, type RunBatchRequest } from "./gen/gaia/batch/v1/batch_pb.js";
import {
  type EnqueueTaskRequest,
  EnqueueTaskRequestSchema,
  TaskService,
} from "./gen/gaia/task/v1/task_pb.js";
import { gaia, ignore, startFake, startProxy, startWorker, tasks, until } from "./support.js";

const range = (length: number) => Array.from({ length }, (_, index) => index);
const dataOf = ({ payload }: { payload: Uint8Array }) => JSON.parse(`${Buffer.from(payload)}`);

/** Returns the data of the stored tasks, in the order of the queue. */
async function queued(taskType: string): Promise<unknown[]> {
  const listed = await tasks.listTasks({ taskType, pageSize: 1000 });
  return Promise.all(
    listed.tasks.map(async ({ taskId }) => dataOf((await tasks.getTask({ taskId })).task as never)),
  );
}

/** Returns a client of a fake peer, and the data of each call. `hold` may delay or fail a call. */
async function startRecorder(
  test: TestContext,
  hold: (number: number, context: HandlerContext) => unknown = () => {},
) {
  const calls: unknown[][] = [];
  const record = async (requests: EnqueueTaskRequest[], context: HandlerContext) => {
    await hold(calls.push(requests.map(dataOf)), context);
    return { results: requests.map(() => ({})) };
  };
  const enqueueTask = (request: EnqueueTaskRequest, context: HandlerContext) =>
    record([request], context).then(() => ({}));
  const runBatch = (batch: RunBatchRequest, context: HandlerContext) =>
    record(
      batch.calls.map((each) => fromBinary(EnqueueTaskRequestSchema, each.request)),
      context,
    );
  const cluster = await startFake(test, (router) =>
    router.service(TaskService, { enqueueTask }).service(BatchService, { runBatch }),
  );
  return { client: connect({ cluster }), calls };
}

describe("concurrent enqueues", () => {
  it("keep their order", async () => {
    const taskType = randomUUID();
    const added = await Promise.all(range(401).map((each) => gaia.enqueue(taskType, each)));
    const listed = await tasks.listTasks({ taskType, pageSize: 1000 });
    assert.deepEqual(
      listed.tasks.map((each) => each.taskId),
      added.map((each) => each.id),
    );
  });

  it("are stored once, although a response is lost", async (test) => {
    let calls = 0;
    const cluster = await startProxy(test, () => (++calls === 1 ? "lose the response" : undefined));
    const [client, taskType] = [connect({ cluster }), randomUUID()];
    await Promise.all(range(3).map((each) => client.enqueue(taskType, each)));
    assert.deepEqual([await queued(taskType), calls > 1], [range(3), true]);
  });

  it("are limited in number and bytes, and a large one goes alone", async (test) => {
    const { client, calls } = await startRecorder(test);
    const add = (data: unknown[]) => Promise.all(data.map((each) => client.enqueue("a", each)));
    await add(range(401));
    await add(Array(20).fill("x".repeat(4000)));
    await add([1, "x".repeat(5000), 2]);
    assert.deepEqual(
      calls.map((each) => each.length),
      [200, 200, 1, 16, 4, 2, 1],
    );
  });

  it("wait for the response to earlier ones, and then share a call", async (test) => {
    let respond = () => {};
    const held = new Promise<void>((resolve) => (respond = resolve));
    const { client, calls } = await startRecorder(test, () => held);
    const added = [];
    for (const each of range(4)) added.push(client.enqueue("a", each), await nextTurn());
    respond();
    await Promise.all(added);
    assert.deepEqual(calls, [[0], [1, 2, 3]]);
  });

  it("pass a batch that a proxy has given to a frozen peer, which is repeated", async (test) => {
    const { client, calls } = await startRecorder(test, (number, context) =>
      number === 1 ? ignore(context) : undefined,
    );
    let isDone = false;
    const first = Promise.all([client.enqueue("a", 1), client.enqueue("a", 2)]);
    void first.then(() => (isDone = true));
    await until(() => calls.length > 0);
    while (!isDone) await client.enqueue("a", 0).then(() => sleep(50));
    assert.deepEqual(calls[1], [0]);
    assert.equal(calls.filter((each) => each.length === 2).length, 2);
  });

  for (const order of [range(4), range(4).reverse()]) {
    it(`each get their own outcome, in the order ${order}`, async () => {
      const [taskType, idempotencyKey] = [randomUUID(), randomUUID()];
      const { id } = await gaia.enqueue(taskType, "first", { idempotencyKey });
      const kinds: [() => Promise<{ id: string }>, string][] = [
        [() => gaia.enqueue(taskType, "other", { idempotencyKey }), "IDEMPOTENCY_KEY_REUSED"],
        [() => gaia.enqueue(taskType, "new"), "added"],
        [() => gaia.enqueue(taskType, "first", { idempotencyKey }), "found"],
        [() => gaia.enqueue("", "untyped"), "INVALID_ARGUMENT"],
      ];
      const outcomes = order.map((index) =>
        kinds[index][0]().then(
          (task) => (task.id === id ? "found" : "added"),
          (error) => (error.code === "ALREADY_EXISTS" ? error.reason : error.code),
        ),
      );
      const expected = order.map((index) => kinds[index][1]);
      assert.deepEqual(await Promise.all(outcomes), expected);
      assert.deepEqual(await queued(taskType), ["first", "new"]);
    });
  }

  for (const [moment, wait] of Object.entries({ "at once": () => {}, connecting: nextTurn })) {
    it(`leave out those that are aborted ${moment}`, async () => {
      const [client, taskType, stop] = [connect(), randomUUID(), new AbortController()];
      const add = (data: unknown, signal?: AbortSignal) =>
        client.enqueue(taskType, data, { signal }).then(() => "added", String);
      const large = "x".repeat(5000);
      const added = [add(1, stop.signal), add(2), add(large, stop.signal), add(4)];
      await wait();
      stop.abort("left");
      assert.deepEqual(await Promise.all(added), ["left", "added", "left", "added"]);
      await add(5);
      assert.deepEqual(await queued(taskType), [2, 4, 5]);
    });
  }

  it("leave an aborted one out of the next try", async (test) => {
    const stop = new AbortController();
    const { client, calls } = await startRecorder(test, (number) => {
      if (number > 1) return;
      stop.abort();
      throw new ConnectError("no leader", Code.Unavailable);
    });
    await Promise.allSettled(range(3).map((at) => client.enqueue("a", at, at === 1 ? stop : {})));
    assert.equal(JSON.stringify(calls), "[[0,1,2],[0,2]]");
  });

  it("end their call once all have left, and later ones share one again", async (test) => {
    const stop = new AbortController();
    let hasEnded = false;
    const { client, calls } = await startRecorder(test, (number, context) => {
      if (number > 1) return;
      stop.abort();
      return ignore(context).finally(() => (hasEnded = true));
    });
    await Promise.allSettled([client.enqueue("a", 0, stop), client.enqueue("a", 1, stop)]);
    await until(() => hasEnded);
    await Promise.all([client.enqueue("a", 2), client.enqueue("a", 3)]);
    assert.equal(JSON.stringify(calls), "[[0,1],[2,3]]");
  });

  it("pause after a refusal, and are repeated together, before later ones", async (test) => {
    const later: Promise<unknown>[] = [];
    const { client, calls } = await startRecorder(test, (number) => {
      if (number > 1) return;
      later.push(client.enqueue("a", 2));
      const trailers = { "gaia-reason": "OVERLOADED", "gaia-retry-after-ms": "1000" };
      throw new ConnectError("overloaded", Code.ResourceExhausted, trailers);
    });
    await Promise.all(range(2).map((each) => client.enqueue("a", each)));
    await Promise.all(later);
    assert.equal(JSON.stringify(calls), "[[0,1],[0,1,2]]");
  });

  it("keep their place if a peer refuses only a part of their batch", async (test) => {
    const batches: unknown[][] = [];
    const refusal = { code: Code.ResourceExhausted, statusDetails: Buffer.from("\n\nOVERLOADED") };
    const runBatch = (batch: RunBatchRequest) => {
      const data = batch.calls.map((it) =>
        dataOf(fromBinary(EnqueueTaskRequestSchema, it.request)),
      );
      const isFirst = batches.push(data) === 1;
      return { results: data.map((each) => (isFirst && each >= 198 ? refusal : {})) };
    };
    const cluster = await startFake(test, (router) => router.service(BatchService, { runBatch }));
    const client = connect({ cluster });
    await Promise.all(range(202).map((each) => client.enqueue("a", each)));
    assert.deepEqual(batches, [range(200), [198, 199, 200, 201]]);
  });

  it("go alone behind a proxy without a route for batches", async (test) => {
    let refusals = 0;
    const cluster = await startProxy(test, (method) =>
      method === "RunBatch" && ++refusals ? 404 : undefined,
    );
    const [client, taskType] = [connect({ cluster, log: () => {} }), randomUUID()];
    for (const data of [range(2), [2, 3]]) {
      await Promise.all(data.map((each) => client.enqueue(taskType, each)));
    }
    assert.deepEqual([(await queued(taskType)).sort(), refusals], [range(4), 4]);
  });
});

it("a request beyond the limit of gRPC names the limits of the peer", async () => {
  const expected = { code: "INVALID_ARGUMENT", message: /a payload or a result may have 1 MiB/ };
  await assert.rejects(gaia.enqueue("a", "x".repeat(33 << 20)), expected);
});

describe("concurrent completions", () => {
  it("share a call, in which a cancelled task does not harm the others", async (test) => {
    const methods: string[] = [];
    const cluster = await startProxy(test, (method) => void methods.push(method));
    let [started, finish] = [0, () => {}];
    const finished = new Promise<void>((resolve) => (finish = resolve));
    const handler = async ({ data }: { data: number }) => {
      started += 1;
      await finished;
      return 2 * data;
    };
    const { type } = startWorker(test, handler, { cluster, concurrency: 8 });
    const added = await Promise.all(range(8).map((each) => gaia.enqueue(type, each)));
    await until(() => started === 8);
    await added[2].cancel();
    finish();
    const results = added.map((task) => task.result().catch((error) => error.state));
    assert.deepEqual(await Promise.all(results), [0, 2, "cancelled", 6, 8, 10, 12, 14]);
    assert.equal(methods.filter((each) => each === "RunBatch").length, 1);
  });
});
