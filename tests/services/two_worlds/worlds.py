"""Two schools that differ only in what one caller may not see.

Both apply the same commands. In the second, each hidden record has other ids, so that to the caller
it should look as if the record had never existed. Numbers that the whole cluster shares (log index,
ids of alerts and tasks, sequences of events) are no secret, and come out the same.

The teacher kim has the classrooms 5b and 5c. Ana is also in ann's 6a, with another app. Mia came
from 6a a moment ago, ben took an app there, and abe, eli and zoe have left kim's classes.
"""

from contextlib import asynccontextmanager
from itertools import count
from unittest.mock import patch

from gaia.command.v1 import query_pb2
from gaia.join.v1.join_pb2 import LookUpCodeResponse
from gaia.task.v1 import task_pb2

from gaia_grpc.services import waits
from gaia_grpc.services.access.rights import APP, READER, TEACHER, WORKER
from gaia_grpc.services.registry import METHODS, PublicServices
from tests.services.test_calls_without_grpc import Headers
from tests.state.answers.sets import NUMBER, OPEN, SWITCHES
from tests.support.fake_node import FakeNode
from tests.support.secure_peer import appoint, digest
from tests.support.served_peer import peer_config

CALLERS = {TEACHER: "kim", WORKER: "w1", APP: "tablets", READER: "page"}
ROSTERS = {"5b": ["ana", "ben", "mia"], "5c": ["ben", "joe"]}
PATHS = {path.rpartition("/")[2]: path for path in METHODS}
SETTINGS = {
    **dict.fromkeys(
        ("access.principal_calls", "access.source_calls", "access.source_metrics"), "0"
    ),
    # Students who have left a class used their teacher's pushes while they were in it.
    "alert.push_budget": "1000",
    **dict(SWITCHES),
}
STRUGGLE = ["error"] * 5 + ["help"]
LISTS = (
    "list_classrooms", "list_principals", "list_schools", "list_sessions", "list_tasks",
    "list_locks", "list_task_policies", "list_interventions", "list_schedules",
)  # fmt: skip


def other(name):
    """Returns an id of the same length that no request names."""
    return name.upper()


def is_claimed(record):
    return getattr(record, "claimed_by", "") and record.state == task_pb2.TASK_STATE_CLAIMED


class World:
    """One of the two schools."""

    def __init__(self, folder, role, second):
        self.node = FakeNode(SETTINGS)
        config = peer_config(str(folder), cell="cell-1", heartbeat_collect_ms=0)
        self.services = PublicServices(self.node, config, secure=True)
        self.role = role
        self._second = second
        self._numbers = count()
        self._rooms = set()
        self._asked = []
        self.joined = []
        """The requests with which devices took names, and the personal links."""
        self.theirs = set()
        """Ids of the other worker's session, lock and task."""

    def hidden(self, name):
        """Returns an id or a text that no caller may see."""
        return other(name) if self._second else name

    def seen_by(self, role, name):
        """Returns an id or a text that only one role may see."""
        return name if role == self.role else self.hidden(name)

    async def do(self, call, token="pat", **fields):
        request = METHODS[PATHS[call]].request(**fields).SerializeToString()
        return await self.services.call(PATHS[call])(request, Headers(token))

    async def build(self):
        await appoint(self.node)
        await self._add_people()
        for _ in range(2):  # the first lesson becomes history
            self.node.advance(660_000)
            await self._hold_lesson()
        await self._move_students()
        await self._write_answers()
        await self._work("w2")
        await self._work("w1")

    async def _add_people(self):
        hide = self.hidden
        people = {name: {"role": role} for role, name in CALLERS.items()}
        people["tablets"]["classroom_ids"] = ["5b"]
        people |= {"w2": {"role": WORKER}, hide("ann"): {"role": TEACHER}}
        people[other("kim")] = {"role": TEACHER}
        for name, fields in people.items():
            await self.do("PutPrincipal", principal_id=name, **fields)
            await self.do("IssueCredential", principal_id=name, token_sha256=digest(name))
        await self.do("PutSchool", school_id="oak")
        for _ in range(8):
            await self.do("PutOwnClass", name="Choir", teacher_id=self.seen_by(TEACHER, "kim"))
        for room, students in ROSTERS.items():
            for name in (str, other):
                members = {"teacher_ids": [name("kim")], "student_ids": map(name, students)}
                await self.do("PutClassroom", classroom_id=name(room), **members)
        students = [hide(name) for name in ("ana", "cem", "dua")]
        await self.do(
            "PutClassroom", classroom_id=hide("6a"), teacher_ids=[hide("ann")], student_ids=students
        )

    async def _measure(self, room, student, app, kinds, timeline=""):
        self._rooms.add((timeline, room))
        batch = {
            "source_id": f"s{next(self._numbers)}", "source_epoch": 1, "sequence": 1,
            "classroom_id": room, "student_id": student, "app_name": app, "timeline_id": timeline,
            "sent_at_ms": self.node.elapsed_ms,
            "metrics": [{"metric_type": kind, "value": 1} for kind in kinds],
        }  # fmt: skip
        await self.do("PublishMetrics", batches=[batch])

    async def _visit(self, teacher, student, app, token="pat"):
        """An operator stands in for a teacher whose roster has lost the student since."""
        fields = {"teacher_id": teacher, "student_id": student, "app_name": app}
        await self.do("RecordIntervention", token, kind="help", note=f"with {student}", **fields)

    async def _hold_lesson(self):
        """Hidden records come before, between and after the others, by number and by id.

        Ana and ben are enough for a lesson, because one stays a lesson when others leave the class.
        """
        hide = self.hidden
        for room, student, app, own in (
            ("6a", "cem", "math", False),
            ("5b", "abe", "math", False),
            ("5b", "ana", "math", True),
            ("5b", "ben", "math", True),
            ("5b", "eli", "math", False),
            ("6a", "ana", "reader", False),
            ("5c", "joe", "math", True),
            ("5c", "zoe", "math", False),
            ("6a", "dua", "reader", False),
        ):
            name = (lambda text: self.seen_by(TEACHER, text)) if own else hide
            await self._measure(name(room), name(student), app, ["correct"])
            teacher = name("ann" if room == "6a" else "kim")
            token = teacher if room == "6a" or own else "pat"
            await self._visit(teacher, name(student), app, token)
            self.node.advance(1_000)
            await self._measure(name(room), name(student), app, STRUGGLE)
        await self._measure(hide("6a"), hide("cem"), "math", STRUGGLE, hide("replay"))
        await self._measure("5b", "ana", "math", STRUGGLE, "rehearsal")

    async def _move_students(self):
        """What happens in 6a happens to the student in one school, and to a twin in the other."""
        hide, marked = self.hidden, STRUGGLE
        for student, twin in (("mia", other("mia")), ("ben", other("ben"))):
            rooms = {student: "5b", twin: other("5b")}
            if student == "ben":
                for name, room in rooms.items():
                    await self._measure(room, name, "art", ["correct"])
                    await self._visit("kim", name, "art")
                self.node.advance(1_000)
            await self._measure(hide("6a"), hide(student), "art", marked)
            await self._measure(
                hide("6a"), twin if hide(student) == student else student, "art", ["correct"]
            )
            if student == "mia":
                for name, room in rooms.items():
                    await self._measure(room, name, "art", ["correct"])

    async def _write_answers(self):
        """Workers see the texts of all classrooms, but no id.

        Each classroom has its own app, since a hand-in would take a student's window along.
        """
        hide = self.hidden
        for room, app, students in (
            (hide("6a"), "essay", ("ana", "cem")),
            ("5b", "quiz", ("abe", "ana", "ben", "eli")),
            ("5c", "test", ("joe", "zoe")),
        ):
            self._asked.append(room)
            own = room in {TEACHER: ROSTERS, APP: ["5b"]}.get(self.role, ())
            shown = str if own else hide
            told = str if self.role == WORKER else shown
            for question in ("why", "how"):
                await self.do(
                    "PutQuestion", classroom_id=room, question_id=question, text=told("why?"),
                    references=[hide("right") if self.role == APP else told("right")],
                )  # fmt: skip
                for student in students:
                    name = shown if student in ROSTERS.get(room, ()) else hide
                    text = "so" if self.role == WORKER else name("so")
                    await self.do(
                        "SubmitAnswer", classroom_id=room, student_id=name(student),
                        app_name=app, question_id=question, answer_key=question, text=text,
                        deadline={"seconds": 3_600},
                    )  # fmt: skip
            for student in students[1:]:
                is_here = student in ROSTERS.get(room, ())
                name = str if is_here else hide
                await self.answer_set(room, name(student), shown("Quiz"))
                if is_here or room not in ROSTERS:
                    typed = self.seen_by(TEACHER, "typed") if is_here else hide("typed")
                    await self.join(room, name(student), typed)

    async def answer_set(self, room, student, title):
        if not (found := (await self.do("ListSets", classroom_id=room)).sets):
            body = {"classroom_id": room, "title": title, "state": OPEN, "questions": [NUMBER]}
            found = [(await self.do("PutSet", **body)).set]
        await self.do(
            "SubmitAnswer", classroom_id=room, student_id=student, app_name="gaia",
            answer_key="k1", question_id=found[0].question_ids[0], text="1",
        )  # fmt: skip

    async def join(self, room, student, typed):
        await self.do(
            "PutOwnClass", classroom_id=room, names=[{"student_id": student, "name": typed}]
        )
        code = (await self.do("OpenJoin", classroom_id=room)).code.code
        held = {"classroom_id": room, "student_id": student, "code": code, "hold_key": "k" * 16}
        await self.do("TakeName", **held)
        place = {"classroom_id": room, "student_id": student, "online": True}
        await self.do("ReportPlaces", reporter_id="web", places=[{"place": place}])
        self.joined.append(METHODS[PATHS["TakeName"]].request(**held))
        await self.do("IssueLinks", classroom_id=room)
        self.joined += (await self.do("ListLinks", classroom_id=room)).links

    async def _work(self, token):
        """Gives a worker a session, a lock, a schedule, and tasks in four states, one a child."""
        secret, name = self.seen_by(WORKER, "essay").encode(), f"{token}-{next(self._numbers)}"
        session = await self.do("RegisterSession", token, name=name, max_concurrent_tasks=50)
        session_id = session.session.session_id
        await self.do("AcquireLock", token, name=name, holder=token, lease={"seconds": 60})
        schedule = {"name": name, "task": {"task_type": name, "payload": secret}, "cron": "@yearly"}
        await self.do("PutSchedule", token, schedule=schedule)
        content = {"payload": secret, "headers": [{"key": "trace", "value": secret}]}
        for number in range(6):
            await self.do("EnqueueTask", token, task_type=name, **content)
            claimed = await self.do("ClaimTasks", token, session_id=session_id, task_types=[name])
            [task] = claimed.tasks
            claim = {"task_id": task.task_id, "claim_token": task.claim_token}
            await self.do("ExtendClaim", token, session_id=session_id, checkpoint=secret, **claim)
            await self.do("WriteOutput", token, session_id=session_id, data=secret, **claim)
            if not number:
                await self.do("CompleteTask", token, session_id=session_id, result=secret, **claim)
            if number == 1:
                await self.do("CancelTask", token, task_id=task.task_id)
            if number == 2:
                claim["session_id"] = session_id
                child = {"task_type": name, "idempotency_key": "part", **content}
                await self.do("EnqueueChildTasks", token, tasks=[child], **claim)
                await self.do("FailTask", token, permanent=True, traceback=secret, **claim)
        if token == "w2":
            tasks = (await self.do("ListTasks", task_type=name)).tasks
            self.theirs |= {session_id, name, *(each.task_id for each in tasks)}

    async def refill(self, own):
        """Gives the caller new claims if its calls have used them up; returns whether it did."""
        needed = self.role == WORKER and not any(map(is_claimed, own))
        if needed:
            await self._work("w1")
        return needed

    def records(self):
        """Returns all records as an operator sees them."""
        queries = [{name: {"page_size": 1_000}} for name in LISTS]
        for timeline in sorted({timeline for timeline, _ in self._rooms}):
            queries.append({"list_alerts": {"filter": {"timeline_id": timeline}}})
        for timeline, room in sorted(self._rooms):
            queries.append({"list_aggregates": {"classroom_id": room, "timeline_id": timeline}})
        for room in self._asked:
            queries += [
                {f"list_{of}": {"classroom_id": room}} for of in ("questions", "answers", "sets")
            ]
        found = [each for room in self._asked for each in self._joining(room)]
        for query in [*queries, {"get_settings": {}}]:
            asked = query_pb2.Query(**query).SerializeToString()
            result = query_pb2.QueryResult.FromString(self.node.machine.query(asked, 0))
            [name] = query
            assert result.HasField(name), result
            page = result.get_settings.settings if name == "get_settings" else getattr(result, name)
            found += getattr(page, name.rpartition("_")[2])
        return found

    def _joining(self, room):
        """Returns the names, holds and the end of the code, as records with their classroom."""
        asked = query_pb2.Query(get_join={"classroom_id": room}).SerializeToString()
        found = query_pb2.QueryResult.FromString(self.node.machine.query(asked, 0)).get_join
        found.members.add(hold={"end_ms": found.code.end_ms})
        return [LookUpCodeResponse(classroom_id=room, members=found.members)]

    def may_change(self, record):
        """Returns whether a record is the caller's own."""
        kind = record.DESCRIPTOR.name
        if kind == "Classroom" and record.classroom_id.startswith("own:"):
            return self.role == TEACHER
        if kind in ("QuestionSet", "LookUpCodeResponse"):
            return self.role == TEACHER and record.classroom_id in ROSTERS
        if kind in ("Question", "Answer"):
            # A question is deleted with all its answers, and a hand-in changes its counts.
            rooms = {TEACHER: ROSTERS, APP: ["5b"], WORKER: self._asked}.get(self.role, ())
            return record.classroom_id in rooms
        if kind == "Task" and record.task_type.startswith("gaia."):
            return True  # it follows its answer
        if self.role == WORKER and kind in ("Alert", "Aggregate"):
            return record.classroom_id in self._asked  # a mark is a metric
        if self.role == WORKER:
            key = {
                "Task": "task_id",
                "Session": "session_id",
                "Lock": "name",
                "Schedule": "name",
            }.get(kind)
            return key is not None and getattr(record, key) not in self.theirs
        if self.role == TEACHER and kind in ("Alert", "Intervention"):
            return record.student_id in ROSTERS.get(record.classroom_id, ())
        # A student has one window in each app. It goes to the classroom that the app names.
        is_measured = kind in ("Alert", "Aggregate") and not record.timeline_id
        if self.role == TEACHER and is_measured:  # a mark is a metric
            return record.student_id in ROSTERS.get(record.classroom_id, ())
        return self.role == APP and is_measured and record.student_id in ROSTERS["5b"]


@asynccontextmanager
async def two_worlds(folder, role):
    worlds = [World(folder / str(second), role, second) for second in (False, True)]
    try:
        # After a slow write, the claims of only one world would ask for more time to accept.
        with patch.object(waits, "MAX_ACCEPT_S", 0):
            for world in worlds:
                await world.build()
            yield worlds
    finally:
        for world in worlds:
            await world.services.close(1.0)
