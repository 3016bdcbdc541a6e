"""Records a peer with waiting flows: flows.tar.xz, with peers/n1, flows.backup and answers.json.

The first run is in its snapshot, and the second in its log. The release then finishes the flows,
so the answers also have their results, and the paid calls that were still to be made.
"""

import asyncio
import traceback
from contextlib import asynccontextmanager
from unittest import mock

from gaia_grpc.client import Worker
from tests.compat import released_flows
from tests.compat.calls import Peer
from tests.compat.interface import fields_of
from tests.compat.released_flows import Provider, essay_of, exam_of, mark, mark_exam, mark_term
from tests.compat.releases import HERE
from tests.compat.workload import SETTINGS
from tests.compat.workload_parts import Parts
from tests.support.patience import PATIENCE_S

RUNS = (1, 2)
HANGING_IN_EACH_RUN = 5
"""Two children of each exam, and a task without a parent."""


@asynccontextmanager
async def working(cluster, provider, app=released_flows.app, **options):
    async with asyncio.timeout(2 * PATIENCE_S), cluster.client(**options) as client:
        worker = Worker(client, name="flows", concurrency=20, grace=0.1)
        await app.register(worker)
        with mock.patch.object(released_flows, "provider", provider):
            async with worker:
                yield


async def enqueue(run):
    """Returns the handles of a run's tasks. All have idempotency keys."""
    arguments = [
        (mark_exam, exam_of(run)),
        (mark_term, run),
        (mark, essay_of(f"alone-{run}")),
        (mark, essay_of(f"half-alone-{run}")),
    ]
    options = {"headers": {"tenant": "oak"}, "account": "physics"}
    return [
        await task.enqueue(argument, idempotency_key=f"key-{run}-{index}", **options)
        for index, (task, argument) in enumerate(arguments)
    ]


def list_tasks(peer):
    return peer.ask("TaskService/ListTasks", {"page_size": 1000})["tasks"]


async def work_until_outage(cluster, peer, run):
    """Returns the paid calls, once every unfinished task hangs or waits for its children."""
    provider = Provider(has_outage=True)

    def is_stuck():
        active = [
            each
            for each in list_tasks(peer)
            if each["task_type"].startswith("mark")
            and each["state"] in ("TASK_STATE_PENDING", "TASK_STATE_CLAIMED")
        ]
        return provider.hanging == len(active) == run * HANGING_IN_EACH_RUN

    async with working(cluster, provider):
        await enqueue(run)
        await asyncio.to_thread(cluster.wait_until, is_stuck, "the flows wait", PATIENCE_S)
    return provider.calls


def tracebacks_without_checkout():
    format_stack = traceback.StackSummary.format

    def without_checkout(stack, **options):
        return [each.replace(f"{HERE.parents[1]}/", "") for each in format_stack(stack, **options)]

    return mock.patch.object(traceback.StackSummary, "format", without_checkout)


def leave_flows_waiting(cluster, peer):
    """Returns the paid calls that were made."""
    peer.set(SETTINGS)
    calls = []
    for run in RUNS:
        Parts(peer, run).run()
        with tracebacks_without_checkout():
            calls += asyncio.run(work_until_outage(cluster, peer, run))
        if run == RUNS[0]:
            peer.ask("ClusterService/TakeSnapshot", {})
    return sorted(calls)


def read_tasks(peer):
    """Returns calls that read all tasks, except for the large payloads, with their responses."""
    reads = [("TaskService/ListTasks", {"page_size": 1000, "with_results": True})]
    for task in list_tasks(peer):
        if task["task_type"] != "large" or task["payload_evicted"]:
            reads.append(("TaskService/GetTask", {"task_id": task["task_id"]}))
    return [
        {"method": method, "request": request, "answers": [peer.ask(method, request)]}
        for method, request in reads
    ]


def evictions(peer):
    stats = peer.ask("TaskService/GetQueueStats", {"by_type": True})
    return {each["kind"]: each["total"] for each in stats["evictions"] if each["total"]}


def command_outputs(cluster, peer):
    ids = {each["task_type"]: each["task_id"] for each in list_tasks(peer)}
    commands = [f"tasks get {ids[name]}" for name in ("traced-1", "mark-exam", "of-school")]
    commands += [f"tasks list --parent {ids['mark-exam']}", "tasks stats"]
    return {command: fields_of(command, cluster.addresses) for command in commands}


async def finish_flows(cluster):
    """Enqueues the tasks again, and finishes them; returns what an application can observe."""
    provider, outcomes = Provider(), {}
    async with working(cluster, provider):
        for run in RUNS:
            for handle in await enqueue(run):
                result = await handle.result()
                outcomes[handle.task_id] = {
                    "result": result if isinstance(result, list) else result.model_dump(),
                    "output": b"".join([each.data async for each in handle.output()]).decode(),
                }
    with Peer(cluster.address("n1")) as peer:
        states = {each["task_id"]: each["state"] for each in list_tasks(peer)}
    return {"paid_calls": sorted(provider.calls), "outcomes": outcomes, "states": states}
