"""Records a secure peer with sleeping flows and their callers: waits.tar.xz, like secure.tar.xz.

Each run has a principal with the role `caller`, who owns the run's flows of `released_waits.py`.
The first run is in the snapshot, and the second in the log. The release then finishes the flows, so
the answers also have their results. Each run also has the commands of `workload_waits.py`.
"""

import asyncio
import json
from dataclasses import dataclass, field
from pathlib import Path

from gaia_grpc.common.task_parts import WAIT_TYPE
from gaia_grpc.testing import Cluster
from tests.compat import released_waits
from tests.compat.calls import Peer
from tests.compat.flows import RUNS, list_tasks, tracebacks_without_checkout, working
from tests.compat.released_flows import Provider
from tests.compat.released_waits import NIGHT_S
from tests.compat.releases import shifted_clock
from tests.compat.workload import SETTINGS
from tests.compat.workload_queue import encoded
from tests.compat.workload_roles import copy_with_token
from tests.compat.workload_waits import Waits
from tests.support.patience import PATIENCE_S

FLOWS = {
    "sleeping": "remind",
    "woken": "review",
    "reminded": "review",
    "approved": "approve",
    "expired": "approve",
    "signalled-in-sleep": "publish",
    "racing": "decide",
    "sleeping-longer": "renew",
    "signalled-before-start": "accept",
}
"""The type of each flow, by its idempotency key."""
UNSTARTED = "signalled-before-start"
SIGNALLED_IN_RECORD = ("signalled-in-sleep", "racing", UNSTARTED)
SIGNALLED_LATER = ("woken", "approved")
END_AT_ONCE = (*SIGNALLED_LATER, UNSTARTED)
END_NEXT_DAY = ("sleeping", "reminded", "expired", "signalled-in-sleep", "racing")
NEXT_DAY_MS = (NIGHT_S + 3_600) * 1_000
FINISHED = ("TASK_STATE_COMPLETED", "TASK_STATE_FAILED", "TASK_STATE_CANCELLED")


def enqueuing(run, key):
    payload = encoded(json.dumps(f"{key}-{run}").encode())
    request = {"task_type": FLOWS[key], "payload": payload, "idempotency_key": key}
    return "TaskService/EnqueueTask", request


def signalling(task_id, teacher="kim"):
    value = json.dumps({"teacher": teacher, "points": {"style": 2, "content": 0.5}})
    request = {"task_id": task_id, "signal": "verdict", "value": encoded(value.encode())}
    return "TaskService/SendSignal", request


def open_waits(peer):
    """Returns the key and the end of each wait, by its id."""
    return {
        each["task_id"]: [each["idempotency_key"], each["available_time"]]
        for each in list_tasks(peer)
        if each["task_type"] == WAIT_TYPE and each["state"] not in FINISHED
    }


@dataclass
class SecureFlows:
    """The flows of both runs on a secure peer. A subclass names their `app`."""

    cluster: Cluster
    files: Path
    """The folder of the principals' credentials files."""
    ids: list[dict[str, str]] = field(default_factory=lambda: [{} for _ in RUNS])
    """For each run, the id of each flow by its key."""

    def _as(self, name):
        return Peer(self.cluster.address("n1"), self.files / f"{name}.json")

    def _work_until(self, provider, condition, what):
        async def work():
            credentials = self.files / "worker.json"
            async with working(self.cluster, provider, self.app, credentials=credentials):
                await asyncio.to_thread(self.cluster.wait_until, condition, what, PATIENCE_S)

        asyncio.run(work())

    def _add_principal(self, operator, name, **fields):
        operator.ask("AccessService/PutPrincipal", {"principal_id": name, **fields})
        token = copy_with_token(self.cluster.credentials, self.files / f"{name}.json")
        operator.ask("AccessService/IssueCredential", {"principal_id": name, **token})

    def _finish(self, provider, keys):
        awaited = [ids[key] for ids in self.ids for key in keys]

        def have_finished():
            request = {"task_id": awaited[-1]}
            if worker.ask("TaskService/GetTask", request)["task"]["state"] in FINISHED:
                awaited.pop()
            return not awaited

        with self._as("worker") as worker:
            self._work_until(provider, have_finished, f"the flows {keys} finish")

    def _let_night_pass(self, shift_ms):
        self.cluster.set_environment("n1", shifted_clock(shift_ms + NEXT_DAY_MS))
        self.cluster.restart("n1", timeout=PATIENCE_S)

    def changed_rights(self, rights):
        """Lists the calls that end with another status."""
        found = []
        for name in dict.fromkeys(each[0] for each in rights):
            with self._as(name) as peer:
                for method, request, status in (each[1:] for each in rights if each[0] == name):
                    now = peer.attempt(method, request).get("status", "OK")
                    if now != status:
                        found.append(f"{name}: {method} {request} was {status}, is {now}")
        return found


class CallersFlows(SecureFlows):
    """The flows of both runs, as their callers and their worker use them."""

    app = released_waits.app

    # --- the recording

    def leave_waiting(self, operator):
        """Returns the paid calls that were made."""
        operator.set(SETTINGS)
        self._add_principal(operator, "worker", role="ROLE_WORKER")
        provider, pause = Provider(), {"task_type": FLOWS[UNSTARTED]}
        for run, ids in zip(RUNS, self.ids, strict=True):
            self._add_caller(operator, f"caller-{run}")
            Waits(operator, run).run()
            with self._as(f"caller-{run}") as caller:
                for key in FLOWS:
                    if key != UNSTARTED:
                        ids[key] = caller.ask(*enqueuing(run, key))["task"]["task_id"]
                self._start(operator, provider, ids)
                ids[UNSTARTED] = caller.ask(*enqueuing(run, UNSTARTED))["task"]["task_id"]
                for key in SIGNALLED_IN_RECORD:
                    caller.ask(*signalling(ids[key]))
            if run == RUNS[0]:
                # The second run's worker must not start the flow that the first run has left.
                operator.ask("TaskService/PauseTaskType", {"reason": "not yet", **pause})
                operator.ask("ClusterService/TakeSnapshot", {})
        operator.ask("TaskService/ResumeTaskType", pause)
        return sorted(provider.calls)

    def _add_caller(self, operator, name):
        """It gets one more type at first, and loses that again."""
        task_types = sorted(set(FLOWS.values()))
        self._add_principal(operator, name, role="ROLE_CALLER", task_types=[*task_types, "lost"])
        narrowed = {"principal_id": name, "role": "ROLE_CALLER", "task_types": task_types}
        operator.ask("AccessService/PutPrincipal", narrowed)

    def _start(self, operator, provider, ids):
        def are_waiting():
            tasks = {each["task_id"]: each for each in list_tasks(operator)}
            states = {tasks[each]["state"] for each in ids.values()}
            return states == {"TASK_STATE_BLOCKED"} and tasks[ids["sleeping"]]["child_count"] == 2

        with tracebacks_without_checkout():
            self._work_until(provider, are_waiting, "the flows wait")

    def rights(self, operator):
        """Returns calls that change nothing: the principal, the method, request and status."""
        tasks = list_tasks(operator)
        wait_of = {each["parent_task_id"]: each["task_id"] for each in tasks}
        [of_operator] = (each["task_id"] for each in tasks if each["task_type"] == "asleep-1")
        found = []
        for run, ids, others in zip(RUNS, self.ids, reversed(self.ids), strict=True):
            own, foreign = ids["signalled-in-sleep"], others["signalled-in-sleep"]
            calls = [
                *((*each, "OK") for each in reading(own, wait_of[own])),
                (*enqueuing(run, "sleeping"), "OK"),
                (*signalling(own), "OK"),
                (*signalling(own, teacher="lee"), "ALREADY_EXISTS"),
                *((*each, "PERMISSION_DENIED") for each in _beyond_a_caller(own)),
            ]
            for task_id in (foreign, of_operator):
                changing = [signalling(task_id), ("TaskService/CancelTask", {"task_id": task_id})]
                reads = reading(task_id, wait_of[task_id])
                calls += [(*each, "NOT_FOUND") for each in (*reads, *changing)]
                dependent = {"task_type": "review", "depends_on": [task_id]}
                calls.append(("TaskService/EnqueueTask", dependent, "NOT_FOUND"))
            found += [[f"caller-{run}", *call] for call in calls]
        if changes := self.changed_rights(found):
            raise ValueError(changes)
        return found

    # --- after the recording

    def finish(self, shift_ms):
        """Sends the missing signals, and lets a night pass; returns what the callers observe.

        `shift_ms` is the present shift of the peer's clock.
        """
        provider = Provider()
        for run, ids in zip(RUNS, self.ids, strict=True):
            with self._as(f"caller-{run}") as caller:
                for key in SIGNALLED_LATER:
                    caller.ask(*signalling(ids[key]))
        self._finish(provider, END_AT_ONCE)
        # A later level may wake the race before its other wait has ended.
        evening = self._outcomes(each for each in FLOWS if each != "racing")
        self._let_night_pass(shift_ms)
        self._finish(provider, END_NEXT_DAY)
        morning = self._outcomes(FLOWS)
        return {"evening": evening, "morning": morning, "paid_calls": sorted(provider.calls)}

    def _outcomes(self, keys):
        """Each caller finds its flows again by their keys."""
        found, keys = {}, list(keys)
        for run in RUNS:
            with self._as(f"caller-{run}") as caller:
                for key in keys:
                    own = {"task_id": caller.ask(*enqueuing(run, key))["task"]["task_id"]}
                    task = caller.ask("TaskService/GetTask", own)["task"]
                    output = caller.ask("TaskService/WatchOutput", {"only_existing": True, **own})
                    found[f"{key}-{run}"] = own | {
                        "state": task["state"],
                        "result": bytes.fromhex(task["result"]).decode(),
                        "output": bytes.fromhex(output["data"]).decode(),
                    }
        return found


def reading(task_id, wait_id):
    task = {"task_id": task_id}
    return [
        ("TaskService/GetTask", task),
        ("TaskService/GetTask", {"task_id": wait_id}),
        ("TaskService/ListTasks", {"parent_task_id": task_id}),
        ("TaskService/WatchTasks", task),
        ("TaskService/WatchOutput", {"only_existing": True, **task}),
    ]


def _beyond_a_caller(task_id):
    return [
        ("TaskService/EnqueueTask", {"task_type": "lost"}),
        ("TaskService/ListTasks", {}),
        ("TaskService/WatchTasks", {"task_type": "review"}),
        ("TaskService/RequeueTask", {"task_id": task_id}),
        ("TaskService/GetQueueStats", {}),
        ("SessionService/RegisterSession", {"name": "caller", "provider": "test"}),
    ]
