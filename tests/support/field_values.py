"""Two values for each field of a message, for tests that walk over all fields.

Code that notices only whether a field is set, or how long it is, passes a test of absent against
set. So neither value is the default, and both have one length. A flag has only one such value.
"""

from copy import deepcopy

VALUES = {"STRING": ("x", "y"), "BYTES": (b"x", b"y"), "BOOL": (True, False)}


def paths_of(descriptor, above=()):
    """Yields the path of each field that is no message, at any depth, such as `delay.seconds`."""
    for field in descriptor.fields:
        if field.message_type is None:
            if field.name != "nanos":  # the state has only milliseconds
                yield ".".join(each.name for each in (*above, field))
        elif field not in above and not field.message_type.GetOptions().map_entry:
            yield from paths_of(field.message_type, (*above, field))
        elif field not in above:
            yield ".".join(each.name for each in (*above, field))


def _values(field):
    if field.enum_type is not None:
        return [each.number for each in field.enum_type.values][-2:]
    for name, values in VALUES.items():
        if field.type == getattr(field, f"TYPE_{name}"):
            return values
    return 1, 2


def _put(message, path, which):
    name, _, rest = path.partition(".")
    field, held = message.DESCRIPTOR.fields_by_name[name], getattr(message, name)
    if rest:
        _put((held[0] if held else held.add()) if field.is_repeated else held, rest, which)
    elif field.message_type is not None:
        held["x"] = _values(field.message_type.fields_by_name["value"])[which]
    elif field.is_repeated:
        held[:] = [_values(field)[which]]
    else:
        setattr(message, name, _values(field)[which])


def two_of(message, path):
    """Returns two copies of a message that differ only in the value at this path."""
    copies = deepcopy(message), deepcopy(message)
    for which, each in enumerate(copies):
        _put(each, path, which)
    return copies


def filled(kind):
    """Returns a message with the first value in each field."""
    message = kind()
    for path in paths_of(kind.DESCRIPTOR):
        _put(message, path, 0)
    return message
