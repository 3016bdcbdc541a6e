// Sends each line `STUDENT TYPE VALUE` of its input as a metric, which counts once.
import { randomUUID } from "node:crypto";
import { createInterface } from "node:readline";
import { call } from "./cluster.js";

const nowMs = () => Math.round(performance.timeOrigin + performance.now()); // never jumps
const source = { sourceId: randomUUID(), sourceEpoch: 1, classroomId: "5b", appName: "math" };
let sequence = 0;
for await (const line of createInterface({ input: process.stdin })) {
  const [studentId, metricType, value] = line.trim().split(/\s+/);
  const metrics = [{ metricType, value: Number(value), eventTimeMs: nowMs() }];
  const batch = { ...source, sequence: ++sequence, studentId, metrics };
  // A retry has the same sequence, and a new time of sending.
  const request = () => ({ batches: [{ ...batch, sentAtMs: nowMs() }] });
  const [result] = (await call("PublishMetrics", request)).results;
  console.log(sequence, result.status, ...result.rejected);
}
