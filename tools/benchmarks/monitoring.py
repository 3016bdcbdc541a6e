"""What the page /metrics and traces add to the CPU time of a call.

Two peers take calls in turn, one with both on and one with both off, so whatever else the machine
does hits both. Each pair has new processes: two equal ones differ by some percent.
"""

import asyncio
import statistics
import uuid
from contextlib import AsyncExitStack

import grpc
from gaia.task.v1 import task_pb2

from gaia_grpc.errors import invariant
from gaia_grpc.testing import Cluster, free_ports
from tools.benchmarks.bed import Bed, make_bed
from tools.benchmarks.figures import Figure, cpu_seconds

PAIRS = 10
STUDENT_T = 2.262
"""For an interval of 95 % around the mean of ten values."""
CALLS = 5_000
TRACED_EVERY = 100


async def monitoring(bed: Bed) -> list[Figure]:
    """Measures ten pairs."""
    collector = grpc.aio.server()
    export: dict[str, grpc.RpcMethodHandler[object, bytes]] = {
        "Export": grpc.unary_unary_rpc_method_handler(_drop_spans)
    }
    service = "opentelemetry.proto.collector.trace.v1.TraceService"
    collector.add_generic_rpc_handlers([grpc.method_handlers_generic_handler(service, export)])
    port = collector.add_insecure_port("127.0.0.1:0")
    await collector.start()
    try:
        added = [await _measure_pair(bed, port) for _ in range(2 if bed.quick else PAIRS)]
    finally:
        await collector.stop(None)
    mean, half = statistics.mean(added), STUDENT_T * statistics.stdev(added) / len(added) ** 0.5
    how = (
        f"1 peer, fsync, {len(added)} pairs of {bed.scaled(CALLS):,} enqueues and one scrape, 1 "
        f"call in {TRACED_EVERY} traced; 95 % interval {mean - half:.1f} to {mean + half:.1f}"
    )
    name = "CPU that metrics and traces add to a call"
    return [Figure(name, mean, "%", how, first=3.0, samples=len(added))]


async def _drop_spans(request: object, context: object) -> bytes:
    return b""


async def _measure_pair(bed: Bed, collector_port: int) -> float:
    """Returns the added CPU time in percent."""
    (port,) = free_ports(1)
    watched = Cluster(
        1,
        arguments=("--traces", "--metrics-listen", str(port)),
        environment={"OTEL_EXPORTER_OTLP_ENDPOINT": f"http://127.0.0.1:{collector_port}"},
    )
    async with AsyncExitStack() as stack:
        pair = [
            await stack.enter_async_context(make_bed(cluster, quick=bed.quick))
            for cluster in (watched, Cluster(1))
        ]
        await _call_in_turn(pair, bed.scaled(CALLS) // 10, port)  # to warm up
        on_s, off_s = await _call_in_turn(pair, bed.scaled(CALLS), port)
    return 100 * (on_s / max(off_s, 0.01) - 1)


async def _call_in_turn(pair: list[Bed], count: int, metrics_port: int) -> list[float]:
    """Returns the CPU time of each peer."""
    stubs = [bed.client.peer(bed.cluster.addresses[0]).tasks for bed in pair]
    request = task_pb2.EnqueueTaskRequest(task_type="grade", payload=bytes(100))
    before_s = [cpu_seconds(bed.pids[0]) for bed in pair]
    for number in range(count):
        trace = uuid.uuid4().hex
        parent = f"00-{trace}-{trace[:16]}-{'00' if number % TRACED_EVERY else '01'}"
        for stub in stubs:
            await stub.EnqueueTask(request, metadata=(("traceparent", parent),), timeout=30.0)
    reader, writer = await asyncio.open_connection("127.0.0.1", metrics_port)
    writer.write(b"GET /metrics HTTP/1.0\r\nHost: 127.0.0.1\r\n\r\n")
    page = await reader.read()
    writer.close()
    invariant(b"gaia_writable" in page, "the page /metrics was not served")
    return [cpu_seconds(bed.pids[0]) - was for bed, was in zip(pair, before_s, strict=True)]
