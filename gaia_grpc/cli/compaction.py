"""Makes every peer take a snapshot, which erases deleted data from its disk."""

import time

from gaia.cluster.v1 import cluster_pb2
from gaia.task.v1 import task_pb2

from gaia_grpc.cli.ask import ask, ask_peer
from gaia_grpc.cli.connect import cell_addresses, peer_statuses, running_peers
from gaia_grpc.errors import GaiaError, UnavailableError

REACH_TIMEOUT_S = 5.0
COMPACT_TIMEOUT_S = 60.0
PAUSE_S = 0.1
NO_TASK_ID = "t-000000000000"


def erase_expired_tasks(cluster: str) -> None:
    """Erases tasks that are only in the logs."""
    # Peers keep the end of their log unless it precedes a deletion. The user has confirmed none,
    # so this one must not match a task.
    request = task_pb2.BulkUpdateTasksRequest(
        action=task_pb2.BULK_ACTION_DELETE, filter=task_pb2.TaskFilter(task_id=NO_TASK_ID)
    )
    response = ask(cluster, lambda peer: peer.tasks.BulkUpdateTasks, request)
    erase_tasks(cluster, response.applied_index)


def erase_tasks(cluster: str, deletion_index: int) -> None:
    """Erases deleted tasks from all disks. Raises `UnavailableError` if a peer fails to."""
    if left := compact_all(cluster, deletion_index):
        raise UnavailableError(
            f"deleted, but some disks still hold the tasks: {'; '.join(left)}. Each peer erases "
            "them by itself once it has caught up"
        )


def compact_all(cluster: str, through_index: int) -> list[str]:
    """Makes every member take a snapshot at or after an entry; returns the failures."""
    answers = running_peers(peer_statuses(cell_addresses(cluster), REACH_TIMEOUT_S))
    members = {member.node_id for answer in answers.values() for member in answer.peers}
    addresses = {answer.node_id: address for address, answer in answers.items()}
    deadline_s = time.monotonic() + COMPACT_TIMEOUT_S
    found = [
        (node_id, _take_snapshot(addresses.get(node_id, ""), through_index, deadline_s))
        for node_id in sorted(members)
    ]
    return [f"{node_id}: {wrong}" for node_id, wrong in found if wrong]


def _take_snapshot(address: str, through_index: int, deadline_s: float) -> str:
    """Repeats the request while the peer is behind; returns the reason of a failure, or nothing."""
    if not address:
        return "it does not answer; start it, or add its client address to --cluster if it runs"
    request = cluster_pb2.TakeSnapshotRequest()
    while (left_s := deadline_s - time.monotonic()) > 0:
        try:
            taken = ask_peer(address, lambda peer: peer.cluster.TakeSnapshot, request, left_s)
        except GaiaError as error:
            return error.message
        if taken.index >= through_index:
            return ""
        time.sleep(PAUSE_S)
    return "it is behind the other peers"
