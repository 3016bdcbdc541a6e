"""A leader's view of one follower: where its log ends, and how much may be under way to it."""

from collections import deque
from dataclasses import dataclass, field
from enum import Enum

from gaia_grpc.raft.messages import AppendResponse
from gaia_grpc.raft.types import Index, NodeId


class ProgressState(Enum):
    """How appends are sent."""

    PROBE = 0
    """The leader does not know yet where the logs meet: one append, then wait for its answer."""
    REPLICATE = 1
    """The logs meet at `match_index`. `next_index` runs ahead, up to the window's size."""
    SNAPSHOT = 2
    """The follower needs compacted entries: a snapshot is on its way, beside it only heartbeats."""


class Heartbeat(Enum):
    """The reason to send the next append even without entries."""

    NONE = 0
    READ = 1
    """For a read round. It is sent at `match_index`, which is on the follower's disk, so that the
    answer waits for no write there."""
    TICK = 2
    """For the timer. Sent at `next_index - 1`, so that the follower refuses after a lost append."""


@dataclass(frozen=True, slots=True)
class PeerProgress:
    """One follower as shown in a leader's status; `state` is probe, replicate or snapshot."""

    state: str
    match_index: Index
    next_index: Index
    inflight: int
    """Appends with entries that are not answered yet."""
    heard_ticks_ago: int
    snapshot_index: Index = Index(0)
    """Last index of the snapshot on its way; 0 if there is none."""
    stored_ticks_ago: int = 0
    """Time since the follower last stored an entry, or confirmed that none was waiting for it."""


@dataclass(slots=True)
class Progress:
    """One follower as its leader sees it.

    Invariant: 0 <= match_index < next_index; within a term only `start_anew` lowers match_index.
    """

    node_id: NodeId
    is_voter: bool
    next_index: Index
    last_heard_ticks: int
    """The leader's tick count at the last response that was not from a busy disk."""
    match_index: Index = Index(0)
    state: ProgressState = ProgressState.PROBE
    probe_sent: bool = False
    window: deque[Index] = field(default_factory=deque)
    """The last index of each append under way, oldest first."""
    commit_sent: Index = Index(0)
    """The commit index that the follower will know once all sent messages have arrived."""
    snapshot_index: Index = Index(0)
    """Last index of the snapshot on its way; only valid in SNAPSHOT."""
    delivered_ticks: int | None = None
    """The leader's tick count when that snapshot had arrived; None while it is on its way."""
    round_acknowledged: int = 0
    heartbeat: Heartbeat = Heartbeat.NONE
    round_of_match: int = 0
    """The leader's round when `match_index` last rose."""
    first_round: int = 0
    """Answers to earlier rounds may be from before the follower went back in time."""
    lost_index: Index = Index(0)
    """Not 0 if it went back in time: it counts for no commit or read until it has this entry."""
    last_busy_ticks: int = 0
    """The tick count at the last response that confirmed none of the entries under way.

    It counts for check-quorum (thesis 6.2), but a follower that stores nothing is not healthy."""
    last_stored_ticks: int = field(init=False)
    """The tick count at the last response that confirmed new entries, or all that there are."""

    def __post_init__(self) -> None:
        self.last_stored_ticks = self.last_heard_ticks

    @property
    def last_response_ticks(self) -> int:
        return max(self.last_heard_ticks, self.last_busy_ticks)

    def note_response(self, response: AppendResponse, now_ticks: int) -> None:
        if response.match_index <= self.match_index and response.success and self.window:
            self.last_busy_ticks = now_ticks
        else:
            self.last_heard_ticks = now_ticks
            is_news = response.match_index > self.match_index
            if response.success and (is_news or self.state is ProgressState.REPLICATE):
                self.last_stored_ticks = now_ticks

    def went_back(self, refusal: AppendResponse) -> bool:
        """Whether the follower has less than it confirmed, as after an older copy of its disk.

        A late refusal looks the same, but can't name a round that began after the confirmation.
        """
        return refusal.round > self.round_of_match and (
            refusal.rejected_index <= self.match_index or refusal.hint_index < self.match_index
        )

    def start_anew(self, next_index: Index, lost_index: Index, first_round: int) -> None:
        """Forgets all that the follower confirmed."""
        self.lost_index = max(self.lost_index, lost_index)
        self.match_index, self.round_acknowledged, self.first_round = Index(0), 0, first_round
        self.probe(next_index)

    def acknowledge(self, match_index: Index) -> bool:
        """Notes that the follower holds our log up to `match_index`; True if that is news."""
        is_news = match_index > self.match_index
        if is_news:
            self.match_index = match_index
            if match_index >= self.lost_index:
                self.lost_index = Index(0)
        if self.state is ProgressState.PROBE:
            if is_news or match_index + 1 == self.next_index:
                self._replicate()
            return is_news
        if self.state is ProgressState.SNAPSHOT:
            return is_news  # `leave_snapshot` decides
        window = self.window
        while window and window[0] <= match_index:
            window.popleft()
        if self.next_index <= match_index:
            self.next_index = Index(match_index + 1)
        return is_news

    def refuse(self, rejected_index: Index, hint_index: Index) -> bool:
        """Handles a refusal at `rejected_index`; the logs may meet at `hint_index` or before.

        Returns False for an outdated answer: `rejected_index` has matched since, or the answer does
        not belong to the probe under way.
        """
        if rejected_index <= self.match_index or self.state is ProgressState.SNAPSHOT:
            return False
        if self.state is ProgressState.PROBE and rejected_index != self.next_index - 1:
            return False
        self.probe(Index(min(rejected_index, hint_index + 1)))
        return True

    def probe(self, next_index: Index) -> None:
        """Goes back to sending one append at a time, from `next_index` on."""
        self.state = ProgressState.PROBE
        self.probe_sent = False
        self.delivered_ticks = None
        self.window.clear()
        self.next_index = Index(max(next_index, self.match_index + 1))
        self.commit_sent = self.match_index

    def await_snapshot(self, index: Index) -> None:
        """Notes that a snapshot up to `index` was offered."""
        self.state = ProgressState.SNAPSHOT
        self.window.clear()
        self.commit_sent = self.match_index
        self.snapshot_index = index
        self.delivered_ticks = None

    def skip_compacted(self, first_index: Index) -> None:
        """Probes at the start of the log, as the entries at `next_index` are compacted.

        Only a refusal leads to a snapshot. The follower may already hold those entries, and a peer
        that does not answer gets nothing large.
        """
        waits = self.state is ProgressState.PROBE and self.probe_sent
        self.probe(first_index)
        self.probe_sent = waits

    def leave_snapshot(self, first_index: Index) -> None:
        """Sends entries again as soon as the leader's log, from `first_index` on, allows it.

        It does not matter how the follower got its entries: perhaps from another snapshot. If it
        has this snapshot, but the leader has compacted the entries after it meanwhile, it gets a
        newer one.
        """
        if self.match_index + 1 >= first_index:
            self._replicate()
        elif self.match_index >= self.snapshot_index:
            self.probe(Index(self.match_index + 1))

    def view(self, now_ticks: int) -> PeerProgress:
        return PeerProgress(
            self.state.name.lower(),
            self.match_index,
            self.next_index,
            len(self.window),
            now_ticks - self.last_heard_ticks,
            self.snapshot_index if self.state is ProgressState.SNAPSHOT else Index(0),
            now_ticks - self.last_stored_ticks,
        )

    def _replicate(self) -> None:
        self.state = ProgressState.REPLICATE
        self.probe_sent = False
        self.delivered_ticks = None
        self.next_index = Index(self.match_index + 1)
