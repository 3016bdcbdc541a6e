"""Elections: timers, pre-votes, votes and the start of a leadership transfer (5.2 and 5.4.1).

Two rules of the thesis are always on. With pre-votes (9.6) a peer that can't win does not raise its
term. With the lease (4.2.3) a peer that heard a leader within the minimum election timeout neither
votes nor takes a term from a vote request. Together with check-quorum in `leading.py`, a cluster
with one broken link keeps its leader instead of electing without end.
"""

from gaia_grpc.raft import leading
from gaia_grpc.raft.core import Core
from gaia_grpc.raft.messages import (
    PreVoteRequest,
    PreVoteResponse,
    TimeoutNow,
    VoteRequest,
    VoteResponse,
)
from gaia_grpc.raft.quorum import VoteResult, tally
from gaia_grpc.raft.roles import Candidate, Follower, Leader, PreCandidate
from gaia_grpc.raft.types import NO_NODE, NodeId, Term

ABSTAIN_TIMEOUTS = 10


def tick(core: Core) -> None:
    role, patience = core.role, core.patience
    if isinstance(role, Follower):
        role.awaited_ticks += 1
    follows = core.leader_id != NO_NODE
    if not follows and not core.durability.hard_state_is_durable():
        # The election waits for this disk. With a hanging one, the peer would also win each
        # pre-vote, and raise its term past every election.
        return
    core.election_elapsed_ticks += 1
    if follows:
        factor = patience.factor
    else:
        # A late pre-vote counts for the next request. So a peer can keep asking at the usual rate.
        factor = 1 if isinstance(role, PreCandidate) else patience.backoff
    if core.election_elapsed_ticks < factor * core.election_timeout_ticks:
        return
    if follows:
        patience.suspect((core.leader_id,))
    elif isinstance(role, Candidate) or (isinstance(role, Follower) and role.awaits_candidate):
        patience.election_failed()
    if core.may_campaign:
        start_pre_vote(core)
    else:
        core.become_follower(core.term, NO_NODE)
        if core.lost is None:  # otherwise the timer runs on, for `_abstains`
            core.restart_election_timer()


def _abstains(core: Core, request: PreVoteRequest | VoteRequest) -> bool:
    """A peer that went back in time could elect one that lacks committed entries.

    But only a leader can let it catch up. So if the others find none by themselves, it votes as it
    would have with all that it lost.
    """
    return core.lost is not None and (
        core.election_elapsed_ticks < ABSTAIN_TIMEOUTS * core.config.election_ticks_max
        or (request.last_term, request.last_index) < (core.lost.term, core.lost.index)
    )


def has_lease(core: Core) -> bool:
    """Whether this peer heard a leader so lately that it must not help another one to win."""
    if isinstance(core.role, Leader):
        return True  # check-quorum ends a leader's term of office, not a rival's request
    return (
        core.leader_id != NO_NODE
        and core.election_elapsed_ticks < core.patience.factor * core.config.election_ticks_min
    )


def start_pre_vote(core: Core) -> None:
    """Asks whether an election in the next term could be won. Term and vote stay as they are."""
    role = core.become_pre_candidate()
    request = PreVoteRequest(core.log.last_index, core.log.last_term)
    for voter in core.members.voters:
        if voter != core.node_id:
            core.send(voter, request, Term(core.term + 1))
    _count_pre_votes(core, role)


def start_election(core: Core, *, leadership_transfer: bool) -> None:
    """Raises the term and asks for votes once the own vote is on disk (5.2)."""
    core.become_candidate()
    request = VoteRequest(core.log.last_index, core.log.last_term, leadership_transfer)
    for voter in core.members.voters:
        if voter != core.node_id:
            core.send_when_durable(voter, request)


def on_pre_vote_request(
    core: Core, from_node: NodeId, asked_term: Term, request: PreVoteRequest
) -> None:
    """Grants a pre-vote if a vote would be granted now. It promises nothing, so needs no disk."""
    could_vote = asked_term > core.term or (
        asked_term == core.term
        and core.leader_id == NO_NODE
        and core.voted_for in (NO_NODE, from_node)
    )
    granted = (
        could_vote
        and not has_lease(core)
        and core.durability.hard_state_is_durable()  # otherwise an election is still under way
        and core.log.is_up_to_date(request.last_index, request.last_term)
        and not _abstains(core, request)
    )
    role = core.role
    if granted and isinstance(role, PreCandidate):
        # If two pre-candidates granted each other, both would vote for themselves. With one peer
        # of three down, nobody would win before the next timeout. So one of them gives way.
        granted = not _goes_first(core, role, from_node, asked_term, request)
        if granted:
            core.become_follower(core.term, NO_NODE, role.lost_leader_id)
    core.send(from_node, PreVoteResponse(granted), asked_term if granted else core.term)


def _goes_first(
    core: Core, role: PreCandidate, rival: NodeId, asked_term: Term, request: PreVoteRequest
) -> bool:
    """Whether the own pre-vote has crossed an equal one, and wins the tie by the lower id.

    An answer that has not come within a heartbeat is no longer waited for: it may never come.
    """
    own = (core.term + 1, core.log.last_term, core.log.last_index)
    return (
        own == (asked_term, request.last_term, request.last_index)
        and core.node_id < rival
        and rival not in role.votes
        and core.election_elapsed_ticks < core.patience.backoff * core.config.heartbeat_ticks
    )


def on_pre_vote_response(
    core: Core, from_node: NodeId, term: Term, response: PreVoteResponse
) -> None:
    """Counts an answer to the pre-vote under way. The first answer of each peer counts."""
    expected_term = core.term + 1 if response.granted else core.term
    if isinstance(core.role, PreCandidate) and term == expected_term:
        core.role.votes.setdefault(from_node, response.granted)
        _count_pre_votes(core, core.role)
    elif isinstance(core.role, Follower) and response.granted and term == expected_term:
        core.role.awaits_candidate = True  # distant pre-candidates may give way to each other


def _count_pre_votes(core: Core, role: PreCandidate) -> None:
    result = tally(core.members.voters, role.votes)
    if result is VoteResult.WON:
        start_election(core, leadership_transfer=False)
    elif result is VoteResult.LOST:
        core.become_follower(core.term, NO_NODE, role.lost_leader_id)


def on_vote_request(core: Core, from_node: NodeId, request: VoteRequest) -> None:
    """Votes once a term, for the first candidate whose log is at least as new as ours (5.4.1)."""
    granted = (
        not _abstains(core, request)
        and core.leader_id in (NO_NODE, from_node)
        and core.voted_for in (NO_NODE, from_node)
        and core.log.is_up_to_date(request.last_index, request.last_term)
    )
    if granted:
        if isinstance(core.role, PreCandidate):
            core.become_follower(core.term, NO_NODE)
        if isinstance(core.role, Follower):
            core.role.awaits_candidate = True
        core.vote_for(from_node)
        core.restart_election_timer()
    core.send_when_durable(from_node, VoteResponse(granted))


def on_vote_response(core: Core, from_node: NodeId, response: VoteResponse) -> None:
    """Counts a vote of this term. Only the first answer of each peer counts."""
    if isinstance(core.role, Candidate):
        core.role.votes.setdefault(from_node, response.granted)
        _count_votes(core, core.role)


def _count_votes(core: Core, role: Candidate) -> None:
    result = tally(core.members.voters, role.votes)
    if result is VoteResult.WON:
        leading.start_leading(core)
    elif result is VoteResult.LOST:
        core.become_follower(core.term, NO_NODE)


def on_durable(core: Core) -> None:
    """Counts the candidate's own vote, once that is on disk like every other peer's."""
    if isinstance(core.role, Candidate) and core.durability.hard_state_is_durable():
        core.role.votes[core.node_id] = True
        _count_votes(core, core.role)


def on_timeout_now(core: Core, from_node: NodeId, message: TimeoutNow) -> None:
    """Starts an election for a leader that hands over (thesis 3.10), without pre-vote or lease."""
    if isinstance(core.role, Follower) and core.may_campaign:
        start_election(core, leadership_transfer=True)


def on_peer_lost(core: Core, peer: NodeId, term: Term, *, campaign: bool) -> None:
    """Ends the lease if the lost process of `peer` led this term; may start an election at once.

    May be called again for the same leader: others may have refused the pre-vote because they had
    not noticed the loss yet. The call does nothing if a leader was heard since.
    """
    if term != core.term or not core.may_campaign:
        return
    if isinstance(core.role, Follower) and core.role.leader_id == peer:
        core.become_follower(core.term, NO_NODE, lost_leader_id=peer)
    role = core.role
    if campaign and isinstance(role, Follower | PreCandidate) and role.lost_leader_id == peer:
        start_pre_vote(core)


def on_campaign(core: Core) -> None:
    """Starts an election now, if there is neither a leader nor an election under way."""
    is_idle = isinstance(core.role, Follower | PreCandidate) and core.leader_id == NO_NODE
    if is_idle and core.may_campaign:
        start_pre_vote(core)
