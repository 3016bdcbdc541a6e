"""Records a peer whose log time has skipped: skips.tar.xz, with peers/n1 and answers.json.

Two skips are on probation, one in its snapshot and one in its log. Only that keeps its written
answers. The log also has a long outage that was confirmed, and a wrong skip that was taken back.
"""

from typing import Any

from gaia_grpc.testing import Cluster
from tests.compat.calls import Peer
from tests.compat.interface import fields_of
from tests.compat.releases import shifted_clock
from tests.compat.workload_sets import Sets
from tests.support.patience import PATIENCE_S

DAY_MS = 86_400_000
FIRST_DAY = -180
LAST_SKIP_DAYS = 10


def clock_of(cluster: Cluster) -> dict[str, Any]:
    with Peer(cluster.address("n1")) as peer:
        peer.ask("ClusterService/GetSettings", {})  # a read waits until the clocks are compared
        return peer.ask("ClusterService/GetStatus", {})["clock"]


def skip_around(cluster: Cluster) -> dict[str, Any]:
    """Takes a peer from `FIRST_DAY` to today; returns its skips, and what `gaia clock` printed."""
    outputs = {}

    def restart_on(day: int) -> None:
        cluster.set_environment("n1", shifted_clock(day * DAY_MS))
        cluster.restart("n1", timeout=PATIENCE_S)

    def run(command: str, when: str) -> None:
        cluster.wait_until(lambda: clock_of(cluster)[when], f"the clock has {when}", PATIENCE_S)
        outputs[command] = fields_of(command, cluster.addresses)

    with Peer(cluster.address("n1")) as peer:
        peer.set({"answer.retention": "7d", "lesson.silence": "4h"})
        Sets(peer, 1).run()
    restart_on(FIRST_DAY + 20)
    run("clock list", when="held_skips")
    with Peer(cluster.address("n1")) as peer:
        peer.ask("ClusterService/TakeSnapshot", {})
    restart_on(-LAST_SKIP_DAYS)
    run("clock confirm --yes", when="behind_ms")
    restart_on(30)
    with Peer(cluster.address("n1")) as peer:
        Sets(peer, 2).run()
    restart_on(-LAST_SKIP_DAYS)
    run("clock take-back --yes", when="ahead_ms")
    restart_on(0)
    run("clock list", when="held_skips")
    clock = clock_of(cluster)
    for skip in clock["held_skips"]:
        del skip["left_ms"]  # it falls while the peer runs
    return {"clock": clock, "outputs": outputs}
