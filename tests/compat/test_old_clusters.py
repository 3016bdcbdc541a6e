"""Data below the floor opens whole however its peers start, and no client sees an old level.

The program of `ORACLE`, pinned to the level of a record, stands in for that record's release.
"""

import os
import shutil
import subprocess
import sys
from dataclasses import dataclass
from pathlib import Path

import grpc
import pytest

from gaia_grpc.common.levels import SERVED_LEVEL
from gaia_grpc.testing import Cluster, peer_environment
from gaia_grpc.testing.process import PROGRAM
from tests.compat.calls import Peer
from tests.compat.releases import (
    ORACLE,
    PEERS,
    SUPPORTED,
    Stored,
    UpgradedCluster,
    level_of,
    oldest_and_newest_in_ci,
    released_program,
    releases_with,
    shifted_clock,
)
from tests.support.patience import PATIENCE_S

pytestmark = pytest.mark.e2e

PIN = "GAIA_CONSENSUS_MAX_FEATURE_LEVEL"
LONG_TERMS = {
    "GAIA_CONSENSUS_ELECTION_TIMEOUT_MIN_MS": "3000",
    "GAIA_CONSENSUS_ELECTION_TIMEOUT_MAX_MS": "4000",
}
"""A leader without followers stays in office until it has appended one more entry."""
RETRIED = (grpc.StatusCode.UNAVAILABLE, grpc.StatusCode.DEADLINE_EXCEEDED)
BELOW_THE_FLOOR = [each for each in releases_with("stored.tar.xz") if each not in SUPPORTED]


@dataclass
class Uneven:
    """Three logs of different lengths. The longest has a snapshot, and an unconfirmed entry."""

    stored: Stored
    old: dict[str, str]
    """The variables of a peer of the release."""
    shortest_first: list[str]
    backup: Path
    backed_up: set[str]
    acknowledged: set[str]


def served(cluster, node_id, method, request):
    """Retries only what a client retries."""
    answers = []

    def attempt():
        with Peer(cluster.address(node_id)) as peer:
            try:
                answers.append(peer.ask(method, request))
            except grpc.RpcError as error:
                if error.code() not in RETRIED:
                    raise
        return bool(answers)

    cluster.wait_until(attempt, f"{node_id} serves", PATIENCE_S)
    return answers[0]


def enqueue(cluster, node_id, name):
    requests = ({"task_type": "late", "idempotency_key": f"{name}-{at}"} for at in range(5))
    added = (served(cluster, node_id, "TaskService/EnqueueTask", each) for each in requests)
    return {each["task"]["task_id"] for each in added}


def list_tasks(cluster, node_id):
    page = served(cluster, node_id, "TaskService/ListTasks", {"page_size": 1000})
    return {each["task_id"] for each in page["tasks"]}


@pytest.fixture(scope="module", params=oldest_and_newest_in_ci(BELOW_THE_FLOOR))
def uneven(request, tmp_path_factory):
    folder = tmp_path_factory.mktemp("uneven")
    stored = Stored.unpack(request.param, "stored.tar.xz", folder)
    old = stored.held | {PIN: str(level_of(stored.answers))}
    code = released_program(ORACLE)
    old |= code | {"PYTHONPATH": f"{code['PYTHONPATH']}{os.pathsep}{old['PYTHONPATH']}"}
    with UpgradedCluster(stored, environment=old | LONG_TERMS) as cluster:
        longest = cluster.leader(PATIENCE_S)
        shortest, middle = (each for each in PEERS if each != longest)
        backed_up = list_tasks(cluster, longest) | enqueue(cluster, longest, "first")
        cluster.kill(shortest)
        backing_up = ["backup", folder / "old.backup", "--cluster", cluster.address(longest)]
        subprocess.run(
            [sys.executable, *PROGRAM, *backing_up], env=peer_environment(code), check=True
        )
        acknowledged = backed_up | enqueue(cluster, longest, "second")
        served(cluster, longest, "ClusterService/TakeSnapshot", {})
        cluster.kill(middle)
        with Peer(cluster.address(longest)) as peer:
            unconfirmed = peer.begin("TaskService/EnqueueTask", {"task_type": "unconfirmed"})
            cluster.wait_until(
                lambda: (now := cluster.status(longest)).last_log_index > now.commit_index,
                "the log has an entry that nobody confirms",
                PATIENCE_S,
            )
            unconfirmed.cancel()
        assert cluster.status(longest).software_version == ORACLE
        assert cluster.status(longest).feature_level == level_of(stored.answers) < SERVED_LEVEL
        cluster.kill(longest)
        shutil.rmtree(folder / "peers")
        for node_id in PEERS:
            shutil.copytree(cluster.peer(node_id).data_dir, folder / "peers" / node_id)
    order = [shortest, middle, longest]
    return Uneven(stored, old, order, folder / "old.backup", backed_up, acknowledged)


def assert_whole(cluster, task_ids, node_ids):
    """The first call that a peer serves already has the rules of the floor."""
    for node_id in node_ids:
        claim = {"task_id": "t-999999", "claim_token": 1, "session_id": "s-1"}
        with pytest.raises(grpc.RpcError) as refused:
            served(cluster, node_id, "TaskService/ContinueAsNew", claim)
        assert refused.value.code() == grpc.StatusCode.NOT_FOUND, refused.value.details()
        assert task_ids - list_tasks(cluster, node_id) == set()
    index = max(cluster.status(each).applied_index for each in node_ids)
    cluster.wait_until(
        lambda: all(cluster.status(each).applied_index >= index for each in node_ids),
        "all have applied the log",
        PATIENCE_S,
    )
    assert len({cluster.status(each, at_index=index).state_hash for each in node_ids}) == 1


class StoppedCluster(UpgradedCluster):
    """The test starts each peer, with the code of the release or of today."""

    def __init__(self, uneven):
        super().__init__(uneven.stored)
        self._old = uneven.old

    def start(self, timeout=PATIENCE_S):
        self._prepare()
        return self

    def run_old(self, *node_ids):
        self._run(node_ids, self._old)

    def run_new(self, *node_ids, **variables):
        self._run(node_ids, shifted_clock(self._stored.shift_ms) | variables)

    def _run(self, node_ids, variables):
        for node_id in node_ids:
            self.peer(node_id).kill()
            self.set_environment(node_id, variables)
            self.respawn(node_id)


@pytest.fixture
def cluster(uneven):
    with StoppedCluster(uneven) as stopped:
        yield stopped


def test_all_peers_start_together(uneven, cluster):
    cluster.run_new(*PEERS)
    assert_whole(cluster, uneven.acknowledged, PEERS)


def test_two_peers_serve_without_the_longest_log_which_catches_up_later(uneven, cluster):
    *others, longest = uneven.shortest_first
    cluster.run_new(*others)
    assert_whole(cluster, uneven.acknowledged, others)
    cluster.run_new(longest)
    assert_whole(cluster, uneven.acknowledged, PEERS)


def test_old_peers_go_on_until_the_new_ones_are_a_majority(uneven, cluster):
    cluster.run_old(*PEERS)
    acknowledged = uneven.acknowledged.union(*(enqueue(cluster, at, at) for at in PEERS))
    cluster.run_new("n1")
    served(cluster, "n1", "ClusterService/GetStatus", {})
    acknowledged |= enqueue(cluster, "n2", "beside")
    assert not cluster.status("n1").writable
    assert cluster.status("n2").feature_level == level_of(uneven.stored.answers)
    cluster.run_new("n2")
    assert_whole(cluster, acknowledged, ("n1", "n2"))
    cluster.run_new("n3")
    assert_whole(cluster, acknowledged, PEERS)


def test_a_pin_below_the_floor_is_refused_and_leaves_the_way_back_open(uneven, cluster):
    cluster.run_new("n1", **{PIN: uneven.old[PIN]})
    assert cluster.peer("n1").wait(PATIENCE_S) != 0
    assert f"remove consensus.max_feature_level ({PIN})" in cluster.log("n1")
    cluster.run_old(*PEERS)
    assert uneven.acknowledged | enqueue(cluster, "n1", "after") <= list_tasks(cluster, "n1")


def test_a_backup_is_whole_and_repeats_no_id_of_the_lost_cluster(uneven):
    with Cluster(1, backup=uneven.backup, environment=uneven.stored.held) as cluster:
        assert_whole(cluster, uneven.backed_up, ["n1"])
        assert min(int(at.removeprefix("t-")) for at in enqueue(cluster, "n1", "after")) > 10**12
