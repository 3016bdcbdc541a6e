// What the tests call in Chromium. `services.js` is made with the generated code.
import { fromJson, toJson } from "@bufbuild/protobuf";
import { Code, ConnectError, createClient } from "@connectrpc/connect";
import { createConnectTransport, createGrpcWebTransport } from "@connectrpc/connect-web";
import * as services from "./services.js";

const TRANSPORTS = {
  json: (baseUrl) => createConnectTransport({ baseUrl }),
  binary: (baseUrl) => createConnectTransport({ baseUrl, useBinaryFormat: true }),
  "grpc-web": (baseUrl) => createGrpcWebTransport({ baseUrl }),
};

/** Calls an RPC; returns its answer, of a stream the first one, or its error. */
window.call = async ({ url, encoding, token, path, request }) => {
  const [, typeName, name] = path.split("/");
  const service = Object.values(services).find((each) => each.typeName === typeName);
  const method = service.methods.find((each) => each.name === name);
  const client = createClient(service, TRANSPORTS[encoding](url));
  const abort = new AbortController();
  const options = { headers: { Authorization: `Bearer ${token}` }, signal: abort.signal };
  try {
    let answer = await client[method.localName](fromJson(method.input, request), options);
    if (method.methodKind === "server_streaming") {
      answer = (await answer[Symbol.asyncIterator]().next()).value;
    }
    return { code: 0, answer: toJson(method.output, answer) };
  } catch (thrown) {
    const error = ConnectError.from(thrown, Code.Internal);
    return {
      code: error.code,
      message: error.rawMessage,
      reason: error.metadata.get("Gaia-Reason"),
      details: Object.fromEntries(error.details.map((each) => [each.type, [...each.value]])),
    };
  } finally {
    abort.abort();
  }
};
