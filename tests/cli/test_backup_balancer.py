"""Behind a load balancer, `gaia backup` saves the current data, and erasure reaches each peer."""

import time
from collections import defaultdict
from itertools import cycle

import pytest

from gaia_grpc.cli import connect
from gaia_grpc.cli.compaction import compact_all
from gaia_grpc.cli.main import main
from gaia_grpc.cli.upkeep import download
from gaia_grpc.client import connect_blocking
from gaia_grpc.testing import Cluster
from tests.support.balancer import balancer
from tests.support.lazy_names import replace_everywhere

pytestmark = pytest.mark.e2e


@pytest.fixture(scope="module")
def peers():
    """The addresses of the leader, a peer with a snapshot of 5 of the 20 tasks, and one without."""
    with Cluster(3) as cluster, connect_blocking(cluster.addresses) as client:
        leader = cluster.address(cluster.leader())
        old, empty = (each for each in cluster.addresses if each != leader)
        for number in range(20):
            if number == 5:
                assert main(["call", "ClusterService/TakeSnapshot", "{}", "--cluster", old]) == 0
            client.tasks.enqueue("essay", b"text")
        yield leader, old, empty


def back_up(file, peers, downloads):
    """Sends the downloads to these peers in turn, and all other calls to the leader."""
    turns = cycle(downloads)

    def choose(method):
        return next(turns) if method == "DownloadSnapshot" else peers[0]

    with balancer(peers, choose) as address:
        return main(["backup", str(file), "--cluster", address])


def test_a_download_is_retried_until_it_reaches_the_new_snapshot(peers, tmp_path, capsys):
    leader, old, empty = peers
    assert back_up(tmp_path / "backup", peers, [old, empty, leader]) == 0
    assert " 20 tasks" in capsys.readouterr().out


def test_an_old_snapshot_is_never_saved(peers, tmp_path, capsys):
    assert back_up(tmp_path / "backup", peers, peers[1:]) != 0
    assert "if it is a load balancer" in capsys.readouterr().err
    assert list(tmp_path.iterdir()) == []


@pytest.fixture
def cluster():
    """Peers without a snapshot, which clients can also reach at their own addresses."""
    with Cluster(3) as cluster, connect_blocking(cluster.addresses) as client:
        client.tasks.enqueue("essay", b"text")
        yield cluster


def looks_like_the_leader(cluster, left_out_s=0):
    """Returns a balancer that sends requests for the status to the leader. Other calls go to a
    follower first, and only to followers for `left_out_s` after the first call of their method."""
    leader, follower = (cluster.address(each) for each in (cluster.leader(), cluster.follower()))
    turns, first_s = defaultdict(lambda: cycle([follower, leader])), {}

    def choose(method):
        if method == "GetStatus":
            return leader
        is_left_out = time.monotonic() - first_s.setdefault(method, time.monotonic()) < left_out_s
        return follower if is_left_out else next(turns[method])

    return balancer(cluster.addresses, choose)


@pytest.mark.parametrize("left_out_s", [0, 1.5])
def test_a_balancer_is_not_taken_for_the_leader(cluster, left_out_s, tmp_path, capsys):
    with looks_like_the_leader(cluster, left_out_s) as address:
        assert main(["backup", str(tmp_path / "backup"), "--cluster", address]) == 0
    printed = capsys.readouterr()
    assert " 1 task" in printed.out
    assert "could not record" not in printed.err


def test_erasure_through_a_balancer_reaches_every_peer(cluster):
    index = cluster.wait_applied_equal()
    with looks_like_the_leader(cluster) as address:
        assert compact_all(address, index) == []
    assert [each.snapshot_index >= index for each in cluster.statuses().values()] == [True] * 3


def test_a_backup_waits_for_the_end_of_an_election(cluster, tmp_path, monkeypatch):
    real, leaderless = connect.peer_statuses, [True, True]

    def during_an_election(addresses):
        found = real(addresses)
        if leaderless and leaderless.pop():
            for status in found.values():
                status.leader_id, status.writable = "", False
        return found

    replace_everywhere(monkeypatch, "gaia_grpc.cli.connect.peer_statuses", during_an_election)
    assert main(["backup", str(tmp_path / "backup"), "--cluster", cluster.addresses[0]]) == 0
    assert not leaderless


def test_a_backup_without_a_majority_gives_up(cluster, tmp_path, monkeypatch, capsys):
    monkeypatch.setattr(download, "ELECTION_WAIT_S", 1)
    follower = cluster.follower()
    cluster.kill(*(each for each in cluster.node_ids if each != follower))
    assert main(["backup", str(tmp_path / "backup"), "--cluster", cluster.address(follower)]) != 0
    assert "no leader with a majority" in capsys.readouterr().err
