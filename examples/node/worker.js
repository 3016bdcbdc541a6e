// Runs four tasks at a time. After SIGTERM or Ctrl-C it finishes them, and ends its session.
import { randomUUID } from "node:crypto";
import { setTimeout as sleep } from "node:timers/promises";
import { call } from "./cluster.js";

/**
 * Your work goes here.
 * @param {string} payload
 * @param {AbortSignal} signal aborts if the task is cancelled, or its claim is lost
 */
async function handle(payload, signal) {
  if (!/^\d+$/.test(payload)) throw new Error(`no number of milliseconds: ${payload}`);
  await sleep(Number(payload), null, { signal });
  return `slept ${payload}`;
}

/** @param {{taskId: string, claimToken: string, payload: Buffer}} task */
async function run({ taskId, claimToken, payload }) {
  const claim = { sessionId, taskId, claimToken };
  const stop = new AbortController();
  stops.set(claimToken, stop);
  await handle(payload.toString(), stop.signal)
    .then((result) => call("CompleteTask", { ...claim, result: Buffer.from(result) }))
    .catch((error) => call("FailTask", { ...claim, error: String(error).slice(0, 1000) }))
    .catch((refusal) => console.error(refusal.message)); // STALE_CLAIM: it is no longer ours
  running.delete(claimToken);
  stops.delete(claimToken);
}

async function keepAlive() {
  for (;;) {
    const claimTokens = [...running.keys()];
    const beat = await call("Heartbeat", { sessionId, claimTokens, registerAgain: true });
    for (const token of beat.endedClaimTokens) stops.get(token)?.abort();
    await sleep(Number(heartbeatIntervalMs));
  }
}

const name = `node-${randomUUID()}`;
const registration = { name, maxConcurrentTasks: 4, requestId: randomUUID() };
const { session, heartbeatIntervalMs } = await call("RegisterSession", registration);
const { sessionId } = session;
const running = new Map();
const stops = new Map();
let stopping = false;
for (const signal of ["SIGTERM", "SIGINT"]) process.once(signal, () => (stopping = true));
keepAlive().catch((refusal) => {
  if (!stopping) throw refusal; // the session was removed
});

const taskTypes = [process.env.GAIA_TASK_TYPE ?? "sleep"];
const wanted = { sessionId, taskTypes, maxTasks: 4, wait: { seconds: 2 }, failOverBudget: true };
while (!stopping) {
  try {
    // The cluster grants only as many tasks as the session has room for.
    const { tasks } = await call("ClaimTasks", { ...wanted, requestId: randomUUID() });
    for (const task of tasks) running.set(task.claimToken, run(task));
  } catch (refusal) {
    console.error(String(refusal));
    await sleep(1000); // the next heartbeat mends a degraded or failed session
  }
}
await Promise.all(running.values());
await call("DeregisterSession", { sessionId, requestId: randomUUID() });
process.exit();
