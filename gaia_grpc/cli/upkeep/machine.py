"""Checks of this machine, for the peer that runs or will run here."""

import os
import shutil
import statistics
import tempfile
import time
from collections.abc import Iterable, Iterator
from pathlib import Path

from gaia_grpc.cli.upkeep.finding import Finding
from gaia_grpc.cli.upkeep.peers import LEAST_FREE_BYTES, judge_writes
from gaia_grpc.common import grpcio_versions, open_files
from gaia_grpc.common.addresses import split_address
from gaia_grpc.common.os_errors import os_errors_as
from gaia_grpc.common.syncing import sync_file
from gaia_grpc.errors import ConfigError

PORTS = Path("/proc/sys/net/ipv4")
ENOUGH_CLIENTS = 1_000
WRITES = 20
WRITE_BYTES = 4_096


def check_open_files() -> Finding:
    """Judges the limit that a peer started from here would have."""
    open_files.raise_limit()
    clients = open_files.most_clients()
    if clients < ENOUGH_CLIENTS:
        text = (
            f"the limit on open files leaves room for {clients} clients: raise `ulimit "
            "-Hn`, or LimitNOFILE= in the systemd unit"
        )
        return Finding("open files", False, text)
    return Finding("open files", True, f"room for {clients:,} clients")


def check_grpcio() -> Iterator[Finding]:
    """Warns if a peer started from here would run without the patches of grpcio."""
    if not grpcio_versions.is_tested():
        text = (
            f"version {grpcio_versions.installed()} on this machine is untested, so GAIA runs "
            "without its performance patches, and a busy peer is slower. Upgrade GAIA, or "
            f"install it with 'grpcio=={grpcio_versions.TESTED[-1]}.*'"
        )
        yield Finding("grpcio", True, text, warning=True)


def check_ports(addresses: Iterable[str], folder: Path = PORTS) -> Finding:
    """Checks that the system gives no port of a peer to an outgoing connection."""
    ports = sorted({split_address(address)[1] for address in addresses if address})
    try:
        low, high = map(int, (folder / "ip_local_port_range").read_text("ascii").split())
        reserved = read_ranges((folder / "ip_local_reserved_ports").read_text("ascii"))
    except OSError:
        return Finding("ports", True, "this system does not report its port range")
    taken = [
        port for port in ports if low <= port <= high and not any(port in each for each in reserved)
    ]
    if taken:
        wanted = ",".join(map(str, taken))
        text = (
            "the listening ports are in the ephemeral range, so an outgoing connection may "
            "take one. On the peers' machines, write "
            f"`net.ipv4.ip_local_reserved_ports={wanted}` into /etc/sysctl.d/60-gaia.conf, "
            "and run `sysctl --system`"
        )
        return Finding("ports", False, text)
    return Finding(
        "ports", True, "the listening ports are reserved, or outside the ephemeral range"
    )


def read_ranges(text: str) -> list[range]:
    """Returns the ports of a text such as `7000,50000-50100`."""
    pairs = (part.partition("-") for part in text.strip().split(",") if part)
    return [range(int(first), int(last or first) + 1) for first, _, last in pairs]


def check_directory(path: Path) -> Finding:
    """Measures writes with fsync in a directory, and its free space.

    Before a peer's first start the directory is missing; then its parent is measured.
    """
    subject = f"disk of {path}"
    path = path if path.exists() else path.absolute().parent
    with os_errors_as(ConfigError, f"--data-dir {path}"):
        with tempfile.NamedTemporaryFile(dir=path) as file:
            times_ms = [_write_ms(file.fileno()) for _ in range(WRITES)]
        free_bytes = shutil.disk_usage(path).free
    if free_bytes < LEAST_FREE_BYTES:
        return Finding(subject, False, f"{free_bytes / 1e9:,.1f} GB free: free some space")
    return judge_writes(subject, statistics.median(times_ms), f"{free_bytes / 1e9:,.1f} GB free")


def _write_ms(descriptor: int) -> float:
    began_ns = time.perf_counter_ns()
    os.write(descriptor, bytes(WRITE_BYTES))
    sync_file(descriptor)
    return (time.perf_counter_ns() - began_ns) / 1e6
