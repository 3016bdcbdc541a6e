"""A peer that records the requests of every RPC, for tests of what a caller sends."""

import threading
from concurrent.futures import ThreadPoolExecutor
from importlib import import_module
from typing import NamedTuple

import grpc
from google.protobuf.message import Message
from google.protobuf.message_factory import GetMessageClass
from google.rpc import status_pb2
from google.rpc.error_details_pb2 import ErrorInfo
from grpc_status import rpc_status

AREAS = (
    *("access", "alert", "answer", "classroom", "cluster", "join"),
    *("lesson", "lock", "metrics", "school", "session", "task"),
)
METHODS = {
    method.name: method
    for area in AREAS
    for service in import_module(f"gaia.{area}.v1.{area}_pb2").DESCRIPTOR.services_by_name.values()
    for method in service.methods
    if not method.client_streaming
}


def request_type(name):
    return GetMessageClass(METHODS[name].input_type)


def response_type(name):
    return GetMessageClass(METHODS[name].output_type)


class Call(NamedTuple):
    name: str
    request: Message
    headers: dict[str, str]
    seconds_left: float


class RecordingPeer(grpc.GenericRpcHandler):
    """It runs in threads, so that it also serves a command that starts its own event loop."""

    def __init__(self, credentials=None, port=0):
        self.calls = []
        self.responses = {}
        """By the name of the RPC: the messages of a stream, or the responses of the next calls.

        The last response is repeated. A status code refuses the call. The default is empty.
        """
        self._threads = ThreadPoolExecutor(8)
        self._server = grpc.server(self._threads, [self], options=[("grpc.so_reuseport", 0)])
        if credentials is None:
            port = self._server.add_insecure_port(f"127.0.0.1:{port}")
        else:
            port = self._server.add_secure_port(f"127.0.0.1:{port}", credentials)
        self.address = f"127.0.0.1:{port}"

    def __enter__(self):
        self._server.start()
        return self

    def __exit__(self, *_):
        self._server.stop(None).wait()
        self._threads.shutdown()

    def service(self, handler_call_details):
        name = handler_call_details.method.rpartition("/")[2]
        if name not in METHODS:
            return None
        codecs = request_type(name).FromString, response_type(name).SerializeToString
        if METHODS[name].server_streaming:
            return grpc.unary_stream_rpc_method_handler(
                lambda request, context: self._stream(name, request, context), *codecs
            )
        return grpc.unary_unary_rpc_method_handler(
            lambda request, context: self._respond(name, request, context), *codecs
        )

    def _respond(self, name, request, context):
        self._record(name, request, context)
        responses = self.responses.get(name, [response_type(name)()])
        return self._unless_refused(responses.pop(0) if responses[1:] else responses[0], context)

    def _stream(self, name, request, context):
        self._record(name, request, context)
        ended = threading.Event()
        is_open = context.add_callback(ended.set)
        for message in self.responses.get(name, ()):
            yield self._unless_refused(message, context)
        if is_open:
            ended.wait()

    def _record(self, name, request, context):
        headers = dict(context.invocation_metadata())
        self.calls.append(Call(name, request, headers, context.time_remaining()))

    def _unless_refused(self, response, context):
        if isinstance(response, grpc.StatusCode):
            status = status_pb2.Status(code=response.value[0], message="refused")
            status.details.add().Pack(ErrorInfo(reason=response.name, domain="gaia"))
            context.abort_with_status(rpc_status.to_status(status))
        return response
