"""`gaia call --field`: one value of a response, for a shell variable."""

import json
from collections.abc import Callable
from typing import Any

from google.protobuf import json_format
from google.protobuf.message import Message

from gaia_grpc.errors import ConfigError, NotFoundError


def field_reader(response_type: Any, path: str) -> Callable[[Message], str]:
    """Returns a function that formats the field at `path`: a string as it is, all else as JSON.

    The path is checked here, so that a mistake stops the command before its call has an effect.
    """
    keys = _keys(response_type, path)

    def read(response: Message) -> str:
        value: Any = json_format.MessageToDict(response, always_print_fields_with_no_presence=True)
        try:
            for key in keys:
                value = value[key]
        except LookupError:
            raise NotFoundError(f"the call succeeded, but its response has no {path}") from None
        return value if isinstance(value, str) else json.dumps(value, indent=2)

    return read


def _keys(message_type: Any, path: str) -> list[str | int]:
    """Returns the JSON names and list indexes of a path. It may use the names of the protos."""
    keys: list[str | int] = []
    in_list = False
    for part in path.split("."):
        if in_list:
            if not part.isdecimal():
                raise ConfigError(f"--field: {keys[-1]} is a list; write {keys[-1]}.0.{part}")
            keys.append(int(part))
            in_list = False
            continue
        # In JSON, a well-known type such as Timestamp is a single value.
        has_fields = message_type and not message_type.full_name.startswith("google.protobuf.")
        fields = list(message_type.fields) if has_fields else []
        found = next((each for each in fields if part in (each.name, each.json_name)), None)
        if found is None:
            known = ", ".join(each.json_name for each in fields) or "none"
            raise ConfigError(f"--field: no field {part!r} in {path}; the fields there: {known}")
        keys.append(found.json_name)
        message_type, in_list = found.message_type, found.is_repeated
    return keys
