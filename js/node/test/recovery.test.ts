// Different faults in a row, changes during a gap, and what a new attempt begins with.

import assert from "node:assert/strict";
import { randomUUID } from "node:crypto";
import { once } from "node:events";
import { describe, it, type TestContext } from "node:test";
import { connect, type Job } from "gaia-node";
import { BulkAction } from "./gen/gaia/task/v1/task_pb.js";
import { gaia, sessions, startProxy, startWorker, stored, tasks, until } from "./support.js";

/** Returns a proxy that loses the next response of each method that is added to `lose`. */
async function startLosing(test: TestContext) {
  const lose = new Set<string>();
  const cluster = await startProxy(test, (method) =>
    lose.delete(method) ? "lose the response" : undefined,
  );
  return { lose, cluster };
}

/** Claims a task by the plain stubs, and returns what a report needs. */
async function claim(taskType: string) {
  const { session } = await sessions.registerSession({ name: randomUUID() });
  const sessionId = session?.sessionId ?? "";
  const [task] = (await tasks.claimTasks({ sessionId, taskTypes: [taskType] })).tasks;
  assert.ok(task);
  return { sessionId, taskId: task.taskId, claimToken: task.claimToken };
}

describe("a worker", { concurrency: true }, () => {
  for (const faults of [
    ["response", "session", "cancel", "response"],
    ["cancel", "session", "response", "cancel"],
  ]) {
    it(`outlasts the faults ${faults}, each of which meets one task`, async (test) => {
      const { lose, cluster } = await startLosing(test);
      const runs = new Map<string, number>();
      const handler = async ({ id, data, signal }: Job<string>) => {
        runs.set(id, (runs.get(id) ?? 0) + 1);
        if (data !== "response" && runs.get(id) === 1) await once(signal, "abort");
        return runs.get(id);
      };
      const { type } = startWorker(test, handler, { cluster });
      for (const fault of faults) {
        if (fault === "response") lose.add("CompleteTask");
        const task = await gaia.enqueue(type, fault);
        await until(() => runs.has(task.id));
        if (fault === "session") {
          await sessions.deregisterSession({ sessionId: (await stored(task.id)).claimedBy });
        } else if (fault === "cancel") {
          await task.cancel();
          await tasks.requeueTask({ taskId: task.id });
        }
        assert.equal(await task.result(), fault === "response" ? 1 : 2);
        assert.equal((await stored(task.id)).retryCount, 0);
      }
    });
  }

  it("begins a retry like the first attempt, but for its number", async (test) => {
    const seen: unknown[][] = [];
    const { type } = startWorker(test, async (job: Job<string[]>) => {
      const { progress } = await gaia.task(job.id).status();
      seen.push([job.attempt, [...job.data], job.studentId, job.signal.aborted, progress]);
      job.write(`attempt ${job.attempt}`);
      if (job.attempt > 1) return;
      job.data.push("changed");
      job.progress(0.5);
      await until(async () => (await stored(job.id)).progress === 0.5);
      throw new Error("again");
    });
    const task = await gaia.enqueue(type, ["ice"], { studentId: "ana" });
    await task.result();
    assert.deepEqual(
      seen,
      [1, 2].map((attempt) => [attempt, ["ice"], "ana", false, 0]),
    );
    for await (const chunk of task.output()) {
      assert.deepEqual(chunk, { text: "attempt 2", restarted: false });
    }
  });
});

describe("a caller", { concurrency: true }, () => {
  it("learns the own end of each task after a gap", async (test) => {
    const refused = { count: 0, isDown: true };
    const cluster = await startProxy(test, () =>
      refused.isDown && ++refused.count ? 503 : undefined,
    );
    const [type, old] = [randomUUID(), randomUUID()];
    const ids: string[] = [];
    for (const each of [type, type, type, old]) ids.push((await gaia.enqueue(each)).id);
    const far = connect({ cluster, log: () => {} });
    const ends = ids.map((id) =>
      far
        .task(id)
        .result()
        .catch((error) => error.state ?? error.code),
    );
    await until(() => refused.count >= ids.length);
    await tasks.completeTask({ ...(await claim(type)), result: Buffer.from("7") });
    await tasks.failTask({ ...(await claim(type)), error: "never", permanent: true });
    for (const taskId of ids.slice(2)) await tasks.cancelTask({ taskId });
    await tasks.bulkUpdateTasks({ action: BulkAction.DELETE, filter: { taskType: old } });
    refused.isDown = false;
    assert.deepEqual(await Promise.all(ends), [7, "failed", "cancelled", "NOT_FOUND"]);
  });

  it("ensures one task with all its options, although each response is lost once", async (test) => {
    const { lose, cluster } = await startLosing(test);
    lose.add("GetFlowState").add("EnqueueTask");
    const taskType = randomUUID();
    const options = { priority: 3, maxRetries: 7, fairKey: "5b", account: "north", studentId: "b" };
    const times = { delayMs: 6e5, deadlineMs: 9e5 };
    const { id } = await connect({ cluster }).ensure(taskType, taskType, 1, {
      ...options,
      ...times,
    });
    const { priority, maxRetries, fairKey, account, studentId, ...task } = await stored(id);
    assert.deepEqual({ priority, maxRetries, fairKey, account, studentId }, options);
    const seconds = [task.availableTime, task.deadlineTime].map(
      (each) => Number(each?.seconds) - Number(task.createTime?.seconds),
    );
    const listed = await tasks.listTasks({ taskType });
    assert.deepEqual([seconds, lose.size, listed.tasks.length], [[600, 900], 0, 1]);
  });

  it("asks once without a message id, although a response is lost", async (test) => {
    let calls = 0;
    const cluster = await startProxy(test, (method) =>
      method === "Ask" && ++calls === 1 ? "lose the response" : undefined,
    );
    const flow = await gaia.enqueue(randomUUID());
    const leaving = new AbortController();
    const asking = connect({ cluster }).task(flow.id).ask("tutor", 1, { signal: leaving.signal });
    await until(() => calls === 2);
    await gaia.state("idle", "after the repeated call");
    leaving.abort();
    await assert.rejects(asking, { name: "AbortError" });
    assert.equal((await flow.status()).unreadMessages, 1);
  });

  it("reads why a flow is held", async () => {
    const [type, holdReason] = [randomUUID(), "StepChanged: roll the code back"];
    const flow = await gaia.enqueue(type);
    await tasks.releaseTask({ ...(await claim(type)), holdReason });
    assert.equal((await flow.status()).holdReason, holdReason);
  });

  it("stores nothing for a signal that is aborted already", async () => {
    const [type, signal] = [randomUUID(), AbortSignal.abort(new Error("gone"))];
    const flow = await gaia.enqueue(randomUUID());
    await assert.rejects(gaia.ensure(type, type, 1, { signal }), /gone/);
    await assert.rejects(gaia.state(type, type, { signal }), /gone/);
    await assert.rejects(flow.ask("tutor", 1, { signal }), /gone/);
    await assert.rejects(flow.sendMessage("inbox", 1, { signal }), /gone/);
    await assert.rejects(flow.cancel("", { signal }), /gone/);
    const { state, unreadMessages } = await flow.status();
    assert.deepEqual([state, unreadMessages], ["PENDING", 0]);
    assert.equal(await gaia.find(type, type), undefined);
  });
});
