"""All that a seed decides in advance: the cluster, its lasting slowness, faults and users."""

import math
import random
from dataclasses import dataclass

from tests.sim.system.network import NAME_SERVER_TIMEOUT_S

PROMISE_S = 15.0
STEPS = 12
"""Progress may take so many fsyncs and round trips more: an election, and then a few writes."""
LONG_EVERY = 50
LONG_S = 21 * 60
"""Longer than a claim (10 minutes) and a stored response (15 minutes) last."""


@dataclass(frozen=True)
class Plan:
    seed: int
    peers: int = 3
    seconds: float = 40
    sync_s: float = 0.002
    slow_disks: int = 3
    peer_round_trip_s: float = 0.0
    client_round_trip_s: float = 0.0
    bytes_per_s: float = math.inf
    slowdown: float = 1
    lookup_s: float = 0.001
    has_balancer: bool = False
    faults: tuple[str, ...] = ()
    users: tuple[str, ...] = ()

    @property
    def step_s(self):
        return self.sync_s + max(self.peer_round_trip_s, self.client_round_trip_s)

    @property
    def max_wait_s(self):
        return PROMISE_S + STEPS * self.step_s + self.lookup_s

    @property
    def is_long(self):
        return self.seconds >= LONG_S


def draw_plan(seed, faults, users):
    """`users` has the chance of each. Subsets find more than everything at once would."""
    draw = random.Random(f"{seed} plan")

    def sometimes(chance, usual, low, high):
        return round(draw.uniform(low, high), 3) if draw.random() < chance else usual

    is_long = seed % LONG_EVERY == LONG_EVERY - 1
    peers = 3 if is_long else draw.choice((3, 3, 3, 5))
    between_peers_s = sometimes(0.3, 0.0, 0.005, 0.4)
    return Plan(
        seed,
        peers,
        seconds=LONG_S if is_long else draw.randint(30, 90),
        sync_s=sometimes(0.35, draw.choice((0.002, 0.02)), 0.05, 1.0),
        slow_disks=draw.randint(1, peers),
        peer_round_trip_s=between_peers_s,
        client_round_trip_s=sometimes(0.25, between_peers_s / 2, between_peers_s / 2, 0.4),
        bytes_per_s=sometimes(0.15, math.inf, 125_000, 1_250_000),
        slowdown=sometimes(0.2, 1, 2, 10),
        lookup_s=sometimes(0.1, draw.choice((0.001, 0.001, 0.001, NAME_SERVER_TIMEOUT_S)), 0.1, 3),
        has_balancer=draw.random() < 0.2,
        faults=tuple(draw.sample(sorted(faults), draw.randint(1, 4))),
        users=tuple(name for name, chance in users.items() if draw.random() < chance),
    )
