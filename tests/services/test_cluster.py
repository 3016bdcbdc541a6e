"""ClusterService over the real state machine."""

import hashlib
from dataclasses import replace
from typing import Any

import grpc
import pytest
from gaia.cluster.v1 import cluster_pb2

from gaia_grpc import __version__
from gaia_grpc.errors import UnavailableError
from gaia_grpc.raft.effects import RoleName
from gaia_grpc.state.base.commands import FEATURE_LEVEL
from tests.support.served_peer import TIMEOUT_S, ServedPeer, failure_of


async def get_status(peer: ServedPeer, at_index: int = 0) -> cluster_pb2.GetStatusResponse:
    request = cluster_pb2.GetStatusRequest(at_index=at_index)
    return await peer.cluster.GetStatus(request, timeout=TIMEOUT_S)


@pytest.mark.twin_only  # every figure of it is known
async def test_the_status_is_that_of_the_peer(peer: ServedPeer) -> None:
    await peer.register()
    status = await get_status(peer)
    assert (status.node_id, status.role, status.term) == (
        "n1",
        cluster_pb2.PEER_ROLE_LEADER,
        3,
    )
    assert (status.leader_id, status.leader_address) == ("n1", "127.0.0.1:5001")
    assert status.commit_index == status.applied_index == status.hash_index == 3
    assert len(status.state_hash) == 32
    assert (status.cluster_id, status.peer_uuid) == ("c-test", "uuid-1")
    assert status.software_version == __version__
    assert status.software_feature_level == FEATURE_LEVEL
    assert status.writable
    assert [(known.node_id, known.client_address) for known in status.peers] == [
        (f"n{number}", f"127.0.0.1:{5000 + number}") for number in (1, 2, 3)
    ]
    earlier = await get_status(peer, at_index=2)
    assert earlier.hash_index == 2
    assert earlier.state_hash != status.state_hash


@pytest.mark.twin_only
async def test_the_status_names_who_is_catching_up_and_a_snapshot_that_does_not_fit(peer):
    first, second, third = peer.node.status().members
    members = first, second, replace(third, catching_up=True)
    peer.node.set_status(members=members, own_snapshot_does_not_fit=True)
    status = await get_status(peer)
    assert [each.catching_up for each in status.peers] == [False, False, True]
    assert (status.own_snapshot_does_not_fit, status.disk_full) == (True, False)


@pytest.mark.twin_only
async def test_the_status_names_a_stalled_write_and_each_member_that_stores_nothing(peer):
    first, second, third = peer.node.status().members
    members = first, replace(second, stores_nothing=True), replace(third, reachable=False)
    peer.node.set_status(members=members, stalled_write_ms=2_500)
    status = await get_status(peer)
    assert [each.stores_nothing for each in status.peers] == [False, True, False]
    assert status.stalled_write_ms == 2_500


@pytest.mark.twin_only
async def test_the_status_says_whether_timers_are_held(peer):
    for is_held in (True, False):
        peer.node.set_status(holds_timers=is_held)
        assert (await get_status(peer)).holds_timers == is_held


async def test_a_hash_that_is_not_kept_is_out_of_range(peer: ServedPeer) -> None:
    failure = await failure_of(get_status(peer, at_index=99))
    assert failure.code is grpc.StatusCode.OUT_OF_RANGE


async def test_the_status_is_answered_without_a_leader(peer: ServedPeer) -> None:
    peer.node.error = UnavailableError("no quorum")
    peer.node.set_status(role=RoleName.CANDIDATE, leader="", writable=False)
    status = await get_status(peer)
    assert (status.role, status.leader_id) == (cluster_pb2.PEER_ROLE_CANDIDATE, "")
    assert not status.writable


async def test_a_watch_sends_each_change_of_role_and_leader(peer: ServedPeer) -> None:
    watch: Any = peer.cluster.WatchStatus(cluster_pb2.WatchStatusRequest(interval_ms=60_000))
    assert (await watch.read()).status.leader_id == "n1"
    peer.node.set_status()
    peer.node.set_status(role=RoleName.FOLLOWER, leader="n2")
    status = (await watch.read()).status
    assert (status.role, status.leader_id) == (cluster_pb2.PEER_ROLE_FOLLOWER, "n2")
    watch.cancel()


async def test_a_watch_says_something_after_each_interval(peer: ServedPeer) -> None:
    watch: Any = peer.cluster.WatchStatus(cluster_pb2.WatchStatusRequest(interval_ms=100))
    first, second = await watch.read(), await watch.read()
    assert first.status.leader_id == second.status.leader_id == "n1"
    watch.cancel()


async def test_log_entries_are_listed_a_page_at_a_time(peer: ServedPeer) -> None:
    for number in range(3):
        await peer.register(f"s{number}")
    last = peer.node.status().commit_index
    request = cluster_pb2.ListLogEntriesRequest(page_size=last - 2)
    first = await peer.cluster.ListLogEntries(request, timeout=TIMEOUT_S)
    request.page_token = first.next_page_token
    second = await peer.cluster.ListLogEntries(request, timeout=TIMEOUT_S)
    entries = [*first.entries, *second.entries]
    assert [entry.index for entry in entries] == list(range(1, last + 1))
    if peer.node.status().engine == "raft":
        assert entries[0].kind == cluster_pb2.LOG_ENTRY_KIND_CONFIGURATION
    assert entries[-1].kind == cluster_pb2.LOG_ENTRY_KIND_COMMAND
    assert {len(entry.checksum) for entry in entries} == {32}
    assert (second.next_page_token, second.commit_index) == ("", last)
    beyond = cluster_pb2.ListLogEntriesRequest(start_index=100)
    assert not (await peer.cluster.ListLogEntries(beyond, timeout=TIMEOUT_S)).entries


async def test_a_snapshot_of_the_state_is_taken_and_downloaded(peer: ServedPeer) -> None:
    await peer.register("ada")
    taken = await peer.cluster.TakeSnapshot(cluster_pb2.TakeSnapshotRequest(), timeout=TIMEOUT_S)
    stream: Any = peer.cluster.DownloadSnapshot(
        cluster_pb2.DownloadSnapshotRequest(), timeout=TIMEOUT_S
    )
    first, *others = [message async for message in stream]
    content = b"".join(message.data for message in others)
    assert hashlib.sha256(content).digest() == first.file.sha256 == taken.sha256
    assert first.file.index == taken.index > 0
    assert first.file.cluster_id == peer.node.status().cluster_id


@pytest.mark.parametrize("token", ["x", "-1", "²"])
async def test_a_token_of_another_list_is_refused(peer: ServedPeer, token: str) -> None:
    request = cluster_pb2.ListLogEntriesRequest(page_token=token)
    failure = await failure_of(peer.cluster.ListLogEntries(request, timeout=TIMEOUT_S))
    assert failure.code is grpc.StatusCode.INVALID_ARGUMENT
    assert list(failure.violations) == ["page_token"]


async def test_settings_are_changed_through_the_log(peer: ServedPeer) -> None:
    changes = [
        cluster_pb2.SettingChange(name="task.max_retries", value="5"),
        cluster_pb2.SettingChange(name="session.failed_after", value="1m"),
    ]
    request = cluster_pb2.UpdateSettingsRequest(changes=changes, expected_version=0)
    response = await peer.cluster.UpdateSettings(request, timeout=TIMEOUT_S)
    values = {setting.name: setting.value for setting in response.settings.settings}
    assert (values["task.max_retries"], values["session.failed_after"]) == ("5", "1m")
    assert response.settings.version == 1
    names = [change.name for change in peer.node.commands[-1].update_settings.changes]
    assert names == sorted(names)
    read = await peer.cluster.GetSettings(cluster_pb2.GetSettingsRequest(), timeout=TIMEOUT_S)
    assert read.settings == response.settings
    failure = await failure_of(peer.cluster.UpdateSettings(request, timeout=TIMEOUT_S))
    assert failure.code is grpc.StatusCode.FAILED_PRECONDITION


async def test_a_number_with_too_many_decimals_is_refused_with_the_limit(peer: ServedPeer) -> None:
    change = cluster_pb2.SettingChange(name="task.retry_jitter", value=str(1 / 3))
    request = cluster_pb2.UpdateSettingsRequest(changes=[change])
    failure = await failure_of(peer.cluster.UpdateSettings(request, timeout=TIMEOUT_S))
    assert failure.code is grpc.StatusCode.INVALID_ARGUMENT
    assert "at most 15 decimals" in failure.violations["changes[0].value"]


async def test_an_unknown_setting_is_refused(peer: ServedPeer) -> None:
    change = cluster_pb2.SettingChange(name="no.such", value="1")
    request = cluster_pb2.UpdateSettingsRequest(changes=[change])
    failure = await failure_of(peer.cluster.UpdateSettings(request, timeout=TIMEOUT_S))
    assert failure.code is grpc.StatusCode.INVALID_ARGUMENT
    assert failure.violations
