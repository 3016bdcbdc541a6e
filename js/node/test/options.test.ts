// Options in pairs, each in every call that takes it, and lists whose items differ.

import assert from "node:assert/strict";
import { randomUUID } from "node:crypto";
import { writeFileSync } from "node:fs";
import { describe, it, type TestContext } from "node:test";
import { runInNewContext } from "node:vm";
import { Code } from "@connectrpc/connect";
import { type ConnectOptions, connect } from "gaia-node";
import { type ListTasksRequest, TaskService } from "./gen/gaia/task/v1/task_pb.js";
import { gaia, internal, refusal, startFake, stored } from "./support.js";

const { readSettings } = await internal("settings");
const bothOrders = <Item>(...items: Item[]) => [items, [...items].reverse()];

describe("the settings", () => {
  /** No peer is called. */
  function settingsOf(options: ConnectOptions, variables: Record<string, string>) {
    const before = { ...process.env };
    Object.assign(process.env, { GAIA_CLUSTER: "", GAIA_CREDENTIALS: "" }, variables);
    try {
      return readSettings(options);
    } finally {
      for (const name of Object.keys(process.env)) if (!(name in before)) delete process.env[name];
      Object.assign(process.env, before);
    }
  }

  function fileWith(addresses: string): string {
    const path = `${randomUUID()}.json`;
    writeFileSync(path, JSON.stringify({ addresses }));
    return path;
  }

  it("prefer an option to its variable, and both to the credentials file", () => {
    const [credentials, GAIA_CREDENTIALS] = [fileWith("127.0.0.1:3"), fileWith("127.0.0.1:4")];
    const [cluster, GAIA_CLUSTER] = ["127.0.0.1:1", "127.0.0.1:2"];
    const found = [
      settingsOf({ cluster, credentials }, { GAIA_CLUSTER, GAIA_CREDENTIALS }),
      settingsOf({ credentials }, { GAIA_CLUSTER, GAIA_CREDENTIALS }),
      settingsOf({ credentials }, { GAIA_CREDENTIALS }),
      settingsOf({}, { GAIA_CREDENTIALS }),
    ];
    assert.deepEqual(
      found.map((each) => each.addresses.given),
      [1, 2, 3, 4].map((port) => [`127.0.0.1:${port}`]),
    );
  });

  it("discover peers as the option says, or else as each word of the variable does", () => {
    const discovers = (discoverPeers: boolean | undefined, GAIA_DISCOVER_PEERS: string) => {
      let hasAsked = false;
      const use = () => {
        hasAsked = true;
        throw new Error("no peer");
      };
      settingsOf({ discoverPeers }, { GAIA_DISCOVER_PEERS }).addresses.refresh({ use });
      return hasAsked;
    };
    const words = { true: ["", "1", "TRUE", "yes", " on"], false: ["0", "False", "no", "off "] };
    for (const [meaning, list] of Object.entries(words)) {
      for (const word of list) {
        const found = [undefined, true, false].map((option) => discovers(option, word));
        assert.deepEqual(found, [meaning === "true", true, false], word);
      }
    }
    assert.throws(() => discovers(undefined, "never"), /must be true or false, not "never"/);
  });
});

describe("one wrong item among right ones", { concurrency: true }, () => {
  it("is named among addresses", () => {
    for (const cluster of bothOrders("127.0.0.1:1", "localhost")) {
      assert.throws(() => connect({ cluster }), /must be HOST:PORT, but is "localhost"/);
    }
  });

  it("is refused among handlers", async () => {
    for (const entries of bothOrders<[string, unknown]>(["a", () => {}], ["b", undefined])) {
      const served = gaia.serve(Object.fromEntries(entries) as never, {
        signal: AbortSignal.abort(),
      });
      await assert.rejects(served, /a function for each task type/);
    }
  });

  it("is found among the numbers of a result", async () => {
    const { decode } = await internal("values");
    for (const numbers of bothOrders("1", "9007199254740993")) {
      assert.throws(() => decode(Buffer.from(`[${numbers}]`), "it"), /would round/);
    }
  });
});

describe("a status", { concurrency: true }, () => {
  async function statusOf(test: TestContext, task: object, pages: string[][] = []) {
    const listTasks = ({ pageToken }: ListTasksRequest) => {
      const at = Number(pageToken);
      const tasks = pages[at].map((idempotencyKey) => ({ idempotencyKey }));
      return { tasks, nextPageToken: at + 1 < pages.length ? `${at + 1}` : "" };
    };
    const cluster = await startFake(test, (router) =>
      router.service(TaskService, { getTask: () => ({ task }), listTasks }),
    );
    return connect({ cluster }).task("t-1").status();
  }

  it("has the steps between events, and none of a worker's own format", async (test) => {
    const stepsOf = async (...entries: object[]) => {
      const checkpoint = Buffer.from(entries.map((each) => `${JSON.stringify(each)}\n`).join(""));
      return (await statusOf(test, { checkpoint })).steps;
    };
    const [greet, grade] = ["greet", "grade"].map((step) => ({ step, value: null }));
    const event = { step: "0", value: null, event: "map" };
    assert.deepEqual(await stepsOf(event, greet, event, grade), ["greet", "grade"]);
    for (const entries of bothOrders<object>(greet, { step: "own" })) {
      assert.deepEqual(await stepsOf(...entries), []);
    }
  });

  it("has the round, and each kind of wait from all pages", async (test) => {
    const pages = [["nap//sleep", "inbox/3//signal"], ["verdict//signal"]];
    const { round, waits } = await statusOf(test, { round: 4n, openChildCount: 3 }, pages);
    assert.deepEqual(
      [round, ...waits.map(({ kind, name }) => `${kind} ${name}`)],
      [4, "sleep nap", "mailbox inbox", "signal verdict"],
    );
  });
});

describe("a call", { concurrency: true }, () => {
  it("stores bytes unchanged, with or without a key, and of any realm", async () => {
    const text = '{"b": 1, "a": 2}';
    const foreign = runInNewContext("Uint8Array").from(Buffer.from(text));
    for (const data of [Buffer.from(text), Buffer.of(0xff), foreign]) {
      for (const idempotencyKey of [undefined, randomUUID()]) {
        const { id } = await gaia.enqueue("idle", data, { idempotencyKey });
        assert.deepEqual([...(await stored(id)).payload], [...data]);
      }
    }
  });

  it("gives the reason of a cancellation to those who wait", async () => {
    const task = await gaia.enqueue("idle");
    await task.cancel("the lesson is over");
    await assert.rejects(task.result(), /was cancelled: .*the lesson is over/);
  });

  it("ends with the reason of its signal, before it reaches a peer", async () => {
    // The peer would refuse this task and this cursor.
    const [task, after] = [gaia.task("t-999999999999"), "1@other"];
    const options = { signal: AbortSignal.abort(new Error("gone")) };
    await assert.rejects(gaia.find("idle", "key", options), /gone/);
    await assert.rejects(gaia.alerts({ ...options, after }).next(), /gone/);
    await assert.rejects(task.status(options), /gone/);
    await assert.rejects(task.resultBytes(options), /gone/);
    await assert.rejects(task.output(options).next(), /gone/);
    await assert.rejects(task.send("verdict", 1, options), /gone/);
  });

  for (const name of ["DeadlineExceeded", "Internal", "Unknown"] as const) {
    it(`is repeated after ${name}, although the peer gives a reason`, async (test) => {
      let tries = 0;
      const getTask = () => (++tries > 1 ? { task: {} } : Promise.reject(refusal(Code[name])));
      const cluster = await startFake(test, (router) => router.service(TaskService, { getTask }));
      await connect({ cluster }).task("t-1").status();
      assert.ok(tries > 1);
    });
  }
});
