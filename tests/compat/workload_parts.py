"""The queue's features that came with 0.7.0, as any client uses them.

These are evictions, headers, tracebacks, children, tasks of a school, and the undo of a cancel.
"""

from tests.compat.workload import Workload
from tests.compat.workload_queue import OUTPUT, encoded

LARGE_PAYLOAD = encoded(bytes(900_000))
HEADERS = [{"key": "tenant", "value": "oak"}, {"key": "locale", "value": "de"}]
TRACEBACK = 'Traceback (most recent call last):\n  File "app.py", line 7, in mark\nKeyError: 3\n'


class Parts:
    """One run, with task types of its own."""

    def __init__(self, peer, number):
        self._peer, self._number = peer, number
        self._workload = Workload(peer, number)
        self._worker = self._workload.register("parts")

    def _ask(self, method, **request):
        return self._peer.ask(f"TaskService/{method}", request)

    def _start(self, name, **fields):
        self._workload.enqueue(f"{name}-{self._number}", **fields)
        return self._workload.claim(self._worker, f"{name}-{self._number}")

    def run(self):
        self._evict()
        self._fail_with_parts()
        self._requeue_parents()
        self._undo_cancel()

    def _evict(self):
        """Exceeds the bound in bytes, and then the count. Only its own tasks are evicted whole."""
        self._peer.set({"task.max_mib": "16"})
        large = {"task_type": "large", "payload": LARGE_PAYLOAD}
        for _ in range(20):
            self._workload.wait(
                lambda: "answer" in self._peer.attempt("TaskService/EnqueueTask", large),
                "the queue has room",
            )
            self._ask("CompleteTask", **self._workload.claim(self._worker, "large"))
        self._peer.set({"task.max_finished": str(18 * self._number)})
        self._ask("CompleteTask", **self._start("small"))
        self._peer.set({"task.max_mib": "64", "task.max_finished": "1000"})

    def _fail_with_parts(self):
        claim = self._start("traced", headers=HEADERS)
        self._ask("WriteOutput", data=encoded(OUTPUT), **claim)
        for offset in (0, 4):
            part = {"checkpoint": encoded(b"page"), "checkpoint_offset": offset}
            self._ask("ExtendClaim", kept_output_bytes=4, **part, **claim)
        self._ask("FailTask", error="no page 3", traceback=TRACEBACK, permanent=True, **claim)

    def _requeue_parents(self):
        """Cancels two waiting parents. One keeps its children, and the other discards them."""
        children = [{"task_type": "child", "idempotency_key": key} for key in "ab"]
        for name, from_start in (("resumed", False), ("restarted", True)):
            claim = self._start(name)
            for _ in range(2):
                self._ask("EnqueueChildTasks", tasks=children, **claim)
            self._ask("ReleaseTask", wait_for_children=True, **claim)
            self._ask("CancelTask", task_id=claim["task_id"])
            self._ask("RequeueTask", task_id=claim["task_id"], from_start=from_start)

    def _undo_cancel(self):
        school, tasks = f"oak-{self._number}", {"task_type": "of-school"}
        self._peer.ask("SchoolService/PutSchool", {"school_id": school})

        def ask(method, **request):
            return self._peer.ask(f"TaskService/{method}", request, school=school)

        ask("EnqueueTask", idempotency_key="same-in-each-school", **tasks)
        ask("PauseTaskType", reason="holidays", **tasks)
        cancel_id = ask("BulkUpdateTasks", action="BULK_ACTION_CANCEL", filter=tasks)["cancel_id"]
        ask("BulkUpdateTasks", action="BULK_ACTION_REQUEUE", filter={"cancel_id": cancel_id})
