"""The headers of a task, which carry the OpenTelemetry context if the program uses that."""

import sys
from collections.abc import Mapping

from gaia.task.v1 import task_pb2
lazy from opentelemetry import context, propagate
lazy from opentelemetry.propagate import inject

from gaia_grpc.common.ids import is_plain_id
from gaia_grpc.common.task_parts import MAX_HEADER_CHARACTERS, MAX_HEADERS

_TRACING = "opentelemetry.context"


def task_headers(headers: Mapping[str, str] | None) -> list[task_pb2.TaskHeader] | None:
    if not headers:
        return None
    return [task_pb2.TaskHeader(key=key, value=value) for key, value in sorted(headers.items())]


def add_trace_context[New: (task_pb2.NewTask, task_pb2.EnqueueTaskRequest, task_pb2.AskRequest)](
    task: New,
) -> New:
    """Adds what fits and is not set yet: large baggage must not make an enqueue fail."""
    if _TRACING in sys.modules:
        inject(found := dict[str, str]())
        for key, value in found.items():
            fits = len(task.headers) < MAX_HEADERS and len(value) <= MAX_HEADER_CHARACTERS
            if fits and is_plain_id(key) and all(each.key != key for each in task.headers):
                task.headers.add(key=key, value=value)
    return task


def attach_trace_context(headers: Mapping[str, str]) -> None:
    """Makes the caller's context current for the rest of this asyncio task."""
    if _TRACING in sys.modules:
        context.attach(propagate.extract(headers))
