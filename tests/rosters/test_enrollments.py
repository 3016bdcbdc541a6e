"""A member stays while any enrollment lasts, and nobody returns who may have left."""

import random
from contextlib import AsyncExitStack
from pathlib import Path
from tempfile import mkdtemp

import pytest
from gaia.classroom.v1.classroom_pb2 import ClassroomImport

from gaia_grpc.client import Client
from gaia_grpc.errors import InvalidArgumentError
from gaia_grpc.rosters.plan import Policy
from gaia_grpc.rosters.reader import read_export
from gaia_grpc.rosters.writer import preview, run_import
from tests.rosters.test_changes import BEFORE, TODAY_MS, cluster, rooms
from tests.support.quick_run import few

HEADS = {
    "manifest": "propertyName,value",
    "classes": "sourcedId,title,status",
    "enrollments": "sourcedId,classSourcedId,userSourcedId,role,status,beginDate",
    "users": "sourcedId,status,enabledUser",
    "orgs": "sourcedId",
}
CLASSES = "5b,A 6a,A"
ENROLLED = (
    "e1,5b,kim,teacher e2,5b,ana,student e3,5b,ana,student e4,5b,ben,student "
    "e5,6a,lee,teacher e6,6a,ben,student e7,6a,cem,student"
)
DELTA = "file.enrollments,delta"


@pytest.fixture
def imports(tmp_path):
    """Returns a function that imports files; spaces separate the rows of each."""

    async def run(client, policy=None, school="", how=run_import, **rows):
        folder = Path(mkdtemp(dir=tmp_path))
        for name, text in rows.items():
            (folder / f"{name}.csv").write_text("\n".join([HEADS[name], *text.split(), ""]))
        return await how(client, school, read_export(folder, TODAY_MS), policy or Policy())

    return run


async def test_a_student_stays_until_her_last_enrollment_ends(imports):
    async with cluster() as client:
        before = [each async for each in client.classrooms.list()]
        plan = await imports(client, classes=CLASSES, enrollments=ENROLLED)
        assert (plan.changes, plan.unchanged) == ([], 2)
        assert [each async for each in client.classrooms.list()] == before
        for notes in ([], ["1 (ana in 5b)"]):
            plan = await imports(client, manifest=DELTA, enrollments="e2,5b,ana,student,inactive")
            assert [each.partition(": ")[2] for each in plan.notes] == notes
            assert (plan.changes, await rooms(client)) == ([], BEFORE)
        await imports(client, manifest=DELTA, enrollments="e3,5b,ana,student,inactive")
        assert (await rooms(client))["5b"] == "kim | ben"


@pytest.mark.parametrize(
    ("known", "row"),
    [("", "e2"), (ENROLLED, ""), (ENROLLED.replace("e2", "e1").replace("e3", "e1"), "e9")],
    ids=["made by hand", "row without an id", "one id for several members"],
)
async def test_without_ids_to_compare_a_row_takes_its_member_out(imports, known, row):
    async with cluster() as client:
        if known:
            await imports(client, classes=CLASSES, enrollments=known)
        ended = f"{row},5b,ana,student,tobedeleted"
        assert (await imports(client, manifest=DELTA, enrollments=ended)).notes == []
        assert await rooms(client) == BEFORE | {"5b": "kim | ben"}


async def test_a_row_of_a_delta_replaces_only_the_enrollment_with_its_id(imports):
    async with cluster() as client:
        await imports(client, classes=CLASSES, enrollments=ENROLLED.replace("e4", ""))
        for row, changed in [
            ("e2,5b,ana,student,inactive", {}),
            ("e7,5b,cem,student", {"5b": "kim | ana ben cem", "6a": "lee | ben"}),
            ("e8,5b,ana,teacher", {"5b": "ana kim | ana ben cem", "6a": "lee | ben"}),
        ]:
            assert (await imports(client, manifest=DELTA, enrollments=row)).notes == []
            assert await rooms(client) == BEFORE | changed


async def test_a_full_export_changes_no_class_of_another_with_the_same_enrollment_ids(imports):
    async with cluster() as client:
        await imports(client, classes=CLASSES, enrollments=ENROLLED)
        await imports(client, classes="7c,A", enrollments="e7,7c,cem,student")
        assert await rooms(client) == BEFORE | {"7c": "| cem"}


async def test_only_its_own_row_brings_a_deleted_class_back(imports):
    manifest, row = f"{DELTA} file.classes,delta", "e1,5b,kim,teacher"
    async with cluster() as client:
        await imports(client, manifest=manifest, classes="5b,A,tobedeleted", enrollments="")
        for _ in range(2):
            plan = await imports(client, manifest=DELTA, enrollments=row)
            assert "only enrollments name" in plan.notes[0]
            assert (await rooms(client))["5b"] == "|"
        await imports(client, manifest=manifest, classes="5b,A,active", enrollments="")
        await imports(client, manifest=DELTA, enrollments=row)
        assert (await rooms(client))["5b"] == "kim |"


async def test_enrollments_alone_give_no_classroom_to_a_school(imports):
    async with cluster() as client:
        await client.schools.put("oak")
        async with Client.connect(client.addresses, school="oak") as oak:
            await imports(oak, school="oak", classes=CLASSES, enrollments=ENROLLED)
        assert [each.school_id async for each in client.classrooms.list()] == ["", ""]


async def test_too_many_enrollments_of_one_member_are_refused(imports):
    async with cluster() as client:
        for count in (32, 33):
            rows = " ".join(f"e{at},5b,ana,student" for at in range(count))
            plan = await imports(client, classes="5b,A", enrollments=rows)
            assert ["33 enrollments" in each for each in plan.problems] == [True] * (count - 32)
        for entries in ([bytes(8 * 33)], [bytes(7)], [bytes(8)] * 2):
            given = {"student_ids": ["ana"], "enrollments": {"students": entries}}
            with pytest.raises(InvalidArgumentError, match=r"enrollments\.students"):
                await client.classrooms.import_all([ClassroomImport(classroom_id="5b", **given)])


@pytest.mark.parametrize("seed", few(range(12), 2))
async def test_after_any_history_the_members_are_those_with_an_enrollment(imports, seed):
    chance = random.Random(seed)
    choices = (["5b", "6a"], ["ana", "ben", "kim"], ["student", "student", "teacher"])
    states = ["active,"] * 4 + ["tobedeleted,", "active,2030-01-01"]
    school, prefix = ("oak", "oak:") if seed % 2 else ("", "")
    policy = Policy(prefix_ids=bool(school))
    model = {"first": ["5b", "lee", "teacher", "active,"]}
    async with cluster() as cell, AsyncExitStack() as stack:
        await cell.schools.put("oak")
        connecting = Client.connect(cell.addresses, school=school or None)
        client = await stack.enter_async_context(connecting)
        for step in range(30):
            changed = chance.sample([f"e{at}" for at in range(10)], chance.randint(1, 4))
            for key in changed:
                row = model.setdefault(key, [*map(chance.choice, choices), ""])
                place = chance.randrange(6)
                if place < 3:
                    row[place] = chance.choice(choices[place])
                row[3] = chance.choice(states)
            is_bulk = not step or chance.random() < 0.15
            files = {"classes": CLASSES} if is_bulk else {"manifest": DELTA}
            named = model if is_bulk else changed
            files["enrollments"] = " ".join(",".join([key, *model[key]]) for key in named)
            assert (await imports(client, policy, school, **files)).problems == []
            found = {
                (room.classroom_id, each, role)
                async for room in client.classrooms.list()
                for role in ("teacher", "student")
                for each in getattr(room, f"{role}_ids")
                if room.classroom_id.startswith(prefix)
            }
            active = [row for row in model.values() if row[3] == "active,"]
            assert found == {(prefix + row[0], prefix + row[1], row[2]) for row in active}
            assert (await imports(client, policy, school, preview, **files)).writes == []


async def disable_kim_and_delete_ana(imports, client):
    users = "kim,,false ana,tobedeleted lee ben cem"
    plan = await imports(client, classes=CLASSES, enrollments=ENROLLED, users=users)
    assert plan.warnings == []
    assert await rooms(client) == BEFORE | {"5b": "| ben"}


@pytest.mark.parametrize(
    ("members", "people", "room"),
    [
        ("bulk", {"users": "eva"}, "lee | ben eva"),
        ("bulk", {"users": "eva kim"}, "kim lee | ben eva"),
        ("bulk", {}, "lee | ben"),
        ("delta", {"users": "eva"}, "lee | ana ben eva"),
        ("delta", {}, "lee | ana ben eva"),
    ],
)
async def test_nobody_returns_without_a_row_of_people(imports, members, people, room):
    mode = "delta" if people else "absent"
    files = {
        "manifest": f"file.classes,bulk file.enrollments,{members} file.users,{mode}",
        "classes": CLASSES,
        "enrollments": f"{ENROLLED} e8,5b,lee,teacher e9,5b,eva,student",
        **people,
    }
    async with cluster() as client:
        await disable_kim_and_delete_ana(imports, client)
        for _ in range(2):
            [warning] = (await imports(client, **files)).warnings
            assert ("teacher kim" in warning) is ("kim" not in room)
            assert await rooms(client) == BEFORE | {"5b": room}
        await imports(client, Policy(force=True), **files)
        assert (await rooms(client))["5b"] == "kim lee | ana ben eva"


@pytest.mark.parametrize("room", ["5b", "7c"])
async def test_a_file_of_people_that_vanishes_stops_the_import(imports, room):
    files = {"classes": f"{room},A", "enrollments": f"e1,{room},kim,teacher"}
    async with cluster() as client:
        await disable_kim_and_delete_ana(imports, client)
        [problem] = (await imports(client, **files)).problems
        assert "users.csv is missing" in problem
        assert await rooms(client) == BEFORE | {"5b": "| ben"}
        [problem] = (await imports(client, orgs="oak", **files)).problems
        assert "has no file users.csv" in problem
        forced = await imports(client, Policy(force=True), **files)
        assert "users.csv is missing" in forced.notes[-1]
        files["enrollments"] += f" e2,{room},pat,teacher"
        assert (await imports(client, **files)).problems == []
        assert (await rooms(client))[room] == "kim pat |"


async def test_neither_a_forced_delta_nor_a_class_made_by_hand_hides_a_lost_file(imports):
    async with cluster() as client:
        await disable_kim_and_delete_ana(imports, client)
        for policy in (Policy(), Policy(force=True)):
            plan = await imports(client, policy, manifest=DELTA, enrollments="e9,5b,eva,student")
            assert plan.problems == []
        await client.classrooms.put("7c")
        plan = await imports(client, classes="5b,A 7c,A", enrollments="e1,5b,kim,teacher")
        assert "users.csv is missing" in plan.problems[0]


async def test_after_a_forced_export_without_people_later_ones_need_none(imports):
    files = {"manifest": "file.users,absent", "classes": CLASSES}
    async with cluster() as client:
        await disable_kim_and_delete_ana(imports, client)
        await imports(client, Policy(force=True), enrollments=ENROLLED, **files)
        await imports(client, enrollments=f"{ENROLLED} e8,5b,pat,teacher", **files)
        assert (await rooms(client))["5b"] == "kim pat | ana ben"


async def test_a_delta_of_people_makes_no_other_export_need_their_file(imports):
    async with cluster() as client:
        await imports(client, manifest="file.users,delta", users="ben,tobedeleted")
        assert (await imports(client, classes=CLASSES, enrollments=ENROLLED)).problems == []


async def test_a_class_that_a_teacher_has_made_does_not_vouch_for_her(imports):
    files = {"manifest": f"{DELTA} file.users,delta", "users": "eva"}
    async with cluster() as client:
        await client.classrooms.put("own:1", teacher_ids=["pat"])
        [warning] = (await imports(client, enrollments="e8,5b,pat,teacher", **files)).warnings
        assert "teacher pat" in warning
        assert (await rooms(client))["5b"] == BEFORE["5b"]


async def test_a_teacher_and_a_student_with_one_id_are_vouched_for_apart(imports):
    rows = f"{ENROLLED} e8,7c,kim,student e9,7c,ana,teacher"
    files = {"manifest": "file.enrollments,bulk file.users,delta", "users": "eva"}
    async with cluster() as client:
        await imports(client, classes=f"{CLASSES} 7c,A", enrollments=rows, **files)
        assert await rooms(client) == BEFORE | {"7c": "|"}
