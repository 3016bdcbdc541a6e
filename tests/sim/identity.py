"""Identities: a member is a name with its data directory. `n4.2` is the second one of n4."""

from collections.abc import Callable, Sequence
from dataclasses import dataclass
from functools import lru_cache

from gaia_grpc.raft.messages import AppendResponse, Envelope, Payload, PreVoteResponse, VoteResponse
from gaia_grpc.raft.types import Members, NodeId

ANSWERS = (AppendResponse, PreVoteResponse, VoteResponse)


@dataclass(frozen=True, slots=True)
class Membership:
    voters: tuple[str, ...] = ()
    learners: tuple[str, ...] = ()

    def identity_of(self, name: str) -> str:
        """Returns the identity of the member with that name; empty if there is none."""
        return _identities(self).get(name, "")

    def encode(self) -> bytes:
        """Returns the content of a CONFIGURATION entry."""
        return ",".join(self.voters).encode() + b"+" + ",".join(self.learners).encode()


def name_of(identity: str) -> str:
    return identity.partition(".")[0]


@lru_cache(maxsize=1 << 12)
def _identities(members: Membership) -> dict[str, str]:
    return {name_of(each): each for each in members.voters + members.learners}


@lru_cache(maxsize=1 << 12)
def membership(data: bytes) -> Membership:
    """Returns the inverse of `Membership.encode`; no members if `data` is empty."""
    voters, _, learners = data.decode().partition("+")
    return Membership(*(tuple(filter(None, part.split(","))) for part in (voters, learners)))


def decoder_for(identity: str) -> Callable[[bytes], Members]:
    """Works like `decode_members_for` of `gaia_grpc.node.members.membership`: a member with this
    peer's name but other data counts as a stranger."""

    def names(identities: Sequence[str]) -> tuple[NodeId, ...]:
        own = name_of(identity)
        return tuple(
            sorted(
                NodeId(each if name_of(each) == own and each != identity else name_of(each))
                for each in identities
            )
        )

    def decode(data: bytes) -> Members:
        found = membership(data)
        return Members(names(found.voters), names(found.learners))

    return decode


@dataclass(frozen=True, slots=True)
class Packet:
    """An envelope on its way, with the identity that its sender means."""

    envelope: Envelope
    from_identity: str
    to_identity: str

    @property
    def from_node(self) -> NodeId:
        return self.envelope.from_node

    @property
    def to_node(self) -> NodeId:
        return self.envelope.to_node

    @property
    def payload(self) -> Payload:
        return self.envelope.payload


def accepts(own: str, members: Membership, packet: Packet) -> bool:
    """Checks a sender as the drivers do. An answer counts only if it is from the very machine that
    was asked. A request may be from a machine that has taken over a name, by a configuration that a
    lagging peer does not know yet: it may be the leader that brings it."""
    if packet.to_identity != own:
        return False
    known = members.identity_of(packet.from_node)
    return known in ("", packet.from_identity) or not isinstance(packet.payload, ANSWERS)
