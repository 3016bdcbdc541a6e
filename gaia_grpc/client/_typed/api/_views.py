"""Views of a chat's open turns, and of the flows that wait for a signal."""

from collections.abc import Callable
from dataclasses import dataclass, field
from datetime import UTC, datetime
from typing import NamedTuple

from gaia.task.v1 import task_pb2

from gaia_grpc.client._typed.api._caller import Caller
from gaia_grpc.client._typed.api._dialogs import Dialog
from gaia_grpc.client._typed.api._handle import TaskHandle
from gaia_grpc.client._typed.api._signals import Signal
from gaia_grpc.client.client import Client
from gaia_grpc.errors import UndecodableError

WAITS_PER_PAGE = 500
"""Smaller pages cost round trips, and a larger one holds up the peer's other calls."""


@dataclass(frozen=True, slots=True)
class OpenTurn[T, R]:
    """A message that the chat's state does not have yet."""

    message_id: str
    """The id with which it was asked."""
    message: T
    """Its value."""
    reply: TaskHandle[R] | None
    """None until the flow has begun the reply, which may have finished since."""


class ChatView[A, T, R](NamedTuple):
    """The result of `Task.view`."""

    state: A | None
    """The argument of the current round; None without a flow."""
    turns: list[OpenTurn[T, R]]
    """The oldest comes first."""


@dataclass(frozen=True, slots=True)
class SignalWait[R, A]:
    """An item of `Task.waiting`."""

    handle: TaskHandle[R]
    """The flow, to which you send the signal."""
    student_id: str
    """The flow's student, if it names one."""
    until: datetime
    """When the wait's time runs out."""
    _about: bytes = field(repr=False)
    _signal: Signal[object, A] = field(repr=False)

    @property
    def about(self) -> A | None:
        """The wait's value; None without one, and for a reader. Raises `UndecodableError`."""
        return self._signal._decode_about(self._about) if self._about else None


async def read_turns(
    client: Client, task_type: str, key: str, dialog: str
) -> tuple[task_pb2.Task | None, list[task_pb2.OpenTurn]]:
    """The state is that of the first page, since later pages also have turns that have ended."""
    request = task_pb2.GetFlowStateRequest(task_type=task_type, idempotency_key=key, dialog=dialog)
    first = page = await client.call(lambda peer: peer.tasks.GetFlowState, request)
    turns = list(first.turns)
    while page.next_turn:
        request.next_turn, request.without_payload = page.next_turn, True
        page = await client.call(lambda peer: peer.tasks.GetFlowState, request)
        if page.task.task_id != first.task.task_id:  # the flow has ended
            return await read_turns(client, task_type, key, dialog)
        turns += page.turns
    return first.task if first.HasField("task") else None, turns


def open_turns[T, R](
    turns: list[task_pb2.OpenTurn], dialog: Dialog[T, R], caller: Caller
) -> list[OpenTurn[T, R]]:
    """Leaves out a message of another type, which the flow will decline."""
    found = []
    for each in turns:
        try:
            message = dialog._decode(each.value)
        except UndecodableError:
            continue
        reply: TaskHandle[R] | None = None
        if each.reply_task_id:
            reply = TaskHandle(each.reply_task_id, caller, dialog._reply_codec)
            reply._task_type, reply._has_its_type = each.reply_task_type, True
        found.append(OpenTurn(each.message_id, message, reply))
    return found


def signal_wait[R, A](
    wait: task_pb2.Task, signal: Signal[object, A], handle_of: Callable[[str], TaskHandle[R]]
) -> SignalWait[R, A]:
    handle, until = handle_of(wait.parent_task_id), wait.available_time.ToDatetime(UTC)
    handle._has_its_type = True
    return SignalWait(handle, wait.student_id, until, wait.checkpoint, signal)
