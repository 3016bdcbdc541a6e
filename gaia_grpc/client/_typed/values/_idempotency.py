"""Makes an idempotency key ignore the order of dicts, although peers compare bytes."""

from __future__ import annotations

from gaia.task.v1.task_pb2 import NewTask, Task

from gaia_grpc.client.client import Client
from gaia_grpc.client.codecs import JSON


def ignore_dict_order(spec: NewTask) -> NewTask:
    """Lets the key compare JSON with sorted keys, which callers of release 0.7.0 also send."""
    if spec.idempotency_key:
        with_sorted_keys = JSON.encode(JSON.decode(spec.payload))
        if with_sorted_keys != spec.payload:
            spec.payload, spec.ordered_payload = with_sorted_keys, spec.payload
    return spec


async def enqueue_spec(client: Client, spec: NewTask) -> Task:
    return (await client.tasks.enqueue_batch([spec])).tasks[0]
