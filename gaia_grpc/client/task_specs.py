"""Messages for new tasks, and ids of existing ones."""

from collections.abc import Iterable, Mapping
from typing import Any

from gaia.task.v1 import task_pb2
from google.protobuf.duration_pb2 import Duration

from gaia_grpc.client._tasks._headers import task_headers
from gaia_grpc.client.calls._arguments import Seconds, names_bad_arguments
from gaia_grpc.client.calls._responses import offer_id
from gaia_grpc.client.codecs import BYTES, Codec
from gaia_grpc.client.resources import duration
from gaia_grpc.errors import InvalidArgumentError

type TaskRef = str | task_pb2.Task | task_pb2.EnqueueTaskResponse
"""A task: its id, its message, or the answer of `enqueue`."""

offer_id(
    "task",
    task_pb2.EnqueueTaskResponse,
    task_pb2.GetTaskResponse,
    task_pb2.CancelTaskResponse,
    task_pb2.RequeueTaskResponse,
    task_pb2.TriggerScheduleResponse,
)


def optional_duration(seconds: Seconds | None) -> Duration | None:
    """Returns seconds as a protobuf Duration, or None for None."""
    return None if seconds is None else duration(seconds)


def task_id_of(task: TaskRef, name: str = "task_id") -> str:
    """Returns the id of a task; raises `InvalidArgumentError` if the argument `name` has none."""
    task_id = task if isinstance(task, str) else getattr(task, "task_id", None)
    if task_id is None:
        raise InvalidArgumentError(f"{name} must be a task or its id, not {type(task).__name__}")
    if not task_id:
        raise InvalidArgumentError("the task has no id: enqueue it first")
    return task_id


def task_ids_of(tasks: TaskRef | Iterable[TaskRef]) -> list[str]:
    """Returns the ids of one or several tasks. A string is one id."""
    if isinstance(tasks, tuple) and not tasks:  # the default, for which the rest is slow
        return []
    if isinstance(tasks, str) or not isinstance(tasks, Iterable):
        tasks = [tasks]
    return [task_id_of(task, "depends_on") for task in tasks]


@names_bad_arguments
def new_task(
    task_type: str,
    payload: Any = b"",
    *,
    codec: Codec[Any] = BYTES,
    affinity: str = "",
    priority: int = 0,
    idempotency_key: str = "",
    max_retries: int | None = None,
    delay: Seconds | None = None,
    deadline: Seconds | None = None,
    depends_on: TaskRef | Iterable[TaskRef] = (),
    fair_key: str = "",
    account: str = "",
    student_id: str = "",
    headers: Mapping[str, str] | None = None,
) -> task_pb2.NewTask:
    """Returns a task for `enqueue_batch`; see `TasksApi.enqueue` for the arguments.

    `depends_on` may also name an earlier task of the batch by its place: "#0" is the first.
    """
    return task_pb2.NewTask(
        task_type=task_type,
        payload=codec.encode(payload),
        affinity=affinity,
        priority=priority,
        idempotency_key=idempotency_key,
        max_retries=max_retries,
        delay=optional_duration(delay),
        deadline=optional_duration(deadline),
        depends_on=task_ids_of(depends_on),
        fair_key=fair_key,
        account=account,
        student_id=student_id,
        headers=task_headers(headers),
    )


def new_tasks(tasks: Iterable[task_pb2.NewTask | str]) -> list[task_pb2.NewTask]:
    """Returns NewTask messages. A string stands for a task of that type."""
    return [task_pb2.NewTask(task_type=task) if isinstance(task, str) else task for task in tasks]
