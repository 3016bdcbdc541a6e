"""The faults of a run. Each one injects, heals, and returns evidence that it had an effect.

If a fault had no effect (no byte held up, no call delayed, a wrong exit code), the run is void: it
proves nothing.
"""

import random
import shutil
import time
from collections.abc import Callable
from contextlib import ExitStack
from dataclasses import dataclass, field
from pathlib import Path

from gaia_grpc.testing.injured import CLIENTS, InjuredCluster
from gaia_grpc.testing.network import Traffic
from tests.support.patience import PATIENCE_S
from tests.support.starving import busy_lesson, less_cpu

LOSS_TIMEOUT_S = 2.0
STARVED_FOR_S = 3.0


@dataclass(slots=True)
class Stage:
    """The cluster and the tools that faults use."""

    cluster: InjuredCluster
    draw: random.Random
    directory: Path
    keep_log: Callable[[str], None]
    """Called with a stopped peer before it starts again, so that its log can be read."""
    unhealthy: set[str] = field(default_factory=set)
    """Peers that are not working now; the word `quorum` if there is no working majority."""

    def leader_and_follower(self) -> tuple[str, str]:
        """Returns the leader and one of the others."""
        leader = self.leader()
        others = [node_id for node_id in self.cluster.node_ids if node_id != leader]
        return leader, self.draw.choice(others)

    def leader(self) -> str:
        """Returns the leader; any peer if none answers."""
        try:
            return self.cluster.leader(5)
        except TimeoutError:
            return self.draw.choice(self.cluster.node_ids)

    def pick(self, leader_chance: float = 0.5) -> str:
        """Returns a random peer, rather often the leader."""
        if self.draw.random() < leader_chance:
            return self.leader()
        return self.draw.choice(self.cluster.node_ids)


class Fault:
    """One fault, used once. The methods run in a thread and may block."""

    kind = ""
    background = False
    """Whether it may go on beside other faults."""
    hold_s = (1.0, 3.0)

    def __init__(self, stage: Stage) -> None:
        self.stage = stage
        self.cluster = stage.cluster
        self.target = ""

    def inject(self) -> None:
        raise TypeError("a fault does damage")

    def heal(self) -> None:
        """Ends the fault and waits until the affected peers serve again."""

    def evidence(self) -> str:
        """Returns the evidence that the fault had an effect; empty if there is none."""
        raise TypeError("a fault leaves a trace")

    def start_again(self, *node_ids: str) -> None:
        """Starts stopped peers; their logs are read first."""
        for node_id in node_ids:
            self.stage.keep_log(node_id)
            self.cluster.respawn(node_id)
        self.cluster.wait_ready(PATIENCE_S)
        self.stage.unhealthy.clear()


# --- processes -----------------------------------------------------------------------------------


class Kill(Fault):
    """Kills some peers at once with SIGKILL."""

    kind = "kill"
    hold_s = (0.2, 2.5)

    def victims(self) -> list[str]:
        """Returns the peers to kill."""
        return [self.stage.pick()]

    def inject(self) -> None:
        targets = self.victims()
        self.target = "+".join(targets)
        if 2 * len(targets) > len(self.cluster.node_ids):
            self.stage.unhealthy.add("quorum")
        self.stage.unhealthy.update(targets)
        self.cluster.kill(*targets)
        self.codes = {target: self.cluster.peer(target).exit_code for target in targets}

    def heal(self) -> None:
        self.start_again(*self.target.split("+"))

    def evidence(self) -> str:
        return f"exit codes {self.codes}" if set(self.codes.values()) == {-9} else ""


class KillMajority(Kill):
    """Kills two of three peers at once."""

    kind = "kill majority"
    hold_s = (0.2, 1.0)

    def victims(self) -> list[str]:
        nodes = list(self.cluster.node_ids)
        self.stage.draw.shuffle(nodes)
        return nodes[: len(nodes) // 2 + 1]


class KillAll(Kill):
    """Kills all peers, as a power failure does."""

    kind = "kill all"
    hold_s = (0.1, 0.5)

    def victims(self) -> list[str]:
        return list(self.cluster.node_ids)


class Terminate(Fault):
    """Stops a peer with SIGTERM, as a rolling restart does."""

    kind = "terminate"
    hold_s = (0.1, 1.0)

    def inject(self) -> None:
        self.target = self.stage.pick(0.7)
        self.stage.unhealthy.add(self.target)
        self.code = self.cluster.terminate(self.target, PATIENCE_S)

    def heal(self) -> None:
        self.start_again(self.target)

    def evidence(self) -> str:
        return "exit code 0" if self.code == 0 else ""


class Replace(Fault):
    """Loses a machine with its disk; a new one joins under its name, then the others restart."""

    kind = "replaced machine"
    hold_s = (0.1, 0.5)

    def inject(self) -> None:
        with_own_disk = [n for n in self.cluster.node_ids if n not in self.cluster.disks]
        self.target = self.stage.draw.choice(with_own_disk)
        self.stage.unhealthy.add(self.target)
        before = self.cluster.status(self.target).peer_uuid
        self.cluster.kill(self.target)
        self.stage.keep_log(self.target)
        self.cluster.replace(self.target, PATIENCE_S)
        self.replaced = self.cluster.status(self.target).peer_uuid != before

    def heal(self) -> None:
        # The others reach it at the address that it was added with. Only after their next start
        # they use their own proxies to it; without those no later cut would affect it.
        for node_id in self.cluster.node_ids:
            if node_id != self.target:
                self.cluster.terminate(node_id, PATIENCE_S)
                self.start_again(node_id)

    def evidence(self) -> str:
        return "voter with a new peer_uuid" if self.replaced else ""


class RollBack(Fault):
    """Gives a follower an older copy of its directory, as a rolled-back virtual machine has."""

    kind = "rolled back"
    hold_s = (0.1, 0.5)

    def inject(self) -> None:
        cluster, spared = self.cluster, (self.stage.leader(), *self.cluster.disks)
        self.target = self.stage.draw.choice([n for n in cluster.node_ids if n not in spared])
        folder = cluster.peer(self.target).data_dir
        self.stage.unhealthy.add(self.target)
        cluster.kill(self.target)
        older = shutil.copytree(folder, folder.with_name("older"))
        self.start_again(self.target)
        self.term = cluster.status(self.target).term
        self.warnings = cluster.log(self.target).count("went_back_in_time")
        self._go_on()
        self.stage.unhealthy.add(self.target)
        cluster.kill(self.target)
        self._go_on()  # what only it and a leader had could be lost: nothing promises otherwise
        self.stage.keep_log(self.target)
        shutil.rmtree(folder)
        older.rename(folder)
        cluster.respawn(self.target)

    def _go_on(self) -> None:
        """Waits until all running peers have applied some new entries."""
        statuses = self.cluster.statuses
        index = max(each.last_log_index for each in statuses().values()) + 5
        self.cluster.wait_until(
            lambda: all(each.applied_index >= index for each in statuses().values()),
            "new entries",
            PATIENCE_S,
        )

    def heal(self) -> None:
        self.start_again()
        self._go_on()

    def evidence(self) -> str:
        if self.cluster.log(self.target).count("went_back_in_time") > self.warnings:
            return "it logged went_back_in_time"
        return "a new term hid it" if self.cluster.status(self.target).term > self.term else ""


class Pause(Fault):
    """Pauses a peer with SIGSTOP, then SIGCONT: connections stay open, and time passes."""

    kind = "pause"
    hold_s = (0.5, 4.0)

    def inject(self) -> None:
        self.target = self.stage.pick(0.7)
        self.stage.unhealthy.add(self.target)
        self.cluster.pause(self.target)
        pid = self.cluster.peer(self.target).pid
        self.state = ""
        deadline = time.monotonic() + PATIENCE_S
        while self.state != "T" and time.monotonic() < deadline:
            time.sleep(0.01)
            self.state = Path(f"/proc/{pid}/stat").read_text(encoding="utf-8").split()[2]

    def heal(self) -> None:
        self.cluster.resume(self.target)
        self.cluster.wait_ready(PATIENCE_S)
        self.stage.unhealthy.clear()

    def evidence(self) -> str:
        return "process state T" if self.state == "T" else ""


class Starve(Fault):
    """Leaves a peer a twentieth of a core during a lesson, so that it applies the log too late."""

    kind = "starved"

    def inject(self) -> None:
        self.target = self.stage.pick()
        other = next(each for each in self.cluster.node_ids if each != self.target)
        self.stack = ExitStack()
        self.stack.enter_context(busy_lesson(self.cluster.address(other)))
        self.stops = self.stack.enter_context(less_cpu(self.cluster.peer(self.target).pid, 0.05))
        time.sleep(STARVED_FOR_S)

    def heal(self) -> None:
        self.stack.close()
        self.cluster.wait_ready(PATIENCE_S)

    def evidence(self) -> str:
        return f"stopped {len(self.stops)} times" if self.stops else ""


# --- network -------------------------------------------------------------------------------------


class Cut(Fault):
    """Stops the messages from some peers to others."""

    kind = "cut"
    hold_s = (1.0, 5.0)

    def ways(self) -> list[tuple[str, str]]:
        """Returns (source, target) pairs."""
        raise TypeError("a cut says what it cuts")

    def inject(self) -> None:
        self.cut_ways = self.ways()
        self.before = [self.cluster.network.traffic(*way) for way in self.cut_ways]
        for way in self.cut_ways:
            self.cluster.network.cut(*way)

    def heal(self) -> None:
        after = [self.cluster.network.traffic(*way) for way in self.cut_ways]
        self.held_bytes = sum(
            now.held_bytes - then.held_bytes for now, then in zip(after, self.before, strict=True)
        )
        self.attempts = sum(
            now.connections - then.connections for now, then in zip(after, self.before, strict=True)
        )
        if self.stage.draw.random() < 0.3:  # loses all held-up bytes; later connections are new
            for way in self.cut_ways:
                self.cluster.network.reset(*way)
        for way in self.cut_ways:
            self.cluster.network.heal(*way)
        self.cluster.wait_ready(PATIENCE_S)
        self.stage.unhealthy.clear()

    def evidence(self) -> str:
        return f"{self.held_bytes} bytes held up" if self.held_bytes else ""


class Isolate(Cut):
    """Cuts one peer off from all others, both ways."""

    kind = "isolate"

    def ways(self) -> list[tuple[str, str]]:
        self.target = self.stage.pick(0.6)
        self.stage.unhealthy.add(self.target)
        others = [node_id for node_id in self.cluster.node_ids if node_id != self.target]
        return [(self.target, other) for other in others] + [
            (other, self.target) for other in others
        ]


class Mute(Cut):
    """Lets one peer receive but not send."""

    kind = "one-way out"

    def ways(self) -> list[tuple[str, str]]:
        self.target = self.stage.pick(0.6)
        self.stage.unhealthy.add(self.target)
        return [(self.target, other) for other in self.cluster.node_ids if other != self.target]


class Deafen(Cut):
    """Lets one peer send but not receive."""

    kind = "one-way in"

    def ways(self) -> list[tuple[str, str]]:
        self.target = self.stage.pick(0.6)
        self.stage.unhealthy.add(self.target)
        return [(other, self.target) for other in self.cluster.node_ids if other != self.target]


class CutPair(Cut):
    """Cuts the link between the leader and a follower; the third peer reaches both."""

    kind = "cut pair"

    def ways(self) -> list[tuple[str, str]]:
        # Followers send nothing to each other: without the leader nothing would be held up.
        first, second = self.stage.leader_and_follower()
        self.target = f"{first}|{second}"
        return [(first, second), (second, first)]


class OneWay(Cut):
    """Cuts one direction between the leader and a follower."""

    kind = "one-way pair"

    def ways(self) -> list[tuple[str, str]]:
        first, second = self.stage.draw.sample(self.stage.leader_and_follower(), 2)
        self.target = f"{first}>{second}"
        return [(first, second)]


class Delay(Fault):
    """Delays everything between peers."""

    kind = "delay"
    background = True
    hold_s = (3.0, 8.0)

    def inject(self) -> None:
        self.seconds = self.stage.draw.uniform(0.005, 0.06)
        self.target = f"{self.seconds * 1000:.0f} ms"
        self.before = self._passed()
        for source in self.cluster.node_ids:
            for target in self.cluster.node_ids:
                if source != target:
                    self.cluster.network.delay(source, target, self.seconds)

    def heal(self) -> None:
        self.delayed_bytes = self._passed() - self.before
        for source in self.cluster.node_ids:
            for target in self.cluster.node_ids:
                if source != target:
                    self.cluster.network.delay(source, target, 0.0)

    def _passed(self) -> int:
        return sum(
            self.cluster.network.traffic(source, target).passed_bytes
            for source in self.cluster.node_ids
            for target in self.cluster.node_ids
            if source != target
        )

    def evidence(self) -> str:
        return f"{self.delayed_bytes} bytes delayed" if self.delayed_bytes else ""


class LostReplies(Fault):
    """Lets clients' calls succeed, but loses the replies."""

    kind = "lost replies"
    background = True
    hold_s = (0.5, 2.0)

    def inject(self) -> None:
        answering = self.cluster.answering or self.cluster.node_ids
        self.target = self.stage.draw.choice(answering)
        self.before = self._traffic()
        self.cluster.lose_replies(self.target)

    def heal(self) -> None:
        deadline = time.monotonic() + LOSS_TIMEOUT_S
        while not self._lost() and time.monotonic() < deadline:
            time.sleep(0.05)
        self.lost_bytes = self._lost()
        self.cluster.heal_clients(self.target)
        if not self.lost_bytes:  # that peer was down: try another one
            self.inject()
            time.sleep(LOSS_TIMEOUT_S)
            self.lost_bytes = self._lost()
            self.cluster.heal_clients(self.target)

    def _lost(self) -> int:
        return self._traffic().discarded_bytes - self.before.discarded_bytes

    def _traffic(self) -> Traffic:
        return self.cluster.network.traffic(self.target, CLIENTS)

    def evidence(self) -> str:
        return f"{self.lost_bytes} bytes of replies lost" if self.lost_bytes else ""


PROCESS_FAULTS: tuple[type[Fault], ...] = (
    Kill, KillMajority, KillAll, Terminate, Pause, Replace, RollBack,
)  # fmt: skip
NETWORK_FAULTS: tuple[type[Fault], ...] = (Isolate, Mute, Deafen, CutPair, OneWay)
BACKGROUND_FAULTS: tuple[type[Fault], ...] = (Delay, LostReplies)
