"""A gRPC load balancer on loopback. Like Envoy or nginx, it chooses a peer for each call."""

from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack, contextmanager, suppress

import grpc

MAX_CALLS = 32


class _Relay(grpc.GenericRpcHandler):
    def __init__(self, channels, choose):
        self._channels, self._choose = channels, choose

    def service(self, details):
        channel = self._channels[self._choose(details.method.rpartition("/")[2])]
        metadata = [each for each in details.invocation_metadata if each.key != "user-agent"]

        def relay(requests, context):
            call = channel.stream_stream(details.method)(requests, metadata=metadata)
            context.add_callback(call.cancel)
            with suppress(grpc.RpcError):  # its status is passed on below
                yield from call
            context.set_trailing_metadata(call.trailing_metadata() or ())
            context.set_code(call.code())
            context.set_details(call.details() or "")

        return grpc.stream_stream_rpc_method_handler(relay)


@contextmanager
def balancer(addresses, choose):
    """Yields its address. `choose` gets the name of a method, and returns one of `addresses`."""
    with ExitStack() as stack:
        threads = stack.enter_context(ThreadPoolExecutor(MAX_CALLS))
        channels = {each: stack.enter_context(grpc.insecure_channel(each)) for each in addresses}
        server = grpc.server(threads, [_Relay(channels, choose)])
        port = server.add_insecure_port("127.0.0.1:0")
        server.start()
        stack.callback(lambda: server.stop(0).wait())
        yield f"127.0.0.1:{port}"
