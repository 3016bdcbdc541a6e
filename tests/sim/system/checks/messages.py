"""Each call between peers means the same to its receiver. `consensus.py` has Raft's messages."""

from functools import partial

from gaia_grpc.transport import (
    forward_session,
    forward_stream,
    grpc_transport,
    links,
    servicer,
    wire,
    wire_calls,
)
from tests.sim.system.hooks import around

ENCODERS = (
    (forward_stream, "call_to_proto", wire_calls.call_from_proto),
    (forward_session, "outcome_to_proto", wire_calls.outcome_from_proto),
    (grpc_transport, "identify_request_to_proto", wire_calls.identify_request_from_proto),
    (servicer, "identify_response_to_proto", wire_calls.identify_response_from_proto),
    (links, "hello_to_proto", wire.hello_from_proto),
)


def check_messages(world):
    def encode(decode, usual, *arguments):
        message = usual(*arguments)
        if (received := decode(message)) != arguments[-1]:
            world.timeline.fail(f"{arguments[-1]!s:.300} arrives as {received!s:.300}")
        return message

    for module, name, decode in ENCODERS:
        around(module, name, partial(encode, decode))
