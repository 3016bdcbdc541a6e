"""The text, type and traceback of an exception, as `FailTask` takes them."""

import os
import traceback

from gaia_grpc.client._tasks._claims import MAX_ERROR_CHARACTERS, MAX_ERROR_TYPE_CHARACTERS
from gaia_grpc.client.calls._text import clean_name, clean_text
from gaia_grpc.client.jobs import (
    Fail,
    Retry,
)


class Advice(str):
    """A note of the SDK on an exception, which also goes into the task's last error."""

    __slots__ = ()


def is_type_mistake(error: BaseException) -> bool:
    """Returns whether the first cause of the error is a `TypeError`."""
    while error.__cause__ is not None:
        error = error.__cause__
    return isinstance(error, TypeError)


def text_of(error: BaseException) -> str:
    try:
        return str(error)
    except Exception:  # the handler's own `__str__` may fail
        return ""


def traceback_of(error: BaseException) -> str:
    """Leaves out the SDK's frames, and cuts long messages, which would displace the others."""
    own = f'  File "{os.path.dirname(os.path.dirname(__file__))}'
    parts = traceback.format_exception(error) if error.__traceback__ else []
    kept = [each for each in parts if not each.startswith(own)]
    return "".join(each if len(each) <= 1_000 else f"{each[:1_000]}…\n" for each in kept)


def error_text(error: BaseException) -> str:
    """Returns the error in a form that FailTask accepts, whatever was raised."""
    notes = getattr(error, "__notes__", ())
    if isinstance(error, Retry) and not error.args:
        error = error.__cause__ or error
    text = text_of(error)
    if isinstance(error, BaseExceptionGroup):
        # The first line names the cause, and a task group's own text says nothing about it.
        first: BaseException = error
        while isinstance(first, BaseExceptionGroup):
            first = first.exceptions[0]
        text = f"{error_text(first)}\nin: {text}"
    if not isinstance(error, Fail | Retry) or not text:
        text = f"{type(error).__name__}: {text}".removesuffix(": ")
    text = clean_text("\n".join([text, *(each for each in notes if type(each) is Advice)]))
    return text if len(text) <= MAX_ERROR_CHARACTERS else f"{text[: MAX_ERROR_CHARACTERS - 1]}…"


def error_type_of(error: BaseException) -> str:
    """Returns the kind of the error: the name that the handler gave, or that of the exception.

    For `Fail` and `Retry` this is the exception that they were raised from. They only say how to
    go on.
    """
    if isinstance(error, Fail | Retry):
        cause = error.__cause__ or error
        name = error.error_type or type(cause).__name__
    else:
        name = type(error).__name__
    return clean_name(str(name)[:MAX_ERROR_TYPE_CHARACTERS])
