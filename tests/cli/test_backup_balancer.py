"""Behind a load balancer, `gaia backup` saves the current data or fails."""

from itertools import cycle

import pytest

from gaia_grpc.cli.main import main
from gaia_grpc.client import connect_blocking
from gaia_grpc.testing import Cluster
from tests.support.balancer import balancer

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
