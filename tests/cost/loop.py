"""The event loop of a measured process: uvloop, which runs only when the scheduler lets it.

A turn begins with the due timers and the results of other threads, and lasts until no callback is
ready. What a thread finishes meanwhile waits for the next turn, so its speed changes no order.
"""

import asyncio
import contextvars
import heapq
import itertools
import json
import os
import select
from collections import deque
from collections.abc import Callable
from dataclasses import dataclass
from typing import Any, TextIO

import uvloop

from tests.cost.meters import Meter

Callback = Callable[..., object]
_call_soon = uvloop.Loop.call_soon


@dataclass(slots=True)
class Clock:
    now_ms: int = 0

    def seconds(self) -> float:
        return 1000 + self.now_ms / 1000

    def nanoseconds(self) -> int:
        return 10**12 + self.now_ms * 10**6


@dataclass(slots=True, eq=False)
class _Handle:
    callback: Callback | None
    arguments: tuple[Any, ...]
    context: contextvars.Context
    when_s: float = 0.0

    def run(self) -> None:
        if self.callback is not None:
            self.callback(*self.arguments)

    def cancel(self) -> None:
        self.callback, self.arguments = None, ()

    def cancelled(self) -> bool:
        return self.callback is None

    def when(self) -> float:
        return self.when_s


def _handle(callback: Callback, arguments: tuple[Any, ...], context: Any = None) -> _Handle:
    return _Handle(callback, arguments, contextvars.copy_context() if context is None else context)


class Loop(uvloop.Loop):
    def __init__(self, scheduler: TextIO, clock: Clock, meter: Meter) -> None:
        super().__init__()
        self._scheduler, self._clock, self._meter = scheduler, clock, meter
        self._timers: list[tuple[int, int, _Handle]] = []
        self._numbers = itertools.count()
        self._from_threads: deque[_Handle] = deque()
        self._readers: dict[Any, _Handle] = {}
        self._has_callbacks = True
        self._checkpoint: asyncio.Future[None] | None = None
        _call_soon(self, self._wait_for_first_turn)

    async def checkpoint(self) -> None:
        """Waits until the scheduler, which may read the meters here, says `continue`."""
        self._checkpoint = self.create_future()
        await self._checkpoint

    def time(self) -> float:
        return self._clock.seconds()

    def call_soon(self, callback: Callback, *args: Any, context: Any = None) -> Any:  # type: ignore[override]
        self._has_callbacks = True
        return _call_soon(self, callback, *args, context=context)

    def call_soon_threadsafe(self, callback: Callback, *args: Any, context: Any = None) -> Any:  # type: ignore[override]
        self._from_threads.append(handle := _handle(callback, args, context))
        return handle

    def call_later(self, delay: float, callback: Callback, *args: Any, context: Any = None) -> Any:  # type: ignore[override]
        """uvloop's `call_at` also calls this."""
        handle = _handle(callback, args, context)
        handle.when_s = self.time() + delay
        # Code that waits for the rest of a millisecond must see the clock advance.
        delay_ms = max(1, round(min(delay, 1e9) * 1000)) if delay > 0 else 0
        heapq.heappush(self._timers, (self._clock.now_ms + delay_ms, next(self._numbers), handle))
        return handle

    def add_reader(self, fd: Any, callback: Callback, *args: Any) -> None:  # type: ignore[override]
        """grpcio's thread reports its results through a reader."""
        self._readers[fd] = _handle(callback, args)

    def remove_reader(self, fd: Any) -> Any:
        return self._readers.pop(fd, None) is not None

    def _wait_for_first_turn(self) -> None:
        """Otherwise the peers would race to open their ports."""
        self._has_callbacks = False
        self.call_soon_threadsafe(lambda: None)  # a turn needs an event
        self._on_iteration()

    def _on_iteration(self) -> None:
        _call_soon(self, self._on_iteration)
        if not self._has_callbacks:
            self._meter.pause()
            self._wait_for_turn()
            self._meter.resume()
        else:
            self._has_callbacks = False

    def _wait_for_turn(self) -> None:
        response: object = self._status(has_run=True)
        while True:
            match self._respond(response):
                case ["start"]:
                    self._meter.start()
                    response = None
                case ["stop"]:
                    response = self._meter.stop()
                case ["continue"]:
                    assert self._checkpoint is not None
                    self.call_soon_threadsafe(self._checkpoint.set_result, None)
                    response = self._checkpoint = None
                case ["turn", now_ms]:
                    self._clock.now_ms = now_ms
                    if self._schedule_events():
                        return
                    response = self._status(has_run=False)

    def _respond(self, response: object) -> Any:
        """Returns the next request. Ends the process if the scheduler has ended."""
        try:
            print(json.dumps(response), file=self._scheduler, flush=True)
            return json.loads(self._scheduler.readline())
        except OSError, ValueError:
            os._exit(1)

    def _status(self, *, has_run: bool) -> tuple[bool, int | None, bool]:
        while self._timers and self._timers[0][2].cancelled():
            heapq.heappop(self._timers)
        return has_run, self._timers[0][0] if self._timers else None, self._checkpoint is not None

    def _schedule_events(self) -> bool:
        """Returns whether there is any work."""
        epoll = self._get_backend_id()  # type: ignore[attr-defined]
        readable = select.select([epoll, *self._readers], [], [], 0)[0]
        handles = [handle for fd, handle in self._readers.items() if fd in readable]
        while self._from_threads:
            handles.append(self._from_threads.popleft())
        while self._timers and self._timers[0][0] <= self._clock.now_ms:
            handles.append(heapq.heappop(self._timers)[2])
        for handle in handles:
            self.call_soon(handle.run, context=handle.context)
        return bool(handles or readable)
