"""Blocking calls to single peers, each on a lasting channel."""

import threading
from collections.abc import Callable, Sequence

import grpc
from gaia.cluster.v1 import cluster_pb2
from gaia.cluster.v1.cluster_pb2_grpc import ClusterServiceStub

from gaia_grpc.common.channels import CONNECT_OPTIONS
from gaia_grpc.common.credentials import find_credentials, open_channel

TIMEOUT_S = 10.0

LogLine = tuple[int, int, int, bytes]
"""(index, term, kind, checksum) of one log entry."""


class Probe:
    """Reads status and log of single peers, and changes members. Any thread may use it."""

    def __init__(self, credentials: Callable[[], str] = str) -> None:
        """`credentials` returns the path of a credentials file, empty for an open cluster."""
        self._lock = threading.Lock()
        self._credentials = credentials
        self._channels: dict[str, tuple[grpc.Channel, grpc.Channel]] = {}

    def _stub(self, address: str) -> ClusterServiceStub:
        with self._lock:
            if address not in self._channels:
                credentials = find_credentials(self._credentials())
                self._channels[address] = open_channel(address, CONNECT_OPTIONS, credentials)
            return ClusterServiceStub(self._channels[address][0])

    def status(self, address: str, at_index: int = 0) -> cluster_pb2.GetStatusResponse:
        """Returns the status of the peer at `address`."""
        return self._stub(address).GetStatus(
            cluster_pb2.GetStatusRequest(at_index=at_index), timeout=TIMEOUT_S
        )

    def entries(self, address: str, through_index: int) -> list[LogLine]:
        """Returns the committed log of the peer at `address`, up to an index."""
        request = cluster_pb2.ListLogEntriesRequest(page_size=10_000)
        found: list[LogLine] = []
        while True:
            page = self._stub(address).ListLogEntries(request, timeout=TIMEOUT_S)
            found += [
                (entry.index, entry.term, entry.kind, entry.checksum)
                for entry in page.entries
                if entry.index <= through_index
            ]
            reached = bool(page.entries) and page.entries[-1].index >= through_index
            if reached or not page.next_page_token:
                return found
            request.page_token = page.next_page_token

    def add_peer(
        self, address: str, node_id: str, peer_address: str, timeout_s: float
    ) -> Sequence[cluster_pb2.PeerStatus]:
        """Asks the peer at `address` to add a member; returns all members."""
        request = cluster_pb2.AddPeerRequest(node_id=node_id, peer_address=peer_address)
        return self._stub(address).AddPeer(request, timeout=timeout_s).peers

    def remove_peer(self, address: str, node_id: str, timeout_s: float) -> None:
        """Asks the peer at `address` to remove a member."""
        self._stub(address).RemovePeer(
            cluster_pb2.RemovePeerRequest(node_id=node_id), timeout=timeout_s
        )

    def close(self) -> None:
        """Closes the channels. The next call opens new ones."""
        with self._lock:
            channels, self._channels = list(self._channels.values()), {}
        for _, channel in channels:
            channel.close()
