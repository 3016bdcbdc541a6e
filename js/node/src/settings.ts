// Finds the peers and the credentials, in the same order as the Python SDK.

import { readFileSync } from "node:fs";

export interface ConnectOptions {
  /** `HOST:PORT` of each peer. By default `GAIA_CLUSTER`, then those of the credentials file. */
  cluster?: string | readonly string[];
  /** The path of a secure cluster's credentials file. By default `GAIA_CREDENTIALS`. */
  credentials?: string;
  /** Gets warnings, such as failed attempts and outages. By default they go to stderr. */
  log?: (message: string) => void;
}

export interface Credentials {
  addresses?: string[];
  ca: string;
  token: string;
}

export interface Settings {
  addresses: string[];
  credentials: Credentials | undefined;
  log: (message: string) => void;
}

const LOCAL_PEERS = ["127.0.0.1:50051", "127.0.0.1:50052", "127.0.0.1:50053"];

function readCredentials(path: string): Credentials {
  let text: string;
  try {
    text = readFileSync(path, "utf8");
  } catch (cause) {
    const why = (cause as Error).message;
    throw new Error(`the credentials file ${path} can't be read: ${why}`, { cause });
  }
  try {
    const file = JSON.parse(text);
    if (typeof file.ca === "string" && typeof file.token === "string") return file;
  } catch {
    // The parser's message would quote the token.
  }
  throw new TypeError(`${path} is not a credentials file of \`gaia access add\``);
}

export function readSettings(options: ConnectOptions): Settings {
  if (typeof options !== "object") throw new TypeError("connect takes { cluster: ADDRESSES }");
  const path = options.credentials ?? process.env.GAIA_CREDENTIALS;
  const credentials = path ? readCredentials(path) : undefined;
  const named = options.cluster || process.env.GAIA_CLUSTER || credentials?.addresses;
  const listed = typeof named === "string" ? named.split(",") : (named ?? LOCAL_PEERS);
  const addresses = listed.map((address) => address.trim()).filter(Boolean);
  if (addresses.length === 0) throw new TypeError("the list of peers is empty");
  for (const address of addresses) {
    if (/^[^/]+:\d+$/.test(address) && URL.canParse(`http://${address}`)) continue;
    throw new TypeError(`a peer's address must be HOST:PORT, but is ${JSON.stringify(address)}`);
  }
  const log = options.log ?? ((message) => console.error(`gaia: ${message}`));
  return { addresses, credentials, log };
}
