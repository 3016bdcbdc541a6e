"""A cluster of real peer processes on loopback, for tests.

    with Cluster(peers=3) as cluster:                 # or: async with Cluster(3) as cluster
        leader = cluster.leader()
        cluster.kill(leader)
        cluster.leader()                              # another one
        cluster.restart(leader)
        cluster.assert_equal_logs_and_hashes()

Every method blocks, for a limited time. In a coroutine, use the methods of `cluster.aio`. They run
in a thread, so clients on the loop can continue.
"""

import asyncio
import shutil
import signal
import subprocess
import sys
import tempfile
import time
from collections.abc import Callable, Iterable, Mapping, Sequence
from contextlib import suppress
from pathlib import Path
from types import TracebackType
from typing import Self

from gaia_grpc.common.private_files import write_private
from gaia_grpc.errors import ConfigError, StartupError
from gaia_grpc.testing.authority import SharedAuthority
from gaia_grpc.testing.guard import GUARD
from gaia_grpc.testing.observed import START_TIMEOUT_S, ObservedCluster
from gaia_grpc.testing.process import (
    PATIENCE_S,
    PROGRAM,
    PeerProcess,
    ServerProcess,
    free_ports,
    peer_environment,
)

START_ATTEMPTS = 5
CLASH_REPORT_S = 10.0
"""A peer tries a taken port for some seconds before it reports it."""
STOP_TIMEOUT_S = 15.0

LIVE: set[Cluster] = set()
"""Running clusters. If a test fails, the report shows their logs."""
ERROR_HOOKS: list[Callable[[Cluster, BaseException], None]] = []
"""Are called before an exception stops a cluster, in its start or in its `with` block."""


class Cluster(ObservedCluster):
    """Peers n1, n2, ... in a temporary directory, which `stop` removes."""

    def __init__(
        self,
        peers: int = 3,
        *,
        settings: Mapping[str, str] | None = None,
        environment: Mapping[str, str] | None = None,
        environment_of: Mapping[str, Mapping[str, str]] | None = None,
        program: Sequence[str] = PROGRAM,
        arguments: Iterable[str] = (),
        log_level: str = "info",
        backup: Path | None = None,
        secure: bool = False,
    ) -> None:
        """Starts nothing yet.

        Args:
            peers: number of peers.
            settings: first values of replicated settings, as in `{"task.retry_base": "100ms"}`.
            environment: variables for the peers, in addition to those of this process.
            environment_of: more variables for single peers, by node id.
            program: arguments of Python for a peer, before `serve ...`.
            arguments: more arguments for `gaia serve`.
            log_level: level of the peers' logs.
            backup: a file of `gaia backup`. n1 starts with it, and the other peers join n1.
            secure: whether the peers speak TLS.
        """
        super().__init__()
        self._count = peers
        self._settings = dict(settings or {})
        self._environment = peer_environment(environment)
        self._environment_of = dict(environment_of or {})
        self._program = tuple(program)
        self._arguments = (*arguments, "--log-level", log_level)
        self._backup = backup
        self._secure = secure
        self._root: Path | None = None
        self.start_seconds = 0.0
        """Seconds of the latest `start`, until a leader accepted writes."""
        self.aio = AsyncCluster(self)

    # --- life ----------------------------------------------------------------------------------

    def start(self, timeout: float = START_TIMEOUT_S) -> Self:
        """Creates the cluster and waits until every peer accepts writes.

        Another process may take a port before the peer opens it. Then the start is repeated with
        other ports.

        Raises:
            StartupError: a peer ended, or time is up. The text has the reason and the peers' logs.
        """
        if self._root is not None:
            raise ConfigError("the cluster was started already")
        for attempt in range(1, START_ATTEMPTS + 1):
            began = time.monotonic()
            self._prepare()
            try:
                lacks_token = self._backup is not None and self._restore(self._backup)
                for node_id in self._peers:
                    self._spawn(node_id)
                if lacks_token and self._authority is not None:
                    self._recover(self._authority, timeout)
                self.wait_ready(timeout)
                while len(self._peers) < self._count:
                    self.join(f"n{len(self._peers) + 1}", timeout)
            except StartupError as error:
                if attempt < START_ATTEMPTS and self._has_port_clash():
                    self._remove()
                    continue
                text = f"the cluster did not start: {error.message}\n{self.logs()}"
                self._abort_start(error)
                raise StartupError(text) from None
            except BaseException as error:  # such as a test's time limit or Ctrl-C
                self._abort_start(error)
                raise
            self.start_seconds = time.monotonic() - began
            return self
        raise StartupError("no free ports were found")

    def _abort_start(self, error: BaseException) -> None:
        try:
            self._call_error_hooks(error)
        finally:
            self._remove()

    def _call_error_hooks(self, error: BaseException | None) -> None:
        if error is not None and not isinstance(error, KeyboardInterrupt | GeneratorExit):
            for hook in ERROR_HOOKS:
                hook(self, error)

    def _has_port_clash(self) -> bool:
        def is_logged(text: str) -> bool:
            return any(text in peer.log() for peer in self._peers.values())

        # If a peer of another cluster has the port, the other members fail first.
        if is_logged("founding refused"):
            with suppress(TimeoutError):
                self.wait_until(lambda: is_logged("in use"), "a taken port", CLASH_REPORT_S)
        return is_logged("in use")

    def _prepare(self) -> None:
        self._root = Path(tempfile.mkdtemp(prefix="gaia-test-"))
        GUARD.watch(self._root)
        count = self._count if self._backup is None else 1
        ports = free_ports(2 * count)
        self._peers = {
            f"n{number}": PeerProcess(
                f"n{number}", self._root, (ports[2 * number - 2], ports[2 * number - 1])
            )
            for number in range(1, count + 1)
        }
        if self._secure:
            self._authority = SharedAuthority(self._root)
        LIVE.add(self)

    def _restore(self, backup: Path) -> bool:
        """Runs `gaia restore` for the first peer; returns whether the backup has principals."""
        first = self._peers["n1"]
        place = ("--data-dir", str(first.data_dir), "--peer-listen", first.peer_address)
        self._gaia("restore", str(backup), *place)
        return self._authority is not None and self._authority.adopt(first.data_dir)

    def _recover(self, authority: SharedAuthority, timeout: float) -> None:
        """Gets an operator's token: nobody here knows those of the backup."""
        first = self._peers["n1"]
        with suppress(TimeoutError):  # the command names the cause
            self.wait_until(lambda: "READY" in first.log() or not first.running, "n1", timeout)
        place = ("--data-dir", str(first.data_dir), "--peer", first.peer_address)
        write_private(authority.credentials, self._gaia("access", "recover", *place).encode())
        authority.admit(self.addresses)

    def _gaia(self, *words: str) -> str:
        command = [sys.executable, *PROGRAM, *words]
        done = subprocess.run(
            command, env=self._environment, capture_output=True, text=True, timeout=60, check=False
        )
        if done.returncode:
            raise StartupError(f"gaia {words[0]} failed: {done.stderr.strip()}")
        return done.stdout

    def _spawn(self, node_id: str, arguments: Iterable[str] = (), how: str = "--bootstrap") -> None:
        options = [how, *self._log_options(node_id)]
        for name, value in self._settings.items():
            options += ["--set", f"{name}={value}"]
        if self._authority is not None:
            self._authority.admit(self.addresses)
            self._authority.equip(self._peers[node_id].data_dir)
        self._peers[node_id].spawn(
            [*options, *self._arguments, *arguments],
            {**self._environment, **self._environment_of.get(node_id, {})},
            self._program,
        )

    def _log_options(self, node_id: str) -> list[str]:
        """Returns the options that say with whom the peer shares its log."""
        addresses = self.peer_addresses(node_id).items()
        return [word for name, address in addresses for word in ("--peer", f"{name}={address}")]

    def peer_addresses(self, node_id: str) -> dict[str, str]:
        """Returns the peer addresses that `node_id` gets, by node id.

        A subclass may give each peer different ones after the first start.
        """
        return {peer.node_id: peer.peer_address for peer in self._peers.values()}

    def stop(self) -> None:
        """Ends all peers, if needed by SIGKILL, and deletes all files; idempotent."""
        for peer in self._peers.values():
            peer.send(signal.SIGCONT)
            peer.send(signal.SIGTERM)
        deadline = time.monotonic() + STOP_TIMEOUT_S
        for peer in self._peers.values():
            try:
                if peer.running:
                    peer.wait(max(deadline - time.monotonic(), 0.1))
            except TimeoutError:
                peer.kill()
        self._remove()

    def _remove(self) -> None:
        for peer in self._peers.values():
            peer.kill()
        self._probe.close()
        LIVE.discard(self)
        if self._root is not None:
            shutil.rmtree(self._root, ignore_errors=True)
            GUARD.forget(self._root)
        self._root = None
        self._peers = {}

    def _give_up(self) -> tuple[Path, list[ServerProcess]]:
        """Returns the directory and the processes, which `stop` then leaves alone."""
        if self._root is None:
            raise ConfigError("the cluster is not started")
        root, processes = self._root, list[ServerProcess](self._peers.values())
        LIVE.discard(self)
        self._root = None
        self._peers = {}
        return root, processes

    def __enter__(self) -> Self:
        return self.start(PATIENCE_S)

    def __exit__(
        self,
        kind: type[BaseException] | None,
        error: BaseException | None,
        trace: TracebackType | None,
    ) -> None:
        try:
            self._call_error_hooks(error)
        finally:
            self.stop()

    async def __aenter__(self) -> Self:
        await self.aio.start()
        return self

    async def __aexit__(
        self,
        kind: type[BaseException] | None,
        error: BaseException | None,
        trace: TracebackType | None,
    ) -> None:
        await asyncio.to_thread(self.__exit__, kind, error, trace)

    # --- faults ----------------------------------------------------------------------------------

    def kill(self, *node_ids: str) -> None:
        """Sends SIGKILL to all given peers at once, then waits until they have ended."""
        for node_id in node_ids:
            self.peer(node_id).send(signal.SIGKILL)
        for node_id in node_ids:
            self.peer(node_id).wait(PATIENCE_S)

    def terminate(self, node_id: str, timeout: float = STOP_TIMEOUT_S) -> int:
        """Sends SIGTERM; returns the exit code."""
        self.peer(node_id).send(signal.SIGTERM)
        return self.peer(node_id).wait(timeout)

    def pause(self, node_id: str) -> None:
        """Sends SIGSTOP. The process keeps its connections and answers nothing."""
        self.peer(node_id).send(signal.SIGSTOP)

    def resume(self, node_id: str) -> None:
        """Lets a paused peer continue."""
        self.peer(node_id).send(signal.SIGCONT)

    def restart(self, *node_ids: str, timeout: float = START_TIMEOUT_S) -> None:
        """Kills the peers if they run, starts them on their data, waits until all are ready."""
        for node_id in node_ids:
            self.peer(node_id).kill()
        for node_id in node_ids:
            self._spawn(node_id)
        self.wait_ready(timeout)

    def set_environment(self, node_id: str, environment: Mapping[str, str]) -> None:
        """Sets more variables for one peer. They apply from its next start."""
        self._environment_of[node_id] = dict(environment)

    def respawn(self, node_id: str, *arguments: str) -> None:
        """Starts a peer that has ended; does not wait for it."""
        self._spawn(node_id, arguments)

    def join(self, node_id: str, timeout: float = START_TIMEOUT_S) -> None:
        """Adds a peer to the running cluster and waits until it has a vote and the whole log.

        A new name stands for one more machine, the name of a removed peer for its replacement.
        """
        if self._root is None:
            raise ConfigError("the cluster is not started")
        if node_id not in self._peers:
            first, second = free_ports(2)
            self._peers[node_id] = PeerProcess(node_id, self._root, (first, second))
            self.wipe(node_id)
        self._spawn(node_id, how="--join")
        self.wait_until(
            lambda: "waiting_to_be_added" in self.log(node_id), f"{node_id} waits", timeout
        )
        address = self.peer(node_id).peer_address
        members = self._probe.add_peer(self.address(self.leader()), node_id, address, timeout)
        if not any(member.node_id == node_id and member.voter for member in members):
            raise StartupError(f"{node_id} has no vote: {members}")
        self.wait_ready(timeout)

    def remove(self, node_id: str, timeout: float = START_TIMEOUT_S) -> None:
        """Removes a peer from the cluster and ends its process."""
        others = [name for name in self.answering if name != node_id]
        self._probe.remove_peer(self.address(others[0]), node_id, timeout)
        self.remove_process(node_id)

    def remove_process(self, node_id: str) -> None:
        """Ends the process of a peer that is no longer a member, and forgets it."""
        self.peer(node_id).kill()
        del self._peers[node_id]

    def wipe(self, node_id: str) -> None:
        """Deletes the data directory of a peer that does not run."""
        peer = self.peer(node_id)
        if peer.running:
            raise ConfigError(f"{node_id} runs: kill it first")
        shutil.rmtree(peer.data_dir, ignore_errors=True)

    def heal(self, timeout: float = START_TIMEOUT_S) -> None:
        """Resumes paused peers, starts ended ones, and waits until all are ready."""
        for peer in self._peers.values():
            if peer.paused:
                peer.send(signal.SIGCONT)
            if not peer.running:
                self._spawn(peer.node_id)
        self.wait_ready(timeout)


class AsyncCluster:
    """Methods of `Cluster` for coroutines, as `cluster.aio`. Each runs in a thread.

    Those that wait for processes have no timeout of their own, and are patient.
    """

    def __init__(self, cluster: Cluster) -> None:
        self._cluster = cluster

    async def start(self) -> None:
        """See `Cluster.start`."""
        await asyncio.to_thread(self._cluster.start, PATIENCE_S)

    async def stop(self) -> None:
        """See `Cluster.stop`."""
        await asyncio.to_thread(self._cluster.stop)

    async def kill(self, *node_ids: str) -> None:
        """See `Cluster.kill`."""
        await asyncio.to_thread(self._cluster.kill, *node_ids)

    async def terminate(self, node_id: str) -> int:
        """See `Cluster.terminate`."""
        return await asyncio.to_thread(self._cluster.terminate, node_id, PATIENCE_S)

    async def restart(self, *node_ids: str) -> None:
        """See `Cluster.restart`."""
        await asyncio.to_thread(self._cluster.restart, *node_ids, timeout=PATIENCE_S)

    async def heal(self) -> None:
        """See `Cluster.heal`."""
        await asyncio.to_thread(self._cluster.heal, PATIENCE_S)

    async def leader(self, timeout: float = 10.0) -> str:
        """See `Cluster.leader`."""
        return await asyncio.to_thread(self._cluster.leader, timeout)

    async def follower(self, timeout: float = 10.0) -> str:
        """See `Cluster.follower`."""
        return await asyncio.to_thread(self._cluster.follower, timeout)

    async def wait_applied_equal(self, timeout: float = 10.0) -> int:
        """See `Cluster.wait_applied_equal`."""
        return await asyncio.to_thread(self._cluster.wait_applied_equal, timeout)

    async def assert_equal_logs_and_hashes(self, timeout: float = 10.0) -> int:
        """See `Cluster.assert_equal_logs_and_hashes`."""
        return await asyncio.to_thread(self._cluster.assert_equal_logs_and_hashes, timeout)
