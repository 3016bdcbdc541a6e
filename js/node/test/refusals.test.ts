// A worker at a fake peer: different refusals in a row, each code alone, and what it sends.

import assert from "node:assert/strict";
import { once } from "node:events";
import { describe, it, type TestContext } from "node:test";
import { runInNewContext } from "node:vm";
import { Code, ConnectError, type HandlerContext } from "@connectrpc/connect";
import { connect, type Handler, Retry } from "gaia-node";
import { SessionService } from "./gen/gaia/session/v1/session_pb.js";
import { type ClaimTasksRequest, TaskService } from "./gen/gaia/task/v1/task_pb.js";
import { ignore, refusal, startFake, until } from "./support.js";

/** By method, what the peer does before each of its first responses. An error is thrown. */
type Script = Record<string, (ConnectError | (() => unknown) | undefined)[]>;

/** Runs a worker whose first claim gets one task for each handler. */
async function serve(
  test: TestContext,
  handlers: Record<string, Handler>,
  script: Script = {},
  fields: object = {},
) {
  const calls: { method: string; request: Record<string, unknown>; headers: Headers }[] = [];
  const sent = (method: string) =>
    calls.filter((each) => each.method === method).map((each) => each.request);
  const take = async (request: object, { method, requestHeader }: HandlerContext) => {
    calls.push({ method: method.name, request: { ...request }, headers: requestHeader });
    const step = script[method.name]?.shift();
    if (step instanceof ConnectError) throw step;
    await step?.();
    return {};
  };
  const registerSession = async (request: object, context: HandlerContext) => {
    await take(request, context);
    const sessionId = `s-${sent("RegisterSession").length}`;
    return { session: { sessionId }, heartbeatIntervalMs: 50n };
  };
  const tasks = Object.keys(handlers).map((taskType, at) => ({
    taskId: taskType,
    taskType,
    claimToken: BigInt(at + 1),
    maxOutputBytes: 100n,
    ...fields,
  }));
  const claimTasks = async (request: ClaimTasksRequest, context: HandlerContext) => {
    await take(request, context);
    return request.requestId === sent("ClaimTasks")[0]?.requestId ? { tasks } : ignore(context);
  };
  const reports = { writeOutput: take, extendClaim: take, completeTask: take, failTask: take };
  const cluster = await startFake(test, (router) =>
    router
      .service(SessionService, { registerSession, heartbeat: take, deregisterSession: take })
      .service(TaskService, { claimTasks, ...reports }),
  );
  const stopping = new AbortController();
  const options = { concurrency: tasks.length, heartbeatThread: false, graceMs: 0 };
  const served = connect({ cluster, log() {} }).serve(handlers, {
    ...options,
    signal: stopping.signal,
  });
  let hasEnded = false;
  const ended = served.catch(() => {}).finally(() => (hasEnded = true));
  test.after(() => {
    stopping.abort();
    return ended;
  });
  /** Returns the requests of a method once there are so many. Throws if the worker ends first. */
  const awaited = async (method: string, count = 1) => {
    await until(() => sent(method).length >= count || hasEnded || test.signal.aborted);
    if (hasEnded) await served;
    return sent(method);
  };
  return { calls, awaited, served };
}

describe("a worker that meets different refusals in a row", { concurrency: true }, () => {
  it("gets a new session, although the cluster has no room for it at first", async (test) => {
    const [gone, full] = [refusal(Code.NotFound), refusal(Code.ResourceExhausted)];
    const script = { Heartbeat: [gone, full, gone], RegisterSession: [undefined, full] };
    const { awaited } = await serve(test, { idle() {} }, script);
    const ids = (await awaited("Heartbeat", 4)).map((each) => each.sessionId);
    assert.deepEqual(ids.slice(0, 4), ["s-1", "s-1", "s-1", "s-3"]);
  });

  it("reports its handler's error after the output, and then without its text", async (test) => {
    const fail: Handler = (job) => {
      job.write("half");
      throw new RangeError("no rubric");
    };
    const denied = refusal(Code.PermissionDenied);
    const { awaited } = await serve(test, { fail }, { WriteOutput: [denied], FailTask: [denied] });
    const [first, second] = await awaited("FailTask", 2);
    assert.equal(first?.error, "RangeError: no rubric");
    assert.match(`${second?.error}`, /text was refused/);
    assert.deepEqual([second?.errorType, second?.traceback], ["RangeError", ""]);
  });

  it("claims while a result waits for room, and fails the task if it is invalid", async (test) => {
    const refuseAfterNextClaim = async () => {
      await awaited("ClaimTasks", 2);
      throw refusal(Code.InvalidArgument);
    };
    const CompleteTask = [refusal(Code.ResourceExhausted, "QUEUE_FULL"), refuseAfterNextClaim];
    const { awaited } = await serve(test, { grade: () => 1 }, { CompleteTask });
    assert.equal((await awaited("FailTask"))[0]?.permanent, true);
    assert.equal((await awaited("CompleteTask")).length, 2);
  });
});

describe("a worker that meets one code", { concurrency: true }, () => {
  for (const name of [
    "InvalidArgument",
    "PermissionDenied",
    "Unauthenticated",
    "Unimplemented",
  ] as const) {
    it(`stops at a claim with ${name}`, async (test) => {
      const ClaimTasks = [refusal(Code[name], "FIRST"), refusal(Code.InvalidArgument, "SECOND")];
      const { served } = await serve(test, { idle() {} }, { ClaimTasks });
      await assert.rejects(served, { reason: "FIRST" });
    });
  }

  for (const name of ["FailedPrecondition", "NotFound"] as const) {
    it(`aborts a handler whose progress gets ${name}`, async (test) => {
      const aborted = Promise.withResolvers();
      const wait: Handler = (job) => {
        job.progress(0.5);
        return once(job.signal, "abort").then(() => aborted.resolve(job.signal.reason));
      };
      await serve(test, { wait }, { ExtendClaim: [refusal(Code[name])] });
      assert.match(`${await aborted.promise}`, /its claim has ended/);
    });
  }

  for (const name of ["InvalidArgument", "OutOfRange", "ResourceExhausted"] as const) {
    it(`knows whether another attempt is useful after output with ${name}`, async (test) => {
      const script = { WriteOutput: [refusal(Code[name])] };
      const { awaited } = await serve(test, { write: (job) => job.write("a") }, script);
      assert.equal((await awaited("FailTask"))[0]?.permanent, name !== "ResourceExhausted");
    });
  }
});

describe("the requests of a worker", { concurrency: true }, () => {
  it("have the outcome of each type's own handler, if one claim has both", async (test) => {
    const handlers = { count: () => 2, grade: () => Promise.reject(new Error("no rubric")) };
    const { awaited } = await serve(test, handlers);
    const reports = [...(await awaited("CompleteTask")), ...(await awaited("FailTask"))];
    assert.deepEqual(
      reports.map((each) => each.taskId),
      ["count", "grade"],
    );
  });

  it("leave budgets, a full queue, a failed session and a lost leader to the peer", async (test) => {
    const { awaited, calls } = await serve(test, { idle() {} });
    assert.equal((await awaited("ClaimTasks"))[0]?.failOverBudget, true);
    assert.equal((await awaited("CompleteTask"))[0]?.waitForRoom, true);
    assert.equal((await awaited("Heartbeat"))[0]?.registerAgain, true);
    for (const { headers } of calls) assert.equal(headers.get("gaia-require-leader"), "true");
  });

  it("continue a kept output, which counts for its limit", async (test) => {
    const write: Handler = async (job) => {
      job.write("one");
      await awaited("WriteOutput");
      job.write("two");
      assert.throws(() => job.write("three"), /would exceed 100 bytes/);
    };
    const { awaited } = await serve(test, { write }, {}, { keptOutputBytes: 90n });
    const offsets = (await awaited("WriteOutput", 2)).map((each) => each.offset);
    assert.deepEqual(offsets, [90n, 93n]);
    await awaited("CompleteTask");
  });

  it("tell a retry at once from one after the usual back-off", async (test) => {
    for (const afterMs of [0, undefined]) {
      const retry = () => Promise.reject(new Retry("busy", { afterMs }));
      const [failure] = await (await serve(test, { retry })).awaited("FailTask");
      assert.equal(failure?.retryDelay !== undefined, afterMs === 0);
    }
  });

  const errors = {
    "of another realm, as in Jest": runInNewContext('new RangeError("no rubric")'),
    "that no constructor of Error has made": Object.create(RangeError.prototype, {
      message: { value: "no rubric" },
    }),
  };
  for (const [name, error] of Object.entries(errors)) {
    it(`have the type and message of an error ${name}`, async (test) => {
      const { awaited } = await serve(test, { fail: () => Promise.reject(error) });
      const [failure] = await awaited("FailTask");
      assert.deepEqual(
        [failure?.errorType, failure?.error],
        ["RangeError", "RangeError: no rubric"],
      );
    });
  }
});
