"""An event loop whose clock jumps to the next timer: hours of waiting take no time."""

import asyncio
import contextvars
import functools
import math
import selectors
from collections.abc import Callable, Coroutine
from typing import Any

import pytest

from gaia_grpc.client._typed.api import _step
from gaia_grpc.node.stream import log as stream_log


class _Selector(selectors.DefaultSelector):
    """Does not wait, but moves the clock of its loop."""

    loop: VirtualLoop

    def select(self, timeout: float | None = None) -> list[tuple[selectors.SelectorKey, int]]:
        if ready := super().select(0):
            return ready
        if timeout is None:
            raise AssertionError("everybody waits, and nothing will happen")
        if timeout:  # rounding must not leave the clock short of the timer for ever
            self.loop.now_s = math.nextafter(self.loop.now_s + timeout, math.inf)
        return []


class VirtualLoop(asyncio.SelectorEventLoop):
    """For code without threads. Both ends of each socket must be on this loop."""

    def __init__(self) -> None:
        selector = _Selector()
        selector.loop = self
        self.now_s = 1_000.0
        super().__init__(selector)

    def time(self) -> float:
        return self.now_s


class VirtualClock:
    """The `Clock` of a machine that runs at its own speed."""

    def __init__(self, speed: float = 1.0) -> None:
        self._speed = speed

    def monotonic_ns(self) -> int:
        return int(asyncio.get_running_loop().time() * self._speed * 1e9)

    def wall_ms(self) -> int:
        return 1_700_000_000_000 + self.monotonic_ns() // 1_000_000


class ImmediateDisk:
    """A `DiskThread` without a thread."""

    def __init__(self, name: str) -> None:
        """Has the signature of `DiskThread`."""

    async def run[T](self, work: Callable[[], T]) -> T:
        return work()

    async def close(self, timeout_s: float) -> bool:
        return True


def _without_thread[T](function: Callable[[Any], T], argument: object, *, name: str) -> Any:
    """Replaces `in_thread`. The clock would jump while a real thread works."""
    context = contextvars.copy_context()

    async def call() -> T:
        await asyncio.sleep(0)
        return context.run(function, argument)

    return call()


def in_virtual_time(test: Callable[..., Coroutine[Any, Any, None]]) -> Callable[..., None]:
    """Runs an async test on a loop of its own, and replicas and steps without threads."""

    @functools.wraps(test)
    def run(*arguments: Any, **options: Any) -> None:
        with (
            pytest.MonkeyPatch.context() as patch,
            asyncio.Runner(loop_factory=VirtualLoop) as runner,
        ):
            patch.setattr(stream_log, "DiskThread", ImmediateDisk)
            patch.setattr(_step, "in_thread", _without_thread)
            runner.run(test(*arguments, **options))

    return run
