"""The handle of an enqueued task."""

import asyncio
import time
import uuid
from collections.abc import AsyncIterator, Awaitable, Callable, Mapping
from functools import partial

from gaia.task.v1 import task_pb2

from gaia_grpc.client._tasks import _dialogs
from gaia_grpc.client._tasks._headers import add_trace_context, task_headers
from gaia_grpc.client._tasks._output_reader import OutputChunk, OutputStream
from gaia_grpc.client._typed._status import TaskStatus, read_status
from gaia_grpc.client._typed.api._caller import Caller
from gaia_grpc.client._typed.api._dialogs import Dialog
from gaia_grpc.client._typed.api._signals import Mailbox, Signal, encode_signal
from gaia_grpc.client._typed.api._step import ONE_CHILD
from gaia_grpc.client._typed.replay._run import current_run, misuse
from gaia_grpc.client._typed.values._idempotency import send_value
from gaia_grpc.client._typed.values._stored_handles import StorableHandle
from gaia_grpc.client.calls._arguments import Seconds, check_argument, to_seconds
from gaia_grpc.client.calls._cleanup import shielded
from gaia_grpc.client.client import Client
from gaia_grpc.client.codecs import Codec
from gaia_grpc.client.task_results import require_type, result_of
from gaia_grpc.errors import (
    InvalidArgumentError,
)

JUST_ENQUEUED_S = 0.005
"""So soon after its enqueue a task is hardly ever finished, so `result` waits without a read."""


class TaskHandle[R](StorableHandle):
    """An enqueued task. `Task.handle` makes one from its `task_id`."""

    def __init__(self, task_id: str, caller: Caller, codec: Codec[R]) -> None:
        """Use `Task.enqueue`."""
        self.task_id = task_id
        self._caller, self._codec = caller, codec
        self._enqueued: tuple[float, str, task_pb2.TaskState.ValueType] | None = None
        """When the enqueue returned, and the task's type and state."""
        self._has_its_type = False

    def __repr__(self) -> str:
        return f"<TaskHandle {self.task_id}>"

    def _checked[T](
        self, call: Callable[[Client], Awaitable[T]]
    ) -> Callable[[Client], Awaitable[T]]:
        """Adds a read of the task's type to a call that does not read the task itself."""

        async def checked(client: Client) -> T:
            if not self._has_its_type:
                request = task_pb2.GetTaskRequest(task_id=self.task_id, without_payload=True)
                found = await client.call(lambda peer: peer.tasks.GetTask, request)
                require_type(found.task, self._task_type)
                self._has_its_type = True
            return await call(client)

        return checked

    def _result(self, timeout: Seconds | None) -> Callable[[Client], Awaitable[R]]:
        if (run := current_run.get()) is not None and run.children is not None:
            raise misuse(f"a flow that waits for a handle would block its worker; {ONE_CHILD}")
        check_argument("timeout", "Seconds", timeout)
        known = None
        if self._enqueued is not None:
            enqueued_s, task_type, state = self._enqueued
            if time.monotonic() - enqueued_s < JUST_ENQUEUED_S:
                known = task_pb2.Task(task_id=self.task_id, task_type=task_type, state=state)

        async def result(client: Client) -> R:
            task = await client.tasks._finished(
                self.task_id,
                timeout,
                without_payload=True,
                just_enqueued=known,
                task_type=self._task_type,
            )
            return self._codec.decode(result_of(task))

        return result

    async def result(self, *, timeout: Seconds | None = None) -> R:
        """Waits for the result; see `TasksApi.result` for errors."""
        return await self._caller.call(self._result(timeout))

    def result_blocking(self, *, timeout: Seconds | None = None) -> R:
        """The same as `result`, without asyncio."""
        return self._caller.call_blocking(self._result(timeout))

    async def status(self) -> TaskStatus:
        """Returns the task's state, progress, open waits and finished steps."""
        return await self._caller.call(
            lambda client: read_status(client, self.task_id, self._task_type)
        )

    def status_blocking(self) -> TaskStatus:
        """The same as `status`, without asyncio."""
        return self._caller.call_blocking(
            lambda client: read_status(client, self.task_id, self._task_type)
        )

    def _send[A](
        self, signal: Signal[A] | Mailbox[A], value: A, message_id: str
    ) -> Callable[[Client], Awaitable[object]]:
        if isinstance(signal, Dialog):
            raise InvalidArgumentError(f"{signal.name} is a Dialog: use ask, which gets the reply")
        data, address = encode_signal(signal, value), (self.task_id, signal.name)
        if isinstance(signal, Mailbox):
            return lambda client: send_value(
                partial(client.tasks.send_message, *address, message_id=message_id), data
            )
        if message_id:
            raise InvalidArgumentError("message_id is for a Mailbox; a signal has one value")
        return lambda client: send_value(partial(client.tasks.send_signal, *address), data)

    async def send[A](
        self, signal: Signal[A] | Mailbox[A], value: A, *, message_id: str = ""
    ) -> None:
        """Gives the flow a value, also before it waits. A mailbox takes each `message_id` once.

        See `TasksApi.send_signal` and `TasksApi.send_message` for errors.
        """
        await self._caller.call(self._checked(self._send(signal, value, message_id)))

    def send_blocking[A](
        self, signal: Signal[A] | Mailbox[A], value: A, *, message_id: str = ""
    ) -> None:
        """The same as `send`, without asyncio."""
        self._caller.call_blocking(self._checked(self._send(signal, value, message_id)))

    def _ask[A, T](
        self,
        dialog: Dialog[A, T],
        message: A,
        message_id: str,
        headers: Mapping[str, str] | None,
        timeout: Seconds | None,
    ) -> Callable[[Client], Awaitable[TaskHandle[T]]]:
        if (run := current_run.get()) is not None and run.children is not None:
            raise misuse(f"a flow that waits in ask would block its worker; {ONE_CHILD}")
        if not isinstance(dialog, Dialog):
            raise InvalidArgumentError(f"ask needs a Dialog, not {type(dialog).__name__}")
        check_argument("message_id", "str", message_id)
        check_argument("headers", "Mapping[str, str] | None", headers)
        check_argument("timeout", "Seconds", timeout)
        data = encode_signal(dialog, message)
        request = task_pb2.AskRequest(
            task_id=self.task_id,
            mailbox=dialog.name,
            message_id=message_id or uuid.uuid4().hex,
            headers=task_headers(headers),
        )
        add_trace_context(request)

        async def ask(client: Client) -> TaskHandle[T]:
            def send(value: bytes) -> Awaitable[task_pb2.AskResponse]:
                request.value = value
                return _dialogs.ask(client.connection, request, to_seconds(timeout))

            found = await send_value(send, data)
            reply: TaskHandle[T] = TaskHandle(
                found.reply_task_id, self._caller, dialog._reply_codec
            )
            reply._task_type, reply._has_its_type = found.reply_task_type, True
            if not found.existing:
                reply._enqueued = time.monotonic(), reply._task_type, task_pb2.TASK_STATE_PENDING
            return reply

        return self._checked(ask)

    async def ask[A, T](
        self,
        dialog: Dialog[A, T],
        message: A,
        *,
        message_id: str = "",
        headers: Mapping[str, str] | None = None,
        timeout: Seconds | None = None,
    ) -> TaskHandle[T]:
        """Sends a message, and returns the task that replies, once the flow has started it.

        The same `message_id` returns the same reply, also in the student's next flow of the key. A
        new one resumes a flow that has failed by accident. The reply gets the flow's headers, these
        `headers`, and the current OpenTelemetry context.

        Raises:
            TaskNotDoneError: no reply began within `timeout`. The message stays.
            FailedPreconditionError: with the reason `NO_REPLY`, the flow has ended or failed, or
                has passed over the message.
            AlreadyExistsError: the message with this id has another value.
            ResourceExhaustedError: 2,000 messages or 4 MiB wait in the dialog.
        """
        return await self._caller.call(self._ask(dialog, message, message_id, headers, timeout))

    def ask_blocking[A, T](
        self,
        dialog: Dialog[A, T],
        message: A,
        *,
        message_id: str = "",
        headers: Mapping[str, str] | None = None,
        timeout: Seconds | None = None,
    ) -> TaskHandle[T]:
        """The same as `ask`, without asyncio."""
        return self._caller.call_blocking(self._ask(dialog, message, message_id, headers, timeout))

    async def cancel(self, reason: str = "") -> None:
        """Cancels the task and its children. A failed chat then frees its key for `ensure`."""
        await self._caller.call(self._checked(lambda at: at.tasks.cancel(self.task_id, reason)))

    async def output(self) -> AsyncIterator[OutputChunk]:
        """Yields what the task writes with `current_job().write`, until it has finished."""
        call = self._caller.call
        stream: OutputStream = await call(
            self._checked(lambda at: at.tasks.output(self.task_id).__aenter__())
        )
        try:
            while (chunk := await call(lambda _: stream.next())) is not None:
                yield chunk
        finally:
            with shielded():
                await asyncio.shield(call(lambda _: stream.close()))
