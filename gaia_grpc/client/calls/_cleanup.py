"""Lets cleanup finish in a task that anyio has cancelled, as Starlette and FastAPI do."""

import asyncio
import sys
from contextlib import AbstractContextManager, nullcontext, suppress


def shielded() -> AbstractContextManager[object]:
    """Returns the context for each `await` in an `__aexit__`, a `finally` or an `except`.

    asyncio cancels one `await`, but anyio also cancels every later one. A task of its own would not
    be enough for the cleanup, since an outer block could close the client meanwhile. The block must
    end within a timeout, and must not `yield`. `Task.cancel` still interrupts it.
    """
    if cancel_scope := getattr(sys.modules.get("anyio"), "CancelScope", None):
        with suppress(RuntimeError):  # the garbage collector closes coroutines without a loop
            if asyncio.current_task() is not None:
                scope: AbstractContextManager[object] = cancel_scope(shield=True)
                return scope
    return nullcontext()
