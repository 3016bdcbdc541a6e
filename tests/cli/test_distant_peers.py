"""`gaia peers` waits for a distant leader, but not for a lost follower."""

import json
import math

import pytest
from gaia.cluster.v1 import cluster_pb2

from gaia_grpc.cli import peers
from gaia_grpc.cli.connect import STATUS_TIMEOUT_S
from gaia_grpc.cli.main import main

LEADER = cluster_pb2.GetStatusResponse(node_id="n1", leader_id="n1", writable=True)
FOLLOWER = cluster_pb2.GetStatusResponse(node_id="n2", leader_id="n1")


@pytest.mark.parametrize(
    ("leader_s", "follower_s", "attempts"), [(3, 3, 2), (3, 0, 2), (0, math.inf, 1)]
)
def test_the_list_comes_from_the_leader(leader_s, follower_s, attempts, monkeypatch, capsys):
    timeouts = []

    def statuses(addresses, timeout_s=STATUS_TIMEOUT_S):
        timeouts.append(timeout_s)
        return {
            addresses[0]: LEADER if leader_s < timeout_s else None,
            addresses[1]: FOLLOWER if follower_s < timeout_s else None,
        }

    monkeypatch.setattr(peers, "peer_statuses", statuses)
    monkeypatch.setattr(peers, "require_peer", lambda addresses: addresses[0])
    assert main(["peers", "list", "--json", "--cluster", "127.0.0.1:1,127.0.0.1:2"]) == 0
    assert json.loads(capsys.readouterr().out)["nodeId"] == "n1"
    assert len(timeouts) == attempts
