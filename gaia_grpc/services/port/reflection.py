"""Server reflection, v1 and v1alpha.

Newer tools ask for v1 first, but grpcio serves only v1alpha. Both have the same messages on the
wire, so one servicer answers under two names.

The stubs lack comments and JSON names, so tools would show neither. `make proto` writes both into
a file beside each stub.
"""

from collections.abc import Iterable
from functools import cache
from typing import Any
lazy from importlib import resources

import grpc
from google.protobuf import descriptor_pb2
from google.protobuf.descriptor import FileDescriptor
from google.protobuf.descriptor_pool import Default
from grpc_reflection.v1alpha import reflection, reflection_pb2

V1_NAME = "grpc.reflection.v1.ServerReflection"
OWN_FILES = "gaia/"


def add_reflection(server: grpc.aio.Server, service_names: Iterable[str]) -> None:
    """Adds both versions to the server. Tools list `service_names` and reflection itself."""
    names = (*sorted(service_names), reflection.SERVICE_NAME)
    pool: Any = _DescribedPool()
    reflection.enable_server_reflection(names, server, pool)
    servicer = reflection.aio.ReflectionServicer(service_names=names, pool=pool)
    handler = grpc.stream_stream_rpc_method_handler(
        servicer.ServerReflectionInfo,
        request_deserializer=reflection_pb2.ServerReflectionRequest.FromString,
        response_serializer=reflection_pb2.ServerReflectionResponse.SerializeToString,
    )
    server.add_generic_rpc_handlers(
        (grpc.method_handlers_generic_handler(V1_NAME, {"ServerReflectionInfo": handler}),)
    )


class _DescribedPool:
    """Protobuf's pool as grpcio's servicer uses it, with described files and with methods."""

    def __getattr__(self, name: str) -> Any:
        return getattr(Default(), name)

    def FindFileByName(self, name: str) -> _DescribedFile:
        return _DescribedFile(Default().FindFileByName(name))

    def FindFileContainingSymbol(self, symbol: str) -> _DescribedFile:
        pool: Any = Default()
        try:
            file = pool.FindFileContainingSymbol(symbol)
        except KeyError:
            file = pool.FindMethodByName(symbol).containing_service.file
        return _DescribedFile(file)


class _DescribedFile:
    """A file that copies itself with comments and JSON names."""

    def __init__(self, file: FileDescriptor) -> None:
        self.name = file.name
        self.dependencies = [_DescribedFile(each) for each in file.dependencies]
        self._file = file

    def CopyToProto(self, proto: descriptor_pb2.FileDescriptorProto) -> None:
        if self.name.startswith(OWN_FILES):
            proto.CopyFrom(_described(self.name))
        else:
            self._file.CopyToProto(proto)


@cache
def _described(name: str) -> descriptor_pb2.FileDescriptorProto:
    path = name.removeprefix(OWN_FILES).replace(".proto", ".binpb")
    data = resources.files("gaia").joinpath(path).read_bytes()
    [file] = descriptor_pb2.FileDescriptorSet.FromString(data).file
    return file
