// tests/e2e/test_node_dialogs.py runs these tests as a `caller`, and serves the flow `chat`.

import assert from "node:assert/strict";
import { randomUUID } from "node:crypto";
import { describe, it } from "node:test";
import { connect, type Task } from "gaia-node";

const gaia = connect();
const NO_REPLY = { name: "GaiaError", code: "FAILED_PRECONDITION", reason: "NO_REPLY" };

async function newChat(type = "chat") {
  const key = randomUUID();
  return { key, chat: await gaia.ensure(type, key, []) };
}

const say = async (chat: Task, text: string) => (await chat.ask("tutor", text)).result();

describe("a dialog", { concurrency: true }, () => {
  it("streams each reply, and has it in the state at once", async () => {
    const { key, chat } = await newChat();
    assert.deepEqual(await gaia.state("chat", key), []);
    const history = [];
    for (const question of ["ice", "Zoë", "ice"]) {
      const reply = await chat.ask("tutor", question);
      let shown = "";
      for await (const { text } of reply.output()) shown += text;
      assert.deepEqual([shown, await reply.result()], Array(2).fill(`About ${question}`));
      history.push(question, shown);
      assert.deepEqual(await gaia.state("chat", key), history);
    }
  });

  it("replies once to a message id, also in the key's next flow", async () => {
    const { key, chat } = await newChat();
    const ask = (flow: Task, text: string) => flow.ask("tutor", text, { messageId: "m-1" });
    const [first, second] = await Promise.all([ask(chat, "bye"), ask(chat, "bye")]);
    assert.equal(second.id, first.id);
    await assert.rejects(ask(chat, "wood"), { code: "ALREADY_EXISTS" });
    assert.deepEqual(await chat.result(), ["bye", "About bye"]);
    assert.equal(await gaia.state("chat", key), undefined);
    await assert.rejects(say(chat, "late"), NO_REPLY);
    const next = await gaia.ensure("chat", key, []);
    assert.notEqual(next.id, chat.id);
    assert.equal((await ask(next, "bye")).id, first.id);
  });

  it("goes on after a reply that fails or is cancelled, and a message of another type", async () => {
    const { key, chat } = await newChat();
    await assert.rejects(say(chat, "forbidden"), { name: "TaskError", state: "failed" });
    const slow = await chat.ask("tutor", "slow");
    await slow.cancel();
    await assert.rejects(slow.result(), { state: "cancelled" });
    await assert.rejects(chat.ask("tutor", 5), NO_REPLY);
    await say(chat, "ice");
    assert.deepEqual(await gaia.state("chat", key), ["ice", "About ice"]);
  });

  it("has no state without the last reply, if the flow has failed after it", async () => {
    const { key, chat } = await newChat();
    await say(chat, "bug");
    await assert.rejects(gaia.state("chat", key), { name: "TaskError", message: /a bug/ });
    assert.equal((await gaia.ensure("chat", key, [])).id, chat.id);
    await assert.rejects(say(chat, "ice"), NO_REPLY);
    await chat.cancel();
    assert.notEqual((await gaia.ensure("chat", key, [])).id, chat.id);
  });

  it("resumes after an accident, and gets another account", async () => {
    const { key, chat } = await newChat();
    await say(chat, "outage");
    await assert.rejects(gaia.state("chat", key), { name: "TaskError", message: /no money/ });
    await gaia.ensure("chat", key, [], { account: "lab" });
    assert.equal(await say(chat, "account"), "About lab");
  });

  it("replaces a flow whose first data did not fit", async () => {
    const key = randomUUID();
    await assert.rejects(say(await gaia.ensure("chat", key), "ice"), /payload does not fit/);
    assert.equal(await say(await gaia.ensure("chat", key, []), "ice"), "About ice");
  });

  it("keeps the message of a caller that leaves", async () => {
    const { chat } = await newChat("unserved");
    const leaving = new AbortController();
    const asking = chat.ask("tutor", "ice", { signal: leaving.signal });
    while ((await chat.status()).unreadMessages === 0);
    leaving.abort(new Error("gone"));
    await assert.rejects(asking, /gone/);
    assert.equal((await chat.status()).unreadMessages, 1);
  });

  it("waits for a reply beyond the wait of one request", async () => {
    const chat = await gaia.ensure("chat", randomUUID(), [], { delayMs: 5500 });
    assert.equal(await say(chat, "ice"), "About ice");
  });
});

describe("view and waiting", () => {
  it("show the open turns of a chat, and what a flow waits for", async () => {
    const { key, chat } = await newChat();
    await say(chat, "ice");
    const reply = await chat.ask("tutor", "slow", { messageId: "m-2" });
    const { state, turns } = await gaia.view("chat", key, "tutor");
    assert.deepEqual(state, ["ice", "About ice"]);
    const shown = turns.map((each) => [each.messageId, each.message, each.reply?.id]);
    assert.deepEqual(shown, [["m-2", "slow", reply.id]]);
    await turns[0]?.reply?.cancel();
    assert.deepEqual(await gaia.view("chat", "nobody", "tutor"), { state: undefined, turns: [] });

    const review = await gaia.enqueue("review", "Good work", { studentId: "ben" });
    while ((await review.status()).waits.length === 0);
    const waits = await Array.fromAsync(gaia.waiting("review", "verdict"));
    assert.deepEqual(
      waits.map((each) => [each.task.id, each.about, each.studentId]),
      [[review.id, "Good work", "ben"]],
    );
    await waits[0]?.task.send("verdict", true);
    assert.equal(await review.result(), true);
  });
});

describe("ensure", () => {
  it("starts one flow for concurrent calls with any data, and replaces a cancelled one", async () => {
    const key = randomUUID();
    const found = await Promise.all([1, 2, 3].map((data) => gaia.ensure("unserved", key, data)));
    assert.equal(new Set(found.map(({ id }) => id)).size, 1);
    await found[0]?.cancel();
    await gaia.ensure("unserved", key, { b: 1, a: 2 });
    assert.equal(JSON.stringify(await gaia.state("unserved", key)), '{"b":1,"a":2}');
  });

  it("encodes its data only to start a flow, but always checks its options", async () => {
    const key = randomUUID();
    const { id } = await gaia.ensure("unserved", key, null);
    const data = { toJSON: () => assert.fail("the data was encoded") };
    assert.equal((await gaia.ensure("unserved", key, data)).id, id);
    await assert.rejects(gaia.ensure("unserved", key, null, { priority: 5000 }), /priority/);
  });

  it("refuses a flow of another type or student", async () => {
    const key = randomUUID();
    const { id } = await gaia.ensure("unserved", key, null, { studentId: "ben" });
    assert.equal((await gaia.ensure("unserved", key, null, { studentId: "ben" })).id, id);
    const refused = { code: "ALREADY_EXISTS" };
    await assert.rejects(gaia.ensure("unserved", key, null, { studentId: "eva" }), refused);
    await assert.rejects(gaia.ensure("chat", key, []), refused);
  });

  it("refuses a missing key and unknown options, as `state` and `ask` do", async () => {
    const unknown = { timeout: 5 } as object;
    for (const call of [
      () => gaia.ensure("chat", ""),
      () => gaia.ensure("chat", 7 as never),
      () => gaia.ensure("chat", "ben", [], { idempotencyKey: "eva" } as object),
      () => gaia.state("chat", undefined as never),
      () => gaia.state("chat", "ben", unknown),
      () => gaia.task("task-1").ask("", "ice"),
      () => gaia.task("task-1").ask("tutor", "ice", unknown),
    ]) {
      await assert.rejects(call, TypeError);
    }
  });
});
