"""Blanks the log entry at which a bug in apply has stopped all peers.

The entry becomes a NOOP with the same term and index. So votes, commit indexes and configurations
stay valid, which they would not after a cut. A write is acknowledged only after its whole entry is
applied, so nothing is lost if no peer has ever got past the entry. Each directory must prove that
(storage/applied.py). A peer that keeps the old entry stops at it again, or at the next comparison
of state hashes.
"""

import json
import shlex
from collections import Counter
from collections.abc import Callable, Iterator, Sequence
from contextlib import closing
from dataclasses import dataclass
from pathlib import Path

from gaia.command.v1 import command_pb2

from gaia_grpc.errors import FailedPreconditionError
from gaia_grpc.offline.recovery import load_snapshot
from gaia_grpc.raft.types import Entry, EntryKind, WriteBatch
from gaia_grpc.state.base.failure import ApplyError, Stage
from gaia_grpc.state.locks.store import LEASE_TIMER
from gaia_grpc.state.machine import StateMachine
from gaia_grpc.state.sessions.record import session_id_of
from gaia_grpc.state.sessions.table import HEALTH_TIMER
from gaia_grpc.state.spanning.schedules import TIMER as SCHEDULE_TIMER
from gaia_grpc.state.tasks.optional_fields import DEADLINE_TIMER
from gaia_grpc.state.tasks.record import task_id_of
from gaia_grpc.state.tasks.store import AVAILABLE_TIMER, CLAIM_TIMER
from gaia_grpc.storage.applied import AppliedBound
from gaia_grpc.storage.directory import DataDirectory, Identity
from gaia_grpc.storage.stopped import read_stopped

LEVEL_COMMANDS = ("found_cluster", "raise_feature_level", "restore_cluster")
"""They fail on purpose in a version that is too old."""
PEERS_COMMANDS = (
    "appoint_operator",
    "catch_up",
    "renew_cluster",
    "report_certificate",
    "report_peer",
)


@dataclass(frozen=True, slots=True)
class Failure:
    """An entry that can't be applied."""

    entry: Entry
    error: ApplyError

    @property
    def needs_held_timers(self) -> bool:
        """Whether the next leader would repeat the entry, unless it holds its timers."""
        return self.error.command in ("advance_time", "run_schedule")

    @property
    def is_from_peers(self) -> bool:
        """Whether the peers propose this command themselves, even while they hold their timers."""
        return self.error.command in PEERS_COMMANDS

    @property
    def removal_command(self) -> str:
        """The shell command that removes the failing timer's record; empty if there is none."""
        kind, key = self.error.timer or ("", "")
        if self.error.command == "run_schedule":
            # In an entry with several commands, the operator has to find the due schedule.
            run = command_pb2.Command.FromString(self.entry.data).run_schedule
            kind, key = SCHEDULE_TIMER, run.name or "NAME"
        name = shlex.quote(str(key))
        if name.startswith("-"):
            name = f"-- {name}"
        if kind == HEALTH_TIMER:
            body = json.dumps({"session_id": session_id_of(int(key))})
            return f"gaia call SessionService/DeregisterSession {shlex.quote(body)}"
        if kind in (CLAIM_TIMER, AVAILABLE_TIMER, DEADLINE_TIMER):
            return f"gaia tasks cancel {task_id_of(int(key))}"
        if kind == SCHEDULE_TIMER:
            return f"gaia schedules pause {name}"
        if kind == LEASE_TIMER:
            return f"gaia locks release --holder HOLDER --token TOKEN {name}"
        return ""


@dataclass(frozen=True, slots=True)
class Risk:
    """The loss if a peer has applied the entry after all."""

    reason: str
    requests: Counter[tuple[str, str]]
    """The entry's commands, by name and sender. Empty if this peer lacks the entry."""
    later_entries: int
    """Entries with commands, whose results may change."""


def find_failure(path: Path) -> Failure | None:
    """Returns the first entry that a stopped peer can't apply. Raises like `read_stopped`."""
    _, machine, entries, _ = _read(path)
    return _replay(machine, entries)


def repair_directory(
    path: Path, term: int, index: int, *, write: bool, force: Callable[[Risk], None] | None = None
) -> Failure | None:
    """Replays the log of a stopped peer up to an entry, and with `write` blanks it if it fails.

    Returns None if this peer lacks the entry, or has it blank. Raises `FailedPreconditionError` if
    some peer may have applied it, or if blanking can't help. Otherwise raises like `read_stopped`.
    If only the proof is missing, `force` gets the risk, before anything is written.
    """
    identity, machine, entries, applied = _read(path)
    if machine.applied_index >= index:
        raise _refusal(f"{identity.node_id} has a snapshot from after that entry")
    tail = [each for each in entries if each.index >= index]
    if not tail or tail[0].term != term:
        if term <= applied.led_term or (not tail and index <= applied.last_index):
            _go_without_proof(identity, (), force)
        return None
    if tail[0].kind is not EntryKind.COMMAND:
        return None
    failure = _replay(machine, [each for each in entries if each.index <= index])
    if failure is None:
        raise _refusal(f"{identity.node_id} can apply that entry")
    if (first := failure.entry).index != index:
        raise _refusal(f"{identity.node_id} fails earlier, at entry {first.term}/{first.index}")
    _check_cause(failure.error)
    _check_nothing_followed(tail)
    if applied.covers(term, index):
        _go_without_proof(identity, tail, force)
    if write:
        _blank_first(path, identity, tail)
    return failure


def _read(path: Path) -> tuple[Identity, StateMachine, list[Entry], AppliedBound]:
    """Returns the state of the peer's snapshot, the entries after it, and which were applied."""
    with read_stopped(path) as stopped:
        machine = load_snapshot(stopped)
        entries = [each for each in stopped.restored.entries if each.index > machine.applied_index]
        return stopped.identity, machine, entries, stopped.applied


def _replay(machine: StateMachine, entries: Sequence[Entry]) -> Failure | None:
    for entry in entries:
        try:
            machine.apply(entry.index, int(entry.kind), entry.data)
        except ApplyError as error:
            return Failure(entry, error)
    return None


def _check_cause(error: ApplyError) -> None:
    if isinstance(error.__cause__, MemoryError):
        raise _refusal("memory ran out, and a peer with more may have applied that entry")
    if error.stage is Stage.DECODING or error.command in LEVEL_COMMANDS:
        raise _refusal(f"{error.message}; a newer version may have applied it")
    if error.stage is Stage.ERASING:
        raise FailedPreconditionError(
            f"{error.message}. The next entry would fail too, so only a fixed version helps"
        )


def _check_nothing_followed(tail: Sequence[Entry]) -> None:
    for entry in (each for each in tail if each.kind is EntryKind.COMMAND):
        # A new leader takes commands only after it has applied all earlier entries.
        if entry.term > tail[0].term:
            raise _refusal(
                f"the cluster went on after that entry, as entry {entry.index} shows. If the "
                "other peers serve, replace this one; otherwise install the previous version"
            )


def _go_without_proof(
    identity: Identity, tail: Sequence[Entry], force: Callable[[Risk], None] | None
) -> None:
    reason = (
        f"{identity.node_id} may have applied that entry: it has got past it before, or was killed "
        "or ran an older version since then"
    )
    if force is None:
        raise _refusal(
            f"{reason}. Install a version that gets past it, or see what --force would risk"
        )
    requests = Counter(each for entry in tail[:1] for each in _requests_in(entry.data))
    force(Risk(reason, requests, sum(each.kind is EntryKind.COMMAND for each in tail[1:])))


def _requests_in(data: bytes, outer_sender: str = "") -> Iterator[tuple[str, str]]:
    """Yields the name and the sender of each command."""
    command = command_pb2.Command.FromString(data)
    sender = command.principal or command.client_id or outer_sender
    if parts := [*command.bundle.commands, *command.merged_calls.bodies]:
        for each in parts:
            yield from _requests_in(each, sender)
    else:
        yield command.WhichOneof("body") or "unknown", sender


def _blank_first(path: Path, identity: Identity, tail: Sequence[Entry]) -> None:
    """Rewrites the end of the log in one transaction, so a crash leaves the old or the new one."""
    with closing(DataDirectory.open(path, identity.node_id)) as directory:
        if directory.identity().boot != identity.boot + 1:
            raise FailedPreconditionError(
                f"{identity.node_id} has run during the check: stop it, and repeat this command"
            )
        blank = Entry(tail[0].term, tail[0].index, EntryKind.NOOP, b"")
        directory.log.write([WriteBatch(1, None, (blank, *tail[1:]))])


def _refusal(reason: str) -> FailedPreconditionError:
    return FailedPreconditionError(f"{reason}. Change no peer: that could lose acknowledged writes")
