"""Each field of an export or import changes its result, also together with the others."""

import base64
import csv
import io
from types import SimpleNamespace

import pytest

from gaia_grpc.client import Client
from gaia_grpc.web.actions import READINGS
from gaia_grpc.web.messages import Request
from gaia_grpc.web.signin.names import Names
from gaia_grpc.web.topics import imports
from gaia_grpc.web.topics.own_classes import ClassNames
from tests.support.fake_node import START_MS, FakeNode
from tests.support.served_peer import serve_peer
from tests.web.sets.ice import SETTINGS, make_room

DAY_MS = 86_400_000
ZONE = "Pacific/Auckland"
"""At `START_MS` it is 14 November in UTC, and the next day there."""


@pytest.fixture
async def school():
    """Ana and Ben have a lesson on each of two days. On the third day Ben works alone."""
    async with serve_peer(FakeNode(SETTINGS)) as peer, Client.connect(peer.address) as client:
        room = await make_room(client, "kim", ("Ana", "Ben", "Cem"))
        for number, text in ((1, "Water"), (3, "0.92")):
            for name in ("Ana", "Ben"):
                await room.hand_in(name, number, text)
            peer.node.advance(DAY_MS)
        await room.hand_in("Ben", 2, "It sinks")

        async def export(action, **fields):
            """Returns the rows, which must have the separator that the fields ask for."""
            request = Request({"classroom_id": room.classroom_id, "set_id": room.set_id, **fields})
            names = ClassNames(Names(), client, room.classroom_id)
            found = await READINGS[action](client, request, names)
            text = "".join(found["parts"]) if fields.get("in_parts") else found["csv"]
            separator = ";" if fields.get("decimal_comma") or fields.get("semicolons") else ","
            return list(csv.DictReader(io.StringIO(text[1:]), delimiter=separator))

        yield SimpleNamespace(ids=room.ids, export=export)


async def test_the_fields_of_export_lessons(school):
    ana, ben = school.ids["Ana"], school.ids["Ben"]

    async def rows(**fields):
        found = await school.export("export_lessons", **{"order": [ana, ben], **fields})
        return [f"{each['name']} {each['start_utc'][8:10]}" for each in found]

    noon_ms = START_MS + DAY_MS // 2
    assert await rows() == ["Ana 15", "Ben 15", "Ana 14", "Ben 14"]
    assert await rows(start_ms=noon_ms, order=[ben]) == ["Ben 15", "Ana 15"]
    assert await rows(end_ms=noon_ms, semicolons=True) == ["Ana 14", "Ben 14"]
    assert await rows(student_id=ben, decimal_comma=True) == ["Ben 15", "Ben 14"]
    lone = {"student_id": ben, "with_lone_work": True, "start_ms": noon_ms}
    assert await rows(**lone) == ["Ben 16", "Ben 15"]
    words = {"yes": "ja", "no": "nein"}
    found = await school.export(
        "export_lessons", **lone, with_title=True, time_zone=ZONE, words=words
    )
    assert [(each["lone_work"], each["class"], each["start_local"][:10]) for each in found] == [
        ("ja", "6a Science", "2023-11-17"),
        ("nein", "6a Science", "2023-11-16"),
    ]
    assert "class" not in (await school.export("export_lessons"))[0]


async def test_the_fields_of_export_set(school):
    for fields, cell in [
        ({}, "'0.92"),
        ({"decimal_comma": True}, "'0.92"),
        ({"numbers": True}, "0.92"),
        ({"numbers": True, "semicolons": True}, "0.92"),
        ({"numbers": True, "decimal_comma": True, "in_parts": True}, "0,92"),
    ]:
        found = await school.export("export_set", **fields)
        assert [each["answer"] for each in found if each["number"] == "3"] == [cell, cell, ""], (
            fields
        )
    for by_student, column in ((False, "try"), (True, "score")):
        fields = {"order": [school.ids["Ben"]], "words": {column: "own"}}
        found = await school.export("export_set", by_student=by_student, **fields)
        assert (found[0]["name"], found[0]["own"]) == ("Ben", "2" if by_student else "1")


async def test_the_fields_of_export_results(school):
    first, *_ = await school.export("export_results")
    assert (first["name"], "2023-11-14" in list(first)[-1]) == ("Ana", True)
    fields = {"order": [school.ids["Ben"]], "words": {"class": "Klasse"}, "time_zone": ZONE}
    first, *_ = await school.export("export_results", semicolons=True, in_parts=True, **fields)
    assert (first["name"], first["Klasse"]) == ("Ben", "6a Science")
    assert "2023-11-15" in list(first)[-1]


@pytest.fixture
def read(monkeypatch):
    monkeypatch.setattr(imports, "read_apart", lambda reader: reader())  # saves a process

    def read(action, name, text, **fields):
        data = base64.b64encode(text.encode()).decode()
        return READINGS[action](None, Request({"name": name, "data": data, **fields}), None)

    return read


@pytest.mark.parametrize(("decimal_comma", "right"), [(False, "0.5"), (True, "0,5")])
async def test_a_written_set_is_read_with_its_title_and_sign(read, decimal_comma, right):
    question = {"kind": "QUESTION_KIND_NUMBER", "text": "Half?", "references": ["0.5"]}
    request = Request({"title": "Ice", "questions": [question], "decimal_comma": decimal_comma})
    written = await READINGS["write_set"](None, request, None)
    found = await read("read_set", "other.csv", written["csv"])
    assert (found["title"], found["decimal_comma"]) == ("Ice", decimal_comma)
    assert found["questions"][0]["references"] == [right]


async def test_the_fields_of_read_set(read):
    gift = "".join(f"Is {number} odd? {{T}}\n\n" for number in range(51))
    words = {"true": "Wahr", "false": "Falsch"}
    for fields, count, choices in [
        ({}, 50, ["True", "False"]),
        ({"bank": True, "words": words}, 51, ["Wahr", "Falsch"]),
    ]:
        found = (await read("read_set", "a.gift", gift, **fields))["questions"]
        assert (len(found), sorted(found[0]["choices"])) == (count, sorted(choices))

    table = "1,cold,warm,Ice is?\n1,wet,dry,Water is?\n"
    columns = ["right", "choice", "choice", "question"]
    for fields, right in [
        ({"key": "from-1", "no_header": True}, ["cold", "wet"]),
        ({"key": "from-0", "no_header": True}, ["warm", "dry"]),
        ({"key": "from-0", "header": True}, ["dry"]),
    ]:
        found = await read("read_set", "a.csv", table, columns=columns, **fields)
        assert [each["references"][0] for each in found["questions"]] == right, fields


@pytest.mark.parametrize(
    ("table", "decimal_comma", "right"),
    [
        ("question;right\nA;3.142\nB;16,000", False, ["3.142"]),
        ("question\tright\nA\t3,142\nB\t16.000", True, ["3,142"]),
        ("question\tright\nA\t3.142\nB\t0.5", True, ["3.142", "0.5"]),
        ("question,kind,right,tolerance,unit,form\nA,number,3.142,,,", True, ["3.142"]),
        (
            "question\tkind\tright\ttolerance\tunit\tform\nA\tnumber\t3,142\nB\tnumber\t16.000",
            True,
            ["3,142"],
        ),
    ],
    ids=["point", "comma", "its numbers show another", "saved by GAIA", "saved, and then pasted"],
)
async def test_the_sign_of_the_set_counts_unless_the_table_shows_its_own(
    read, table, decimal_comma, right
):
    found = await read("read_set", "", table, decimal_comma=decimal_comma)
    assert [each["references"][0] for each in found["questions"]] == right


async def test_a_known_name_may_be_typed_in_other_ways_but_not_with_other_accents(read):
    others = ["José Berg", "Sam O'Brien", "Hà"]
    found = await read("read_names", "", "Jose\u0301  BERG\nSam O\u2019Brien\nHạ", others=others)
    assert (len(found["known"]), found["new"]) == (2, ["Hạ"])


async def test_the_fields_of_read_names(read):
    table = "Eleve;Patronyme\nAna;Berg\nBen;Ott\n"
    for fields, names in [
        ({"header": True, "columns": ["given", "family"]}, ["Ana", "Ben"]),
        ({"header": True, "columns": ["family", "given"]}, ["Berg", "Ott"]),
        ({"no_header": True, "columns": ["given", "family"]}, ["Eleve", "Ana", "Ben"]),
        (
            {"header": True, "columns": ["given", "family"], "others": ["Ben Kim"]},
            ["Ana", "Ben O."],
        ),
    ]:
        assert (await read("read_names", "a.csv", table, **fields))["short"] == names, fields
