"""The workload behind the stored data: every kind of command that a client can cause.

It runs before and after a snapshot, so the snapshot and the log behind it both hold every kind.
Its settings let no timer end soon after the last command. Otherwise answers would depend on how
long a peer takes to start. The other files `workload_*.py` have more of it.
"""

import base64
import threading
import time
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from typing import Any

import grpc
from gaia.batch.v1 import batch_pb2
from gaia.task.v1 import task_pb2

from tests.compat.calls import Peer
from tests.compat.workload_devices import Devices
from tests.compat.workload_homework import Homework
from tests.compat.workload_queue import Queue
from tests.compat.workload_sets import Sets
from tests.compat.workload_term import Term

SETTINGS = {
    "session.degraded_after": "1d",
    "session.failed_after": "2d",
    "task.claim_timeout": "7d",
    "task.retry_base": "1h",
    "task.ageing_interval": "0ms",
    "metrics.window": "1h",
    "metrics.history_retention": "30d",
    "metrics.type_retention": "keypress=2h blur=0ms",
    "alert.errors_window": "1h",
    "alert.exit_after": "1h",
    "alert.push_budget": "1000",
    "alert.acknowledge_timeout": "1d",
    "alert.operational_quiet": "30d",
    "alert.peer_lost_after": "1d",
    # Otherwise the risk of a listed alert would follow the clock. `listing.py` turns it on.
    "alert.weigh_answers": "off",
    "lock.max_lease": "7d",
}
IMPATIENT = {"session.degraded_after": "100ms", "session.failed_after": "200ms"}
DEAD_IN_EACH_RUN = ("dead", "orphan", "late")
"""Types of tasks that fail for good."""
LESSON_START_MS = 1_790_000_000_000
MINUTE_MS = 60_000
PATIENCE_S = 20.0
LARGE_PAYLOAD = base64.b64encode(bytes(200_000)).decode()
"""A command with it goes into the log in pieces."""


class Workload:
    """One run against one peer; `number` keeps its names apart from those of other runs."""

    def __init__(self, peer: Peer, number: int) -> None:
        self._peer = peer
        self._number = number
        self.forgotten = f"pupil-{number}5"

    def ask(self, method: str, **request: Any) -> dict[str, Any]:
        return self._peer.ask(method, request)

    def run(self) -> None:
        """Sends every command; later parts need what earlier ones made."""
        self.set(SETTINGS)
        self.fail_sessions()
        self.set(SETTINGS)
        self.fill_classroom()
        self.do_tasks()
        self.hold_locks()
        self.teach()
        self.care()
        self.run_school()
        self.cause_refusals()
        self.end_waits()
        self.merge_calls()
        Term(self, self._number).run()
        Sets(self._peer, self._number).run()
        Devices(self._peer, self._number).run()
        Homework(self._peer, self._number).run(self.wait)
        Queue(self._peer, self._number).run(self)
        self.reach_bounds()
        self.forget()
        self.wait_for_reports()

    def set(self, settings: dict[str, str]) -> None:
        self._peer.set(settings)

    @staticmethod
    def wait(condition: Callable[[], bool], what: str) -> None:
        deadline = time.monotonic() + PATIENCE_S
        while not condition():
            if time.monotonic() > deadline:
                raise TimeoutError(f"not within {PATIENCE_S:g} s: {what}")
            time.sleep(0.02)

    def wait_for_reports(self) -> None:
        """Waits for the one timer that no setting delays: alerts count a repetition within 5 s."""

        def counted() -> int:
            chosen = {"kind": "ALERT_KIND_OPERATIONAL"}
            alerts = self.ask("AlertService/ListAlerts", filter=chosen)["alerts"]
            return sum(alert["occurrences"] == self._number for alert in alerts)

        self.wait(lambda: counted() >= len(DEAD_IN_EACH_RUN), "the dead letters are counted")

    def cause_refusals(self) -> None:
        """Causes refusals, whose messages are part of the state hash."""
        number, nobody = self._number, {"session_id": "s-000000000999"}
        [done] = self.ask("TaskService/ListTasks", task_type="complete", page_size=1)["tasks"]
        claim = {"task_id": done["task_id"], "claim_token": 999, **nobody}
        lock = {"name": f"grades-{number}", "holder": "somebody", "fencing_token": 999}
        orphan = {"task_type": "x", "depends_on": ["t-000000000999"]}
        for method, request in (
            ("SessionService/RegisterSession", {"name": f"worker-{number}", "provider": "test"}),
            ("SessionService/Heartbeat", nobody),
            ("SessionService/DeregisterSession", nobody),
            ("TaskService/EnqueueTask", {"task_type": "x", "idempotency_key": f"key-{number}"}),
            ("TaskService/EnqueueTask", orphan),
            ("TaskService/EnqueueTask", {**orphan, "payload": LARGE_PAYLOAD}),
            ("SchoolService/CloseSchool", {"school_id": "unknown"}),
            ("ClusterService/TakeBackSkips", {}),
            ("TaskService/CorrectBudget", {"account": "unknown"}),
            ("TaskService/ClaimTasks", nobody),
            ("TaskService/ExtendClaim", claim),
            ("TaskService/CompleteTask", claim),
            ("TaskService/FailTask", claim),
            ("TaskService/ReleaseTask", claim),
            ("TaskService/CancelTask", {"task_id": done["task_id"]}),
            ("TaskService/RequeueTask", {"task_id": done["task_id"]}),
            ("TaskService/DeleteTaskPolicy", {"task_type": "unknown"}),
            ("LockService/RenewLock", lock),
            ("LockService/ReleaseLock", lock),
            ("AlertService/AcknowledgeAlert", {"alert_id": "alert-999", "teacher_id": "x"}),
            ("AlertService/SnoozeAlert", {"alert_id": "alert-999", "teacher_id": "x"}),
            ("AlertService/ResolveAlert", {"alert_id": "alert-999", "teacher_id": "x"}),
            ("ClusterService/UpdateSettings", {"changes": [], "expected_version": 999}),
        ):
            try:
                self.ask(method, **request)
            except grpc.RpcError:
                continue
            raise ValueError(f"{method} was not refused: {request}")

    # --- sessions and classrooms -----------------------------------------------------------------

    def register(self, name: str, **more: Any) -> str:
        answer = self.ask(
            "SessionService/RegisterSession",
            name=f"{name}-{self._number}",
            provider="test",
            specialty="math",
            max_concurrent_tasks=20,
            labels=[{"key": "room", "value": f"{self._number}"}],
            **more,
        )
        return str(answer["session"]["session_id"])

    def fail_sessions(self) -> None:
        """Lets every session fail; the new one holds a claim."""
        self.ask("TaskService/EnqueueTask", task_type="abandoned", affinity="math")
        self.claim(self.register("silent"), "abandoned")
        self.set(IMPATIENT)
        healthy = {"health": "HEALTH_HEALTHY"}
        self.wait(
            lambda: not self.ask("SessionService/ListSessions", **healthy)["sessions"],
            "all sessions fail",
        )

    def fill_classroom(self) -> None:
        self.ask(
            "ClassroomService/PutClassroom",
            classroom_id=f"room-{self._number}",
            name=f"Room {self._number}",
            teacher_ids=["teacher-1", "teacher-2"],
            student_ids=[f"pupil-{self._number}{place}" for place in range(6)],
        )

    def run_school(self) -> None:
        """Fills a school's classroom, in which a student asks for help; another school leaves."""
        school, gone = f"oak-{self._number}", f"elm-{self._number}"
        for school_id in (school, gone):
            self.ask("SchoolService/PutSchool", school_id=school_id)
        self.ask("SchoolService/CloseSchool", school_id=gone, to_cell_id="south")
        room, student = {"classroom_id": f"5b {school}"}, f"zoë@{school}.example"
        roster = {"teacher_ids": ["teacher-3"], "student_ids": [f"leaver@{school}.example"]}
        shared = {"same_people": True}  # the schools of all runs have this teacher
        self._peer.ask("ClassroomService/PutClassroom", room | roster | shared, school=school)
        change = {"add_student_ids": [student], "remove_student_ids": roster["student_ids"]}
        self._peer.ask("ClassroomService/ChangeClassroom", room | change, school=school)
        self.publish(9, 1, {"help": [1.0]}, student_id=student, **room)
        self.wait(lambda: bool(self._alerts(room)), "a request for help is an alert")

    def reach_bounds(self) -> None:
        """Overfills a window, and lets a school reach for the people and classrooms of another."""
        number, school = self._number, f"fir-{self._number}"
        self.publish(8, 1, {f"type_{each}": [1.0] for each in range(201)}, classroom_id="full")
        self.ask("SchoolService/PutSchool", school_id=school)
        load, other = "ClassroomService/ImportClassrooms", {"classroom_id": f"5b oak-{number}"}
        rosters = {"classrooms": [{"classroom_id": f"{school}:1", "teacher_ids": ["teacher-3"]}]}
        for method, request in (
            (load, rosters),
            ("AnswerService/PutSet", {"title": "Ice", **other}),
            ("AnswerService/DeleteSet", {"set_id": "s-000000000001", **other}),
            ("AnswerService/AssignSet", {"set_id": "s-000000000001", "due_ms": 0, **other}),
            ("JoinService/IssueLinks", other),
            ("JoinService/OpenJoin", other),
            ("JoinService/CloseJoin", other),
            ("JoinService/FreeNames", {"everybody": True, **other}),
            ("JoinService/PutOwnClass", other),
            ("JoinService/DeleteOwnClass", other),
        ):
            if "answer" in self._peer.attempt(method, request, school=school):
                raise ValueError(f"{method} was not refused: {request}")
        self._peer.ask(load, {"same_people": True, "prefixed_ids": True, **rosters}, school=school)

    # --- tasks -----------------------------------------------------------------------------------

    def claim(self, session_id: str, task_type: str) -> dict[str, Any]:
        [task] = self.ask(
            "TaskService/ClaimTasks",
            session_id=session_id,
            max_tasks=1,
            task_types=[task_type],
            include_unmatched=True,
        )["tasks"]
        return {
            "task_id": task["task_id"],
            "claim_token": task["claim_token"],
            "session_id": session_id,
        }

    def enqueue(self, task_type: str, **more: Any) -> str:
        answer = self.ask("TaskService/EnqueueTask", task_type=task_type, affinity="math", **more)
        return str(answer["task"]["task_id"])

    def do_tasks(self) -> None:
        number, ask, enqueue = self._number, self.ask, self.enqueue
        worker = self.register("worker")
        gone = self.register("gone", tier="TIER_MANAGER")
        ask(
            "TaskService/PutTaskPolicy",
            policy={
                "task_type": f"grade-{number}",
                "max_retries": 5,
                "retry_base": "3600s",
                "retry_jitter": 0.5,
                "claim_timeout": "86400s",
                "final_error_types": ["ValueError"],
            },
        )
        ask("TaskService/PutTaskPolicy", policy={"task_type": "old", "max_retries": 1})
        ask("TaskService/DeleteTaskPolicy", task_type="old")
        payload = {"payload": "ZXNzYXkgNw=="}
        enqueue("pending", priority=number, idempotency_key=f"key-{number}", **payload)
        enqueue("pending", idempotency_key=f"key-{number}", priority=number, **payload)
        enqueue("delayed", delay="86400s", max_retries=0, deadline="172800s")
        first = enqueue("complete", **payload)
        enqueue("after", depends_on=[first, enqueue("before")])
        dead = enqueue("dead")
        enqueue("orphan", depends_on=[dead])
        enqueue("late", deadline="0.050s")
        batch = [{"task_type": "batch", "affinity": "math", "priority": -1}] * 3
        ask("TaskService/BatchEnqueueTasks", tasks=batch)
        for name in ("held", "retried", "released", "given-back", f"grade-{number}"):
            enqueue(name)
        ask("TaskService/CompleteTask", result="QSs=", **self.claim(worker, "complete"))
        held = self.claim(worker, "held")
        ask("TaskService/ExtendClaim", progress=0.25, checkpoint="cGFnZSAx", **held)
        failure = {"error": "the model is busy", "error_type": "Busy"}
        ask("TaskService/FailTask", **failure, **self.claim(worker, "retried"))
        ask("TaskService/FailTask", **failure, permanent=True, **self.claim(worker, "dead"))
        final = {"error": "no essay", "error_type": "ValueError"}
        ask("TaskService/FailTask", **final, **self.claim(worker, f"grade-{number}"))
        ask("TaskService/ReleaseTask", **self.claim(worker, "released"))
        self.claim(gone, "given-back")
        ask("SessionService/DeregisterSession", session_id=gone, incarnation=1)
        ask("TaskService/CancelTask", task_id=enqueue("cancelled"), reason="no school today")
        again = enqueue("again")
        ask("TaskService/CancelTask", task_id=again)
        ask("TaskService/RequeueTask", task_id=again, include_dependents=True)
        completions = [self.claim(worker, "batch") for _ in range(2)]
        for completion in completions:
            del completion["session_id"]
        ask("TaskService/BatchCompleteTasks", session_id=worker, completions=completions)
        ask("SessionService/Heartbeat", session_id=worker, incarnation=1)
        listing = "TaskService/ListTasks"
        self.wait(
            lambda: bool(ask(listing, task_type="late", state="TASK_STATE_FAILED")["tasks"]),
            "a deadline passes",
        )

    # --- locks -----------------------------------------------------------------------------------

    def hold_locks(self) -> None:
        number = self._number
        for name in ("grades", "report", "door"):
            lock = {"name": f"{name}-{number}", "holder": f"worker-{number}"}
            token = self.ask("LockService/AcquireLock", lease="86400s", **lock)["lock"]
            lock["fencing_token"] = token["fencing_token"]
            if name == "report":
                self.ask("LockService/RenewLock", lease="172800s", **lock)
            if name == "door":
                self.ask("LockService/ReleaseLock", **lock)

    @contextmanager
    def waiting(self) -> Iterator[None]:
        """Keeps one caller waiting for a lock and one for a task."""
        number = self._number
        lock = {"name": f"grades-{number}", "holder": "late", "lease": "86400s", "wait": "3s"}
        claim = {"session_id": self.register("idle"), "task_types": ["none"], "wait": "3s"}
        calls = [("LockService/AcquireLock", lock), ("TaskService/ClaimTasks", claim)]
        threads = [threading.Thread(target=self._peer.ask, args=call) for call in calls]
        for thread in threads:
            thread.start()
        queue = "TaskService/GetQueueStats"
        self.wait(
            lambda: (
                self.ask("LockService/GetLock", name=lock["name"])["lock"]["waiting"] == 1
                and self.ask(queue)["waiting_claims"] == 1
            ),
            "two callers wait",
        )
        try:
            yield
        finally:
            for thread in threads:
                thread.join()

    def end_waits(self) -> None:
        """Lets callers wait for a task and for a lock: the first ones leave, the next get them."""
        lock = {"name": f"turn-{self._number}", "holder": "first", "lease": "86400s"}
        token = self.ask("LockService/AcquireLock", **lock)["lock"]["fencing_token"]
        claim = {"session_id": self.register("patient"), "task_types": ["awaited"], "wait": "20s"}
        calls = [
            ("LockService/AcquireLock", {**lock, "holder": "next", "wait": "20s"}),
            ("TaskService/ClaimTasks", claim),
        ]

        def wait_for_callers(count: int) -> None:
            def counts() -> tuple[int, int]:
                at_lock = self.ask("LockService/GetLock", name=lock["name"])["lock"]["waiting"]
                return at_lock, self.ask("TaskService/GetQueueStats")["waiting_claims"]

            self.wait(lambda: counts() == (count, count), f"{count} callers wait for each")

        leaving = [self._peer.begin(*call) for call in calls]
        wait_for_callers(1)
        for call in leaving:
            call.cancel()
        wait_for_callers(0)
        staying = [self._peer.begin(*call) for call in calls]
        wait_for_callers(1)
        self.ask("LockService/ReleaseLock", name=lock["name"], holder="first", fencing_token=token)
        self.enqueue("awaited")
        for call in staying:
            call.result()

    def merge_calls(self) -> None:
        """Makes calls of one moment, as the SDK does. Later ones end the outcome of the first."""
        series = f"series-{self._number}"
        for numbers, below in (([1, 2], 1), ([3, 4], 2)):
            requests = [
                task_pb2.EnqueueTaskRequest(task_type="merged", request_id=f"{series}.{each}")
                for each in numbers
            ]
            message = batch_pb2.StreamCallsRequest(
                call_ids=numbers,
                methods=["/gaia.task.v1.TaskService/EnqueueTask"] * 2,
                requests=[each.SerializeToString() for each in requests],
                timeouts_ms=[0, 0],
                numbers=numbers,
                receipt=batch_pb2.Receipt(series=series, below=below),
            )
            self._peer.stream_calls(message)

    # --- metrics and alerts ----------------------------------------------------------------------

    def publish(
        self, place: int, sequence: int, types: dict[str, list[float]], **more: Any
    ) -> None:
        """Sends a batch of one student; without `sent_at_ms` its metrics count as of now."""
        metrics = [
            {"metric_type": name, "value": value, "event_time_ms": more.get("sent_at_ms", 0)}
            for name, values in types.items()
            for value in values
        ]
        batch = {
            "source_id": f"tablet-{self._number}{place}",
            "source_epoch": 1,
            "sequence": sequence,
            "classroom_id": f"room-{self._number}",
            "student_id": f"pupil-{self._number}{place}",
            "app_name": "math" if place % 2 else "typing",
            "metrics": metrics,
            **more,
        }
        [result] = self.ask("MetricsService/PublishMetrics", batches=[batch])["results"]
        if result["status"] not in ("BATCH_STATUS_ACCEPTED", "BATCH_STATUS_DUPLICATE"):
            raise ValueError(result)

    def teach(self) -> None:
        """Publishes live metrics, then a recorded lesson with late and missing ones."""
        calm = {"correct": [1.0] * 4, "response_time": [900.0, 1500.5], "keypress": [1.0] * 30}
        missing = [{"metric_type": "hint", "count": 7, "reason": "OMISSION_REASON_BUFFER_FULL"}]
        for place in range(6):
            self.publish(place, 1, calm, omissions=missing if place == 0 else [])
            self.publish(place, 1, calm, omissions=missing if place == 0 else [])
            if place:
                self.publish(place, 2, {"error": [1.0] * (2 + 2 * place), "backspace": [1.0] * 12})
        lesson = {"timeline_id": f"lesson-{self._number}"}
        for minute in range(0, 180, 10):
            at_ms = LESSON_START_MS + minute * MINUTE_MS
            for place in (0, 1):
                struggle = {"error": [1.0] * 6, "hint": [1.0]} if minute in (40, 100) else calm
                self.publish(
                    place, 10 + minute, struggle, sent_at_ms=at_ms + place, omissions=[], **lesson
                )
        late = [{"metric_type": "help", "value": 1, "event_time_ms": LESSON_START_MS + 5}]
        self.publish(0, 500, {}, sent_at_ms=at_ms + MINUTE_MS, **lesson | {"metrics": late})

    def care(self) -> None:
        """Acknowledges one alert, snoozes one and resolves one; the others stay open."""
        room = {"classroom_id": f"room-{self._number}"}
        self.wait(lambda: len(self._alerts(room)) >= 4, "alerts come")
        first, second, third, *_ = self._alerts(room)
        teacher = {"teacher_id": "teacher-1"}
        self.ask("AlertService/AcknowledgeAlert", alert_id=first["alert_id"], **teacher)
        self.ask(
            "AlertService/SnoozeAlert", alert_id=second["alert_id"], duration="7200s", **teacher
        )
        self.ask("AlertService/ResolveAlert", alert_id=third["alert_id"], note="talked", **teacher)
        self.ask(
            "AlertService/RecordIntervention",
            alert_id=first["alert_id"],
            student_id=first["student_id"],
            app_name=first["app_name"],
            kind="help",
            note="fractions again",
            **teacher,
        )

    def _alerts(self, room: dict[str, str]) -> list[dict[str, Any]]:
        live = {"kind": "ALERT_KIND_STUDENT", **room}
        alerts = self.ask("AlertService/ListAlerts", filter=live)["alerts"]
        return [alert for alert in alerts if alert["student_id"] != self.forgotten]

    def forget(self) -> None:
        self.ask("ClassroomService/DeleteStudentData", student_id=self.forgotten)
