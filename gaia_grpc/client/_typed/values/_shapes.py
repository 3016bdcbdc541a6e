"""The keys that the classes of an annotation read, and the refusal of a key that they ignore."""

from collections import deque
from collections.abc import Iterable, Iterator, Mapping, Set
from contextlib import suppress
from dataclasses import dataclass, field
from functools import partial
from itertools import combinations
from typing import Any

from pydantic import BaseModel, RootModel
from pydantic_core import PydanticSerializationError, to_json

from gaia_grpc.errors import UndecodableError

MAX_NAMED_FIELDS = 5
_OBJECTS = ("model", "dataclass", "typed-dict")
_CHILDREN = ("schema", "items_schema", "values_schema", "json_schema", "lax_schema", "steps",
             "choices", "fields", "arguments_schema")  # fmt: skip
_ALSO_READ_OBJECTS = ("any", "dict", "ordered-dict", "frozendict", "counter", "named-tuple",
                      "function-plain")  # fmt: skip
"""In a union, these compete with `_OBJECTS`."""
_READ_BY_CODE = ("function-before", "function-wrap", "generator")


@dataclass
class Shape:
    """A model, dataclass or `TypedDict`."""

    name: str
    is_checked: bool
    """False if the class decides by itself about unknown keys."""
    fields: dict[str, str] = field(default_factory=dict)
    """The name of the field for each key that it reads."""
    optional: set[str] = field(default_factory=set)
    constants: dict[str, Any] = field(default_factory=dict)
    """The fields with one possible value, which tell the members of a union apart."""
    nested: dict[str, str] = field(default_factory=dict)
    """Those of `fields` that may have an object in them."""
    computed: set[str] = field(default_factory=set)
    """The keys that it writes, but does not read."""

    def check(self, keys: Set[str]) -> None:
        """Refuses an unknown key beside a missing field. Either alone is a compatible change."""
        if not self.is_checked or keys - self.fields.keys() <= self.computed:
            return
        if missing := sorted(self.optional.difference(map(self.fields.get, keys))):
            raise UndecodableError(
                f"the JSON has a key that {self.name} lacks, and none for "
                f"{', '.join(missing[:MAX_NAMED_FIELDS])}. Correct the key, or give a renamed "
                'field its old name as an alias; if it means nothing, set extra="ignore"'
            )


class Shapes:
    """Reads pydantic's core schema, in which aliases and inherited settings are resolved."""

    def __init__(self, schema: Mapping[str, Any]) -> None:
        self.can_forbid = True
        """Whether a validation that forbids unknown keys either fails or gives the same value."""
        self._can_omit = True
        """Whether a member that equals its default may be left out with no effect on the value."""
        self._in_unions: dict[type, Shape] = {}
        self._by_class: dict[type, Shape] = {}
        self._defaults: dict[str, set[bytes]] = {}
        """By key, the JSON members that equal a default; empty bytes for one that may vary."""
        self._definitions = {each["ref"]: each for each in schema.get("definitions", ())}
        self._seen: set[tuple[int, bool, bool]] = set()
        self._pending = [(schema, False, False)]
        while self._pending:
            self._visit(*self._pending.pop())
        shapes = self._by_class.values()
        self.needs_check = any(each.is_checked and each.optional for each in shapes)
        if not _are_distinct(self._in_unions.values()):  # then the keys decide the class
            self.can_forbid &= all(each.is_checked for each in (*shapes, *self._in_unions.values()))
            self._can_omit = False
        agreed = {min(each) for each in self._defaults.values() if len(each) == 1} - {b""}
        self.needless_members = agreed if self._can_omit else set()
        """Members such as `"note":null`, without which the JSON gives the same value."""

    def _visit(self, schema: Mapping[str, Any], is_read_by_code: bool, is_in_union: bool) -> None:
        if (state := (id(schema), is_read_by_code, is_in_union)) in self._seen:
            return
        self._seen.add(state)
        kind, children = schema.get("type"), list(_children(schema))
        is_read_by_code |= kind in _READ_BY_CODE or bool(schema.get("custom_init"))
        is_in_union |= kind == "union" or callable(schema.get("discriminator"))
        if schema.get("mode") == "left_to_right" or schema.get("on_error", "raise") != "raise":
            self.can_forbid = self._can_omit = False
        if is_in_union and kind in _ALSO_READ_OBJECTS:
            self._in_unions[dict] = Shape("dict", is_checked=False)
        if kind == "definition-ref":
            children = [self._definitions[schema["schema_ref"]]]
        elif kind in _OBJECTS and "cls" in schema and not schema.get("root_model"):
            inner = schema
            while inner["type"] not in ("model-fields", "dataclass-args", "typed-dict"):
                inner = inner["schema"]
                is_read_by_code |= inner["type"] in _READ_BY_CODE
            children = self._add(schema, inner, is_read_by_code)
            if is_in_union:
                self._in_unions[schema["cls"]] = self._by_class[schema["cls"]]
            is_in_union = False
        self._pending += [(each, is_read_by_code, is_in_union) for each in children]

    def _add(
        self, schema: Mapping[str, Any], inner: Mapping[str, Any], is_read_by_code: bool
    ) -> list[Mapping[str, Any]]:
        """Returns the schemas of the object's fields."""
        kind, config, fields = schema["cls"], schema.get("config", {}), inner["fields"]
        if isinstance(fields, list):
            fields = {each["name"]: each for each in fields}
        extra = config.get("extra_fields_behavior")
        allows_extra = "allow" in (extra, inner.get("extra_behavior"))
        self.can_forbid &= not (is_read_by_code or allows_extra)
        self._can_omit &= not is_read_by_code
        shape = self._by_class.setdefault(kind, Shape(kind.__name__, is_checked=True))
        shape.is_checked &= not (
            is_read_by_code or allows_extra or extra == "ignore" or "serialization" in schema
        )
        for each in inner.get("computed_fields", ()):
            shape.computed.add(each.get("alias", each["property_name"]))
        for name, each in fields.items():
            keys = _keys_of(name, each, config)
            shape.fields.update(dict.fromkeys(keys, name))
            if len(expected := _unwrapped(each).get("expected", ())) == 1:
                shape.constants[name] = expected[0]
            if _may_have_object(each):
                shape.nested.update(dict.fromkeys(keys, name))
            if each["schema"]["type"] == "default" or not each.get("required", True):
                is_never_sent = each.get("serialization_exclude") or each.get("init_only")
                if each.get("init", True) and not is_never_sent:
                    shape.optional.add(name)
                for key in keys:
                    self._defaults.setdefault(key, set()).add(_default_member(key, each["schema"]))
        return [each["schema"] for each in fields.values()]

    def of(self, value: Any) -> Shape | None:
        return self._by_class.get(type(value))

    def check(self, value: Any, keys: Set[str]) -> None:
        """`value` was read from an object with these keys. Raises `UndecodableError`."""
        if shape := self.of(value):
            shape.check(keys)
        elif isinstance(value, dict) and value.keys() < keys:  # a `TypedDict` has dropped some
            fitting = [
                each
                for kind, each in self._by_class.items()
                if issubclass(kind, dict)
                and each.fields.keys() - each.optional <= value.keys() <= each.fields.keys()
            ]
            if fitting:
                min(fitting, key=lambda each: len(each.fields)).check(keys)

    def check_all(self, value: Any, plain: Any) -> None:
        if self.needs_check:
            for part, members in self.objects(value, plain):
                self.check(part, members.keys())

    def objects(self, value: Any, plain: Any) -> Iterator[tuple[Any, dict[str, Any]]]:
        """Yields each object in the JSON `plain`, after the part of `value` that it has become."""
        pending = [(content_of(value), plain)]
        for part, its_json in pending:
            if isinstance(its_json, dict):
                yield part, its_json
            if (shape := self.of(part)) is None or shape.nested:
                pending += [(each, its_json[key]) for key, each in self.parts(part, its_json)]

    def parts(self, value: Any, plain: Any) -> list[tuple[Any, Any]]:
        """Returns the parts that were read from a list or an object, each after its key."""
        pairs: Iterable[tuple[Any, Any]] = ()
        if isinstance(plain, list):
            is_ordered = isinstance(value, list | tuple | deque)
            # The items of a set have another order, but one class reads the same keys.
            is_uniform = isinstance(value, Set) and len(set(map(type, value))) == 1
            if (is_ordered and len(value) == len(plain)) or is_uniform:
                pairs = zip(range(len(plain)), value, strict=False)
        elif isinstance(plain, dict):
            pairs = self._members(value, plain)
        return [(at, content_of(each)) for at, each in pairs if isinstance(plain[at], dict | list)]

    def _members(self, value: Any, plain: dict[str, Any]) -> Iterable[tuple[str, Any]]:
        if shape := self.of(value):
            # `getattr` would run a descriptor of the field, which may warn.
            read = vars(value).get if isinstance(value, BaseModel) else partial(getattr, value)
            return [(key, read(name, None)) for key, name in shape.nested.items() if key in plain]
        if not isinstance(value, Mapping):
            return ()
        if value.keys() <= plain.keys():
            return value.items()
        return zip(plain, value.values(), strict=True) if len(value) == len(plain) else ()


def content_of(value: Any) -> Any:
    return content_of(value.root) if isinstance(value, RootModel) else value


def _children(schema: Mapping[str, Any]) -> Iterator[Mapping[str, Any]]:
    for name in _CHILDREN:
        found = schema.get(name, [])
        if name in ("choices", "fields") and isinstance(found, dict):
            found = list(found.values())
        for each in found if isinstance(found, list) else [found]:
            yield each[0] if isinstance(each, tuple) else each  # a choice may have a label


def _unwrapped(field_schema: Mapping[str, Any]) -> Mapping[str, Any]:
    schema: Mapping[str, Any] = field_schema["schema"]
    return schema["schema"] if schema["type"] == "default" else schema


def _may_have_object(schema: Mapping[str, Any]) -> bool:
    is_object = schema.get("type") in (*_OBJECTS, "definition-ref")
    return is_object or any(map(_may_have_object, _children(schema)))


def _are_distinct(shapes: Iterable[Shape]) -> bool:
    """Returns whether each two differ in a constant."""
    return all(
        any(value != other.constants.get(name, value) for name, value in one.constants.items())
        for one, other in combinations(shapes, 2)
    )


def _keys_of(name: str, schema: Mapping[str, Any], config: Mapping[str, Any]) -> list[str]:
    alias: Any = schema.get("validation_alias")
    if alias is None or not config.get("validate_by_alias", True):
        return [name]
    paths: Any = [[alias]] if isinstance(alias, str) else alias
    keys = [path[0] for path in (paths if isinstance(paths[0], list) else [paths])]
    return [*keys, name] if config.get("validate_by_name") else keys


def _default_member(key: str, schema: Mapping[str, Any]) -> bytes:
    factory = schema.get("default_factory")
    with suppress(KeyError, PydanticSerializationError):
        default = factory() if factory in (list, dict, set, tuple) else schema["default"]
        return to_json({key: default})[1:-1]
    return b""
