"""Peers take their snapshots in turn, and before their limits."""

import random
from itertools import pairwise

import pytest

from gaia_grpc.config import StorageConfig
from gaia_grpc.node.snapshots import rota
from gaia_grpc.node.snapshots.rota import ROUND_MS, Rota, place_of
from tests.support.local_cluster import LocalCluster, enqueue, running
from tests.support.patience import PATIENCE_S

PEERS = ("n1", "n2", "n3")
STEP_MS = 500


def snapshots_of(name, grown, restarts):
    """Yields the times. After a restart the peer applies the log behind its snapshot again."""
    own, place, saved = Rota(), place_of(name, PEERS), 0
    for step, total in enumerate(grown):
        if step in restarts:
            own = Rota()
            for past in range(saved, step):
                own.is_due(past * STEP_MS, place, (0, grown[past]), (0, 0))
        assert total - grown[saved] < 1, "the limit came before the turn"
        if own.is_due(step * STEP_MS, place, (0, total), (0, total - grown[saved])):
            saved = step
            yield step * STEP_MS


@pytest.mark.parametrize("full_after_s", [40, 75, 160, 600])
def test_no_two_peers_begin_together_also_after_restarts(full_after_s):
    draw, grown = random.Random(full_after_s), [0.0]
    for _ in range(4_000):
        grown.append(grown[-1] + draw.uniform(0.8, 1.2) * STEP_MS / 1000 / full_after_s)
    together = draw.sample(range(len(grown)), 3)
    times = sorted(
        at_ms
        for name in PEERS
        for at_ms in snapshots_of(name, grown, {*together, draw.randrange(len(grown))})
    )
    assert min(later - sooner for sooner, later in pairwise(times)) >= ROUND_MS / 3
    assert len(times) <= 2 * len(PEERS) * grown[-1], "far more than the limit asks for"


def test_a_single_peer_and_a_learner_need_no_turn():
    assert place_of("n1", ["n1"]) is None
    assert place_of("n4", PEERS) is None


@pytest.mark.slow
async def test_real_peers_use_their_turns_while_one_is_down(tmp_path, monkeypatch):
    monkeypatch.setattr(rota, "ROUND_MS", 300)
    monkeypatch.setattr(rota, "MARGIN", 1e9)  # each turn is the last before the limit
    cluster = LocalCluster(tmp_path)
    cluster.storage = StorageConfig(snapshot_every_entries=10_000)
    async with running(cluster):
        leader = await cluster.leader()
        down, other = (name for name in cluster.names if name != leader)
        await cluster.crash(down)
        peers = [cluster.drivers[leader], cluster.drivers[other]]
        before = peers[0].status().applied_index
        while not all(each.status().snapshot_index > before for each in peers):
            assert (await peers[0].propose(enqueue(0), timeout_s=PATIENCE_S)).index < 9_000
