"""`step` and `patched`, as programs call them."""

from __future__ import annotations

import inspect
import sys
from collections.abc import Awaitable, Callable, Coroutine
from typing import Any, ParamSpec, TypeVar, overload

from gaia_grpc.client._handlers._threads import in_thread
from gaia_grpc.client._typed.replay._run import current_run, misuse
from gaia_grpc.client._typed.values._step_values import StepCodec
from gaia_grpc.client.jobs import Fail, current
from gaia_grpc.common.ids import PLAIN_RULE, is_plain_id

T = TypeVar("T")
P = ParamSpec("P")

ONE_CHILD = "to run a task, write [result] = await task.map(name, [argument])"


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
        raise misuse(f"write step(name, function, *arguments); {ONE_CHILD}")

    async def call() -> Any:
        if inspect.iscoroutinefunction(function):
            return await function(*args, **kwargs)
        value = await in_thread(lambda _: function(*args, **kwargs), None, name=f"step {name}")
        return await value if inspect.isawaitable(value) else value

    if (run := current_run.get()) is not None:
        return run.step(name, StepCodec(function, (*args, *kwargs.values())), call, sys.exception())
    if current.get(None) is not None:
        raise Fail("steps are stored only in an async function of @app.task or @app.flow")
    return call()


async def patched(name: str) -> bool:
    """Returns False in a task that had passed this place before the call was added, otherwise True.

    The value of each name is stored, so every later run gets the same. Outside a task, it is True.
    """
    if not is_plain_id(str(name)):
        raise misuse(f"write patched(name); the name {PLAIN_RULE}")
    run = current_run.get()
    return run is None or await run.patched(str(name))
