"""Tables are read whatever the form in which they were saved."""

from __future__ import annotations

from pathlib import Path

import pytest

from gaia_grpc.errors import InvalidArgumentError
from gaia_grpc.files.objects import read_objects
from gaia_grpc.files.sources import bytes_source, find_sources, one_source
from gaia_grpc.files.tables import Table
from gaia_grpc.files.text import read_source
from gaia_grpc.rosters.reader import read_export
from tests.support.saved_files import saved_forms, to_text, to_zip

CELLS = [
    ["student_id", "Given Name", "value"],
    ["pupil-17", "José", "1"],
    ["pupil-18", "Müller, Zoë", "0.5"],
    ["pupil-19", "", "2"],
]


def table_of(path: Path, content: bytes, required: tuple[str, ...] = ("student_id",)) -> Table:
    path.write_bytes(content)
    return Table(one_source(path), required)


@pytest.mark.slow
def test_every_saved_form_gives_the_same_rows(tmp_path: Path) -> None:
    header, *rows = CELLS
    expected = [dict(zip(header, row, strict=True)) for row in rows]
    forms = list(saved_forms(CELLS))
    assert len(forms) > 90
    for form, name, content in forms:
        path = tmp_path / name
        path.write_bytes(content)
        table = Table(one_source(path), header)
        assert [dict(row) for row in table] == expected, form
        assert [dict(row) for row in table] == expected, f"{form}, read again"
        assert not table.counts.skipped, form


def test_rows_know_their_line_and_missing_columns_are_empty(tmp_path: Path) -> None:
    path = tmp_path / "classes.csv"
    path.write_text("Export\n\nSourced ID,title\nc1,Maths\n\nc2\n")
    table = Table(one_source(path), ("sourcedId",), ("title", "grades"))
    assert table.columns == {"sourcedId", "title"}
    assert [(row.line, dict(row)) for row in table] == [
        (4, {"sourcedId": "c1", "title": "Maths", "grades": ""}),
        (6, {"sourcedId": "c2", "title": "", "grades": ""}),
    ]


def test_a_row_with_too_many_cells_is_skipped_with_its_reason(tmp_path: Path) -> None:
    table = table_of(tmp_path / "a.csv", b"student_id,value\nana,1\nben,0,5\ncleo,2\n")
    assert [row["student_id"] for row in table] == ["ana", "cleo"]
    assert table.counts.read == 3
    assert table.counts.texts() == [
        "1 row skipped: more cells than the header, which has 2 (line 3)"
    ]


def test_a_quote_that_is_ordinary_text_hides_no_row(tmp_path: Path) -> None:
    content = 'student_id\ttext\tvalue\nana\t"Hello\t1\nben\tend"\t2\ncleo\t"a" b\t3\ndan\t"b"\t4\n'
    table = table_of(tmp_path / "a.txt", content.encode(), ("student_id", "text", "value"))
    assert [tuple(row.values()) for row in table] == [
        ("ana", '"Hello', "1"),
        ("ben", 'end"', "2"),
        ("cleo", '"a" b', "3"),
        ("dan", "b", "4"),
    ]


@pytest.mark.slow
def test_an_accent_in_the_last_line_tells_the_encoding(tmp_path: Path) -> None:
    rows = [["student_id", "name"], *([f"pupil-{n}", "Ana"] for n in range(100_000))]
    content = to_text([*rows, ["last", "Søren"]]).encode("cp1252")
    table = table_of(tmp_path / "a.csv", content, ("student_id", "name"))
    assert [row["name"] for row in table][-1] == "Søren"
    assert "is read as Windows-1252, as in 'Søren'" in table.notes[0]


def test_files_of_folders_and_archives_are_found_by_name(tmp_path: Path) -> None:
    files: dict[str, str | bytes] = {"export/b.csv": "id\n2\n", "export/a.csv": "id\n1\n"}
    (tmp_path / "all.zip").write_bytes(to_zip(files))
    folder = tmp_path / "export"
    folder.mkdir()
    for name, content in files.items():
        (tmp_path / name).write_text(str(content))
    (folder / ".DS_Store").write_bytes(b"\x00")
    for path in (tmp_path / "all.zip", folder):
        found = find_sources(path)
        assert [each.file_name for each in found] == ["a.csv", "b.csv"]
        assert [row["id"] for each in found for row in Table(each, ("id",))] == ["1", "2"]
        with pytest.raises(InvalidArgumentError, match=r"holds 2 files \(a.csv, b.csv\)"):
            one_source(path)


@pytest.mark.parametrize(
    ("content", "message"),
    [
        (b"", "is empty"),
        (b"%PDF-1.7\n%\xe2\xe3", "is a PDF document"),
        (b"\x89PNG\r\n\x1a\n\x00", "is a picture"),
        (b"\x00\x01\x02\x03" * 100, "is not a text file"),
        (b"\x1f\x8bthis is not gzip", "can't be unpacked, it is damaged or incomplete"),
        (b"PK\x03\x04" + b"\x00" * 100, "can't be unpacked, it is damaged or incomplete"),
        (to_zip({"word/document.xml": "", "[Content_Types].xml": ""}), "is not a workbook"),
        (b"\xd0\xcf\x11\xe0" + b"\x00" * 5_000, "is not a workbook"),
        (b"\xd0\xcf\x11\xe0" + "EncryptedPackage".encode("utf-16-le"), "has a password"),
        (b"name,value\nana,1\n", "lacks the column student_id"),
        (b"student-id,Student ID\nana,ben\n", "has several columns student_id"),
        (b"student_id\n\xc8\xe2\xe0\xed\n\xcc\xe0\xf0\xe8\xff\n", "save it as UTF-8"),
        (b"student_id," + b"x" * (1 << 20), "a line has more than"),
    ],
)
def test_what_is_no_table_is_refused_with_the_cause(
    tmp_path: Path, content: bytes, message: str
) -> None:
    with pytest.raises(InvalidArgumentError, match=message):
        list(table_of(tmp_path / "table.csv", content))


def test_no_reader_drops_its_doubt_about_the_encoding(tmp_path: Path, caplog) -> None:
    source, notes = bytes_source("a", '{"name": "Søren"}'.encode("cp1252")), []
    assert list(read_objects(source, "list", notes)) == [{"name": "Søren"}]
    assert notes == ["a is not in Unicode; it is read as Windows-1252, as in 'Søren'"]
    assert "Søren" in read_source(source, 100)
    assert caplog.messages == ["a is not in Unicode; it is read as Windows-1252"]

    (tmp_path / "classes.csv").write_text("sourcedId,title\n")
    (tmp_path / "enrollments.csv").write_text("classSourcedId,userSourcedId,role\n")
    (tmp_path / "users.csv").write_text("sourcedId\nSøren\n", "cp1252")
    (tmp_path / "manifest.csv").write_text("propertyName,value\nsource,Søren\n", "cp1252")
    assert sum("Windows-1252" in note for note in read_export(tmp_path, 0).notes) == 2
