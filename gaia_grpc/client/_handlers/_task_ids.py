"""Adds the attribute `task_id` to the log records of handlers."""

import logging

from gaia_grpc.client.jobs import current


def _add_task_id(record: logging.LogRecord) -> bool:
    if (job := current.get(None)) is not None:
        vars(record).setdefault("task_id", job.task_id)
    return True


def log_task_ids() -> None:
    """Filters each log handler. With a record factory, `extra={"task_id": ...}` would raise."""
    for logger in (logging.root, *logging.root.manager.loggerDict.values()):
        for handler in getattr(logger, "handlers", ()):
            handler.addFilter(_add_task_id)
