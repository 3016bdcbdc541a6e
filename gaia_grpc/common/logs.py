"""Structured logs on stderr: one line per event, as text or JSON, never with control characters.

Log lines contain foreign text (names, error messages of peers). So everything that is not printable
is escaped: nobody can forge a line or control a terminal. Events of the standard library's loggers
(asyncio, grpc) get the same treatment.
"""

from __future__ import annotations

import asyncio
import json
import logging
import sys
import warnings
from collections.abc import Mapping, MutableMapping
from typing import TextIO

import structlog

_LEVELS: Mapping[str, int] = {
    "debug": logging.DEBUG,
    "info": logging.INFO,
    "warning": logging.WARNING,
    "error": logging.ERROR,
}
_PLAIN_BREAKERS = frozenset(' "=')
_FIRST = ("timestamp", "level", "event")

EventDict = MutableMapping[str, object]


def configure_logs(level: str, log_format: str, stream: TextIO | None = None) -> None:
    """Sets up structlog and the standard library for this process."""
    target = stream if stream is not None else sys.stderr
    structlog.configure(
        processors=[
            structlog.contextvars.merge_contextvars,
            structlog.processors.add_log_level,
            structlog.processors.TimeStamper(fmt="iso", utc=True),
            structlog.processors.format_exc_info,
            {"json": render_json, "console": render_console}.get(log_format, render_text),
        ],
        wrapper_class=structlog.make_filtering_bound_logger(_LEVELS[level]),
        logger_factory=_LoggerFactory(target),
        cache_logger_on_first_use=False,
    )
    root = logging.getLogger()
    root.handlers[:] = [_Forwarder()]
    root.setLevel(max(_LEVELS[level], logging.WARNING))
    # gRPC's server forgets the coroutine of a call that ended before its first step.
    warnings.filterwarnings(
        "ignore", message="coroutine '_handle_rpc' was never awaited", category=RuntimeWarning
    )


def render_text(logger: object, method: str, event: EventDict) -> str:
    """Returns `TIME LEVEL EVENT key=value ...`; ambiguous values are quoted."""
    del logger, method
    time = event.pop("timestamp", "")
    level = str(event.pop("level", ""))
    words = [str(time), f"{level:<7}", _escaped(str(event.pop("event", "")))]
    words += [f"{key}={_text(value)}" for key, value in event.items()]
    return " ".join(words)


def render_console(logger: object, method: str, event: EventDict) -> str:
    """Returns the line of `render_text`, and below it the traceback, for a programmer to read.

    Its lines are indented, so none can pass for an event.
    """
    lines = str(event.pop("exception", "")).splitlines()
    first = render_text(logger, method, event)
    return "\n".join([first, *(f"    {_escaped(line)}" for line in lines)])


def render_json(logger: object, method: str, event: EventDict) -> str:
    """Returns one JSON object, in ASCII."""
    del logger, method
    ordered = {key: event[key] for key in _FIRST if key in event}
    ordered.update(event)
    # JSON leaves DEL as it is.
    return json.dumps(ordered, default=str).replace("\x7f", "\\u007f")


def _text(value: object) -> str:
    text = str(value)
    if text and text.isprintable() and not _PLAIN_BREAKERS.intersection(text):
        return text
    return json.dumps(text).replace("\x7f", "\\u007f")


def _escaped(text: str) -> str:
    return text if text.isprintable() else json.dumps(text).replace("\x7f", "\\u007f")


class _LineLogger:
    """Writes one line per call. A closed stderr must not stop a peer."""

    def __init__(self, stream: TextIO) -> None:
        self._stream = stream

    def msg(self, message: str) -> None:
        try:
            self._stream.write(message + "\n")
            self._stream.flush()
        except (OSError, ValueError):
            return

    debug = info = warning = error = critical = exception = msg


class _LoggerFactory:
    def __init__(self, stream: TextIO) -> None:
        self._stream = stream

    def __call__(self, *names: object) -> _LineLogger:
        return _LineLogger(self._stream)


class _Forwarder(logging.Handler):
    """Passes records of the standard library to structlog."""

    def emit(self, record: logging.LogRecord) -> None:
        if record.name.startswith("grpc") and _is_cancellation(record):
            # Not an error: the caller gave up before the call had begun here, for example after a
            # stall of this process. gRPC's server reports that as an unhandled exception.
            return
        log = structlog.get_logger()
        fields: dict[str, object] = {"logger": record.name}
        if record.exc_info:
            fields["exc_info"] = record.exc_info
        log.log(record.levelno, record.getMessage(), **fields)


def _is_cancellation(record: logging.LogRecord) -> bool:
    kind = record.exc_info[0] if record.exc_info else None
    return kind is not None and issubclass(kind, asyncio.CancelledError)
