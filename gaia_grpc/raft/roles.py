"""The four roles, each with the data that only it has, and the changes between them.

    FOLLOWER --timeout--> PRE_CANDIDATE --quorum would vote--> CANDIDATE --quorum votes--> LEADER
        ^                      |                                   |                         |
        +----------------------+---- a leader, a higher term, ------+-- or no quorum ---------+

A follower that the leader told to take over (`TimeoutNow`) becomes a candidate at once. A candidate
whose election timed out asks for pre-votes again: a peer that can't win must not raise its term.
"""

from dataclasses import dataclass, field

from gaia_grpc.raft.effects import RoleName
from gaia_grpc.raft.progress import Progress
from gaia_grpc.raft.reads import ReadQueue
from gaia_grpc.raft.types import NO_NODE, Index, NodeId


@dataclass(slots=True)
class Follower:
    """Answers others. `leader_id` is the leader of the current term, if this peer has heard one."""

    leader_id: NodeId = NO_NODE
    lost_leader_id: NodeId = NO_NODE
    """The leader of this term whose process is known to be gone; kept for repeated campaigns."""
    awaits_candidate: bool = False
    """Whether it has voted or given way to a rival, so that a timeout means a failed election."""
    round_seen: int = 0
    awaited_index: Index = Index(0)
    """A commit index of the leader. A newer one replaces it only once this peer has reached it."""
    awaited_ticks: int = 0
    was_late: bool = False
    """Whether it took too long to reach the index before that."""


@dataclass(slots=True)
class PreCandidate:
    """Asks whether it could win an election (thesis 9.6). Its term has not changed."""

    votes: dict[NodeId, bool]
    lost_leader_id: NodeId = NO_NODE


@dataclass(slots=True)
class Candidate:
    """Has raised its term. Its own vote is in `votes` only once it is on disk."""

    votes: dict[NodeId, bool] = field(default_factory=dict)


@dataclass(slots=True)
class Leader:
    term_start: Index
    """Index of this term's no-op. Until that is committed, the leader serves no reads."""
    progress: tuple[Progress, ...] = ()
    """All other members, sorted by node id."""
    progress_of: dict[NodeId, Progress] = field(default_factory=dict)
    round: int = 1
    reads: ReadQueue = field(default_factory=ReadQueue)
    ticks: int = 0
    heartbeat_elapsed_ticks: int = 0
    must_send: bool = True
    """Whether something changed that may let an append go out in this turn."""
    transfer_to: NodeId = NO_NODE
    transfer_elapsed_ticks: int = 0
    timeout_now_sent: bool = False


Role = Follower | PreCandidate | Candidate | Leader

# A follower without a vote is called a learner; it is no role of its own.
ROLE_NAMES: dict[type[Role], RoleName] = {
    Follower: RoleName.FOLLOWER,
    PreCandidate: RoleName.PRE_CANDIDATE,
    Candidate: RoleName.CANDIDATE,
    Leader: RoleName.LEADER,
}

ALLOWED_TRANSITIONS: dict[RoleName, tuple[RoleName, ...]] = {
    RoleName.FOLLOWER: (RoleName.FOLLOWER, RoleName.PRE_CANDIDATE, RoleName.CANDIDATE),
    RoleName.PRE_CANDIDATE: (RoleName.FOLLOWER, RoleName.PRE_CANDIDATE, RoleName.CANDIDATE),
    RoleName.CANDIDATE: (RoleName.FOLLOWER, RoleName.PRE_CANDIDATE, RoleName.LEADER),
    RoleName.LEADER: (RoleName.FOLLOWER,),
}
