"""Stores the error of a step, so that a later run of the function can catch it again.

A stored error has its `classes` (its own, then the bases) and its `message`. Its `args` and
`attributes` are Python literals, which unlike JSON keep tuples and bytes.
"""

from __future__ import annotations

import ast
import math
import re
from contextlib import suppress
from dataclasses import astuple
from types import MemberDescriptorType, SimpleNamespace
from typing import Any

from pydantic import ValidationError
from pydantic_core import PydanticCustomError

from gaia_grpc.client._typed._classes import class_name, loaded_classes
from gaia_grpc.client.attempts import LOG
from gaia_grpc.errors import FieldViolation, GaiaError

MAX_TEXT_CHARACTERS = 8_192
"""Of a message, and of each attribute."""
MAX_ERROR_CHARACTERS = 32_768
"""Of all texts of an error, including the members of a group."""
MAX_GROUP_MEMBERS = 100
RETRY_HEADERS = ("retry-after", "retry-after-ms")
_SECRET_NAME = re.compile(
    r"header|cookie|authorization|passw|secret|credential|(api|access|private).?key|token$|^auth$",
    re.IGNORECASE,
)


def store_error(error: Exception) -> dict[str, Any]:
    """Returns JSON of a bounded size."""
    return _ErrorWriter().store(error)


class _ErrorWriter:
    """Counts what an error and the members of its group have used of the limits."""

    def __init__(self) -> None:
        self._characters_left = MAX_ERROR_CHARACTERS
        self._member_count = 0
        self._seen_classes: set[type] = set()

    def store(self, error: Exception) -> dict[str, Any]:
        kinds = [each for each in type(error).__mro__ if issubclass(each, Exception)]
        message = error.message if isinstance(error, ExceptionGroup) else _message(error) or ""
        message = message[: min(MAX_TEXT_CHARACTERS, self._characters_left)]
        self._characters_left -= len(message)
        stored: dict[str, Any] = {
            "classes": list(dict.fromkeys(map(class_name, kinds))),
            "message": message,
            "attributes": self._literals(_attributes(error)),
            **self._literals(_details(error)),
        }
        if isinstance(error, ExceptionGroup):
            stored["members"] = self._members(error)
        return stored

    def _members(self, group: ExceptionGroup[Exception]) -> list[dict[str, Any]]:
        """Beyond the limit, keeps one member of each class, which `except*` needs."""
        members: list[dict[str, Any]] = []
        for each in group.exceptions:
            is_needed = not members or type(each) not in self._seen_classes
            if is_needed or self._member_count < MAX_GROUP_MEMBERS:
                self._member_count += 1
                self._seen_classes.add(type(each))
                members.append(self.store(each))
        return members

    def _literals(self, values: dict[str, Any]) -> dict[str, str]:
        """Returns the simple values that fit, the shortest first."""
        texts, kept = {}, {}
        for name, value in values.items():
            with suppress(ValueError, RecursionError):
                texts[name] = repr(_simple(value))
        for name, text in sorted(texts.items(), key=lambda item: len(item[1])):
            if (size := len(name) + len(text)) <= min(MAX_TEXT_CHARACTERS, self._characters_left):
                kept[name] = text
                self._characters_left -= size
        return kept


def _message(error: Exception) -> str | None:
    try:
        return str(error)
    except Exception:
        return None


def _attributes(error: Exception) -> dict[str, Any]:
    found = dict(vars(error))
    for kind in type(error).__mro__:
        for name, member in vars(kind).items():
            # Slots, such as `errno`. An `OSError` would print a `filename` that is set to None.
            if isinstance(member, MemberDescriptorType) and getattr(error, name, None) is not None:
                found[name] = getattr(error, name)
    return {name: value for name, value in found.items() if _is_stored_attribute(name)}


def _is_stored_attribute(name: str) -> bool:
    return name == "__notes__" or not (name.startswith("__") or _SECRET_NAME.search(name))


def _details(error: Exception) -> dict[str, Any]:
    """Returns what handlers often read, although it is not a simple attribute."""
    details: dict[str, Any] = {}
    if [*map(type, error.args)] != [str] or error.args[0] != _message(error):
        details["args"] = error.args
    with suppress(KeyError, AttributeError, TypeError):
        response = vars(error)["response"]
        headers = [(key, response.headers[key]) for key in RETRY_HEADERS if key in response.headers]
        details["response"] = (response.status_code, headers)
    if isinstance(error, ValidationError):
        details["title"] = error.title
        details["problems"] = [(each["type"], each["msg"], each["loc"]) for each in error.errors()]
    if isinstance(error, GaiaError) and (violations := getattr(error, "violations", ())):
        details["violations"] = [astuple(each) for each in violations]
    return details


def _simple(value: Any) -> Any:
    """Returns the value in built-in types and without secrets. Raises `ValueError`."""
    match value:
        case None | bool():
            return value
        case int():
            return int(value)
        case float() if math.isfinite(value):
            return float(value)
        case str() | bytes():
            return value[:]  # of an enum, its value
        case list():
            return [_simple(each) for each in value]
        case tuple():
            return tuple(_simple(each) for each in value)
        case dict():
            keys = [key for key in value if not _SECRET_NAME.search(str(key))]
            return {_simple(key): _simple(value[key]) for key in keys}
    raise ValueError("not a simple value")


def load_error(stored: dict[str, Any]) -> Exception:
    """Returns an error of the stored class; if that is not loaded, of its nearest base."""
    for name in stored["classes"]:
        for kind in loaded_classes(name, Exception):
            if issubclass(kind, _StoredMessage):
                continue
            with suppress(Exception):  # a class may refuse to be created in this way
                error = _restore(kind, stored)
                if "members" in stored or _message(error) == stored["message"]:
                    return error
                return _restore(_with_stored_message(kind), stored)
        LOG.warning("a stored error gets its base class, since %r is not available", name)
    return Exception(stored["message"])


def _restore(kind: type[Exception], stored: dict[str, Any]) -> Exception:
    error = _create(kind, stored)
    attributes = {name: ast.literal_eval(text) for name, text in stored["attributes"].items()}
    if "response" in stored:
        status_code, headers = ast.literal_eval(stored["response"])
        attributes["response"] = SimpleNamespace(status_code=status_code, headers=_Headers(headers))
    if "violations" in stored:
        violations = ast.literal_eval(stored["violations"])
        attributes["violations"] = tuple(FieldViolation(*each) for each in violations)
    if isinstance(error, GaiaError):
        attributes.setdefault("message", stored["message"])  # it was too long for an attribute
    for name in filter(_is_stored_attribute, attributes):
        with suppress(AttributeError):  # read-only
            BaseException.__setattr__(error, name, attributes[name])
    if isinstance(error, _StoredMessage):
        vars(error)["__message__"] = stored["message"]
    return error


def _create(kind: type[Exception], stored: dict[str, Any]) -> Exception:
    """Does not call the class, which may need objects such as an HTTP request."""
    if issubclass(kind, ExceptionGroup):
        members = [load_error(each) for each in stored["members"]]
        return ExceptionGroup.__new__(kind, stored["message"], members)
    if issubclass(kind, ValidationError):
        problems: list[Any] = [
            {"type": PydanticCustomError(code, text), "loc": location, "input": None}
            for code, text, location in ast.literal_eval(stored.get("problems", "[]"))
        ]
        return kind.from_exception_data(ast.literal_eval(stored.get("title", "''")), problems)
    try:
        error = kind.__new__(kind)
    except TypeError:
        error = Exception.__new__(kind)
    args = ast.literal_eval(stored["args"]) if "args" in stored else (stored["message"],)
    BaseException.__init__(error, *args)
    return error


class _StoredMessage:
    def __str__(self) -> str:
        return str(vars(self).get("__message__"))


def _with_stored_message(kind: type[Exception]) -> type[Exception]:
    """Returns a subclass of the same name, for a class whose `__str__` needs what is not stored."""
    names = {"__module__": kind.__module__, "__qualname__": kind.__qualname__}
    return type(kind.__name__, (kind, _StoredMessage), {**names, "__str__": _StoredMessage.__str__})


class _Headers(dict[str, str]):
    """Ignores the case of names, as the headers of HTTP clients do."""

    def __getitem__(self, name: str) -> str:
        return super().__getitem__(name.lower())

    def __contains__(self, name: object) -> bool:
        return super().__contains__(str(name).lower())

    def get(self, name: str, default: Any = None) -> Any:
        return super().get(name.lower(), default)
