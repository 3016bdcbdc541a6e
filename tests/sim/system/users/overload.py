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
    stored_on, recorded_on = [Counter() for _ in range(STUDENTS)], Counter()

    async def call(number, sequence, metric_type):
        ids = dict.fromkeys(("source_id", "student_id"), f"timer-{number}")
        request = metrics_pb2.PublishMetricsRequest(may_wait=metric_type != "help")
        batch = request.batches.add(source_epoch=1, sequence=sequence, app_name="math", **ids)
        batch.metrics.add(metric_type=metric_type, value=1)
        day = today()
        try:
            await stub.PublishMetrics(request, timeout=5)
            outcome = "stored"
        except grpc.aio.AioRpcError as error:
            outcome = "shed" if error.details() == SHED.message else "unknown"
        outcomes[number][outcome] += 1
        stored_on[number][day] += outcome == "stored"
        world.timeline.counts[f"{outcome} {metric_type}"] += 1

    async def count_stored(student_id):
        try:
            response = await retried(partial(client.metrics.aggregate, student_id, "math"))
        except NotFoundError:
            return 0
        return sum(each.count for each in response.aggregate.metrics)

    def today():
        """Changes with a weekend and with its skip, which moves older metrics out of the window."""
        return world.skipped_s and (world.skipped_s, world.witness.skips)

    async def check(student_id, sent_on, most):
        stored = await count_stored(student_id)
        least = sent_on[today()]
        text = f"{stored} metrics of {student_id} are stored, instead of {least} to {most}"
        world.expect(least <= stored <= most, text)
        world.timeline.counts["metrics after a weekend"] += least if today() else 0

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
                recorded_on[today()] += 1
                await asyncio.sleep(1 / TICKS_A_SECOND)
        await retried(buffer.flush)
        await check("timer-sdk", recorded_on, recorded_on.total())
        for number, own in enumerate(outcomes[:SECONDS]):
            await check(f"timer-{number}", stored_on[number], own["stored"] + own["unknown"])
