"""Flows that wake beside new tasks, with and without a fair key, as any client runs them."""

from itertools import count

from tests.compat.workload import Workload
from tests.compat.workload_queue import encoded
from tests.compat.workload_waits import MONTH

OPTIONS = {"in-line": {"fair_key": "class-5b"}, "in-queue": {}}
"""By the type of the tasks."""
FLOWS = ("first", "second", "third")
VALUE = encoded(b"1")


class WokenQueue:
    """Each turn is one call of `wake`, and one of `serve`."""

    def __init__(self, peer):
        self._peer, self._sessions = peer, count()
        self._names = {}
        """Of all tasks, by their ids."""
        self._flows = [self._enqueue(kind, name) for kind in OPTIONS for name in FLOWS]
        self._turn = 0
        self.serve()

    def _ask(self, method, **request):
        return self._peer.ask(f"TaskService/{method}", request)

    def _enqueue(self, task_type, name):
        added = self._ask("EnqueueTask", task_type=task_type, **OPTIONS[task_type])
        self._names[task_id := added["task"]["task_id"]] = name
        return task_id

    def wake(self):
        """Enqueues two new tasks of each type, and then wakes the flows in the order of `FLOWS`."""
        for task_type in OPTIONS:
            for name in ("new", "newer"):
                self._enqueue(task_type, name)
        for task_id in self._flows:
            self._ask("SendSignal", task_id=task_id, signal=f"turn-{self._turn}", value=VALUE)

    def serve(self):
        """Lets each flow wait again; returns for each type the names in the order of the claims."""
        workload = Workload(self._peer, next(self._sessions))
        session_id, order = workload.register("queue"), {each: [] for each in OPTIONS}
        self._turn += 1
        for task_type, names in order.items():
            pending = {"task_type": task_type, "state": "TASK_STATE_PENDING"}
            for _ in self._ask("ListTasks", **pending)["tasks"]:
                claim = workload.claim(session_id, task_type)
                names.append(self._names[claim["task_id"]])
                if claim["task_id"] in self._flows:
                    self._ask("AddWait", signal=f"turn-{self._turn}", duration=MONTH, **claim)
                    self._ask("ReleaseTask", wait_for_children=True, **claim)
                else:
                    self._ask("CompleteTask", **claim)
        self._peer.ask("SessionService/DeregisterSession", {"session_id": session_id})
        return order
