"""Peers whose client addresses change, and commands that know only one of them."""

import time

import pytest

from gaia_grpc.cli.main import main
from gaia_grpc.testing import free_ports
from gaia_grpc.testing.plugin import MakeCluster
from tests.support.patience import PATIENCE_S
from tests.support.quick_run import few


def test_one_address_is_enough_after_a_move(
    gaia_cluster: MakeCluster, capsys: pytest.CaptureFixture[str]
) -> None:
    """The followers have heard only the leader's new address."""
    cluster = gaia_cluster(3)
    old = cluster.addresses
    for node_id in cluster.node_ids:
        cluster.terminate(node_id, PATIENCE_S)
    for node_id, port in zip(cluster.node_ids, free_ports(3), strict=True):
        cluster.peer(node_id).address = f"127.0.0.1:{port}"
    cluster.restart(*cluster.node_ids, timeout=PATIENCE_S)
    for address in cluster.addresses:
        capsys.readouterr()
        assert main(["status", "--cluster", address]) == 0
        table = capsys.readouterr().out
        assert all(each in table for each in cluster.addresses)
        assert not any(each in table for each in old)
        assert f"3 of 3 peers answer; leader {cluster.leader()}" in table
    follower = cluster.address(cluster.follower())
    command = ["classrooms", "forget-student", "ana", "--yes", "--cluster", follower]
    assert main(command) == 0
    assert "every peer has taken a snapshot" in capsys.readouterr().out


def move(cluster, node_ids):
    """Restarts peers at new peer addresses. Each is told only its own."""
    old = cluster.peer_addresses("n1")
    cluster.peer_addresses = lambda node_id: old | {node_id: cluster.peer(node_id).peer_address}
    for node_id, port in zip(node_ids, free_ports(len(node_ids)), strict=True):
        cluster.terminate(node_id, PATIENCE_S)
        cluster.peer(node_id).peer_address = f"127.0.0.1:{port}"
    for node_id in node_ids:
        started = cluster.peer(node_id).log().count("READY")
        cluster.respawn(node_id)
        wait_for_start(cluster, node_id, started)
    return [f"{node_id}={cluster.peer(node_id).peer_address}" for node_id in node_ids]


def wait_for_start(cluster, node_id, started):
    peer = cluster.peer(node_id)
    cluster.wait_until(lambda: peer.log().count("READY") > started, "the start", PATIENCE_S)


@pytest.mark.parametrize(
    ("verb", "count", "secure"), few([("add", 1, False), ("move", 3, True), ("move", 3, False)], 2)
)
def test_peers_move_to_other_peer_addresses(gaia_cluster, capsys, verb, count, secure):
    cluster = gaia_cluster(3, secure=secure)
    place = ["--cluster", ",".join(cluster.addresses)]
    credentials = ["--credentials", cluster.credentials] if secure else []
    moves = move(cluster, cluster.node_ids[:count])

    def is_named():
        main(["doctor", *place, *credentials])
        return f"gaia peers move {' '.join(moves)}" in " ".join(capsys.readouterr().out.split())

    def is_named_or_rests():
        """A run of the doctor is too costly for the usual rate of polling."""
        if not (found := is_named()):
            time.sleep(1)
        return found

    cluster.wait_until(is_named_or_rests, "the doctor's advice", PATIENCE_S)
    assert all(is_named() for _ in range(5)), "also while the peer asks for votes"
    assert main(["peers", verb, *moves, *place, *credentials]) == 0
    cluster.wait_ready(PATIENCE_S)
    cluster.wait_applied_equal(PATIENCE_S)
    assert not is_named()
    # The others still have the old addresses in their options.
    cluster.kill(*cluster.node_ids)
    cluster.restart(*cluster.node_ids, timeout=PATIENCE_S)
    cluster.wait_applied_equal(PATIENCE_S)


def test_a_move_to_an_address_without_that_peer_is_refused(gaia_cluster, capsys):
    cluster = gaia_cluster(3)
    place = ["--cluster", ",".join(cluster.addresses)]
    assert main(["peers", "move", f"n2={cluster.peer('n3').peer_address}", *place]) == 1
    assert "n3" in capsys.readouterr().err
    assert main(["peers", "move", f"n9={cluster.peer('n3').peer_address}", *place]) == 1
    assert "n9 is not a member" in capsys.readouterr().err
    cluster.wait_applied_equal(PATIENCE_S)
