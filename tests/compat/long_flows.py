"""Records patched flows, kept losers and woken flows: long_flows.tar.xz, like waits.tar.xz.

The flows are those of `released_long_flows.py`. The first run is in the snapshot, and the second in
the log. The release then finishes the flows, so the answers also have their results, and the order
in which the queue gave out the woken ones.
"""

import json
import subprocess
import sys

from gaia_grpc.testing import peer_environment
from tests.compat import released_long_flows
from tests.compat.flows import RUNS, list_tasks, tracebacks_without_checkout
from tests.compat.mailboxes import BUSY, sending
from tests.compat.released_flows import Provider
from tests.compat.releases import HERE
from tests.compat.waits import SecureFlows
from tests.compat.workload import SETTINGS, Workload
from tests.compat.workload_queue import encoded
from tests.support.patience import PATIENCE_S

BEFORE_THE_PATCH = ("patch-false", "patch-undecided")
"""The earlier code begins these. Only the first runs again during the recording."""
TUTORS = (*BEFORE_THE_PATCH, "patch-true")
TRIPS = tuple(
    f"{loser}-{retry}" for loser in ("step", "map") for retry in ("retried", "delayed", "unfailed")
)
"""The kind of the loser, and how far the flow gets during the recording."""
SIGNALLED_IN_RECORD = ("patch-false", *(each for each in TRIPS if not each.endswith("unfailed")))
QUEUES = {"in-line": {"fair_key": "class-5b"}, "in-queue": {}}
"""The options of each type whose flows are left pending. Both runs share a line."""
WOKEN = ("first", "second", "third")
NEW, LATE = "new", "late"
"""The first has never run, and is enqueued before the others wake. The second wakes later."""


class LongFlows(SecureFlows):
    """The flows of both runs, as their operator and their worker use them."""

    app = released_long_flows.app

    def _enqueue(self, operator, run, task_type, *keys):
        for key in keys:
            request = {"payload": encoded(json.dumps(f"{key}-{run}").encode())}
            request |= {"task_type": task_type, **QUEUES.get(task_type, {})}
            added = operator.ask("TaskService/EnqueueTask", request)
            self.ids[RUNS.index(run)][key] = added["task"]["task_id"]

    def _signal(self, operator, signal, keys, runs=RUNS):
        for run in runs:
            for key in keys:
                operator.ask(*sending(self.ids[RUNS.index(run)][key], signal))

    def _names(self):
        """Returns the name of each flow by its id."""
        runs = zip(RUNS, self.ids, strict=True)
        return {task_id: f"{key}-{run}" for run, ids in runs for key, task_id in ids.items()}

    def _work_until_idle(self, operator, provider, paused=()):
        def is_busy(task):
            if task["state"] != "TASK_STATE_SCHEDULED":
                return task["state"] in BUSY and task["task_type"] not in paused
            if task["task_type"] == "trip":
                return "delayed" not in self._names()[task["task_id"]]
            return task["idempotency_key"].startswith("limit")

        def is_idle():
            return not any(map(is_busy, list_tasks(operator)))

        with tracebacks_without_checkout():
            self._work_until(provider, is_idle, "all flows wait or have finished")

    # --- the recording

    def leave_waiting(self, operator):
        """Returns the paid calls that were made."""
        operator.set(SETTINGS)
        self._add_principal(operator, "worker", role="ROLE_WORKER")
        provider = Provider()
        for run in RUNS:
            for queue in QUEUES:
                self._enqueue(operator, run, queue, *(f"{queue}-{at}" for at in (*WOKEN, LATE)))
        self._work_until_idle(operator, provider)
        for queue in QUEUES:  # the second run's worker must not take what the first run has left
            operator.ask("TaskService/PauseTaskType", {"task_type": queue, "reason": "not yet"})
        for run in RUNS:
            self._patch_and_retry(operator, provider, run)
            for queue in QUEUES:
                self._enqueue(operator, run, queue, f"{queue}-{NEW}")
                self._signal(operator, "verdict", [f"{queue}-{at}" for at in WOKEN], [run])
            if run == RUNS[0]:
                operator.ask("ClusterService/TakeSnapshot", {})
        for queue in QUEUES:
            operator.ask("TaskService/ResumeTaskType", {"task_type": queue})
        return sorted(provider.calls)

    def _patch_and_retry(self, operator, provider, run):
        self.app = released_long_flows.unpatched_app
        self._enqueue(operator, run, "tutor", *BEFORE_THE_PATCH)
        self._work_until_idle(operator, provider, paused=QUEUES)
        self.app = released_long_flows.app
        self._enqueue(operator, run, "tutor", "patch-true")
        self._enqueue(operator, run, "trip", *TRIPS)
        self._work_until_idle(operator, provider, paused=QUEUES)
        self._signal(operator, "verdict", SIGNALLED_IN_RECORD, [run])
        self._work_until_idle(operator, provider, paused=QUEUES)

    def check_unpatched_code(self):
        """Returns the JSON of `gaia tasks check`. The flows with a true patch don't fit."""
        module = f"{released_long_flows.__name__}:unpatched_app"
        variables = {
            "GAIA_CLUSTER": self.cluster.address("n1"),
            "GAIA_CREDENTIALS": str(self.files / "worker.json"),
        }
        done = subprocess.run(
            [sys.executable, "-m", "gaia_grpc", "tasks", "check", module, "--json"],
            env=peer_environment(variables),
            cwd=HERE.parents[1],
            stdout=subprocess.PIPE,
            timeout=PATIENCE_S,
            check=False,
        )
        return {"exit_code": done.returncode, "json": json.loads(done.stdout)}

    # --- after the recording

    def claim_order(self):
        """Wakes the late flows; returns for each queue the flows in the order of their claims."""
        names, order = self._names(), {}
        with self._as("operator") as operator:
            workload = Workload(operator, 1)
            for queue in QUEUES:
                self._signal(operator, "verdict", [f"{queue}-{LATE}"])
                session_id = workload.register(queue)
                count = len(RUNS) * len([*WOKEN, NEW, LATE])
                claims = [workload.claim(session_id, queue) for _ in range(count)]
                order[queue] = [names[at["task_id"]].removeprefix(f"{queue}-") for at in claims]
                for claim in claims:
                    operator.ask("TaskService/ReleaseTask", claim)
        return order

    def finish(self, shift_ms):
        """Follows `claim_order`: sends the rest, and lets a night pass; returns the outcomes.

        `shift_ms` is the present shift of the peer's clock.
        """
        provider, outcomes = Provider(), {}
        unsignalled = [each for each in (*TUTORS, *TRIPS) if each not in SIGNALLED_IN_RECORD]
        with self._as("operator") as operator:
            self._signal(operator, "verdict", [*unsignalled, *(f"{at}-{NEW}" for at in QUEUES)])
            self._work_until_idle(operator, provider)
            self._signal(operator, "proceed", (*TUTORS, *TRIPS))
        self._let_night_pass(shift_ms)
        self._finish(provider, list(self.ids[0]))
        with self._as("operator") as operator:
            for task_id, name in self._names().items():
                own = {"task_id": task_id}
                task = operator.ask("TaskService/GetTask", own)["task"]
                output = operator.ask("TaskService/WatchOutput", {"only_existing": True, **own})
                outcomes[name] = {
                    "state": task["state"],
                    "result": bytes.fromhex(task["result"]).decode(),
                    "child_count": task["child_count"],
                    "output": bytes.fromhex(output["data"]).decode(),
                }
        return {"outcomes": outcomes, "paid_calls": sorted(provider.calls)}
