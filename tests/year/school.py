"""The people and programs of a small school. They check each answer that they get.

All days have the same amount of work, so that sizes can be compared. The seed picks who does what.
"""

from dataclasses import dataclass
from itertools import count

from gaia.alert.v1 import alert_pb2
from gaia.metrics.v1 import metrics_pb2
from gaia.task.v1 import task_pb2

from gaia_grpc.state.windows.packing import pack_batch
from tests.state.access.school import APP, TEACHER, WORKER, digest
from tests.state.metrics.lessons import MAX_FUTURE_MS, make_batch

MINUTE, HOUR, DAY = 60_000, 3_600_000, 86_400_000
CLASSES, CLASS_SIZE = 3, 5
PAGE = {"page_size": 1_000}


@dataclass
class Substitute:
    credential: int
    end_ms: int
    is_forgotten: bool
    """The operator never removes this principal."""


class School:
    def __init__(self, peers, draw, classes=CLASSES):
        self.peers, self.draw, self._classes = peers, draw, classes
        self.rosters = {}
        self.substitutes = {}
        self.left = {}
        """The time at which each former student was taken off the rosters."""
        self.numbers = {}
        """All ids and tokens that were given out, by their kind."""
        self.alert_times = {}
        self.tokens = {}
        """The number of each principal's credential."""
        self.operator = 0
        self._serial = count(1)
        self._overnight = None

    @property
    def now_ms(self):
        return self.peers.clock.now_ms

    def new_name(self, kind):
        return f"{kind}-{next(self._serial):06}"

    def note(self, kind, number):
        given = self.numbers.setdefault(kind, set())
        assert number, kind
        assert number not in given, f"{kind} {number} was given out twice"
        given.add(number)

    # --- the office

    async def found(self):
        body = {"principal_id": "office", "token_sha256": digest("office")}
        await self.peers.propose(appoint_operator=body)
        self.operator = await self._credential_of("office")

    async def _credential_of(self, token):
        return (await self.peers.ask(0, find_credential={"token_sha256": digest(token)})).credential

    async def add_principal(self, name, role, lifetime_ms=0, **fields):
        do, token = self.peers.do, self.new_name("token")
        await do(self.operator, put_principal={"principal_id": name, "role": role, **fields})
        body = {"principal_id": name, "token_sha256": digest(token), "lifetime_ms": lifetime_ms}
        issued = await do(self.operator, issue_credential=body)
        self.note("credential", issued.credential.credential_id)
        self.tokens[name] = await self._credential_of(token)
        return self.tokens[name]

    async def begin_year(self):
        """Replaces all classes, with their students, teachers and tablets."""
        old, self.rosters = self.rosters, {}
        for _ in range(self._classes):
            students = [self.new_name("student") for _ in range(CLASS_SIZE)]
            self.rosters[self.new_name("room")] = students
        await self.import_rosters(deleted=old)
        for room, students in old.items():
            self.left.update(dict.fromkeys(students, self.now_ms))
            for kind in ("teacher", "tablets"):
                body = {"principal_id": f"{kind}-{room}"}
                await self.peers.do(self.operator, delete_principal=body)
        for room in self.rosters:
            await self.add_principal(f"teacher-{room}", TEACHER)
            await self.add_principal(f"tablets-{room}", APP, classroom_ids=[room])
        if not old:
            await self.add_principal("grader", WORKER)

    async def import_rosters(self, deleted=()):
        items = [
            {"classroom_id": room, "teacher_ids": [f"teacher-{room}"], "student_ids": students}
            for room, students in self.rosters.items()
        ]
        items += [{"classroom_id": room, "delete": True} for room in deleted]
        await self.peers.do(self.operator, import_classrooms={"classrooms": items})

    async def change_rosters(self, leaver):
        """One student goes, one comes, and two change places."""
        for students in self.rosters.values():
            if leaver in students:
                students[students.index(leaver)] = self.new_name("student")
        self.left[leaver] = self.now_ms
        first, second = self.draw.sample(list(self.rosters.values()), 2)
        place = self.draw.randrange(CLASS_SIZE)
        first[place], second[place] = second[place], first[place]
        await self.import_rosters()

    async def hire_substitute(self):
        name, lifetime_ms = self.new_name("sub"), self.draw.choice([12 * HOUR, 3 * DAY, 9 * DAY])
        credential = await self.add_principal(name, TEACHER, lifetime_ms)
        is_forgotten = len(self.numbers["credential"]) % 2 == 0
        self.substitutes[name] = Substitute(credential, self.now_ms + lifetime_ms, is_forgotten)
        body = {"classroom_id": self.draw.choice(list(self.rosters)), "add_teacher_ids": [name]}
        await self.peers.do(self.operator, change_classroom=body)

    async def refusal_of(self, credential):
        return (await self.peers.query(credential, list_classrooms={})).refusal.reason

    async def check_substitutes(self):
        """Each token works until its end by the calendar, and no longer."""
        for name, each in list(self.substitutes.items()):
            is_over = each.end_ms <= self.now_ms
            expected = "CREDENTIAL_EXPIRED" if is_over else ""
            assert await self.refusal_of(each.credential) == expected, f"the token of {name}"
            if is_over and not each.is_forgotten:
                await self.peers.do(self.operator, delete_principal={"principal_id": name})
                del self.substitutes[name]

    async def after_restore(self, backup_ms, substitutes):
        """Goes on from the backup, which knows these substitutes; later tokens are nobody's."""
        lost = [each for name, each in self.substitutes.items() if name not in substitutes]
        self.substitutes, self._overnight = dict(substitutes), None
        self.alert_times = {key: ms for key, ms in self.alert_times.items() if ms <= backup_ms}
        await self.import_rosters()
        await self.hire_substitute()
        assert {await self.refusal_of(each.credential) for each in lost} == {"CREDENTIAL_REVOKED"}

    # --- lessons

    async def teach(self, app):
        """Holds a lesson in each class; returns the students who needed their teacher."""
        picked = {room: self.draw.sample(each, 2) for room, each in self.rosters.items()}
        sources = {name: self.new_name("tab") for each in self.rosters.values() for name in each}
        for sequence in (1, 2, 3):
            batches = []
            for room, (struggling, asking) in picked.items():
                for student in self.rosters[room]:
                    samples = [("keypress", 1), ("accuracy", 1)] * 3
                    samples += [("error", 1)] * (2 if student == struggling else 0)
                    samples += [("help", 1)] * (student == asking and sequence == 1)
                    batch = make_batch(
                        [(*each, self.now_ms - 100 * age) for age, each in enumerate(samples)],
                        sequence=sequence, sent_at_ms=self.now_ms, student=student, app=app,
                        classroom_id=room, source_id=sources[student],
                    )  # fmt: skip
                    batches.append(pack_batch(batch, max_future_ms=MAX_FUTURE_MS).batch)
                    batches[-1].credential = self.tokens[f"tablets-{room}"]
            result = await self.peers.propose(publish_metrics={"batches": batches})
            statuses = {each.status for each in result.publish.results}
            assert statuses == {metrics_pb2.BATCH_STATUS_ACCEPTED}, result
            await self.peers.run_for(2_000)
        for room, students in picked.items():
            await self._answer_alerts(room, *students)
        return [student for students in picked.values() for student in students]

    async def _answer_alerts(self, room, struggling, asking):
        teacher = self.tokens[f"teacher-{room}"]
        listed = (await self.peers.ask(teacher, list_alerts=PAGE)).alerts
        alerts = [each for each in listed if each.state != alert_pb2.ALERT_STATE_RESOLVED]
        assert {each.student_id for each in alerts} == {struggling, asking}
        for alert in alerts:
            self.note("alert", alert.alert_id)
            self.alert_times[alert.alert_id] = self.now_ms
        alert = self.draw.choice(alerts)
        await self.peers.do(teacher, acknowledge_alert={"alert_id": alert.alert_id})
        body = {"alert_id": alert.alert_id, "student_id": alert.student_id, "kind": "help"}
        result = await self.peers.do(teacher, record_intervention=body)
        self.note("intervention", result.intervention.intervention_id)

    # --- workers

    async def _work(self, **command):
        return await self.peers.do(self.tokens["grader"], **command)

    async def _start_work(self, task_type, **more):
        """A new process takes a lock, and claims a new task."""
        name = self.new_name("worker")
        result = await self._work(register_session={"name": name, "max_concurrent_tasks": 1})
        session_id = result.session.session.session_id
        spec = {"task_type": task_type, "affinity": "general", "payload": bytes(100), **more}
        specs = [{**spec, "idempotency_key": self.new_name("key")}]
        request = {"request_id": self.new_name("enqueue"), "enqueue_tasks": {"tasks": specs}}
        [queued] = (await self._work(**request)).tasks.tasks
        claim = {"session_id": session_id, "max_tasks": 1, "task_types": [task_type]}
        [task] = (await self._work(claim_tasks=claim)).claim.tasks
        lock = (await self._work(acquire_lock={"name": name, "holder": name})).lock.lock
        self.note("session", session_id)
        self.note("task", queued.task_id)
        self.note("claim", task.claim_token)
        self.note("lock", lock.fencing_token)
        return request, queued, task, lock

    async def _finish_work(self, request, queued, task, lock):
        assert list((await self._work(**request)).tasks.tasks) == [queued]
        done = [{"task_id": task.task_id, "claim_token": task.claim_token, "result": b"B+"}]
        body = {"session_id": task.claimed_by, "completions": done}
        [outcome] = (await self._work(complete_tasks=body)).completions.outcomes
        assert outcome.task.state == task_pb2.TASK_STATE_COMPLETED, outcome
        held = {"name": lock.name, "holder": lock.holder, "fencing_token": lock.fencing_token}
        await self._work(release_lock=held)
        await self._work(deregister_session={"session_id": task.claimed_by})

    async def crash_a_worker(self):
        """It leaves a session, a lock, and a task that fails at its deadline."""
        await self._start_work("export", deadline_ms=HOUR)

    async def start_night_work(self):
        self._overnight = await self._start_work("grade", deadline_ms=MINUTE)

    async def finish_night_work(self):
        """The claim, the lock and the request id of the last evening all still hold."""
        if self._overnight:
            await self._finish_work(*self._overnight)
