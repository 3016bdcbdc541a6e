"""Tells the receiver which fields of a model are unset, so that a partial update stays partial.

The JSON has every field. If unset ones were left out, a changed default would change a stored
value, workers in other languages would lack them, and a removed field would look like a renamed
one. So the member of an unset field stands between two tabs, with one of its commas, and such a
text ends with `MARKED_END`. Every other reader sees only white space.
"""

import json
from collections.abc import Mapping, Set
from typing import Any

from pydantic import BaseModel
from pydantic_core import from_json

from gaia_grpc.client._typed.values._shapes import Shapes, content_of
from gaia_grpc.common.task_parts import MARKED_END

_UNSET = "\0"
"""Begins the key of an unset field in parsed JSON."""


def with_marks(
    copy: Any, plain: Any, unset: Mapping[int, Set[str]], shapes: Shapes, encoder: json.JSONEncoder
) -> bytes:
    """`copy` was read from `plain`. `unset` has the names to mark, by the `id` of its models."""

    def write(value: Any, plain: Any) -> str:
        parts = {} if isinstance(value, Set) else dict(shapes.parts(value, plain))
        if not parts and id(value) not in unset:
            return encoder.encode(plain)
        if isinstance(plain, list):
            return f"[{','.join(write(parts.get(at), each) for at, each in enumerate(plain))}]"
        if not isinstance(plain, dict):  # a model with its own serializer
            return encoder.encode(plain)
        shape = shapes.of(value)
        fields = shape.fields if shape else {}
        names = unset.get(id(value), set()) - shape.constants.keys() if shape else ()
        texts, has_set_member = [], False
        for count, key in enumerate(sorted(plain) if encoder.sort_keys else plain, 1):
            start = f"{',' * has_set_member}{encoder.encode(key)}:"
            if fields.get(key) in names:
                comma = "," * (not has_set_member and count < len(plain))
                texts.append(f"\t{start}{encoder.encode(plain[key])}{comma}\t")
            else:
                texts.append(start + write(parts.get(key), plain[key]))
                has_set_member = True
        return f"{{{''.join(texts)}}}"

    data = write(content_of(copy), plain).encode()
    return data + MARKED_END if b"\t" in data else data


def without_unset(data: bytes, shapes: Shapes) -> bytes | None:
    """Leaves out the unset fields. Returns None unless the defaults give the same value."""
    pieces = data.removesuffix(MARKED_END).split(b"\t")
    members = {each.strip(b",") for each in set(pieces[1::2])}
    return b"".join(pieces[::2]) if members <= shapes.needless_members else None


def apply_marks(value: Any, data: bytes, shapes: Shapes) -> None:
    """Unsets the marked fields in the value that was read from `data`."""
    pieces = data.removesuffix(MARKED_END).split(b"\t")
    pieces[1::2] = [each.replace(b'"', b'"\\u0000', 1) for each in pieces[1::2]]
    for part, members in shapes.objects(value, from_json(b"".join(pieces))):
        if isinstance(part, BaseModel) and (shape := shapes.of(part)):
            names = (shape.fields.get(key[1:]) for key in members if key.startswith(_UNSET))
            part.model_fields_set.difference_update(shape.optional.intersection(names))
