"""Runs a simulated class against a cluster: students, workers, teachers, and an audit.

The sessions register, and each teacher subscribes at another peer. During class metrics, papers,
alerts and heartbeats run at the same time. Then the last answers arrive, and the audit follows. All
calls go through the SDK, which has to survive failures of peers.
"""

import asyncio
import math
import secrets
import time
from collections.abc import Awaitable, Callable, Sequence
from contextlib import AsyncExitStack
from dataclasses import dataclass, field

from gaia.alert.v1 import alert_pb2
from gaia.cluster.v1 import cluster_pb2

from gaia_grpc.classroom import audit
from gaia_grpc.classroom.lessons import ERROR_GAP_MS, Burst, ClassPlan, plan_class
from gaia_grpc.classroom.observe import LeaderMonitor, Progress, Quantiles, quantiles
from gaia_grpc.classroom.pace import ClassClock
from gaia_grpc.classroom.papers import write_papers
from gaia_grpc.classroom.people import APP, TEACHER, WORKER, People
from gaia_grpc.classroom.staff import GRADERS, Grading, Manager, Teacher, papers_room
from gaia_grpc.classroom.students import Desk, attend
from gaia_grpc.client import Client
from gaia_grpc.errors import UnavailableError

MANAGERS = 2
TEACHER_MANAGERS = 3
TEACHERS = 2
MARKING_TEACHER = "teacher-of-papers"
CALL_TIMEOUT_S = 60.0
ALERTS_TIMEOUT_S = 15.0
LIVE_CLASS_S = 150.0
"""A live class may take so long: its first metrics must still be in their window at the audit."""
PROGRESS_INTERVAL_S = 0.1


@dataclass(frozen=True, slots=True)
class ClassOptions:
    """Size and pace of a class."""

    students: int = 30
    minutes: int = 5
    speed: float = 60.0
    papers: int = 100
    bursts: int = 5
    seed: int = 1


@dataclass(slots=True)
class ClassReport:
    """Audit and figures of a class."""

    rows: list[audit.Row] = field(default_factory=list)
    wall_s: float = 0.0
    """Duration of the class, without preparation and audit."""
    metrics_per_s: float = 0.0
    tasks_per_s: float = 0.0
    publish: Quantiles = field(default_factory=lambda: quantiles([]))
    enqueue: Quantiles = field(default_factory=lambda: quantiles([]))
    task_cycle: Quantiles = field(default_factory=lambda: quantiles([]))
    alert: Quantiles = field(default_factory=lambda: quantiles([]))
    failovers: int = 0
    held_ms: float = 0.0
    classroom_id: str = ""
    timeline_id: str = ""

    @property
    def reconciled(self) -> bool:
        """Whether every row is right."""
        return bool(self.rows) and all(row.ok for row in self.rows)


class School:
    """One class, for one `run`."""

    def __init__(
        self,
        addresses: Sequence[str],
        options: ClassOptions,
        *,
        operator: str | None = None,
        school: str | None = None,
    ) -> None:
        """Does no I/O. Raises `ValueError` if the options do not fit together.

        `operator` is the credentials file of a secure cluster's operator. With it, each person and
        program of the class gets a credential of its own. Apps may publish live metrics only, so
        the class has no timeline: what it does in a minute comes within a second.

        With `school`, the class finds its cell by that name.
        """
        self._addresses = list(addresses)
        self._options = options
        self._operator = operator
        self._school = school
        if operator and options.minutes * 60 > LIVE_CLASS_S * options.speed:
            raise ValueError(
                f"this class is live and may take {LIVE_CLASS_S:.0f} s: "
                f"use --speed {math.ceil(options.minutes * 60 / LIVE_CLASS_S)} or more"
            )
        # In live metrics too, only a burst may have three errors in 60 s.
        pace = options.speed if operator else 1.0
        self.plan: ClassPlan = plan_class(
            seed=options.seed,
            students=options.students,
            minutes=options.minutes,
            bursts=options.bursts,
            error_gap_ms=round(ERROR_GAP_MS * pace),
        )
        self._begin_ms = time.time_ns() // 1_000_000
        self.run_id = f"demo-{options.seed}-{self._begin_ms}-{secrets.token_hex(2)}"
        self._timeline_id = "" if operator else self.run_id
        self.progress = Progress(self.plan.length_ms, len(self.plan.measurements), options.papers)

    async def run(self, before_audit: Callable[[], Awaitable[None]]) -> ClassReport:
        """Runs the class. `before_audit` may restart failed peers.

        Raises:
            UnavailableError: the cluster was unavailable for longer than a call waits (60 s).
            GaiaError: the cluster rejected a valid call.
        """
        async with AsyncExitStack() as stack:
            client = await stack.enter_async_context(
                Client.connect(
                    self._addresses,
                    credentials=self._operator,
                    timeout=CALL_TIMEOUT_S,
                    school=self._school,
                )
            )
            begin_index = (await client.cluster.status()).commit_index
            return await self._run(client, stack, begin_index, before_audit)

    async def _run(
        self,
        client: Client,
        stack: AsyncExitStack,
        begin_index: int,
        before_audit: Callable[[], Awaitable[None]],
    ) -> ClassReport:
        clock = ClassClock(
            speed=self._options.speed, length_ms=self.plan.length_ms, now_s=time.perf_counter
        )
        clock.stop()
        people = People(client, secure=bool(self._operator))
        managers = await self._managers(people)
        desk = await self._desk(people, clock)
        grading = await self._grading(client, people, clock)
        teachers = await self._teachers(client, people)
        self.progress.phase = "starting workers"
        for manager in managers:
            await manager.register()
        await grading.hire(stack, people)
        for teacher in teachers:
            await teacher.subscribe(stack)
        monitor = LeaderMonitor(client, self.progress)
        await monitor.look()
        background = [
            monitor.run(),
            self._follow(clock, desk),
            grading.mark_the_rest(),
            *(manager.stay_alive() for manager in managers),
            *(
                teacher.listen(self.progress if place == 0 else None)
                for place, teacher in enumerate(teachers)
            ),
        ]
        report = ClassReport()
        async with asyncio.TaskGroup() as group:
            tasks = [group.create_task(each) for each in background]
            await self._hold_class(clock, desk, grading, report)
            self.progress.phase = "waiting for the last answers"
            await grading.wait_done()
            alerts = await self._settle_alerts(client, teachers)
            self.progress.phase = "checking the results"
            sessions = await audit.audit_sessions(
                client, self.run_id, MANAGERS + TEACHER_MANAGERS + GRADERS
            )
            await before_audit()
            await self._audit(client, begin_index, desk, grading, teachers, alerts, report)
            report.rows.insert(-2, sessions)
            for task in tasks:
                task.cancel()
        for manager in managers:
            await manager.deregister()
        self.progress.phase = "done"
        return report

    async def _managers(self, people: People) -> list[Manager]:
        names = [f"claude-manager-{number + 1}" for number in range(MANAGERS)]
        names += [f"claude-teacher-manager-{number + 1}" for number in range(TEACHER_MANAGERS)]
        return [
            Manager(await people.admit(name, WORKER), f"{name}.{self.run_id}") for name in names
        ]

    async def _desk(self, people: People, clock: ClassClock) -> Desk:
        return Desk(
            clients={
                student_id: await people.admit(
                    f"apps-of-{student_id}",
                    APP,
                    classroom_ids=[self.run_id],
                    student_id=student_id,
                )
                for student_id in self.plan.students
            },
            plan=self.plan,
            clock=clock,
            run_id=self.run_id,
            classroom_id=self.run_id,
            timeline_id=self._timeline_id,
            begin_ms=self._begin_ms,
        )

    async def _grading(self, client: Client, people: People, clock: ClassClock) -> Grading:
        room, students = papers_room(self.run_id), self.plan.students
        if people.secure:
            await client.classrooms.put(room, teacher_ids=[MARKING_TEACHER], student_ids=students)
        return Grading(
            await people.admit("app-of-papers", APP, classroom_ids=[room]),
            await people.admit(MARKING_TEACHER, TEACHER),
            write_papers(self._options.seed, self._options.papers, students),
            self.run_id,
            clock,
            self.progress,
        )

    async def _teachers(self, client: Client, people: People) -> list[Teacher]:
        """Gives each teacher the class, at another peer if there are enough."""
        names = [f"teacher-{place + 1}" for place in range(TEACHERS)]
        if people.secure:  # teachers see, and apps measure, only whom the roster names
            await client.classrooms.put(
                self.run_id, teacher_ids=names, student_ids=self.plan.students
            )
        return [
            Teacher(
                name=name.replace("-", " "),
                client=await people.admit(name, TEACHER),
                address=await _address_of(client, place),
                classroom_id=self.run_id,
                timeline_id=self._timeline_id,
            )
            for place, name in enumerate(names)
        ]

    async def _hold_class(
        self, clock: ClassClock, desk: Desk, grading: Grading, report: ClassReport
    ) -> None:
        self.progress.phase = "lesson"
        begin_s = time.perf_counter()
        clock.start()
        async with asyncio.TaskGroup() as group:
            for student_id in self.plan.students:
                group.create_task(attend(desk, student_id))
            group.create_task(grading.hand_in())
        report.wall_s = time.perf_counter() - begin_s
        report.held_ms = clock.held_ms

    async def _follow(self, clock: ClassClock, desk: Desk) -> None:
        """Keeps `progress` up to date until cancelled."""
        while True:
            self.progress.class_ms = clock.now_ms()
            self.progress.metrics_acknowledged = desk.totals().acknowledged
            await asyncio.sleep(PROGRESS_INTERVAL_S)

    async def _settle_alerts(
        self, client: Client, teachers: Sequence[Teacher]
    ) -> list[alert_pb2.Alert]:
        """Returns the alerts of the class after each teacher has received them."""
        alerts = [
            alert
            async for alert in client.alerts.list(
                classroom_id=self.run_id, timeline_id=self._timeline_id
            )
        ]
        through = max((alert.last_sequence for alert in alerts), default=0)
        for teacher in teachers:
            await teacher.wait_through(through, ALERTS_TIMEOUT_S)
        return alerts

    async def _audit(
        self,
        client: Client,
        begin_index: int,
        desk: Desk,
        grading: Grading,
        teachers: Sequence[Teacher],
        alerts: Sequence[alert_pb2.Alert],
        report: ClassReport,
    ) -> None:
        aggregates = [
            each
            async for each in client.metrics.aggregates(self.run_id, timeline_id=self._timeline_id)
        ]
        answers, tasks, mark_metrics = await audit.read_papers(client, grading)
        facts = audit.task_facts(tasks)
        report.rows += audit.audit_counters(self.plan, desk.totals())
        report.rows += audit.audit_windows(
            self.plan, self._begin_ms if self._timeline_id else None, aggregates
        )
        report.rows += audit.audit_marks(grading, answers, mark_metrics)
        report.rows += audit.audit_tasks(grading, facts)
        report.rows += audit.audit_alerts(self.plan, alerts, teachers)
        report.rows += await audit.audit_cluster(client, begin_index)
        report.metrics_per_s = len(self.plan.measurements) / max(report.wall_s, 0.001)
        report.tasks_per_s = facts.completed_once / max(report.wall_s, 0.001)
        report.publish = quantiles(desk.publish_seconds)
        report.enqueue = quantiles(grading.enqueue_seconds)
        report.task_cycle = quantiles(facts.cycle_seconds)
        report.alert = quantiles(alert_seconds(self.plan.bursts, desk.error_times, teachers))
        report.failovers = self.progress.failovers
        report.classroom_id, report.timeline_id = self.run_id, self._timeline_id


def alert_seconds(
    bursts: Sequence[Burst],
    error_times: dict[tuple[str, str], list[float]],
    teachers: Sequence[Teacher],
) -> list[float]:
    """Returns the time from the error that caused an alert event to its receipt, per teacher."""
    found: list[float] = []
    for burst in bursts:
        recorded = error_times.get((burst.student_id, burst.app_name), [])
        for teacher in teachers:
            received: dict[int, float] = {}
            for at_s, event in teacher.events:
                if (event.alert.student_id, event.alert.app_name) == (
                    burst.student_id,
                    burst.app_name,
                ):
                    received.setdefault(event.change, at_s)
            for change, error_number in (
                (alert_pb2.ALERT_CHANGE_OPENED, 3),
                (alert_pb2.ALERT_CHANGE_SEVERITY_RAISED, 5),
            ):
                if change in received and len(recorded) >= error_number:
                    found.append(received[change] - recorded[error_number - 1])
    return found


async def _address_of(client: Client, place: int) -> str:
    """Returns the client address of one of the peers that answer, by place in the order of ids."""
    answers = await client.cluster.statuses()
    living = sorted(
        (answer.node_id, address)
        for address, answer in answers.items()
        if isinstance(answer, cluster_pb2.GetStatusResponse)
    )
    if not living:
        raise UnavailableError("no peer answers")
    return living[place % len(living)][1]
