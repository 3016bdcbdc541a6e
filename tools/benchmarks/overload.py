"""Offers up to three times the batches that a cluster can store, at a fixed rate."""

import asyncio
import time
from collections.abc import Sequence
from contextlib import AsyncExitStack

from tools.benchmarks.bed import Bed
from tools.benchmarks.devices import (
    APPS,
    CONNECT_S,
    PLAN,
    SIMULATED,
    WORK,
    admit_apps,
    class_of,
    freeze,
    get_stuck,
)
from tools.benchmarks.figures import (
    Figure,
    cpu_seconds,
    peak_resident_mb,
    quantile,
    repeat_until,
)
from tools.benchmarks.fixed_rate import TIMEOUT_S, FixedRateDevice, StreamDevice, StubDevice

FACTORS = (0.5, 1.0, 1.5, 3.0)
GOAL_FACTOR, GOAL_SHARE, GOAL_ALERT_MS = 1.5, 0.85, 500.0
MIN_DEVICES, MAX_CAPACITY = 500, 4_500
"""Three times that capacity is within the streams that three peers allow."""
SEARCH_STEP_S, SEARCH_FACTOR, MIN_STORED_SHARE = 6, 1.25, 0.95
WARM_UP_S = 2
TICK_S = 0.005
"""The batches of this time are sent together, since each wake-up costs CPU time."""
MAX_BURST_S = 0.05
CONNECTS_AT_ONCE = 30


async def streams(bed: Bed) -> list[Figure]:
    """Each device has a StreamCalls."""
    return await _run(bed, StreamDevice, "streams")


async def stubs(bed: Bed) -> list[Figure]:
    """Each device makes unary calls."""
    return await _run(bed, StubDevice, "plain stubs")


async def _run(bed: Bed, kind: type[FixedRateDevice], senders: str) -> list[Figure]:
    async with AsyncExitStack() as stack:
        school = School(bed, kind, stack)
        capacity = await _find_capacity(school)
        how = f"{SIMULATED}; the most that was stored while their number rose by a quarter"
        name = f"capacity in batches a second, {senders}"
        figures = [Figure(name, capacity, "/s", how, higher_is_better=True, samples=1)]
        for factor in FACTORS:
            figures += await measure(school, capacity, factor, senders)
    return figures


class School:
    """Devices that stay connected until `stack` is closed; a third of them uses each peer."""

    def __init__(self, bed: Bed, kind: type[FixedRateDevice], stack: AsyncExitStack) -> None:
        self.bed = bed
        self._kind = kind
        self._stack = stack
        self._devices: list[FixedRateDevice] = []

    async def take(self, count: int) -> list[FixedRateDevice]:
        """Returns the first devices, and connects those that are new."""
        name, addresses = self.bed.name("device"), self.bed.cluster.addresses
        students = [f"{name}.{number}" for number in range(count - len(self._devices))]
        credentials = await admit_apps(self.bed, students) if students else {}
        turn = asyncio.Semaphore(CONNECTS_AT_ONCE)

        async def connect(device: FixedRateDevice) -> None:
            async with turn:
                self._stack.push_async_callback(device.close)
                await device.connect()

        async with asyncio.timeout(CONNECT_S), asyncio.TaskGroup() as group:
            for student_id in students:
                row, peer = divmod(len(self._devices), len(addresses))
                app, room = APPS[row % len(APPS)], class_of(student_id)
                device = self._kind(addresses[peer], student_id, room, credentials[app], app)
                self._devices.append(device)
                group.create_task(connect(device))
        freeze(self._stack)
        return self._devices[:count]


async def _offer(devices: Sequence[FixedRateDevice], seconds: float) -> float:
    """Sends a batch a second from each device; returns the time that this took."""
    begin_s = slept_s = time.perf_counter()
    for number in range(round(len(devices) * seconds)):
        if (early_s := begin_s + number / len(devices) - time.perf_counter()) > 0:
            await asyncio.sleep(max(early_s, TICK_S))
            slept_s = time.perf_counter()
        elif time.perf_counter() - slept_s > MAX_BURST_S:
            await asyncio.sleep(0)  # a sender that is late must still read responses
            slept_s = time.perf_counter()
        device = devices[place := number % len(devices)]
        # If each step began the plan anew, the same students would make all the errors.
        await device.send(PLAN[(place + device.sent) % len(PLAN)])
    return max(time.perf_counter() - begin_s, seconds)


async def _wait_for_responses(devices: Sequence[FixedRateDevice]) -> None:
    for _ in repeat_until(time.perf_counter() + TIMEOUT_S):
        if not any(each.open_calls for each in devices):
            return
        await asyncio.sleep(0.05)


async def count_stored_batches(bed: Bed) -> float:
    """Returns the batches that the peers have stored. Their responses may be delayed."""
    asked = [bed.client.cluster.status(address=each) for each in bed.cluster.addresses]
    return sum(each.metrics.accepted_total for each in await asyncio.gather(*asked)) / len(WORK)


async def _find_capacity(school: School) -> float:
    """Adds devices until the peers fall behind; returns the most batches stored in a second."""
    bed, count, capacity = school.bed, school.bed.scaled(MIN_DEVICES), 0.0
    warm_up_s, step_s = bed.seconds(WARM_UP_S), bed.seconds(SEARCH_STEP_S)
    while True:
        devices = await school.take(count)
        async with asyncio.TaskGroup() as group:
            group.create_task(_offer(devices, warm_up_s + step_s))
            await asyncio.sleep(warm_up_s)
            before, begin_s = await count_stored_batches(bed), time.perf_counter()
        rate = (await count_stored_batches(bed) - before) / (time.perf_counter() - begin_s)
        capacity = max(capacity, min(rate, count))
        if rate < MIN_STORED_SHARE * count or count == MAX_CAPACITY or bed.quick:
            await _wait_for_responses(devices)
            return capacity
        count = min(round(SEARCH_FACTOR * count), MAX_CAPACITY)


async def measure(school: School, capacity: float, factor: float, senders: str) -> list[Figure]:
    """Offers `factor` times the capacity, while students get stuck one after the other."""
    bed, seconds = school.bed, school.bed.seconds(school.bed.flood_s)
    devices = await school.take(max(round(factor * capacity), len(FACTORS)))
    stuck = devices[FACTORS.index(factor) :: len(FACTORS)]  # a student has only one alert
    sent = -sum(each.sent for each in devices)
    done = -sum(each.acknowledged for each in devices)
    term = (await bed.client.cluster.status()).term
    peers_s, client_s = -sum(map(cpu_seconds, bed.pids)), -time.process_time()
    async with asyncio.TaskGroup() as group:
        delays = group.create_task(get_stuck(bed, stuck, seconds))
        took_s = await _offer(devices, seconds)
        peers_s += sum(map(cpu_seconds, bed.pids))
        client_s += time.process_time()
    await _wait_for_responses(devices)
    sent += sum(each.sent for each in devices)
    done += sum(each.acknowledged for each in devices)
    elections = (await bed.client.cluster.status()).term - term
    arrived_s, missing_s = delays.result()
    named, has_goal = f"{factor:g} times the capacity, {senders}", factor == GOAL_FACTOR
    how = (
        f"{SIMULATED}; {sent / took_s:,.0f} batches a second for {seconds:g} s, with a timeout of "
        f"{TIMEOUT_S} s and no retry; {elections} elections; "
        f"the devices used {client_s / (client_s + peers_s):.0%} of the CPU time"
    )
    return [
        Figure(
            f"batches a second that were acknowledged, {named}",
            done / took_s,
            "/s",
            how,
            first=GOAL_SHARE * capacity if has_goal else None,
            higher_is_better=True,
            samples=sent,
            operations=done,
            peer_cpu_us=peers_s / max(done, 1) * 1e6,
            client_cpu_us=client_s / sent * 1e6,
            peak_peer_mb=peak_resident_mb(bed.pids),
        ),
        Figure(
            f"from errors in a device to the alert, p50, {named}",
            quantile(arrived_s or missing_s, 50) * 1e3,  # without any alert, the time waited
            "ms",
            f"{how}; p99 {quantile(arrived_s or missing_s, 99) * 1e3:,.0f} ms",
            first=GOAL_ALERT_MS if has_goal else None,
            samples=len(arrived_s),
        ),
        Figure(
            f"alerts that never came, of {len(stuck):,}, {named}",
            len(missing_s),
            "",
            how,
            first=0 if has_goal else None,
            samples=len(stuck),
        ),
    ]
