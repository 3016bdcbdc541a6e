"""Measures what this process uses of its machine: space, memory, and the time of its writes."""

import asyncio
import os
import resource
import shutil
from collections.abc import Collection
from pathlib import Path
lazy import statistics

import structlog

from gaia_grpc.common.disk_thread import DiskThread
from gaia_grpc.errors import GaiaError
from gaia_grpc.node.api import Resources
from gaia_grpc.node.memory_limit import memory_limit_bytes

_MEASURE_EVERY_MS = 10_000

log = structlog.get_logger("gaia.node")


class ResourceMeter:
    """Looks at the disk on the thread for files: a disk that hangs must not stop the loop."""

    def __init__(self, data_dir: Path, disk: DiskThread, tick_ms: int) -> None:
        self.latest: Resources | None = None
        """None until it is first measured."""
        self._data_dir = data_dir
        self._disk = disk
        self._every_ticks = max(1, _MEASURE_EVERY_MS // tick_ms)
        self._ticks = 0
        self._measuring: asyncio.Task[None] | None = None

    def on_tick(self) -> None:
        """Measures at the first tick, and then at intervals."""
        is_due = not self._ticks % self._every_ticks
        self._ticks += 1
        if is_due and (self._measuring is None or self._measuring.done()):
            self._measuring = asyncio.create_task(self._measure())

    async def _measure(self) -> None:
        try:
            self.latest = await self._disk.run(lambda: measure(self._data_dir))
        except (GaiaError, OSError) as error:
            log.info("not_measured", error=str(error))


def measure(data_dir: Path) -> Resources:
    """Looks at the files of a data directory and at this process. Raises `OSError`."""
    size = 0
    for folder, _, names in os.walk(data_dir):
        for name in names:
            try:
                size += os.lstat(os.path.join(folder, name)).st_size
            except FileNotFoundError:
                continue  # removed meanwhile
    free = shutil.disk_usage(data_dir).free
    return Resources(size, free, _memory_bytes(), memory_limit_bytes=memory_limit_bytes())


def _memory_bytes() -> int:
    """Returns the resident memory of this process; 0 where the system has no /proc."""
    try:
        pages = Path("/proc/self/statm").read_text(encoding="ascii").split()[1]
    except OSError:
        return 0
    return int(pages) * resource.getpagesize()


def write_times_ms(recent_ns: Collection[int]) -> tuple[float, float]:
    """Returns the median and the longest; zeros without any."""
    if not recent_ns:
        return 0.0, 0.0
    return statistics.median(recent_ns) / 1e6, max(recent_ns) / 1e6
