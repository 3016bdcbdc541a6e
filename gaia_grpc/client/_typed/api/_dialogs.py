"""`Dialog` and `Turn`: messages to which a flow replies with a child task."""

from collections.abc import Iterable
from typing import Any, Protocol, Unpack, overload

from gaia_grpc.client._typed.api._options import ChildOptions
from gaia_grpc.client._typed.api._signals import Channel, next_message
from gaia_grpc.client._typed.replay._run import current_run, misuse
from gaia_grpc.client._typed.replay._waits import WAIT_IS_MISPLACED
from gaia_grpc.client.calls._arguments import Seconds
from gaia_grpc.errors import TaskOutcomeError, UndecodableError


class _Task[A, R](Protocol):
    """The part of `Task` that a reply needs."""

    async def map(
        self, name: str, arguments: Iterable[A], **options: Unpack[ChildOptions]
    ) -> list[R | TaskOutcomeError]: ...


class Turn[T, R]:
    """A message of a `Dialog`, whose sender waits for the reply."""

    def __init__(self, message: T, name: str, message_task_id: str) -> None:
        """Use `Dialog.next`."""
        self.message = message
        """The value that the sender has given to `TaskHandle.ask`."""
        self._name, self._message_task_id = name, message_task_id
        self._has_reply = False

    def __repr__(self) -> str:
        return f"<Turn {self._name}>"

    async def reply[A](
        self, task: _Task[A, R], argument: A, **options: Unpack[ChildOptions]
    ) -> R | TaskOutcomeError:
        """Runs one child, whose handle the sender gets. Returns its result or error, like `map`.

        A turn has one reply: a later run gets the first one, whatever its task and argument. If the
        round ends without one, the sender gets `NO_REPLY`.
        """
        if (run := current_run.get()) is None or run.children is None:
            raise misuse(WAIT_IS_MISPLACED)
        if not callable(getattr(task, "map", None)):
            raise misuse("write turn.reply(task, argument), with a function of @app.task")
        if self._has_reply:
            raise misuse(f"a turn has one reply, but {self._name} is called twice")
        self._has_reply = True
        run.children.reply_to[run.name_of_children(self._name)] = self._message_task_id
        [outcome] = await task.map(self._name, [argument], **options)
        return outcome


class Dialog[T, R](Channel[T]):
    """A mailbox whose senders get a reply, by `TaskHandle.ask`."""

    _noun = "dialog"

    @overload
    def __init__(self, name: str, kind: type[T], *, reply: type[R]) -> None: ...
    @overload
    def __init__(self: Dialog[Any, Any], name: str, kind: Any, *, reply: Any) -> None: ...
    def __init__(self, name: str, kind: Any, *, reply: Any) -> None:
        """`kind` is the type of a message, and `reply` that of the reply's result."""
        super().__init__(name, kind)
        self._reply_codec = self._codec_of(reply)

    async def next(self, *, timeout: Seconds) -> Turn[T, R]:
        """In a flow, returns the oldest unread message. The wait uses no worker.

        It skips a message of another type, whose sender gets `NO_REPLY` with the cause.

        Raises:
            TimeoutError: none came in time. A later call gets those that come later.
            TaskCancelledError: an operator has cancelled the wait.
        """
        if self._is_global and (run := current_run.get()) and run.mailboxes:
            run.mailboxes.dialog = self.name
        while True:
            found, readers = await next_message(self.name, timeout, self._decode, close=False)
            if found.result and found.last_error and readers.has_read_on(self.name):
                continue  # an earlier run has skipped it, even if today's code could read it
            index = readers.read_counts[self.name] - 1
            try:
                value = self._value_of(found, "", f"the dialog {self.name} got no message in time")
            except UndecodableError as error:
                readers.decline(self.name, found, error.message)
            else:
                return Turn(value, f"{self.name}/{index}/reply", found.task_id)
