// One channel to all peers, with calls and streams that outlast the loss of one.
import { lookup } from "node:dns/promises";
import { readFileSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import { fileURLToPath } from "node:url";
import grpc from "@grpc/grpc-js";
import loader from "@grpc/proto-loader";

const { GAIA_CLUSTER, GAIA_CREDENTIALS, GAIA_PROTOS } = process.env;
const DEADLINE_MS = 3000;
const MAX_DEADLINE_MS = 60_000;
const NO_ANSWER = ["UNAVAILABLE", "DEADLINE_EXCEEDED", "CANCELLED", "INTERNAL", "UNKNOWN"];
const FINAL_IN_GRPC = /Method not found!|larger than|metadata (size|has)/;

const protos = GAIA_PROTOS ?? fileURLToPath(new URL("../../protos", import.meta.url));
const files = ["session", "task", "alert", "metrics"].map((it) => `gaia/${it}/v1/${it}.proto`);
const format = { longs: String, enums: String, defaults: true };
const loaded = Object.entries(loader.loadSync(files, { includeDirs: [protos], ...format }));
const services = loaded.filter(([name]) => name.endsWith("Service")).map(([, rpcs]) => rpcs);
const Client = grpc.makeClientConstructor(Object.assign({}, ...services), "Gaia");

/** @type {grpc.ChannelOptions} */
const options = {
  "grpc.service_config": readFileSync(`${protos}/service_config.json`, "utf8"),
  "grpc.keepalive_time_ms": 6000,
  // A ping waits behind a large request, so a short timeout would end each slow upload.
  "grpc.keepalive_timeout_ms": MAX_DEADLINE_MS,
  "grpc.max_reconnect_backoff_ms": 1000,
  "grpc.use_local_subchannel_pool": 1, // or a new channel would reuse the old connections
};
// grpc-js has no health checks. With this, a peer that is cut off refuses at once.
const metadata = grpc.Metadata.fromHttp2Headers({ "gaia-require-leader": "true" });
let addresses = ["127.0.0.1:50051", "127.0.0.1:50052", "127.0.0.1:50053"];
let credentials = grpc.credentials.createInsecure();
if (GAIA_CREDENTIALS) {
  const file = JSON.parse(readFileSync(GAIA_CREDENTIALS, "utf8"));
  addresses = file.addresses;
  credentials = grpc.credentials.createSsl(Buffer.from(file.ca));
  options["grpc.ssl_target_name_override"] = "cluster.gaia";
  metadata.set("authorization", `Bearer ${file.token}`);
}
const peers = GAIA_CLUSTER?.split(",") ?? addresses;

/** Returns the current IP addresses, since a target with several peers takes no host names. */
async function resolvePeers() {
  const lookups = peers.map(async (peer) => {
    const [host = "", port] = peer.split(":");
    // The name of a stopped container does not resolve.
    const records = await lookup(host, { family: 4, all: true }).catch(() => []);
    return records.map(({ address }) => `${address}:${port}`).sort();
  });
  return (await Promise.all(lookups)).flat().join();
}

let target = await resolvePeers();
while (!target) {
  console.error(`trying again: no name in ${peers} resolves`);
  target = await sleep(1000).then(resolvePeers);
}

/** @returns {any} */
const connect = () => new Client(`ipv4:${target}`, credentials, options);
let client = connect();

/**
 * Throws a refusal. After any other error, prepares the next attempt.
 * @param {any} error
 * @param {grpc.Client} used
 * @param {number} pauseMs
 */
async function recover(error, used, pauseMs = 200) {
  const [waitMs] = error.metadata?.get("gaia-retry-after-ms") ?? [];
  const code = grpc.status[error.code] ?? "";
  const isBusy = waitMs && code === "RESOURCE_EXHAUSTED";
  // A proxy's status, such as the 404 of a missing route, is never a refusal.
  const isProxy =
    error.metadata?.get("gaia-reason").length === 0 && !FINAL_IN_GRPC.test(error.details);
  if (!isBusy && !isProxy && !NO_ANSWER.includes(code)) throw error;
  console.error(`trying again: ${error.message}`);
  // A frozen peer would get its turn until keepalive notices. It never joins a new channel.
  // Behind a load balancer, only a new channel reaches another peer.
  const isStuck = ["DEADLINE_EXCEEDED", "CANCELLED"].includes(code) || peers.length === 1;
  // A replaced container has a new address. While DNS is down, the old ones may still work.
  const current = isBusy ? target : (await resolvePeers()) || target;
  if ((isStuck || current !== target) && !isBusy && used === client) {
    target = current;
    client = connect();
    setTimeout(() => used.close(), MAX_DEADLINE_MS).unref(); // other calls may still use it
  }
  await sleep(Number(waitMs ?? pauseMs));
}

/**
 * Makes one attempt. grpc-js has no timeout for connecting, and a load balancer may have chosen a
 * frozen peer. So an attempt with a long deadline gives up early if it has no connection. The
 * longest does not, so that a very slow line still connects.
 * @param {any} used
 * @param {string} method
 * @param {object} request
 * @param {number} deadlineMs
 */
function attempt(used, method, request, deadlineMs) {
  const connectMs = Math.max(DEADLINE_MS, deadlineMs / 4);
  return new Promise((resolve, reject) => {
    /** @type {grpc.requestCallback<object>} */
    const end = (error, response) => {
      clearTimeout(timer);
      return error ? reject(error) : resolve(response);
    };
    const sent = used[method](request, metadata, { deadline: Date.now() + deadlineMs }, end);
    const timer = setTimeout(() => {
      const state = used.getChannel().getConnectivityState(false);
      if (state !== grpc.connectivityState.CONNECTING || deadlineMs === MAX_DEADLINE_MS) return;
      const message = `no connection within ${connectMs} ms`;
      reject({ code: grpc.status.DEADLINE_EXCEEDED, message });
      sent.cancel();
    }, connectMs);
  });
}

/**
 * Repeats a call until it has a response or a refusal.
 * @param {string} method
 * @param {object | (() => object)} request a function makes it anew for each attempt
 * @returns {Promise<any>}
 */
export async function call(method, request) {
  let deadlineMs = DEADLINE_MS;
  // A peer that is cut off keeps its turn, so the first retry must cost no time.
  for (let pauseMs = 0; ; pauseMs = 200) {
    const used = client;
    const sent = typeof request === "function" ? request() : request;
    try {
      return await attempt(used, method, sent, deadlineMs);
    } catch (/** @type {any} */ error) {
      // The response may be large, and the line slow.
      const isLate = error.code === grpc.status.DEADLINE_EXCEEDED;
      if (isLate) deadlineMs = Math.min(4 * deadlineMs, MAX_DEADLINE_MS);
      await recover(error, used, pauseMs);
    }
  }
}

/**
 * Yields a stream's messages. If it breaks or is silent, sends `request` again as it is then.
 * @param {string} method
 * @param {object} request
 */
export async function* follow(method, request) {
  for (;;) {
    const used = client;
    const stream = used[method](request, metadata).on("error", () => {});
    const silence = setTimeout(() => stream.cancel(), DEADLINE_MS);
    try {
      for await (const message of stream) {
        yield message;
        silence.refresh();
      }
    } catch (error) {
      await recover(error, used);
    } finally {
      clearTimeout(silence);
      stream.cancel();
    }
  }
}
