"""Converts arguments, results, and the values and errors of steps, to JSON and back.

The sender decodes each value and compares it with the original, so validators also run there. A
dict keeps its order, and a `TypedDict` gets that of its class. A subclass of a built-in type, time,
`Decimal`, `UUID`, path or URL arrives as that type. A protobuf message uses its JSON mapping, and
can't be a field of a dataclass or model.

_codec.py           JSON by a type annotation
_annotations.py     reads type annotations
_iterables.py       reads an `Iterable` as a list
_changes.py         compares a value with what its receiver would get
_shapes.py          knows the keys that each class reads, and refuses a renamed field
_unset.py           marks the unset fields of models in the JSON
_idempotency.py     makes keys ignore those marks, and the order of dicts
_step_values.py     stores the value of a step
_zones.py           stores the time zones in it
_stored_handles.py  stores a handle as such a value
_models.py          stores and restores the pydantic models in it
_arguments.py       checksums of a step's arguments, and how a replay compares them
_contents.py        the data by which a step's change of an argument shows
_step_errors.py     stores the error of a step
_error_parts.py     restores its HTTP response, enums and validation problems
_classes.py         finds a loaded class by its name
"""
