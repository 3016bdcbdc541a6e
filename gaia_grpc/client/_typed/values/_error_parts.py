"""Restores the objects in a stored error: an HTTP response, enums and validation problems."""

import inspect
import json
from contextlib import suppress
from enum import Enum
from typing import Any, Literal, NamedTuple, NoReturn

from pydantic import ValidationError
from pydantic_core import PydanticCustomError

from gaia_grpc.client._typed.values._annotations import annotation_of, classes_in, field_annotations

NOT_IN_COPY = (
    "this run has a stored copy of the step's error, which lacks that attribute. Catch the error "
    "inside the step's function, and return what you need. To keep an enum, annotate the "
    "attribute in the error's class"
)


class StoredResponse:
    def __init__(self, status_code: int, headers: list[tuple[str, str]], text: str | None) -> None:
        self.status_code, self.headers = status_code, _Headers(headers)
        if text is not None:
            self.text = text

    def json(self, **options: Any) -> Any:
        return json.loads(self.text, **options)

    def __getattr__(self, name: str) -> NoReturn:
        raise AttributeError(f"the response has no attribute {name!r}: {NOT_IN_COPY}")


class _Headers(dict[str, str]):
    """Ignores the case of names, as the headers of HTTP clients do."""

    def __getitem__(self, name: str) -> str:
        return super().__getitem__(name.lower())

    def __contains__(self, name: object) -> bool:
        return super().__contains__(str(name).lower())

    def get(self, name: str, default: Any = None) -> Any:
        return super().get(name.lower(), default)


def annotated_enum(kind: type[Exception], name: str) -> type[Enum] | None:
    """Returns the enum of an attribute. Only code may select it, not stored data."""
    hints = [field_annotations(kind).get(name)]
    for base in kind.__mro__:
        if inspect.isfunction(constructor := vars(base).get("__init__")):
            with suppress(NameError):
                hints.append(annotation_of(constructor, name))
    enums = (each for hint in hints for each in classes_in(hint) if issubclass(each, Enum))
    return next(enums, None)


class Problem(NamedTuple):
    """An item of `ValidationError.errors()`."""

    code: str
    message: str
    location: tuple[int | str, ...]
    input: Any
    context: dict[str, Any]


def validation_error(
    kind: type[ValidationError], title: str, problems: list[Problem]
) -> ValidationError:
    """Only pydantic's own codes get a `url`, and their messages depend on the type of input."""
    is_json = any(_is_standard(at, "json") and not _is_standard(at, "python") for at in problems)
    input_type: Literal["python", "json"] = "json" if is_json else "python"
    lines = [_line(each, is_standard=_is_standard(each, input_type)) for each in problems]
    return kind.from_exception_data(title, lines, input_type)


def _is_standard(problem: Problem, input_type: Literal["python", "json"]) -> bool:
    line = _line(problem, is_standard=True)
    try:
        [restored] = ValidationError.from_exception_data("", [line], input_type).errors()
    except KeyError, TypeError, ValueError:
        return False
    return restored["msg"] == problem.message


def _line(problem: Problem, *, is_standard: bool) -> Any:
    line = {"type": problem.code, "loc": problem.location, "input": problem.input}
    if not is_standard:
        line["type"] = PydanticCustomError(problem.code, problem.message, problem.context or None)
    elif problem.context:
        line["ctx"] = problem.context
    return line
