"""The conditions that a list of tasks and a bulk action share."""

from collections.abc import Callable
from typing import Final

from gaia.task.v1 import task_pb2

from gaia_grpc.state.base import refusal
from gaia_grpc.state.tasks.optional_fields import TaskExtras
from gaia_grpc.state.tasks.record import Share, Task

Filter = task_pb2.TaskFilter | task_pb2.ListTasksRequest
_NO_SHARE: Final = Share()


def check_ages(wanted: Filter, prefix: str = "") -> None:
    """Raises `Refused` if no task can have such an age."""
    older_ms, newer_ms = wanted.older_than.ToMilliseconds(), wanted.newer_than.ToMilliseconds()
    if wanted.HasField("newer_than") and newer_ms <= older_ms:
        raise refusal.invalid(f"{prefix}newer_than", "newer_than must be longer than older_than")


def filter_test(wanted: Filter, extras: TaskExtras, now_ms: int) -> Callable[[Task], bool]:
    """Returns a test of age, error type, fair key and account."""
    error_type, fair_key, account = wanted.error_type, wanted.fair_key, wanted.account
    newest_ms = now_ms - wanted.older_than.ToMilliseconds()
    newer_than_ms = wanted.newer_than.ToMilliseconds()
    oldest_ms = now_ms - newer_than_ms if newer_than_ms else 0

    def matches(task: Task) -> bool:
        share = task.share or _NO_SHARE
        return (
            oldest_ms <= task.create_ms <= newest_ms
            and error_type in ("", extras.error_type(task.number))
            and fair_key in ("", share.fair_key)
            and account in ("", share.account)
        )

    return matches
