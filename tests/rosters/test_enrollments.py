"""A delta replaces the rows with its ids, and nobody returns who has left."""

import random
from contextlib import AsyncExitStack
from pathlib import Path
from tempfile import mkdtemp

import pytest
from gaia.classroom.v1.classroom_pb2 import ClassroomImport

from gaia_grpc.client import Client
from gaia_grpc.rosters.plan import Policy
from gaia_grpc.rosters.reader import read_export
from gaia_grpc.rosters.writer import preview, read_kept, run_import
from tests.rosters.test_changes import BEFORE, TODAY_MS, cluster, rooms
from tests.support.quick_run import few

HEADS = {
    "manifest": "propertyName,value",
    "classes": "sourcedId,title,status",
    "enrollments": "sourcedId,classSourcedId,userSourcedId,role,status,beginDate,endDate",
    "users": "sourcedId,status,enabledUser",
    "orgs": "sourcedId",
}
CLASSES = "5b,A 6a,A"
ENROLLED = (
    "e1,5b,kim,teacher e2,5b,ana,student e3,5b,ana,student e4,5b,ben,student "
    "e5,6a,lee,teacher e6,6a,ben,student e7,6a,cem,student"
)
PEOPLE = "kim lee ana ben cem"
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
        for status in ("tobedeleted", "tobedeleted", "inactive"):
            plan = await imports(client, manifest=DELTA, enrollments=f"e2,5b,ana,student,{status}")
            assert (plan.problems, plan.changes, await rooms(client)) == ([], [], BEFORE)
        await imports(client, manifest=DELTA, enrollments="e3,5b,ana,student,inactive")
        assert (await rooms(client))["5b"] == "kim | ben"


@pytest.mark.parametrize(
    ("known", "row"),
    [
        (ENROLLED, ",5b,ana,student"),
        (ENROLLED.replace("e2", "").replace("e3", ""), "e9,5b,ana,student"),
        (ENROLLED.replace("e2", "e1").replace("e3", "e1"), "e1,5b,ana,student"),
        (ENROLLED.replace("e3,5b,ana,student", ""), "e2,,,"),
    ],
    ids=["row without an id", "known without ids", "one id for several members", "only an id"],
)
async def test_a_deleted_row_finds_its_enrollments_by_id_or_by_member(imports, known, row):
    async with cluster() as client:
        await imports(client, classes=CLASSES, enrollments=known)
        plan = await imports(client, manifest=DELTA, enrollments=f"{row},tobedeleted")
        assert (plan.problems, await rooms(client)) == ([], BEFORE | {"5b": "kim | ben"})


@pytest.mark.parametrize(
    ("row", "cause", "forced"),
    [
        ("1,5b,kim,teacher,tobedeleted", "under another id", "| ana ben"),
        ("1,5b,kim,teacher,,,2026-01-31", "under another id", "| ana ben"),
        ("e1,5b,lee,teacher", "another person's", "lee | ana ben"),
        ("e1,6a,ana,student,tobedeleted", "another person's", "| ana ben"),
    ],
)
async def test_a_delta_whose_ids_contradict_the_kept_ones_is_refused(imports, row, cause, forced):
    async with cluster() as client:
        await imports(client, classes=CLASSES, enrollments=ENROLLED)
        [problem] = (await imports(client, manifest=DELTA, enrollments=row)).problems
        assert (cause in problem, "(line 2)" in problem) == (True, True)
        assert await rooms(client) == BEFORE
        await imports(client, Policy(force=True), manifest=DELTA, enrollments=row)
        assert (await rooms(client))["5b"] == forced


@pytest.mark.parametrize(
    ("first", "delta", "file"),
    [
        ({}, {"manifest": DELTA, "enrollments": "e9,5b,eva,student"}, "enrollments.csv"),
        (
            {"classes": CLASSES, "enrollments": ENROLLED},
            {"manifest": "file.users,delta", "users": "kim,,false"},
            "users.csv",
        ),
    ],
)
async def test_a_delta_needs_a_full_export_before_it(imports, first, delta, file):
    async with cluster() as client:
        if first:
            await imports(client, **first)
        [problem] = (await imports(client, Policy(force=True), **delta)).problems
        assert (file in problem, "import a full export first" in problem) == (True, True)
        assert await rooms(client) == BEFORE


async def test_a_delta_says_nothing_of_the_rows_that_it_leaves_alone(imports):
    rows = f"{ENROLLED} e8,5b,dan,aide e9,5b,eva,student,,2030-01-01 e10,7c,ana,student"
    async with cluster() as client:
        plan = await imports(client, classes=f"{CLASSES} 4b,A,inactive 8d,A", enrollments=rows)
        assert len(plan.notes) == 5
        plan = await imports(client, manifest="file.classes,absent file.enrollments,absent")
        assert (plan.notes, plan.problems, plan.changes, plan.unchanged) == ([], [], [], 3)


@pytest.mark.parametrize("users", [{"users": "kim,,false,too,many"}, {}], ids=["row", "file"])
async def test_a_lost_change_of_a_person_stops_the_import(imports, users):
    async with cluster() as client:
        await imports(client, classes=CLASSES, enrollments=ENROLLED, users=PEOPLE)
        [problem] = (await imports(client, manifest="file.users,delta", **users)).problems
        assert "users.csv" in problem


async def test_a_row_of_a_delta_replaces_only_the_enrollment_with_its_id(imports):
    async with cluster() as client:
        await imports(client, classes=CLASSES, enrollments=ENROLLED.replace("e4", ""))
        for row, changed in [
            ("e2,5b,ana,student,inactive", {}),
            ("e7,5b,cem,student", {"5b": "kim | ana ben cem", "6a": "lee | ben"}),
            ("e8,5b,ana,teacher", {"5b": "ana kim | ana ben cem", "6a": "lee | ben"}),
        ]:
            assert (await imports(client, manifest=DELTA, enrollments=row)).problems == []
            assert await rooms(client) == BEFORE | changed


async def test_a_second_export_needs_a_name_and_changes_no_class_of_the_first(imports):
    music = {"classes": "7c,A", "enrollments": "e7,7c,cem,student", "users": "cem kim,,false"}
    async with cluster() as client:
        await imports(client, classes=CLASSES, enrollments=ENROLLED)
        for policy in (Policy(), Policy(max_removed_percent=99.9)):
            [problem] = (await imports(client, policy, **music)).problems
            assert "--source" in problem
        await imports(client, Policy(delete_missing=True, source="music"), **music)
        await imports(client, Policy(delete_missing=True), classes=CLASSES, enrollments=ENROLLED)
        assert await rooms(client) == BEFORE | {"7c": "| cem"}
        [problem] = (await imports(client, Policy(source="typo"), **music)).problems
        assert "classes of the export music: 1 (7c)" in problem


async def test_who_leaves_a_second_export_has_left_only_if_the_main_one_lacks_her(imports):
    music = {"classes": "7c,A", "enrollments": "e7,7c,cem,student"}
    async with cluster() as client:
        await client.classrooms.put("club", teacher_ids=["kim", "max"], student_ids=["ana"])
        await imports(client, classes=CLASSES, enrollments=ENROLLED, users=PEOPLE)
        for users in ("cem kim max ana", "cem"):
            await imports(client, Policy(source="music"), users=users, **music)
        assert await rooms(client) == BEFORE | {"7c": "| cem", "club": "kim | ana"}


async def test_a_second_export_that_comes_first_after_the_upgrade_spares_other_classes(imports):
    music = {"classes": "7c,A", "enrollments": "e7,7c,cem,student", "users": "cem ben,inactive"}
    async with cluster() as client:
        old = ClassroomImport(classroom_id="4b", teacher_ids=["kim"], student_ids=["ben"])
        old.enrollments.with_people = True
        await client.classrooms.import_all([old])
        await imports(client, Policy(source="music"), **music)
        assert await rooms(client) == BEFORE | {"7c": "| cem", "4b": "kim | ben"}


async def test_a_second_export_deletes_no_past_class_of_the_main_one(imports):
    policy = Policy(delete_missing=True, source="music")
    async with cluster() as client:
        await imports(client, classes=CLASSES, enrollments=ENROLLED)
        await imports(client, classes="5b,A", enrollments="e1,5b,kim,teacher")
        for room in ("7c", "7d"):
            await imports(client, policy, classes=f"{room},A", enrollments=f"e,{room},cem,student")
        assert await rooms(client) == {"5b": "kim |", "6a": "|", "7d": "| cem"}


async def test_only_its_own_row_brings_a_deleted_class_back(imports):
    manifest, row = f"{DELTA} file.classes,delta", "e1,5b,kim,teacher"
    async with cluster() as client:
        await imports(client, classes=CLASSES, enrollments=ENROLLED)
        await imports(client, manifest=manifest, classes="5b,,tobedeleted", enrollments="")
        plan = await imports(client, manifest=DELTA, enrollments=row)
        assert "its class is left out" in plan.notes[0]
        assert (await rooms(client))["5b"] == "|"
        await imports(client, manifest=manifest, classes="5b,A,active", enrollments="")
        assert await rooms(client) == BEFORE


@pytest.mark.parametrize("rows", [ENROLLED, "e1,5b,kim,teacher"], ids=["named", "gone"])
async def test_a_class_that_the_export_drops_loses_its_members_and_keeps_its_data(imports, rows):
    async with cluster() as client:
        await imports(client, classes=CLASSES, enrollments=ENROLLED)
        plan = await imports(client, how=preview, classes="5b,A", enrollments=rows)
        assert ["only enrollments name" in at for at in plan.problems] == [True] * ("6a" in rows)
        await imports(client, Policy(force=True), classes="5b,A", enrollments=rows)
        assert (await rooms(client))["6a"] == "|"


async def test_imports_may_begin_and_cease_to_name_their_school(imports):
    async with cluster() as client:
        await imports(client, classes=CLASSES, enrollments=ENROLLED)
        await client.schools.put("oak")
        async with Client.connect(client.addresses, school="oak") as oak:
            await imports(oak, school="oak", classes="5b,A", enrollments="e1,5b,kim,teacher")
            assert (await rooms(client))["6a"] == "|"
            await imports(client, classes="5b,A", enrollments="e4,5b,ben,student")
            await imports(oak, school="oak", manifest=DELTA, enrollments="e2,5b,ana,student")
        assert (await rooms(client))["5b"] == "| ana ben"
        assert [each.school_id for each in await read_kept(client, "", "")] == ["oak"]


async def test_enrollments_alone_give_no_classroom_to_a_school(imports):
    async with cluster() as client:
        await client.schools.put("oak")
        async with Client.connect(client.addresses, school="oak") as oak:
            await imports(oak, school="oak", classes=CLASSES, enrollments=ENROLLED)
        assert [each.school_id async for each in client.classrooms.list()] == ["", ""]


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
                if place in (0, 2):  # with another person, its id would be a conflict
                    row[place] = chance.choice(choices[place])
                # An id that is new and deleted at once would be a conflict too.
                row[3] = chance.choice(states if row[3].startswith("active") else states[:1])
            is_bulk = not step or chance.random() < 0.15
            files = {"classes": CLASSES} if is_bulk else {"manifest": DELTA}
            named = model if is_bulk else changed
            files["enrollments"] = " ".join(",".join([key, *model[key]]) for key in named)
            problems = (await imports(client, policy, school, **files)).problems
            assert problems == []
            found = {
                (room.classroom_id, each, role)
                async for room in client.classrooms.list()
                for role in ("teacher", "student")
                for each in getattr(room, f"{role}_ids")
                if room.classroom_id.startswith(prefix)
            }
            active = [row for row in model.values() if row[3] == "active,"]
            assert found == {(prefix + row[0], prefix + row[1], row[2]) for row in active}
            again = await imports(client, policy, school, preview, **files)
            assert (again.changes, again.changes_rows, again.problems) == ([], False, [])


async def disable_kim_and_delete_ana(imports, client):
    users = "kim,,false ana,tobedeleted lee ben cem"
    plan = await imports(client, classes=CLASSES, enrollments=ENROLLED, users=users)
    assert plan.warnings == []
    assert await rooms(client) == BEFORE | {"5b": "| ben"}


@pytest.mark.parametrize("members", ["bulk", "delta"])
@pytest.mark.parametrize(
    ("people", "room"),
    [({"users": "eva"}, "lee | ben"), ({"users": "kim"}, "kim lee | ben"), ({}, "lee | ben")],
)
async def test_nobody_returns_without_a_row_of_people(imports, members, people, room):
    mode = "delta" if people else "absent"
    files = {
        "manifest": f"file.classes,bulk file.enrollments,{members} file.users,{mode}",
        "classes": CLASSES,
        "enrollments": f"{ENROLLED} e8,5b,lee,teacher",
        **people,
    }
    async with cluster() as client:
        await disable_kim_and_delete_ana(imports, client)
        for policy in (Policy(), Policy(force=True)):
            assert (await imports(client, policy, **files)).problems == []
            assert await rooms(client) == BEFORE | {"5b": room}


@pytest.mark.parametrize(
    "files",
    [
        {"manifest": "file.users,delta", "users": "lee,,false cem,tobedeleted"},
        {"classes": "5b,A", "enrollments": "e1,5b,kim,teacher", "users": "kim ana ben"},
    ],
    ids=["by a row", "by no row"],
)
async def test_who_has_left_the_school_leaves_the_classrooms_of_no_export_too(imports, files):
    async with cluster() as client:
        await imports(client, classes="5b,A", enrollments="e1,5b,kim,teacher", users=PEOPLE)
        await client.classrooms.put("own:1", teacher_ids=["lee", "pat"], student_ids=["own:2"])
        await imports(client, **files)
        assert await rooms(client) == {"5b": "kim |", "6a": "| ben", "own:1": "pat | own:2"}


@pytest.mark.parametrize("room", ["5b", "7c"])
async def test_a_file_of_people_that_vanishes_stops_the_import(imports, room):
    files = {"classes": f"{room},A", "enrollments": f"e1,{room},kim,teacher"}
    policy = Policy(max_removed_percent=100)
    async with cluster() as client:
        await disable_kim_and_delete_ana(imports, client)
        [problem] = (await imports(client, policy, **files)).problems
        assert "users.csv is missing" in problem
        assert await rooms(client) == BEFORE | {"5b": "| ben"}
        [problem] = (await imports(client, policy, orgs="oak", **files)).problems
        assert "has no file users.csv" in problem
        forced = await imports(client, Policy(force=True, max_removed_percent=100), **files)
        assert "users.csv is missing" in forced.notes[-1]
        files["enrollments"] += f" e2,{room},pat,teacher"
        assert (await imports(client, **files)).problems == []
        assert (await rooms(client))[room] == "kim pat |"


async def test_neither_a_forced_delta_nor_a_class_made_by_hand_hides_a_lost_file(imports):
    async with cluster() as client:
        await disable_kim_and_delete_ana(imports, client)
        for policy in (Policy(), Policy(force=True)):
            plan = await imports(client, policy, manifest=DELTA, enrollments="e9,5b,cem,student")
            assert plan.problems == []
        await client.classrooms.put("7c")
        plan = await imports(client, classes="5b,A 7c,A", enrollments="e1,5b,kim,teacher")
        assert "users.csv is missing" in plan.problems[0]


async def test_a_delta_that_enrolls_an_unknown_person_stops_the_import(imports):
    async with cluster() as client:
        await disable_kim_and_delete_ana(imports, client)
        [problem] = (
            await imports(client, manifest=DELTA, enrollments="e8,5b,pat,teacher")
        ).problems
        assert "users.csv lacks the person: pat" in problem
