"""Numbers in a workbook keep their form, or the reader says that they don't."""

import io
import zipfile
from xml.sax.saxutils import quoteattr

import pytest

from gaia_grpc.files.number_formats import shown
from gaia_grpc.files.sources import one_source
from gaia_grpc.files.spreadsheets import csv_text, original_text
from gaia_grpc.files.tables import Table
from tests.support.saved_files import to_sheets

CODES = ["000000", '0\\ "km"', "#,##0.00;[Red]-#,##0.00", "yyyy-mm-dd"]
STYLES = (
    "<styleSheet><numFmts>"
    + "".join(
        f'<numFmt numFmtId="{164 + at}" formatCode={quoteattr(code)}/>'
        for at, code in enumerate(CODES)
    )
    + '</numFmts><cellStyleXfs><xf numFmtId="9"/></cellStyleXfs><cellXfs>'
    + "".join(f'<xf numFmtId="{each}"/>' for each in (0, 9, 12, 164, 165, 166, 167))
    + "</cellXfs></styleSheet>"
)
CELLS = {"plain": 0.25, "share": 0.25, "part": 1.5, "id": 417, "way": 2, "sum": 1.5, "day": 46000}


def test_a_table_has_what_its_cells_show_and_a_log_their_values(tmp_path):
    places = "CDEFGHI"
    head = "".join(
        f'<c r="{at}3" t="inlineStr"><is><t>{name}</t></is></c>'
        for at, name in zip(places, CELLS, strict=True)
    )
    cells = "".join(
        f'<c r="{places[at]}5" s="{at}"><v>{value}</v></c>'
        for at, value in enumerate(CELLS.values())
    )
    content = io.BytesIO(to_sheets({"a": f'<row r="3">{head}</row><row r="5">{cells}</row>'}))
    with zipfile.ZipFile(content, "a") as archive:
        archive.writestr("xl/styles.xml", STYLES)
    (path := tmp_path / "a.xlsx").write_bytes(content.getvalue())

    table = Table(one_source(path), list(CELLS))
    [row] = table
    assert list(row.values()) == ["0.25", "25%", "1 1/2", "000417", "2", "1.5", "2025-12-09"]
    [note] = table.notes
    assert "numbers under way are read without their format" in note
    table = Table(one_source(path), ("share", "part", "id", "way"), values=True)
    assert ([list(row.values()) for row in table], table.notes) == (
        [["0.25", "1.5", "000417", "2"]],
        [],
    )


@pytest.mark.parametrize(
    ("value", "code", "text"),
    [
        (0.07, "0%", "7%"),
        (1, "0.00%", "100%"),
        (-0.256, "0%", "-25.6%"),
        (1 / 3, "# ?/?", "1/3"),
        (-2, "# ?/?", "-2"),
        (0, "# ?/?", "0"),
        (1.5, "?/?", "3/2"),
        (0.5, "# ?/4", "2/4"),
        (0.33, "# ?/?", None),
        (1.5, "000", None),
        (5, "$0", None),
    ],
)
def test_a_format_never_rounds(value, code, text):
    assert shown(float(value), code) == text


@pytest.mark.parametrize(
    "text", ["-5", "007", "'tis", "''", "=1+1", "a;-b", "a\n= b", "it's", "1/2"]
)
def test_a_cell_that_was_guarded_for_a_spreadsheet_is_read_back(tmp_path, text):
    (path := tmp_path / "a.csv").write_text(
        csv_text(["id", "text"], [["a", text]]), "utf-8", newline=""
    )
    assert [original_text(row["text"]) for row in Table(one_source(path), ("id", "text"))] == [text]
