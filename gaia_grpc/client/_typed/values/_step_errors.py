"""Stores the error of a step, so that a later run of the function can catch it again.

A stored error has its `classes` (its own, then the bases) and its `message`. Its `args` and
`attributes` are Python literals, which unlike JSON keep tuples and bytes. Other attributes are in
`models` (JSON and layout) or `enums` (the value). The `inputs`, `contexts` and `causes` of a
`ValidationError` have the index of their problem as a key.

An `IntEnum` or `StrEnum` becomes its value, unless the error's class or `__init__` annotates it.
The `input` of a problem is None if it is too long, suggests a credential, or has other objects.
Beyond `MAX_GROUP_MEMBERS`, a group keeps one member of each further class.
"""

import ast
import json
import math
import re
from contextlib import suppress
from dataclasses import astuple
from enum import Enum
from types import MemberDescriptorType
from typing import Any

from pydantic import BaseModel, ValidationError

from gaia_grpc.client._typed.values._changes import Changes
from gaia_grpc.client._typed.values._classes import class_name, loaded_classes
from gaia_grpc.client._typed.values._error_parts import (
    Problem,
    StoredResponse,
    annotated_enum,
    validation_error,
)
from gaia_grpc.client._typed.values._models import Models
from gaia_grpc.errors import FieldViolation, GaiaError, UndecodableError

MAX_TEXT_CHARACTERS = 8_192
"""The limit for a message, and for each attribute that is not a model."""
MAX_ERROR_CHARACTERS = 32_768
"""The limit for all texts of an error, including the members of a group."""
MAX_GROUP_MEMBERS = 100
CATCH_INSIDE = "catch it inside the step, and requeue with --from-start"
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
        attributes = _attributes(error)
        stored: dict[str, Any] = {
            "classes": list(dict.fromkeys(map(class_name, kinds))),
            "message": message,
            "attributes": self._literals(attributes),
            **self._literals(_details(error)),
        }
        if isinstance(error, ExceptionGroup):
            stored["members"] = self._members(error)
        enums = self._literals(_enum_values(type(error), attributes))
        parts: dict[str, Any] = {"enums": enums, "models": self._models(attributes)}
        if isinstance(error, ValidationError) and "problems" in stored:
            parts.update(self._problem_parts(error))
        return stored | {key: part for key, part in parts.items() if part}

    def _models(self, attributes: dict[str, Any]) -> dict[str, str]:
        """Returns the models that fit, have no secret, and can be restored."""
        kept = {}
        for name, value in attributes.items():
            if isinstance(value, BaseModel):
                with suppress(Exception):  # a serializer may raise anything
                    plain, layout = Models(()).describe(value, None)
                    text = json.dumps([plain, layout], ensure_ascii=False, separators=(",", ":"))
                    fits = len(text) <= self._characters_left and _simple(plain) == plain
                    if fits and not Changes(value, Models(()).restore(*json.loads(text))).wrong:
                        kept[name] = text
                        self._characters_left -= len(text)
        return kept

    def _problem_parts(self, error: ValidationError) -> dict[str, Any]:
        inputs, contexts, causes = {}, {}, {}
        for index, problem in enumerate(error.errors()):
            key, context = str(index), dict(problem.get("ctx", {}))
            if isinstance(context.get("error"), Exception):
                causes[key] = self.store(context.pop("error"))
            if context:
                contexts[key] = context
            is_secret = any(_SECRET_NAME.search(str(each)) for each in problem["loc"])
            if not is_secret:
                inputs[key] = problem["input"]
        return {
            "causes": causes,
            "contexts": self._literals(contexts),
            "inputs": self._literals(inputs),
        }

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


def _enum_values(kind: type[Exception], attributes: dict[str, Any]) -> dict[str, Any]:
    values = {}
    for name, member in attributes.items():
        with suppress(Exception):  # evaluating an annotation may raise anything
            if isinstance(member, Enum) and type(member) is annotated_enum(kind, name):
                values[name] = member.value
    return values


def _response_text(response: Any) -> str | None:
    """Returns the text without secret keys, if it has arrived and is not too long."""
    if getattr(response, "_content", None) is False:  # `requests` would now read its stream
        return None
    if not isinstance(text := response.text, str) or len(text) > MAX_TEXT_CHARACTERS:
        return None
    try:
        body = json.loads(text)
    except ValueError:
        return text
    return text if _simple(body) == body else json.dumps(_simple(body))


def _details(error: Exception) -> dict[str, Any]:
    """Returns what handlers often read, although it is not a simple attribute."""
    details: dict[str, Any] = {}
    if [*map(type, error.args)] != [str] or error.args[0] != _message(error):
        details["args"] = error.args
    with suppress(Exception):  # each HTTP client has its own error for an unread response
        response = vars(error)["response"]
        headers = [(key, response.headers[key]) for key in RETRY_HEADERS if key in response.headers]
        details["response"] = (response.status_code, headers)
        details["response_text"] = _response_text(response)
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
    """Raises `UndecodableError` rather than return a base class, which `except` may not match."""
    name = stored["classes"][0]
    kinds = [
        each for each in loaded_classes(name, Exception) if not issubclass(each, _StoredMessage)
    ]
    for kind in kinds:
        try:
            error = _restore(kind, stored)
            if "members" in stored or _message(error) == stored["message"]:
                return error
            return _restore(_with_stored_message(kind), stored)
        except UndecodableError:  # that of a member or a cause
            raise
        except Exception as refusal:  # a class may refuse to be created in this way
            if kind is kinds[-1]:
                text = f"its error {name} can't be copied; {CATCH_INSIDE}"
                raise UndecodableError(text) from refusal
    raise UndecodableError(
        f"the class {name} of its error is not loaded; import or define it at the top of a "
        f"module, also under its old name if you have renamed it, and requeue. Or {CATCH_INSIDE}"
    )


def _restore(kind: type[Exception], stored: dict[str, Any]) -> Exception:
    error = _create(kind, stored)
    attributes = {name: ast.literal_eval(text) for name, text in stored["attributes"].items()}
    if "response" in stored:
        status_code, headers = ast.literal_eval(stored["response"])
        text = ast.literal_eval(stored.get("response_text", "None"))
        attributes["response"] = StoredResponse(status_code, headers, text)
    attributes.update(_load_objects(kind, stored))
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


def _load_objects(kind: type[Exception], stored: dict[str, Any]) -> dict[str, Any]:
    """Leaves out the models and enums whose classes are not loaded, or have changed."""
    objects = {}
    for name, text in stored.get("models", {}).items():
        with suppress(Exception):
            objects[name] = Models(()).restore(*json.loads(text))
    for name, text in stored.get("enums", {}).items():
        with suppress(Exception):
            if enum := annotated_enum(kind, name):
                objects[name] = enum(ast.literal_eval(text))
    return objects


def _load_problems(stored: dict[str, Any]) -> list[Problem]:
    inputs, contexts, causes = (stored.get(key, {}) for key in ("inputs", "contexts", "causes"))
    problems = []
    for index, (code, text, location) in enumerate(ast.literal_eval(stored.get("problems", "[]"))):
        context = ast.literal_eval(contexts.get(key := str(index), "{}"))
        if key in causes:
            context["error"] = load_error(causes[key])
        value = ast.literal_eval(inputs.get(key, "None"))
        problems.append(Problem(code, text, location, value, context))
    return problems


def _create(kind: type[Exception], stored: dict[str, Any]) -> Exception:
    """Does not call the class, which may need objects such as an HTTP request."""
    if issubclass(kind, ExceptionGroup):
        members = [load_error(each) for each in stored["members"]]
        return ExceptionGroup.__new__(kind, stored["message"], members)
    if issubclass(kind, ValidationError):
        title = ast.literal_eval(stored.get("title", "''"))
        return validation_error(kind, title, _load_problems(stored))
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
