"""The error of a task that failed because its dependency did.

From `TASK_ERASURE_LEVEL` on, a read adds the dependency's own error. A stored copy would outlive
the dependency's deletion.
"""

from collections.abc import Mapping
from typing import Final

from gaia_grpc.state.tasks.optional_fields import TaskExtras
from gaia_grpc.state.tasks.record import Task, state_name, task_id_of

MOST_REASON_CHARACTERS: Final = 1_024
"""A chain of failures may be thousands of tasks long."""


def dependency_error(number: int, cause: Task | None, *, quotes: bool = False) -> str:
    """Returns the error to store in all tasks that failed because of this one."""
    standing = "is no longer retained" if cause is None else f"is {state_name(cause.state)}"
    reason = f"the dependency {task_id_of(number)} {standing}"
    if quotes and cause is not None and cause.last_error:
        reason = f"{reason}: {cause.last_error}"[:MOST_REASON_CHARACTERS]
    return reason


def error_with_causes(task: Task, tasks: Mapping[int, Task], extras: TaskExtras) -> str:
    """Adds the errors of the dependencies that are still as they were when they made it fail."""
    text = task.last_error
    while len(text) < MOST_REASON_CHARACTERS and (extra := extras.get(task.number)):
        cause = tasks.get(extra.failed_by)
        if not (
            cause and cause.last_error and task.last_error == dependency_error(cause.number, cause)
        ):
            break
        text, task = f"{text}: {cause.last_error}"[:MOST_REASON_CHARACTERS], cause
    return text
