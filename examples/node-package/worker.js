// Runs four tasks at a time. After SIGTERM or Ctrl-C it finishes them, and ends its session.
import { setTimeout as sleep } from "node:timers/promises";
import { connect } from "gaia-node";

/** `gaia conformance` uses bytes. For JSON, read `job.data` and return a value.
 * @param {import("gaia-node").Job} job */
async function handle({ payload, signal }) {
  const text = Buffer.from(payload).toString();
  if (!/^\d+$/.test(text)) throw new Error(`${text} is no number of milliseconds`);
  await sleep(Number(text), undefined, { signal });
  return Buffer.from(`slept ${text}`);
}

await connect().serve({ [process.env.GAIA_TASK_TYPE ?? "sleep"]: handle }, { concurrency: 4 });
