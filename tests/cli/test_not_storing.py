"""What the commands say of a member that responds, but stores no entries."""

import pytest
from gaia.cluster.v1 import cluster_pb2

from gaia_grpc.cli import peers, status
from gaia_grpc.errors import ConfigError


def leader_status(**n3):
    members = [{"node_id": name, "reachable": True, "voter": True} for name in ("n1", "n2", "n3")]
    members[-1] |= n3
    return cluster_pb2.GetStatusResponse(
        node_id="n1", leader_id="n1", role="PEER_ROLE_LEADER", writable=True, peers=members
    )


@pytest.mark.parametrize(
    ("n3", "cause"),
    [({"stores_nothing": True}, "stored at n3; repair"), ({"reachable": False}, "reach n3; start")],
)
def test_a_removal_names_the_peer_that_comes_first(monkeypatch, n3, cause):
    monkeypatch.setattr(peers, "_leader_status", lambda _: leader_status(**n3))
    with pytest.raises(ConfigError, match=cause):
        peers.remove_peer("n2", "unused")


@pytest.mark.parametrize(
    ("n2", "advice"), [({}, "start or remove that"), ({"stores_nothing": True}, "start that first")]
)
def test_a_removal_offers_another_one_only_if_that_would_succeed(monkeypatch, n2, advice):
    found = leader_status(reachable=False)
    found.peers[1].MergeFrom(cluster_pb2.PeerStatus(**n2))
    monkeypatch.setattr(peers, "_leader_status", lambda _: found)
    with pytest.raises(ConfigError, match=advice):
        peers.remove_peer("n2", "unused")


def test_a_removal_leaves_it_to_the_leader_to_wait_for_a_peer_that_is_catching_up(
    monkeypatch, capsys
):
    found, asked = leader_status(stores_nothing=True, catching_up=True), []
    monkeypatch.setattr(peers, "_leader_status", lambda _: found)
    monkeypatch.setattr(peers, "ask", lambda _, __, request, ___: asked.append(request.node_id))
    peers.remove_peer("n2", "unused", yes=True)
    assert asked == ["n2"]
    assert "n3 is catching up: wait for it" in capsys.readouterr().out


def test_the_status_names_a_snapshot_that_does_not_fit(capsys):
    found = leader_status()
    found.own_snapshot_does_not_fit = True
    status._print_problems([found], has_writer=True)
    assert capsys.readouterr().out.startswith("the snapshot of n1 does not fit on its disk")


def test_the_list_of_members_names_it(capsys):
    peers._print_members(leader_status(stores_nothing=True))
    assert "n3 responds, but stores no entries" in capsys.readouterr().out


@pytest.mark.parametrize(
    ("stalled_ms", "line"),
    [(0, "n3 responds, but stores no entries"), (9_000, "the disk of n3 hangs: a write has not")],
)
def test_the_status_has_one_line_with_the_best_known_cause(capsys, stalled_ms, line):
    own = cluster_pb2.GetStatusResponse(node_id="n3", leader_id="n1", stalled_write_ms=stalled_ms)
    status._print_problems([leader_status(stores_nothing=True), own], has_writer=True)
    [printed] = capsys.readouterr().out.splitlines()
    assert printed.startswith(line)
