"""Each bound of a server, with a small value, against a client that ignores it.

test_floods.py tries the real values on real peers.
"""

import asyncio
import contextvars
import gc
import gzip
import itertools
import re
import weakref
from contextlib import AsyncExitStack
from functools import partial
from types import SimpleNamespace

import grpc
import pytest
import structlog
from grpc import StatusCode

from gaia_grpc.common.channels import CONNECT_OPTIONS
from gaia_grpc.http2 import connection, messages, pacing
from gaia_grpc.http2.choice import GRPCIO, NGHTTP2, open_channel
from gaia_grpc.http2.limits import Limits
from gaia_grpc.http2.server_call import ServerCall
from gaia_grpc.services.client_port import server_arguments
from tests.http2 import frames as f
from tests.http2.interop import SERVICE, Stub, asking, serving
from tests.support.pages import ROOT
from tests.support.served_peer import eventually

pytestmark = pytest.mark.usefixtures("no_loop_errors")

KIB = 1 << 10


@pytest.fixture
def statuses(monkeypatch):
    """The statuses that calls have ended with. On the wire they are compressed."""
    found, end = [], ServerCall._end

    def noted(call, code, text, *first):
        if not call._has_ended:
            found.append((code, text, *(headers[0][1] for headers in first)))
        end(call, code, text, *first)

    monkeypatch.setattr(ServerCall, "_end", noted)
    return found


async def serves_on(service):
    async with open_channel(NGHTTP2, service.address, CONNECT_OPTIONS) as channel:
        return await Stub(channel).Unary(b"1") == b"\0"


# --- pings


async def test_a_client_that_pings_too_often_gets_grpcs_goaway():
    async with serving() as service, f.connected(service.address) as wire:
        for _ in range(3):
            wire.send(f.ping())
            await wire.until(f.PING)
        with structlog.testing.capture_logs() as logs:
            wire.send(f.ping())
            last = (await wire.rest())[-1]
        assert (last.kind, last.error_code, last.payload[8:]) == (
            f.GOAWAY,
            f.CALM,
            b"too_many_pings",
        )
        assert [(each["event"], each["limit"]) for each in logs] == [
            ("transport_limit", "max_early_pings")
        ]


@pytest.mark.parametrize(("interval_s", "has_calls"), [(0, False), (300, True)])
async def test_pings_are_free_after_the_interval_or_after_a_response(interval_s, has_calls):
    async with (
        serving(min_ping_interval_s=interval_s) as service,
        f.connected(service.address) as wire,
    ):
        for number in f.numbers(10):
            if has_calls:
                wire.send(f.call(number, "Unary"))
                await wire.until(f.DATA)
            wire.send(f.ping())
            assert (await wire.until(f.PING)).flags == f.ACK


async def test_a_response_resets_the_count_of_early_pings():
    async with serving(max_early_pings=2) as service, f.connected(service.address) as wire:
        for number in f.numbers(3):
            wire.send(f.call(number, "Unary"))
            await wire.until(f.DATA)
            for _ in range(3):  # the first after a response is not early
                wire.send(f.ping())
                assert (await wire.until(f.PING)).flags == f.ACK


async def test_a_silent_client_gets_a_ping_and_then_loses_its_calls():
    async with (
        serving(keepalive_s=0.02, keepalive_timeout_s=500) as service,
        f.connected(service.address, f.PREFACE + f.call(1, "Hang")) as wire,
    ):
        await wire.until(f.PING)
        wire.send(f.frame(f.PING, f.ACK, payload=bytes(8)))
        await eventually(lambda: service.contexts)
        held = service.contexts[0].connection
        await eventually(lambda: not held._has_pinged)
        held.keep_alive()  # as its timer would, after the response
        assert not held.is_lost
        await wire.until(f.PING)
        held.keep_alive()  # and without one
        assert await wire.rest() == []
        await eventually(lambda: service.cancelled == 1)


async def test_a_client_is_not_silent_while_a_busy_server_does_not_read():
    async with (
        serving(keepalive_s=0.02, keepalive_timeout_s=500) as service,
        f.connected(service.address, f.PREFACE + f.call(1, "Hang")) as wire,
    ):
        await wire.until(f.PING)
        [held] = service.server.connections
        held.wait_with_reading(True)
        wire.send(f.frame(f.PING, f.ACK, payload=bytes(8)))
        held.keep_alive()  # as its timer would
        assert not held.is_lost


# --- streams and resets


async def test_streams_beyond_the_limit_are_refused():
    async with serving(max_streams=3) as service:
        calls = b"".join(f.call(number, "Hang") for number in f.numbers(4))
        async with f.connected(service.address, f.PREFACE + calls) as wire:
            refusal = await wire.until(f.RST_STREAM)
            assert (refusal.stream, refusal.error_code) == (7, f.REFUSED)
            await eventually(lambda: len(service.contexts) == 3)


@pytest.mark.parametrize("client", [GRPCIO, NGHTTP2])
async def test_a_sound_client_waits_for_a_free_stream(client):
    async with (
        serving(max_streams=1) as service,
        open_channel(client, service.address, CONNECT_OPTIONS) as channel,
    ):
        calls = [Stub(channel).Unary(b"1") for _ in range(10)]
        assert await asyncio.gather(*calls) == [b"\0"] * 10


async def test_a_client_that_resets_too_many_calls_is_sent_away():
    def resets(numbers):
        return b"".join(f.call(number, "Hang") + f.reset(number) for number in numbers)

    async with serving(max_resets=20, resets_per_s=0) as service:
        async with f.connected(service.address, f.PREFACE + resets(f.numbers(20))) as wire:
            wire.send(f.call(41, "Unary"))
            assert (await wire.until(f.DATA)).stream == 41
            wire.send(resets([43]))
            assert (await wire.rest())[-1].kind == f.GOAWAY
        assert len(service.contexts) == service.cancelled
        assert await serves_on(service)


async def largest_step(count, total):
    """Returns by how much a count grows in one iteration of the loop, until it is `total`."""
    counts = [count()]
    while counts[-1] < total:
        await asyncio.sleep(0)
        counts.append(count())
    return max(b - a for a, b in itertools.pairwise(counts))


async def test_many_calls_begin_and_end_in_turn_with_other_work():
    calls = b"".join(f.call(number, "Hang") for number in f.numbers(600))
    async with serving() as service:
        async with f.connected(service.address) as one, f.connected(service.address) as other:
            await eventually(lambda: len(service.server.connections) == 2)
            streams = next(iter(service.server.connections)).streams
            one.send(calls)
            other.send(calls)
            read, begun = await asyncio.gather(
                largest_step(streams.__len__, 600), largest_step(service.contexts.__len__, 1_200)
            )
        ended = await largest_step(lambda: service.cancelled, 1_200)
    assert read < connection.MAX_WORK
    assert max(begun, ended) <= 2 * pacing.MAX_STEPS


async def test_the_more_their_handlers_cost_the_fewer_calls_begin_at_once(monkeypatch):
    begun = []
    clocks = SimpleNamespace(
        monotonic=float, thread_time=lambda: len(begun) * pacing.FOLLOW_UP_S / 4
    )
    monkeypatch.setattr(pacing, "time", clocks)
    pacer = pacing.Pacer()
    for _ in range(200):
        pacer.defer(partial(asyncio.get_running_loop().call_soon, begun.append, 1))
    assert await largest_step(begun.__len__, 1) == pacing.MAX_STEPS
    assert 3 <= await largest_step(begun.__len__, 200) <= 4


async def test_many_messages_in_one_read_let_other_work_pass():
    seen = []

    async def count(requests, context):
        async for request in requests:
            seen.append(request)
        return b""

    more = {"Count": grpc.stream_unary_rpc_method_handler(count)}
    async with serving(more=more) as service, f.connected(service.address) as wire:
        wire.send(f.request(1, "Count") + f.data(1, f.message(b"") * 3_000))
        assert await largest_step(seen.__len__, 3_000) < 100


# --- headers


async def test_large_metadata_fails_only_its_call():
    async with (
        serving() as service,
        open_channel(GRPCIO, service.address, CONNECT_OPTIONS) as channel,
    ):
        stub = Stub(channel)
        other = stub.Hang(b"")
        await stub.Unary(b"", metadata=[("large", "a" * 15 * KIB)])
        # The most that the web process takes from a caller.
        call = stub.Unary(b"", metadata=[("large", "a" * 64 * KIB)])
        assert await call.code() is StatusCode.RESOURCE_EXHAUSTED
        assert "at most 16384" in await call.details()
        service.release.set()
        assert await other == b""


SWELLING = f.request_block("Unary") + f.block([("a", "b" * 4_000)], indexed=True) + b"\xbe" * 40
ENDLESS = f.frame(f.HEADERS, 0, 1, f.request_block("Unary")) + f.frame(f.MORE, 0, 1) * 9


@pytest.mark.parametrize(
    "sent",
    [
        f.PREFACE + f.headers(1, SWELLING),
        f.PREFACE + ENDLESS,
        f.PREFACE + f.frame(f.DATA, 0, 0, b"a"),
        f.PREFACE + f.request(1, "Hang") + f.frame(f.DATA, 0, 1, bytes(f.FRAME_BYTES + 1)),
        f.PREFACE + f.frame(f.SETTINGS, payload=b"\0\3\0\0\0\1" * 33),
        b"GET / HTTP/1.1\r\nHost: peer\r\n\r\n",
    ],
    ids=["swelling headers", "endless headers", "no stream", "large frame", "settings", "HTTP/1"],
)
async def test_a_fault_of_http2_ends_only_its_connection(sent):
    async with serving() as service, f.connected(service.address, sent) as wire:
        assert f.HEADERS not in [each.kind for each in await wire.rest()]
        assert await serves_on(service)


ZIPPED = gzip.compress(bytes(100))
GZIP = {"grpc-encoding": "gzip"}
BAD_CALLS = {
    "a browser": ({":method": "GET"}, b"", "INTERNAL .* b'405'"),
    "gRPC-Web": ({"content-type": "application/grpc-web"}, b"", "INTERNAL .* b'415'"),
    "a timeout without unit": ({"grpc-timeout": "5"}, b"", "INTERNAL .*grpc-timeout"),
    "no base64": ({"a-bin": "a"}, b"", "INTERNAL a header can't be read"),
    "no request": ({}, b"", "UNIMPLEMENTED the call has no request"),
    "half a request": ({}, f.message(b"a", length=2), "INTERNAL .*within a message"),
    "an unknown flag": ({}, f.message(b"", flag=2), "INTERNAL .*flag 2"),
    "a huge length": ({}, f.message(b"", length=2**32 - 1), "RESOURCE_EXHAUSTED .*4294967295"),
    "no encoding": ({}, f.message(ZIPPED, 1), "INTERNAL .*no grpc-encoding"),
    "zstd": ({"grpc-encoding": "zstd"}, f.message(ZIPPED, 1), "UNIMPLEMENTED .*gzip"),
    "no gzip": (GZIP, f.message(b"plain text", 1), "INTERNAL .*decompressed"),
    "half of gzip": (GZIP, f.message(ZIPPED[:-9], 1), "INTERNAL .*decompressed"),
    "two members of gzip": (GZIP, f.message(ZIPPED * 2, 1), "INTERNAL .*decompressed"),
    "rubbish after long gzip": (
        GZIP,
        f.message(gzip.compress(bytes(1 << 20)) + b"x", 1),
        "INTERNAL .*decompressed",
    ),
    "swelling gzip": (GZIP, f.message(gzip.compress(bytes(5 << 20)), 1), "RESOURCE_EXHAUSTED"),
}


@pytest.mark.parametrize("name", BAD_CALLS)
async def test_a_fault_of_grpc_gets_a_status_and_the_connection_stays(name, statuses):
    changed, body, wanted = BAD_CALLS[name]
    async with serving() as service, f.connected(service.address) as wire:
        wire.send(f.request(1, "Hang", changed) + f.data(1, body, f.END_STREAM))
        assert (await wire.until(f.HEADERS)).flags & f.END_STREAM
        [(code, *rest)] = statuses
        assert re.match(wanted, " ".join([code.name, *map(str, rest)]))
        wire.send(f.call(3, "Unary"))
        await wire.until(f.DATA)
        assert service.contexts == []


async def test_large_compressed_messages_are_decompressed_in_turn_and_in_parts():
    turn, zipped = asyncio.Lock(), gzip.compress(bytes(10 * messages.INFLATE_BYTES))
    tasks = [asyncio.create_task(messages.inflate(zipped, b"gzip", 1 << 20, turn)) for _ in "ab"]
    iterations = 0
    while not all(task.done() for task in tasks):
        await asyncio.sleep(0)
        iterations += 1
    assert iterations >= 20
    assert [len(task.result()) for task in tasks] == [10 * messages.INFLATE_BYTES] * 2


# --- slow senders


async def test_a_request_that_does_not_come_ends_its_call_and_frees_its_stream(statuses):
    async with serving(request_s=0.01) as service, f.connected(service.address) as wire:
        wire.send(f.request(1, "Hang") + f.data(1, f.message(b"a", length=100)))
        assert (await wire.until(f.RST_STREAM)).error_code == f.NO_ERROR
        assert statuses == [(StatusCode.DEADLINE_EXCEEDED, "the request comes too slowly")]
        await eventually(lambda: service.server.buffered_bytes == 0)


async def test_a_request_gets_more_time_for_each_byte():
    async with serving(request_s=0.01, request_rate=1) as service:
        begun = f.request(1, "Unary") + f.data(1, f.message(bytes(999), length=1_000))
        async with f.connected(service.address, f.PREFACE + begun + f.request(3, "Hang")) as wire:
            assert (await wire.until(f.RST_STREAM)).stream == 3
            wire.send(f.data(1, b"\0", f.END_STREAM))
            assert (await wire.until(f.DATA)).stream == 1


async def test_the_server_ends_a_call_at_its_deadline(statuses):
    async with serving() as service, f.connected(service.address) as wire:
        wire.send(f.request(1, "Duplex", {"grpc-timeout": "1000u"}))
        await wire.until(f.RST_STREAM)
        assert statuses == [(StatusCode.DEADLINE_EXCEEDED, "Deadline Exceeded")]


@pytest.mark.parametrize("sent", [b"", f.MAGIC[:10], f.MAGIC])
async def test_a_connection_without_settings_ends(sent):
    async with serving(handshake_s=0.01) as service, f.connected(service.address, sent) as wire:
        await wire.rest()
        await eventually(lambda: not service.server.connections)


# --- connections


async def test_silent_connections_make_room_for_others():
    async with serving(max_handshakes=2) as service, AsyncExitStack() as stack:
        wires = [await stack.enter_async_context(f.connected(service.address, b"")) for _ in "ab"]
        assert await serves_on(service)
        await wires[0].rest()
        wires[1].send(f.PREFACE + f.call(1, "Unary"))
        await wires[1].until(f.DATA)


async def test_connections_beyond_the_limit_are_closed_at_once():
    async with serving(max_connections=1) as service:
        async with f.connected(service.address) as first, f.connected(service.address) as second:
            assert await second.rest() == []
            first.send(f.call(1, "Unary"))
            await first.until(f.DATA)
        await eventually(lambda: not service.server.connections)
        assert await serves_on(service)


# --- memory


async def test_a_stream_that_nobody_reads_stops_its_sender_and_no_other_stream():
    async def deaf(requests, context):
        await service.release.wait()
        return b"%d" % sum([len(request) async for request in requests])

    more = {"Deaf": grpc.stream_unary_rpc_method_handler(deaf)}
    async with (
        serving(more=more) as service,
        open_channel(NGHTTP2, service.address, CONNECT_OPTIONS) as channel,
    ):
        call = channel.stream_unary(f"/{SERVICE}/Deaf")([bytes(10 * KIB)] * 200)
        await eventually(lambda: service.server.buffered_bytes > 200 * KIB)
        for _ in range(20):
            await Stub(channel).Unary(b"")
        assert service.server.buffered_bytes < 300 * KIB
        assert call.connection.buffered_bytes() < 50 * KIB
        service.release.set()
        assert await call == b"2048000"


async def test_unfinished_requests_of_all_connections_share_one_limit():
    def begun(number, size):
        return f.request(number, "Unary") + f.data(number, f.message(bytes(size), length=size + 1))

    async with serving(max_buffered_bytes=200 * KIB) as service, AsyncExitStack() as stack:
        server, wires = service.server, []
        for size in (30 * KIB, 60 * KIB, 40 * KIB, 40 * KIB):
            before = server.buffered_bytes
            wires.append(await stack.enter_async_context(f.connected(service.address)))
            wires[-1].send(begun(1, size))
            await eventually(lambda: server.buffered_bytes > before + size)  # noqa: B023
        wires[0].send(begun(3, 20 * KIB))
        # Only the largest is refused, and its connection stays.
        assert (await wires[1].until(f.RST_STREAM)).error_code == f.REFUSED
        assert server.buffered_bytes <= 200 * KIB
        wires[1].send(f.call(3, "Unary"))
        for wire in wires:
            wire.send(f.data(1, b"\0", f.END_STREAM))
        assert [(await wire.until(f.DATA)).stream for wire in wires] == [1, 3, 1, 1]


@pytest.mark.parametrize("method", ["Unary", "Hang"])
async def test_a_client_that_holds_memory_by_responses_or_open_calls_is_sent_away(method):
    async with (
        serving(max_buffered_bytes=200 * KIB) as service,
        open_channel(NGHTTP2, service.address, CONNECT_OPTIONS) as channel,
        f.connected(service.address) as wire,
    ):
        other = Stub(channel).Hang(b"")
        await eventually(lambda: service.contexts)
        for number in f.numbers(100):  # it never gives room for more than 64 KiB
            wire.send(f.call(number, method, b"50000") + f.frame(f.SETTINGS))
            while (found := await wire.next()) and (found.kind, found.flags) != (f.SETTINGS, f.ACK):
                if found.kind == f.GOAWAY:
                    break
            if found.kind == f.GOAWAY:
                break
        assert (found.error_code, found.payload[8:]) == (f.CALM, b"too_much_memory")
        service.release.set()
        assert await other == b""


@pytest.mark.parametrize("client", [GRPCIO, NGHTTP2])
async def test_the_outcome_of_a_call_whose_connection_is_sent_away_is_unknown(client):
    """The SDK would take RESOURCE_EXHAUSTED for a call that had no effect."""
    async with (
        serving() as service,
        open_channel(client, service.address, CONNECT_OPTIONS) as channel,
    ):
        call = Stub(channel).Hang(b"")
        await eventually(lambda: service.contexts)
        service.contexts[0].connection.shed(1)
        assert await call.code() is StatusCode.UNAVAILABLE
        assert "failed to connect" not in await call.details()


@pytest.mark.parametrize("client", [GRPCIO, NGHTTP2])
async def test_large_requests_count_until_their_handlers_end(client):
    async with (
        serving(max_running_bytes=250 * KIB) as service,
        open_channel(client, service.address, CONNECT_OPTIONS) as channel,
    ):
        stub, large = Stub(channel), asking(1, length=100 * KIB)
        running = [stub.Hang(large) for _ in range(2)]
        await eventually(lambda: len(service.contexts) == 2)
        assert await stub.Hang(large).code() is StatusCode.UNAVAILABLE
        assert await stub.Unary(b"1") == b"\0"
        service.release.set()
        await asyncio.gather(*running)
        assert await stub.Unary(large) == b"\0"
        assert len(service.contexts) == 2


async def test_a_client_that_reads_nothing_is_not_read_and_later_calls_inherit_nothing():
    caller = contextvars.ContextVar("caller", default=b"nobody")

    async def sign_in(request, context):
        caller.set(b"operator")
        await context.write(bytes(8 << 20))

    async def who(request, context):
        service.contexts.append(caller.get())
        return b""

    more = {
        "SignIn": grpc.unary_stream_rpc_method_handler(sign_in),
        "Who": grpc.unary_unary_rpc_method_handler(who),
    }
    room = (1 << 30).to_bytes(4)
    wide = f.frame(f.SETTINGS, payload=b"\0\4" + room) + f.frame(f.WINDOW_UPDATE, payload=room)
    async with serving(more=more) as service, f.connected(service.address) as wire:
        wire.send(wide + f.call(1, "SignIn"))
        await eventually(lambda: service.server.buffered_bytes > 1 << 20)
        [held] = service.server.connections
        assert not held.transport.is_reading()
        wire.send(f.call(3, "Who"))
        while (await wire.until(f.DATA)).stream != 3:
            pass
        assert service.contexts == [b"nobody"]


async def test_calls_and_connections_that_have_ended_are_freed_without_a_collection():
    """A peer freezes the objects that a long collection leaves, so a cycle would stay forever."""
    sent = (
        f.call(1, "Hang") + f.request(3, "Unary") + f.request(5, "Duplex", {"grpc-timeout": "9H"})
    )
    async with serving() as service:
        gc.disable()
        try:
            async with f.connected(service.address, f.PREFACE + sent):
                await eventually(lambda: service.contexts)
                held = service.contexts.pop().connection
                await eventually(lambda: len(service.server._tasks) == 3)
                left = weakref.WeakSet([held, *held.streams.values()])
                del held
            await eventually(lambda: not left)
        finally:
            gc.enable()


# --- the manual


def test_the_limits_in_the_manual_are_those_of_the_client_port():
    limits = Limits.from_options(server_arguments(16 << 20), max_connections=20_000)
    page = (ROOT / "docs/operators/transport.md").read_text(encoding="utf-8")
    rows = dict(re.findall(r"^\| `(\w+)` \| ([\d,]+(?: \w+)?) \|", page, re.M))
    assert len(rows) == 5
    for name, text in rows.items():
        number, _, unit = text.replace(",", "").partition(" ")
        assert int(number) * {"KiB": KIB, "MiB": 1 << 20}.get(unit, 1) == getattr(limits, name)
