"""Records a peer with flows that have caught errors: fallbacks.tar.xz, laid out like flows.tar.xz.

It also has the commands of `workload_whole_flows.py`.
"""

import asyncio

from tests.compat.flows import RUNS, list_tasks, tracebacks_without_checkout, working
from tests.compat.interface import fields_of
from tests.compat.released_fallbacks import app, write_letter
from tests.compat.released_flows import Provider
from tests.compat.workload import SETTINGS
from tests.compat.workload_whole_flows import WholeFlows
from tests.support.patience import PATIENCE_S


async def enqueue(run):
    return await write_letter.enqueue(f"letter-{run}", idempotency_key=f"letter-{run}")


async def work_until_outage(cluster, peer, run):
    """Returns the paid calls, once each flow waits for its last child."""
    provider = Provider(has_outage=True)

    def is_stuck():
        active = [
            each
            for each in list_tasks(peer)
            if each["task_type"] in ("write-letter", "translate")
            and each["state"] in ("TASK_STATE_PENDING", "TASK_STATE_CLAIMED")
        ]
        return provider.hanging == len(active) == run

    async with working(cluster, provider, app):
        await enqueue(run)
        await asyncio.to_thread(cluster.wait_until, is_stuck, "the flows wait", PATIENCE_S)
    return provider.calls


def leave_flows_waiting(cluster, peer):
    """Returns the paid calls that were made."""
    peer.set(SETTINGS)
    calls = []
    for run in RUNS:
        WholeFlows(peer, run).run()
        with tracebacks_without_checkout():
            calls += asyncio.run(work_until_outage(cluster, peer, run))
        if run == RUNS[0]:
            peer.ask("ClusterService/TakeSnapshot", {})
    return sorted(calls)


def command_outputs(cluster, peer):
    ids = {each["task_type"]: each["task_id"] for each in list_tasks(peer)}
    commands = [
        f"tasks get {ids['write-letter']}",
        "tasks dead",
        "tasks cancel --type translate --dry-run",
        "tasks cancel --type translate --dry-run --include-children",
    ]
    return {command: fields_of(command, cluster.addresses) for command in commands}


async def finish_flows(cluster):
    """Returns the flows' results, and the paid calls that were still to be made."""
    provider = Provider()
    async with working(cluster, provider, app):
        results = [await (await enqueue(run)).result() for run in RUNS]
    return {"paid_calls": sorted(provider.calls), "results": results}
