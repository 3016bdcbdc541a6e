"""One run of a task's function, and its durable steps.

Each finished step appends a line of JSON to the task's checkpoint, with `step`, `value`, and if it
has them `output` and `cost`.
"""

from __future__ import annotations

import asyncio
import inspect
import json
from collections.abc import Awaitable, Callable, Coroutine, Iterator
from contextlib import contextmanager
from contextvars import ContextVar
from typing import Any, NoReturn, ParamSpec, TypeVar, overload

from gaia_grpc.client._typed._children import Children
from gaia_grpc.client._typed._codec import result_codec
from gaia_grpc.client.attempts import in_thread
from gaia_grpc.client.calls._usage import Usage
from gaia_grpc.client.codecs import JSON, Codec
from gaia_grpc.client.held_claim import HeldClaim, _open_steps, _StepRecord
from gaia_grpc.client.jobs import Fail, Release, _Suspend, current
from gaia_grpc.common.task_parts import read_steps
from gaia_grpc.errors import InvalidArgumentError

T = TypeVar("T")
P = ParamSpec("P")

FROM_START = "`gaia tasks requeue --from-start` discards what the task has stored"
ONE_CHILD = "to run a task, write [result] = await task.map(name, [argument])"
current_run: ContextVar[Run | None] = ContextVar("gaia_run", default=None)


class Run:
    def __init__(self, claim: HeldClaim, children: Children | None) -> None:
        """Only a flow has `children`."""
        self.claim, self.children = claim, children
        self._stored = {each["step"]: each for each in read_steps(claim.task.checkpoint)}
        self._names: set[str] = set()
        self._active: dict[str, Any] = {}
        """The asyncio task of each step or map in flight."""
        self._is_idle = asyncio.Event()
        self._main: Any = asyncio.current_task()
        self._release: Release | None = None
        self._is_over = False

    async def drive(self, call: Awaitable[T]) -> T:
        current_run.set(self)
        try:
            return await call
        except asyncio.CancelledError:
            if self._release is None or not self._is_over or self._main.uncancel():
                raise
            raise self._release from None
        except Exception:
            self._is_over = True
            await self._idle()  # concurrent steps are paid for, so let them finish
            raise
        finally:
            self._is_over = True
            for each in self._active.values():
                each.cancel()

    async def _idle(self) -> None:
        while self._active:
            self._is_idle.clear()
            await self._is_idle.wait()

    async def park(self, release: Release) -> NoReturn:
        """Cancels the function once nothing is in flight; it could catch an ordinary exception."""
        if not isinstance(self._release, _Suspend):
            self._release = release
        await asyncio.sleep(0)  # lets the other calls of a `gather` begin
        await self._idle()
        if not self._is_over:
            self._is_over = True
            self._main.cancel()
            await asyncio.sleep(0)  # receives the cancellation, if this is the main task
        raise asyncio.CancelledError

    @contextmanager
    def named(self, name: str) -> Iterator[None]:
        """Counts a step or map as in flight. After an error, its name may be used again."""
        if self._is_over and not _open_steps.get():
            raise asyncio.CancelledError
        if not isinstance(name, str):
            raise Fail(f"the first argument must be a name, not {type(name).__name__}")
        if name in self._names:
            raise Fail(f"the step name {name!r} is used twice", error_type="DuplicateStep")
        self._names.add(name)
        self._active[name] = asyncio.current_task()
        try:
            yield
        except BaseException:
            self._names.remove(name)
            raise
        finally:
            del self._active[name]
            if not self._active:
                self._is_idle.set()

    async def step(self, name: str, codec: Codec[T], call: Callable[[], Awaitable[T]]) -> T:
        claim = self.claim
        if claim.stopping.is_set() and name not in self._stored and not _open_steps.get():
            await self.park(Release())
        with self.named(name):
            if entry := self._stored.get(name):
                if "output" in entry:
                    claim.write(entry["output"].encode(errors="surrogateescape"))
                if "cost" in entry:
                    claim.use(Usage())  # it is booked already, so the estimate must not be
            else:
                entry = await self._execute(name, codec, call)
            try:  # the first run gets what a later one would
                return codec.decode(JSON.encode(entry["value"]))
            except InvalidArgumentError as error:
                text = f"step {name!r}: {error.message}; {FROM_START}"
                raise Fail(text, error_type="StepChanged") from None

    async def _execute(
        self, name: str, codec: Codec[T], call: Callable[[], Awaitable[T]]
    ) -> dict[str, Any]:
        task, record = self.claim.task, _StepRecord()
        if task.checkpoint and not self._stored:
            raise Fail(f"the checkpoint has no steps; {FROM_START}", error_type="StepChanged")
        if task.over_budget:
            raise Fail(f"the budget of {task.account} is spent", error_type="BudgetSpent")
        token = _open_steps.set((*_open_steps.get(), record))
        try:
            value = await call()
        finally:
            _open_steps.reset(token)
        # These failures are final, since each retry would pay for the step again.
        try:
            entry = {"step": name, "value": JSON.decode(codec.encode(value))}
        except InvalidArgumentError as error:
            text = f"step {name!r}: {error.message}; check its function's return annotation"
            raise Fail(text, error_type="TypeError") from None
        if record.output:
            entry["output"] = record.output.decode(errors="surrogateescape")
        if record.costs:
            entry["cost"] = sum(record.costs)
        line = json.dumps(entry, ensure_ascii=False, separators=(",", ":")) + "\n"
        try:
            await self.claim._append(line.encode(errors="backslashreplace"))
        except InvalidArgumentError as error:
            raise Fail(f"step {name!r}: {error.message}", error_type="StepsTooLarge") from None
        return entry


@overload
def step(
    name: str, function: Callable[P, Awaitable[T]], /, *args: P.args, **kwargs: P.kwargs
) -> Coroutine[Any, Any, T]: ...
@overload
def step(
    name: str, function: Callable[P, T], /, *args: P.args, **kwargs: P.kwargs
) -> Coroutine[Any, Any, T]: ...
def step(name: str, function: Callable[..., Any], /, *args: Any, **kwargs: Any) -> Any:
    """Calls the function and stores its value, unless an earlier attempt has finished this step.

    The name must be unique in its task. The function's return annotation gives the encoding. A
    plain function runs in a thread. Outside a task, this only calls the function.
    """
    if not callable(function):
        raise Fail(f"write step(name, function, *arguments); {ONE_CHILD}")

    async def call() -> Any:
        if inspect.iscoroutinefunction(function):
            return await function(*args, **kwargs)
        value = await in_thread(lambda _: function(*args, **kwargs), None, name=f"step {name}")
        return await value if inspect.isawaitable(value) else value

    if (run := current_run.get()) is not None:
        return run.step(name, result_codec(function), call)
    if current.get(None) is not None:
        raise Fail("steps are stored only in an async function of @app.task or @app.flow")
    return call()
