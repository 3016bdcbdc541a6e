"""Parts of a replica by themselves, with faults that return and messages that come out of order."""

import asyncio
import tempfile
from types import SimpleNamespace
from unittest.mock import AsyncMock, Mock

import pytest
from gaia.raft.v1 import raft_pb2
from structlog.testing import capture_logs

from gaia_grpc.config import StorageConfig, StreamConfig
from gaia_grpc.errors import NotFoundError, UnavailableError
from gaia_grpc.node.snapshots.taking import Snapshots
from gaia_grpc.node.stream.api import StreamEnds
from gaia_grpc.node.stream.damage import DOUBT_S, watch_for_damage
from gaia_grpc.node.stream.patience import insist
from gaia_grpc.node.stream.presence import LIVING_S, Presence
from gaia_grpc.node.stream.repetitions import MAX_ORIGINS, WINDOW, Repetitions
from gaia_grpc.node.stream.sender import Sender
from gaia_grpc.node.stream.stored_snapshots import SnapshotFolder
from tests.support.virtual_cluster import pass_time
from tests.support.virtual_time import in_virtual_time

# --- repetitions


def test_an_entry_that_was_overtaken_is_new_once_unless_it_is_too_old_to_tell():
    table, last = Repetitions(), WINDOW + 3
    assert [table.note(f"a.{number}") for number in (3, 1, 3, 1)] == [True, True, False, False]
    table = Repetitions(table.to_bytes())
    assert [table.note(identity) for identity in ("a.1", "a.2", "b.1")] == [False, True, True]
    assert [table.note(f"a.{number}") for number in (last, 3, 4, 4)] == [True, False, True, False]


@pytest.mark.parametrize("identity", ["", "a", "a.", ".1", "a.-1", "a.1.2", "a. 1", "a.²"])
def test_an_identity_of_another_program_is_never_new(identity):
    assert not Repetitions().note(identity)


def test_many_restarts_of_others_do_not_make_the_entries_of_a_busy_replica_new_again():
    table = Repetitions()
    for number in range(1, 2 * MAX_ORIGINS):
        assert table.note(f"busy.{number}")
        assert table.note(f"start-{number}.1")
        assert not table.note("busy.1")


# --- presence


def announcement(node_id, start=1, **fields):
    fields = {"cluster_id": "c", "peer_uuid": f"{node_id}-{start}", **fields}
    return raft_pb2.ReplicaAnnouncement(node_id=node_id, **fields)


def hear(presence, *arguments, **fields):
    return presence.note(announcement(*arguments, **fields).SerializeToString(), 0)


@in_virtual_time
async def test_a_replica_loses_its_turn_in_each_silence_and_is_greeted_after_each_start():
    presence = Presence(announcement("n2"), greet := Mock())
    for start in (1, 2):
        for _ in range(2):
            hear(presence, "n1", start)
            assert (presence.rank(), greet.call_count) == (1, start)
            await pass_time(LIVING_S + 0.1)
            assert presence.rank() == 0


@in_virtual_time
async def test_strangers_and_namesakes_are_no_members():
    presence = Presence(announcement("n2"), Mock())
    with capture_logs() as lines:
        assert presence.note(b"\xff", 0) is None
        assert hear(presence, "n1", cluster_id="restored") is None
        for _ in range(2):
            hear(presence, "n2", start=2)
    assert [each.peer_uuid for each in presence.members()] == ["n2-1"]
    assert [line["event"] for line in lines] == ["name_used_twice"]


def test_a_late_announcement_of_an_older_snapshot_changes_nothing():
    snapshots = Snapshots(Mock(), Mock(), Mock(), Mock(), StorageConfig(), tick_ms=10)
    for index in (9, 4, 0):
        snapshots.note_shared(index)
        assert snapshots.newest_index == 9


# --- servers that fail


@pytest.mark.parametrize("doubt", [StreamEnds(1, 5), NotFoundError("no stream")])
@in_virtual_time
async def test_several_short_doubts_do_not_add_up_to_lost_data(doubt):
    stream, sender = SimpleNamespace(ends=AsyncMock(side_effect=[doubt] * 999)), Mock()
    replica = Mock(damage="", sender=sender, **{"applier.machine.applied_index": 9})
    replica.report_damage = lambda why: setattr(replica, "damage", why)
    watching = asyncio.create_task(watch_for_damage(stream, replica))
    for sender.stalled, length_s in [(True, DOUBT_S - 2), (False, DOUBT_S + 2)] * 2:
        await pass_time(length_s)
        assert not replica.damage
    sender.stalled = True
    await pass_time(DOUBT_S + 1)
    assert (watching.done(), "lost data" in replica.damage) == (True, True)


@in_virtual_time
async def test_entries_that_could_not_be_sent_leave_no_bytes_behind():
    stream = AsyncMock(**{"append.side_effect": UnavailableError("no server")})
    sender = Sender(stream, StreamConfig(stalled_ms=1_000))
    for is_abandoned in (False, True, False):
        sender.send(bytes(100), waiting := asyncio.Future())
        assert sender.waiting_size_bytes == 100
        if is_abandoned:
            sender.abandon("a snapshot has replaced the state")
        await pass_time(1.1)
        sender.on_tick()
        assert isinstance(waiting.exception(), UnavailableError)
        assert (sender.waiting_size_bytes, len(sender)) == (0, 0)
    await sender.stop("")


@in_virtual_time
async def test_one_late_entry_is_no_stall_while_later_ones_come_back():
    stream = AsyncMock()
    sender = Sender(stream, StreamConfig(stalled_ms=1_000, resend_ms=60_000))
    sender.send(b"late", late := asyncio.Future())
    for _ in range(2):
        for _ in range(4):
            sender.send(b"prompt", prompt := asyncio.Future())
            await pass_time(0.1)
            assert sender.returned(stream.append.call_args.args[1]) is prompt
            await pass_time(0.4)
            sender.on_tick()
            assert not sender.stalled
        await pass_time(0.7)
        sender.on_tick()
        assert sender.stalled
    late.cancel()
    await sender.stop("")


@in_virtual_time
async def test_a_start_waits_for_a_stream_that_is_listed_but_not_found_and_says_so_once():
    call = AsyncMock(side_effect=[UnavailableError("starting"), NotFoundError("no stream"), 7])
    with capture_logs() as lines:
        assert await insist(StreamConfig(), call) == 7
    assert [line["reason"] for line in lines] == ["starting"]


# --- the folder


@pytest.mark.parametrize("has_data_dir", [False, True])
def test_a_start_deletes_the_folder_of_a_killed_peer_and_no_other(
    tmp_path, monkeypatch, has_data_dir
):
    (other := tmp_path / "tmp" / "gaia-stream-peer1").mkdir(parents=True)
    monkeypatch.setattr(tempfile, "tempdir", str(other.parent))
    living, killed = (SnapshotFolder(Mock(data_dir="")) for _ in range(2))
    (killed.path / "snapshot").write_text("pupil")
    killed._lock.close()  # as the system does when a process ends
    new = SnapshotFolder(Mock(data_dir=str(tmp_path / "data") * has_data_dir))
    assert [each.exists() for each in (killed.path, living.path, other)] == [False, True, True]
    for folder in (living, new):
        folder.remove()
