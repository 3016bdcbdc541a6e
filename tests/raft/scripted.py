"""One peer of the core, whose messages the test writes. Its disk is done after each input."""

from gaia_grpc.raft.effects import ReadId
from gaia_grpc.raft.messages import (
    AppendRequest,
    AppendResponse,
    Envelope,
    PreVoteResponse,
    VoteResponse,
)
from tests.support.cluster import Peer, configuration, make_config, names
from tests.support.memory_log import MemoryLog

HEARTBEAT, LEASE, TIMEOUT = 3, 10, 20
"""In ticks, as `make_config` sets them."""


class Scripted(Peer):
    """The inputs return what the peer sent for them, as pairs of a receiver and a payload."""

    def __init__(self, name="n1", voters=3, learners=(), stored=None, **limits):
        self.sent, self.last_round = [], 0
        config = make_config(name, names(voters), learners, **limits)
        super().__init__(config, MemoryLog(stored), self._note)

    def _note(self, envelope):
        self.sent.append((envelope.to_node, envelope.payload))
        if isinstance(envelope.payload, AppendRequest):
            self.last_round = envelope.payload.round

    def output(self):
        self.settle()
        sent, self.sent = self.sent, []
        return sent

    def step(self, sender, payload, term=None):
        """Only hands the message over: nothing is written or sent yet."""
        term = self.node.term if term is None else term
        self.node.step(Envelope(sender, self.node_id, term, payload))

    def hear(self, sender, payload, term=None):
        self.step(sender, payload, term)
        return self.output()

    def tick(self, count=1):
        for _ in range(count):
            self.node.tick()
            self.settle()
        return self.output()

    def ticks_until(self, condition, most=1000):
        for count in range(most):
            if condition():
                return count
            self.tick()
        raise AssertionError(f"not within {most} ticks")

    def ask_for_votes(self):
        """Becomes a candidate in the next term."""
        self.node.campaign()
        term = self.node.term + 1
        for voter in self.others():
            self.step(voter, PreVoteResponse(True), term)
        return self.output()

    def win(self):
        """Becomes the leader of the next term; no follower has responded to it yet."""
        self.ask_for_votes()
        for voter in self.others():
            self.step(voter, VoteResponse(True))
        return self.output()

    def others(self):
        return [name for name in self.node.members.voters if name != self.node_id]

    def confirm(self, *senders, index=None, round=None):
        """These followers confirm the whole log and the last round, unless others are given."""
        index = self.node.last_index if index is None else index
        response = AppendResponse(True, index, 0, 0, 0, self.last_round if round is None else round)
        for sender in senders:
            self.step(sender, response)
        return self.output()

    def refuse(self, sender, rejected, hint, round=None):
        round = self.last_round if round is None else round
        return self.hear(sender, AppendResponse(False, 0, rejected, hint, self.node.term, round))

    def write(self, count=1):
        self.node.propose([b"x"] * count)
        return self.output()

    def read(self, number=1):
        self.node.request_read(ReadId(self.node_id, 1, number))
        return self.output()

    def change(self, voters, learners=""):
        self.node.propose_configuration(configuration(voters.split(), learners.split()))
        return self.output()

    @property
    def granted(self):
        """The number and the index of each read that may be served."""
        return [(grant.read_id.counter, grant.index) for grant in self.grants]


def leading(voters=3, learners=(), **options):
    """Returns n1 as a leader whose first entry all members have confirmed."""
    peer = Scripted("n1", voters, learners, **options)
    peer.win()
    peer.confirm(*peer.others(), *learners)
    return peer


def heartbeat(previous=(0, 0), commit=0, round=1, lost=0):
    """`previous` is a term and an index."""
    return append(previous, (), commit, round, lost)


def append(previous, entries, commit=0, round=1, lost=0):
    return AppendRequest(previous[1], previous[0], tuple(entries), commit, round, None, lost)


def to(name, sent):
    return [payload for receiver, payload in sent if receiver == name]


def receivers(kind, sent):
    return [receiver for receiver, payload in sent if isinstance(payload, kind)]
