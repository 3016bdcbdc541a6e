"""The queue's part of the workload that came with 0.6.0: schedules, pauses, bulk actions, output.

It also retries claims and locks, so that the state hash covers the outcomes of those retries.
"""

import base64

OUTPUT = b"Ice floats."
LEAP_DAY = {"cron": "30 2 29 2 *", "time_zone": "Europe/Berlin"}
"""A schedule that is active, but not due during a test."""


def encoded(data):
    return base64.b64encode(data).decode()


class Queue:
    """One run, with task types of its own."""

    def __init__(self, peer, number):
        self._peer, self._number = peer, number

    def _name(self, name):
        return f"{name}-{self._number}"

    def _ask(self, method, **request):
        return self._peer.ask(f"TaskService/{method}", request)

    def _refuse(self, reason, method, **request):
        self._peer.expect_refusal(reason, f"TaskService/{method}", request)

    def run(self, workload):
        worker = workload.register("writer")
        self._schedule(workload)
        self._pause(workload, worker)
        self._update_in_bulk(workload)
        self._write_output(workload, worker)
        self._retry_claim(workload, worker)
        self._retry_lock()

    def _schedule(self, workload):
        """Leaves an active schedule, one of a school, and a paused one that has run."""
        report, often, gone = map(self._name, ("report", "often", "gone"))
        task = {"task_type": "scheduled", "payload": encoded(b"term"), "priority": 2}
        rare = {"task": task, "missed_runs": "MISSED_RUNS_ALL", "allow_overlap": True, **LEAP_DAY}
        for name in (report, gone):
            self._ask("PutSchedule", schedule={"name": name, **rare})
        of_school = {"schedule": {"name": report, **rare}}
        self._peer.ask("TaskService/PutSchedule", of_school, school=self._name("oak"))
        self._ask("TriggerSchedule", name=report)
        self._ask("DeleteSchedule", name=gone)
        for method in ("TriggerSchedule", "SetSchedulePaused", "DeleteSchedule"):
            self._refuse("NOT_FOUND", method, name=gone)

        def has_skipped():
            schedules = self._ask("ListSchedules")["schedules"]
            [status] = [each["status"] for each in schedules if each["name"] == often]
            return status["runs_total"] and status["skipped_total"]

        self._ask("PutSchedule", schedule={"name": often, "task": task, "interval": "1s"})
        workload.wait(has_skipped, "a schedule runs, and skips the run that would overlap")
        self._ask("SetSchedulePaused", name=often, paused=True)

    def _pause(self, workload, worker):
        paused, timed, resumed = map(self._name, ("paused", "paused-for-days", "resumed"))
        self._ask("PauseTaskType", task_type=timed, reason="holidays", duration="864000s")
        for task_type in (paused, resumed):
            workload.enqueue(task_type)
            self._ask("PauseTaskType", task_type=task_type, reason="a wrong rubric")
        self._ask("ResumeTaskType", task_type=resumed)
        self._refuse("NOT_FOUND", "ResumeTaskType", task_type=resumed)
        self._ask("ClaimTasks", session_id=worker, max_tasks=2, task_types=[paused, resumed])

    def _update_in_bulk(self, workload):
        """Leaves a cancelled and a requeued task, and deletes one."""
        tasks = {"task_type": self._name("bulk")}
        for fair_key in ("cancel", "requeue", "delete"):
            workload.enqueue(**tasks, fair_key=fair_key)
        cancel = {"action": "BULK_ACTION_CANCEL", "filter": tasks, "reason": "a wrong rubric"}
        self._peer.ask("TaskService/BulkUpdateTasks", cancel, school=self._name("oak"))
        counted = self._ask("BulkUpdateTasks", dry_run=True, **cancel)
        self._ask("BulkUpdateTasks", page_token=counted["next_page_token"], **cancel)
        for verb in ("requeue", "delete"):
            action = f"BULK_ACTION_{verb.upper()}"
            self._ask("BulkUpdateTasks", action=action, filter=tasks | {"fair_key": verb})

    def _write_output(self, workload, worker):
        """Leaves the output of a running task, and that of a finished task's second attempt."""
        task_type = self._name("streamed")

        def write():
            claim = workload.claim(worker, task_type)
            for start, end in ((0, 4), (0, 4), (4, None)):
                self._ask("WriteOutput", offset=start, data=encoded(OUTPUT[start:end]), **claim)
            self._refuse("OUTPUT_OFFSET", "WriteOutput", offset=99, data=encoded(b"?"), **claim)
            return claim

        workload.enqueue(task_type)
        self._ask("ReleaseTask", **write())
        self._ask("CompleteTask", **write())
        workload.enqueue(task_type)
        write()

    def _retry_claim(self, workload, worker):
        """Retries a claim while it is valid, and after its task was cancelled."""
        name = self._name("retried-claim")
        task_id = workload.enqueue(name)
        claim = {"session_id": worker, "task_types": [name], "request_id": name}
        for _ in range(2):
            self._ask("ClaimTasks", **claim)
        self._ask("CancelTask", task_id=task_id)
        self._ask("ClaimTasks", **claim)

    def _retry_lock(self):
        """Retries a grant before and after the release; another caller keeps its place."""
        ask, acquire, name = self._peer.ask, "LockService/AcquireLock", self._name("retried-lock")
        lock = {"name": name, "holder": "first"}
        request = {"lease": "86400s", "request_id": name, **lock}
        for _ in range(2):
            token = ask(acquire, request)["lock"]["fencing_token"]
        wait = {"name": name, "holder": "second", "lease": "86400s", "wait": "0.050s"}
        ask(acquire, wait | {"place": ask(acquire, wait)["place"]})
        ask("LockService/ReleaseLock", {"fencing_token": token, **lock})
        self._peer.attempt(acquire, request)

    def reads(self):
        """Yields the calls that read what a run has left. GetQueueStats has the pauses."""
        yield "TaskService/ListSchedules", {}
        for task in self._ask("ListTasks", task_type=self._name("streamed"))["tasks"]:
            yield "TaskService/WatchOutput", {"task_id": task["task_id"], "only_existing": True}
