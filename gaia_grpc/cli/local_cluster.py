"""Starts, checks and stops the peers of `gaia up`. Each is a child process with `gaia serve`."""

import fcntl
import os
import socket
import time
from collections.abc import Callable, Sequence
from dataclasses import dataclass, field
from pathlib import Path
from typing import BinaryIO

from gaia_grpc.cli.connect import find_leader
from gaia_grpc.cli.output import counted
from gaia_grpc.common.addresses import split_address
from gaia_grpc.common.credentials import VARIABLE as CREDENTIALS
from gaia_grpc.errors import ConfigError, StartupError
from gaia_grpc.testing.authority import SharedAuthority
from gaia_grpc.testing.nats_servers import NatsServers
from gaia_grpc.testing.process import PeerProcess, ServerProcess, peer_environment

PEER_PORT_OFFSET = 100
NATS_PORT_OFFSET = 150
STOP_TIMEOUT_S = 10.0
POLL_INTERVAL_S = 0.05


@dataclass(slots=True)
class LocalCluster:
    """All peers of `gaia up`."""

    data_dir: Path
    peers: list[PeerProcess]
    settings: Sequence[str] = ()
    metrics_port: int = 0
    """Port of the first peer's page /metrics, the next one has the next; 0 for no pages."""
    reported: set[int] = field(default_factory=set)
    """Ids of ended processes that `newly_ended` has returned."""
    authority: SharedAuthority | None = None
    """Set if the cluster is secure."""
    nats: NatsServers | None = None
    """Set if the log is on JetStream."""
    lock: BinaryIO | None = None
    """Held while the cluster runs, so that no other one uses its directory."""

    @property
    def addresses(self) -> list[str]:
        """Client addresses of all peers."""
        return [peer.address for peer in self.peers]

    @property
    def majority(self) -> int:
        """The number of peers that must run, so that the cluster answers."""
        return 1 if self.nats else len(self.peers) // 2 + 1

    @property
    def processes(self) -> list[ServerProcess]:
        """The peers, and the servers of their log."""
        return [*self.peers, *(self.nats.servers.values() if self.nats else ())]

    def claim(self) -> None:
        """Locks the directory. Writes nothing if it fails.

        Raises:
            StartupError: a cluster runs in the directory, or a port is taken.
        """
        exists = self.data_dir.is_dir()
        if exists:
            self._lock_directory()
        for peer in self.processes:
            for address in (peer.address, peer.peer_address):
                _require_free(peer.node_id, address)
        if not exists:
            self.data_dir.mkdir(parents=True, exist_ok=True)
            self._lock_directory()

    def _lock_directory(self) -> None:
        lock = (self.data_dir / "up.lock").open("ab")
        try:
            fcntl.flock(lock, fcntl.LOCK_EX | fcntl.LOCK_NB)
        except BlockingIOError as error:
            lock.close()
            raise StartupError(
                f"a cluster runs in {self.data_dir}/ already: `gaia status` shows it; "
                "another one needs its own --data-dir and --base-port"
            ) from error
        self.lock = lock

    def start(self) -> None:
        """Starts all peers. Later calls of this process to a secure cluster use its credentials."""
        if self.authority is not None:
            self.authority.admit(self.addresses)
            os.environ[CREDENTIALS] = str(self.authority.credentials)
        for peer in self.processes:
            self.start_peer(peer)

    def start_peer(self, peer: ServerProcess) -> None:
        """Starts one of `processes`; its output goes to the end of its log file."""
        if isinstance(peer, PeerProcess):
            self._serve(peer)
        elif self.nats is not None:
            self.nats.start()

    def _serve(self, peer: PeerProcess) -> None:
        peer.data_dir.mkdir(parents=True, exist_ok=True)
        if self.authority is not None:
            self.authority.equip(peer.data_dir)
        arguments: list[str] = []
        if self.nats is not None:
            arguments += ["--engine", self.nats.url, "--cell", os.environ.get("GAIA_CELL", "local")]
        else:
            for other in self.peers:
                arguments += ["--peer", f"{other.node_id}={other.peer_address}"]
        # Ignored if the directory holds data, so that a second run continues with it.
        arguments.append("--bootstrap")
        for setting in self.settings:
            arguments += ["--set", setting]
        if self.metrics_port:
            port = self.metrics_port + self.peers.index(peer)
            arguments += ["--metrics-listen", f"127.0.0.1:{port}"]
        kept = {key: value for key, value in os.environ.items() if key.startswith("GAIA_")}
        peer.spawn(arguments, peer_environment(kept))

    def newly_ended(self) -> list[ServerProcess]:
        """Returns the processes that have ended since the last call."""
        found = [
            peer
            for peer in self.processes
            if peer.exit_code is not None and peer.pid not in self.reported
        ]
        self.reported.update(peer.pid for peer in found)
        return found

    def stop(self) -> None:
        """Stops the peers one after another with SIGTERM, so that leadership is handed over."""
        for peer in self.peers:
            peer.stop(STOP_TIMEOUT_S)
        if self.nats is not None:
            self.nats.stop()
        if self.lock is not None:
            self.lock.close()

    def wait_ready(self, timeout_s: float, stopping: Callable[[], bool]) -> str:
        """Waits for a leader and returns its node id; empty if `stopping` becomes true first.

        Raises:
            StartupError: a peer ended, or there is no leader in time.
        """
        deadline = time.monotonic() + timeout_s
        while time.monotonic() < deadline:
            if stopping():
                return ""
            for peer in self.newly_ended():
                reason = last_line(peer) or f"exit code {peer.exit_code}"
                raise StartupError(f"peer {peer.node_id} did not start: {reason}")
            leader = find_leader(self.addresses, timeout_s=0.5)
            if leader:
                return leader
            time.sleep(POLL_INTERVAL_S)
        logs = ", ".join(str(peer.log_path) for peer in self.peers)
        raise StartupError(f"no leader after {timeout_s:.0f} s; the peers' logs: {logs}")


def last_line(peer: ServerProcess) -> str:
    """Returns the last line that a peer wrote, without `error: ` at its beginning."""
    lines = [line.strip() for line in peer.log_tail().splitlines() if line.strip()]
    return lines[-1].removeprefix("error: ") if lines else ""


def plan_cluster(
    data_dir: Path,
    peer_count: int,
    base_port: int,
    settings: Sequence[str],
    *,
    secure: bool = False,
    engine: str = "",
) -> LocalCluster:
    """Returns the cluster, not started yet. Raises `ConfigError` for options that do not fit.

    A cluster stays as it was created, secure or open, and with its engine.
    """
    if not 1_024 <= base_port <= 65_535 - 2 * PEER_PORT_OFFSET:
        raise ConfigError(f"--base-port must be 1024 to {65_535 - 2 * PEER_PORT_OFFSET}")
    found = len([path for path in data_dir.glob("n*") if path.is_dir()])
    held = "jetstream" if (data_dir / "s1.conf").exists() else "raft"
    if found and engine not in ("", held):
        raise ConfigError(f"{data_dir} holds a cluster on {held}: use another --data-dir")
    nats = None
    if (engine or held) == "jetstream":
        if not 1 <= peer_count <= NATS_PORT_OFFSET - PEER_PORT_OFFSET:
            raise ConfigError(f"--peers must be 1 to {NATS_PORT_OFFSET - PEER_PORT_OFFSET}")
        nats = NatsServers(data_dir, [base_port + NATS_PORT_OFFSET + place for place in range(6)])
    else:
        _check_voters(data_dir, peer_count, found)
    ports = [(base_port + place, base_port + PEER_PORT_OFFSET + place)
             for place in range(peer_count)]  # fmt: skip
    peers = [PeerProcess(f"n{place}", data_dir, pair) for place, pair in enumerate(ports, start=1)]
    authority = SharedAuthority(data_dir)
    if secure and found and not authority.exists:
        raise ConfigError(f"{data_dir} holds an open cluster: use another --data-dir")
    is_secure = secure or authority.exists
    return LocalCluster(
        data_dir, peers, settings, authority=authority if is_secure else None, nats=nats
    )


def _check_voters(data_dir: Path, peer_count: int, found: int) -> None:
    if not (1 <= peer_count < PEER_PORT_OFFSET and peer_count % 2):
        raise ConfigError(
            f"--peers must be odd, 1 to {PEER_PORT_OFFSET - 1}: "
            "with one more peer a cluster does not survive more failures"
        )
    if found and found % 2 == 0:
        raise ConfigError(
            f"{data_dir} holds {counted(found, 'peer')}, which is not a whole cluster: "
            "choose another --data-dir. If a peer's directory was lost, start the others with "
            "`gaia serve`, then replace the peer (`gaia peers remove`, `gaia peers add`)"
        )
    if found not in (0, peer_count):
        raise ConfigError(
            f"{data_dir} holds a cluster of {counted(found, 'peer')}: use --peers {found}, "
            "or another --data-dir"
        )


def _require_free(node_id: str, address: str) -> None:
    with socket.socket() as probe:
        # Peers use this option too: with it, a port that was closed a moment ago is free.
        probe.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
        try:
            probe.bind(split_address(address))
        except OSError as error:
            raise StartupError(
                f"{address} of peer {node_id} is in use: `gaia status` shows if a cluster runs "
                "already; --base-port chooses other ports"
            ) from error
