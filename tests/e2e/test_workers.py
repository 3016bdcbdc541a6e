"""Workers in their own processes lose no task and complete none twice; also a blocking script."""

import asyncio
import json
import os
import signal
import threading
from asyncio.subprocess import Process
from collections import Counter
from contextlib import AsyncExitStack, suppress
from typing import Any

import pytest
from gaia.session.v1 import session_pb2
from gaia.task.v1 import task_pb2

from gaia_grpc.client import BlockingJob, Client, Fail, Job, Worker
from gaia_grpc.errors import StaleClaimError
from gaia_grpc.testing import Cluster
from gaia_grpc.testing.plugin import MakeCluster
from tests.e2e.support import (
    QUICK,
    SESSIONS_FAIL,
    changed_settings,
    eventually,
    live_session,
    program,
    report,
)
from tests.support.patience import PATIENCE_S
from tests.support.patient_clusters import PATIENT

pytestmark = pytest.mark.embedded_only

COMPLETED = task_pb2.TASK_EVENT_KIND_COMPLETED
CLAIMED = task_pb2.TASK_EVENT_KIND_CLAIMED

IS_LONG = bool(os.environ.get("GAIA_LONG"))
"""Whether leaders are killed for a minute, as in `make chaos`, and not only for a moment."""
WORKERS = 10 if IS_LONG else 5
KILLS, KILL_EVERY_S = (12, 5.0) if IS_LONG else (2, 2.5)
BATCH = 10
CLAIM_S = 3
"""Longer than any handler, so a claim expires only if its worker lost or gave it up."""


async def ended(process: Process, *, complaints: bool = False) -> str:
    """Returns the output of a process, which must end without an error or unexpected message."""
    async with asyncio.timeout(PATIENCE_S):
        output, errors = await process.communicate()
    assert process.returncode == 0, errors.decode()
    assert complaints or not errors, errors.decode()
    return output.decode()


@pytest.mark.long
async def test_worker_processes_complete_each_task_once_while_leaders_are_killed(
    gaia_cluster: MakeCluster,
) -> None:
    """No task is lost or completed twice, and no old token is accepted."""
    times = {"task.claim_timeout": f"{CLAIM_S}s", "task.retry_base": "100ms"}
    many = {"task.max_retries": "20"}  # on a slow machine more claims end
    cluster: Cluster = await asyncio.to_thread(
        gaia_cluster, 3, settings={**PATIENT, **times, **many}
    )
    targets = ",".join(cluster.addresses)
    stopping = asyncio.Event()
    async with cluster.client(timeout=PATIENCE_S) as client, AsyncExitStack() as stack:
        workers = [
            await stack.enter_async_context(
                program("worker_process.py", targets, f"worker-{number}")
            )
            for number in range(WORKERS)
        ]

        async def are_there() -> bool:
            return len([session async for session in client.sessions.list()]) == WORKERS

        await eventually(are_there, "all workers are registered")
        producing = asyncio.create_task(produce(client, stopping))
        hoarding = asyncio.create_task(hoard(client, stopping))
        gaps = await kill_leaders(cluster, client)
        stopping.set()
        task_ids, refused = await producing, await hoarding

        async def all_completed() -> bool:
            return (await client.tasks.stats()).completed >= len(task_ids)

        await eventually(all_completed, f"{len(task_ids)} are completed")
        for worker in workers:
            worker.send_signal(signal.SIGTERM)
        counters = [json.loads(await ended(worker)) for worker in workers]
        stats = await client.tasks.stats()
        assert (stats.enqueued_total, stats.completed_total) == (len(task_ids), len(task_ids))
        await check_tasks(client, task_ids)
        check_counters(counters, len(task_ids))
        assert [session async for session in client.sessions.list()] == []
    await cluster.aio.assert_equal_logs_and_hashes()
    assert refused, "no stale token was ever tried"
    report(
        f"{KILLS} leaders killed, {len(task_ids)} tasks by {WORKERS} processes, each completed "
        f"once; {refused} stale tokens refused, {sum(one['lost'] for one in counters)} attempts "
        f"lost; writes stood still for at most {max(gaps):.2f} s"
    )


async def produce(client: Client, stopping: asyncio.Event) -> list[str]:
    """Enqueues batches until the end; returns the ids of all acknowledged tasks."""
    task_ids: list[str] = []
    while not stopping.is_set():
        count = len(task_ids)
        batch = [
            task_pb2.NewTask(task_type="grade", payload=str(number).encode())
            for number in range(count, count + BATCH)
        ]
        task_ids += [task.task_id for task in (await client.tasks.enqueue_batch(batch)).tasks]
        with suppress(TimeoutError):
            async with asyncio.timeout(0.4):
                await stopping.wait()
    return task_ids


async def hoard(client: Client, stopping: asyncio.Event) -> int:
    """Claims tasks, completes them only after another worker has them, and counts the errors."""
    refused = 0
    async with live_session(client, "hoarder", capacity=3, every=2) as session:
        while not stopping.is_set():
            claimed = await client.tasks.claim(session.session_id, max_tasks=3, wait=1)
            for task in claimed.tasks:

                async def has_another_holder(task: task_pb2.Task = task) -> bool:
                    return (
                        await client.tasks.get(task.task_id)
                    ).task.claim_token > task.claim_token

                await eventually(has_another_holder, "the task passed on")
                with pytest.raises(StaleClaimError):
                    await client.tasks.complete(task, b"stale")
                refused += 1
    await client.sessions.deregister(session.session_id)
    return refused


async def kill_leaders(cluster: Cluster, client: Client) -> list[float]:
    """Kills leaders at a steady rate; returns the time without writes after each."""
    loop = asyncio.get_running_loop()
    gaps = []
    next_at = loop.time()
    for number in range(KILLS):
        next_at += KILL_EVERY_S
        await asyncio.sleep(max(0, next_at - loop.time()))
        leader = await cluster.aio.leader()
        began = loop.time()
        await cluster.aio.kill(leader)
        await client.cluster.update_settings({"lock.lease": f"{number + 10}s"}, timeout=PATIENCE_S)
        gaps.append(loop.time() - began)
        await cluster.aio.restart(leader)
    return gaps


async def check_tasks(client: Client, task_ids: list[str]) -> None:
    """Checks that each task was completed once, by its last claim."""
    tokens: Counter[int] = Counter()
    for task_id in task_ids:
        task = (await client.tasks.get(task_id)).task
        events = Counter(event.kind for event in task.history)
        assert events[COMPLETED] == 1, task
        assert int(task.result) == task.claim_token, task
        claims = [event.claim_token for event in task.history if event.kind == CLAIMED]
        assert claims == sorted(set(claims)), task
        assert claims[-1] == task.claim_token, task
        tokens[task.claim_token] += 1
    assert set(tokens.values()) == {1}


def check_counters(counters: list[dict[str, Any]], tasks: int) -> None:
    """Checks that no session was lost, and that tasks ran twice only after a lost claim."""
    for one in counters:
        assert one["completed"] > 0
        assert one["registrations"] == 1
        assert one["busy"] == 0
    completed = sum(one["completed"] for one in counters)
    unsure = sum(one["lost"] for one in counters)
    assert tasks - unsure <= completed <= tasks, counters


async def test_complaint_4_a_worker_that_was_paused_completes_nothing_that_passed_on(
    short_cluster: Cluster,
) -> None:
    """It wakes up after its session has failed, registers again, and sends no late results."""
    targets = ",".join(short_cluster.addresses)
    async with (
        short_cluster.client() as client,
        program("worker_process.py", targets, "paused") as paused,
        program("worker_process.py", targets, "other") as other,
    ):
        batch = [task_pb2.NewTask(task_type="grade", payload=str(n).encode()) for n in range(60)]
        tasks = (await client.tasks.enqueue_batch(batch)).tasks

        async def holds_tasks() -> bool:
            sessions = [session async for session in client.sessions.list()]
            return any(one.name == "paused" and one.claimed_tasks == 4 for one in sessions)

        async def has_failed() -> bool:
            failed = client.sessions.list(health=session_pb2.HEALTH_FAILED)
            return "paused" in [session.name async for session in failed]

        async def all_done() -> bool:
            done = client.tasks.list(task_type="grade", state=task_pb2.TASK_STATE_COMPLETED)
            return len([task async for task in done]) == len(batch)

        await eventually(holds_tasks, "the worker holds tasks")
        paused.send_signal(signal.SIGSTOP)
        async with changed_settings(client, SESSIONS_FAIL):
            await eventually(has_failed, "its session failed")
        paused.send_signal(signal.SIGCONT)
        await eventually(all_done, "all are completed")
        for worker in (paused, other):
            worker.send_signal(signal.SIGTERM)
        counters = json.loads((await ended(paused, complaints=True)).splitlines()[-1])
        await ended(other, complaints=True)  # its session may have failed too
        assert counters["registrations"] == 2
        assert counters["lost"] >= 1
        await check_tasks(client, [task.task_id for task in tasks])


async def test_a_frozen_worker_that_stops_leaves_its_successor_alone(gaia_cluster) -> None:
    cluster = await asyncio.to_thread(gaia_cluster, 1, settings=QUICK)
    async with (
        cluster.client(timeout=PATIENCE_S) as client,
        program("worker_process.py", cluster.addresses[0], "grader-0") as frozen,
    ):

        async def has(health) -> bool:
            return [each.health async for each in client.sessions.list()] == [health]

        await eventually(lambda: has(session_pb2.HEALTH_HEALTHY), "it has registered")
        frozen.send_signal(signal.SIGSTOP)
        async with changed_settings(client, SESSIONS_FAIL):
            await eventually(lambda: has(session_pb2.HEALTH_FAILED), "its session failed")
        successor = (await client.sessions.register("grader-0")).session
        await client.tasks.enqueue("translate")
        [task] = (await client.tasks.claim(successor.session_id)).tasks
        frozen.send_signal(signal.SIGTERM)
        frozen.send_signal(signal.SIGCONT)
        await asyncio.wait_for(frozen.communicate(), PATIENCE_S)
        assert await has(session_pb2.HEALTH_HEALTHY)
        assert (await client.tasks.get(task.task_id)).task.claimed_by == successor.session_id


async def test_a_script_without_asyncio(cluster3: Cluster) -> None:
    """Covers tasks, a worker that gets SIGTERM, lists, metrics, alerts, errors and threads."""
    async with program(
        "blocking_script.py", ",".join(cluster3.addresses), may_fork=False
    ) as script:
        printed = await ended(script)
    assert printed.splitlines() == [
        f"results {list(range(0, 40, 2))}",
        "alert for ana",
        "held True True",
        "NOT_FOUND",
        "threads []",
    ]


async def test_a_task_that_is_called_off_interrupts_its_handler_at_once(cluster3: Cluster) -> None:
    """This needs neither a renewal (each 200 s) nor a heartbeat (each hour)."""
    async with cluster3.client() as client:
        worker = Worker(client, name="interrupted", concurrency=2, heartbeat_interval=3_600)
        started, told = asyncio.Event(), asyncio.Event()
        thread_started, thread_told = threading.Event(), threading.Event()

        @worker.task("long")
        async def long(job: Job) -> bytes:
            started.set()
            try:
                await asyncio.Event().wait()
            finally:
                told.set()
            return b""

        @worker.task("long-thread")
        def long_thread(job: BlockingJob) -> bytes:
            thread_started.set()
            if job.wait(PATIENCE_S):
                thread_told.set()
            return b""

        ids = [
            (await client.tasks.enqueue(task_type)).task.task_id
            for task_type in ("long", "long-thread")
        ]
        async with worker:
            await started.wait()
            await asyncio.to_thread(thread_started.wait)
            for task_id in ids:
                await client.tasks.cancel(task_id, "the essay was withdrawn")
            await told.wait()
            assert await asyncio.to_thread(thread_told.wait, PATIENCE_S)
        assert (worker.counters.lost, worker.counters.completed) == (2, 0)
        states = {(await client.tasks.get(task_id)).task.state for task_id in ids}
        assert states == {task_pb2.TASK_STATE_CANCELLED}


async def test_foreign_text_reaches_the_cluster_whatever_characters_it_has(cluster3, caplog):
    # pytest-xdist can't send a report whose captured log has a lone surrogate.
    caplog.set_level("CRITICAL", "gaia_grpc.worker")
    every_character = "".join(map(chr, [*range(0x100), 0x2028, 0xDC80]))
    async with cluster3.client() as client:
        worker = Worker(client, name="colourful")

        @worker.task("colourful")
        async def colourful(job):
            raise Fail(
                f"\x1b[31mred\x1b[0m\r\n\tbody {every_character}", error_type=every_character
            )

        async with worker:
            failed = await client.tasks.wait(
                await client.tasks.enqueue("colourful"), timeout=PATIENCE_S
            )
        assert failed.last_error.startswith("red\n\tbody ?")
        waiting = await client.tasks.enqueue("colourful")
        cancelled = await client.tasks.cancel(waiting, f"a\r\nb{every_character}")
        assert cancelled.task.last_error.startswith("a\nb?")
        visit = await client.alerts.intervene(
            "help", student_id="colourful", teacher_id="kim", note=f"a\r\nb{every_character}"
        )
        assert visit.intervention.note.startswith("a\nb?")


async def test_a_dropped_metric_with_an_invalid_type_does_not_spoil_later_batches(cluster3):
    async with cluster3.client() as client:
        app = client.metrics.buffer(student_id="spoilt", app_name="math", max_pending=1)
        assert app.record("keypress")
        assert not app.record("key press")
        await app.flush()
        assert (app.counters.acknowledged, app.counters.rejected) == (1, 0)


async def test_the_cluster_shows_a_worker_with_too_many_hanging_threads_as_failed(cluster3):
    may_end = threading.Event()
    async with cluster3.client() as client, changed_settings(client, SESSIONS_FAIL):
        worker = Worker(client, name="hanging", max_abandoned=0, heartbeat_interval=0.2)
        worker.task("hanging", timeout=0.1)(lambda job: may_end.wait(PATIENCE_S))
        worker.task("good")(lambda job: b"done")

        async def has_failed():
            found = await client.sessions.get(worker.session.session_id)
            return worker.counters.abandoned and found.session.health == session_pb2.HEALTH_FAILED

        async with worker:
            await client.tasks.enqueue("hanging", max_retries=0)
            await eventually(has_failed, "the session fails")
            may_end.set()
            assert await client.tasks.run("good", timeout=PATIENCE_S) == b"done"
