"""The replicas of a cell, by what each says about itself once a second.

Nobody keeps a list of them: they come and go. One that leaves on purpose says so. One that falls
silent is reported as lost, and forgotten after an hour.
"""

import asyncio
from collections.abc import Callable
from dataclasses import dataclass

import structlog
from gaia.raft.v1 import raft_pb2
from google.protobuf.message import DecodeError

from gaia_grpc.common.levels import SERVED_LEVEL
from gaia_grpc.node.api import MemberStatus
from gaia_grpc.node.members.membership import level_refusal
from gaia_grpc.node.snapshots.rota import place_of

EVERY_S = 1.0
LIVING_S = 3.5
"""A replica that was silent for so long no longer takes its turns. Nobody speaks for all before it
has listened for so long."""
FORGOTTEN_S = 3_600.0
_LONG_MS = 1_000_000_000

log = structlog.get_logger("gaia.node")


@dataclass(slots=True)
class _Heard:
    said: raft_pb2.ReplicaAnnouncement
    at_s: float
    wall_ms: int
    """This replica's wall clock at that moment."""


class Presence:
    """The other replicas as this one hears them."""

    def __init__(self, own: raft_pb2.ReplicaAnnouncement, on_newcomer: Callable[[], None]) -> None:
        """`own` names this replica; the owner keeps its other fields up to date.

        `on_newcomer` is called when a replica is heard for the first time since its start.
        """
        self.own = own
        self._on_newcomer = on_newcomer
        self._is_name_shared = False
        self._loop = asyncio.get_running_loop()
        self._began_s = self._loop.time()
        self._heard: dict[str, _Heard] = {}
        self._leaving: dict[str, _Heard] = {}

    def note(self, data: bytes, wall_ms: int) -> raft_pb2.ReplicaAnnouncement | None:
        """Notes what a replica has said; returns it unless it is this one or of another cluster."""
        try:
            said = raft_pb2.ReplicaAnnouncement.FromString(data)
        except DecodeError:
            return None
        if said.peer_uuid == self.own.peer_uuid or said.cluster_id != self.own.cluster_id:
            return None
        if said.node_id == self.own.node_id:
            if not self._is_name_shared:
                log.error("name_used_twice", node=said.node_id, other=said.client_address)
            self._is_name_shared = True
        elif said.leaving or self._has_left(said):
            self._heard.pop(said.node_id, None)
            self._leaving[said.node_id] = _Heard(said, self._loop.time(), wall_ms)
        else:
            self._leaving.pop(said.node_id, None)
            known = self._heard.get(said.node_id)
            if known is None or known.said.peer_uuid != said.peer_uuid:
                self._on_newcomer()
                if refusal := level_refusal(said.node_id, said.feature_level):
                    log.error("replica_too_old", detail=refusal)
            self._heard[said.node_id] = _Heard(said, self._loop.time(), wall_ms)
        return said

    def _has_left(self, said: raft_pb2.ReplicaAnnouncement) -> bool:
        """Whether this process has begun to stop. Its regular announcements go on until it ends."""
        left = self._leaving.get(said.node_id)
        return left is not None and left.said.peer_uuid == said.peer_uuid

    @property
    def is_settled(self) -> bool:
        """Whether every living replica was heard by now."""
        return self._loop.time() - self._began_s >= LIVING_S

    def rank(self) -> int:
        """Returns how many living replicas come before this one by their name."""
        return sum(name < self.own.node_id for name in self._living())

    def place(self) -> float | None:
        """Returns this replica's place among the living ones; see `rota.place_of`."""
        return place_of(self.own.node_id, {self.own.node_id, *self._living()})

    def clock_leads_ms(self) -> list[int]:
        """Returns by how much the wall clock of each living replica was ahead of this one's."""
        living = [self._heard[name] for name in self._living()]
        return [each.said.wall_ms - each.wall_ms for each in living if each.said.wall_ms]

    def _living(self) -> list[str]:
        since_s = self._loop.time() - LIVING_S
        return sorted(name for name, heard in self._heard.items() if heard.at_s >= since_s)

    def silent_ms(self, known: tuple[str, ...] = ()) -> dict[str, int]:
        """Returns for how long each other replica was silent, sorted by name.

        `known` are those that were reported as lost, maybe before this one was started.
        """
        now_s = self._loop.time()
        for table in (self._heard, self._leaving):
            for name in [name for name, each in table.items() if now_s - each.at_s > FORGOTTEN_S]:
                del table[name]
        silent = {name: int(1000 * (now_s - each.at_s)) for name, each in self._heard.items()}
        if now_s - self._began_s <= FORGOTTEN_S:
            for name in known:
                silent.setdefault(name, _LONG_MS)
        silent.pop(self.own.node_id, None)
        return dict(sorted(silent.items()))

    # --- feature levels ---

    @property
    def feature_level(self) -> int:
        """The highest level that this replica understands."""
        return self.own.feature_level

    def common_feature_level(self) -> int:
        """Returns the highest level that all replicas understand, the silent ones included.

        A silent one counts with at least `SERVED_LEVEL`, or its loss would keep old data closed.
        One that leaves counts until it is silent, since it applies entries while its calls end.
        """
        if not self.is_settled:
            return 0
        living = self._living()
        levels = (
            max(each.said.feature_level, 0 if name in living else SERVED_LEVEL)
            for name, each in self._heard.items()
        )
        since_s = self._loop.time() - LIVING_S
        leaving = (
            each.said.feature_level for each in self._leaving.values() if each.at_s >= since_s
        )
        return min([self.feature_level, *levels, *leaving])

    # --- status ---

    def members(self) -> tuple[MemberStatus, ...]:
        """Returns all replicas, this one included, sorted by name."""
        living = self._living()
        found = {name: (each.said, name in living) for name, each in self._heard.items()}
        found[self.own.node_id] = self.own, True
        return tuple(
            MemberStatus(
                node_id=name,
                peer_uuid=said.peer_uuid,
                peer_address="",
                client_address=said.client_address,
                reachable=reachable,
                match_index=said.applied.index,
                voter=True,
                feature_level=said.feature_level,
                software_version=said.software_version,
            )
            for name, (said, reachable) in sorted(found.items())
        )
