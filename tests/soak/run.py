"""Runs the users against capped peers, and reports each minute."""

import asyncio
import sys
from collections import Counter
from contextlib import AsyncExitStack

import psutil

from gaia_grpc.client import Client
from gaia_grpc.testing import Cluster
from tests.chaos.queue_controls import ControlUsers
from tests.soak import probe
from tests.soak import users as people
from tests.soak.visitors import sdk_client, visit
from tests.support.pages import ROOT

MIB = 1 << 20
CAP_BYTES = 2 << 30
CAPPED = (
    "-c",
    f"import resource, runpy; resource.setrlimit(resource.RLIMIT_DATA, ({CAP_BYTES},) * 2); "
    f"runpy.run_path({probe.__file__!r}, run_name='__main__')",
)
"""Unlike a control group, this needs no privileges. It also counts memory that is not touched."""
APPS = 4
VISITORS = 60
VISIT_S = 20
MAX_GARBAGE = 5 * VISITORS
"""Objects of all peers. A call that fails just as it is frozen may leave some."""
LOGS = ROOT / ".cache/soak"
OVERTIME_S = 2 * people.STARVED_S + 60
HEADINGS = (
    "minute  payloads GB  results  waiting  delay s  "
    "memory MiB  disk MiB  written MiB  for each MB  CPU %"
)
LEGEND = (
    "Memory, disk, writes and CPU are those of the peer with the most, in that minute. "
    "Delay is the longest wait for a result beyond its handler's time."
)


def say(line):
    sys.stdout.write(f"{line}\n")
    sys.stdout.flush()


def size_of(folder):
    sizes = []
    for path in folder.rglob("*"):
        try:
            sizes.append(path.stat().st_size)
        except FileNotFoundError:  # a snapshot that was replaced meanwhile
            continue
    return sum(sizes)


async def report_each_minute(cluster, users):
    """Runs until it is cancelled, or until a peer has died."""
    peers = [cluster.peer(node_id) for node_id in cluster.node_ids]
    processes = [psutil.Process(peer.pid) for peer in peers]

    def totals():
        return [(each.io_counters().write_bytes, sum(each.cpu_times()[:2])) for each in processes]

    say(f"{LEGEND}\n{HEADINGS}")
    clock = asyncio.get_running_loop().time
    minute, before, sent_before = 0, totals(), 0
    while True:
        memory = users.longest_delay_s = 0
        # A second early, so that the last minute is reported before the users end.
        due_s = users.began_s + 60 * (minute + 1) - 1
        while not memory or clock() < due_s:
            await asyncio.sleep(min(1, due_s - clock()))
            for peer in peers:
                assert peer.running, f"{peer.node_id} has died:\n{peer.log_tail()[-1_500:]}"
            memory = max(memory, *(each.memory_info().rss for each in processes))
        now, sent = totals(), users.counts["payload_bytes"]
        written, cpu_s = (
            max(new[at] - old[at] for new, old in zip(now, before, strict=True)) for at in (0, 1)
        )
        disk = max(size_of(peer.data_dir) for peer in peers)
        minute += 1
        say(
            f"{minute:6} {sent / 1e9:12.2f} {users.counts['results']:8} {users.waiting:8} "
            f"{users.longest_delay_s:8.1f} {memory // MIB:11} {disk // MIB:9} {written // MIB:12} "
            f"{written / max(sent - sent_before, 1):12.1f} {cpu_s / 0.6:6.0f}"
        )
        before, sent_before = now, sent


async def come_and_go(cluster, users):
    """Runs until it is cancelled. The peers freeze the first visitors, and others by chance."""
    while True:
        async with visit(lambda: sdk_client(cluster), VISITORS):
            if not users.counts["visitors"]:
                for name in cluster.node_ids:
                    await probe.freeze(cluster.peer(name))
            users.counts["visitors"] += VISITORS
            await asyncio.sleep(VISIT_S)


async def forget_garbage_of_start(cluster):
    """A starting peer freezes what is left of the calls that came too early, however many."""
    for name in cluster.node_ids:
        await probe.thaw(cluster.peer(name))
        await probe.freeze(cluster.peer(name))


async def check_garbage(cluster, users):
    garbage = Counter()
    for name in cluster.node_ids:
        garbage += await probe.thaw(cluster.peer(name))
    users.counts["garbage"] = garbage.total()
    if garbage.total() > MAX_GARBAGE:
        users.faults.append(f"the peers never free {dict(garbage.most_common(20))}")


async def use(cluster, users):
    async with AsyncExitStack() as stack:
        apps = [
            await stack.enter_async_context(Client.connect(cluster.addresses)) for _ in range(APPS)
        ]
        for name in ("grader-1", "grader-2"):
            host = await stack.enter_async_context(Client.connect(cluster.addresses))
            await stack.enter_async_context(users.grader(host, name))
        stopping = asyncio.Event()
        controls = ControlUsers(apps[1], stopping)
        async with asyncio.TaskGroup() as group:
            controlling = group.create_task(controls.run())
            endless = (
                report_each_minute(cluster, users),
                users.restart_the_converter(),
                come_and_go(cluster, users),
            )
            helpers = [group.create_task(each) for each in endless]
            work = (
                *(users.call(apps[at % APPS], at) for at in range(people.CALLERS)),
                *(users.upload(apps[at % APPS]) for at in range(people.UPLOADERS)),
                *(users.convert(apps[0]) for _ in range(people.CONVERTERS)),
                *(users.hold_the_lock(apps[at], f"app-{at}") for at in range(people.LOCK_HOLDERS)),
                users.send_deadly_documents(apps[0]),
                users.pause_a_bad_type(apps[2]),
                users.fan_in(apps[3]),
                users.back_up(),
            )
            await asyncio.wait([group.create_task(each) for each in work])
            stopping.set()
            await controlling
            for helper in helpers:
                helper.cancel()
        stats = await apps[0].tasks.stats(by_type=True)
    completed = stats.completed_total
    users.counts.update({f"evicted_{at.kind}": at.total for at in stats.evictions if at.total})
    users.faults += controls.faults
    users.counts.update(controls.counts)
    results = sum(users.counts[name] for name in ("results", "due_times", "outputs", "incidents"))
    if completed != results:
        users.faults.append(f"{completed} tasks were completed, for {results} results")


async def soak(minutes, megabytes_per_s, seed=1):
    """Returns the faults, and the counts of what the users did."""
    with Cluster(3, program=CAPPED) as cluster:
        await forget_garbage_of_start(cluster)
        users = people.Users(cluster, minutes * 60, seed, megabytes_per_s)
        try:
            async with asyncio.timeout(minutes * 60 + OVERTIME_S):
                await use(cluster, users)
            await cluster.aio.wait_applied_equal()
            users.counts["term"] = cluster.status(cluster.leader()).term
            await check_garbage(cluster, users)
        except* Exception as group:
            users.faults += sorted({f"{type(at).__name__}: {at}" for at in group.exceptions})[:10]
        dead = [name for name in cluster.node_ids if not cluster.peer(name).running]
        users.faults += [f"{name} has died" for name in dead]
        LOGS.mkdir(parents=True, exist_ok=True)
        for name in cluster.node_ids:
            (LOGS / f"{name}.log").write_text(cluster.peer(name).log())
    return users.faults, users.counts
