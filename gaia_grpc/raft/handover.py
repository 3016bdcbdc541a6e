"""Leadership transfer and changes of the members (thesis 3.10 and chapter 4).

Only one voter changes at a time, and each change is in force once it is appended. A leader that
removes itself leads on until the removal is committed, without counting itself. Then it hands over
(thesis 4.2.2).
"""

from gaia_grpc.errors import ConfigurationRefusedError, InvalidArgumentError
from gaia_grpc.raft import leading
from gaia_grpc.raft.core import Core
from gaia_grpc.raft.membership import flaw_of_change
from gaia_grpc.raft.messages import TimeoutNow
from gaia_grpc.raft.roles import Leader
from gaia_grpc.raft.types import NO_NODE, Entry, EntryId, EntryKind, Index, NodeId


def start_transfer(core: Core, leader: Leader, to_node: NodeId) -> None:
    """Stops taking proposals, and starts to hand over to `to_node` (thesis 3.10)."""
    if to_node not in core.members.voters:
        raise InvalidArgumentError(f"{to_node} is not a voter of this cluster")
    if to_node == core.node_id or leader.transfer_to == to_node:
        return
    leader.transfer_to = to_node
    leader.transfer_elapsed_ticks = 0
    leader.timeout_now_sent = False
    leader.must_send = True


def continue_transfer(core: Core, leader: Leader) -> None:
    """Tells the successor to start an election, once it has the whole log (thesis 3.10).

    A removed leader picks a successor by itself and steps down.
    """
    if not core.is_voter and core.is_removed and leader.transfer_to == NO_NODE:
        leader.transfer_to = _furthest_voter(core, leader)
        leader.transfer_elapsed_ticks = 0
        leader.timeout_now_sent = False
    if leader.transfer_to == NO_NODE or leader.timeout_now_sent:
        return
    if leader.progress_of[leader.transfer_to].match_index == core.log.last_index:
        leader.timeout_now_sent = True
        core.send(leader.transfer_to, TimeoutNow())
        if core.is_removed:
            core.become_follower(core.term, NO_NODE)


def step_down(core: Core, leader: Leader) -> None:
    """Gives up leadership now. The furthest voter need not wait for its election timeout."""
    successor = _furthest_voter(core, leader)
    if successor != NO_NODE:
        core.send(successor, TimeoutNow())
    core.become_follower(core.term, NO_NODE)


def _furthest_voter(core: Core, leader: Leader) -> NodeId:
    """Returns the voter with the longest log, of those heard lately if any; else `NO_NODE`."""
    lately = leader.ticks - core.config.election_ticks_min
    voters = [each for each in leader.progress if each.is_voter]
    if not voters:
        return NO_NODE
    best = max(voters, key=lambda each: (each.last_response_ticks > lately, each.match_index))
    return best.node_id


def propose_configuration(core: Core, leader: Leader, data: bytes) -> EntryId:
    """Appends a configuration, which is in force at once (thesis 4.1).

    An entry of this term must be committed first. The log may hold a configuration of an older
    leader, and until then the majorities of the two need not overlap (a bug of the thesis,
    corrected in 2015).
    """
    if core.commit_index < leader.term_start:
        raise ConfigurationRefusedError("this leader has not committed an entry of its term yet")
    if not core.configuration_is_committed:
        raise ConfigurationRefusedError("the change of the members before is not committed yet")
    flaw = flaw_of_change(core.members, core.configurations.decode(data))
    if flaw is not None:
        raise ConfigurationRefusedError(flaw)
    index = Index(core.log.last_index + 1)
    core.append((Entry(core.term, index, EntryKind.CONFIGURATION, data),))
    leading.follow_configuration(core, leader)
    leading.advance_commit(core, leader)
    leading.grant_reads(core, leader)
    return EntryId(core.term, index)
