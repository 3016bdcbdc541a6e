"""Stores a `TaskHandle` as the value of a step: `value` has its id, and `handle` its task type."""

from collections.abc import Callable
from typing import Any
from weakref import WeakValueDictionary

from gaia_grpc.errors import UndecodableError

declared_tasks: WeakValueDictionary[str, Any] = WeakValueDictionary()
"""The newest `Task` of each name in this process."""


class StorableHandle:
    task_id: str
    _task_type = ""


def store_handle(handle: StorableHandle) -> dict[str, Any]:
    return {"value": handle.task_id, "handle": handle._task_type}


def load_handle(entry: dict[str, Any], function: Callable[..., Any]) -> Any:
    """Prefers the task whose method made the handle, since two apps may use one name."""
    name = entry["handle"]
    if (task := declared_tasks.get(name)) is None:
        raise UndecodableError(f"it has a handle of the task {name}, which is not declared")
    owner = getattr(function, "__self__", None)
    is_its_task = isinstance(owner, type(task)) and getattr(owner, "name", None) == name
    return (owner if is_its_task and owner is not None else task).handle(entry["value"])
