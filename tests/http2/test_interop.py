"""gRPC's interoperability cases, between the clients and servers of both transports."""

import asyncio

import grpc
import pytest
from grpc import StatusCode

from gaia_grpc.common.channels import CONNECT_OPTIONS
from gaia_grpc.common.peer_names import CLUSTER
from gaia_grpc.http2.choice import GRPCIO, NGHTTP2, open_channel
from gaia_grpc.http2.tls import ClientTls
from tests.http2.interop import INITIAL_KEY, SERVICE, TRAILING_KEY, Stub, asking, serving
from tests.support.served_peer import eventually, failure_of

pytestmark = pytest.mark.usefixtures("no_loop_errors")

REQUESTS = (27_182, 8, 1_828, 45_904)
RESPONSES = (31_415, 9, 2_653, 58_979)
LARGE = asking(314_159, length=271_828)
SPECIAL = "\t\ntest with whitespace\r\nand Unicode BMP ☺ and non-BMP 😈\t\n"
PAIRS = {
    "to nghttp2": (GRPCIO, NGHTTP2, False),
    "from nghttp2": (NGHTTP2, GRPCIO, False),
    "both with TLS": (NGHTTP2, NGHTTP2, True),
}


@pytest.fixture(params=PAIRS)
async def stub(request):
    client, server, is_secure = PAIRS[request.param]
    shown = trusted = None
    if is_secure:
        authority = request.getfixturevalue("authority")
        shown = authority.credentials("uuid").of_client_port(server)
        trusted = ClientTls(authority.ca, CLUSTER)
    async with (
        serving(server, tls=shown) as service,
        open_channel(client, service.address, CONNECT_OPTIONS, trusted) as channel,
    ):
        made = Stub(channel)
        made.service = service
        yield made


async def test_empty_unary(stub):
    assert await stub.Unary(b"") == b""


async def test_large_unary(stub):
    assert await stub.Unary(LARGE) == bytes(314_159)


async def test_concurrent_large_unary(stub):
    assert set(await asyncio.gather(*(stub.Unary(LARGE) for _ in range(20)))) == {bytes(314_159)}


async def test_client_streaming(stub):
    assert await stub.Upload(bytes(size) for size in REQUESTS) == b"74922"


async def test_server_streaming(stub):
    assert tuple([len(each) async for each in stub.Download(asking(*RESPONSES))]) == RESPONSES


async def test_ping_pong(stub):
    call = stub.Duplex()
    for sent, wanted in zip(REQUESTS, RESPONSES, strict=True):
        await call.write(asking(wanted, length=sent))
        assert await call.read() == bytes(wanted)
    await call.done_writing()
    assert await call.read() is grpc.aio.EOF
    assert await call.code() is StatusCode.OK


async def test_empty_stream(stub):
    assert [each async for each in stub.Duplex(iter(()))] == []


async def test_custom_metadata(stub):
    sent = ((INITIAL_KEY, "test_initial_metadata_value"), (TRAILING_KEY, b"\xab\xab\xab\0"))
    unary, duplex = stub.Unary(LARGE, metadata=sent), stub.Duplex([LARGE], metadata=sent)
    assert [await unary] == [each async for each in duplex]
    for call in (unary, duplex):
        assert (await call.initial_metadata())[INITIAL_KEY] == sent[0][1]
        assert (await call.trailing_metadata())[TRAILING_KEY] == sent[1][1]


@pytest.mark.parametrize("text", ["test status message", SPECIAL, " 100 % ", ""])
async def test_status_code_and_message(stub, text):
    if text != text.strip(" ") and type(stub.service.server).__module__.startswith("grpc"):
        text = text.strip()  # grpcio would send the spaces, which HTTP/2 forbids
    for call in (stub.Fail(f"2 {text}".encode()), stub.Duplex([f"fail {text}".encode()])):
        failure = await failure_of(call)
        assert (failure.code, failure.message) == (StatusCode.UNKNOWN, text)


@pytest.mark.parametrize("path", [f"/{SERVICE}/Missing", "/interop.Missing/Unary"])
async def test_unimplemented_method_and_service(stub, path):
    assert (await failure_of_one(stub.channel.unary_unary(path)(b""))) is StatusCode.UNIMPLEMENTED


async def failure_of_one(call):
    with pytest.raises(grpc.aio.AioRpcError) as caught:
        await call
    return caught.value.code()


async def test_cancel_after_begin(stub):
    call = stub.Upload()
    assert call.cancel()
    assert await call.code() is StatusCode.CANCELLED
    with pytest.raises(asyncio.CancelledError):
        await call


async def test_cancel_after_first_response(stub):
    call = stub.Duplex()
    await call.write(asking(31_415, length=27_182))
    assert len(await call.read()) == 31_415
    assert call.cancel()
    assert (await call.code(), call.cancelled()) == (StatusCode.CANCELLED, True)
    assert await stub.Unary(b"1") == b"\0"


async def test_timeout_on_sleeping_server(stub):
    assert (await failure_of(stub.Duplex(timeout=0.001))).code is StatusCode.DEADLINE_EXCEEDED


async def test_a_handler_knows_its_deadline_and_ends_with_the_task_that_waits_for_it(stub):
    waiting = asyncio.ensure_future(stub.Hang(b"", timeout=500))
    await eventually(lambda: stub.service.contexts)
    [context] = stub.service.contexts
    assert 300 < context.time_remaining() < 510
    assert context.peer().startswith("ipv4:127.0.0.1:")
    waiting.cancel()
    await eventually(lambda: stub.service.cancelled == 1)


async def test_a_message_above_the_limit_fails_only_its_call(stub):
    too_many = (4 << 20) + 1
    for request in (asking(1, length=too_many), asking(too_many)):
        assert await failure_of_one(stub.Unary(request)) is StatusCode.RESOURCE_EXHAUSTED
    assert await stub.Unary(b"1") == b"\0"


@pytest.mark.parametrize("compression", [grpc.Compression.Gzip, grpc.Compression.Deflate])
async def test_client_compressed_unary_and_streaming(compression):
    async with (
        serving(window_bytes=1 << 20) as service,
        grpc.aio.insecure_channel(service.address, CONNECT_OPTIONS, compression) as channel,
    ):
        stub = Stub(channel)
        assert await stub.Unary(LARGE) == bytes(314_159)
        assert await stub.Upload(bytes(size) for size in REQUESTS) == b"74922"
        [connection] = service.server.connections
        # The requests did come compressed: they have used next to nothing of the window.
        assert (1 << 30) - connection._h2.local_window_size < 10_000
