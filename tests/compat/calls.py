"""Calls a peer by the name of a method, with requests and answers as plain JSON values.

Only the protos decide how an answer is written down, so answers of two releases can be compared.
"""

import importlib
from collections.abc import Callable, Iterator
from functools import cache
from pathlib import Path
from typing import Any

import grpc
from gaia.batch.v1 import batch_pb2, batch_pb2_grpc
from google.protobuf import json_format
from google.protobuf.descriptor_pool import Default
from google.protobuf.message import Message
from google.protobuf.message_factory import GetMessageClass
from google.rpc import error_details_pb2, status_pb2

from gaia_grpc.common.credentials import find_credentials, open_channel

TIMEOUT_S = 10.0
OPTIONS = (("grpc.use_local_subchannel_pool", 1), ("grpc.enable_http_proxy", 0))


class Peer:
    """One peer, asked over a connection of its own: `peer.ask("TaskService/GetTask", {...})`."""

    def __init__(self, address: str, credentials: Path | str = "") -> None:
        self._credentials = find_credentials(credentials)
        self._channel, self._connection = open_channel(address, OPTIONS, self._credentials)

    def __enter__(self) -> Peer:
        return self

    def __exit__(self, *_: object) -> None:
        self._connection.close()

    def ask(self, method: str, request: dict[str, Any], *, school: str = "") -> dict[str, Any]:
        """The answer of a method that takes one request and gives one answer."""
        [answer] = self.listen(method, request, school=school)
        return answer

    def attempt(self, method: str, request: dict[str, Any], *, school: str = "") -> dict[str, Any]:
        """The `answer` of such a method, or its refusal's `status`, `reason` and `trailers`."""
        try:
            return {"answer": self.ask(method, request, school=school)}
        except grpc.RpcError as error:
            trailers = dict(error.trailing_metadata())
            sent = trailers.get("grpc-status-details-bin", b"")
            info = error_details_pb2.ErrorInfo()
            if not any(each.Unpack(info) for each in status_pb2.Status.FromString(sent).details):
                raise
            plain = {"gaia-reason": trailers.get("gaia-reason")}
            if "gaia-retry-after-ms" in trailers:  # the value depends on the time of the call
                plain["gaia-retry-after-ms"] = trailers["gaia-retry-after-ms"].isdecimal()
            return {"status": error.code().name, "reason": info.reason, "trailers": plain}

    def expect_refusal(self, reason: str, method: str, request: dict[str, Any]) -> None:
        """Causes a refusal, whose message is part of the state hash."""
        found = self.attempt(method, request)
        if found.get("reason") != reason:
            raise ValueError(f"{method} was not refused with {reason}: {found}")

    def set(self, settings: dict[str, str]) -> None:
        changes = [{"name": name, "value": value} for name, value in settings.items()]
        self.ask("ClusterService/UpdateSettings", {"changes": changes})

    def listen(
        self,
        method: str,
        request: dict[str, Any],
        *,
        most: int = 1,
        until: Callable[[dict[str, Any]], bool] = lambda answer: False,
        school: str = "",
    ) -> list[dict[str, Any]]:
        """The answers of any method; of a stream the first `most`, or those up to one."""
        found, call, message = _prepare(self._channel, method, request)
        metadata = [("gaia-school", school)] if school else []
        if not found.server_streaming:
            return [as_json(call(message, timeout=TIMEOUT_S, metadata=metadata))]
        stream, answers = call(message, timeout=TIMEOUT_S, metadata=metadata), []
        for answer in stream:
            answers.append(as_json(answer))
            if len(answers) == most or until(answers[-1]):
                break
        stream.cancel()
        return answers

    def begin(self, method: str, request: dict[str, Any]) -> Any:
        """Starts a call with one answer; returns its future, which can be cancelled."""
        # The channel that adds the token has no futures.
        _, call, message = _prepare(self._connection, method, request)
        own = self._credentials
        metadata = [("authorization", f"Bearer {own.token}")] if own else []
        return call.future(message, timeout=TIMEOUT_S, metadata=metadata)

    def stream_calls(self, message: batch_pb2.StreamCallsRequest) -> None:
        """Sends one message of StreamCalls, and waits for the answers to its calls."""
        stub = batch_pb2_grpc.BatchServiceStub(self._channel)
        for answer in stub.StreamCalls(iter([message]), timeout=TIMEOUT_S):
            if answer.failures:
                raise ValueError(answer.failures[0].message)


def _prepare(channel: Any, method: str, request: dict[str, Any]) -> tuple[Any, Any, Message]:
    """Returns the description of a method, the function that calls it, and the request."""
    service, _, name = method.partition("/")
    package = service.removesuffix("Service").lower()
    importlib.import_module(f"gaia.{package}.v1.{package}_pb2")
    found = Default().FindServiceByName(f"gaia.{package}.v1.{service}").methods_by_name[name]
    answer_type = GetMessageClass(found.output_type)
    make = channel.unary_stream if found.server_streaming else channel.unary_unary
    call: Any = make(
        f"/{found.containing_service.full_name}/{name}",
        request_serializer=lambda message: message.SerializeToString(),
        response_deserializer=answer_type.FromString,
    )
    message = json_format.ParseDict(request, GetMessageClass(found.input_type)())
    return found, call, message


def as_json(message: Message) -> dict[str, Any]:
    """All fields by the names of the protos, also those that are not set (zero, or null)."""
    return {
        name: None if has_presence and not message.HasField(name) else write(getattr(message, name))
        for name, has_presence, write in _fields_of(message.DESCRIPTOR)
    }


@cache
def _fields_of(descriptor: Any) -> list[tuple[str, bool, Callable[[Any], Any]]]:
    """The tests write down many responses, and asking a descriptor is most of that work."""
    return [(field.name, field.has_presence, _writer(field)) for field in descriptor.fields]


def _writer(field: Any) -> Callable[[Any], Any]:
    write = _single_writer(field)
    return (lambda values: [*map(write, values)]) if field.is_repeated else write


def _single_writer(field: Any) -> Callable[[Any], Any]:
    if field.message_type is not None:
        is_known = field.message_type.full_name.startswith("google.protobuf.")
        return json_format.MessageToDict if is_known else as_json
    if field.enum_type is not None:
        return {each.number: each.name for each in field.enum_type.values}.__getitem__
    return bytes.hex if field.type == field.TYPE_BYTES else lambda value: value


def differences(recorded: Any, now: Any, place: str = "") -> Iterator[str]:
    """Where `now` lacks or changes something that was recorded; new fields are no difference."""
    if isinstance(recorded, dict) and isinstance(now, dict):
        for name, value in recorded.items():
            if name not in now:
                yield f"{place}.{name}: is gone"
            elif value != now[name]:
                yield from differences(value, now[name], f"{place}.{name}")
    elif isinstance(recorded, list) and isinstance(now, list) and len(recorded) == len(now):
        for number, (one, other) in enumerate(zip(recorded, now, strict=True)):
            yield from differences(one, other, f"{place}[{number}]")
    elif recorded != now:
        yield f"{place}: was {recorded!r}, is {now!r}"
