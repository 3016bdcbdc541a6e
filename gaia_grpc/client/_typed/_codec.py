"""Plain JSON by a type annotation. Errors name fields but no values, which may be essays."""

from __future__ import annotations

import hashlib
import inspect
import re
from collections.abc import Callable
from functools import lru_cache, partial, reduce
from operator import or_
from types import SimpleNamespace, UnionType
from typing import Annotated, Any, TypeVar, get_args, get_origin, get_type_hints

import pydantic
from google.protobuf import json_format
from google.protobuf.message import Message

from gaia_grpc.client.codecs import JSON, Codec
from gaia_grpc.errors import ConfigError, InvalidArgumentError, UndecodableError

MAX_NAMED_FIELDS = 5
_CONFIG = pydantic.ConfigDict(ser_json_bytes="base64", val_json_bytes="base64")


class TypedCodec:
    def __init__(self, hint: Any) -> None:
        self._name = inspect.formatannotation(hint)
        # Only inside another type does the configuration apply to a dataclass.
        wrapped: Any = tuple.__class_getitem__(_with_protobuf(hint))
        self._adapter = pydantic.TypeAdapter[tuple[Any]](wrapped, config=_CONFIG)

    def encode(self, value: Any, /, *, exclude_defaults: bool = False) -> bytes:
        try:
            (plain,) = self._adapter.dump_python(
                (value,), mode="json", by_alias=True, round_trip=True, warnings="error",
                exclude_defaults=exclude_defaults,
            )  # fmt: skip
        except ValueError as error:
            fields = ", ".join(re.findall(r"\[field_name='(\w+)'", str(error))[:MAX_NAMED_FIELDS])
            text = f"a value of type {type(value).__name__} does not fit {self._name}"
            raise InvalidArgumentError(f"{text}; check {fields}" if fields else text) from None
        return JSON.encode(plain)  # with sorted keys, since an idempotency key compares bytes

    def decode(self, data: bytes, /) -> Any:
        try:
            return self._adapter.validate_json(b"[%b]" % (data or b"null"))[0]
        except pydantic.ValidationError as error:
            problems = "; ".join(map(_describe, error.errors()[:MAX_NAMED_FIELDS]))
            raise UndecodableError(f"the JSON does not fit {self._name}: {problems}") from None

    def fingerprint(self, value: Any, salt: bytes) -> str:
        """Stays the same if a field with a default is added, or a set has another order."""
        items = sorted(re.split(rb"[,\[\]]", self.encode(value, exclude_defaults=True)))
        return hashlib.sha256(salt + b",".join(items)).hexdigest()[:4]


def _describe(error: Any) -> str:
    context, field = error.get("ctx", {}), ".".join(map(str, error["loc"][1:]))
    if isinstance(cause := context.get("error"), _ProtobufError):
        text = str(cause)
    else:  # the messages of validators and parsers may quote the value
        text = error["type"].replace("_", " ") if {"error", "tag"} & {*context} else error["msg"]
    return f"{field}: {text}" if field else str(text)


class _ProtobufError(ValueError):
    pass


def _parse_message(kind: type[Message], plain: Any) -> Message:
    if not isinstance(plain, dict) and kind.DESCRIPTOR.file.package != "google.protobuf":
        raise _ProtobufError("Input should be an object")
    try:
        return json_format.ParseDict(plain, kind(), ignore_unknown_fields=True)
    except (json_format.Error, TypeError, ValueError) as error:
        field = ".".join(re.findall(r"Failed to parse (\w+) field", str(error)))
        raise _ProtobufError(f"{field or kind.__name__} is invalid") from None


def _with_protobuf(hint: Any) -> Any:
    """Gives each protobuf message in the annotation its JSON mapping."""
    if isinstance(hint, type) and issubclass(hint, Message):
        parse = pydantic.PlainValidator(lambda plain: _parse_message(hint, plain))
        dump = pydantic.PlainSerializer(lambda message: json_format.MessageToDict(message))
        return Annotated[Any, parse, dump]
    if (parts := tuple(map(_with_protobuf, get_args(hint)))) == get_args(hint):
        return hint
    return reduce(or_, parts) if isinstance(hint, UnionType) else get_origin(hint)[parts]


_cached = lru_cache(maxsize=1_024)(TypedCodec)


def codec_of(function: Callable[..., Any], name: str) -> TypedCodec:
    """Returns the codec for a parameter, or for `return`. Raises `ConfigError`."""
    try:
        return TypedCodec(_hint(function, name))
    except (NameError, pydantic.PydanticUserError) as error:
        raise ConfigError(f"{function!r} needs a usable annotation for {name}: {error}") from None


def result_codec(function: Callable[..., Any]) -> Codec[Any]:
    """Without a usable annotation only plain JSON is safe: an object would come back as a dict."""
    try:
        hint = _hint(function, "return")
        return JSON if hint is Any or isinstance(hint, TypeVar) else _cached(hint)
    except (NameError, pydantic.PydanticUserError):
        return JSON


def _hint(function: Any, name: str) -> Any:
    """Resolves one annotation; others may name types that only a type checker imports."""
    while isinstance(function := inspect.unwrap(function), partial):
        function = function.func
    if not inspect.isroutine(function):
        function = type(function).__call__
    if name not in (annotations := getattr(function, "__annotations__", {})):
        raise NameError("it has none")
    only = SimpleNamespace(__annotations__={name: annotations[name]})
    return get_type_hints(only, function.__globals__, include_extras=True)[name]
