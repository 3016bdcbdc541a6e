"""The rows that an import keeps are small and bounded, and are exported and deleted by student."""

import random
import re
import uuid

import pytest

from gaia_grpc.client import Client
from gaia_grpc.rosters import plan as planning
from gaia_grpc.rosters.plan import Policy, Target, make_plan
from gaia_grpc.rosters.reader import read_export
from gaia_grpc.rosters.writer import read_kept, run_import
from gaia_grpc.state.base.commands import KEPT_EXPORTS_LEVEL
from tests.rosters.test_changes import TODAY_MS, cluster, rooms
from tests.rosters.test_reader import write
from tests.support import fake_node
from tests.support.served_peer import serve_peer

FILES = {
    "classes.csv": "sourcedId,title\n5b,Maths\n6a,Art\n",
    "users.csv": "sourcedId,role,identifier,givenName,familyName,email\n"
    "p-ana,student,4711,Wilhelmina,Oak,w@oak.example\np-ben,student,4712,Ben,Oak,b@oak.example\n"
    "p-kim,teacher,4711,Kim,Oak,k@oak.example\np-mum,guardian,mum-7,Eve,Oak,e@oak.example\n",
    "enrollments.csv": "sourcedId,classSourcedId,userSourcedId,role,beginDate\n"
    "Wilhelmina-1,5b,p-ana,student,2090-01-31\ne2,5b,p-ben,student,\ne3,5b,p-kim,teacher,\n",
}
NOTHING_NEW = {"manifest.csv": "propertyName,value\nfile.classes,absent\nfile.enrollments,absent\n"
               "file.users,absent\n"}  # fmt: skip


def read(folder, files, now_ms=TODAY_MS, id_column="identifier"):
    return read_export(write(folder, files), now_ms, id_column=id_column)


async def stored(client, school_id=""):
    return b"".join(each.SerializeToString() for each in await read_kept(client, school_id, ""))


@pytest.mark.parametrize("prefix", ["", "oak:"])
async def test_a_student_is_exported_and_deleted_with_her_future_enrollments(tmp_path, prefix):
    async with cluster() as cell:
        await cell.schools.put("oak")
        async with Client.connect(cell.addresses, school="oak") as oak:
            await run_import(
                oak, "oak", read(tmp_path / "a", FILES), Policy(prefix_ids=bool(prefix))
            )
            kept = await stored(oak, "oak")
            assert [at for at in (b"p-ana", b"Wilhelmina", b"@", b"mum") if at in kept] == [
                b"p-ana"
            ]
            data = await oak.classrooms.export_student_data(f"{prefix}4711")
            found = {each.file: set(each.cells) for each in data.imported_rows}
            assert len(data.imported_rows) == 2
            assert found["users"] > {"key: p-ana", "id: 4711", "role: student"}
            assert found["enrollments"] > {"classroom: 5b", "begin: 2090-01-31"}

            await oak.classrooms.delete_student_data(f"{prefix}4711")
            kept = await stored(oak, "oak")
            assert (b"p-ana" in kept, b"2090" in kept) == (False, False)
            later = read(tmp_path / "b", NOTHING_NEW, 4_000_000_000_000)
            assert (await run_import(oak, "oak", later, Policy())).problems == []
        # The teacher has her number.
        assert (await rooms(cell))[f"{prefix}5b"] == f"{prefix}4711 | {prefix}4712"


async def test_the_rows_of_a_student_whom_users_csv_has_dropped_are_still_hers(tmp_path):
    """Only that file tells her id. Her enrollments stay, since they come as deltas."""
    without = {
        "manifest.csv": NOTHING_NEW["manifest.csv"].replace("users,absent", "users,bulk"),
        "users.csv": re.sub(".*p-ben.*\n", "", FILES["users.csv"]),
    }
    async with cluster() as client:
        for name, files in (("a", FILES), ("b", without), ("c", NOTHING_NEW), ("d", without)):
            plan = await run_import(client, "", read(tmp_path / name, files), Policy())
            assert plan.problems == []
        assert (await rooms(client))["5b"] == "4711 |"
        data = await client.classrooms.export_student_data("4712")
        assert "enrollments" in [each.file for each in data.imported_rows]
        await client.classrooms.delete_student_data("4712")
        assert b"p-ben" not in await stored(client)


@pytest.mark.parametrize("mode", ["delta", "absent"])
async def test_the_delta_in_which_a_deleted_student_leaves_brings_no_row_back(tmp_path, mode):
    leaves = {
        "manifest.csv": f"propertyName,value\nfile.enrollments,delta\nfile.users,{mode}\n",
        "enrollments.csv": "sourcedId,classSourcedId,userSourcedId,role,endDate\n"
        "e2,5b,p-ben,student,2026-01-31\n",
    }
    if mode == "delta":
        leaves["users.csv"] = "sourcedId,status,identifier\np-ben,tobedeleted,4712\n"
    async with cluster() as client:
        await run_import(client, "", read(tmp_path / "a", FILES), Policy())
        await client.classrooms.delete_student_data("4712")
        plan = await run_import(client, "", read(tmp_path / "b", leaves), Policy())
        assert (plan.problems, b"p-ben" in await stored(client)) == ([], False)


async def test_a_delta_with_other_ids_than_the_kept_ones_is_refused(tmp_path):
    async with cluster() as client:
        await run_import(client, "", read(tmp_path / "a", FILES), Policy())
        delta = read(tmp_path / "b", NOTHING_NEW, id_column="")
        [problem] = (await run_import(client, "", delta, Policy())).problems
        assert "the same --school, --source and --ids" in problem


async def test_a_date_keeps_the_meaning_that_its_own_file_gave_it(tmp_path):
    head = "classSourcedId,userSourcedId,role,beginDate\n"
    first = {"classes.csv": FILES["classes.csv"]}
    first["enrollments.csv"] = f"{head}5b,ana,student,4/1/2026\n5b,ben,student,1/13/2026\n"
    delta = {"manifest.csv": "propertyName,value\nfile.enrollments,delta\n"}
    delta["enrollments.csv"] = f"{head}5b,cem,student,13/1/2026\n"
    async with cluster() as client:
        for name, files in (("a", first), ("b", delta)):
            await run_import(client, "", read(tmp_path / name, files, id_column=""), Policy())
        assert (await rooms(client))["5b"] == "| ben cem"


async def test_until_all_peers_keep_rows_only_full_exports_are_imported(tmp_path, monkeypatch):
    delta = {"manifest.csv": "propertyName,value\nfile.enrollments,delta\n"}
    delta["enrollments.csv"] = FILES["enrollments.csv"]
    async with cluster() as client:
        await run_import(client, "", read(tmp_path / "a", FILES), Policy())
        expected = await rooms(client)
    monkeypatch.setattr(fake_node, "FEATURE_LEVEL", KEPT_EXPORTS_LEVEL - 1)
    async with serve_peer(fake_node.FakeNode()) as peer, Client.connect([peer.address]) as client:
        await run_import(client, "", read(tmp_path / "b", FILES), Policy())
        assert await rooms(client) == expected != {}
        plan = await run_import(client, "", read(tmp_path / "c", delta), Policy())
        assert "import a full export first" in str(plan.problems)


def large_export(students):
    """Each has 7 classes in each of two terms, and all ids are UUIDs."""
    chance = random.Random(1)

    def new_id():
        return str(uuid.UUID(int=chance.getrandbits(128)))

    users = {new_id(): "student" for _ in range(students)}
    groups = [[*users][at : at + 25] for at in range(0, students, 25)]
    users |= (teachers := {new_id(): "teacher" for _ in range(students // 15)})
    classes, rows = [], []
    for dates in ["2025-09-01,2026-02-01"] * 7 + ["2026-02-01,2026-07-31"] * 7:
        for group in groups:
            classes.append(f"{(room := new_id())},Mathematics {len(classes)}\n")
            for key in (chance.choice([*teachers]), *group):
                rows.append(f"{new_id()},{room},{key},{users[key]},{dates}\n")
    return {
        "classes.csv": "sourcedId,title\n" + "".join(classes),
        "users.csv": "sourcedId,role\n" + "".join(f"{at},{its}\n" for at, its in users.items()),
        "enrollments.csv": "sourcedId,classSourcedId,userSourcedId,role,beginDate,endDate\n"
        + "".join(rows),
    }


def test_the_rows_of_2000_students_have_less_than_a_megabyte_and_are_bounded(tmp_path, monkeypatch):
    export = read(tmp_path / "a", large_export(2_000), id_column="")
    target = Target({}, {"classroom.max_classrooms": "9999", "classroom.max_members": "99999"})
    plan = make_plan(export, target, Policy())
    assert plan.problems == []
    size = plan.exports[0].ByteSize()
    assert size < 1_000_000
    monkeypatch.setattr(planning, "MAX_EXPORT_BYTES", size - 1)
    [problem] = make_plan(export, target, Policy(force=True)).problems
    assert "export fewer past terms" in problem


async def test_a_teacher_leaves_although_a_student_has_her_number(tmp_path):
    without = {name: re.sub(".*p-kim.*\n", "", text) for name, text in FILES.items()}
    async with cluster() as client:
        await client.classrooms.put("club", teacher_ids=["4711", "4712"], student_ids=["4711"])
        for name, files in (("a", FILES), ("b", without)):
            await run_import(client, "", read(tmp_path / name, files), Policy())
        assert (await rooms(client))["club"] == "4712 | 4711"
