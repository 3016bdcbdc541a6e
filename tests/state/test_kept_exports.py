"""The rows of an export change as a whole with its rosters, and go with their student."""

import pytest
from gaia.classroom.v1.classroom_pb2 import KeptExport

from gaia_grpc.common.packed_rows import pack
from gaia_grpc.state.base.commands import KEPT_EXPORTS_LEVEL
from gaia_grpc.state.schools import exports
from tests.state.harness import Log
from tests.state.snapshot_checks import check_equal, restored, whole
from tests.state.test_classroom_imports import room


def kept_export(*students, **fields):
    made = KeptExport(files=[{"name": "users", "columns": ["key", "role"]}], **fields)
    key = made.school_id or "key"
    pack(made, {each: [(0, (f"{key}-of-{each}", "student"))] for each in students})
    return made


def importing(*given, rooms=()):
    return {"import_classrooms": {"classrooms": rooms, "exports": given}}


def kept(log, **fields):
    return list(log.ask(get_kept_exports=fields).get_kept_exports.exports)


def two_schools():
    log = Log()
    for school_id in ("elm", "oak"):
        log.do(put_school={"school_id": school_id})
        log.do(**importing(kept_export("17", "18", school_id=school_id)), school_id=school_id)
    return log


@pytest.mark.parametrize("meanwhile", ["import", "deletion"])
def test_an_import_on_outdated_rows_changes_nothing(meanwhile):
    log = Log()
    log.do(**importing(kept_export("ana", "ben")))
    [read] = kept(log)
    if meanwhile == "import":
        log.do(**importing(kept_export("ben", version=read.version)))
    else:
        log.do(delete_student_data={"student_id": "ana"})
    before = kept(log)
    assert log.refuse(**importing(read, rooms=[room("a", "ana")])).reason == "CLASSROOM_CHANGED"
    assert kept(log) == before
    assert not log.ask(list_classrooms={}).list_classrooms.classrooms
    assert b"ana" not in whole(log.machine)


def test_a_refused_classroom_leaves_the_rows_as_they_were():
    log = Log()
    log.refuse(
        **importing(kept_export("ana"), rooms=[room("a", expected_update_time={"seconds": 1})])
    )
    assert kept(log) == []


def test_a_school_reaches_only_its_own_rows():
    log = two_schools()
    elm, oak = kept(log, school_id="elm")
    assert (len(elm.rows), len(oak.rows)) == (2, 0)
    seen = log.ask(get_kept_exports={"school_id": "elm"}, school_id="oak").get_kept_exports.exports
    assert list(seen) == [oak]
    assert log.refuse(**importing(elm), school_id="oak").message.endswith("another school")
    assert log.refuse(delete_student_data={"student_id": "17"}).reason == "IDS_SHARED"
    log.do(delete_student_data={"student_id": "17"}, school_id="oak")
    stored = whole(log.machine)
    assert (b"oak-of-17" in stored, b"oak-of-18" in stored) == (False, True)
    [row] = log.ask(export_student_data={"student_id": "17"}).export_student_data.data.imported_rows
    assert (row.school_id, row.cells) == ("elm", ["key: elm-of-17", "role: student"])


def test_all_exports_together_are_bounded_and_an_empty_one_makes_room(monkeypatch):
    monkeypatch.setattr(exports, "MAX_KEPT_BYTES", 2 * exports.RECORD_BYTES + 500)
    log = two_schools()
    assert log.refuse(**importing(kept_export("ana"))).reason == "TOO_MANY_ROWS"
    log.do(
        **importing(KeptExport(school_id="elm", version=kept(log)[0].version), kept_export("ana"))
    )
    assert [each.school_id for each in kept(log)] == ["", "oak"]


def test_a_snapshot_has_large_exports_whole():
    log = two_schools()
    log.do(**importing(kept_export(*(f"s{at}" for at in range(1_200)), classroom_ids=["5b"])))
    before, twin = kept(log), restored(whole(log.machine))
    check_equal(log.machine, twin)
    log.machine = twin
    assert (kept(log), len(before[0].rows)) == (before, 1_200)


def test_below_their_level_they_change_nothing():
    log = Log(level=KEPT_EXPORTS_LEVEL - 1)
    log.do(**importing(kept_export("ana", version=7), rooms=[room("a")]))
    assert kept(log) == []
