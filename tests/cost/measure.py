"""Starts three peers and the SDK under the scheduler, and takes the samples of each load.

The processes take turns on a virtual clock, so runs agree to about 0.3 %, also on a busy machine.
The counts omit the kernel and rare work, such as snapshots and eviction.
"""

import json
import re
import sys
import tempfile
import time
from collections.abc import Iterable, Sequence
from pathlib import Path

from gaia_grpc.errors import StartupError
from gaia_grpc.testing.cluster import Cluster
from gaia_grpc.testing.guard import GUARD
from gaia_grpc.testing.process import ServerProcess
from tests.cost.counts import Counts, Profile
from tests.cost.loads import LOADS, SAMPLES
from tests.cost.meters import Instructions
from tests.cost.scheduler import MeasurementError, Scheduler

ROOT = Path(__file__).resolve().parents[2]
PROGRAM = ("-P", "-m", "tests.cost.child")
DAY_S = 86_400
IGNORED_VARIABLES = ("COV", "GAIA_", "OTEL_", "PYTHON")
"""They could turn on a tracer, a debug mode or another transport."""


def _known_leader(peer: ServerProcess) -> str | None:
    leaders: list[str] = re.findall(r'\bleader"?[=:] ?"?(n\d)', peer.log())
    return leaders[-1] if leaders else None


class _ScheduledCluster(Cluster):
    def __init__(
        self,
        scheduler: Scheduler,
        names: Sequence[str],
        options: str,
        prefix: tuple[str, ...],
        *,
        secure: bool,
    ) -> None:
        super().__init__(3, program=PROGRAM, secure=secure)
        self._scheduler, self._names, self._prefix = scheduler, names, prefix
        self._environment = {
            name: value
            for name, value in self._environment.items()
            if not name.startswith(IGNORED_VARIABLES)
        } | {"COST_OPTIONS": options, "PYTHONHASHSEED": "0", "PYTHONPATH": str(ROOT)}

    def _prepare(self) -> None:
        super()._prepare()
        assert self._root is not None
        self.sdk = ServerProcess("sdk", self._root, (0, 0))
        for process in (self.sdk, *self._peers.values()):
            process.prefix = self._prefix
        credentials = str(self._authority.credentials) if self._authority else ""
        arguments = [",".join(self.addresses), credentials, *self._names]
        self.sdk.run([sys.executable, *PROGRAM, *arguments], self._environment)

    def wait_ready(self, timeout: float = 0) -> str:
        """Reads the logs, because a call from this process would arrive at a random moment."""
        peers = self._peers.values()
        try:
            self._scheduler.attach([self.sdk, *peers])
            self._scheduler.run_until(lambda: all(map(_known_leader, peers)))
        except MeasurementError as error:
            if any("in use" in peer.log() for peer in peers):
                raise StartupError(str(error)) from None  # `start` retries with other ports
            raise
        return self.processes()[1].node_id

    def processes(self) -> list[ServerProcess]:
        """Returns the SDK, the leader and the followers."""
        leader = _known_leader(self.peer("n1"))
        return [self.sdk, *sorted(self._peers.values(), key=lambda peer: peer.node_id != leader)]

    def _remove(self) -> None:
        self.sdk.kill()
        super()._remove()

    def stop(self) -> None:
        """Kills the processes, which handle no signal outside their turns."""
        self._remove()


def _median(samples: Iterable[Profile], operations: int) -> Profile:
    """Leaves out rare work, such as a heartbeat, that a small change can move into a sample."""
    ordered = sorted(samples, key=lambda sample: sum(sample.values()))
    return {name: count / operations for name, count in ordered[len(ordered) // 2].items()}


def _sample(scheduler: Scheduler, processes: Sequence[ServerProcess]) -> list[Profile]:
    for process in processes:
        scheduler.request(process, "start")
    scheduler.run_to_checkpoint(processes[0])
    return [scheduler.request(process, "stop") for process in processes]


def _count(scheduler: Scheduler, cluster: _ScheduledCluster, operations: int) -> dict[str, Profile]:
    scheduler.run_to_checkpoint(cluster.sdk)  # the warm-up
    samples = [_sample(scheduler, cluster.processes()) for _ in range(SAMPLES)]
    sdk, leader, first, second = zip(*samples, strict=True)
    return {
        "SDK": _median(sdk, operations),
        "leader": _median(leader, operations),
        "follower": _median(first + second, operations),
    }


def measure(
    names: Sequence[str], checkout: Path = ROOT, *, instructions: bool = False, secure: bool = False
) -> Counts:
    """Returns the cost of one operation of each load, with the product's code in `checkout`."""
    with tempfile.TemporaryDirectory(prefix="gaia-cost-") as folder, Scheduler() as scheduler:
        GUARD.watch(Path(folder))
        options = {
            "address": scheduler.address,
            "checkout": str(checkout.resolve()),
            # grpcio compares deadlines with the real clock, so the virtual one is far ahead.
            "epoch_s": (int(time.time()) // DAY_S + 2) * DAY_S,
            "folder": folder,
            "instructions": instructions,
        }
        prefix = Instructions.prepare(Path(folder)) if instructions else ()
        with _ScheduledCluster(
            scheduler, names, json.dumps(options), prefix, secure=secure
        ) as cluster:
            counts = {name: _count(scheduler, cluster, LOADS[name].operations) for name in names}
            scheduler.run_to_checkpoint(cluster.sdk)  # the last load checks its results
            return counts
