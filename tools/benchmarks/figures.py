"""Results of the cases, and the CPU time and memory of processes."""

import os
import re
import subprocess
import time
from collections.abc import Iterator, Sequence
from dataclasses import dataclass, field
from pathlib import Path

PROC = Path("/proc")
CLOCK_TICKS = os.sysconf("SC_CLK_TCK")
PAGE_BYTES = os.sysconf("SC_PAGE_SIZE")
SPREAD = (1, 5, 25, 50, 75, 95, 99, 100)
"""Percents of the quantiles in `Figure.spread`."""


@dataclass(frozen=True, slots=True)
class Figure:
    """A measured value with its targets."""

    name: str
    value: float
    unit: str
    how: str
    """The setup: number of peers, clients, size of batches."""
    guide: float | None = None
    """The required value, in `unit`."""
    first: float | None = None
    """The goal of this version, in `unit`; may be easier or harder than the required value."""
    higher_is_better: bool = False
    samples: int = 0
    operations: int = 0
    """The costs below are divided by this number."""
    p50: float | None = None
    spread: tuple[float, ...] = ()
    """Quantiles of a duration, in `unit`, at the percents in SPREAD."""
    peer_cpu_us: float | None = None
    """CPU time of all peers together for one operation, in microseconds."""
    client_cpu_us: float | None = None
    """CPU time of the measuring process for one operation, in microseconds."""
    log_bytes: float | None = None
    """Bytes of log entries (one replica) for one operation."""
    peak_peer_mb: float | None = None
    """The most memory that any peer has used so far, in megabytes."""
    machine_speed: float | None = None
    """Steps of a Python loop in a microsecond of CPU time, while the figure was measured."""

    @classmethod
    def of_durations(
        cls,
        name: str,
        seconds: Sequence[float],
        how: str,
        *,
        guide: float | None = None,
        first: float | None = None,
    ) -> Figure:
        """Returns the 99th percentile of durations, in milliseconds."""
        spread = tuple(quantile(seconds, percent) * 1e3 for percent in SPREAD)
        return cls(
            name,
            quantile(seconds, 99) * 1e3,
            "ms",
            how,
            guide=guide,
            first=first,
            samples=len(seconds),
            p50=quantile(seconds, 50) * 1e3,
            spread=spread,
        )

    def meets(self, target: float | None) -> bool | None:
        """Returns whether the value is at least as good as `target`; None without a target."""
        if target is None:
            return None
        return self.value >= target if self.higher_is_better else self.value <= target


@dataclass(slots=True)
class Report:
    """All figures of one run, and the machine."""

    machine: str
    started: str
    figures: list[Figure] = field(default_factory=list)
    profile: list[tuple[str, float]] = field(default_factory=list)
    """(part of the program, share of the leader's busy time), largest first."""
    failed: list[str] = field(default_factory=list)
    """Cases that ended with an error, with its text."""
    left_out: list[str] = field(default_factory=list)
    """Systems that could not be measured here, with the reason."""
    seconds: float = 0.0


def cpu_seconds(pid: int) -> float:
    """Returns the CPU time of a process so far (user and system); 0 if it has ended."""
    if not PROC.exists():
        return _read_ps(pid)[0]
    try:
        text = (PROC / f"{pid}/stat").read_text(encoding="ascii")
    except OSError:
        return 0.0
    # The name in parentheses may hold anything; the fields after it are numbers.
    fields = text.rpartition(")")[2].split()
    return (int(fields[11]) + int(fields[12])) / CLOCK_TICKS


def resident_bytes(pid: int) -> int:
    """Returns the memory of a process (resident set); 0 if it has ended."""
    if not PROC.exists():
        return _read_ps(pid)[1]
    try:
        text = (PROC / f"{pid}/statm").read_text(encoding="ascii")
    except OSError:
        return 0
    return int(text.split()[1]) * PAGE_BYTES


def peak_resident_mb(pids: Sequence[int]) -> float:
    """Returns the highest peak memory of the processes; without /proc, their current memory."""
    if not PROC.exists():
        return max(map(resident_bytes, pids), default=0) / 2**20
    peak_kb = 0
    for pid in pids:
        try:
            text = (PROC / f"{pid}/status").read_text(encoding="utf-8")
        except OSError:
            continue
        for line in text.splitlines():
            if line.startswith("VmHWM:"):
                peak_kb = max(peak_kb, int(line.split()[1]))
    return peak_kb / 1_024.0


def _read_ps(pid: int) -> tuple[float, int]:
    """Returns the CPU seconds and resident bytes of a process; zeros if it has ended."""
    command = ["ps", "-o", "time=", "-o", "rss=", "-p", str(pid)]
    environment = {**os.environ, "LC_ALL": "C"}
    fields = subprocess.run(command, env=environment, capture_output=True, text=True).stdout.split()
    if not fields:
        return 0.0, 0
    parts = reversed(re.split("[-:]", fields[0]))  # [[days-]hours:]minutes:seconds
    units_s = (1, 60, 3_600, 86_400)
    seconds = sum(float(part) * unit for part, unit in zip(parts, units_s, strict=False))
    return seconds, int(fields[1]) * 1_024


def quantile(values: Sequence[float], percent: float) -> float:
    """Returns the nearest-rank quantile; 0 without values."""
    if not values:
        return 0.0
    ordered = sorted(values)
    place = max(0, -int(-percent * len(ordered) // 100) - 1)
    return ordered[min(place, len(ordered) - 1)]


def repeat_until(until_s: float) -> Iterator[None]:
    """Yields until that time of `perf_counter`, and at least once: a slow machine starts late."""
    yield
    while time.perf_counter() < until_s:
        yield
