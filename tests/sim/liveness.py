"""Phase 2: a healed majority makes progress while the rest is broken. Then all become equal.

A peer stands for its streams and waits: it has each entry in time, or knows that it does not.
"""

from collections.abc import Callable
from typing import TYPE_CHECKING

from gaia_grpc.errors import NotLeaderError
from gaia_grpc.raft.election import ABSTAIN_TIMEOUTS
from gaia_grpc.raft.patience import MOST
from gaia_grpc.raft.types import EntryId
from tests.sim.clients import propose_noop
from tests.sim.identity import name_of
from tests.sim.peer import SimPeer
from tests.support.checkers import require
from tests.support.memory_log import MemoryLog
from tests.support.memory_transport import NetworkFaults

if TYPE_CHECKING:
    from tests.sim.simulation import Simulation

FOR_EVER = 10**9
TIMEOUT_TURNS = 25
"""One election timeout by the slowest clock: 20 ticks at 80 %."""
STALE_TURNS = 5 * TIMEOUT_TURNS
"""So long a follower may lack a committed entry and still look healthy."""


def looks_healthy(peer: SimPeer) -> bool:
    """As `gaia_grpc.node.peer` decides it."""
    return bool(peer.node.leader_id) and not peer.node.is_left_behind


class Liveness:
    """Checks the progress of one simulation."""

    def __init__(self, world: Simulation) -> None:
        self._world = world

    def run(self) -> None:
        """Raises `ViolationError` if there is no progress in time."""
        world = self._world
        self._quiet()
        copied = world.victim()
        older = copied.disk.copy()
        majority = self._majority()
        self._break(majority)
        # A leader notices that its disk hangs only by a write.
        self._progress(majority + [peer for peer in world.running() if peer.stalled_until])
        self._no_silent_stall(majority)
        world.network.heal()
        for peer in world.peers.values():
            peer.stalled_until = 0
            if peer.identity not in world.disks.lost and not peer.is_up:
                world.restart(peer)
        world.paused_until.clear()
        self._converge()
        self._roll_back(copied, older)
        if world.chance(0.6):
            self._roll_back_and_lose_the_leader()
        if world.drawn.one_link_down:
            self._one_link_down()
            self._converge()

    def _quiet(self) -> None:
        world = self._world
        world.options = world.drawn.quiet()
        world.network.faults = NetworkFaults()
        world.network.heal()
        world.paused_until.clear()
        world.full_until.clear()
        world.clients.stopping = True
        for peer in world.peers.values():
            peer.disk.set_full(False)
            peer.stalled_until = 0
            if peer.is_up and peer.disk.failing:
                world.crash(peer)

    def _majority(self) -> list[SimPeer]:
        """Returns random machines: a majority of every configuration that may be in force."""
        world = self._world
        alive = world.checker.alive()
        good = [peer for peer in world.peers.values() if peer.identity not in world.disks.lost]
        world.random.shuffle(good)
        chosen: list[SimPeer] = []
        for peer in good:
            wanting = [
                members
                for members in alive
                if sum(each.identity in members.voters for each in chosen)
                <= len(members.voters) // 2
            ]
            if any(peer.identity in members.voters for members in wanting):
                chosen.append(peer)
        return chosen

    def _break(self, majority: list[SimPeer]) -> None:
        """Breaks the other peers: down, frozen, cut off one way or both, or with a hanging disk."""
        world = self._world
        for peer in world.peers.values():
            if peer in majority:
                if not peer.is_up:
                    world.restart(peer)
                continue
            kind = world.random.choice(("down", "isolated", "deaf", "mute", "frozen", "slow"))
            world.counts[f"left_{kind}"] += 1
            if kind == "down" and peer.is_up:
                world.crash(peer)
            elif kind == "isolated":
                world.network.isolate(peer.node_id, world.peers)
            elif kind == "frozen":
                world.paused_until[peer.node_id] = FOR_EVER
            elif kind == "slow":
                peer.stalled_until = FOR_EVER
            elif kind == "mute":
                for name in world.peers:
                    world.network.cut(peer.node_id, name)
            else:
                for name in world.peers:
                    world.network.cut(name, peer.node_id)

    def _until(self, turns: int, done: Callable[[], bool], what: str) -> int:
        world = self._world
        for turn in range(turns):
            if done():
                return turn
            world.clients.run()
            world.turn()
        states = [
            f"{p.identity} {p.node.role} t{p.node.term} c{p.node.commit_index} l{p.node.last_index}"
            for p in world.peers.values()
            if p.is_up
        ]
        require(False, f"{what} within {turns} turns after healing: {states}")
        return turns

    def _backlog(self) -> int:
        """Returns enough turns for all waiting entries, at the slowest rate of two turns each."""
        return 4 * max(p.node.last_index for p in self._world.peers.values() if p.is_up)

    def _leader(self, among: list[SimPeer]) -> SimPeer | None:
        ready = [peer for peer in among if peer.is_up and peer.node.is_ready_leader]
        return max(ready, key=lambda peer: peer.node.term, default=None)

    def _progress(self, majority: list[SimPeer]) -> None:
        world = self._world
        turns = self._until(
            10 * TIMEOUT_TURNS, lambda: any(peer.is_leader for peer in majority), "no leader"
        )
        world.counts["turns_to_a_leader"] += turns
        budget = 10 * TIMEOUT_TURNS + self._backlog()
        self._until(budget, lambda: self._leader(majority) is not None, "no ready leader")
        self._until(budget, lambda: world.clients.pending == 0, "requests without an answer")

    def _no_silent_stall(self, majority: list[SimPeer]) -> None:
        """Clients go on writing. Each peer gets their entries, or says that it can't."""
        world = self._world
        budget = 10 * TIMEOUT_TURNS + self._backlog()
        target = len(world.checker.committed) + 2 * world.options.max_inflight + 2
        world.clients.stopping = False
        self._until(2 * budget, lambda: len(world.checker.committed) >= target, "no new writes")
        world.clients.stopping = True
        self._until(budget, lambda: world.clients.pending == 0, "new requests without an answer")

        def none_is_silent() -> bool:
            return all(
                peer.node.commit_index >= target or not looks_healthy(peer)
                for peer in world.running()
                if peer not in majority
            )

        # After false alarms a peer waits longer before it gives up its leader.
        self._until(MOST * TIMEOUT_TURNS + STALE_TURNS, none_is_silent, "a silent stall")
        self._until(
            budget,
            lambda: all(p.machine.index >= target or not looks_healthy(p) for p in majority),
            "a healthy peer without the entries",
        )

    def _roll_back(self, peer: SimPeer, disk: MemoryLog) -> None:
        """Gives a follower an older copy of its disk, once all others have its entries."""
        world = self._world
        if peer.identity in world.disks.lost or not peer.is_up or peer.is_leader:
            return
        leader = self._leader(list(world.peers.values()))
        if leader is None or peer.identity not in leader.members.voters:
            return
        self._until(
            10 * TIMEOUT_TURNS,
            lambda: leader.node.match_index(peer.node_id) == leader.node.last_index,
            "no confirmation",
        )
        world.crash(peer)
        peer.disk, peer.store = disk, disk.snapshots
        world.checker.on_rolled_back(peer)
        world.restart(peer)
        world.counts["rolled_back"] += 1
        self._converge()

    def _roll_back_and_lose_the_leader(self) -> None:
        """Only the leader and one follower have the last entries, and that follower loses them.

        Without the leader, it must not elect the third peer. Without the third, it must elect the
        former leader, or nobody ever could.
        """
        world, leader = self._world, self._leader(list(self._world.peers.values()))
        if leader is None or len(leader.members.voters) != 3 or leader.members.learners:
            return
        voters = [each for each in world.peers.values() if each.identity in leader.members.voters]
        if len(voters) != 3 or any(each.identity in world.disks.lost for each in voters):
            return
        follower, third = [each for each in voters if each is not leader]
        older = follower.disk.copy()
        world.network.isolate(third.node_id, world.peers)
        last = [propose_noop(leader, world.now) for _ in range(4 * world.options.max_entries)][-1]
        budget = 10 * TIMEOUT_TURNS + self._backlog()
        self._until(budget, lambda: leader.node.commit_index >= last.index, "no commit")
        world.crash(follower)
        follower.disk, follower.store = older, older.snapshots
        world.checker.on_rolled_back(follower)
        world.restart(follower)
        node = follower.node
        self._until(budget, lambda: bool(node.lost) or node.last_index >= last.index, "no notice")
        world.crash(leader)
        world.network.heal()
        for _ in range((ABSTAIN_TIMEOUTS + 3) * TIMEOUT_TURNS):
            world.turn()
        world.counts["rolled_back_without_a_leader"] += node.lost is not None
        world.crash(third)
        world.restart(leader)
        self._until(budget, lambda: self._leader([leader, follower]) is not None, "no leader")
        world.restart(third)
        self._converge()

    def _converge(self) -> None:
        """Checks that every working member applies a new command, and so all before it."""
        world = self._world
        asked: EntryId | None = None

        def equal() -> bool:
            nonlocal asked
            leader = self._leader(list(world.peers.values()))
            if leader is None:
                return False
            if asked is None or asked.term != leader.node.term:
                try:
                    asked = propose_noop(leader, world.now)
                except NotLeaderError:
                    world.counts["handing_over_after_heal"] += 1
                return False
            members = leader.members
            return all(
                peer.machine.index == leader.node.last_index >= asked.index
                for peer in world.peers.values()
                if peer.identity in (*members.voters, *members.learners) and peer.is_up
            )

        turns = self._until(20 * TIMEOUT_TURNS + self._backlog(), equal, "not equal")
        world.counts["turns_to_equal_states"] += turns
        leader = self._leader(list(world.peers.values()))
        require(leader is not None, "the leader is gone")
        for each in (*leader.members.voters, *leader.members.learners) if leader else ():
            peer = next(p for p in world.peers.values() if p.node_id == name_of(each))
            if peer.identity == each and each not in world.disks.lost:
                require(peer.is_up, f"{each} did not start")
                world.oracle.check_state(each, peer.machine)

    def _one_link_down(self) -> None:
        """Checks that with one cut link a leader stays and commits."""
        world = self._world
        leader = self._leader(list(world.peers.values()))
        assert leader is not None
        voters = [p for p in world.peers.values() if p.identity in leader.members.voters]
        if len(voters) < 3 or any(each in world.disks.lost for each in leader.members.voters):
            return
        one, other = world.random.sample([peer.node_id for peer in voters], 2)
        world.network.cut(one, other)
        world.network.cut(other, one)
        for _ in range(3 * TIMEOUT_TURNS):
            world.turn()
        before, committed = world.counts["elections"], len(world.checker.committed)
        for _ in range(3 * TIMEOUT_TURNS):
            leader = self._leader(voters)
            if leader is not None:
                try:
                    propose_noop(leader, world.now)
                except NotLeaderError:
                    world.counts["handing_over_after_heal"] += 1
            world.turn()
        require(len(world.checker.committed) > committed, f"no progress with {one}-{other} cut")
        require(world.counts["elections"] <= before + 1, f"no stable leader with {one}-{other} cut")
        world.network.heal()
