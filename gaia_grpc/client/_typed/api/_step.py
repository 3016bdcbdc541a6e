"""`step`, `retrying` and `patched`, as programs call them."""

import inspect
import sys
from collections.abc import Awaitable, Callable, Coroutine
from functools import partial
from typing import Any, overload

from gaia_grpc.client._handlers._threads import in_thread
from gaia_grpc.client._typed.replay._retrying import ErrorClasses, Retrying
from gaia_grpc.client._typed.replay._run import current_run, misuse
from gaia_grpc.client._typed.replay._step_call import StepCall
from gaia_grpc.client._typed.stand_ins._clock import with_skipped_time
from gaia_grpc.client.jobs import Fail, current
from gaia_grpc.common.ids import PLAIN_RULE, is_plain_id

ONE_CHILD = "to run a task, write [result] = await task.map(name, [argument])"


@overload
def step[**P, T](
    name: str, function: Callable[P, Awaitable[T]], /, *args: P.args, **kwargs: P.kwargs
) -> Coroutine[Any, Any, T]: ...
@overload
def step[**P, T](
    name: str, function: Callable[P, T], /, *args: P.args, **kwargs: P.kwargs
) -> Coroutine[Any, Any, T]: ...
def step(name: str, function: Callable[..., Any], /, *args: Any, **kwargs: Any) -> Any:
    """Calls the function and stores its value, unless an earlier attempt has finished this step.

    The name must be unique in its task. The function's return annotation gives the encoding. A
    plain function runs in a thread. Outside a task, this only calls the function.

    A value may also be a single `TaskHandle`. If a stored value no longer fits its annotation, the
    task fails with the error type `StepChanged`.
    """
    if not callable(function):
        raise misuse(f"write step(name, function, *arguments); {ONE_CHILD}")

    tries = None
    if isinstance(function, Retrying):
        tries, function = function, function.function
    elif isinstance(function, partial) and isinstance(function.func, Retrying):
        tries = function.func
        function = partial(tries.function, *function.args, **function.keywords)

    async def call() -> Any:
        if inspect.iscoroutinefunction(function):
            return await function(*args, **kwargs)
        value = await in_thread(lambda _: function(*args, **kwargs), None, name=f"step {name}")
        return await value if inspect.isawaitable(value) else with_skipped_time(function, value)

    if (run := current_run.get()) is not None:
        values = (*args, *map(kwargs.get, sorted(kwargs))) if kwargs else args
        return run.step(name, StepCall(function, values, call, tries, sys.exception()))
    if current.get(None) is not None:
        raise Fail("steps are stored only in an async function of @app.task or @app.flow")
    return call() if tries is None else tries.repeat(call)


@overload
def retrying[**P, T](
    function: Callable[P, Awaitable[T]], /, *, attempts: int = 3, on: ErrorClasses = Exception
) -> Callable[P, Awaitable[T]]: ...
@overload
def retrying[**P, T](
    function: Callable[P, T], /, *, attempts: int = 3, on: ErrorClasses = Exception
) -> Callable[P, Awaitable[T]]: ...
def retrying(
    function: Callable[..., Any], /, *, attempts: int = 3, on: ErrorClasses = Exception
) -> Any:
    """Lets a step try again before its error is raised: `step("ask", retrying(ask), question)`.

    It waits about 0.5, 1, 2 ... 60 s, or as long as the error's `Retry-After` header or
    `Retry(after=)` says. If that is over a minute, it raises the error, as it does `Fail`, `Pause`
    and `Release`. A failed try's output is discarded, and its cost is booked. No try begins after
    the task's function has ended.

    Args:
        function: the step's function.
        attempts: the number of tries, including the first.
        on: the class of the errors after which it tries again, or a tuple of classes.
    """
    _check_retrying(function, attempts, on)
    return Retrying(function, attempts, on)


def _check_retrying(function: object, attempts: object, on: object) -> None:
    if not callable(function) or isinstance(function, Retrying):
        raise misuse("write step(name, retrying(function), *arguments)")
    if type(attempts) is not int or attempts < 1:
        raise misuse(f"retrying: attempts must be a whole number from 1 on, not {attempts!r}")
    classes = on if isinstance(on, tuple) else (on,)
    if not all(isinstance(each, type) and issubclass(each, Exception) for each in classes):
        raise misuse("retrying: on must be a class of exceptions, or a tuple of them")


async def patched(name: str) -> bool:
    """Returns False in a task that had passed this place before the call was added, otherwise True.

    The value of each name is stored, so every later run gets the same. Outside a task, it is True.
    """
    if not is_plain_id(str(name)):
        raise misuse(f"write patched(name); the name {PLAIN_RULE}")
    run = current_run.get()
    return run is None or await run.patched(str(name))
