"""Disk faults: slow, hanging and failing syncs, a full disk, and changed bytes."""

import random
import shutil
import time
from pathlib import Path

import grpc

from gaia_grpc.errors import ConfigError
from tests.chaos.faults import Fault
from tests.support.patience import PATIENCE_S
from tests.support.real_disks import SyncFault


class FlippedBytes:
    """Changes some bytes of a file at random; `restore` puts the old ones back."""

    def __init__(self, path: Path, count: int, draw: random.Random) -> None:
        self.path = path
        data = bytearray(path.read_bytes())
        if not data:
            raise ConfigError(f"{path} is empty")
        self._before = bytes(data)
        self.offsets = sorted({draw.randrange(len(data)) for _ in range(count)})
        for offset in self.offsets:
            data[offset] ^= draw.randrange(1, 256)
        self._after = bytes(data)
        path.write_bytes(data)

    @property
    def untouched_since(self) -> bool:
        """Whether nobody has changed the file since."""
        return self.path.exists() and self.path.read_bytes() == self._after

    def restore(self) -> None:
        """Puts the old bytes back; raises `ConfigError` if somebody has changed the file since."""
        if not self.untouched_since:
            raise ConfigError(f"{self.path} was written to since its bytes were flipped")
        self.path.write_bytes(self._before)


class SlowSync(Fault):
    """Slows down each fsync of one peer."""

    kind = "slow fsync"
    hold_s = (1.5, 4.0)
    delay_s = (0.02, 0.4)

    def inject(self) -> None:
        self.target = self.stage.pick(0.6)
        self.seconds = self.stage.draw.uniform(*self.delay_s)
        log = self.stage.directory / f"{self.target}.strace"
        self.fault = SyncFault(self.cluster.peer(self.target).pid, log, delay_s=self.seconds)
        self.stage.unhealthy.add(self.target)

    def heal(self) -> None:
        self.fault.stop()
        self.injured = self.fault.injured_calls
        if not self.cluster.peer(self.target).running:
            self.start_again(self.target)
        self.cluster.wait_ready(PATIENCE_S)
        self.stage.unhealthy.clear()

    def evidence(self) -> str:
        return f"{self.injured} syncs of {self.seconds:.2f} s" if self.injured else ""


class StalledSync(SlowSync):
    """Makes the disk hang for seconds."""

    kind = "stalled fsync"
    hold_s = (3.0, 6.0)
    delay_s = (5.0, 8.0)


class FailedSync(Fault):
    """Makes fsync return EIO: the process must end, and must not acknowledge the write."""

    kind = "failed fsync"
    hold_s = (0.1, 1.0)

    def inject(self) -> None:
        self.target = self.stage.pick(0.6)
        log = self.stage.directory / f"{self.target}.strace"
        peer = self.cluster.peer(self.target)
        self.stage.unhealthy.add(self.target)
        self.fault = SyncFault(peer.pid, log, error="EIO")
        try:
            self.code = peer.wait(PATIENCE_S)
        finally:
            self.fault.stop()
        self.cluster.network.refuse(self.target)

    def heal(self) -> None:
        self.start_again(self.target)

    def evidence(self) -> str:
        if self.code == 0 or not self.fault.injured_calls:
            return ""
        return f"exit code {self.code} after {self.fault.injured_calls} failed syncs"


class FullDisk(Fault):
    """Fills the small disk of one peer, and frees it later."""

    kind = "full disk"
    hold_s = (2.0, 4.0)

    def inject(self) -> None:
        self.target, self.disk = next(iter(self.cluster.disks.items()))
        self.stage.unhealthy.add(self.target)
        self.filled = self.disk.fill()

    def heal(self) -> None:
        self.left = self.disk.free_bytes
        self.disk.free()
        self.ended = not self.cluster.peer(self.target).running
        if self.ended:
            self.start_again(self.target)
        self.cluster.wait_ready(PATIENCE_S)
        self.stage.unhealthy.clear()

    def evidence(self) -> str:
        return f"{self.filled} bytes taken, {self.left} left, ended: {self.ended}"


class Flip(Fault):
    """Changes bytes of a stopped peer: it must refuse to start, or serve correct data."""

    kind = "flipped bytes"
    hold_s = (0.1, 0.3)

    def inject(self) -> None:
        self.target = self.stage.pick(0.3)
        self.stage.unhealthy.add(self.target)
        self.cluster.kill(self.target)
        self.stage.keep_log(self.target)
        directory = self.cluster.peer(self.target).data_dir
        if self.target in self.cluster.disks:
            directory = self.cluster.disks[self.target].outside
        self.directory = directory
        self.kept = self.stage.directory / f"{self.target}-before-the-flip"
        shutil.copytree(directory, self.kept)
        files = sorted(
            path
            for path in directory.rglob("*")
            if path.is_file()
            and path.stat().st_size
            and path.name not in ("lock", "ballast")
            and not path.name.endswith("-shm")
        )
        self.flipped = FlippedBytes(
            self.stage.draw.choice(files), self.stage.draw.randint(1, 8), self.stage.draw
        )
        self.cluster.respawn(self.target)
        self.outcomes = [self._wait()]
        if self.outcomes[0].startswith("refused"):  # start it again, as a supervisor does
            self.cluster.respawn(self.target)
            self.outcomes.append(self._wait())

    def _wait(self) -> str:
        """Returns whether the peer refused to start, or serves."""
        peer = self.cluster.peer(self.target)
        deadline = time.monotonic() + PATIENCE_S
        while time.monotonic() < deadline:
            if not peer.running:
                return f"refused with exit code {peer.wait(1)}"
            try:
                self.cluster.status(self.target)
                return "serves"
            except grpc.RpcError:
                time.sleep(0.05)
        return "neither serves nor ends"

    def heal(self) -> None:
        if self.outcomes[-1].startswith("refused"):
            if not self.flipped.untouched_since:
                self.outcomes.append("and the file was changed")
            shutil.copytree(self.kept, self.directory, dirs_exist_ok=True)
            self.start_again(self.target)
        shutil.rmtree(self.kept)
        self.cluster.wait_ready(PATIENCE_S)
        self.stage.unhealthy.clear()

    def evidence(self) -> str:
        offsets = ", ".join(str(offset) for offset in self.flipped.offsets)
        return f"{self.flipped.path.name} at {offsets}: {', '.join(self.outcomes)}"


SYNC_FAULTS: tuple[type[Fault], ...] = (SlowSync, StalledSync, FailedSync)
