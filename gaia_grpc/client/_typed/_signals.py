"""`sleep` and `Signal`: the waits of a flow that the cluster ends."""

from __future__ import annotations

from typing import Any, Generic, TypeVar, cast, overload

import pydantic
from gaia.task.v1 import task_pb2

from gaia_grpc.client._typed._codec import TypedCodec
from gaia_grpc.client._typed._run import WAIT_IS_MISPLACED, current_run, misuse
from gaia_grpc.client.calls._arguments import Seconds, check_argument, to_seconds
from gaia_grpc.client.task_results import result_of
from gaia_grpc.common.ids import PLAIN_RULE, is_plain_id
from gaia_grpc.common.task_parts import MAX_SIGNAL_BYTES, MAX_WAIT_DAYS, wait_key
from gaia_grpc.errors import ConfigError, InvalidArgumentError, TaskNotDoneError, UndecodableError

T = TypeVar("T")

SHORTEST_WAIT_S = 0.001
SEND_AGAIN = "; the first value stays, so run `gaia tasks requeue --from-start`, and send another"


class Signal(Generic[T]):
    """A value that each flow can get once from outside, by `TaskHandle.send`."""

    @overload
    def __init__(self, name: str, kind: type[T]) -> None: ...
    @overload
    def __init__(self: Signal[Any], name: str, kind: Any) -> None: ...
    def __init__(self, name: str, kind: Any) -> None:
        """`kind` is the type of the value. Readers of the queue can see the name."""
        if not _is_name(name):
            raise ConfigError(f"the name of a signal {PLAIN_RULE}")
        self.name = name
        try:
            self._codec = TypedCodec(kind)
        except (NameError, pydantic.PydanticUserError) as error:
            raise ConfigError(f"the signal {name} needs a usable type: {error}") from None

    def __repr__(self) -> str:
        return f"<Signal {self.name}>"

    async def wait(self, *, timeout: Seconds) -> T:
        """In a flow, returns the value, also if it was sent earlier. The wait uses no worker.

        Raises:
            TimeoutError: it was not sent in time, and can no longer be sent.
            TaskCancelledError: an operator has cancelled the wait.
        """
        check_argument("timeout", "Seconds", timeout)
        wait = await _wait("", self.name, timeout)
        if value := result_of(wait):
            return self._decode(value, SEND_AGAIN)
        # With this cause, a retry keeps the errors that the flow had caught before.
        cause = TaskNotDoneError(f"the wait {wait.task_id} has ended", task_id=wait.task_id)
        raise TimeoutError(f"the signal {self.name} was not sent in time") from cause

    def _decode(self, data: bytes, advice: str = "") -> T:
        try:
            return cast(T, self._codec.decode(data))
        except UndecodableError as error:
            raise UndecodableError(f"the signal {self.name}: {error.message}{advice}") from None


def encode_signal(signal: Signal[T], value: T) -> bytes:
    """The first value stays, so this refuses each one that would fail the flow."""
    if not isinstance(signal, Signal):
        raise InvalidArgumentError(f"signal must be a Signal, not {type(signal).__name__}")
    data = signal._codec.encode(value)
    if len(data) > MAX_SIGNAL_BYTES:
        raise InvalidArgumentError(f"the signal {signal.name} exceeds {MAX_SIGNAL_BYTES >> 10} KiB")
    signal._decode(data)
    return data


async def sleep(name: str, duration: Seconds, *, unless: Signal[Any] | None = None) -> bool:
    """In a flow, returns True after the duration, or False once the signal has been sent.

    The name must be unique among the flow's sleeps. A sleep uses no worker and no budget.
    """
    if not _is_name(name):
        raise misuse(f"write sleep(name, duration); the name {PLAIN_RULE}")
    if not isinstance(unless, Signal | None):
        raise misuse(f"unless must be a Signal, not {type(unless).__name__}")
    check_argument("duration", "Seconds", duration)
    return not result_of(await _wait(name, unless.name if unless else "", duration))


def _is_name(name: object) -> bool:
    return isinstance(name, str) and is_plain_id(name)


async def _wait(name: str, signal: str, duration: Seconds | None) -> task_pb2.Task:
    """Returns the finished child. Only a sleep has a `name`."""
    if (run := current_run.get()) is None:
        raise misuse(WAIT_IS_MISPLACED)
    duration_s = to_seconds(duration)
    if duration_s is None or not duration_s <= MAX_WAIT_DAYS * 86_400:
        raise misuse(f"the wait {name or signal} needs a length of at most {MAX_WAIT_DAYS} days")
    duration_s = max(duration_s, SHORTEST_WAIT_S)
    stored_name = name and run.name_of_children(name)
    [wait] = await run.wait(
        wait_key(name, signal),
        wait_key(stored_name, signal),
        lambda children, _: children.wait(stored_name, signal, duration_s),
        is_timed=True,
    )
    return wait
