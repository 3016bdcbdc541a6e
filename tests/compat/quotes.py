"""Records refusals that quote a recent character: quotes.tar.xz, laid out like stored.tar.xz.

The text of a refusal is part of the state hash, and `repr` escapes each character that its Python
does not know. So the answers name the Python of the recording. The first refusal is in all
snapshots. The second is in the snapshot of the peer that was stopped, and in the others' logs.
"""

import grpc

from tests.compat.calls import Peer
from tests.compat.workload_queue import encoded

PINK_HEART = "\U0001fa77"
"""It came with Unicode 15, which Python knows from 3.12 on."""


def key_of(run: int) -> str:
    return f"thanks {PINK_HEART} {run}"


def reuse_key(peer: Peer, run: int) -> str:
    """Enqueues two payloads with one idempotency key; returns the message of the refusal."""
    request = {"task_type": "reply", "idempotency_key": key_of(run)}
    peer.ask("TaskService/EnqueueTask", request | {"payload": encoded(b"1")})
    try:
        peer.ask("TaskService/EnqueueTask", request | {"payload": encoded(b"2")})
    except grpc.RpcError as error:
        if error.code() == grpc.StatusCode.ALREADY_EXISTS:
            return error.details()
        raise
    raise ValueError("the key was taken with another payload")
