// One HTTP/2 connection to one peer. The SDK owns the socket, so that it can tell a slow line from
// a frozen peer, and so that an idle or half-open connection never keeps the process alive.

import http2 from "node:http2";
import net from "node:net";
import tls from "node:tls";
import type { Transport } from "@connectrpc/connect";
import { createGrpcTransport } from "@connectrpc/connect-node";
import type { Credentials } from "./settings.js";
import { onAbort } from "./waiting.js";

/** The name in every peer's certificate. */
const SERVER_NAME = "cluster.gaia";
const IDLE_MS = 60_000;
const TICK_MS = 250;
/** More than the progress messages of a stream amount to. */
const DOWNLOAD_BYTES = 4096;
/** An upload shows no progress, so it gets the time that it needs at 800 kbit/s. */
const UPLOAD_MS_PER_BYTE = 0.01;
/** Node's default of 10 MB would reject new calls beside a few large results. */
const SESSION_MEMORY_MB = 4096;

export class Connection {
  readonly transport: Transport;
  readonly #socket: net.Socket;
  readonly #session: http2.ClientHttp2Session;
  #calls = 0;
  #uploadBytes = 0;
  #isRetired = false;

  /** Resolves once the peer has sent its settings, which a frozen peer never does. */
  static open(address: string, credentials: Credentials | undefined, signal: AbortSignal) {
    return new Promise<Connection>((resolve, reject) => {
      const connection = new Connection(address, credentials);
      const fail = (cause: string) => {
        remove();
        connection.#destroy();
        reject(new Error(`${address}: ${cause}`));
      };
      const onError = ({ code, message }: NodeJS.ErrnoException) => {
        const isPlain = code === "ERR_SSL_WRONG_VERSION_NUMBER";
        fail(isPlain ? "it speaks no TLS, but credentials are set" : message || `${code}`);
      };
      const hint = credentials ? "" : " (a secure cluster needs GAIA_CREDENTIALS)";
      const onClose = () => fail(`the connection was closed${hint}`);
      const remove = onAbort(signal, () => fail("no response"));
      const session = connection.#session.once("error", onError).once("close", onClose);
      session.once("remoteSettings", () => {
        remove();
        session.off("error", onError).off("close", onClose).unref();
        resolve(connection);
      });
    });
  }

  private constructor(
    readonly address: string,
    credentials: Credentials | undefined,
  ) {
    const url = new URL(`${credentials ? "https" : "http"}://${address}`);
    const host = url.hostname.replace(/^\[|\]$/g, "");
    const port = Number(address.slice(address.lastIndexOf(":") + 1));
    const secure = { ca: credentials?.ca, servername: SERVER_NAME, ALPNProtocols: ["h2"] };
    this.#socket = credentials ? tls.connect({ host, port, ...secure }) : net.connect(port, host);
    const options = { createConnection: () => this.#socket, maxSessionMemory: SESSION_MEMORY_MB };
    const session = http2.connect(url, options);
    session.on("error", () => {}); // each running call gets the error too
    session.setTimeout(IDLE_MS, () => this.retire());
    this.#session = session;
    this.transport = createGrpcTransport({
      baseUrl: url.origin,
      sessionManager: {
        authority: url.origin,
        request: async (method, path, headers) =>
          session.request({ ...headers, ":method": method, ":path": path }),
        notifyResponseByteRead: () => {},
      },
    });
  }

  get acceptsCalls(): boolean {
    if (this.#isRetired || this.#session.closed || this.#session.destroyed) return false;
    return this.#calls < (this.#session.remoteSettings.maxConcurrentStreams ?? Infinity);
  }

  /** Counts a call until the returned function is called. */
  use(requestBytes: number): () => void {
    this.#calls += 1;
    this.#uploadBytes += requestBytes;
    return () => {
      this.#calls -= 1;
      this.#uploadBytes -= requestBytes;
      if (this.#isRetired) this.retire();
    };
  }

  /**
   * Aborts a call after `limitMs` without a download in progress, plus the time for uploads. The
   * timer keeps the process alive until the returned function is called.
   */
  watch(limitMs: number, call: AbortController): () => void {
    let bytesRead = this.#socket.bytesRead;
    let uploadBytes = 0;
    // Counting ticks leaves out the time in which this process did not run.
    let silentMs = 0;
    const timer = setInterval(() => {
      silentMs += TICK_MS;
      uploadBytes = Math.max(uploadBytes, this.#uploadBytes);
      if (this.#socket.bytesRead - bytesRead > DOWNLOAD_BYTES) {
        bytesRead = this.#socket.bytesRead;
        silentMs = 0;
      }
      if (silentMs >= limitMs + uploadBytes * UPLOAD_MS_PER_BYTE) call.abort();
    }, TICK_MS);
    return () => clearInterval(timer);
  }

  /** Closes the connection once its running calls have ended. */
  retire(): void {
    this.#isRetired = true;
    if (this.#calls === 0) this.#destroy();
  }

  #destroy(): void {
    this.#session.destroy();
    this.#socket.destroy();
  }
}
