"""Majorities: pure arithmetic over the voters."""

from collections.abc import Mapping, Sequence
from enum import Enum

from gaia_grpc.raft.types import NodeId


class VoteResult(Enum):
    PENDING = 0
    WON = 1
    LOST = 2


def majority(voter_count: int) -> int:
    """Returns the smallest size at which any two groups of voters share a member."""
    return voter_count // 2 + 1


def reached_by_majority(values: Sequence[int]) -> int:
    """Returns the largest value that a majority has reached; `values` has one number a voter.

    Of match indexes this is the commit candidate (5.3). Of heartbeat rounds it is the last
    confirmed one (thesis 6.4). Of the ticks of last answers it is the time of the last quorum.
    """
    return sorted(values)[len(values) - majority(len(values))]


def tally(voters: Sequence[NodeId], votes: Mapping[NodeId, bool]) -> VoteResult:
    """Counts the votes of `voters` only; a missing vote may still arrive."""
    granted = refused = 0
    for voter in voters:
        vote = votes.get(voter)
        granted += vote is True
        refused += vote is False
    needed = majority(len(voters))
    if granted >= needed:
        return VoteResult.WON
    return VoteResult.LOST if len(voters) - refused < needed else VoteResult.PENDING
