"""The last hour of a cluster: figures in steps of 15 s, and what happened.

A web process keeps it in memory. After its start the hour begins anew.
"""

import statistics
import time
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from typing import Any

from gaia.cluster.v1 import cluster_pb2

STEP_MS = 15_000
HOUR_MS = 3_600_000
LOST_AFTER = 3
"""A peer is lost once it did not answer so many times in a row."""
GAP_LOOKS = 4
"""The pause of a change of leaders is the longest answer time of so many looks."""

Statuses = Mapping[str, cluster_pb2.GetStatusResponse | None]
"""By client address; None if the peer does not answer."""


@dataclass(slots=True)
class _Step:
    begin_ms: int
    answers_ms: list[float] = field(default_factory=list)
    metrics: int = 0
    waiting: int = 0
    reigns: list[dict[str, Any]] = field(default_factory=list)
    """Each leader with its start time; the id is empty while nobody leads."""


class Hour:
    """Takes one look a second; returns the records that changed."""

    def __init__(self) -> None:
        self._step = _Step(0)
        self._accepted: dict[str, int] = {}
        self._missed: dict[str, int] = {}
        self._names: dict[str, str] = {}
        self._last_leader: cluster_pb2.GetStatusResponse | None = None
        self._has_leader = False
        self._longest_ms: list[float] = []
        self._change: dict[str, Any] | None = None
        """A change of leaders that is not told yet."""
        self._events = 0

    def look(
        self,
        statuses: Statuses,
        answers_ms: Sequence[float],
        waiting: int | None,
        at_ms: int = 0,
        unanswered_ms: float = 0.0,
    ) -> tuple[dict[str, Any], dict[str, Any]]:
        """Adds one look.

        Args:
            statuses: the answers of all peers.
            answers_ms: how long the linearizable reads since the last look took.
            waiting: tasks that wait for a claim; None if no peer told.
            at_ms: wall time; now if it is 0.
            unanswered_ms: how long the present read has waited.

        Returns: the current step and new events, each by a key.
        """
        at_ms = at_ms or time.time_ns() // 1_000_000
        self._longest_ms = [*self._longest_ms, max(answers_ms, default=0.0)][-GAP_LOOKS:]
        if at_ms - self._step.begin_ms >= STEP_MS:
            self._step = _Step(at_ms // STEP_MS * STEP_MS)
        step = self._step
        step.answers_ms.extend(answers_ms or [unanswered_ms])
        step.metrics += self._new_metrics(statuses)
        step.waiting = step.waiting if waiting is None else waiting
        found = self._lost_and_back(statuses, at_ms)
        if self._change is not None and answers_ms:
            # Only now, because the read that waited for the new leader has ended.
            found.insert(0, {**self._change, "gap_ms": round(max(self._longest_ms))})
            self._change = None
        leader_id = self._note_leader(statuses, at_ms)
        if not step.reigns or step.reigns[-1]["leader_id"] != leader_id:
            step.reigns.append({"from_ms": at_ms, "leader_id": leader_id})
        events = {}
        for event in found:
            self._events += 1
            events[str(self._events)] = event
        return {str(step.begin_ms): _record(step, at_ms)}, events

    def _new_metrics(self, statuses: Statuses) -> int:
        total = 0
        for address, status in statuses.items():
            if status is not None:
                accepted = status.metrics.accepted_total
                # A peer that was started again counts from 0.
                total += max(accepted - self._accepted.get(address, accepted), 0)
                self._accepted[address] = accepted
        return total

    def _lost_and_back(self, statuses: Statuses, at_ms: int) -> list[dict[str, Any]]:
        found: list[dict[str, Any]] = []
        for address, status in statuses.items():
            missed = self._missed.get(address, 0)
            if status is None:
                self._missed[address] = missed + 1
                if missed + 1 == LOST_AFTER and address in self._names:
                    found.append({"kind": "lost", "at_ms": at_ms, "node_id": self._names[address]})
                continue
            if missed >= LOST_AFTER and address in self._names:
                found.append({"kind": "back", "at_ms": at_ms, "node_id": status.node_id})
            self._missed[address] = 0
            self._names[address] = status.node_id
        return found

    def _note_leader(self, statuses: Statuses, at_ms: int) -> str:
        """Returns the id of the leader; empty if there is none."""
        leaders = [each for each in statuses.values() if each and leads(each)]
        had_leader, self._has_leader = self._has_leader, bool(leaders)
        if not leaders:
            return ""
        # A leader that was cut off may not know of its successor yet.
        leader = max(leaders, key=lambda each: each.term)
        former, self._last_leader = self._last_leader or leader, leader
        is_elected_again = not had_leader and former.term != leader.term
        if former.node_id != leader.node_id or is_elected_again:
            names = {"node_id": leader.node_id, "former": former.node_id}
            self._change = {"kind": "leader", "at_ms": at_ms, **names}
        return leader.node_id


def leads(status: cluster_pb2.GetStatusResponse) -> bool:
    """Returns whether a peer is the leader. A replica names itself, although nobody leads."""
    return status.leader_id == status.node_id and status.role != cluster_pb2.PEER_ROLE_REPLICA


def _record(step: _Step, at_ms: int) -> dict[str, Any]:
    length_s = min(max(at_ms - step.begin_ms, 1_000), STEP_MS) / 1000
    answers_ms = sorted(step.answers_ms)
    return {
        "begin_ms": step.begin_ms,
        "leader_id": step.reigns[-1]["leader_id"],
        "reigns": list(step.reigns),
        "metrics_per_s": round(step.metrics / length_s, 1),
        "answer_ms": round(statistics.median(answers_ms), 1),
        "slow_ms": round(answers_ms[-1 - len(answers_ms) // 100], 1),
        "waiting": step.waiting,
    }
