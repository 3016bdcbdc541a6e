"""Each form in which NATS reports a fault, and faults that return. No server runs."""

import asyncio
import json
from itertools import pairwise
from types import SimpleNamespace
from unittest.mock import AsyncMock, Mock

import nats.errors
import pytest
from nats.js.errors import APIError
from structlog.testing import capture_logs

from gaia_grpc.config import StreamConfig
from gaia_grpc.errors import StartupError, StorageFullError, UnavailableError
from gaia_grpc.node.stream.api import RefusedError
from gaia_grpc.node.stream.jetstream import connection, streams
from gaia_grpc.node.stream.jetstream.log_stream import JetStreamLog
from tests.support.virtual_cluster import pass_time
from tests.support.virtual_time import in_virtual_time

SERVERS = ["nats://127.0.0.1:1"]


def failing(code):
    """Returns a log whose servers answer each call with this error code."""
    call = AsyncMock(side_effect=APIError(400, "the cause", err_code=code))
    log = JetStreamLog(SERVERS, "north", "", StreamConfig())
    log._connection._ready = Mock(**{"jetstream.return_value": Mock(publish=call, add_stream=call)})
    return log


@pytest.fixture
def servers(monkeypatch):
    """A connection that reads the clock of its loop, and never connects by itself."""
    clock = SimpleNamespace(monotonic=lambda: asyncio.get_running_loop().time())
    monkeypatch.setattr(connection, "time", clock)
    return connection.Connection(SERVERS, "")


@pytest.mark.parametrize(
    ("code", "kind"),
    [
        *[(code, StorageFullError) for code in (10002, 10023, 10047, 10077)],
        *[(code, RefusedError) for code in (10003, 10039, 10052, 10054, 10120, 10122)],
        *[(code, UnavailableError) for code in (10008, 10109, 10158, None)],
    ],
)
async def test_an_error_code_says_whether_to_free_space_change_a_setting_or_wait(code, kind):
    with pytest.raises(kind, match="the cause") as raised:
        await failing(code).found(b"first")
    assert raised.type is kind


@pytest.mark.parametrize(
    "error",
    [nats.errors.TimeoutError, nats.errors.NoRespondersError, BrokenPipeError, TimeoutError],
)
def test_an_error_of_the_client_or_its_socket_is_worth_a_retry(servers, error):
    servers._ready = Mock()
    with pytest.raises(UnavailableError, match="servers must run"), servers.use():
        raise error


@pytest.mark.parametrize("code", [10071, 10164])
async def test_a_founder_that_comes_second_goes_on(code):
    assert await failing(code).found(b"first") is False


@pytest.mark.parametrize("code", [10058, 10065])
async def test_a_name_or_a_subject_of_another_stream_ends_the_start(code):
    with pytest.raises(StartupError, match="choose another --cell"):
        await streams.create_log(failing(code)._connection, streams.Names("a", 1), StreamConfig())


@pytest.mark.parametrize(
    ("code", "events"),
    [(10077, ["log_full"]), (10003, ["entry_refused"]), (10008, []), (10109, []), (10158, [])],
)
async def test_a_receipt_is_logged_only_if_an_operator_must_act(code, events):
    receipt = {"error": {"err_code": code, "description": "the cause"}}
    with capture_logs() as lines:
        await failing(code)._on_receipt(SimpleNamespace(data=json.dumps(receipt).encode()))
    assert [line["event"] for line in lines] == events


@pytest.mark.parametrize(
    ("text", "count"),
    [
        ('nats: permissions violation for publish to "gaia.north.1.log"', 1),
        ('Permissions Violation for Subscription to "gaia.north.1.stored"', 1),
        ("nats: unexpected EOF", 0),
    ],
)
async def test_a_missing_permission_is_named_in_either_spelling(servers, text, count):
    with capture_logs() as lines:
        await servers._on_error(Exception(text))
    assert len(lines) == count


async def test_the_tenth_restore_follows_the_ninth(servers):
    names = {"streams": [f"gaia-log-north-{number}" for number in (10, 2, 9)]}
    servers._ready = Mock(request=AsyncMock(return_value=Mock(data=json.dumps(names))))
    found = await streams.find_streams(servers, "north")
    assert [each.generation for each in found] == [2, 9, 10]


def test_each_change_to_an_old_server_gets_one_warning(servers):
    warnings = []
    for version in ("2.9.25", "<nats server v2.9.1>", "2.15.0-RC.1", "2.9.25", "2.100.0", "dev"):
        with capture_logs() as lines:
            servers._note_version(version)
        warnings.append((len(lines), servers.version >= (2, 10)))
    assert warnings == [(1, False), (0, False), (0, True), (1, False), (0, True), (0, True)]


def test_only_a_server_of_2_15_or_newer_is_trusted_to_erase():
    stream = JetStreamLog(SERVERS, "north", "", StreamConfig())
    stream._connection._note_version("2.14.9")
    assert "NATS 2.14" in stream.erasure_obstacle
    stream._connection._note_version("2.15.0")
    assert not stream.erasure_obstacle


@in_virtual_time
async def test_a_lasting_error_is_logged_again_after_a_while_and_hides_no_other(servers):
    for _ in range(2):
        with capture_logs() as lines:
            for event in ("log_full", "entry_refused") * 2:
                servers.tell(event, "the cause")
        assert [line["event"] for line in lines] == ["log_full", "entry_refused"]
        await pass_time(31)


@in_virtual_time
async def test_each_outage_is_logged_once_and_begins_with_a_quick_attempt(servers):
    async def connect():
        times_s.append(asyncio.get_running_loop().time())
        if len(times_s) < 8:
            raise UnavailableError("no server")
        servers._client = AsyncMock(last_error=None)

    servers._connect, servers._client = connect, AsyncMock(last_error=None)
    keeping = asyncio.create_task(servers._keep())
    await pass_time(10.05)
    for _ in range(2):
        times_s, servers._client.is_connected = [asyncio.get_running_loop().time()], False
        with capture_logs() as lines:
            await pass_time(10)
        pauses_s = [later - earlier for earlier, later in pairwise(times_s)]
        assert pauses_s == pytest.approx([0.05, 0.2, 0.3, 0.5, 0.9, 1.1, 1.1], abs=0.06)
        assert [line["event"] for line in lines] == ["engine_lost"]
    keeping.cancel()
