"""Downloads a snapshot of a running cluster that is no older than the start of the command."""

from __future__ import annotations

from collections.abc import Iterator
from pathlib import Path
from typing import TYPE_CHECKING, Any

from gaia_grpc.cli.output import print_note
from gaia_grpc.errors import GaiaError, UnavailableError

if TYPE_CHECKING:
    from gaia.cluster.v1 import cluster_pb2, cluster_pb2_grpc

    from gaia_grpc.cli.upkeep.peers import Answers
    from gaia_grpc.recovery import Recovered

TIMEOUT_S = 600.0
MAX_SNAPSHOTS = 3
DOWNLOADS_PER_SNAPSHOT = 7
"""A load balancer may send each call to another peer. Round robin reaches all with these."""


def download_backup(
    answers: Answers, addresses: list[str], file: Path, passphrase: bytes
) -> Recovered:
    """Makes the leader take a snapshot, and saves it as a backup."""
    import grpc
    from gaia.cluster.v1 import cluster_pb2_grpc

    from gaia_grpc.cli.rpc import open_channel, to_command_error
    from gaia_grpc.recovery import save_backup

    address, status = _choose_source(answers, addresses)
    try:
        with open_channel(address) as channel:
            stub = cluster_pb2_grpc.ClusterServiceStub(channel)
            head, pieces = _open_current(stub, address, status)
            return save_backup(file, head.index, head.term, head.sha256, pieces, passphrase)
    except grpc.RpcError as error:
        raise to_command_error(error) from error


def _open_current(
    stub: cluster_pb2_grpc.ClusterServiceStub, address: str, status: cluster_pb2.GetStatusResponse
) -> tuple[cluster_pb2.SnapshotFile, Iterator[bytes]]:
    """Returns the description and the content of a snapshot with all that `status` reports."""
    import grpc
    from gaia.cluster.v1 import cluster_pb2

    for _ in range(MAX_SNAPSHOTS):
        refusal = _take_snapshot(stub, status)
        for _ in range(DOWNLOADS_PER_SNAPSHOT):
            stream: Any = stub.DownloadSnapshot(
                cluster_pb2.DownloadSnapshotRequest(), timeout=TIMEOUT_S
            )
            try:
                head = next(stream).file
            except grpc.RpcError as error:
                if error.code() is grpc.StatusCode.NOT_FOUND:  # this peer has no snapshot
                    continue
                raise
            if head.cluster_id == status.cluster_id and head.index >= status.applied_index:
                return head, (message.data for message in stream)
            stream.cancel()
        if refusal is not None:
            raise refusal
    raise UnavailableError(
        f"no backup was written: {address} sent no snapshot with the current data (entry "
        f"{status.applied_index}); if it is a load balancer, give --cluster the client address of "
        f"{status.node_id} instead"
    )


def _take_snapshot(
    stub: cluster_pb2_grpc.ClusterServiceStub, status: cluster_pb2.GetStatusResponse
) -> GaiaError | None:
    """Returns the error of a replica: it keeps a snapshot that it can't store in its stream."""
    import grpc
    from gaia.cluster.v1 import cluster_pb2

    from gaia_grpc.cli.rpc import to_command_error

    try:
        stub.TakeSnapshot(cluster_pb2.TakeSnapshotRequest(), timeout=TIMEOUT_S)
    except grpc.RpcError as error:
        if status.role != cluster_pb2.PEER_ROLE_REPLICA:
            raise
        return to_command_error(error)
    return None


def _choose_source(answers: Answers, given: list[str]) -> tuple[str, cluster_pb2.GetStatusResponse]:
    """Returns the leader. If a stream has failed, its replicas hold all that is left: then the
    furthest of those that were given."""
    from gaia.cluster.v1 import cluster_pb2

    living = [(address, answer) for address, answer in answers.items() if answer]
    for address, answer in living:
        if answer.writable and answer.leader_id == answer.node_id:
            return address, answer
    replicas = [each for each in living if each[1].role == cluster_pb2.PEER_ROLE_REPLICA]
    if not replicas:
        raise UnavailableError(
            "no leader with a majority of the peers answers here; if there is one, add its client "
            "address to --cluster; to save the data of one peer, stop it and use --data-dir"
        )
    address, answer = max(replicas, key=lambda each: (each[0] in given, each[1].applied_index))
    print_note(f"no peer takes writes: the backup holds what {answer.node_id} has applied")
    return address, answer
