"""Functions that interpret the key, the times and the state of one child."""

from typing import Any

from gaia.task.v1.task_pb2 import (
    TASK_STATE_CANCELLED,
    TASK_STATE_COMPLETED,
    NewTask,
    Task,
)

from gaia_grpc.client._typed.values._codec import SHORT_FINGERPRINT_DIGITS, TypedCodec
from gaia_grpc.client._typed.waits._messages import (
    is_message,
)
from gaia_grpc.client.jobs import Fail
from gaia_grpc.common.task_parts import (
    PARENT_ENDED,
    WAIT_TYPE,
)
from gaia_grpc.errors import (
    InvalidArgumentError,
)

WAIT_SUFFIXES = ("//sleep", "//signal")


def group_of(key: str) -> str:
    """Returns the name of a child's map, or the whole key of a wait."""
    return key if key.endswith(WAIT_SUFFIXES) else key.rsplit("/", 2)[0]


def end_ms_of(child: Task) -> int:
    """Timers that are due together fire at one log time, so a timeout counts at its due time."""
    if child.task_type == WAIT_TYPE and not child.result and child.HasField("available_time"):
        return min(child.available_time.ToMilliseconds(), child.update_time.ToMilliseconds())
    return child.update_time.ToMilliseconds()


def last_end_ms(children: list[Task]) -> float:
    """A message counts as the first of all that ends in its millisecond."""
    return max((end_ms_of(each) - 0.5 * is_message(each) for each in children), default=0)


def moment_of(wait: Task) -> tuple[int, str]:
    """Orders the ends of waits. Within a millisecond, only the ids say what came first."""
    return end_ms_of(wait), wait.task_id


def has_missed(sleep: Task, signal: Task) -> bool:
    """Returns whether the signal came during a sleep that had begun without `unless`."""
    has_run_out = sleep.state == TASK_STATE_COMPLETED and not sleep.result
    return has_run_out and end_ms_of(signal) < end_ms_of(sleep)


def is_given_up(child: Task) -> bool:
    """Such a child continues when its flow adds it again."""
    return (child.state, child.last_error_type) == (TASK_STATE_CANCELLED, PARENT_ENDED)


def without_losses(spec: NewTask, codec: TypedCodec, argument: Any) -> bytes:
    try:
        return codec.encode(argument)
    except InvalidArgumentError as error:
        raise refused_argument(position_of(spec), error) from None


def refused_argument(position: str, error: InvalidArgumentError) -> Fail:
    """It is final, since each retry would be refused too."""
    return Fail(f"the argument {position} of map: {error.message}", error_type="TypeError")


def changed_argument(spec: NewTask, changes: list[str]) -> Fail:
    return Fail(
        f"the argument {position_of(spec)} of map differs from that of an earlier run: "
        f"{'; '.join(changes)}. Create changing data, as from a default_factory, in a step. "
        "Rename this map, and requeue the flow",
        error_type="StepChanged",
    )


def short_key(task: Task | NewTask) -> str:
    position, _, fingerprint = task.idempotency_key.rpartition("/")
    return f"{position}/{fingerprint[:SHORT_FINGERPRINT_DIGITS]}"


def has_short_key(child: Task) -> bool:
    return child.idempotency_key == short_key(child)


def position_of(task: Task | NewTask) -> str:
    return task.idempotency_key.rpartition("/")[0]
