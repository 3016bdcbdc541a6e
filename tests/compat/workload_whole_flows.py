"""The queue's features that came with 0.8.0, as any client uses them.

These are results that wait for room, flows that requeues and filters treat as a whole, a budget
that is spent during an attempt, the order of a payload, and the retry of an ended wait for a lock.
"""

from tests.compat.workload import Workload
from tests.compat.workload_parts import LARGE_PAYLOAD
from tests.compat.workload_queue import encoded


def expect(found, wanted):
    if found != wanted:
        raise ValueError(f"expected {wanted!r}, found {found!r}")


class WholeFlows:
    """One run, with task types of its own. It first evicts every finished task that is unneeded."""

    def __init__(self, peer, number):
        self._peer, self._number = peer, number
        self._workload = Workload(peer, number)
        self._worker = self._workload.register("whole")

    def _ask(self, method, **request):
        return self._peer.ask(f"TaskService/{method}", request)

    def _name(self, name):
        return f"{name}-{self._number}"

    def _claim(self, name):
        return self._workload.claim(self._worker, self._name(name))

    def _start(self, name, **fields):
        self._workload.enqueue(self._name(name), **fields)
        return self._claim(name)

    def _update(self, verb, name, **fields):
        tasks = {"task_type": self._name(name)}
        return self._ask("BulkUpdateTasks", action=f"BULK_ACTION_{verb}", filter=tasks, **fields)

    def run(self):
        self._wait_for_room()
        self._requeue_flow()
        self._spend_budget()
        self._order_payload()
        self._retry_ended_wait()

    def _wait_for_room(self):
        """Fills the queue with needed results. The last one waits, until the bound is raised."""
        self._peer.set({"task.max_mib": "16"})
        needed = [self._workload.enqueue(self._name("needed")) for _ in range(30)]
        self._workload.enqueue(self._name("needing"), depends_on=needed)
        for _ in needed:
            completion = self._claim("needed") | {"result": LARGE_PAYLOAD, "wait_for_room": True}
            if "answer" not in self._peer.attempt("TaskService/CompleteTask", completion):
                break
        self._peer.expect_refusal("QUEUE_FULL", "TaskService/CompleteTask", completion)
        self._peer.set({"task.max_mib": "64"})
        self._ask("CompleteTask", **completion)
        for name in ("needing", "needed"):
            self._update("CANCEL", name)
            self._update("DELETE", name)

    def _requeue_flow(self):
        """Revives a flow with the child that failed it. Only one of two filters cancels that."""
        claim = self._start("parent")
        child = {"task_type": self._name("child"), "idempotency_key": "a"}
        self._ask("EnqueueChildTasks", tasks=[child], **claim)
        self._ask("ReleaseTask", wait_for_children=True, **claim)
        for name in ("child", "parent"):
            self._ask("FailTask", error="no page 3", permanent=True, **self._claim(name))
        expect(self._ask("RequeueTask", task_id=claim["task_id"])["requeued_children"], 1)
        expect(self._update("CANCEL", "child")["skipped_children"], 1)
        expect(self._update("CANCEL", "child", include_children=True)["count"], 1)

    def _spend_budget(self):
        account = self._name("small-account")
        self._ask("PutBudget", budget={"account": account, "cap_micros": 1_000})
        claim = self._start("costly", account=account)
        renewed = self._ask("ExtendClaim", usage={"cost_micros": 1_500}, **claim)
        expect(renewed["task"]["over_budget"], True)
        self._ask("CompleteTask", **claim)

    def _order_payload(self):
        key = {"idempotency_key": self._name("ordered"), "payload": encoded(b'{"a":1,"b":2}')}
        for ordered in (b'{"b":2,"a":1}', b'{"a":1,"b":2}'):
            self._workload.enqueue(self._name("ordered"), ordered_payload=encoded(ordered), **key)

    def _retry_ended_wait(self):
        acquire, name = "LockService/AcquireLock", self._name("busy-lock")
        lock = {"name": name, "lease": "86400s"}
        self._peer.ask(acquire, lock | {"holder": "first"})
        wait = lock | {"holder": "second", "wait": "0.050s", "request_id": name}
        first, second = (self._peer.ask(acquire, wait)["place"] for _ in range(2))
        expect(second, first)
