"""A channel against servers that stop, pause or misbehave, and a server that stops."""

import asyncio
import gzip
import socket
from contextlib import asynccontextmanager

import grpc
import pytest
import structlog
import uvloop
from grpc import ChannelConnectivity, StatusCode

from gaia_grpc.client.rpc_errors import UNREACHABLE, to_gaia_error
from gaia_grpc.common import resolver
from gaia_grpc.common.channels import CONNECT_OPTIONS
from gaia_grpc.errors import NotFoundError, OutcomeUnknownError
from gaia_grpc.http2.choice import GRPCIO, NGHTTP2, open_channel
from gaia_grpc.services.port.error_table import find_row, to_wire
from gaia_grpc.testing import free_ports
from gaia_grpc.transport.port_probe import refuses_connections
from tests.http2 import frames as f
from tests.http2.interop import SERVICE, Stub, serving
from tests.support.patience import PATIENCE_S
from tests.support.served_peer import eventually

pytestmark = pytest.mark.usefixtures("no_loop_errors")


@asynccontextmanager
async def scripted(*options, greets=True):
    """Yields a stub, and a function that returns the next connection that it opens."""
    wires, opened = asyncio.Queue(), []

    async def accept(reader, writer):
        opened.append(writer)
        await reader.readexactly(len(f.MAGIC))
        writer.write(f.frame(f.SETTINGS) if greets else b"")
        wires.put_nowait(f.Wire(reader, writer))

    server = await asyncio.start_server(accept, "127.0.0.1", 0)
    address = f"127.0.0.1:{server.sockets[0].getsockname()[1]}"
    try:
        async with open_channel(NGHTTP2, address, (*CONNECT_OPTIONS, *options)) as channel:
            yield Stub(channel), wires.get
    finally:
        server.close()
        for writer in opened:
            writer.transport.abort()


async def error_of(call):
    with pytest.raises(grpc.aio.AioRpcError) as caught:
        await call
    return caught.value


ONE = f.data(1, f.message(b"one"))
HTML = f.block([(":status", "503"), ("content-type", "text/html")])
ENDLESS = f.frame(f.HEADERS, 0, 1, HTML) + f.frame(f.MORE, 0, 1) * 9
BAD_RESPONSES = {
    "rst_after_header": (f.response(1) + f.reset(1, 2), StatusCode.INTERNAL),
    "rst_during_data": (
        f.response(1) + f.data(1, f.message(b"a", length=2)) + f.reset(1, 0),
        StatusCode.INTERNAL,
    ),
    "rst_after_data": (f.response(1) + ONE + f.reset(1, 0), StatusCode.INTERNAL),
    "refused after its headers": (f.response(1) + f.reset(1, f.REFUSED), StatusCode.UNAVAILABLE),
    "cancelled": (f.reset(1), StatusCode.CANCELLED),
    "no status": (f.response(1) + f.data(1, f.message(b""), f.END_STREAM), StatusCode.INTERNAL),
    "no message": (f.response(1) + f.trailers(1), StatusCode.INTERNAL),
    "two messages": (f.response(1) + ONE + ONE + f.trailers(1), StatusCode.INTERNAL),
    "half a message": (f.response(1) + ONE + f.data(1, b"\0") + f.trailers(1), StatusCode.INTERNAL),
    "an unknown status": (f.response(1) + f.trailers(1, 99), StatusCode.UNKNOWN),
    "a proxy's page": (f.headers(1, HTML) + f.data(1, b"<html>"), StatusCode.UNAVAILABLE),
    "no HTTP/2": (f.frame(f.DATA), StatusCode.UNAVAILABLE),
}


@pytest.mark.parametrize("name", BAD_RESPONSES)
async def test_a_faulty_response_fails_its_call(name):
    sent, code = BAD_RESPONSES[name]
    async with scripted() as (stub, accepted):
        call = stub.Unary(b"")
        wire = await accepted()
        await wire.until(f.DATA)
        wire.send(sent)
        assert (await error_of(call)).code() is code


@pytest.mark.parametrize(
    "last", [f.goaway(1), f.goaway(1) + f.ping(), f.frame(f.DATA), ENDLESS, b""]
)
async def test_a_response_counts_whatever_follows_it_in_the_same_read(last):
    async with scripted() as (stub, accepted):
        call = stub.Unary(b"")
        wire = await accepted()
        await wire.until(f.DATA)
        wire.send(f.response(1) + ONE + f.trailers(1) + last)
        wire.writer.write_eof()
        assert await call == b"one"


async def test_server_compressed_and_padded_responses():
    fields = [(":status", "200"), ("content-type", "application/grpc"), ("grpc-encoding", "gzip")]
    padded = f.frame(f.DATA, 8, 1, b"\3" + f.message(gzip.compress(b"one"), 1) + bytes(3))
    async with scripted() as (stub, accepted):
        call = stub.Download(b"")
        wire = await accepted()
        await wire.until(f.DATA)
        wire.send(f.headers(1, f.block(fields)) + padded + ONE + f.trailers(1))
        assert [each async for each in call] == [b"one", b"one"]


async def test_after_goaway_begun_calls_finish_and_the_others_move_to_a_new_connection():
    async with scripted() as (stub, accepted):
        begun, refused = stub.Unary(b"a"), stub.Unary(b"b")
        old = await accepted()
        while (await old.until(f.DATA)).stream != 3:
            pass
        old.send(f.goaway(1))
        new = await accepted()
        assert (await new.until(f.DATA)).payload == f.message(b"b")
        for wire in (old, new):
            wire.send(f.response(1) + ONE + f.trailers(1))
        assert [await begun, await refused] == [b"one", b"one"]
        await old.rest()


async def test_a_call_that_was_sent_and_lost_has_an_unknown_outcome():
    async with scripted() as (stub, accepted):
        call = stub.Unary(b"")
        wire = await accepted()
        await wire.until(f.DATA)
        wire.writer.transport.abort()
        assert isinstance(to_gaia_error(await error_of(call)), OutcomeUnknownError)


async def test_a_call_is_not_sent_on_a_connection_whose_end_the_loop_has_not_seen():
    async with scripted() as (stub, accepted):
        ready = asyncio.create_task(stub.channel.channel_ready())
        wire = await accepted()
        await ready
        await wire.until(f.WINDOW_UPDATE)
        wire.writer.get_extra_info("socket").shutdown(socket.SHUT_WR)
        call = stub.Unary(b"")  # before the loop reads again
        assert stub.channel.get_state() is ChannelConnectivity.CONNECTING
        wire = await accepted()
        await wire.until(f.DATA)
        wire.send(f.response(1) + ONE + f.trailers(1))
        assert await call == b"one"


async def test_a_call_to_a_paused_server_was_not_sent():
    async with scripted(("grpc.min_reconnect_backoff_ms", 20), greets=False) as (stub, _):
        failure = to_gaia_error(await error_of(stub.Unary(b"")))
        assert failure.instance_reason == UNREACHABLE
        assert failure.message.endswith(": no response in time")


async def test_a_channel_pings_only_while_it_has_calls_and_gives_up_a_silent_server():
    options = ("grpc.keepalive_time_ms", 5), ("grpc.keepalive_timeout_ms", 5)
    async with scripted(*options) as (stub, accepted):
        await stub.channel.channel_ready()
        wire = await accepted()
        await asyncio.sleep(0.05)
        assert stub.channel.get_state() is ChannelConnectivity.READY
        assert (await error_of(stub.Unary(b""))).details() == "keepalive ping timed out"
        assert [each.kind for each in await wire.rest()].count(f.PING) == 1


async def test_a_channel_fails_fast_waits_if_asked_to_and_finds_a_server_that_starts():
    address = f"127.0.0.1:{free_ports(1)[0]}"
    async with open_channel(NGHTTP2, address, CONNECT_OPTIONS) as channel:
        stub = Stub(channel)
        patient = stub.Unary(b"1", wait_for_ready=True, timeout=PATIENCE_S)
        failure = to_gaia_error(await error_of(stub.Unary(b"")))
        assert failure.message == f"no connection to {address}: Connection refused"
        assert channel.get_state() is ChannelConnectivity.TRANSIENT_FAILURE
        assert stub.Unary(b"").done()
        async with serving(address=address):
            assert await patient == b"\0"
        await channel.wait_for_state_change(ChannelConnectivity.READY)
        waiting = stub.Unary(b"", wait_for_ready=True)
    assert waiting.cancelled()
    with pytest.raises(grpc.aio.UsageError):
        stub.Unary(b"")


async def test_each_address_of_a_name_is_tried_and_the_name_is_resolved_again(monkeypatch):
    found = [socket.gaierror(-2, "unknown name"), ["127.0.0.2", "127.0.0.1"]]

    async def find_hosts(address):
        if isinstance(hosts := found.pop(0), Exception):
            raise hosts
        return hosts

    monkeypatch.setattr(resolver, "find_hosts", find_hosts)
    async with serving() as service:
        address = service.address.replace("127.0.0.1", "peer.invalid")
        async with open_channel(NGHTTP2, address, CONNECT_OPTIONS) as channel:
            failure = to_gaia_error(await error_of(Stub(channel).Unary(b"")))
            assert (failure.instance_reason, failure.message[-12:]) == (UNREACHABLE, "unknown name")
            assert await Stub(channel).Unary(b"1", wait_for_ready=True) == b"\0"


async def test_a_slow_name_server_does_not_use_up_the_time_to_connect(monkeypatch):
    async def find_hosts(address):
        await asyncio.sleep(0.05)
        raise socket.gaierror(socket.EAI_NONAME, "the second name server's response")

    monkeypatch.setattr(resolver, "find_hosts", find_hosts)
    options = [("grpc.min_reconnect_backoff_ms", 1)]
    async with open_channel(NGHTTP2, "peer.invalid:1", options) as channel:
        assert "second name server" in (await error_of(Stub(channel).Unary(b""))).details()


async def test_channels_and_probes_use_the_last_address_while_no_name_server_responds(monkeypatch):
    found = [["127.0.0.1"]]

    async def find_hosts(address):
        return found.pop() if found else await asyncio.Future()

    monkeypatch.setattr(resolver, "find_hosts", find_hosts)
    async with serving() as service:
        address = service.address.replace("127.0.0.1", "peer.invalid")
        for _ in range(2):
            async with open_channel(NGHTTP2, address, CONNECT_OPTIONS) as channel:
                assert await Stub(channel).Unary(b"1", timeout=PATIENCE_S) == b"\0"
    # A probe that times out on a busy machine proves nothing.
    assert any([await refuses_connections(address) for _ in range(3)])


async def test_a_channel_connects_after_all_tasks_were_cancelled():
    """`asyncio.run` does so at its end, and then the SDK sends its last metrics."""
    async with serving() as service, open_channel(NGHTTP2, service.address, ()) as channel:
        before = asyncio.all_tasks()
        channel.get_state(try_to_connect=True)
        [attempt] = asyncio.all_tasks() - before
        attempt.cancel()
        assert await Stub(channel).Unary(b"1", timeout=PATIENCE_S) == b"\0"


@pytest.mark.parametrize(
    ("arguments", "code"),
    [
        ({"metadata": [("large", "a" * 200_000)]}, StatusCode.RESOURCE_EXHAUSTED),
        ({"metadata": [("name", "a\r\nb")]}, StatusCode.INTERNAL),
        ({"metadata": [(":path", "/")]}, StatusCode.INTERNAL),
        ({"timeout": 0}, StatusCode.DEADLINE_EXCEEDED),
        ({"request": bytes(11)}, StatusCode.RESOURCE_EXHAUSTED),
    ],
)
async def test_a_call_that_can_not_succeed_is_not_sent(arguments, code):
    async with scripted(("grpc.max_send_message_length", 10)) as (stub, _):
        assert (await error_of(stub.Unary(**{"request": b"", **arguments}))).code() is code
        assert stub.channel.get_state() is ChannelConnectivity.IDLE


# --- a server


@pytest.mark.parametrize("client", [GRPCIO, NGHTTP2])
@pytest.mark.parametrize("finishes", [True, False])
async def test_a_server_that_stops_lets_calls_finish_within_its_grace(client, finishes):
    async with (
        serving() as service,
        open_channel(client, service.address, CONNECT_OPTIONS) as channel,
    ):
        call = Stub(channel).Hang(b"")
        await eventually(lambda: service.contexts)
        stopping = asyncio.create_task(service.server.stop(PATIENCE_S if finishes else 0.01))
        await channel.wait_for_state_change(ChannelConnectivity.READY)
        assert (
            to_gaia_error(await error_of(Stub(channel).Unary(b""))).instance_reason == UNREACHABLE
        )
        if finishes:
            service.release.set()
        assert await call.code() is (StatusCode.OK if finishes else StatusCode.UNAVAILABLE)
        await stopping
        assert service.cancelled == (not finishes)


async def test_a_server_has_stopped_only_when_its_cancelled_handlers_have_cleaned_up():
    steps = []

    async def hang(request, context):
        steps.append("begun")
        try:
            await asyncio.Event().wait()
        finally:
            await asyncio.sleep(0.02)
            steps.append("cleaned up")

    more = {"Hang": grpc.unary_unary_rpc_method_handler(hang)}
    async with serving(more=more) as service, open_channel(NGHTTP2, service.address, ()) as channel:
        call = Stub(channel).Hang(b"")
        await eventually(lambda: steps)
        await service.server.stop(None)
        assert steps == ["begun", "cleaned up"]
        assert await call.code() is StatusCode.UNAVAILABLE


async def test_an_error_of_a_peer_on_grpcio_arrives_although_its_text_ends_with_a_space():
    error = NotFoundError("no lock is named ")
    text = to_wire(error, find_row(error, None)).message
    async with serving(GRPCIO) as service, open_channel(NGHTTP2, service.address, ()) as channel:
        assert await Stub(channel).Fail(f"5 {text}".encode()).code() is StatusCode.NOT_FOUND


async def test_a_handlers_bug_is_logged_and_its_text_stays_at_the_server():
    async def broken(request, context):
        raise KeyError("secret")

    more = {
        "Broken": grpc.unary_unary_rpc_method_handler(broken),
        "Picky": grpc.unary_unary_rpc_method_handler(broken, request_deserializer=int),
    }
    async with serving(more=more) as service, open_channel(NGHTTP2, service.address, ()) as channel:
        with structlog.testing.capture_logs() as logs:
            bug = await error_of(channel.unary_unary(f"/{SERVICE}/Broken")(b""))
            unread = await error_of(channel.unary_unary(f"/{SERVICE}/Picky")(b"a"))
        assert (bug.code(), bug.details()) == (StatusCode.UNKNOWN, "the handler failed")
        assert unread.code() is StatusCode.INTERNAL
        assert [each["method"] for each in logs] == [f"/{SERVICE}/Broken"]


async def test_a_handlers_generator_is_closed_with_its_call():
    kept = []

    async def generate():
        while True:
            yield bytes(2 << 20)

    def download(request, context):
        kept.append(generate())
        return kept[0]

    more = {"Download": grpc.unary_stream_rpc_method_handler(download)}
    async with serving(more=more) as service, open_channel(NGHTTP2, service.address, ()) as channel:
        await Stub(channel).Download(b"").read()
    assert kept[0].ag_frame is None


async def test_a_cancelled_upload_does_not_look_complete_to_a_task_of_its_handler():
    readers = []

    async def upload(requests, context):
        readers.append(asyncio.ensure_future(context.read()))
        await asyncio.wait(readers)

    more = {"Upload": grpc.stream_unary_rpc_method_handler(upload)}
    async with serving(more=more) as service, open_channel(NGHTTP2, service.address, ()) as channel:
        call = Stub(channel).Upload()
        await eventually(lambda: readers)
        call.cancel()
        await asyncio.wait(readers)
        assert readers[0].cancelled()


@pytest.mark.parametrize("steps", range(8))
def test_a_channel_closes_at_each_step_of_connecting_on_uvloop(steps):
    async def close_early():
        with socket.create_server(("127.0.0.1", 0)) as silent:
            channel = open_channel(NGHTTP2, f"127.0.0.1:{silent.getsockname()[1]}", ())
            channel.get_state(try_to_connect=True)
            for _ in range(steps):
                await asyncio.sleep(0)
            await asyncio.wait_for(channel.close(), PATIENCE_S)
            assert not channel.connections
            assert asyncio.all_tasks() == {asyncio.current_task()}

    uvloop.run(close_early())
