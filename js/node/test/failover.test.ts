import assert from "node:assert/strict";
import { readFileSync, writeFileSync } from "node:fs";
import http2 from "node:http2";
import { describe, it, type TestContext } from "node:test";
import { setTimeout as sleep } from "node:timers/promises";
import { Code, ConnectError, type ConnectRouter, type HandlerContext } from "@connectrpc/connect";
import { connectNodeAdapter } from "@connectrpc/connect-node";
import { connect } from "gaia-node";
import { ClusterService } from "./gen/gaia/cluster/v1/cluster_pb.js";
import { TaskService, TaskState, type WatchOutputRequest } from "./gen/gaia/task/v1/task_pb.js";
import { ignore, listen, startFake, startRelay, until } from "./support.js";

const ESSAY = "x".repeat(20_000);
const FINISHED = { last: true, task: { state: TaskState.COMPLETED } };
/** Far more than a failover takes on a busy machine, and far less than the faults would last. */
const soon = (ms = 120_000) => ({ signal: AbortSignal.timeout(ms) });
const enqueued = (taskId: string) => ({ task: { taskId } });

/** Returns a client of two addresses of a fake peer, and a function that freezes the used one. */
async function connectTwice(test: TestContext, routes: (router: ConnectRouter) => unknown) {
  const peer = await startFake(test, routes);
  const relays = [await startRelay(test, peer), await startRelay(test, peer)];
  const client = connect({ cluster: relays.map((each) => each.address) });
  const freeze = () => {
    const [used] = [...relays].sort((a, b) => b.bytes - a.bytes);
    if (used) used.isFrozen = true;
  };
  return { client, freeze };
}

describe("a client", { concurrency: true }, () => {
  it("leaves a frozen peer while it keeps uploading", async (test) => {
    const { client, freeze } = await connectTwice(test, (router) =>
      router.service(TaskService, { enqueueTask: () => enqueued("t-1") }),
    );
    await client.enqueue("grade");
    freeze();
    const calls = [client.enqueue("grade", ESSAY, soon())];
    const timer = setInterval(() => calls.push(client.enqueue("grade", ESSAY, soon())), 100);
    await calls[0]?.finally(() => clearInterval(timer));
    assert.deepEqual(new Set((await Promise.all(calls)).map((task) => task.id)), new Set(["t-1"]));
  });

  it("leaves a frozen peer with a stream that expects no message for a minute", async (test) => {
    const intervals: number[] = [];
    const watchOutput = async function* (
      { intervalMs }: WatchOutputRequest,
      context: HandlerContext,
    ) {
      if (intervals.push(intervalMs) > 1) yield FINISHED;
      await ignore(context);
    };
    const { client, freeze } = await connectTwice(test, (router) =>
      router.service(TaskService, { watchOutput }),
    );
    const others = new AbortController();
    const read = (id: string, options: { signal: AbortSignal }) =>
      Array.fromAsync(client.task(id).output(options));
    for (let count = 0; count < 1200; count += 1) read("t-1", others).catch(() => {});
    const output = read("t-2", soon(60_000));
    others.abort();
    await until(() => intervals.length);
    freeze();
    assert.deepEqual([await output, intervals[0]], [[], 60_000]);
  });

  it("leaves a frozen peer while it waits for a result", async (test) => {
    let calls = 0;
    const getTask = async (_: unknown, context: HandlerContext) => {
      if (++calls === 1) await ignore(context);
      return { task: { state: TaskState.COMPLETED } };
    };
    const { client, freeze } = await connectTwice(test, (router) =>
      router.service(TaskService, { getTask }),
    );
    const result = client.task("t-1").result(soon(60_000));
    await until(() => calls);
    freeze();
    assert.equal(await result, null);
  });

  it("leaves a peer that responds to pings, but not to a call", async (test) => {
    const sessions: unknown[] = [];
    const routes = (router: ConnectRouter) =>
      router.service(TaskService, {
        enqueueTask: (_, context) => (sessions.length > 1 ? enqueued("t-1") : ignore(context)),
      });
    const server = http2.createServer(connectNodeAdapter({ routes }));
    const cluster = await listen(
      test,
      server.on("session", (each) => sessions.push(each)),
    );
    assert.equal((await connect({ cluster }).enqueue("grade", 1, soon())).id, "t-1");
  });

  it("repeats a call that a proxy has given to a frozen peer, while others succeed", async (test) => {
    let tries = 0;
    const cluster = await startFake(test, (router) =>
      router.service(TaskService, {
        enqueueTask: ({ taskType }, context) =>
          taskType === "unlucky" && ++tries === 1 ? ignore(context) : enqueued(ESSAY),
      }),
    );
    const client = connect({ cluster });
    const timer = setInterval(() => client.enqueue("grade"), 250);
    await client.enqueue("unlucky", 1, soon()).finally(() => clearInterval(timer));
    assert.ok(tries > 1);
  });

  it("finishes an upload that takes longer than a ping may", async (test) => {
    const peer = await startFake(test, (router) =>
      router.service(TaskService, { enqueueTask: ({ payload }) => enqueued(`${payload.length}`) }),
    );
    const { address } = await startRelay(test, peer, 125);
    const task = await connect({ cluster: address }).enqueue("grade", Buffer.alloc(6e5), soon());
    assert.equal(task.id, "600000");
  });

  it("gives an upload, and the ping behind it, more time with each try", async (test) => {
    const peer = await startFake(test, (router) =>
      router.service(TaskService, { enqueueTask: () => enqueued("t-1") }),
    );
    // It is smaller than the peer's window, so the peer sends nothing for 5 s.
    const { address } = await startRelay(test, peer, 2);
    const task = await connect({ cluster: address }).enqueue("grade", Buffer.alloc(1e4), soon());
    assert.equal(task.id, "t-1");
  });

  it("gives more time to an upload that has waited behind a silent one", async (test) => {
    const tries = { first: 0, second: 0, third: 0 };
    const cluster = await startFake(test, (router) =>
      router.service(TaskService, {
        enqueueTask({ taskType }, context) {
          const count = ++tries[taskType as keyof typeof tries];
          if (taskType === "first" && count === 1) return ignore(context);
          return sleep(taskType === "third" ? 4500 : 0, enqueued("t-1"));
        },
      }),
    );
    const client = connect({ cluster });
    await Promise.all(Object.keys(tries).map((type) => client.enqueue(type, Buffer.alloc(6e4))));
    assert.equal(tries.third, 1);
  });

  it("lets uploads take turns until it knows the line's speed", async (test) => {
    let open = 0;
    const counts: number[] = [];
    const enqueueTask = async () => {
      counts.push(++open);
      await sleep(300);
      open -= 1;
      return enqueued("t-1");
    };
    const cluster = await startFake(test, (router) => router.service(TaskService, { enqueueTask }));
    const client = connect({ cluster });
    await Promise.all([1, 2, 3].map(() => client.enqueue("grade", Buffer.alloc(90_000))));
    assert.ok(counts.indexOf(1, 1) > 0, `${counts} at once`);
  });

  it("waits as long as a busy peer says, and tries again", async (test) => {
    const times: number[] = [];
    const trailers = { "gaia-reason": "OVERLOADED", "gaia-retry-after-ms": "300" };
    const enqueueTask = () => {
      if (times.push(performance.now()) > 1) return enqueued("t-1");
      throw new ConnectError("busy", Code.ResourceExhausted, trailers);
    };
    const cluster = await startFake(test, (router) => router.service(TaskService, { enqueueTask }));
    assert.equal((await connect({ cluster }).enqueue("grade")).id, "t-1");
    assert.ok(Number(times[1]) - Number(times[0]) > 290);
  });

  it("pauses before it repeats a call that a flooded peer has cancelled", async (test) => {
    const times: number[] = [];
    const enqueueTask = () => {
      if (times.push(performance.now()) > 4) return enqueued("t-1");
      throw new ConnectError("", Code.Canceled);
    };
    const cluster = await startFake(test, (router) => router.service(TaskService, { enqueueTask }));
    assert.equal((await connect({ cluster }).enqueue("grade")).id, "t-1");
    assert.ok(Number(times[4]) - Number(times[0]) > 100, `${times}`);
  });

  it("continues an output at the byte where its stream broke", async (test) => {
    const output = Buffer.from("Zoë counts 💥 words");
    const watchOutput = async function* ({ offset, claimToken }: WatchOutputRequest) {
      const start = claimToken === 7n ? Number(offset) : 0;
      const piece = (from: number) => ({
        claimToken: 7n,
        offset: BigInt(from),
        data: output.subarray(from, from + 7),
      });
      yield* [piece(start), piece(start + 7)];
      if (start + 14 >= output.length) yield FINISHED;
    };
    const cluster = await startFake(test, (router) => router.service(TaskService, { watchOutput }));
    let text = "";
    for await (const piece of connect({ cluster }).task("t-1").output(soon())) {
      text += piece.text;
      assert.ok(output.toString().startsWith(text), text);
    }
    assert.equal(text, output.toString());
  });
});

describe("a client with one address", { concurrency: true }, () => {
  /** The given peer advertises another one, which is slow to check. Then it fails calls. */
  async function whoTakesOver(test: TestContext, ids: string[], discoverPeers = true) {
    const [before, after, ofOther] = ids;
    let failures: number | undefined;
    const other = await startFake(test, (router) =>
      router
        .service(ClusterService, { getStatus: () => sleep(200, { clusterId: ofOther }) })
        .service(TaskService, { enqueueTask: () => enqueued("other") }),
    );
    let statuses = 0;
    const getStatus = () => {
      statuses += 1;
      const clusterId = failures === undefined ? before : after;
      return { clusterId, writable: true, peers: [{ clientAddress: other }] };
    };
    const enqueueTask = () => {
      if (failures) throw new ConnectError(`${failures--} more`, Code.Unavailable);
      return enqueued("given");
    };
    const cluster = await startFake(test, (router) =>
      router.service(ClusterService, { getStatus }).service(TaskService, { enqueueTask }),
    );
    const client = connect({ cluster, discoverPeers, log() {} });
    do await client.enqueue("grade");
    while (discoverPeers && statuses === 0);
    await client.enqueue("grade");
    failures = ofOther === after && discoverPeers ? Infinity : 2;
    return (await client.enqueue("grade", 1, soon())).id;
  }

  it("moves to a peer that was advertised", async (test) => {
    assert.equal(await whoTakesOver(test, ["a", "a", "a"]), "other");
  });

  it("learns the others from a peer that rejects each call", async (test) => {
    const other = await startFake(test, (router) =>
      router
        .service(ClusterService, { getStatus: () => ({ clusterId: "a" }) })
        .service(TaskService, { enqueueTask: () => enqueued("other") }),
    );
    const getStatus = () => sleep(200, { clusterId: "a", peers: [{ clientAddress: other }] });
    const enqueueTask = () => Promise.reject(new ConnectError("cut off", Code.Unavailable));
    const cluster = await startFake(test, (router) =>
      router.service(ClusterService, { getStatus }).service(TaskService, { enqueueTask }),
    );
    const client = connect({ cluster, discoverPeers: true, log() {} });
    assert.equal((await client.enqueue("grade")).id, "other");
  });

  it("returns first to the address that worked, although it had failed before", async () => {
    // On real connections, a busy machine would decide whether the second address is tried.
    const { Peers } = await import(`${process.cwd()}/node_modules/gaia-node/dist/peers.js`);
    const tried: string[] = [];
    const peers = new Peers({
      given: ["given"],
      discovered: ["hidden"],
      refresh() {},
      refreshSoon() {},
      async connect(address: string) {
        tried.push(address);
        if (address === "hidden") throw new Error("no response");
        return { address, acceptsCalls: true, use: () => () => {}, retire() {} };
      },
    });
    peers.leave((await peers.acquire()).connection, new Error("one failure"));
    (await peers.acquire()).connection.acceptsCalls = false;
    await peers.acquire();
    assert.deepEqual(tried, ["given", "hidden", "given", "given"]);
  });

  it("follows its address to a restored cluster", async (test) => {
    assert.equal(await whoTakesOver(test, ["a", "b", "b"]), "other");
  });

  it("calls no peer of another cluster", async (test) => {
    assert.equal(await whoTakesOver(test, ["a", "a", "b"]), "given");
  });

  it("can be kept at that address", async (test) => {
    assert.equal(await whoTakesOver(test, ["a", "a", "a"], false), "given");
  });
});

describe("a client with credentials", { concurrency: true }, () => {
  /** Its certificate is for `localhost`, and NODE_EXTRA_CA_CERTS makes the system trust it. */
  async function startSecure(test: TestContext, file: string, onToken: (token: string) => void) {
    const enqueueTask = (_: unknown, { requestHeader }: HandlerContext) => {
      const token = `${requestHeader.get("authorization")}`.replace("Bearer ", "");
      onToken(token);
      if (!token.startsWith("revoked")) return enqueued(token);
      const trailers = { "gaia-reason": "CREDENTIAL_REVOKED" };
      throw new ConnectError("revoked", Code.Unauthenticated, trailers);
    };
    const routes = (router: ConnectRouter) => router.service(TaskService, { enqueueTask });
    const pair = { cert: readFileSync("public.pem"), key: readFileSync("public.key") };
    const server = http2.createSecureServer(pair, connectNodeAdapter({ routes }));
    const addresses = [(await listen(test, server)).replace("127.0.0.1", "localhost")];
    return (token: string, ca?: string) =>
      writeFileSync(file, `\uFEFF${JSON.stringify({ addresses, ca, token })}`);
  }
  const connectWith = (credentials: string, log?: (message: string) => void) => {
    const { addresses } = JSON.parse(readFileSync(credentials, "utf8").slice(1));
    return connect({ cluster: addresses, credentials, log });
  };

  it("needs no ca, and takes a new token, but no half-written file", async (test) => {
    const write = await startSecure(test, "renewed.json", () => {});
    write("first");
    const client = connectWith("renewed.json");
    writeFileSync("renewed.json", '{"token": "sec');
    await sleep(1100);
    assert.equal((await client.enqueue("grade")).id, "first");
    write("second");
    await until(async () => (await client.enqueue("grade")).id === "second");
  });

  it("waits for the file after its token is revoked", async (test) => {
    const write = await startSecure(test, "late.json", (token) => {
      if (token.startsWith("revoked"))
        setTimeout(() => write(token.replace("revoked", "new")), 200);
    });
    write("revoked");
    const client = connectWith("late.json");
    assert.equal((await client.enqueue("grade")).id, "new");
    write("revoked again");
    await sleep(2100); // the wait for the first token has run out
    assert.equal((await client.enqueue("grade")).id, "new again");
  });

  it("fails if no new token comes", async (test) => {
    (await startSecure(test, "revoked.json", () => {}))("revoked");
    const call = connectWith("revoked.json").enqueue("grade");
    await assert.rejects(call, { code: "UNAUTHENTICATED", reason: "CREDENTIAL_REVOKED" });
  });

  it("checks the name in a certificate, and takes a new ca", async (test) => {
    const tokens: string[] = [];
    const write = await startSecure(test, "ca.json", (token) => tokens.push(token));
    write("first", readFileSync("public.pem", "utf8"));
    // The first warning may be about a busy machine, but the name would fail each later try too.
    const client = connectWith("ca.json", () => write("second"));
    await client.enqueue("grade", 1, soon());
    assert.deepEqual(new Set(tokens), new Set(["second"]));
  });
});
