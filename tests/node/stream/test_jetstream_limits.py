"""`JetStreamLog` on real NATS servers that have limits, or are old."""

import asyncio
import math
from dataclasses import replace
from types import SimpleNamespace

import pytest
from nats.aio.client import Client, ServerVersion
from nats.js import JetStreamContext
from nats.js.errors import APIError
from structlog.testing import capture_logs

from gaia_grpc.errors import (
    InvalidArgumentError,
    OutcomeUnknownError,
    StartupError,
    UnavailableError,
)
from gaia_grpc.node.api import SnapshotSummary
from gaia_grpc.node.stream.api import RefusedError
from gaia_grpc.node.stream.jetstream import connection
from gaia_grpc.node.stream.opening import make_stream
from gaia_grpc.node.stream.patience import insist
from gaia_grpc.node.stream.sender import Sender
from gaia_grpc.testing import free_ports
from gaia_grpc.testing.nats_servers import NatsServers
from tests.support.local_cluster import until
from tests.support.nats_cell import ALONE, ask_nats

BACKUP = SnapshotSummary(40, 1, 4, b"digest", b"hash")


class Account:
    """One server whose only account has limits."""

    def __init__(self, root):
        self.nats = NatsServers(root, free_ports(2))
        self.file = root / "snapshot"
        self.file.write_bytes(b"state")
        self.streams = []

    def start(self, limits="", jetstream="max_file: 1GB"):
        self.nats.stop()
        self.nats.settings = (
            f"accounts {{ A {{ jetstream {{ {jetstream} }}, limits {{ {limits} }}, "
            "users: [{user: u, password: p}] } }\nno_auth_user: u"
        )
        self.nats.start()

    async def open(self, **changes):
        config = replace(ALONE, **changes)
        self.streams.append(stream := make_stream(self.nats.url, "north", "", config))
        await insist(config, lambda: stream.open(create=True))
        return stream

    async def ask(self, call):
        return await asyncio.to_thread(ask_nats, self.nats, call)

    async def names(self):
        return sorted(each.config.name for each in await self.ask(lambda js: js.streams_info()))


@pytest.fixture
async def account(tmp_path):
    made = Account(tmp_path)
    yield made
    for stream in made.streams:
        await stream.close()
    made.nats.stop()


async def outcome_of_sending(stream, data):
    """Returns the error with which an entry ends."""
    sender = Sender(stream, replace(ALONE, resend_ms=20))
    future = asyncio.get_running_loop().create_future()
    sender.send(data, future)
    await until(lambda: sender.on_tick() or future.done())
    assert len(sender) == 0
    await sender.stop("")
    return future.exception()


def reasons(lines, event):
    return [line["reason"] for line in lines if line["event"] == event]


async def test_nothing_above_the_accounts_payload_limit_is_sent(account):
    account.start("max_payload: 64KB")
    stream = await account.open()
    with capture_logs() as lines:
        for _ in range(2):
            error = await outcome_of_sending(stream, bytes(64 << 10))
            assert isinstance(error, InvalidArgumentError)
            assert error.instance_reason == "COMMAND_TOO_LARGE"
    [reason] = reasons(lines, "entry_too_large")
    assert "max_payload" in reason
    await stream.append(bytes(stream.max_entry_size_bytes), f"{'f' * 32}.{10**18}")
    account.file.write_bytes(content := bytes(range(256)) * 1_000)
    await stream.store_snapshot(BACKUP, account.file)
    await stream.load_snapshot(BACKUP, account.file)
    assert account.file.read_bytes() == content
    assert (await stream.ends()).last == 1
    assert stream._connection.number == 1


async def test_an_entry_above_a_new_limit_of_the_stream_is_not_repeated_for_ever(account):
    async def limit(jetstream):
        config = (await jetstream.stream_info("gaia-log-north-1")).config
        await jetstream.update_stream(config, max_msg_size=50_000)

    account.start()
    stream = await account.open()
    await account.ask(limit)
    error = await outcome_of_sending(stream, bytes(60_000))
    assert isinstance(error, OutcomeUnknownError)
    assert "max_msg_size" in error.message


@pytest.mark.parametrize(
    ("limit", "cause"),
    [
        ("max_streams: 1", "maximum number of streams"),
        ("max_bytes_required: true", "GAIA_STREAM_MAX_SIZE_BYTES"),
    ],
)
async def test_a_refusal_of_healthy_servers_ends_the_start_at_once(account, limit, cause):
    account.start(jetstream=limit)
    with pytest.raises(StartupError, match=f"refuses.*{cause}"):
        await account.open(start_ms=10**9)


async def test_a_cluster_with_too_little_storage_ends_the_start_at_once(tmp_path):
    nats = NatsServers(tmp_path, free_ports(6))
    config = replace(ALONE, copies=3, max_size_bytes=1 << 50)
    stream = make_stream(nats.url, "north", "", config)
    nats.start()
    try:
        with pytest.raises(StartupError, match=r"refuses.*storage.*GAIA_STREAM_MAX_SIZE_BYTES"):
            await insist(config, lambda: stream.open(create=True))
    finally:
        await stream.close()
        nats.stop()


@pytest.mark.parametrize(
    ("reasons", "is_final"),
    [
        (", server tag not unique", True),
        (", peer offline, insufficient storage", False),
        (", insufficient storage, miscellaneous issue", False),
        ("", False),
    ],
)
def test_a_start_waits_for_servers_that_may_still_take_the_stream(reasons, is_final):
    error = APIError(400, f"no suitable peers for placement{reasons}", err_code=10005)
    assert connection._is_refusal(error) is is_final


@pytest.mark.parametrize(
    ("code", "description", "kind", "advice"),
    [
        (10005, "no peers, insufficient storage", RefusedError, "lower stream.max_size_bytes"),
        (10005, "no peers, server tag not unique", RefusedError, "correct the tags"),
        (10005, None, UnavailableError, "servers must run"),
        (10113, "max bytes is required", RefusedError, "set stream.max_size_bytes"),
        (10027, "too many streams", RefusedError, "change that limit"),
        (10027, None, RefusedError, "change that limit"),
        (10008, "insufficient storage", UnavailableError, "servers must run"),
    ],
)
def test_each_error_of_the_servers_has_its_own_advice(code, description, kind, advice):
    servers = connection.Connection(["nats://127.0.0.1:1"], "")
    servers._ready = SimpleNamespace(is_connected=True)
    with pytest.raises(kind, match=advice) as raised, servers.use():
        raise APIError(400, description, err_code=code)
    assert raised.type is kind


async def test_an_account_that_demands_a_size_for_each_stream_can_be_used(account):
    account.start(jetstream="max_bytes_required: true")
    assert await (await account.open(max_size_bytes=1 << 20)).found(b"first")


async def test_a_limit_of_connections_is_named(account):
    account.start("max_connections: 1")
    await account.open()
    with pytest.raises(UnavailableError, match=r"connections exceeded.*raise that limit"):
        await account.open(start_ms=1)


async def test_a_server_that_drops_each_connection_is_named_and_asked_less_often(
    account, monkeypatch
):
    pauses, sleep = [], asyncio.sleep

    async def note(seconds):
        if asyncio.current_task().get_name() == "keep-connection" and seconds > 0.1:
            pauses.append(seconds)
        await sleep(min(seconds, 0.01))

    account.start("max_subscriptions: 1")
    monkeypatch.setattr(asyncio, "sleep", note)
    monkeypatch.setattr(connection, "_STEADY_S", math.inf)
    with capture_logs() as lines:
        await account.open()
        await until(lambda: len(pauses) >= 4)
    assert pauses[:4] == [0.2, 0.4, 0.8, 1.0]
    [reason] = reasons(lines, "engine_refuses")
    assert "maximum subscriptions" in reason


def pretend_version(monkeypatch, version):
    monkeypatch.setattr(Client, "connected_server_version", ServerVersion(version))


async def test_an_old_server_gets_a_warning_and_goes_on(account, monkeypatch):
    account.start()
    with capture_logs() as lines:
        await account.open()
        pretend_version(monkeypatch, "2.10.3")
        stream = await account.open()
    [reason] = reasons(lines, "engine_too_old")
    assert "2.10" in reason
    await stream.replace(BACKUP, account.file, b"restored")
    assert (await stream.ends()).last == 41


async def test_a_server_before_2_10_is_refused_at_the_start_only(account, monkeypatch):
    account.start()
    running = await account.open()
    pretend_version(monkeypatch, "2.9.25")
    with pytest.raises(StartupError, match=r"is NATS 2\.9, which can lose .* to 2\.15"):
        await account.open()
    running._connection.try_next_server()
    await until(lambda: running._connection.version == (2, 9))
    assert await running.found(b"goes on")


@pytest.mark.parametrize("why", ["old leader", "limit"])
async def test_a_refused_restore_leaves_the_cell_as_it_was(account, monkeypatch, why):
    add_stream = JetStreamContext.add_stream
    account.start(jetstream="max_streams: 3" if why == "limit" else "max_file: 1GB")
    if why == "old leader":  # it ignores what it does not know
        monkeypatch.setattr(
            JetStreamContext,
            "add_stream",
            lambda self, first_seq=0, **options: add_stream(self, **options),
        )
    running = await account.open()
    with pytest.raises(StartupError, match="of streams" if why == "limit" else "older than 2.10"):
        await (await account.open()).replace(BACKUP, account.file, b"restored")
    assert await account.names() == ["gaia-log-north-1", "gaia-snapshots-north-1"]
    assert await running.found(b"goes on")


async def test_a_restore_checks_that_its_entry_begins_the_log(account):
    account.start()
    stream = await account.open()
    await stream.replace(BACKUP, account.file, b"restored")
    await stream._begin_log(40, b"restored")  # as after a lost answer
    with pytest.raises(StartupError, match="did not take"):
        await stream._begin_log(40, b"of another restore")
