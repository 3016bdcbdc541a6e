"""Adds the peers' logs and stacks to the report of a failed test, and keeps its clusters."""

import asyncio
import gc
import shlex
import shutil
from dataclasses import dataclass
from pathlib import Path

from gaia_grpc.common.stacks import describe_tasks
from gaia_grpc.errors import StartupError
from gaia_grpc.testing.cluster import LIVE, Cluster
from gaia_grpc.testing.guard import GUARD
from gaia_grpc.testing.injured import InjuredCluster
from gaia_grpc.testing.process import ServerProcess

KEEP_OPTION = "--gaia-keep-cluster"
LOGS, STACKS, KEPT = "gaia peers", "gaia stacks", "gaia kept cluster"
OWN_TASKS = "gaia asyncio tasks of the test"
"""Titles of the sections of a report."""

Section = tuple[str, str]


@dataclass(frozen=True)
class _Detached:
    """The files and running processes that a cluster has given up. The guard still watches them."""

    root: Path
    processes: list[ServerProcess]
    instructions: str


class Failures:
    """Collects what the clusters of the running test show about its failure."""

    def __init__(self) -> None:
        self.keeps_clusters = False
        self._sections: list[Section] = []
        self._detached: list[_Detached] = []
        self._kept: list[_Detached] = []
        """Holds their `Popen` objects, which would warn when they are collected."""

    def examine(self, cluster: Cluster, error: BaseException | None = None) -> None:
        """Records a cluster's logs and stacks. `error` is about to stop it."""
        if cluster not in LIVE:
            return
        if not isinstance(error, StartupError):  # its text has the logs
            self._sections.append((LOGS, cluster.logs()))
        if stacks := cluster.stacks():
            self._sections.append((STACKS, stacks))
        if self.keeps_clusters:
            self._detached.append(_detach(cluster))

    def conclude(self, *, has_failed: bool) -> list[Section]:
        """Ends one phase of a test; returns the sections for its report.

        A test that passes has caught the errors of its clusters, so nothing is reported or kept.
        """
        if has_failed:
            for cluster in list(LIVE):
                self.examine(cluster)
        sections, self._sections = self._sections, []
        detached, self._detached = self._detached, []
        for each in detached:
            if has_failed:
                for process in each.processes:
                    GUARD.forget(process.pid)
                self._kept.append(each)
                sections.append((KEPT, each.instructions))
            else:
                for process in each.processes:
                    process.kill()
                shutil.rmtree(each.root, ignore_errors=True)
            GUARD.forget(each.root)
        return sections if has_failed else []


def describe_own_tasks() -> list[Section]:
    """Returns where this process's asyncio tasks wait. A timeout's traceback ends in the loop."""
    # `asyncio.all_tasks` needs the test's loop, which has stopped, and which any plugin may own.
    # `isinstance` would evaluate lazy proxies.
    tasks = [each for each in gc.get_objects() if issubclass(type(each), asyncio.Task)]
    waiting = [each for each in tasks if not each.done() and not each.get_loop().is_closed()]
    return [(OWN_TASKS, describe_tasks(waiting))] if waiting else []


def _detach(cluster: Cluster) -> _Detached:
    options = f"--cluster {','.join(cluster.addresses)}"
    if cluster.credentials:
        options += f" --credentials {shlex.quote(cluster.credentials)}"
    root, all_processes = cluster._give_up()
    processes = [process for process in all_processes if process.running]
    lines = [f"The cluster of the failed test is kept. Its logs and data are in {root}"]
    for process in processes:
        paused = ", paused (resume it with kill -CONT)" if process.paused else ""
        lines.append(f"  {process.node_id}: pid {process.pid}, {process.address}{paused}")
    if isinstance(cluster, InjuredCluster):
        lines.append("The proxies between its peers end with pytest. To keep them, use --pdb.")
    end = f"rm -r {shlex.quote(str(root))}"
    if processes:
        lines.append(f"Inspect it: gaia status {options}")
        lines.append("Print a peer's stacks into its log: kill -URG PID")
        end = f"kill -KILL {' '.join(str(process.pid) for process in processes)}; {end}"
    return _Detached(root, processes, "\n".join([*lines, f"End it: {end}"]))
