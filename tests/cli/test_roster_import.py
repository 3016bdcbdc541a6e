"""`gaia classrooms import` shows what it would change, and repeats safely."""

import json
from pathlib import Path

import pytest

from tests.cli.conftest import Gaia

CLASSES = "sourcedId,title\nimport-5b,Maths 5b\nimport-6a,Reading 6a\n"
ENROLLMENTS = (
    "classSourcedId,userSourcedId,role\n"
    "import-5b,kim,teacher\nimport-5b,ana,student\nimport-5b,ben,student\n"
)


@pytest.fixture
def export(tmp_path: Path) -> Path:
    (tmp_path / "classes.csv").write_text(CLASSES)
    (tmp_path / "enrollments.csv").write_text(ENROLLMENTS)
    return tmp_path


def test_classes_are_imported_after_a_look(gaia: Gaia, export: Path) -> None:
    asked = ("classrooms", "import", str(export))
    code, shown, _ = gaia(*asked)
    assert code == 0
    assert "import-5b  Maths 5b    1 (+1 -0)  2 (+2 -0)" in shown
    assert shown.splitlines()[-1].startswith("2 new, 0 changed, 0 unchanged, ")
    assert shown.splitlines()[-1].endswith("; add --yes to make these changes")
    assert gaia("classrooms", "show", "import-5b")[0] == 1

    assert gaia(*asked, "--yes")[0] == 0
    assert "ana, ben" in gaia("classrooms", "show", "import-5b")[1]
    assert gaia(*asked, "--yes")[1].startswith("0 new, 0 changed, 2 unchanged, ")

    enrollments = ENROLLMENTS.replace("ben", "cleo")
    (export / "enrollments.csv").write_text(enrollments + "import-5b,dan,aide\n")
    code, shown, notes = gaia(*asked, "--yes", "--json")
    assert "neither student nor teacher: aide (line 5)" in notes
    report = json.loads(shown)
    assert (report["unchanged"], report["applied"]) == (1, True)
    assert report["changes"] == [
        {
            "classroomId": "import-5b", "name": "Maths 5b", "new": False,
            "teachersAdded": [], "teachersRemoved": [],
            "studentsAdded": ["cleo"], "studentsRemoved": ["ben"],
        }
    ]  # fmt: skip
    assert "ana, cleo" in gaia("classrooms", "show", "import-5b")[1]


def test_an_import_stops_for_a_problem_and_a_classroom_is_deleted(gaia: Gaia, tmp_path: Path):
    head = "classSourcedId,userSourcedId,role,beginDate\n"
    (tmp_path / "classes.csv").write_text("sourcedId,title\nimport-7c,Art\n")
    (tmp_path / "enrollments.csv").write_text(
        head + "import-7c,dan,aide,\nimport-7c,ana,student,2099-01-01\n"
    )
    asked = ("classrooms", "import", str(tmp_path), "--teacher-role", "aide", "--source", "art")
    assert "1 (+1 -0)  1 (+1 -0)" in gaia(*asked, "--date", "2099-01-01", "--yes")[1]
    code, shown, problems = gaia(*asked, "--max-removed", "49%", "--yes", "--json")
    assert (code, json.loads(shown)["applied"]) == (1, False)
    assert "1 of 2 members" in problems
    assert gaia(*asked, "--max-removed", "many")[0] == 2

    (tmp_path / "enrollments.csv").write_text(head)
    code, _, problems = gaia(*asked)
    assert (code, "has no enrollment" in problems) == (0, True)
    assert gaia(*asked, "--yes")[0] == 1
    assert "ana" in gaia("classrooms", "show", "import-7c")[1]
    assert gaia(*asked, "--yes", "--force")[0] == 0
    assert "ana" not in gaia("classrooms", "show", "import-7c")[1]
    gaia("classrooms", "put", "import-old")
    for words, is_deleted in ((asked, False), (asked[:-2], True)):  # only the main export may
        shown = json.loads(gaia(*words, "--delete-missing", "--json")[1])
        assert ("import-old" in shown["deleted"]) == is_deleted

    assert gaia("classrooms", "delete", "import-7c")[0] == 2
    assert gaia("classrooms", "delete", "import-7c", "--yes")[1].startswith("deleted import-7c: ")
    assert gaia("classrooms", "show", "import-7c")[0] == 1
