"""Results that wait at their worker until the queue has room.

The claim ends, because the tasks that make room may need its slot, its limit and its money. The
task is delayed instead, and each new try of the worker renews the delay. So the task runs again
only if its worker is gone. That takes a new token, which makes the waiting result stale.

While a `Worker` keeps a result, it claims only its other types. One that takes all types keeps
about 64 results. Beyond that, and without `wait_for_room`, the attempt fails with the error type
`QueueFull`, and the task is retried.
"""

from typing import Final

from gaia.task.v1 import task_pb2

from gaia_grpc.state.tasks.record import PENDING, SCHEDULED, Task

WAITING_RESULT_MS: Final = 60_000
NO_ROOM_TYPE: Final = "QueueFull"
NO_ROOM_TEXT: Final = "the queue has no room for more results that other tasks need (task.max_mib)"


def has_waiting_result(task: Task) -> bool:
    """Returns whether the last claim was released for lack of room, and only time has passed."""
    if task.state in (SCHEDULED, PENDING):
        for event in reversed(task.history or ()):
            if event[0] != task_pb2.TASK_EVENT_KIND_AVAILABLE:
                return event[0] == task_pb2.TASK_EVENT_KIND_RELEASED and event[5:] == (
                    NO_ROOM_TYPE,
                )
    return False
