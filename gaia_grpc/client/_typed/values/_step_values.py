"""Stores the value of a step.

`value` is its JSON, and all that release 0.7.0 reads. If the return annotation alone does not
restore the value, `models` has the layout of its pydantic models. With `needs_models`, the
annotation would give other classes, so it can't replace a class that is not loaded. `fits` names an
annotation against which the restored value need not be validated. `zones` has the time zones.
"""

import json
from collections.abc import Callable, Iterable
from contextlib import suppress
from functools import cached_property
from typing import Any

from pydantic import BaseModel, PydanticUserError, ValidationError

from gaia_grpc.client._typed.values._annotations import (
    UndefinedNameError,
    classes_in,
    has_generic_model,
)
from gaia_grpc.client._typed.values._changes import Changes
from gaia_grpc.client._typed.values._codec import (
    NOT_FINITE,
    TOO_DEEP,
    TypedCodec,
    Use,
    ordered_json,
    report,
    return_codec,
    undecodable,
    unreadable,
)
from gaia_grpc.client._typed.values._models import SDK_METADATA, Models
from gaia_grpc.client._typed.values._stored_handles import StorableHandle, load_handle, store_handle
from gaia_grpc.client._typed.values._zones import name_zones, with_zones
from gaia_grpc.errors import InvalidArgumentError, UndecodableError


class StepCodec:
    """Serves one call of a step. Both methods raise `InvalidArgumentError`."""

    def __init__(self, function: Callable[..., Any], arguments: Iterable[Any] = ()) -> None:
        """The `arguments` may have the class of the value, as in `extract(Mark)`."""
        self._function, self._undefined = function, ""
        try:
            self._codec = return_codec(function)
        except UndefinedNameError as error:  # a stored value can still be read
            self._codec, self._undefined = None, str(error)
        self._hint = self._codec.hint if self._codec else Any
        self._name = getattr(function, "__qualname__", type(function).__name__)
        self._arguments = arguments
        self._checked: tuple[Any, Any] | None = None
        """The JSON that `store` has read back without models, and its copy, for the next `load`."""

    def undefined(self) -> str:
        """Returns what the return annotation lacks, without which a value could arrive changed."""
        return self._codec.undefined() if self._codec else self._undefined

    @cached_property
    def _models(self) -> Models:
        return Models([*classes_in(self._hint), *self._arguments])

    def store(self, value: Any) -> dict[str, Any]:
        """Returns the keys for the step's line."""
        if isinstance(value, StorableHandle):
            return store_handle(value)
        value = self._codec.reusable(value) if self._codec else value
        try:
            entry, changes = self._entry_of(value)
        except InvalidArgumentError as error:
            if error.message in (NOT_FINITE, TOO_DEEP):
                raise
            text = f"{error.message}; check its function's return annotation"
            raise InvalidArgumentError(text) from None
        if changes.zones:
            copy = self.load(entry)
            entry["zones"] = name_zones(copy, Changes(value, copy, self._hint).zones)
            changes = self._changes(value, entry)
        report(changes, f"the result of {self._name}", Use.RESULT)
        return entry

    def _entry_of(self, value: Any) -> tuple[dict[str, Any], Changes]:
        try:
            entry = {"value": self._codec.dump(value) if self._codec else _plain_json(value)}
            if self._codec and self._codec.has_typed_dict:
                entry["typed"] = 1
            changes = self._changes(value, entry)
        except InvalidArgumentError:
            if not (entry := self._with_models(value, are_needed=True)):
                raise
            return entry, self._changes(value, entry)
        is_response = isinstance(value, BaseModel) and vars(value).keys() & SDK_METADATA
        is_incomplete = changes.losses or changes.unset or is_response
        if is_incomplete and not changes.has_iterator:  # which can't be read again
            return self._improve(value, entry, changes)
        return entry, changes

    def _improve(
        self, value: Any, entry: dict[str, Any], changes: Changes
    ) -> tuple[dict[str, Any], Changes]:
        """Adds the models, unless more is lost with them, as with some custom serializers."""
        with suppress(InvalidArgumentError):
            if other := self._with_models(value, are_needed=False):
                remaining = self._changes(value, other)
                if changes.has_other_model:
                    return {**other, "needs_models": True}, remaining
                if remaining.losses <= changes.losses:
                    return other, remaining
        return entry, changes

    def _with_models(self, value: Any, *, are_needed: bool) -> dict[str, Any]:
        """Returns an entry with `models`, or an empty one if the value has none."""
        try:
            if self._codec:
                plain = self._codec.dump(value, checks_types=False)
            else:
                plain = _plain_json(value, default=_skip_model)
            plain, layout = self._models.describe(value, plain)
        except ValueError, TypeError, RecursionError:
            return {}
        if not layout:
            return {}
        entry = {"value": plain, "models": layout, "needs_models": are_needed}
        # pydantic would validate a generic model again, which changes or refuses a response.
        if self._codec and has_generic_model(self._hint):
            with suppress(UndecodableError):
                if not Changes(value, self._restore(ordered_json(plain), layout)).losses:
                    entry["fits"] = self._codec.name
        return entry

    def _changes(self, value: Any, entry: dict[str, Any]) -> Changes:
        try:
            self._checked = None
            copy = self.load(entry)
            self._checked = None if "models" in entry else (entry["value"], copy)
            return Changes(value, copy, self._hint)
        except InvalidArgumentError:
            raise
        except Exception as error:  # a validator may raise anything
            raise unreadable(error) from error

    def load(self, entry: dict[str, Any]) -> Any:
        """Returns a new copy of the stored value."""
        if "handle" in entry:
            return load_handle(entry, self._function)
        checked, self._checked = self._checked, None
        if checked and checked[0] is entry["value"] and "models" not in entry:
            return checked[1]
        value = self._decode(entry)
        return with_zones(value, entry["zones"]) if "zones" in entry else value

    def _decode(self, entry: dict[str, Any]) -> Any:
        data = ordered_json(entry["value"])
        if "models" in entry:
            try:
                value = self._restore(data, entry["models"])
            except UndecodableError:
                if entry.get("needs_models") or not self._codec:
                    raise
            else:
                if not self._codec or entry.get("fits") == self._codec.name:
                    return value
                with suppress(UndecodableError):  # then the annotation has changed, and it wins
                    return self._codec.validate(value)
        if self._codec and self._codec.has_typed_dict and not entry.keys() & {"typed", "models"}:
            return self._decode_unchecked(self._codec, data)
        return self._codec.decode(data) if self._codec else json.loads(data)

    def _decode_unchecked(self, codec: TypedCodec, data: bytes) -> Any:
        """On Python 3.11, pydantic refused `typing.TypedDict`, so any JSON was stored for it."""
        plain = json.loads(data)
        with suppress(InvalidArgumentError, PydanticUserError):
            if codec.dump(value := codec.decode(data)) == plain:
                return value
        return plain

    def _restore(self, data: bytes, layout: dict[str, Any]) -> Any:
        try:
            return self._models.restore(json.loads(data), layout)
        except ValidationError as error:
            raise undecodable(error.title, error.errors()) from None


def _plain_json(value: Any, default: Callable[[Any], None] | None = None) -> Any:
    """Without an annotation only plain JSON is safe: an object would come back as a dict."""
    return json.loads(ordered_json(value, default))


def _skip_model(value: Any) -> None:
    if not isinstance(value, BaseModel):
        raise TypeError(f"{type(value).__name__} is neither JSON nor a pydantic model")
