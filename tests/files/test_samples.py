"""The sample files that the manual links are read as they are meant."""

from datetime import UTC, datetime
from pathlib import Path

import pytest

from gaia_grpc.files.class_lists import read_class_list
from gaia_grpc.files.questions.sets import read_set
from gaia_grpc.rosters.reader import read_export
from gaia_grpc.web.signin.names import read_people

SAMPLES = Path(__file__).parents[2] / "examples/files"
NAMES = ["Ana Berg", "José García", "Zoë O'Neill", "Bo Chen", "Ayşe Yılmaz"]  # noqa: RUF001


@pytest.mark.parametrize("name", ["class-list.txt", "class-list.csv"])
def test_the_class_lists(name):
    found = read_class_list(name, (SAMPLES / name).read_bytes())
    assert (found.names, found.left_out, found.question) == (NAMES, [], None)


@pytest.mark.parametrize("name", ["names.csv", "oneroster"])
def test_the_names(name):
    people = read_people(SAMPLES / name)
    assert [people.students[str(each)].full for each in range(1001, 1006)] == NAMES
    assert (people.by_email["kim@school.example"], people.notes) == ("kim", [])


def test_the_export():
    export = read_export(SAMPLES / "oneroster", int(datetime.now(UTC).timestamp()) * 1_000)
    assert {key: (at.teacher_ids, at.student_ids) for key, at in export.rosters.items()} == {
        "5b": ({"kim"}, {"1001", "1002", "1003"}),
        "6a": ({"kim"}, {"1004", "1005"}),
        "4b": (set(), set()),
    }
    assert export.defects == []


@pytest.mark.parametrize(
    ("name", "right"),
    [
        ("questions.csv", [["It is less dense than water."], ["water"], ["0.92"], []]),
        ("questions.gift", [["water"], ["True"], ["ice"], ["100"], []]),
        ("questions-aiken.txt", [["water"], ["It melts."]]),
    ],
)
def test_the_questions(name, right):
    found = read_set(name, (SAMPLES / name).read_bytes())
    assert [each.references for each in found.questions] == right
    assert (found.left_out, found.notes) == ([], [])
