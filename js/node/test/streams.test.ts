// What changes while a stream is broken, and what begins anew after it.

import assert from "node:assert/strict";
import { describe, it, type TestContext } from "node:test";
import { Code } from "@connectrpc/connect";
import { connect } from "gaia-node";
import {
  AlertKind,
  AlertService,
  Severity,
  type SubscribeAlertsRequest,
} from "./gen/gaia/alert/v1/alert_pb.js";
import { TaskService, TaskState, type WatchOutputRequest } from "./gen/gaia/task/v1/task_pb.js";
import { refusal, startFake } from "./support.js";

const FINISHED = { last: true, task: { state: TaskState.COMPLETED } };

describe("alerts", { concurrency: true }, () => {
  for (const [after, start] of [
    [undefined, undefined],
    ["5@c-1", 5n],
  ] as const) {
    it(`keep each filter, and continue where only progress was, after ${after}`, async (test) => {
      const requests: SubscribeAlertsRequest[] = [];
      const subscribeAlerts = async function* (request: SubscribeAlertsRequest) {
        const count = requests.push(request);
        const event = count === 3 ? { alert: {} } : undefined;
        yield { clusterId: "c-1", throughSequence: BigInt(10 * count), event };
        if (count === 1) throw refusal(Code.Unavailable);
      };
      const cluster = await startFake(test, (router) =>
        router.service(AlertService, { subscribeAlerts }),
      );
      const ids = { classroomId: "5b", studentId: "ben", teacherId: "kim", timelineId: "replay" };
      const kinds = { minSeverity: "SEVERITY_HIGH", kind: "ALERT_KIND_OPERATIONAL" } as const;
      const alerts = connect({ cluster }).alerts({ ...ids, ...kinds, after });
      assert.equal((await alerts.next()).value.cursor, "30@c-1");
      await alerts.return?.();
      assert.deepEqual(
        requests.map((each) => [each.start.value, each.clusterId]),
        [
          [start, after ? "c-1" : ""],
          [10n, "c-1"],
          [20n, "c-1"],
        ],
      );
      const expected = { ...ids, minSeverity: Severity.HIGH, kind: AlertKind.OPERATIONAL };
      for (const { filter } of requests) assert.partialDeepStrictEqual(filter, expected);
    });
  }
});

describe("an output", { concurrency: true }, () => {
  /** Returns what a reader shows at the end, and the client's warnings. */
  async function read(
    test: TestContext,
    watchOutput: (request: WatchOutputRequest) => AsyncIterable<object>,
  ) {
    const cluster = await startFake(test, (router) => router.service(TaskService, { watchOutput }));
    const warnings: string[] = [];
    const client = connect({ cluster, log: (message) => warnings.push(message) });
    let shown = "";
    for await (const { text, restarted } of client.task("t-1").output()) {
      shown = restarted ? text : shown + text;
    }
    return { shown, warnings };
  }

  it("has only the last attempt, if a gap ends an earlier one within a character", async (test) => {
    const positions: bigint[][] = [];
    const messages = [
      { claimToken: 1n, data: Buffer.from("Zoë").subarray(0, 3) },
      { claimToken: 2n, data: Buffer.from("Be"), restarted: true },
      { claimToken: 2n, data: Buffer.from("n"), offset: 2n, ...FINISHED },
    ];
    const { shown } = await read(test, async function* ({ claimToken, offset }) {
      yield messages[positions.push([claimToken, offset]) - 1];
    });
    assert.deepEqual([shown, positions.join(" ")], ["Ben", "0,0 1,3 2,2"]);
  });

  it("takes no sum of different breaks for an outage, if text came between them", async (test) => {
    const breaks = [Code.Unavailable, Code.Internal, Code.DeadlineExceeded, Code.Unknown];
    const { shown, warnings } = await read(test, async function* ({ offset }) {
      if (offset === 8n) return yield FINISHED;
      yield { offset, data: Buffer.from(`${offset}`) };
      throw refusal(breaks[Number(offset) % breaks.length]);
    });
    assert.equal(shown, "01234567");
    // A busy machine may add tries without a response.
    assert.doesNotMatch(warnings.join(), /refused/);
  });
});
