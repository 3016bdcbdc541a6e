"""Compares a run of a flow with what earlier runs have stored: their outcomes and children.

A run that skips some of them probably has changed code. The same comparison tells `patched` whether
an earlier run got further.
"""

from __future__ import annotations

from contextlib import suppress

from gaia.task.v1 import task_pb2

from gaia_grpc.client._typed._children import WAIT_SUFFIXES, Children, group_of, is_given_up
from gaia_grpc.client._typed._journal import Entry, Journal, Kind
from gaia_grpc.client._typed._order import Order
from gaia_grpc.client.task_results import FINISHED
from gaia_grpc.common.task_parts import WAIT_TYPE, parse_wait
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

    async def has_children_ahead(self) -> bool:
        """Returns whether the children show that an earlier run got further than this one."""
        order = self._order
        # Until the function sees a new outcome, it repeats the run that began its open waits.
        open_names = () if order.has_new_outcome else {each.name for each in order.calls}
        passed = {group for name, group in self.groups.items() if name not in open_names}
        return bool(_newer_than(passed, await self._started_children()))

    async def report_skipped(self, *, is_complete: bool) -> None:
        """`is_complete` says that the function has made all calls that it can make in this run."""
        if self._children is None:
            return
        with suppress(GaiaError):  # the outcome of the run matters more
            entries, groups = self._order.skipped(is_complete=is_complete), {*self.groups.values()}
            started = await self._started_children() if is_complete else []
            unused = [each for each in started if group_of(each.idempotency_key) not in groups]
            if not entries and all(map(is_given_up, unused)):
                return
            flow = await self._children.read_flow()
            if _follows_failure(flow):  # unchanged code may take another path than that attempt
                self._journal.expect_no_longer(entries)
                return
            if flow.last_error:  # such a path may have left children
                unused = [each for each in _newer_than(groups, started) if _is_open(each)]
            skipped = [
                *map(_describe_entry, entries),
                *(
                    _describe_child(each.idempotency_key)
                    for each in unused
                    if not is_given_up(each)
                ),
            ]
            if skipped:
                self._children.report_skipped(list(dict.fromkeys(skipped)))

    async def _started_children(self) -> list[task_pb2.Task]:
        """Returns them in their order, without those that the function has not started."""
        children = await self._children.in_order() if self._children else []
        current = children[self._journal.discarded_children :]
        return [each for each in current if _is_awaited(each)]


def _follows_failure(flow: task_pb2.Task) -> bool:
    """Returns whether the flow has failed, or was requeued, since it last began to wait."""
    has_waited = flow.state == task_pb2.TASK_STATE_BLOCKED
    for event in reversed(flow.history):
        if event.kind in FAILURE_EVENTS:
            return True
        if event.kind == task_pb2.TASK_EVENT_KIND_RELEASED and has_waited:
            return False
        has_waited |= event.kind == task_pb2.TASK_EVENT_KIND_UNBLOCKED
    return bool(flow.last_error)  # the history has only the newest events


def _newer_than(groups: set[str], children: list[task_pb2.Task]) -> list[task_pb2.Task]:
    """Returns the children that follow the last one of these groups."""
    end = len(children)
    while end and group_of(children[end - 1].idempotency_key) not in groups:
        end -= 1
    return children[end:]


def _is_awaited(child: task_pb2.Task) -> bool:
    """Messages, early signals and the wait that marks a flow's last read all last 1 ms."""
    if child.task_type != WAIT_TYPE or child.idempotency_key.endswith("//sleep"):
        return True
    return child.available_time.ToMilliseconds() - child.create_time.ToMilliseconds() > 1


def _is_open(child: task_pb2.Task) -> bool:
    return child.state not in FINISHED


def _describe_entry(entry: Entry) -> str:
    if entry.name.endswith(WAIT_SUFFIXES):
        return _describe_child(entry.name)
    return f"the {'map' if entry.kind == Kind.MAP else 'step'} {entry.name!r}"


def _describe_child(key: str) -> str:
    """Returns a text such as `the signal 'verdict'`."""
    kind, name = parse_wait(key) if key.endswith(WAIT_SUFFIXES) else ("map", group_of(key))
    return f"the {kind} {name!r}"
