"""The sets of a class, the answers to one, who has joined, and what a teacher does with them."""

import asyncio
from abc import abstractmethod
from collections.abc import Collection, Mapping
from contextlib import aclosing, suppress
from typing import Any, NamedTuple

from gaia.answer.v1 import answer_pb2
from gaia.classroom.v1 import classroom_pb2
from gaia.join.v1 import join_pb2

from gaia_grpc.client import LINEARIZABLE, LOCAL, Client
from gaia_grpc.client.calls.answer_changes import Changes, watch_changes
from gaia_grpc.common.written_numbers import read_number
from gaia_grpc.errors import InvalidArgumentError, NotFoundError
from gaia_grpc.web.access import Visitor
from gaia_grpc.web.feeds import Feed, Shape, insist, repeat
from gaia_grpc.web.json_form import plain
from gaia_grpc.web.messages import MAX_TEXT, Request
from gaia_grpc.web.pulse import LogClock
from gaia_grpc.web.signin.names import Names
from gaia_grpc.web.topics.answers import show_changes
from gaia_grpc.web.topics.leads import led_sets
from gaia_grpc.web.topics.marks import GATHER_MS
from gaia_grpc.web.topics.own_classes import typed_names
from gaia_grpc.web.topics.presence import Presence, read_presence

ROSTER_INTERVAL_S = 5.0
LONG_WAIT_S = 50.0


class Students(NamedTuple):
    """A class without a roster has no `classroom`, and only the settings in `join`."""

    classroom: classroom_pb2.Classroom | None
    join: join_pb2.GetJoinResponse


class SetWatch(Feed):
    """Follows the students of a class and one of its sets, or the open ones."""

    pause_s = 0.05

    def __init__(self, client: Client, classroom_id: str, set_id: str, clock: LogClock) -> None:
        super().__init__()
        self._clock = clock
        self._client = client
        self._classroom_id = classroom_id
        self._set_id = set_id
        self._students = Students(None, join_pb2.GetJoinResponse())
        self._showing = asyncio.Lock()
        self._members: dict[str, join_pb2.Member] = {}
        self._places: dict[str, answer_pb2.Place] = {}
        self._sets: dict[str, answer_pb2.QuestionSet] = {}

    @abstractmethod
    async def _show_students(self, students: Students) -> None: ...

    @abstractmethod
    def _show_sets(self, update: Changes) -> None: ...

    @abstractmethod
    def _show_leads(self) -> None: ...

    @abstractmethod
    def _show_presence(self, students: Mapping[str, Presence], *, are_all: bool) -> None: ...

    async def run(self) -> None:
        await insist(self._read_students)
        async with asyncio.TaskGroup() as group:
            group.create_task(self._follow_sets())
            group.create_task(repeat(ROSTER_INTERVAL_S, self._show_newest))  # a file's names
            while True:
                await insist(self._read_students)

    async def _follow_sets(self) -> None:
        request = answer_pb2.WatchAnswersRequest(
            classroom_id=self._classroom_id,
            set_id=self._set_id,
            open_sets=not self._set_id,
            with_places=True,
            pause_ms=0 if self._set_id else GATHER_MS,  # only a grid shows each answer
        )
        async with aclosing(watch_changes(self._client.connection, request)) as updates:
            async for update in updates:
                update.apply("sets", self._sets)
                self._show_sets(update)
                update.apply("places", self._places)
                if update.is_whole:
                    self._follow_presence(self._members)
                elif moved := [*update.changed("places"), *update.removed("places")]:
                    self._follow_presence(moved)
                self.complete()

    def _follow_presence(self, student_ids: Collection[str]) -> None:
        members = [self._members[each] for each in student_ids if each in self._members]
        places = [self._places[each] for each in student_ids if each in self._places]
        self._show_presence(read_presence(members, places), are_all=student_ids is self._members)

    async def _read_students(self) -> None:
        """After the first time it waits for a change."""
        client, known = self._client, self._students.join.version
        consistency = LOCAL if known else LINEARIZABLE
        with suppress(NotFoundError):
            join = await client.joining.get(
                self._classroom_id,
                known_version=known,
                wait=LONG_WAIT_S if self._students.join.roster_ms else ROSTER_INTERVAL_S,
                consistency=consistency,
            )
            consistency = LOCAL if join.version == known else LINEARIZABLE
            found = await client.classrooms.get(self._classroom_id, consistency=consistency)
            await self._take_students(Students(found.classroom, join))
            return
        join = await client.joining.get(known_version=known, wait=ROSTER_INTERVAL_S)
        await self._take_students(Students(None, join))

    async def _take_students(self, students: Students) -> None:
        self._students = students
        await self._show_newest()
        self._members = {each.student_id: each for each in students.join.members}
        self._follow_presence(self._members)

    async def _show_newest(self) -> None:
        async with self._showing:
            await self._show_students(self._students)
            self._show_leads()  # time alone may end one

    def _led_sets(self) -> dict[str, answer_pb2.QuestionSet]:
        return led_sets(self._sets, self._students.join, self._clock.now_ms())


class SetFeed(SetWatch):
    """`sets` has all of the class; `questions` and `answers` are those of the watched ones.

    `results` has what the deleted answers to one watched set have left.
    """

    sections = frozendict(
        classroom=Shape.ONE,
        names=Shape.BY_KEY,
        join=Shape.ONE,
        presence=Shape.BY_KEY,
        sets=Shape.LIST,
        questions=Shape.LIST,
        answers=Shape.LIST,
        results=Shape.LIST,
    )

    def __init__(
        self, client: Client, classroom_id: str, set_id: str, clock: LogClock, names: Names
    ) -> None:
        super().__init__(client, classroom_id, set_id, clock)
        self._names = names
        self._questions: dict[str, answer_pb2.Question] = {}

    async def _show_students(self, students: Students) -> None:
        roster, join = students
        ids = roster or classroom_pb2.Classroom()
        names = await self._names.of(ids.teacher_ids, ids.student_ids, typed_names(join))
        self.replace("names", names)
        self.replace("classroom", {"": plain(roster)} if roster else {})
        self.put("join", {"": plain(join)})

    def _show_presence(self, students: Mapping[str, Presence], *, are_all: bool) -> None:
        records = {key: each._asdict() for key, each in students.items()}
        (self.replace if are_all else self.put)("presence", records)

    def _show_sets(self, update: Changes) -> None:
        update.apply("questions", self._questions)
        show_changes(self, update, "sets", "questions", "results")
        if update.changed("sets"):
            self._show_leads()
        answers = {
            key: self._shown(each) for key, each in sorted(update.changed("answers").items())
        }
        (self.replace if update.is_whole else self.put)("answers", answers)
        self.remove("answers", *update.removed("answers"))

    def _show_leads(self) -> None:
        self.put("sets", {key: plain(each) for key, each in self._led_sets().items()})

    def _shown(self, answer: answer_pb2.Answer) -> dict[str, Any]:
        """A wrong number gets its `value`, by which the grid groups it as the projector does."""
        shown, question = plain(answer), self._questions.get(answer.question_id)
        if question is None or answer.mark.verdict != answer_pb2.VERDICT_WRONG:
            return shown
        value = value_of(answer.text, question)
        return shown | {"value": value} if value else shown


def value_of(text: str, question: answer_pb2.Question) -> str:
    """Returns one text for all ways to write a number; nothing if it is no number."""
    if question.kind != answer_pb2.QUESTION_KIND_NUMBER:
        return ""
    try:
        return str(read_number(text, unit=question.number.unit, was_accepted=True).value)
    except InvalidArgumentError:
        return ""  # the unit may have changed since


def subject_of(request: Request) -> tuple[str, str]:
    """Returns the class and the set that a request names."""
    return request.text("classroom_id", required=True), request.text("set_id", required=True)


def _state(request: Request) -> answer_pb2.SetState.ValueType:
    try:
        return answer_pb2.SetState.Value(request.text("state") or "SET_STATE_DRAFT")
    except ValueError:
        known = ", ".join(answer_pb2.SetState.keys()[1:])
        raise InvalidArgumentError(f"state must be one of {known}") from None


async def put_set(client: Client, visitor: Visitor, request: Request) -> dict[str, Any]:
    """Creates or replaces a set."""
    stored = await client.sets.put(
        request.text("classroom_id", required=True),
        request.text("title", longest=MAX_TEXT),
        request.records("questions", answer_pb2.Question),
        state=_state(request),
        decimal_comma=request.flag("decimal_comma"),
        set_id=request.text("set_id"),
        version=request.whole("version"),
        request_id=request.text("request_id"),
    )
    return {"set": plain(stored)}


async def set_state(client: Client, visitor: Visitor, request: Request) -> dict[str, Any]:
    """Opens or closes a set."""
    return {"set": plain(await client.sets.set_state(*subject_of(request), _state(request)))}


async def lead_set(client: Client, visitor: Visitor, request: Request) -> dict[str, Any]:
    """Pauses a set, keeps devices at a question, or ends its tries. What is not named stays."""
    pace = "paced_question_id"
    led = await client.sets.lead(
        *subject_of(request),
        paused=request.flag("paused") if "paused" in request else None,
        paced_question_id=request.text(pace) if pace in request else None,
        reveal=request.text("reveal_question_id"),
        unreveal=request.text("unreveal_question_id"),
        request_id=request.text("request_id"),
    )
    return {"set": plain(led)}


async def assign_set(client: Client, visitor: Visitor, request: Request) -> dict[str, Any]:
    """Gives homework, opens a set for one student, or shows right answers. The rest stays."""
    shows = "shows_right_answers"
    assigned = await client.sets.assign(
        *subject_of(request),
        due_ms=request.time_ms("due_ms") if "due_ms" in request else None,
        shows_right_answers=request.flag(shows) if shows in request else None,
        reopen_for=request.text("reopen_student_id"),
        close_for=request.text("close_student_id"),
        request_id=request.text("request_id"),
    )
    return {"set": plain(assigned)}


async def copy_set(client: Client, visitor: Visitor, request: Request) -> dict[str, Any]:
    """Makes a draft of a set in a class."""
    target, request_id = request.text("to_classroom_id", required=True), request.text("request_id")
    copy = await client.sets.copy(*subject_of(request), target, request_id=request_id)
    return {"set": plain(copy)}


async def delete_set(client: Client, visitor: Visitor, request: Request) -> dict[str, Any]:
    """Deletes a set with its answers."""
    removed = await client.sets.delete(*subject_of(request), request_id=request.text("request_id"))
    return {"removed_answers": removed}


async def remove_answers(client: Client, visitor: Visitor, request: Request) -> dict[str, Any]:
    """Lets a student start a set again."""
    removed = await client.sets.remove_answers(
        *subject_of(request),
        request.text("student_id", required=True),
        request_id=request.text("request_id"),
    )
    return {"removed_answers": removed}


async def open_join(client: Client, visitor: Visitor, request: Request) -> dict[str, Any]:
    """Draws a code."""
    classroom_id = request.text("classroom_id", required=True)
    return {"code": plain(await client.joining.open(classroom_id, week=request.flag("week")))}


async def close_join(client: Client, visitor: Visitor, request: Request) -> dict[str, Any]:
    """Ends the code."""
    await client.joining.close(
        request.text("classroom_id", required=True), request_id=request.text("request_id")
    )
    return {}


async def confirm_names(client: Client, visitor: Visitor, request: Request) -> dict[str, Any]:
    """Lets the devices that hold these names see the earlier answers."""
    confirmed = await client.joining.confirm(
        request.text("classroom_id", required=True),
        request.records("members", join_pb2.Member),
        request_id=request.text("request_id"),
    )
    return {"confirmed": confirmed}


async def free_names(client: Client, visitor: Visitor, request: Request) -> dict[str, Any]:
    """Signs devices out, and forgets them."""
    freed = await client.joining.free(
        request.text("classroom_id", required=True),
        request.texts("student_ids"),
        everybody=request.flag("everybody"),
        request_id=request.text("request_id"),
    )
    return {"freed": freed}
