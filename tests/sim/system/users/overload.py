"""Plain stubs that send metrics on a timer, beside a device of the SDK, all to the slowest peer."""

import asyncio
from collections import Counter
from functools import partial

import grpc
from gaia.metrics.v1 import metrics_pb2, metrics_pb2_grpc

from gaia_grpc.client import Client
from gaia_grpc.errors import NotFoundError
from gaia_grpc.services.open_call import SHED
from tests.chaos.queue_controls import retried

STUDENTS, TICKS_A_SECOND, SECONDS = 300, 20, 12


def timers(world):
    """Makes too many calls for random plans, so only those that name it have it."""
    world.add_user("stubs-on-timers", _send(world))


async def _send(world):
    address = max(world.peers, key=lambda peer: peer.slowdown).address
    outcomes = [Counter() for _ in range(STUDENTS)]

    async def call(number, sequence, metric_type):
        ids = dict.fromkeys(("source_id", "student_id"), f"timer-{number}")
        request = metrics_pb2.PublishMetricsRequest(may_wait=metric_type != "help")
        batch = request.batches.add(source_epoch=1, sequence=sequence, app_name="math", **ids)
        batch.metrics.add(metric_type=metric_type, value=1)
        try:
            await stub.PublishMetrics(request, timeout=5)
            outcome = "stored"
        except grpc.aio.AioRpcError as error:
            outcome = "shed" if error.details() == SHED.message else "unknown"
        outcomes[number][outcome] += 1
        world.timeline.counts[f"{outcome} {metric_type}"] += 1

    async def count_stored(student_id):
        try:
            response = await retried(partial(client.metrics.aggregate, student_id, "math"))
        except NotFoundError:
            return 0
        return sum(each.count for each in response.aggregate.metrics)

    def is_same_day():
        """A weekend moves the metrics that were stored before it out of their window."""
        return not world.skipped_s or world.witness.skips == skips

    skips = world.witness.skips
    client = Client.connect(address, connect_timeout=0, discover_peers=False, timeout=300)
    async with client, grpc.aio.insecure_channel(address) as channel:
        stub = metrics_pb2_grpc.MetricsServiceStub(channel)
        buffer = client.metrics.buffer(student_id="timer-sdk", app_name="math")
        async with asyncio.TaskGroup() as group:
            for tick in range(SECONDS * TICKS_A_SECOND):
                second, first = divmod(tick, TICKS_A_SECOND)
                for number in range(first, STUDENTS, TICKS_A_SECOND):
                    metric_type = "help" if number == second else "keypress"
                    group.create_task(call(number, second + 1, metric_type))
                buffer.record("keypress")
                await asyncio.sleep(1 / TICKS_A_SECOND)
        await retried(buffer.flush)
        stored = await count_stored("timer-sdk")
        sent = SECONDS * TICKS_A_SECOND
        is_right = stored == sent if is_same_day() else stored <= sent
        world.expect(is_right, f"{stored} metrics of the SDK are stored")
        for number, own in enumerate(outcomes[:SECONDS]):
            extra = await count_stored(f"timer-{number}") - own["stored"]
            is_right = extra <= own["unknown"] and (extra >= 0 or not is_same_day())
            world.expect(is_right, f"{extra} more are stored than {own}")
