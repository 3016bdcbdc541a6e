"""A service for gRPC's interoperability cases, on either transport.

The cases follow doc/interop-test-descriptions.md of gRPC. Messages are plain bytes, so clients in
other languages need no generated code. A request begins with the sizes of the responses that it
wants, and zeros fill it up: `b"31415 9\\0\\0\\0"`.
"""

import asyncio
from contextlib import asynccontextmanager

import grpc

from gaia_grpc.http2.choice import NGHTTP2, create_nghttp2_server

SERVICE = "interop.Test"
INITIAL_KEY = "x-grpc-test-echo-initial"
TRAILING_KEY = "x-grpc-test-echo-trailing-bin"
CODES = {code.value[0]: code for code in grpc.StatusCode}


def asking(*sizes, length=0):
    return " ".join(map(str, sizes)).encode().ljust(length, b"\0")


def responses_to(request):
    words = request.partition(b"\0")[0].split()[:100]
    return [bytes(int(word)) for word in words if word.isdigit() and len(word) < 8]


class Service:
    def __init__(self):
        self.address = ""
        self.server = None
        self.contexts = []
        """These belong to the calls of `Hang`."""
        self.cancelled = 0
        self.release = asyncio.Event()

    async def _echo(self, context):
        metadata = tuple(context.invocation_metadata())
        if initial := [each for each in metadata if each[0] == INITIAL_KEY]:
            await context.send_initial_metadata(initial)
        context.set_trailing_metadata([each for each in metadata if each[0] == TRAILING_KEY])

    async def Unary(self, request, context):
        await self._echo(context)
        return b"".join(responses_to(request))

    async def Fail(self, request, context):
        code, _, text = request.decode().partition(" ")
        await context.abort(CODES[int(code)], text)

    async def Hang(self, request, context):
        self.contexts.append(context)
        try:
            await self.release.wait()
        except asyncio.CancelledError:
            self.cancelled += 1
            raise
        return b""

    async def Upload(self, requests, context):
        return b"%d" % sum([len(request) async for request in requests])

    async def Download(self, request, context):
        for response in responses_to(request):
            yield response

    async def Duplex(self, requests, context):
        await self._echo(context)
        async for request in requests:
            if request.startswith(b"fail "):
                await context.abort(grpc.StatusCode.UNKNOWN, request[5:].decode(errors="replace"))
            for response in responses_to(request):
                await context.write(response)

    def add_to(self, server, **more):
        self.server = server
        handlers = {
            "Unary": grpc.unary_unary_rpc_method_handler(self.Unary),
            "Fail": grpc.unary_unary_rpc_method_handler(self.Fail),
            "Hang": grpc.unary_unary_rpc_method_handler(self.Hang),
            "Upload": grpc.stream_unary_rpc_method_handler(self.Upload),
            "Download": grpc.unary_stream_rpc_method_handler(self.Download),
            "Duplex": grpc.stream_stream_rpc_method_handler(self.Duplex),
            **more,
        }
        server.add_generic_rpc_handlers([grpc.method_handlers_generic_handler(SERVICE, handlers)])


class Stub:
    def __init__(self, channel):
        self.channel = channel
        self.Unary = channel.unary_unary(f"/{SERVICE}/Unary")
        self.Fail = channel.unary_unary(f"/{SERVICE}/Fail")
        self.Hang = channel.unary_unary(f"/{SERVICE}/Hang")
        self.Upload = channel.stream_unary(f"/{SERVICE}/Upload")
        self.Download = channel.unary_stream(f"/{SERVICE}/Download")
        self.Duplex = channel.stream_stream(f"/{SERVICE}/Duplex")


@asynccontextmanager
async def serving(
    transport=NGHTTP2, *, tls=None, address="127.0.0.1:0", more=None, options=(), **limits
):
    """Yields the running service. `limits` are fields of `Limits`, `more` has further handlers."""
    service = Service()
    if transport == NGHTTP2:
        server = create_nghttp2_server(None, options, **limits)
    else:
        server = grpc.aio.server(options=options)
    service.add_to(server, **more or {})
    port = server.add_secure_port(address, tls) if tls else server.add_insecure_port(address)
    service.address = f"127.0.0.1:{port}"
    await server.start()
    try:
        yield service
    finally:
        await server.stop(None)
    if transport == NGHTTP2:
        assert (server.buffered_bytes, server.running_bytes, server.connections) == (0, 0, {})
