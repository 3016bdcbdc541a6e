"""`JetStreamLog` on a real NATS server: what it refuses, and what it notices."""

import asyncio
import os
import shutil
from contextlib import nullcontext
from dataclasses import replace
from unittest.mock import AsyncMock

import pytest

from gaia_grpc.config.peer import parse_engine
from gaia_grpc.errors import (
    ConfigError,
    NotFoundError,
    StartupError,
    StorageDamagedError,
    UnavailableError,
)
from gaia_grpc.node.api import SnapshotSummary
from gaia_grpc.node.snapshots.taking import SnapshotOutdatedError
from gaia_grpc.node.stream.jetstream import bucket, connection
from gaia_grpc.node.stream.jetstream.credentials import read_login
from gaia_grpc.node.stream.opening import make_stream
from gaia_grpc.node.stream.patience import insist
from gaia_grpc.offline.recovery import CellTarget, restore_stream
from gaia_grpc.raft.types import SnapshotMeta
from gaia_grpc.storage.backup_file import write_backup
from gaia_grpc.testing import free_ports
from gaia_grpc.testing.nats_servers import NatsServers
from gaia_grpc.testing.network import Network
from tests.state.harness import Log
from tests.support.local_cluster import until
from tests.support.nats_cell import ALONE, ask_nats
from tests.support.patience import PATIENCE_S


@pytest.fixture
def nats(tmp_path):
    servers = NatsServers(tmp_path, free_ports(2))
    servers.start()
    yield servers
    servers.stop()


@pytest.fixture
async def connect():
    streams = []

    async def open_stream(url, credentials="", *, create=True, **changes):
        config = replace(ALONE, **changes)
        streams.append(stream := make_stream(url, "north", str(credentials), config))
        await insist(config, lambda: stream.open(create=create))
        return stream

    yield open_stream
    for stream in streams:
        await stream.close()


async def append(stream, origin, count):
    """Appends entries and waits until they are stored."""
    last = (await insist(ALONE, stream.ends)).last + count
    for number in range(count):
        await stream.append(b"data", f"{origin}.{number}")
    while (await insist(ALONE, stream.ends)).last < last:  # noqa: ASYNC110
        await asyncio.sleep(0.01)


def summary(index):
    return SnapshotSummary(index, 1, 4, b"digest", b"hash")


async def test_entries_come_once_and_in_order_whenever_they_were_appended(nats, connect):
    writer, seen = await connect(nats.url), []
    assert [await writer.found(b"first"), await writer.found(b"second")] == [True, False]
    await append(writer, "before", 50)
    with Network() as network:
        reader = await connect("nats://" + network.link("n1", "s1", nats.servers["s1"].address))
        await reader.follow(2, seen.append)
        await append(writer, "during", 50)
        await until(lambda: len(seen) == 100)
        network.lose("s1", "n1")
        await append(writer, "unheard", 5)
        network.reset("n1", "s1")
        network.heal()
        await until(lambda: len(seen) == 105)
    assert [entry.index for entry in seen] == list(range(2, 107))
    assert tuple(seen) == await writer.read(2, 1_000)


async def test_b28_a_lost_end_is_noticed_although_others_filled_it(nats, connect, tmp_path):
    server, seen = nats.servers["s1"], []
    await connect(nats.url)  # creates the stream
    server.kill()  # a running server deletes folders in the background, which breaks the copy
    shutil.copytree(server.data_dir, tmp_path / "before")
    nats.start()
    writer = await connect(nats.url, create=False)
    with Network() as network:
        reader = await connect("nats://" + network.link("n1", "s1", server.address))
        await reader.follow(1, seen.append)
        await append(writer, "lost", 3)
        await until(lambda: len(seen) == 3)
        network.refuse("s1")
        server.kill()
        shutil.rmtree(server.data_dir)
        (tmp_path / "before").rename(server.data_dir)
        nats.start()
        await append(await connect(nats.url), "other", 5)
        network.accept("s1")
        await until(lambda: len(seen) > 3 or bool(reader._follower.damage))
        with pytest.raises(StorageDamagedError, match="entry 3 of the stream changed"):
            await reader.ends()
    assert len(seen) == 3


async def test_b22_a_snapshot_replaces_only_what_is_older(nats, connect, tmp_path):
    stream, file = await connect(nats.url), tmp_path / "file"
    left = "gaia.north.1.snapshots.7.interrupted.data"
    await asyncio.to_thread(ask_nats, nats, lambda jetstream: jetstream.publish(left, b"student"))
    assert await stream.newest_snapshot() is None
    for index in (9, 10):
        file.write_bytes(b"%d" % index)
        await stream.store_snapshot(summary(index), file)
    assert len(await stream._bucket._subjects(">")) == 2
    file.write_bytes(b"of a slow replica")
    await stream.store_snapshot(summary(8), file)
    assert await stream.newest_snapshot() == summary(10)
    with pytest.raises(NotFoundError):
        await stream.load_snapshot(summary(9), file)
    await stream.load_snapshot(summary(10), file)
    assert file.read_bytes() == b"10"


@pytest.mark.parametrize("sent", range(3), ids=["not begun", "announced", "first piece"])
@pytest.mark.parametrize("is_replaced", [False, True])
async def test_no_piece_of_an_upload_that_was_frozen_passes_a_fence(
    nats, connect, tmp_path, sent, is_replaced
):
    frozen, other = await connect(nats.url), await connect(nats.url)
    old, new, publish, accepted = tmp_path / "old", tmp_path / "new", frozen._bucket._publish, []
    old.write_bytes(b"x" * 600_000 + b"student")
    new.write_bytes(b"new")
    await other.store_snapshot(summary(5), new)

    async def freezing_publish(subject, data, after=0):
        if len(accepted) == sent:
            await other.fence_snapshots(10)
            if is_replaced:
                await other.store_snapshot(summary(11), new)
        number = await publish(subject, data, after)
        accepted.append(data)
        return number

    frozen._bucket._publish = freezing_publish
    with nullcontext() if is_replaced else pytest.raises(SnapshotOutdatedError):
        await frozen.store_snapshot(summary(8), old)
    assert not any(accepted[sent:])
    assert await other._bucket._subjects("8.>") == []
    await other.load_snapshot(summary(11 if is_replaced else 5), old)
    assert old.read_bytes() == b"new"
    await other.store_snapshot(summary(12), new)
    assert len(await other._bucket._subjects(">")) == 2


async def test_a_fence_fails_no_upload_from_after_the_deletion_and_none_that_is_replaced(
    nats, connect, tmp_path
):
    stream, other, file = await connect(nats.url), await connect(nats.url), tmp_path / "file"
    publish = stream._bucket._publish

    async def fenced_publish(subject, data, after=0):
        await other.fence_snapshots(10)
        return await publish(subject, data, after)

    stream._bucket._publish = fenced_publish
    file.write_bytes(b"state")
    for index in (10, 8):
        await stream.store_snapshot(summary(index), file)
        assert await other.newest_snapshot() == summary(10)


@pytest.fixture
def beyond_loopback(monkeypatch):
    monkeypatch.setattr(connection, "is_loopback", AsyncMock(return_value=False))


@pytest.mark.usefixtures("beyond_loopback")
async def test_no_connection_stays_to_a_server_that_is_open_to_others(nats):
    stream, before = make_stream(nats.url, "north", "", ALONE, secure=True), os.listdir("/dev/fd")
    with pytest.raises(ConfigError, match="admits clients without"):
        await insist(ALONE, lambda: stream.open(create=True))
    await until(lambda: len(os.listdir("/dev/fd")) <= len(before), timeout_s=5)
    await stream.close()


@pytest.mark.usefixtures("beyond_loopback")
async def test_the_backup_of_an_open_cluster_is_restored_to_an_open_server(
    nats, connect, tmp_path, monkeypatch
):
    monkeypatch.setenv("GAIA_STREAM_COPIES", "1")
    machine = Log().machine
    write_backup(tmp_path / "backup", SnapshotMeta(machine.applied_index, 1, b""), machine.encode())
    await restore_stream(tmp_path / "backup", CellTarget(nats.url, "north"))
    restored = await connect(nats.url, create=False)
    assert (await restored.newest_snapshot()).index == machine.applied_index


async def test_a_restore_closes_the_old_stream_which_can_be_deleted(nats, connect, tmp_path):
    old, file = await connect(nats.url), tmp_path / "file"
    file.write_bytes(b"state")
    await (await connect(nats.url)).replace(summary(40), file, b"restored")
    with pytest.raises(StorageDamagedError, match="start this peer again"):
        await old.ends()
    await asyncio.to_thread(ask_nats, nats, lambda js: js.delete_stream("gaia-log-north-1"))
    new = await connect(nats.url)
    assert [(each.index, each.data) for each in await new.read(1, 9)] == [(41, b"restored")]


async def test_missing_servers_are_named(connect, tmp_path):
    servers = NatsServers(tmp_path, free_ports(6))
    servers.start()
    try:
        for name in ("s2", "s3"):
            servers.servers[name].kill()
        await until(lambda: "Server is ready" in servers.servers["s1"].log())
        with pytest.raises(UnavailableError, match="most of its servers must run"):
            await connect(servers.url, start_ms=1)
    finally:
        servers.stop()
    with pytest.raises(UnavailableError, match="start them, or correct --engine"):
        await connect(servers.url, start_ms=1)


async def test_a_cell_is_not_made_by_accident_or_on_one_server(nats, connect):
    with pytest.raises(StartupError, match="no cell north: correct --cell"):
        await connect(nats.url, create=False)
    with pytest.raises(StartupError, match="needs a cluster of 3 NATS servers"):
        await connect(nats.url, copies=3)


@pytest.mark.parametrize(
    ("name", "subject"), [("gaia-log-north-1", "gaia.south.1.log"), ("archive", "gaia.>")]
)
async def test_a_stream_of_something_else_is_refused(nats, connect, name, subject):
    await asyncio.to_thread(ask_nats, nats, lambda js: js.add_stream(name=name, subjects=[subject]))
    with pytest.raises(StartupError, match=f"{name}.*choose another --cell"):
        await connect(nats.url)


@pytest.mark.parametrize(
    ("login", "text"), [('user: kim, password: "a:b"', "kim:a:b"), ("token: s3cret", "s3cret")]
)
async def test_only_the_right_credential_opens_the_stream(nats, connect, tmp_path, login, text):
    nats.stop()
    nats.settings = f"authorization {{ {login} }}"
    nats.start()
    file = tmp_path / "login"
    file.write_text(f"{text}x")
    for wrong in ("", file):
        with pytest.raises(StartupError, match="refuses the credential"):
            await connect(nats.url, wrong)
    file.write_text(f"{text}\r\n", encoding="utf-16")  # as PowerShell saves it
    assert await (await connect(nats.url, file)).exists()


def test_a_file_that_is_no_credential_is_named(tmp_path):
    file = tmp_path / "login"
    with pytest.raises(ConfigError, match="login: No such file"):
        read_login(str(file))
    file.write_text("user kim\npassword secret\n")
    with pytest.raises(ConfigError, match="USER:PASSWORD"):
        read_login(str(file))


def test_servers_are_read_as_people_write_them():
    found = parse_engine("nats://a:1, b,nats://[::1]/,", "north")
    assert found == ("nats://a:1", "nats://b:4222", "nats://[::1]:4222")


@pytest.mark.parametrize(
    ("engine", "cell", "cause"),
    [
        ("jetstream", "north", "neither nats://"),
        ("tls://a,nats://b", "north", "neither nats://"),
        ("nats://kim:secret@a", "north", "--engine-credentials"),
        ("nats://a:port", "north", "a:port"),
        ("nats://a", "north.high", "--cell must match"),
        ("nats://a", "", "needs --cell"),
    ],
)
def test_wrong_options_name_their_cause(engine, cell, cause):
    with pytest.raises(ConfigError, match=cause):
        parse_engine(engine, cell)


def test_a_creds_file_may_come_from_windows_but_must_be_whole(tmp_path):
    file = tmp_path / "user.creds"
    text = f"---BEGIN NATS USER JWT---\nabc\n\n---BEGIN USER NKEY SEED---\nSU{'A' * 56}\n"
    file.write_text(text, encoding="utf-8-sig", newline="\r\n")
    assert read_login(str(file)) == {"user_credentials": text}
    file.write_text(text[:-9])
    with pytest.raises(ConfigError, match=r"neither a \.creds file"):
        read_login(str(file))


async def test_an_erasure_has_an_obstacle_while_a_server_misses_the_filler(
    tmp_path, connect, monkeypatch
):
    servers = NatsServers(tmp_path, free_ports(6))
    servers.start()
    try:
        stream = await connect(servers.url, copies=3)
        await insist(ALONE, lambda: stream.fill_snapshots(1_000))
        assert not stream.erasure_obstacle
        with monkeypatch.context() as patch:
            patch.setattr(bucket, "_CATCH_UP_S", 1.0)
            servers.servers["s3"].kill()
            await insist(ALONE, lambda: stream.fill_snapshots(1_000))
            assert stream.erasure_obstacle.endswith("behind: s3")
        servers.start()
        async with asyncio.timeout(PATIENCE_S):
            while stream.erasure_obstacle:
                await insist(ALONE, lambda: stream.fill_snapshots(1_000))
    finally:
        servers.stop()


async def test_an_erasure_has_an_obstacle_while_any_server_is_too_old(nats, connect):
    def greet(_, writer):
        writer.write(b'INFO {"server_id":"N1.2","version":"2.14.9","go":"go1.26.1"}\r\n')
        writer.close()

    stream = await connect(nats.url)
    async with await asyncio.start_server(greet, "127.0.0.1") as old:
        stream._connection._servers.append(f"nats://127.0.0.1:{old.sockets[0].getsockname()[1]}")
        await stream.fill_snapshots(1_000)
    assert "NATS 2.14" in stream.erasure_obstacle
    await stream.fill_snapshots(1_000)
    assert not stream.erasure_obstacle
