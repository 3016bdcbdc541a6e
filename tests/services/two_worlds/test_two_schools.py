"""For each RPC: a call that names the school oak neither shows nor changes a record of elm.

The caller is an operator, so only the school holds it back. Each id and text of elm has `elm` in
it, except those of a teacher and a student whom both schools have. The RPCs come from their
declarations, so a new one is covered at once.
"""

import random
import re
from collections import Counter
from dataclasses import replace

import pytest
from google.protobuf.message import Message

from gaia_grpc.services.access.caller import OF_THE_CELL
from gaia_grpc.services.registry import METHODS
from gaia_grpc.state.base.declarations import COMMANDS, Scope
from tests.services.test_calls_without_grpc import Headers
from tests.services.two_worlds.requests import Requests
from tests.services.two_worlds.test_two_worlds import answers
from tests.services.two_worlds.worlds import PATHS, STRUGGLE, World
from tests.support.secure_peer import appoint

OF_THE_QUEUE = ("/gaia.task.", "/gaia.session.", "/gaia.lock.", "/gaia.batch.")
SHARED = {path for path in METHODS if path.startswith(OF_THE_CELL + OF_THE_QUEUE)}
SHARED -= {PATHS[name] for name in ("PutBudget", "CorrectBudget", "DeleteBudget", "ListBudgets")}
SHARED |= {PATHS["GetGradingWork"], PATHS["ReportMarks"]}
"""Calls about the cell and its one queue, whose workers grade for all schools."""
READS = [path for path in METHODS if path not in SHARED and METHODS[path].reads]
WRITES = [path for path in METHODS if path not in SHARED and not METHODS[path].reads]
LAST = [
    PATHS[name]
    for name in (
        "LeaveName",
        "FreeNames",
        "EndLesson",
        "OpenJoin",
        "CloseJoin",
        "PutOwnClass",
        "DeleteOwnClass",
        "DeleteSet",
        "DeleteQuestion",
        "DeleteStudentData",
        "ChangeClassroom",
        "PutClassroom",
        "ImportClassrooms",
        "DeleteClassroom",
    )
]
"""They take away what the other calls need."""
OF_ELM = re.compile(r"elm[-_]\w+")


class Schools(World):
    async def build(self):
        await appoint(self.node)
        for school in ("elm", "oak"):
            await self.do("PutSchool", school_id=school)
            await self.do("PutBudget", budget={"account": school, "cap_micros": 5})
            room, own = f"{school}-5b", f"{school}-ana"
            members = {"teacher_ids": ["7", f"{school}-kim"], "student_ids": ["17", own]}
            await self.of(school, "PutClassroom", classroom_id=room, same_people=True, **members)
            await self.of(school, "PutOwnClass", name=f"{school}-choir", teacher_id="7")
            seats = [{"place": 0, "student_id": "17"}, {"place": 1, "student_id": own}]
            await self.do("PutSeats", classroom_id=room, seats=seats)
            export = {"school_id": school, "classroom_ids": [room], "files": [{"name": "users"}]}
            await self.of(school, "ImportClassrooms", exports=[export])
        for _ in range(2):  # the first lesson becomes history
            self.node.advance(660_000)
            for school in ("elm", "oak"):
                for student in ("17", f"{school}-ana"):
                    await self._study(school, student)
        for school in ("elm", "oak"):
            # All schools have the app of sets, and a shared id has only one window in it.
            await self.answer_set(f"{school}-5b", f"{school}-ana", f"{school}-quiz")
            for student in ("17", f"{school}-ana"):
                await self.join(f"{school}-5b", student, f"{school}-name")

    async def of(self, school, call, **fields):
        request = METHODS[PATHS[call]].request(**fields).SerializeToString()
        return await self.services.call(PATHS[call])(request, Headers("pat", school))

    async def _study(self, school, student):
        room, app = f"{school}-5b", f"{school}-math"
        await self._measure(room, student, app, [f"{school}_tap"])
        for app_name in (app, ""):  # without an app there are no figures, and no classroom
            await self.of(
                school, "RecordIntervention", teacher_id="7", student_id=student,
                app_name=app_name, kind="help", note=f"{school}-note",
            )  # fmt: skip
        self.node.advance(1_000)
        await self._measure(room, student, app, STRUGGLE)
        self._asked = sorted({*self._asked, room})
        about = {"classroom_id": room, "question_id": "why"}
        await self.do("PutQuestion", **about, text=f"{school}-why", references=[f"{school}-so"])
        handed = await self.do(
            "SubmitAnswer", **about, student_id=student, app_name=app, answer_key="why",
            text=f"{school}-text",
        )  # fmt: skip
        await self.do(
            "MarkAnswers", classroom_id=room, answer_ids=[handed.answer_id], verdict=2,
            hint=f"{school}-hint",
        )  # fmt: skip

    async def of_elm(self):
        """Returns the records of elm, and the exports of its students."""
        kept = [each for each in self.records() if getattr(each, "classroom_id", "") == "elm-5b"]
        kept += [each for each in self.records() if getattr(each, "school_id", "") == "elm"]
        kept += (await self.of("elm", "ListBudgets")).budgets
        for student in ("17", "elm-ana"):
            token = None
            while token != "":
                page = await self.of(
                    "elm", "ExportStudentData", student_id=student, page_token=token
                )
                token = page.next_page_token
                for field in ("id_is_shared", "remembered_events"):  # they are about the id
                    page.data.ClearField(field)
                kept.append(page.data)
        return kept


@pytest.fixture
async def world(tmp_path):
    world = Schools(tmp_path, None, False)
    await world.build()
    yield world
    await world.services.close(1.0)


async def call(world, school, path, request):
    """Returns whether a call succeeds, and the words of elm that only its answers have."""
    text = ""
    while True:
        found = await answers(world, path, request, Headers("pat", school))
        text += re.sub(r'account: "elm"', "elm-budget", str(found))
        if not (token := getattr(found[-1], "next_page_token", "")):
            told = set(OF_ELM.findall(text)) - set(OF_ELM.findall(str(request)))
            if path == PATHS["GetHold"] and isinstance(found[-1], Message):
                told = set(OF_ELM.findall(request.classroom_id))  # its answer has no words
            return isinstance(found[-1], Message), told
        request.page_token = token


def requests_of(world, seed):
    budgets = [METHODS[PATHS["DeleteBudget"]].request(account=each) for each in ("elm", "oak")]
    return Requests(random.Random(seed), [*world.records(), *budgets, *world.joined])


async def test_a_school_reads_nothing_of_another(world):
    requests = requests_of(world, 1)
    for path in READS:
        telling = 0
        for _ in range(300):
            request = requests.draw(METHODS[path])
            twin = METHODS[path].request.FromString(request.SerializeToString())
            if (await call(world, "", path, twin))[1]:
                assert not (await call(world, "oak", path, request))[1], f"{path}\n{request}"
                telling += 1
            if telling == 8:
                break
        assert telling, (
            f"{path} shows nothing of elm to anybody: add a record, or list it as shared"
        )


def joins(request):
    """Tells requests that make elm's child one of oak, or take a shared id's window there."""
    text = str(request)
    has_window = "elm-math" in text or ('"gaia"' in text and "elm-ana" in text)
    return 'student_ids: "elm-ana"' in text or (has_window and "oak-5b" in text)


async def write_as_oak(world):
    requests, before, done = requests_of(world, 1), await world.of_elm(), Counter()
    written = set()
    for path in sorted(WRITES, key=lambda path: LAST.index(path) if path in LAST else -1):
        for count in range(300):
            if count >= 25 and done[path]:
                break
            request = requests.draw(METHODS[path])
            if joins(request):
                continue
            succeeded, told = await call(world, "oak", path, request)
            assert told <= written, f"{path}\n{request}"
            written |= set(OF_ELM.findall(str(request))) if succeeded else set()
            done[path] += succeeded
        after = await world.of_elm()
        assert list(map(str, after)) == list(map(str, before)), f"{path} changed records of elm"
    return done


async def test_a_school_changes_nothing_of_another(world):
    done = await write_as_oak(world)
    assert not [path for path in WRITES if not done[path]], "no request succeeds"


@pytest.fixture
def careless_scope(monkeypatch):
    """It must come before `world`: a state machine reads the declarations when it is created."""
    careless = replace(COMMANDS["acknowledge_alert"], scope=Scope.SCHOOL)
    monkeypatch.setitem(COMMANDS, "acknowledge_alert", careless)


async def test_it_finds_a_write_that_leaves_its_school(careless_scope, world):
    with pytest.raises(AssertionError, match="AlertService"):
        await write_as_oak(world)
