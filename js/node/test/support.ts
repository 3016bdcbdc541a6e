// tests/e2e/test_node_package.py runs these tests in a folder that has installed the package.

import { randomUUID } from "node:crypto";
import { once } from "node:events";
import http2 from "node:http2";
import type { AddressInfo, Server } from "node:net";
import type { TestContext } from "node:test";
import { setTimeout as sleep } from "node:timers/promises";
import { createClient } from "@connectrpc/connect";
import { createGrpcTransport } from "@connectrpc/connect-node";
import { connect, type Job, type ServeOptions } from "gaia-node";
import { SessionService } from "./gen/gaia/session/v1/session_pb.js";
import { TaskService } from "./gen/gaia/task/v1/task_pb.js";

export const PEER = process.env.GAIA_CLUSTER ?? "";
export const gaia = connect();

const transport = createGrpcTransport({ baseUrl: `http://${PEER}` });
/** Plain stubs, which show what the peer has stored. */
export const tasks = createClient(TaskService, transport);
export const sessions = createClient(SessionService, transport);

export async function stored(taskId: string) {
  const { task } = await tasks.getTask({ taskId });
  if (!task) throw new Error(`no task ${taskId}`);
  return task;
}

export async function until(condition: () => unknown): Promise<void> {
  while (!(await condition())) await sleep(100);
}

/** Serves a task type of its own until the test ends. */
export function startWorker<Data>(
  test: TestContext,
  handler: (job: Job<Data>) => unknown,
  { cluster, ...options }: ServeOptions & { cluster?: string } = {},
) {
  const type = randomUUID();
  const warnings: string[] = [];
  const stopping = new AbortController();
  const client = connect({ cluster, log: (message) => warnings.push(message) });
  const stopped = client.serve({ [type]: handler }, { ...options, signal: stopping.signal });
  const stop = () => {
    stopping.abort();
    return stopped;
  };
  test.after(stop);
  return { type, warnings, stop };
}

/** Starts a proxy to the peer. `judge` gets each RPC's name, and may respond in the peer's place. */
export async function startProxy(
  test: TestContext,
  judge: (method: string) => number | "lose the response" | undefined,
): Promise<string> {
  const peer = http2.connect(`http://${PEER}`);
  const server = http2.createServer().on("stream", (down, headers) => {
    down.on("error", () => {});
    const verdict = judge(headers[":path"]?.split("/")[2] ?? "");
    if (typeof verdict === "number") {
      down.resume().respond({ ":status": verdict }, { endStream: true });
      return;
    }
    const up = down.pipe(peer.request(headers)).on("error", () => down.destroy());
    down.on("close", () => up.close(http2.constants.NGHTTP2_CANCEL));
    let trailers = {};
    up.on("trailers", (received) => (trailers = received));
    up.on("response", (response) => {
      if (verdict || down.closed) return down.close(http2.constants.NGHTTP2_INTERNAL_ERROR);
      const endStream = "grpc-status" in response;
      down.respond(response, { endStream, waitForTrailers: !endStream });
      if (!endStream) up.pipe(down).on("wantTrailers", () => down.sendTrailers(trailers));
    });
  });
  test.after(() => peer.unref());
  return listen(test, server);
}

/** Returns the server's address. It outlasts the test, since workers need it to stop. */
export async function listen(test: TestContext, server: Server): Promise<string> {
  server.on("connection", (socket) => socket.unref());
  await once(server.listen(0, "127.0.0.1"), "listening");
  test.after(() => server.unref());
  return `127.0.0.1:${(server.address() as AddressInfo).port}`;
}
