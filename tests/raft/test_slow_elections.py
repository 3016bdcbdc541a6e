"""A majority that can commit can elect, however slow its disks and lines are."""

import random
from collections import defaultdict

import pytest

from gaia_grpc.raft.patience import CALM_TIMEOUTS
from tests.support.cluster import Cluster, Peer, config
from tests.support.memory_log import MemoryLog

TIMEOUT_TICKS = 20


class SlowCluster(Cluster):
    """Only a bare majority runs. The first `slow_disks` of them need `sync_ticks` for a write."""

    def __init__(self, seed, size, sync_ticks, delay_ticks, slow_disks=5):
        super().__init__(size)
        self.sync_ticks, self.delay_ticks, self.slow = (
            sync_ticks,
            delay_ticks,
            self.voters[:slow_disks],
        )
        self.now, self.arrivals, self.syncs = 0, defaultdict(list), {}
        draw = random.Random(seed).randint
        self.peers = {
            name: Peer(config(name, self.voters), MemoryLog(), self.send, draw)
            for name in self.voters[: size // 2 + 1]
        }

    def send(self, envelope):
        self.arrivals[self.now + self.delay_ticks].append(envelope)

    def advance(self):
        self.now += 1
        for envelope in self.arrivals.pop(self.now, ()):
            self.hand_over(envelope)
        for name, peer in self.peers.items():
            peer.node.tick()
            peer.take()
            if peer.pending and name not in self.syncs:
                ticks = self.sync_ticks if name in self.slow else 0
                self.syncs[name] = self.now + ticks, len(peer.pending)
            if name in self.syncs and self.syncs[name][0] == self.now:
                for _ in range(self.syncs.pop(name)[1]):
                    peer.persist()

    def elect_within(self, timeouts):
        for _ in range(timeouts * TIMEOUT_TICKS):
            self.advance()
            if leader := self.leader():
                return leader
        raise AssertionError(f"no leader in term {self['n1'].node.term}")


@pytest.mark.slow
@pytest.mark.parametrize("size", [3, 5])
@pytest.mark.parametrize(
    ("sync_ticks", "delay_ticks", "slow_disks"),
    [(14, 1, 5), (40, 1, 1), (40, 1, 5), (0, 7, 0), (0, 16, 0), (40, 8, 1), (40, 8, 5)],
)
def test_a_slow_majority_elects_a_leader(size, sync_ticks, delay_ticks, slow_disks):
    for seed in range(10):
        SlowCluster(seed, size, sync_ticks, delay_ticks, slow_disks).elect_within(60)


@pytest.mark.slow
def test_a_leader_stays_for_as_long_as_its_followers_disks_are_slow():
    cluster = SlowCluster(1, 3, sync_ticks=50, delay_ticks=1)
    leader = cluster.elect_within(60)
    term = leader.node.term
    for tick in range(3 * CALM_TIMEOUTS * TIMEOUT_TICKS):
        if tick % 200 == 0:
            leader.node.propose([b"entry"])
        cluster.advance()
    assert (cluster.leader(), leader.node.term) == (leader, term)


@pytest.mark.slow
def test_the_first_commit_ends_the_backoff():
    cluster = SlowCluster(1, 3, sync_ticks=40, delay_ticks=1)
    leader = cluster.elect_within(60)
    assert leader.node.term > 1
    cluster.sync_ticks = 0
    for _ in range(4 * CALM_TIMEOUTS * TIMEOUT_TICKS):
        cluster.advance()
    cluster.isolate(leader.node_id)
    for _ in range(TIMEOUT_TICKS):
        cluster.advance()
    assert cluster.leader() is None
