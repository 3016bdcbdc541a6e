"""Keeps answers below the 4 MiB that gRPC clients accept by default."""

from collections.abc import Iterable, Sequence

from gaia.task.v1 import task_pb2
from google.protobuf.message import Message

MAX_ANSWER_SIZE_BYTES = 3 << 20
"""A page, or one message of a stream, ends before this size; a single larger record goes alone."""
MAX_ERRORS_SIZE_BYTES = 256 << 10
"""Room for the errors in an answer with many tasks."""


def divide[Record: Message](records: Iterable[Record]) -> list[list[Record]]:
    """Returns the records in parts that each fit into one message; at least one part."""
    parts: list[list[Record]] = [[]]
    size_bytes = 0
    for record in records:
        record_size_bytes = record.ByteSize()
        size_bytes += record_size_bytes
        if parts[-1] and size_bytes > MAX_ANSWER_SIZE_BYTES:
            parts.append([])
            size_bytes = record_size_bytes
        parts[-1].append(record)
    return parts


def shorten_errors(tasks: Sequence[task_pb2.Task]) -> Sequence[task_pb2.Task]:
    """Cuts long errors of earlier attempts where many tasks go into one answer.

    An answer to a claim or a batch can't go on in a next one.
    """
    most_bytes = MAX_ERRORS_SIZE_BYTES // max(len(tasks), 1)
    for task in tasks:
        if len(task.last_error) * 4 > most_bytes:
            task.last_error = task.last_error.encode()[:most_bytes].decode(errors="ignore")
    return tasks
