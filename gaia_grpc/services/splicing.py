"""Makes a response from the bytes of a result, without parsing the task that both contain."""

from functools import lru_cache
from typing import Any

from gaia.command.v1.command_pb2 import CommandResult

from gaia_grpc.common.wire import tag, varint

MAX_RESULT_BYTES = 15 << 10
"""Up to this size, a response needs no room in the peer's budget, and no shorter error."""


class Splicer:
    """Serves the usual result of one RPC: a single task, and nothing else that varies."""

    def __init__(self, path: str, response: Any, field: str, **following: Any) -> None:
        """The task is at `path` of a `CommandResult`, and becomes `field` of the response.

        `following` are the fields after the task in the usual result.
        """
        self._response, self._response_tag = response, tag(response, field)
        self._tags = []
        message: Any = CommandResult()
        for name in path.split("."):
            parent, message = type(message), getattr(message, name)
            self._tags.append(tag(parent, name))
            if hasattr(message, "add"):
                message = message.add()
        self._suffix: bytes = parent(**following).SerializeToString()
        self._prefixes = lru_cache(maxsize=1_024)(self._compute_prefixes)
        self._position = lru_cache(maxsize=1)(self._encode_position)

    def response(self, result: bytes, term: int, index: int) -> bytes | None:
        """Returns the serialized response; None for any other than the usual result."""
        if (prefixes := self._prefixes(len(result))) is None:
            return None
        of_result, of_response, task = prefixes
        if not (result.startswith(of_result) and result.endswith(self._suffix)):
            return None
        return of_response + result[task] + self._position(term, index)

    def _compute_prefixes(self, size: int) -> tuple[bytes, bytes, slice] | None:
        """For a result of this size: what precedes the task there and in the response, and where
        the task is. Each length in the prefix leaves no room for any other field."""
        if size > MAX_RESULT_BYTES:
            return None
        prefix = b""
        for depth, field_tag in enumerate(self._tags, 1):
            end = size - len(self._suffix) if depth == len(self._tags) else size
            room = end - len(prefix) - len(field_tag)
            length = room - 1 if room <= 128 else room - 2
            if length < 0 or len(varint(length)) + length != room:
                return None
            prefix += field_tag + varint(length)
        return prefix, self._response_tag + varint(length), slice(len(prefix), end)

    def _encode_position(self, term: int, index: int) -> bytes:
        return bytes(self._response(term=term, applied_index=index).SerializeToString())
