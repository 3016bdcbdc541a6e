"""Tells the log and Sentry of a dead letter. It never imports Sentry."""

from __future__ import annotations

import logging
import sys

from gaia.task.v1 import task_pb2

from gaia_grpc.client._handlers._sentry import SENTRY_MODULE
from gaia_grpc.client.calls._text import counted

LOG = logging.getLogger("gaia_grpc.worker")


def announce_dead_letter(
    task: task_pb2.Task, attempts: int, error: BaseException, text: str
) -> None:
    """Sentry drops the log record's event, if it makes one, as a duplicate of the exception."""
    names = {"task_id": task.task_id, "task_type": task.task_type}
    # Since its release 3, Sentry ignores log records by default.
    if capture := getattr(sys.modules.get(SENTRY_MODULE), "capture_exception", None):
        try:
            capture(error, tags=names, extras=names)
        except Exception:  # it must not interrupt the report
            LOG.warning("Sentry did not accept the error of task %s", task.task_id, exc_info=True)
    LOG.error(
        "task %s (%s) is a dead letter after %s: %r",
        task.task_id,
        task.task_type,
        counted(attempts, "attempt"),
        text,
        exc_info=error,
        extra=names,
    )
