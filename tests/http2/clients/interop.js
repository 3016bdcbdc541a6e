// gRPC's interoperability cases with grpc-js, against tests/http2/interop.py.
// Arguments: the address, and for TLS a CA file and the server's name. Prints each case that passes.
const assert = require("node:assert/strict");
const { once } = require("node:events");
const fs = require("node:fs");

// Only the tests install this package, so the type checker must not look for it.
const LIBRARY = String("@grpc/grpc-js");
const grpc = require(LIBRARY);

const [address, ca, name] = process.argv.slice(2);
const REQUESTS = [27182, 8, 1828, 45904];
const RESPONSES = [31415, 9, 2653, 58979];
const SPECIAL = "\t\ntest with whitespace\r\nand Unicode BMP ☺ and non-BMP 😈\t\n";
const INITIAL = "x-grpc-test-echo-initial";
const TRAILING = "x-grpc-test-echo-trailing-bin";

const same = (/** @type {Buffer} */ bytes) => bytes;
const path = (/** @type {string} */ method) => `/interop.Test/${method}`;

function connect(options = {}) {
  if (!ca) return new grpc.Client(address, grpc.credentials.createInsecure(), options);
  const named = { ...options, "grpc.ssl_target_name_override": name };
  return new grpc.Client(address, grpc.credentials.createSsl(fs.readFileSync(ca)), named);
}

const client = connect();

function asking(/** @type {string | number} */ sizes, length = 0) {
  const text = Buffer.from(String(sizes));
  return Buffer.concat([text], Math.max(length, text.length));
}

function unary(/** @type {string} */ method, /** @type {Buffer} */ request, by = client) {
  return new Promise((resolve, reject) => {
    by.makeUnaryRequest(method, same, same, request, (/** @type {any[]} */ ...[error, response]) =>
      error ? reject(error) : resolve(response),
    );
  });
}

function duplex(metadata = new grpc.Metadata(), options = {}) {
  return client.makeBidiStreamRequest(path("Duplex"), same, same, metadata, options);
}

function upload(/** @type {(call: any) => void} */ send) {
  return new Promise((resolve, reject) => {
    send(
      client.makeClientStreamRequest(
        path("Upload"),
        same,
        same,
        (/** @type {any[]} */ ...[error, response]) => (error ? reject(error) : resolve(response)),
      ),
    );
  });
}

const cases = {
  async empty_unary() {
    assert.equal((await unary(path("Unary"), Buffer.alloc(0))).length, 0);
  },
  async large_unary() {
    assert.deepEqual(await unary(path("Unary"), asking(314159, 271828)), Buffer.alloc(314159));
  },
  async client_compressed_unary() {
    const zipping = connect({ "grpc.default_compression_algorithm": 2 });
    assert.equal((await unary(path("Unary"), asking(314159, 271828), zipping)).length, 314159);
    zipping.close();
  },
  async client_streaming() {
    const sum = await upload((call) => {
      for (const size of REQUESTS) call.write(Buffer.alloc(size));
      call.end();
    });
    assert.equal(String(sum), "74922");
  },
  async server_streaming() {
    const call = client.makeServerStreamRequest(
      path("Download"),
      same,
      same,
      asking(RESPONSES.join(" ")),
    );
    assert.deepEqual(
      await call.map((/** @type {Buffer} */ each) => each.length).toArray(),
      RESPONSES,
    );
  },
  async ping_pong() {
    const call = duplex();
    for (const [place, size] of RESPONSES.entries()) {
      call.write(asking(size, REQUESTS[place]));
      assert.equal((await once(call, "data"))[0].length, size);
    }
    call.end();
    assert.equal((await once(call, "status"))[0].code, grpc.status.OK);
  },
  async empty_stream() {
    assert.deepEqual(await duplex().end().toArray(), []);
  },
  async custom_metadata() {
    const sent = new grpc.Metadata();
    sent.set(INITIAL, "test_initial_metadata_value");
    sent.set(TRAILING, Buffer.from([0xab, 0xab, 0xab, 0]));
    const call = duplex(sent).end(asking(1)).resume();
    const [[initial], [status]] = await Promise.all([once(call, "metadata"), once(call, "status")]);
    assert.deepEqual(initial.get(INITIAL), sent.get(INITIAL));
    assert.deepEqual(status.metadata.get(TRAILING), sent.get(TRAILING));
  },
  async special_status_message() {
    await assert.rejects(unary(path("Fail"), asking(`2 ${SPECIAL}`)), {
      code: 2,
      details: SPECIAL,
    });
  },
  async unimplemented_method() {
    await assert.rejects(unary(path("Missing"), asking("")), { code: grpc.status.UNIMPLEMENTED });
  },
  async cancel_after_begin() {
    await assert.rejects(
      upload((call) => call.cancel()),
      { code: grpc.status.CANCELLED },
    );
  },
  async cancel_after_first_response() {
    const call = duplex();
    call.write(asking(31415, 27182));
    await once(call, "data");
    call.cancel();
    assert.equal((await once(call, "error"))[0].code, grpc.status.CANCELLED);
  },
  async timeout_on_sleeping_server() {
    const call = duplex(undefined, { deadline: Date.now() + 20 });
    assert.equal((await once(call, "error"))[0].code, grpc.status.DEADLINE_EXCEEDED);
  },
  async concurrent_large_unary() {
    const calls = Array.from({ length: 20 }, () => unary(path("Unary"), asking(314159, 271828)));
    for (const response of await Promise.all(calls)) assert.equal(response.length, 314159);
  },
};

async function main() {
  for (const [title, run] of Object.entries(cases)) {
    await run();
    console.log(title);
  }
  process.exit(0);
}

main();
