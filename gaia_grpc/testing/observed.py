"""Reads the state of a cluster of real peers, waits for conditions, and compares the peers."""

import time
from collections.abc import Callable
from itertools import zip_longest
from typing import Any

import grpc
from gaia.cluster.v1 import cluster_pb2

from gaia_grpc.client import Client
from gaia_grpc.errors import ConfigError, StartupError
from gaia_grpc.testing._diagnosis import collect_stacks, describe_peers
from gaia_grpc.testing.authority import SharedAuthority
from gaia_grpc.testing.probe import Probe
from gaia_grpc.testing.process import PeerProcess

START_TIMEOUT_S = 20.0
POLL_S = 0.02


class ObservedCluster:
    """The part of `Cluster` that changes nothing. Every method blocks, for a limited time."""

    def __init__(self) -> None:
        self._peers: dict[str, PeerProcess] = {}
        self._authority: SharedAuthority | None = None
        """Set if the peers are secure."""
        self._probe = Probe(lambda: self.credentials)

    # --- state -----------------------------------------------------------------------------------

    @property
    def node_ids(self) -> tuple[str, ...]:
        """All node ids, in the order of their creation."""
        return tuple(self._peers)

    @property
    def addresses(self) -> tuple[str, ...]:
        """Client addresses in the order of `node_ids`."""
        return tuple(peer.address for peer in self._peers.values())

    @property
    def answering(self) -> tuple[str, ...]:
        """Node ids of the peers that run and are not paused."""
        return tuple(node_id for node_id, peer in self._peers.items() if peer.answering)

    def peer(self, node_id: str) -> PeerProcess:
        """Returns one peer, with its process, addresses and files."""
        if node_id not in self._peers:
            raise ConfigError(f"no such peer: {node_id}")
        return self._peers[node_id]

    def address(self, node_id: str) -> str:
        """Returns the client address of one peer."""
        return self.peer(node_id).address

    def log(self, node_id: str) -> str:
        """Returns the whole log of one peer."""
        return self.peer(node_id).log()

    def logs(self) -> str:
        """Returns the end of every peer's log, for people."""
        return "\n".join(
            f"--- {peer.node_id} ({'running' if peer.running else f'exit code {peer.exit_code}'})"
            f" ---\n{peer.log_tail()}"
            for peer in self._peers.values()
        )

    def stacks(self) -> str:
        """Returns the stacks of the threads and asyncio tasks of every running peer, for people."""
        return collect_stacks(self._peers.values())

    @property
    def credentials(self) -> str:
        """Path of a credentials file; empty if the cluster is open."""
        return "" if self._authority is None else str(self._authority.credentials)

    def client(self, **options: Any) -> Client:
        """Returns a client with all addresses; connect it with `async with`."""
        return Client.connect(self.addresses, **{"credentials": self.credentials, **options})

    def disconnect(self) -> None:
        """Closes this object's own connections. The next call opens new ones."""
        self._probe.close()

    def status(self, node_id: str, *, at_index: int = 0) -> cluster_pb2.GetStatusResponse:
        """Returns the status of one peer; raises `grpc.RpcError` if it does not answer."""
        return self._probe.status(self.address(node_id), at_index)

    def statuses(self) -> dict[str, cluster_pb2.GetStatusResponse]:
        """Returns the status of each peer that answers, by node id."""
        found: dict[str, cluster_pb2.GetStatusResponse] = {}
        for node_id in self.answering:
            try:
                found[node_id] = self.status(node_id)
            except grpc.RpcError:
                continue
        return found

    # --- waiting and checking --------------------------------------------------------------------

    def wait_until(
        self, condition: Callable[[], bool], what: str, timeout: float = START_TIMEOUT_S
    ) -> None:
        """Polls until `condition` is true; after `timeout` raises `TimeoutError` with all logs."""
        deadline = time.monotonic() + timeout
        while not condition():
            if time.monotonic() >= deadline:
                raise TimeoutError(f"not within {timeout:g} s: {what}\n{self.logs()}")
            time.sleep(POLL_S)

    def wait_ready(self, timeout: float = START_TIMEOUT_S) -> str:
        """Waits until all running peers accept writes under one leader; returns its node id.

        Raises:
            StartupError: a peer has ended meanwhile, or time is up. Then the text has the state of
                each peer.
        """
        deadline = time.monotonic() + timeout
        expected = [node_id for node_id, peer in self._peers.items() if peer.answering]
        statuses: dict[str, cluster_pb2.GetStatusResponse] = {}
        while time.monotonic() < deadline:
            for node_id in expected:
                peer = self._peers[node_id]
                if not peer.running:
                    raise StartupError(f"{node_id} ended: {peer.log_tail().strip()[-500:]}")
            statuses = self.statuses()
            leaders = {status.leader_id for status in statuses.values()}
            ready = len(statuses) == len(expected) and all(
                status.writable for status in statuses.values()
            )
            # Each replica names itself, and has to hear of the others.
            agree = len(leaders) == 1 or all(
                status.role == cluster_pb2.PEER_ROLE_REPLICA and len(status.peers) >= len(expected)
                for status in statuses.values()
            )
            if ready and agree and leaders & set(expected):
                return max(leaders)
            time.sleep(POLL_S)
        states = describe_peers(self._peers.values(), statuses)
        raise StartupError(f"no leader that all peers follow within {timeout:g} s\n{states}")

    def leader(self, timeout: float = 10.0) -> str:
        """Returns the node id of the leader with the highest term that accepts writes."""
        deadline = time.monotonic() + timeout
        while True:
            statuses = self.statuses()
            leading = [
                (status.term, node_id)
                for node_id, status in statuses.items()
                if status.leader_id == node_id and status.writable
            ]
            if leading:
                return max(leading)[1]
            if time.monotonic() >= deadline:
                states = describe_peers(self._peers.values(), statuses)
                raise TimeoutError(f"no leader within {timeout:g} s\n{states}\n{self.logs()}")
            time.sleep(POLL_S)

    def follower(self, timeout: float = 10.0) -> str:
        """Returns the node id of an answering peer that is not the leader."""
        leader = self.leader(timeout)
        return next(node_id for node_id in self.answering if node_id != leader)

    def wait_applied_equal(self, timeout: float = 10.0) -> int:
        """Waits until all answering peers have applied what is committed now; returns its index."""
        self.leader(timeout)
        target = max(status.commit_index for status in self.statuses().values())

        def caught_up() -> bool:
            statuses = self.statuses()
            return len(statuses) == len(self.answering) and all(
                status.applied_index >= target for status in statuses.values()
            )

        self.wait_until(caught_up, f"all peers applied index {target}", timeout)
        return target

    def assert_equal_logs_and_hashes(self, timeout: float = 10.0) -> int:
        """Compares state hash and log of all answering peers; returns the last compared index.

        Raises:
            AssertionError: two peers differ. The text has the first difference.
        """
        index = self.wait_applied_equal(timeout)
        hashes = {
            node_id: self.status(node_id, at_index=index).state_hash.hex()
            for node_id in self.answering
        }
        if len(set(hashes.values())) != 1 or not all(hashes.values()):
            raise AssertionError(f"state hashes differ at index {index}: {hashes}")
        entries = {
            node_id: self._probe.entries(self.address(node_id), index) for node_id in self.answering
        }
        # Each peer compacts its log at another time: compare the entries that all of them still
        # have.
        since = max((log[0][0] for log in entries.values() if log), default=0)
        first, *others = entries
        expected = [line for line in entries[first] if line[0] >= since]
        for node_id in others:
            log = [line for line in entries[node_id] if line[0] >= since]
            for ours, theirs in zip_longest(expected, log):
                if ours != theirs:
                    raise AssertionError(f"logs differ: {first} {ours}, {node_id} {theirs}")
        return index
