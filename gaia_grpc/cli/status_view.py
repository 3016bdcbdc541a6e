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
        return f"leader {leader}" if leader else "no leader"
    writers = ", ".join(sorted(answer.node_id for answer in living if answer.writable))
    if writers:
        return f"writes go through {writers} to {living[0].engine}"
    return f"no replica can write to {living[0].engine}; their logs say why"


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
