"""Each gRPC option that sets a time or a limit has an effect. gRPC ignores what it does not know.

A test takes the product's options, and gives one a value whose effect gRPC's default can't have.
"""

import asyncio
import os
import queue
import re
import socket
import time
from contextlib import asynccontextmanager, suppress
from pathlib import Path

import grpc
import pytest
from grpc import StatusCode

from gaia_grpc.cli import rpc
from gaia_grpc.client.peer import CHANNEL_OPTIONS, MAX_MESSAGE_SIZE_BYTES
from gaia_grpc.common.channels import CONNECT_OPTIONS
from gaia_grpc.http2.choice import GRPCIO, TRANSPORTS, open_channel
from gaia_grpc.services import client_port
from gaia_grpc.transport.options import TransportOptions, channel_arguments, server_arguments
from tests.http2 import frames as f
from tests.http2.interop import Stub, asking, serving
from tests.support.pages import ROOT
from tests.support.patience import PATIENCE_S

PORT, PEERS, CONNECT = "services/client_port.py", "transport/options.py", "common/channels.py"
SIZES = ("max_receive_message_length", "max_send_message_length")
SWITCHES = {
    "so_reuseport", "use_local_subchannel_pool", "enable_http_proxy", "enable_retries",
    "ssl_target_name_override", "service_config", "http2.bdp_probe",
}  # fmt: skip
"""These set neither a time nor a limit."""
SILENT_CLIENT = "services/test_keepalive.py::test_a_client_that_answers_no_ping_is_dropped"
ELSEWHERE = {
    (PORT, "keepalive_time_ms"): SILENT_CLIENT,
    (PORT, "http2.ping_timeout_ms"): SILENT_CLIENT,
    (PORT, "max_allowed_incoming_connections"): "services/test_client_port.py::"
    "test_clients_beyond_the_limit_of_open_files_are_refused",
    (CONNECT, "dns_min_time_between_resolutions_ms"): "client/test_names.py::"
    "test_a_peer_is_found_at_the_new_address_of_its_name",
}
SEEN = list(ELSEWHERE)
"""A file and an option, once for each time that the file sets it."""
OF_PORT = client_port.server_arguments(500)
PATIENT = {"min_reconnect_backoff_ms": 60_000}

on_both = pytest.mark.parametrize("kind", TRANSPORTS)


def sees(file, *names):
    SEEN.extend((file, name) for name in names)
    return lambda test: test


def test_each_option_has_a_test():
    source = ROOT / "gaia_grpc"
    setting = re.compile(r'(?<!\.get\()(?<!seconds\()"grpc\.([a-z0-9_.]+)"[,:]')
    found = [
        (path.relative_to(source).as_posix(), name)
        for path in source.rglob("*.py")
        for name in setting.findall(re.sub(r"\s", "", path.read_text(encoding="utf-8")))
        if name not in SWITCHES
    ]
    assert sorted(found) == sorted(SEEN)
    for file, test in (each.split("::") for each in ELSEWHERE.values()):
        assert f"def {test}(" in (ROOT / "tests" / file).read_text(encoding="utf-8")


def changed(options, **values):
    """Returns the options with other values, by the last part of their names."""
    return [(name, values.get(name.rpartition(".")[2], value)) for name, value in options]


@asynccontextmanager
async def calling(kind, options):
    """Makes a call to a port that says nothing; yields a function that accepts a connection."""
    wires, writers = asyncio.Queue(), []

    def accept(reader, writer):
        writers.append(writer)
        wires.put_nowait(f.Wire(reader, writer))

    server = await asyncio.start_server(accept, "127.0.0.1", 0)
    address = f"127.0.0.1:{server.sockets[0].getsockname()[1]}"
    try:
        async with open_channel(kind, address, options) as channel, asyncio.timeout(PATIENCE_S - 5):
            call = Stub(channel).Hang(b"", wait_for_ready=True)
            yield wires.get
            call.cancel()
    finally:
        server.close()
        for writer in writers:
            writer.transport.abort()


async def greeted(wire):
    await wire.reader.readexactly(len(f.MAGIC))
    wire.send(f.frame(f.SETTINGS) + f.frame(f.SETTINGS, f.ACK))
    return wire


# --- sizes


@sees(PEERS, *SIZES, *SIZES)
@sees(PORT, "max_receive_message_length")
@on_both
@pytest.mark.parametrize("end", ["client port", "peer port", "channel to a peer"])
async def test_the_size_of_messages(kind, end):
    small = TransportOptions(max_message_size_bytes=1_000)
    of_server, of_channel = {
        "client port": (OF_PORT, CONNECT_OPTIONS),
        "peer port": (server_arguments(small), CONNECT_OPTIONS),
        "channel to a peer": ((), channel_arguments(small)),
    }[end]
    async with (
        serving(kind, options=of_server) as service,
        open_channel(kind, service.address, of_channel) as channel,
    ):
        call = Stub(channel).Unary
        assert len(await call(asking(1_000, length=1_000))) == 1_000
        assert await call(bytes(1_001)).code() is StatusCode.RESOURCE_EXHAUSTED
        wanted = StatusCode.OK if end == "client port" else StatusCode.RESOURCE_EXHAUSTED
        assert await call(asking(1_001)).code() is wanted


@sees("client/peer.py", *SIZES)
@on_both
async def test_the_size_of_the_sdks_messages(kind):
    async with (
        serving() as service,
        open_channel(kind, service.address, CHANNEL_OPTIONS) as channel,
    ):
        call = Stub(channel).Unary
        assert len(await call(asking(5 << 20))) == 5 << 20
        assert "Sent message larger" in await call(bytes(MAX_MESSAGE_SIZE_BYTES + 1)).details()


@sees("cli/rpc.py", *SIZES)
async def test_the_size_of_the_commands_messages(monkeypatch):
    monkeypatch.setattr(rpc, "MAX_MESSAGE_SIZE_BYTES", 1_000)
    monkeypatch.setattr(rpc.credentials, "find_credentials", lambda _: None)
    async with serving() as service:
        with rpc.open_channel(service.address) as channel:
            for request in (bytes(1_001), asking(1_001)):
                with pytest.raises(grpc.RpcError, match="larger than max"):
                    await asyncio.to_thread(Stub(channel).Unary, request)


@sees(PORT, "max_metadata_size", "absolute_max_metadata_size")
@on_both
async def test_the_size_of_metadata(kind):
    async with (
        serving(kind, options=OF_PORT) as service,
        open_channel(GRPCIO, service.address, CONNECT_OPTIONS) as channel,
    ):
        for size, code in [(15_000, StatusCode.OK), (16_400, StatusCode.RESOURCE_EXHAUSTED)] * 10:
            assert await Stub(channel).Unary(b"", metadata=[("a", "b" * size)]).code() is code


# --- connecting


@sees(CONNECT, "initial_reconnect_backoff_ms")
@on_both
async def test_the_first_pause_between_attempts(kind):
    pauses = {"initial_reconnect_backoff_ms": 2_000, "max_reconnect_backoff_ms": 2_000}
    began_s = time.monotonic()
    async with calling(kind, changed(CONNECT_OPTIONS, **pauses)) as accept:
        (await accept()).writer.close()
        await accept()
        assert time.monotonic() - began_s > 1.5  # by default 1 s; a busy machine only adds to it


@sees(CONNECT, "max_reconnect_backoff_ms")
@on_both
async def test_pauses_between_attempts_stop_growing(kind):
    async with calling(kind, changed(CONNECT_OPTIONS, max_reconnect_backoff_ms=100)) as accept:
        for _ in range(17):  # by default over two minutes
            (await accept()).writer.close()


@sees(CONNECT, "min_reconnect_backoff_ms")
@on_both
async def test_an_attempt_without_a_response_ends(kind):
    async with calling(kind, changed(CONNECT_OPTIONS, min_reconnect_backoff_ms=100)) as accept:
        for _ in range(4):  # by default a minute
            await accept()


# --- pings


@sees(PEERS, "keepalive_time_ms", "http2.max_pings_without_data")
@on_both
async def test_a_peer_goes_on_pinging_a_quiet_one(kind):
    options = channel_arguments(TransportOptions(keepalive_interval_ms=100))
    async with calling(kind, changed(options, keepalive_timeout_ms=60_000, **PATIENT)) as accept:
        wire = await greeted(await accept())
        for _ in range(5 if kind == GRPCIO else 1):  # nghttp2 looks again after the timeout
            wire.send(f.frame(f.PING, f.ACK, payload=(await wire.until(f.PING)).payload))


@sees("client/peer.py", "keepalive_time_ms", "http2.max_pings_without_data")
@on_both
async def test_the_sdk_goes_on_pinging_a_quiet_peer(kind):
    async with calling(kind, changed(CHANNEL_OPTIONS, keepalive_time_ms=100, **PATIENT)) as accept:
        wire = await greeted(await accept())
        for _ in range(5 if kind == GRPCIO else 1):
            wire.send(f.frame(f.PING, f.ACK, payload=(await wire.until(f.PING)).payload))


@sees("client/peer.py", "keepalive_timeout_ms")
async def test_the_sdk_on_nghttp2_leaves_a_peer_that_answers_no_ping():
    options = changed(CHANNEL_OPTIONS, keepalive_time_ms=100, keepalive_timeout_ms=200, **PATIENT)
    async with calling("nghttp2", options) as accept, asyncio.timeout(15):  # the default is 20 s
        await (await greeted(await accept())).rest()


@sees(PORT, "http2.lookahead_bytes")
async def test_the_window_of_a_stream_at_the_client_port():
    async with serving(GRPCIO, options=changed(OF_PORT, lookahead_bytes=123_456)) as service:
        reader, writer = await asyncio.open_connection(*service.address.rsplit(":", 1))
        writer.write(f.PREFACE)
        settings = (await f.Wire(reader, writer).until(f.SETTINGS)).payload
        writer.transport.abort()
    assert b"\0\4" + (123_456).to_bytes(4) in settings  # SETTINGS_INITIAL_WINDOW_SIZE


@sees(PEERS, "http2.ping_timeout_ms")
@on_both
async def test_a_peer_leaves_one_that_answers_no_ping(kind):
    short = {"ping_timeout_ms" if kind == GRPCIO else "keepalive_timeout_ms": 200}
    options = channel_arguments(TransportOptions(keepalive_interval_ms=100, **short))
    async with calling(kind, changed(options, **PATIENT)) as accept:
        await (await greeted(await accept())).rest()  # by itself, grpcio waits for a minute


def tcp_timeouts_ms():
    """Returns how long the sockets of this process wait for TCP's acknowledgements."""
    found = set()
    for path in Path("/proc/self/fd").iterdir():
        with suppress(OSError):
            if path.is_socket():
                with socket.socket(fileno=os.dup(int(path.name))) as copy:
                    found.add(copy.getsockopt(socket.IPPROTO_TCP, socket.TCP_USER_TIMEOUT))
    return found


@sees(PEERS, "keepalive_timeout_ms")
@sees(PORT, "keepalive_timeout_ms")
@pytest.mark.skipif(not hasattr(socket, "TCP_USER_TIMEOUT"), reason="needs Linux")
async def test_grpcio_hands_the_keepalive_timeout_to_tcp():
    options = channel_arguments(TransportOptions(keepalive_timeout_ms=54_321))
    async with (
        serving(GRPCIO, options=changed(OF_PORT, keepalive_timeout_ms=65_432)) as service,
        open_channel(GRPCIO, service.address, options) as channel,
    ):
        await Stub(channel).Unary(b"")
        assert tcp_timeouts_ms() >= {54_321, 65_432}


@sees(PEERS, "http2.min_ping_interval_without_data_ms")
@sees(PORT, "http2.min_ping_interval_without_data_ms", "keepalive_permit_without_calls")
@on_both
@pytest.mark.parametrize("port", [PORT, PEERS])
@pytest.mark.parametrize(("interval_ms", "is_sent_away"), [(0, False), (600_000, True)])
async def test_how_often_a_port_may_be_pinged(kind, port, interval_ms, is_sent_away):
    options = OF_PORT if port == PORT else server_arguments(TransportOptions())
    options = changed(options, min_ping_interval_without_data_ms=interval_ms)
    async with serving(kind, options=options) as service, f.connected(service.address) as wire:
        wire.send(f.frame(f.SETTINGS, f.ACK) + (f.request(1, "Hang") if port == PEERS else b""))
        answered = 0
        with suppress(AssertionError):  # the connection has ended
            while answered < 10:
                wire.send(f.ping())
                answered += (await wire.until(f.PING)).flags == f.ACK
        assert (answered < 10) == is_sent_away


# --- grpcio's queue of new calls


@sees(PORT, "server.max_pending_requests", "server.max_pending_requests_hard_limit")
@sees(PORT, "server_max_unrequested_time_in_server")
@pytest.mark.parametrize(("queued_s", "are_served"), [(3_600, True), (0, False)])
async def test_how_many_calls_wait_for_a_busy_process_and_how_long(
    monkeypatch, queued_s, are_served
):
    monkeypatch.setattr(client_port, "MAX_NEW_CALLS", 10)
    monkeypatch.setattr(client_port, "MAX_QUEUED_S", queued_s)
    async with serving(GRPCIO, options=client_port.server_arguments(500)) as service:
        with grpc.insecure_channel(service.address, CONNECT_OPTIONS) as channel:
            ended = queue.Queue()  # waiting for it blocks the server's loop
            calls = [Stub(channel).Unary.future(b"") for _ in range(30)]
            for call in calls:
                call.add_done_callback(ended.put)
            assert all(ended.get(timeout=PATIENCE_S).exception() for _ in range(15))
            with suppress(queue.Empty):
                while ended.get(timeout=0.2):
                    pass
            codes = await asyncio.to_thread(lambda: [call.code() for call in calls])
    assert (codes.count(StatusCode.OK) >= 10) == are_served
