"""Describes the peers of one cell, for `gaia status` with and without `--all`."""

from __future__ import annotations

from collections.abc import Mapping, Sequence

from gaia.cluster.v1 import cluster_pb2
from gaia.cluster.v1.cluster_pb2 import PEER_ROLE_REPLICA
from google.protobuf import json_format

Answers = Mapping[str, cluster_pb2.GetStatusResponse | None]


def are_replicas(living: Sequence[cluster_pb2.GetStatusResponse]) -> bool:
    return any(answer.role == PEER_ROLE_REPLICA for answer in living)


def who_writes(living: Sequence[cluster_pb2.GetStatusResponse]) -> str:
    """Returns in a few words who accepts writes."""
    if not are_replicas(living):
        leader = find_writer(living)
        if not leader and any(answer.out_of_space for answer in living):
            return "too many disks are full to store writes"
        return f"leader {leader}" if leader else "no leader"
    writers = ", ".join(sorted(answer.node_id for answer in living if answer.writable))
    if writers:
        return f"writes go through {writers} to {living[0].engine}"
    return f"no replica can write to {living[0].engine}; their logs say why"


def own_problem(answer: cluster_pb2.GetStatusResponse) -> str:
    """Returns why a peer serves no clients and what to do, if the cause is at that peer."""
    name = answer.node_id
    if answer.disk_full:
        return f"the disk of {name} is full: free some space"
    if not answer.loading or answer.role == PEER_ROLE_REPLICA:  # that may be waiting for NATS
        return ""
    if any(member.peer_uuid == answer.peer_uuid for member in answer.peers):
        return f"{name} is loading its state: wait for it"
    return (
        f"{name} is not a member of a cluster yet: start the other founding peers, or add it "
        "with `gaia peers add`"
    )


def find_writer(living: Sequence[cluster_pb2.GetStatusResponse]) -> str:
    """Returns the leader or a replica that accepts writes; empty if there is none.

    A leader that can't be reached from here accepts them through the other peers.
    """
    by_name = {answer.node_id: answer for answer in living}
    best = (by_name.get(answer.leader_id, answer) for answer in living)
    return next((answer.leader_id for answer in best if answer.writable), "")


def peers_as_json(answers: Answers) -> list[dict[str, object]]:
    """Returns the peers as `--json` prints them."""
    return [
        {"address": address, "reachable": answer is not None}
        | (json_format.MessageToDict(answer) if answer else {})
        for address, answer in answers.items()
    ]
