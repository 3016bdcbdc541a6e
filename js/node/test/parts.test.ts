// Parts of the package whose state no call shows, or only after minutes.

import assert from "node:assert/strict";
import { once } from "node:events";
import { describe, it } from "node:test";
import { setImmediate as nextTurn } from "node:timers/promises";
import { Code, ConnectError } from "@connectrpc/connect";
import { TaskService } from "./gen/gaia/task/v1/task_pb.js";
import { internal, PEER, startFake } from "./support.js";

const { AddressBook } = await internal("addresses");
const { Batches } = await internal("batches");
const { Cluster } = await internal("cluster");
const { Output } = await internal("output");
const { Peers } = await internal("peers");
const { UploadWindow } = await internal("uploads");
const { Watchdog } = await internal("watchdog");

describe("the known peers", () => {
  it("lose a member only to a complete list from a peer that takes writes", async (test) => {
    let nowMs = 0;
    test.mock.method(performance, "now", () => nowMs);
    const book = new AddressBook(["given:1"], true, undefined);
    const learn = async (writable: boolean, ...addresses: string[]) => {
      const peers = addresses.map((clientAddress) => ({ clientAddress }));
      const unary = async () => ({ message: { clusterId: "c-1", writable, peers } });
      nowMs += 60_000;
      book.refresh({ address: "given:1", use() {}, transport: () => ({ unary }) });
      await nextTurn();
      return book.discovered.join(" ");
    };
    assert.equal(await learn(true, "given:1", "a:1", "b:1"), "a:1 b:1");
    assert.equal(await learn(true, "", "c:1"), "a:1 b:1 c:1");
    assert.equal(await learn(true, "c:1", ""), "a:1 b:1 c:1");
    assert.equal(await learn(false, "d:1"), "a:1 b:1 c:1 d:1");
    assert.equal(await learn(true, "given:1", "b:1", "e:1"), "b:1 e:1");
  });

  it("are tried as they are after a gap, without one that was removed in it", async () => {
    const tried: string[] = [];
    const book = {
      given: ["given"],
      discovered: ["removed", "kept"],
      async connect(address: string) {
        tried.push(address);
        throw new Error("refused");
      },
    };
    const peers = new Peers(book);
    await assert.rejects(peers.acquire(), /refused/);
    book.discovered = ["added", "kept"];
    tried.length = 0;
    await assert.rejects(peers.acquire(), /refused/);
    assert.deepEqual(tried.sort(), ["added", "given", "kept"]);
  });
});

describe("a part that has been used", { concurrency: true }, () => {
  it("is an output that sends again after it was idle", async () => {
    const sent: string[] = [];
    const output = new Output((at: bigint, data: Buffer) => sent.push(`${at} ${data}`), 0, 100);
    for (const text of ["one", "two"]) {
      output.write(text);
      await output.flush();
    }
    assert.deepEqual(sent, ["0 one", "3 two"]);
  });

  it("is a window that needs no time after uploads, however they have ended", async () => {
    const window = new UploadWindow();
    for (const isDelivered of [false, true, false]) {
      const leave = await window.enter({ bytes: 50_000, timeFactor: 2 });
      assert.ok(window.neededMs > 0);
      leave(isDelivered);
      assert.equal(window.neededMs, 0);
    }
  });

  it("is a watchdog that watches again, and forgets a ping that got its response", async () => {
    let [bytes, isClosed] = [0, false];
    const watchdog = new Watchdog({
      bytesRead: () => bytes,
      uploadMs: () => 0,
      ping: () => (bytes += 17),
      close: () => (isClosed = true),
    });
    watchdog.watch({}, 0)();
    const controller = new AbortController();
    // It counts ticks, so the ping comes at 2.5 s of this limit, however busy the machine is.
    const unwatch = watchdog.watch({ controller, method: "GetTask" }, 4000);
    await once(controller.signal, "abort");
    unwatch();
    assert.deepEqual([bytes, isClosed], [17, false]);
  });
});

describe("a refused batch", { concurrency: true }, () => {
  for (const types of [
    ["late", "patient", "patient"],
    ["patient", "patient", "late"],
  ]) {
    it(`sends alone only the call whose time is over, among ${types}`, async () => {
      const sent: unknown[] = [];
      const call = async (_: unknown, request: (() => { calls: [] }) | { taskType: string }) => {
        if (typeof request !== "function") return sent.push(request.taskType);
        const { calls } = request();
        const refused = { code: Code.ResourceExhausted, statusDetails: "\n\nOVERLOADED" };
        const accepted = { code: 0, statusDetails: "", response: new Uint8Array() };
        const result = sent.push(calls.length) === 1 ? refused : accepted;
        return { results: calls.map(() => result) };
      };
      const batches = new Batches({ call }, TaskService.method.enqueueTask);
      await Promise.all(
        types.map((taskType) => batches.call({ taskType }, { givesUp: () => taskType === "late" })),
      );
      assert.deepEqual(sent, [3, "late", 2]);
    });
  }
});

describe("a refusal before any method", { concurrency: true }, () => {
  /** The token goes without TLS. A call that is not refused for good ends as `UNAVAILABLE`. */
  const call = (address: string, token: string, method: object = TaskService.method.getTask) => {
    const addresses = new AddressBook([address], false, undefined);
    const cluster = new Cluster({ addresses, credentials: { content: { token } }, log() {} });
    return cluster.call(method, {}, { givesUp: (failures: number) => failures > 10 });
  };

  it("is final for metadata that is too large for the peer", async () => {
    await assert.rejects(call(PEER, "x".repeat(20_000)), { code: "RESOURCE_EXHAUSTED" });
  });

  it("is final in the words of the transport nghttp2 too", async (test) => {
    const text = "the metadata has 20000 bytes, at most 16384 are allowed";
    const getTask = () => Promise.reject(new ConnectError(text, Code.ResourceExhausted));
    const address = await startFake(test, (router) => router.service(TaskService, { getTask }));
    await assert.rejects(call(address, ""), { code: "RESOURCE_EXHAUSTED" });
  });

  it("names the address of a peer that lacks the method", async () => {
    const missing = { ...TaskService.method.getTask, name: "Missing" };
    const message = new RegExp(`^${PEER}: no such method`);
    await assert.rejects(call(PEER, "", missing), { code: "UNIMPLEMENTED", message });
  });
});
