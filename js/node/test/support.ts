// tests/e2e/test_node_package.py runs these tests in a folder that has installed the package.

import { spawn } from "node:child_process";
import { randomUUID } from "node:crypto";
import { once } from "node:events";
import http2 from "node:http2";
import net, { type AddressInfo, type Server } from "node:net";
import type { TestContext } from "node:test";
import { setTimeout as sleep } from "node:timers/promises";
import {
  type Code,
  ConnectError,
  type ConnectRouter,
  createClient,
  type HandlerContext,
} from "@connectrpc/connect";
import { connectNodeAdapter, createGrpcTransport } from "@connectrpc/connect-node";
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

/** The package has no stubs of ClassroomService. The id must be shorter than 128 bytes. */
export async function deleteStudent(studentId: string): Promise<void> {
  const id = Buffer.from(studentId);
  const connection = http2.connect(`http://${PEER}`);
  const call = connection.request({
    ":method": "POST",
    ":path": "/gaia.classroom.v1.ClassroomService/DeleteStudentData",
    "content-type": "application/grpc",
    te: "trailers",
  });
  call.end(Buffer.from([0, 0, 0, 0, id.length + 2, 0x0a, id.length, ...id])).resume();
  await once(call, "close");
  connection.close();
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
  const server = http2.createServer().on("stream", (stream, headers) => {
    const down = stream as http2.ServerHttp2Stream;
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

/** Starts a peer that has only these routes. */
export function startFake(test: TestContext, routes: (router: ConnectRouter) => unknown) {
  return listen(test, http2.createServer(connectNodeAdapter({ routes })));
}

/** Returns an error as a peer sends it. Without a reason, a client takes it for a proxy's. */
export function refusal(code: Code, reason = "REFUSED"): ConnectError {
  return new ConnectError("refused", code, { "gaia-reason": reason });
}

/** Imports a module that the package does not export. */
export function internal(name: string) {
  return import(`${process.cwd()}/node_modules/gaia-node/dist/${name}.js`);
}

/** Starts a TCP relay. While it is frozen, it still accepts connections, as a frozen peer does. */
export async function startRelay(test: TestContext, target: string, uploadBytesPerMs = Infinity) {
  const relay = { address: "", isFrozen: false, bytes: 0 };
  const server = net.createServer((down) => {
    const up = net.connect(Number(target.split(":")[1]), "127.0.0.1").unref();
    const forward = async (from: net.Socket, to: net.Socket, bytesPerMs: number) => {
      for await (const chunk of from) {
        if (bytesPerMs < Infinity) await sleep(chunk.length / bytesPerMs);
        relay.bytes += chunk.length;
        if (!relay.isFrozen) to.write(chunk);
      }
    };
    for (const ended of [forward(down, up, uploadBytesPerMs), forward(up, down, Infinity)]) {
      void ended.catch(() => {}).then(() => [up.destroy(), down.destroy()]);
    }
  });
  relay.address = await listen(test, server);
  return relay;
}

/** Leaves a call without a response until its client gives it up. */
export async function ignore({ signal }: HandlerContext): Promise<never> {
  await once(signal, "abort");
  throw signal.reason;
}

/** Runs an ES module that has `connect` in a process of its own, until the test ends. */
export function startProgram(test: TestContext, code: string) {
  const source = `import { connect } from "gaia-node";\n${code}`;
  const child = spawn(process.execPath, ["--input-type=module", "-e", source]);
  const program = { child, output: "", exited: once(child, "close") };
  for (const stream of [child.stdout, child.stderr]) {
    stream.on("data", (text) => (program.output += text));
  }
  test.after(() => child.kill("SIGKILL"));
  return program;
}
