import assert from "node:assert/strict";
import { randomUUID } from "node:crypto";
import { createRequire } from "node:module";
import { describe, it, type TestContext } from "node:test";
import { setTimeout as sleep } from "node:timers/promises";
import { connect, Fail, Retry } from "gaia-node";
import { AlertService, type SubscribeAlertsRequest } from "./gen/gaia/alert/v1/alert_pb.js";
import { SessionService } from "./gen/gaia/session/v1/session_pb.js";
import { type ListTasksRequest, TaskService } from "./gen/gaia/task/v1/task_pb.js";
import { gaia, startFake, startProgram, startWorker, stored, until } from "./support.js";

const ONCE = { maxRetries: 0 };

describe("a worker's process", { concurrency: true }, () => {
  /** `setUp` may add `exit`, a listener that is gone when the program's own error comes. */
  async function outlivesErrorsOfJobs(test: TestContext, setUp: string) {
    const type = randomUUID();
    const program = startProgram(
      test,
      `import { once } from "node:events";
      const misuses = {
        write: (job) => job.write("x".repeat(2 << 20)),
        progress: async (job) => job.progress(0 / 0),
        own: (job) => {
          try { job.progress(2); } catch {}
          process.off("uncaughtException", exit);
          throw new Error("a bug of the app");
        },
      };
      const exit = () => process.exit(9);
      ${setUp};
      const logger = { warn(message) { this.lines.push(message); } };
      await connect({ log: logger.warn }).serve({ "${type}": async (job) => {
        setTimeout(misuses[job.data], 0, job);
        await once(job.signal, "abort");
      } });`,
    );
    const signal = AbortSignal.timeout(60_000);
    const run = async (data: string) => (await gaia.enqueue(type, data, ONCE)).result({ signal });
    await assert.rejects(run("write"), { state: "failed", message: /task.max_output_kib/ });
    await assert.rejects(run("progress"), { errorType: "RangeError" });
    await gaia.enqueue(type, "own");
    assert.deepEqual(await program.exited, [1, null]);
    assert.match(program.output, /max_output_kib.*the option log failed.*a bug of the app/s);
  }

  it("outlives the errors of a job that nothing catches, but not its own", (test) =>
    outlivesErrorsOfJobs(test, 'process.on("uncaughtException", exit)'));

  it("does so with node:domain, which ts-node loads", (test) =>
    outlivesErrorsOfJobs(test, 'await import("node:domain")'));

  it("does so with a listener that swallows rejections", (test) =>
    outlivesErrorsOfJobs(test, 'process.on("unhandledRejection", () => {})'));

  it("is unchanged by an error of a job that the handler has caught", async (test) => {
    const type = randomUUID();
    const program = startProgram(
      test,
      `process.on("uncaughtException", (error, origin) => {
        console.log(error.message, origin);
        process.exit();
      });
      await connect().serve({ "${type}": async (job) => {
        try { job.progress(2); } catch {}
        await import("node:domain").catch((error) => console.log(error.code));
        Promise.reject(new Error("a bug of the app"));
        await new Promise(() => {});
      } });`,
    );
    await gaia.enqueue(type);
    await program.exited;
    assert.match(program.output, /^a bug of the app unhandledRejection$/m);
    assert.doesNotMatch(program.output, /ERR_DOMAIN/);
  });

  it("can end itself by a signal once it has stopped", async (test) => {
    const program = startProgram(
      test,
      `const served = connect().serve({ "${randomUUID()}"() {} });
      process.kill(process.pid, "SIGTERM");
      await served;
      process.kill(process.pid, "SIGTERM");
      setTimeout(() => {}, 5000);`,
    );
    assert.deepEqual(await program.exited, [null, "SIGTERM"]);
  });

  it("takes a signal that npm repeats for one", async (test) => {
    const type = randomUUID();
    const program = startProgram(
      test,
      `import { setTimeout as sleep } from "node:timers/promises";
      const interrupt = () => process.kill(process.pid, "SIGINT");
      await connect().serve({ "${type}": ({ signal }) => {
        process.once("SIGINT", interrupt);
        interrupt();
        return sleep(1500, "finished", { signal });
      } }, { graceMs: Infinity });`,
    );
    const { id } = await gaia.enqueue(type);
    assert.deepEqual(await program.exited, [0, null]);
    assert.equal(Buffer.from((await stored(id)).result).toString(), '"finished"');
  });

  it("sends no more heartbeats once it has hung for too long", async (test) => {
    let heartbeats = 0;
    const heartbeat = () => ({ term: BigInt(++heartbeats) });
    const cluster = await startFake(test, (router) =>
      router.service(SessionService, { heartbeat }),
    );
    // The real limit is five minutes, and no option changes it.
    const program = startProgram(
      test,
      `import { Pulse } from "./node_modules/gaia-node/dist/pulse.js";
      import { readSettings } from "./node_modules/gaia-node/dist/settings.js";
      const pulse = new Pulse(readSettings({ cluster: "${cluster}" }), 3000);
      pulse.update({ request: new Uint8Array(), isBeat: true, lateMs: 0, intervalMs: 300 });
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 600_000);`,
    );
    await until(() => heartbeats > 0 && program.output.includes("has hung for 3 s"));
    await sleep(2000);
    assert.ok(heartbeats <= 10, `${heartbeats} heartbeats`);
  });
});

describe("the package", { concurrency: true }, () => {
  it("lets a handler catch the end of its output", async (test) => {
    const { type } = startWorker(test, (job) => {
      assert.throws(() => job.write("x".repeat(2 << 20)), Fail);
      return "cut";
    });
    assert.equal(await (await gaia.enqueue(type, null, ONCE)).result(), "cut");
  });

  it("knows the errors of its copy for require", async (test) => {
    const copy = createRequire(import.meta.url)("gaia-node");
    class Own extends Fail {}
    assert.notEqual(copy.Fail, Fail);
    const kinds = [Fail, Retry, Own].map((kind) => new copy.Fail() instanceof kind);
    assert.deepEqual([...kinds, new Own() instanceof Own], [true, false, false, true]);
    const { type } = startWorker(test, () => Promise.reject(new copy.Fail("never")));
    const task = await copy.connect().enqueue(type);
    await assert.rejects(task.result(), copy.TaskError);
    assert.equal((await stored(task.id)).retryCount, 1);
  });

  it("refuses each unknown option before any effect", async () => {
    const refusal = (call: string, option: string) => ({
      name: "TypeError",
      message: new RegExp(`^${call} has no option "${option}"; it takes`),
    });
    // @ts-expect-error: unknown option
    assert.throws(() => connect({ host: "redis" }), refusal("connect", "host"));
    // @ts-expect-error: unknown option
    assert.throws(() => new Retry("busy", { after: 30 }), refusal("Retry", "after"));
    const client = connect();
    const ofBullMq = { delay: 3_600_000, idempotencyKey: "refused" };
    // @ts-expect-error: unknown option, although it is in no literal
    await assert.rejects(client.enqueue("idle", 1, ofBullMq), /no option "delay"; .*delayMs/);
    assert.equal(await client.find("idle", "refused"), undefined);
    const task = client.task("t-1");
    for (const call of ["status", "result", "resultBytes"] as const) {
      // @ts-expect-error: unknown option
      await assert.rejects(task[call]({ timeout: 1 }), refusal(call, "timeout"));
    }
    // @ts-expect-error: no options
    await assert.rejects(task.result(5000), /result needs an object of options/);
    // @ts-expect-error: no options
    await assert.rejects(task.result(AbortSignal.abort()), /result needs an object of options/);
    const options = { limiter: {}, signal: AbortSignal.abort() };
    await assert.rejects(client.serve({ idle() {} }, options), refusal("serve", "limiter"));
  });

  it("accepts an unknown option that is undefined", async () => {
    const options = { priority: 1, attempt: undefined };
    const task = await connect().enqueue("idle", 1, options);
    assert.equal((await stored(task.id)).priority, 1);
  });

  it("takes a field of alerts by either of its names", async (test) => {
    const subscribeAlerts = async function* ({ filter }: SubscribeAlertsRequest) {
      yield {
        event: { alert: { classroomId: filter?.classroomId, studentId: filter?.studentId } },
      };
    };
    const cluster = await startFake(test, (router) =>
      router.service(AlertService, { subscribeAlerts }),
    );
    const options = { limit: undefined, classroomId: "5b", student_id: "ben" };
    for await (const { alert } of connect({ cluster }).alerts(options)) {
      assert.deepEqual([alert.classroomId, alert.studentId], ["5b", "ben"]);
      break;
    }
  });

  it("finds the best match of a key", async (test) => {
    const listTasks = ({ bestMatch }: ListTasksRequest) => ({
      tasks: [{ taskId: bestMatch ? "own" : "of another school" }],
    });
    const cluster = await startFake(test, (router) => router.service(TaskService, { listTasks }));
    const client = connect({ cluster });
    assert.equal((await client.find("grade", "ben"))?.id, "own");
  });

  it("takes a signal that is no EventTarget of Node, as in jsdom", async () => {
    const listeners = { addEventListener() {}, removeEventListener() {}, throwIfAborted() {} };
    const signal = { aborted: false, ...listeners } as unknown as AbortSignal;
    assert.match((await gaia.enqueue("idle", 1, { signal })).id, /^t-/);
  });

  it("finds a task by its key, and reads its state and progress", async (test) => {
    const idempotencyKey = randomUUID();
    const { type } = startWorker(test, async (job) => {
      job.progress(0.5);
      await until(() => hasRead);
    });
    let hasRead = false;
    assert.equal(await gaia.find(type, idempotencyKey), undefined);
    const task = await gaia.enqueue(type, null, { idempotencyKey });
    await gaia.enqueue(type, null, { idempotencyKey: randomUUID(), delayMs: 6e5 });
    assert.equal((await gaia.find(type, idempotencyKey))?.id, task.id);
    assert.equal(await gaia.find("idle", idempotencyKey), undefined);
    await assert.rejects(gaia.find(type, ""), /needs a task type and a key/);
    await until(async () => (await task.status()).progress);
    const expected = { state: "CLAIMED", progress: 0.5, waits: [], steps: [], unreadMessages: 0 };
    assert.deepEqual(await task.status(), { ...expected, round: 0, holdReason: "" });
    hasRead = true;
    await task.result();
    assert.equal((await task.status()).state, "COMPLETED");
    await assert.rejects(gaia.task("t-999999999999").status(), { code: "NOT_FOUND" });
  });
});
