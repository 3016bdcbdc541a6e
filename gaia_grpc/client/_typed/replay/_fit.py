"""Compares a run of a flow with what earlier runs have stored: their outcomes and children.

A run that skips some of them probably has changed code. The same comparison tells `patched`,
`continue_as_new` and the check whether an earlier run got further.
"""

from __future__ import annotations

import math
from collections.abc import Mapping
from contextlib import suppress

from gaia.task.v1 import task_pb2

from gaia_grpc.client._typed.replay._journal import Entry, Journal, Kind
from gaia_grpc.client._typed.replay._order import Call, Order
from gaia_grpc.client._typed.replay._rounds import HAD_PASSED_START
from gaia_grpc.client._typed.waits._children import (
    WAIT_SUFFIXES,
    Children,
    end_ms_of,
    group_of,
    is_message,
)
from gaia_grpc.common.task_parts import CONTINUED_TEXT, WAIT_TYPE, parse_wait
from gaia_grpc.errors import GaiaError

FAILURE_EVENTS = (
    task_pb2.TASK_EVENT_KIND_ATTEMPT_FAILED,
    task_pb2.TASK_EVENT_KIND_CLAIM_EXPIRED,
    task_pb2.TASK_EVENT_KIND_SESSION_LOST,
    task_pb2.TASK_EVENT_KIND_REQUEUED,
)


class Fit:
    def __init__(self, journal: Journal, order: Order, children: Children | None) -> None:
        self._journal, self._order, self._children = journal, order, children
        self.groups: dict[str, str] = {}
        """The `group_of` each map and wait that this run has called, by the name of the call."""
        self._started: list[task_pb2.Task] | None = None
        self._may_have_stopped_early = False
        """Whether a check has stopped at a wait that an earlier run may have passed."""

    async def has_children_ahead(self) -> bool:
        """Returns whether the children show that an earlier run got further than this one."""
        order = self._order
        # Until the function sees a new outcome, it repeats the run that began its open waits.
        open_names = () if order.has_new_outcome else {each.name for each in order.calls}
        passed = {group for name, group in self.groups.items() if name not in open_names}
        return bool(_newer_than(passed, await self._started_children()))

    async def has_returned_before(self, call: Call, finished: list[task_pb2.Task]) -> bool:
        """Returns whether an earlier run has seen the end of this map or wait.

        A flow without steps stores no outcomes. Then only a child that began later shows it.
        """
        if call.entry is not None:
            return True
        if (newest := await self._newest_uncalled()) is None:
            return False
        is_later = newest.create_time.ToMilliseconds() >= max(map(end_ms_of, finished), default=0)
        if self._order.has_stored_outcomes:
            self._may_have_stopped_early |= is_later  # a message can be read without saving
            return False
        self._may_have_stopped_early |= not (is_later or call.is_timed)  # a child may be requeued
        return is_later

    async def has_replayed_all(self) -> bool:
        """Returns whether no stored outcome and no child is left to compare."""
        return not self._order.is_replaying and await self._newest_uncalled() is None

    async def _newest_uncalled(self) -> task_pb2.Task | None:
        groups, children = {*self.groups.values()}, reversed(await self._started_children())
        return next((at for at in children if group_of(at.idempotency_key) not in groups), None)

    async def was_further(self, read_counts: Mapping[str, int]) -> bool:
        """Returns whether an earlier run went on from where this one ends its round.

        The answer fails the flow, so it must be False wherever unchanged code takes another path.
        So `read_counts` has only the mailboxes of which unchanged code reads as many in each run.
        """
        if (children := self._children) is None:
            return False
        earlier = (await children.of_earlier_runs())[self._journal.children_before_retry :]
        if not await self._shows_more(children, earlier, read_counts):  # spares a call
            return False
        flow = await children.read_flow()
        if flow.last_error.startswith(HAD_PASSED_START):  # a requeue alone must repeat nothing
            return True
        if _follows_failure(flow):  # it may take another path
            return False
        recent = await self._started_since_failure(earlier, flow)
        return await self._shows_more(children, recent, read_counts)

    async def _shows_more(
        self, children: Children, earlier: list[task_pb2.Task], read_counts: Mapping[str, int]
    ) -> bool:
        """Returns whether the journal or these children have calls that this run has not made."""
        if not self._order.has_new_outcome and self._order.has_expected_calls_ahead:
            return True
        if any(_reads_beyond(each, read_counts) for each in earlier):
            return True
        return await self._has_waited_for_later_map(children, earlier)

    async def _has_waited_for_later_map(
        self, children: Children, earlier: list[task_pb2.Task]
    ) -> bool:
        """Returns whether an earlier run has waited for a map that this run has not reached.

        Only the children show that: the journal lacks a map that has not returned, and all maps of
        a flow without steps.
        """
        if self._order.has_new_outcome and self._journal.has_steps:
            return False
        ahead = _newer_than({*self.groups.values()}, earlier)
        starts = [at.create_time.ToMilliseconds() for at in ahead if at.task_type != WAIT_TYPE]
        # An older one has followed other outcomes, before a child was requeued.
        if not (starts := [each for each in starts if each > self._order.latest_end_ms]):
            return False
        # Otherwise a branch may have begun it just before a run ended here, and was then lost.
        history = (await children.read_flow()).history
        releases = (each for each in history if each.kind == task_pb2.TASK_EVENT_KIND_RELEASED)
        return any(each.time.ToMilliseconds() >= starts[0] for each in releases)

    async def report_skipped(self, *, is_complete: bool, is_suspended: bool = False) -> None:
        """Reports the stored outcomes and the children that this run has skipped.

        `is_complete` says that the function has made all calls that it can make in this run.
        """
        children = self._children
        if children is None or self._journal.is_foreign:  # its own checkpoint may let it skip
            return
        with suppress(GaiaError):  # the outcome of the run matters more
            compares_all = is_complete or children.is_dry
            entries, groups = self._order.skipped(is_complete=compares_all), {*self.groups.values()}
            started = await self._started_children() if compares_all else []
            unused = [each for each in started if group_of(each.idempotency_key) not in groups]
            # After a failure, this is the last run that can tell another path from changed code.
            uncalled = self._order.skipped(is_complete=True) if is_suspended else entries
            if not uncalled and not unused:
                return
            flow = await children.read_flow()
            if follows_failure := _follows_failure(flow):  # it may take another path
                self._journal.stop_comparing(uncalled)
            else:  # such a path may have left children
                unused = await self._started_since_failure(unused, flow)
            skipped = [*map(_describe_entry, entries)]
            skipped += [_describe_child(each.idempotency_key) for each in unused]
            if skipped:
                is_certain = not follows_failure and is_complete == compares_all
                is_certain &= not self._may_have_stopped_early
                children.report_skipped(list(dict.fromkeys(skipped)), is_certain=is_certain)

    async def _started_since_failure(
        self, children: list[task_pb2.Task], flow: task_pb2.Task
    ) -> list[task_pb2.Task]:
        """Only the journal knows of a step that has failed before a `Pause` or `Release`."""
        earlier = await self._children.of_earlier_runs() if self._children else []
        retried_ids = {each.task_id for each in earlier[: self._journal.children_before_retry]}
        failed_ms = _last_failure_ms(flow)
        newer = (each for each in children if each.create_time.ToMilliseconds() > failed_ms)
        return [each for each in newer if each.task_id not in retried_ids]

    async def _started_children(self) -> list[task_pb2.Task]:
        """Returns the children that the function has started in earlier runs, the oldest first."""
        if self._started is None:
            children = await self._children.of_earlier_runs() if self._children else []
            self._started = list(filter(is_awaited, children[self._journal.discarded_children :]))
        return self._started


def _last_failure_ms(flow: task_pb2.Task) -> float:
    """If that event has left the history, this returns a later time."""
    events = [each for each in flow.history if each.kind in FAILURE_EVENTS]
    if not events and flow.last_error:
        events = flow.history[:1]
    return events[-1].time.ToMilliseconds() if events else -math.inf


def _follows_failure(flow: task_pb2.Task) -> bool:
    """Returns whether the flow has failed, or was requeued, since its last wait or round began."""
    has_waited = flow.state == task_pb2.TASK_STATE_BLOCKED
    for event in reversed(flow.history):
        if event.kind in FAILURE_EVENTS:
            return True
        is_release = event.kind == task_pb2.TASK_EVENT_KIND_RELEASED
        if is_release and (has_waited or event.error == CONTINUED_TEXT):
            return False
        has_waited |= event.kind == task_pb2.TASK_EVENT_KIND_UNBLOCKED
    return bool(flow.last_error)  # the history has only the newest events


def _newer_than(groups: set[str], children: list[task_pb2.Task]) -> list[task_pb2.Task]:
    """Returns the children that follow the last one of these groups."""
    end = len(children)
    while end and group_of(children[end - 1].idempotency_key) not in groups:
        end -= 1
    return children[end:]


def _reads_beyond(child: task_pb2.Task, read_counts: Mapping[str, int]) -> bool:
    """Returns whether the child waits for a message, in a run that had read more than these."""
    key = child.idempotency_key
    if child.task_type != WAIT_TYPE or is_message(child) or parse_wait(key)[0] != "mailbox":
        return False
    name, read_count, *_ = key.split("/")
    return name in read_counts and int(read_count) > read_counts[name]


def is_awaited(child: task_pb2.Task) -> bool:
    """Returns whether the flow's function has started this child, to wait for it.

    The others all last 1 ms: messages, signals that came early or in an earlier round, and the wait
    that reports the last read message.
    """
    if child.task_type != WAIT_TYPE or child.idempotency_key.endswith("//sleep"):
        return True
    return child.available_time.ToMilliseconds() - child.create_time.ToMilliseconds() > 1


def _describe_entry(entry: Entry) -> str:
    if entry.name.endswith(WAIT_SUFFIXES):
        return _describe_child(entry.name)
    return f"the {'map' if entry.kind == Kind.MAP else 'step'} {entry.name!r}"


def _describe_child(key: str) -> str:
    """Returns a text such as `the signal 'verdict'`."""
    kind, name = parse_wait(key) if key.endswith(WAIT_SUFFIXES) else ("map", group_of(key))
    return f"the {kind} {name!r}"
