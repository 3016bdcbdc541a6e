"""How the callers of a flood count their calls, with a virtual clock and scripted responses."""

from types import SimpleNamespace

import pytest

from gaia_grpc.common.credentials import Credentials
from gaia_grpc.common.peer_names import CLUSTER
from tools.benchmarks import frames
from tools.benchmarks.frames import Callers, Counts

DATA, HEADERS, RST_STREAM, SETTINGS, PING, WINDOW_UPDATE = 0, 1, 3, 4, 6, 8
END_STREAM = ACK = 1
TICK_S = 1 / 8
"""Its multiples are exact."""


def frame(kind, flags, stream, body=b""):
    return len(body).to_bytes(3) + bytes([kind, flags]) + stream.to_bytes(4) + body


class Line:
    """The transport of one connection."""

    def __init__(self, protocol, options):
        self.protocol, self.options, self.written, self.is_closed = protocol, options, b"", False

    def write(self, data):
        self.written += data

    def is_closing(self):
        return self.is_closed

    def abort(self):
        self.is_closed = True
        self.protocol.connection_lost(None)

    def take(self):
        """Returns the kind, flags, stream and body of each frame since the last call."""
        data, self.written, found = self.written.removeprefix(frames.PREFACE), b"", []
        while data:
            end = 9 + int.from_bytes(data[:3])
            found.append((data[3], data[4], int.from_bytes(data[5:9]), data[9:end]))
            data = data[end:]
        return found

    def respond(self, *responses):
        for byte in b"".join(responses):  # TCP may split a frame anywhere
            self.protocol.data_received(bytes([byte]))


@pytest.fixture
def connect(monkeypatch):
    clock = SimpleNamespace(now_s=0.0, monotonic=lambda: clock.now_s)
    lines = []

    async def sleep(_):
        clock.now_s += TICK_S
        assert clock.now_s < 60, "a call never ends"

    async def create_connection(new, host, port, **options):
        lines.append(line := Line(new(), options))
        line.protocol.connection_made(line)
        return line, line.protocol

    async def connect(count=1, request=b"", credentials=None):
        callers = Callers("/Service/Method", lambda: request, credentials)
        await callers.connect(["127.0.0.1:1"], count)
        for line in lines:
            assert [kind for kind, *_ in line.take()] == [SETTINGS, WINDOW_UPDATE]
        return callers, *lines

    loop = SimpleNamespace(create_connection=create_connection)
    fake_asyncio = SimpleNamespace(sleep=sleep, get_running_loop=lambda: loop)
    monkeypatch.setattr(frames, "time", clock)
    monkeypatch.setattr(frames, "asyncio", fake_asyncio)
    return connect


@pytest.mark.parametrize(
    ("response", "outcome"),
    [
        (frame(HEADERS, 0, 1, b"status") + frame(DATA, 0, 1, bytes(5)), {"acknowledged": 1}),
        (frame(DATA, 0, 1, bytes(5)) + frame(HEADERS, END_STREAM, 1), {"acknowledged": 1}),
        (frame(HEADERS, END_STREAM, 1, b"status"), {"refused": 1}),
        (frame(RST_STREAM, 0, 1, bytes(4)), {"refused": 1}),
        (frame(HEADERS, 0, 1, b"status") + frame(DATA, END_STREAM, 1), {"timed_out": 1}),
        (frame(WINDOW_UPDATE, 0, 1, bytes(4)), {"timed_out": 1}),
        (frame(DATA, 0, 3, bytes(5)), {"timed_out": 1}),
    ],
    ids=["message", "trailers", "error", "reset", "no message", "window", "other stream"],
)
async def test_each_call_has_one_outcome(connect, response, outcome):
    callers, line = await connect()
    counts = await callers.run(TICK_S, 1, in_flight=1)
    line.take()
    line.respond(response)
    await callers.finish(counts)
    await callers.run(2, 1)  # until the deadline has passed
    assert counts == Counts(sent=1, **outcome)
    assert line.take() == [(RST_STREAM, 0, 1, (8).to_bytes(4))] * counts.timed_out


async def test_a_call_times_out_only_at_its_deadline(connect):
    callers, _ = await connect()
    counts = await callers.run(1, 2, in_flight=3)
    assert counts == Counts(sent=3)
    await callers.finish(counts)
    assert counts == Counts(sent=3, timed_out=3)


async def test_calls_at_a_rate_take_the_connections_in_turn(connect):
    callers, *lines = await connect(2)
    assert await callers.run(2 + TICK_S, None, rate=4) == Counts(sent=8)
    for line in lines:
        sent = line.take()
        assert [stream for kind, _, stream, _ in sent if kind == DATA] == [1, 3, 5, 7]
        assert not any(b"grpc-timeout" in body for *_, body in sent)


async def test_only_the_first_call_spells_its_headers_out(connect):
    callers, line = await connect(request=b"abc")
    await callers.run(TICK_S, 1.5, in_flight=2)
    first, message, second, _ = [body for *_, body in line.take()]
    timeout = b"\x00\x0cgrpc-timeout\x051500m"
    assert b"\x40\x07:scheme\x04http\x40\x05:path\x0f/Service/Method" in first
    assert first.endswith(b"trailers" + timeout)
    assert (message, second) == (b"\0\0\0\0\3abc", bytes(range(0xC3, 0xBD, -1)) + timeout)


@pytest.mark.parametrize(("ca", "name"), [(b"CA", CLUSTER), (b"", None)])
async def test_a_secure_call_has_tls_and_the_token(connect, monkeypatch, ca, name):
    monkeypatch.setattr(frames, "client_context", lambda ca, _: ("trusts", ca))
    callers, line = await connect(credentials=Credentials((), ca, "x" * 123))
    await callers.run(TICK_S, None, in_flight=1)
    headers, _ = [body for *_, body in line.take()]
    assert line.options == {"ssl": ("trusts", ca), "server_hostname": name}
    assert b"\x07:scheme\x05https" in headers
    assert headers.endswith(b"\x0dauthorization\x7f\x03Bearer " + b"x" * 123)


async def test_a_call_beyond_the_connections_window_is_not_sent(connect):
    callers, line = await connect(request=bytes(16_000))
    room = (20_000).to_bytes(4)
    line.respond(frame(WINDOW_UPDATE, 0, 99, room), frame(PING, ACK, 0, bytes(4) + room))
    assert await callers.run(TICK_S, None, in_flight=6) == Counts(sent=6, timed_out=2)
    line.respond(frame(WINDOW_UPDATE, 0, 0, room))
    assert await callers.run(TICK_S, None, in_flight=3) == Counts(sent=3, timed_out=2)


async def test_the_calls_of_a_closed_connection_end(connect):
    callers, _ = await connect()
    counts = await callers.run(TICK_S, None, in_flight=2)
    callers.close()
    assert counts == Counts(sent=2, refused=2)
    assert await callers.run(TICK_S, None, in_flight=1) == Counts(sent=1, timed_out=1)


async def test_settings_and_pings_are_acknowledged_and_nothing_else(connect):
    _, line = await connect()
    line.respond(frame(SETTINGS, 0, 0, bytes(6)), frame(SETTINGS, ACK, 0), frame(DATA, 0, 1))
    line.respond(frame(PING, 0, 0, b"12345678"))
    assert line.take() == [(SETTINGS, ACK, 0, b""), (PING, ACK, 0, b"12345678")]
