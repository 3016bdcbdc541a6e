"""The faults of a cell whose log is on NATS JetStream. The cluster is an `InjuredCell`."""

import shutil
import signal
import time

from tests.chaos.faults import Cut, Fault, Kill, KillAll, Pause, Terminate
from tests.support.nats_cell import ask_nats
from tests.support.patience import PATIENCE_S

ELECTION_S = (10.0, 12.0)
"""Long enough for the other servers to go on alone."""
CATCH_UP_S = 300.0
"""nats-server 2.15.1 can take over two minutes for a former leader that was cut off."""


def wait_for_servers(cell) -> None:
    """Waits until entries come again and each server has them, so that faults don't add up."""
    before = max(status.applied_index for status in cell.statuses().values())
    cell.wait_until(
        lambda: all(status.applied_index > before + 5 for status in cell.statuses().values()),
        "entries come again",
        PATIENCE_S,
    )

    def all_current() -> bool:
        info = ask_nats(cell.nats, lambda jetstream: jetstream.stream_info("gaia-log-test-1"))
        return all(each.current for each in info.cluster.replicas)

    cell.wait_until(all_current, "all servers have the stream", CATCH_UP_S)


class KillServer(Fault):
    """Kills the server that leads the stream."""

    kind = "kill server"
    hold_s = (0.1, 0.5)
    number = signal.SIGKILL

    def inject(self) -> None:
        self.target = self.cluster.leading_server()
        self.server = self.cluster.nats.servers[self.target]
        self.stop()
        began_s = time.monotonic()
        # More entries than can be under way: the other servers go on without it.
        index = self.cluster.status("n1").applied_index + 20
        self.cluster.wait_until(
            lambda: self.cluster.status("n1").applied_index > index, "a failover", PATIENCE_S
        )
        self.took_s = time.monotonic() - began_s

    def stop(self) -> None:
        self.server.send(self.number)

    def heal(self) -> None:
        self.successor = self.cluster.leading_server()
        if self.server.paused:
            self.server.send(signal.SIGCONT)
        else:
            self.server.wait(PATIENCE_S)
        self.cluster.nats.start()
        wait_for_servers(self.cluster)

    def evidence(self) -> str:
        moved = self.successor != self.target
        return f"{self.successor} leads after {self.took_s:.1f} s" if moved else ""


class StopServer(KillServer):
    """Stops it in order, as a rolling restart does."""

    kind = "stop server"
    number = signal.SIGTERM


class PauseServer(KillServer):
    kind = "pause server"
    number = signal.SIGSTOP


class PowerCut(KillServer):
    """The server comes back with its directory of some seconds before."""

    kind = "power cut"

    def stop(self) -> None:
        copy = self.server.data_dir.with_suffix(".before")
        self.server.send(signal.SIGSTOP)
        time.sleep(0.1)
        shutil.copytree(self.server.data_dir, copy)
        self.server.send(signal.SIGCONT)
        time.sleep(2.0)
        self.server.kill()
        shutil.rmtree(self.server.data_dir)
        copy.rename(self.server.data_dir)


class DamagedBlock(KillServer):
    """The server comes back with wrong bytes in a file of the log."""

    kind = "damaged block"

    def stop(self) -> None:
        self.server.kill()
        blocks = self.server.data_dir.glob("**/gaia-log-*/msgs/*.blk")
        block = max(blocks, key=lambda path: path.stat().st_size)
        data = bytearray(block.read_bytes())
        for _ in range(8):
            data[self.stage.draw.randrange(len(data) // 2, len(data))] ^= 0xFF
        block.write_bytes(data)


class KillServers(Fault):
    """Kills all servers."""

    kind = "kill servers"
    hold_s = (3.0, 3.0)

    def inject(self) -> None:
        servers = self.cluster.nats.servers
        self.target = "+".join(servers)
        for server in servers.values():
            server.send(signal.SIGKILL)
        self.codes = [server.wait(PATIENCE_S) for server in servers.values()]

    def heal(self) -> None:
        self.cluster.nats.start()
        wait_for_servers(self.cluster)

    def evidence(self) -> str:
        return f"exit codes {self.codes}" if set(self.codes) == {-9} else ""


class CutReplica(Cut):
    """Cuts a replica off from all servers."""

    kind = "cut replica"
    hold_s = (2.0, 6.0)
    out = back = True

    def choose(self) -> str:
        return self.stage.pick(0.0)

    def ways(self) -> list[tuple[str, str]]:
        self.target = self.choose()
        others = [name for name in self.cluster.nats.servers if name != self.target]
        outgoing = [(self.target, other) for other in others if self.out]
        return outgoing + [(other, self.target) for other in others if self.back]

    def heal(self) -> None:
        super().heal()
        wait_for_servers(self.cluster)


class MuteReplica(CutReplica):
    kind = "mute replica"
    back = False


class DeafReplica(CutReplica):
    kind = "deaf replica"
    out = False


class CutServer(CutReplica):
    """Cuts the leading server off from the other two. Replicas still reach it."""

    kind = "cut server"
    hold_s = ELECTION_S

    def choose(self) -> str:
        return self.cluster.leading_server()


class MuteServer(CutServer):
    kind = "mute server"
    back = False


class DeafServer(CutServer):
    kind = "deaf server"
    out = False


STREAM_FAULTS: tuple[type[Fault], ...] = (
    Kill, KillAll, Terminate, Pause, KillServer, StopServer, PauseServer, KillServers, PowerCut,
    DamagedBlock, CutReplica, MuteReplica, DeafReplica, CutServer, MuteServer, DeafServer,
)  # fmt: skip
