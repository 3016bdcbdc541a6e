"""Applies entries to the state machine, and to a twin that came from one of its snapshots.

Each exception is a fault, and so is each difference in results, timers, answers and snapshots.
"""

import asyncio
from collections import Counter

from gaia.command.v1 import command_pb2, query_pb2

from gaia_grpc.node.api import Applied
from gaia_grpc.node.topics import TopicBoard
from gaia_grpc.raft.types import EntryKind
from gaia_grpc.state.base.commands import stamp
from gaia_grpc.state.base.declarations import COMMANDS
from gaia_grpc.state.machine import StateMachine
from gaia_grpc.state.restore import SnapshotDecoder
from tests.swarm.accepted import count_accepted
from tests.swarm.faults import Fault, difference, fault_of, snapshot_difference

START_MS = 1_800_000_000_000
WATCHES = {"watch_tasks", "watch_sessions", "window_changes", "answer_changes", "get_places"}
"""These queries read recent changes, which are in no snapshot. So the twin may differ."""


class Stopped(asyncio.CancelledError):
    """Ends a call after a fault. No service catches it, so it causes no second fault."""


class Log:
    def __init__(self, *, asks_twin, is_traced):
        """Some runs ask only the machine, to find queries that change what apply does."""
        self.machine, self.twin, self._asks_twin = StateMachine(), None, asks_twin
        self.topics = TopicBoard()
        self.stamp_ms = self.wall_ms = START_MS
        self.faults, self.has_stopped = [], False
        self.accepted = Counter()
        self.entries, self.handled_bytes = [], 0
        self.trace = [] if is_traced else None
        self._slow_snapshot = None

    def say(self, text):
        if self.trace is not None:
            self.trace.append(f"{max(self.machine.elapsed_ms - START_MS, 0):>12} {text}")

    def note(self, fault, *, stops=True):
        if not self.has_stopped:
            self.faults.append(fault)
        self.has_stopped = self.has_stopped or stops

    def pass_time(self, length_ms):
        self.stamp_ms += length_ms
        self.wall_ms += length_ms

    def knows(self, command_name):
        return COMMANDS[command_name].level <= self.machine.feature_level

    def timers(self):
        return self.machine._context.timers.live()

    def setting_ms(self, name):
        return self.machine._context.settings.milliseconds(name)

    def setting_number(self, name):
        return self.machine._context.settings.number(name)

    # --- entries

    def do(self, **fields):
        """Applies a command that a peer proposes by itself."""
        return self.propose(command_pb2.Command(**fields).SerializeToString())

    def propose(self, command):
        return self.append(stamp(command, self.stamp_ms, self.wall_ms))

    def append(self, data, kind=EntryKind.COMMAND):
        if self.has_stopped:
            raise Stopped
        index = self.machine.applied_index + 1
        result = self._apply(self.machine, "apply", index, kind, data)
        self.entries.append((kind, data))
        self.handled_bytes += len(data) + len(result)
        if kind == EntryKind.COMMAND:
            count_accepted(self.accepted, data, result)
        self.stamp_ms = max(self.stamp_ms, self.machine.stamp_ms)
        self.topics.touch(touched := self.machine.take_touched())
        if self.twin is not None:
            self._apply_to_twin((index, kind, data), result, touched)
        if self._slow_snapshot is not None:
            self._continue_snapshot(1 + index % 3)
        return Applied(1, index, result)

    def _apply(self, machine, fault_kind, *entry):
        try:
            return machine.apply(*entry)
        except Exception as error:
            self.note(fault_of(fault_kind, error))
            raise Stopped from None

    def _apply_to_twin(self, entry, expected, touched):
        result = self._apply(self.twin, "apply after a reload", *entry)
        twin_touched = self.twin.take_touched()
        if result != expected:
            field, text = difference(command_pb2.CommandResult, expected, result)
            self.note(Fault("twin", f"result of {_name_of(entry)} in {field}", text))
        elif twin_touched != touched:
            text = f"{touched}\nbut the twin has {twin_touched}"
            self.note(Fault("twin", f"topics of {_name_of(entry)}", text), stops=False)
        elif self.twin.next_due_ms() != self.machine.next_due_ms():
            self._compare_timers()

    def _compare_timers(self):
        ours, theirs = self.timers(), self.twin._context.timers.live()
        if ours != theirs:
            odd = [each for each in (*ours, *theirs) if (each in ours) != (each in theirs)]
            text = f"at {self.machine.elapsed_ms}, only one of them has {odd[:5]}"
            self.note(Fault("twin", f"timer {odd[0][1] if odd else 'order'}", text), stops=False)
            self.twin = None

    # --- queries

    def answer(self, query):
        result = self._query(self.machine, "query", query)
        if self.twin is not None and self._asks_twin:
            theirs = self._query(self.twin, "query after a reload", query)
            name = query_pb2.Query.FromString(query).WhichOneof("body")
            if theirs != result and name not in WATCHES:
                field, text = difference(query_pb2.QueryResult, result, theirs)
                self.note(Fault("twin", f"answer to {name} in {field}", text), stops=False)
        return result

    def ask(self, **fields):
        """Looks up what exists, for the tester itself. The twin is not asked."""
        found = self._query(self.machine, "query", query_pb2.Query(**fields).SerializeToString())
        return getattr(query_pb2.QueryResult.FromString(found), next(iter(fields)))

    def _query(self, machine, fault_kind, query):
        try:
            result = machine.query(query, self.stamp_ms)
        except Exception as error:
            self.note(fault_of(fault_kind, error), stops=False)
            raise Stopped from None
        self.handled_bytes += len(result)
        return result

    # --- snapshots

    def snapshot(self, *, renews_twin, is_slow):
        """Compares the twin's snapshot. A slow one is taken once more while entries go on."""
        while self._slow_snapshot is not None:
            self._continue_snapshot(1_000)
        try:
            whole = b"".join(self.machine.encode())
            theirs = whole if self.twin is None else b"".join(self.twin.encode())
            if is_slow:
                self._slow_snapshot = self.machine.begin_snapshot(), [], whole
        except Exception as error:
            self.note(fault_of("snapshot", error))
            return
        self.handled_bytes += 4 * len(whole)
        self._check_timers()
        if theirs != whole:
            where, text = snapshot_difference(whole, theirs)
            self.note(Fault("twin", f"snapshot in {where}", text), stops=False)
        if renews_twin or theirs != whole:
            try:
                decoder = SnapshotDecoder()
                decoder.feed(whole)
                self.twin = decoder.finish()
            except Exception as error:
                self.note(fault_of("reload", error))
                return
            self._compare_timers()

    def _check_timers(self):
        """A reloaded timer gets another serial number, so that must never decide the order."""
        counts = Counter((kind, key) for _, kind, key in self.timers())
        for (kind, key), count in counts.items():
            if count > 1:
                self.note(Fault("timer set twice", kind, f"for {key}"), stops=False)
        if self.twin is not None:
            self._compare_timers()

    def _continue_snapshot(self, records):
        encoder, taken, whole = self._slow_snapshot
        try:
            taken.append(data := encoder.take(records))
        except Exception as error:
            self.note(fault_of("slow snapshot", error))
            self._slow_snapshot = None
            return
        if not data:
            self._slow_snapshot = None
            if (slow := b"".join(taken)) != whole:
                self.note(Fault("slow snapshot", *snapshot_difference(whole, slow)), stops=False)


def _name_of(entry):
    _, _, data = entry
    return command_pb2.Command.FromString(data).WhichOneof("body")
