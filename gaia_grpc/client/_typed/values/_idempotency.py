"""Makes keys ignore the order of dicts and which fields are unset, although peers compare bytes."""

from collections.abc import Awaitable, Callable

from gaia.task.v1.task_pb2 import NewTask, Task

from gaia_grpc.client.client import Client
from gaia_grpc.client.codecs import JSON
from gaia_grpc.common.task_parts import has_marks, without_marks
from gaia_grpc.errors import AlreadyExistsError


def ignore_dict_order(spec: NewTask) -> NewTask:
    """Lets the key compare JSON with sorted keys, which callers of release 0.7.0 also send."""
    if spec.idempotency_key:
        with_sorted_keys = JSON.encode(JSON.decode(spec.payload))
        if with_sorted_keys != spec.payload:
            spec.payload, spec.ordered_payload = with_sorted_keys, spec.payload
    return spec


async def send_value[T](send: Callable[[bytes], Awaitable[T]], data: bytes) -> T:
    """Sends a signal or message. It repeats one that is stored with the same fields, all set."""
    try:
        return await send(data)
    except AlreadyExistsError:
        if not has_marks(data):
            raise
    return await send(without_marks(data))


async def enqueue_spec(client: Client, spec: NewTask) -> Task:
    return (await client.tasks.enqueue_batch([spec])).tasks[0]
