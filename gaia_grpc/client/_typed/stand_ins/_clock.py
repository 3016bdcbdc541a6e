"""Lets the step `time.time` follow the waits that a unit test skips."""

from contextvars import ContextVar
from time import time
from typing import Any

local_store: ContextVar[dict[str, Any] | None] = ContextVar("local_store", default=None)


def with_skipped_time(function: object, value: Any) -> Any:
    """Returns the value of a step. A clock that the test has replaced is the test's own."""
    if function is time and (store := local_store.get()) is not None:
        return value + store.get("now_ms", 0) / 1000
    return value
