"""An import has little time, and waits for no other teacher's."""

import asyncio
import threading
from functools import partial

import pytest

from gaia_grpc.errors import InvalidArgumentError
from gaia_grpc.files.apart import read_apart
from gaia_grpc.files.questions.sets import read_set
from gaia_grpc.web.messages import Request
from gaia_grpc.web.topics import imports
from tests.support.saved_files import cell_row, to_sheets

pytestmark = pytest.mark.slow


def far_column(letters):
    rows = (f'<row r="{at}"><c r="{letters}{at}"><v>1</v></c></row>' for at in range(2, 1_500))
    return partial(read_set, "a.xlsx", to_sheets({"a": cell_row(1, "question") + "".join(rows)}))


@pytest.mark.parametrize(
    "reader", [partial(sum, range(10**10)), far_column("XFD"), far_column("HA")]
)
def test_a_costly_reading_is_refused(reader):
    with pytest.raises(InvalidArgumentError) as error:
        read_apart(reader)
    assert error.value.metadata == {"code": "too_costly"}


@pytest.mark.parametrize("setting", ["PYTHONPROFILEIMPORTTIME=1", "PYTHONWARNINGS=error"])
def test_other_output_of_the_reader_is_no_part_of_its_refusal(monkeypatch, setting):
    monkeypatch.setenv(*setting.split("="))
    with pytest.raises(InvalidArgumentError, match=r"^a\.xlsx takes too much memory: delete"):
        far_column("HA")()


def test_a_long_row_of_digits_is_left_out_within_the_time():
    found = read_apart(partial(read_set, "a.csv", b"question,right\n'" + b"1" * 32_000 + b"x,a"))
    assert [each.code for each in found.left_out] == ["too_long"]


async def test_a_teacher_with_many_imports_holds_up_only_her_own(monkeypatch):
    may_end, begun = threading.Event(), []

    def held(reader):
        begun.append(reader.args[0])
        assert reader.args[0] == "lee" or may_end.wait(120)
        return reader()

    def start(teacher):
        request = Request({"teacher_id": teacher, "name": teacher, "data": "QW5h"})
        return asyncio.create_task(imports.read_names(None, request, None))

    monkeypatch.setattr(imports, "read_apart", held)
    first, *others = [start("kim") for _ in range(2 * imports.MAX_READINGS)]
    try:
        for _ in range(2):
            assert (await asyncio.wait_for(start("lee"), 60))["names"] == ["Ana"]
            first.cancel()  # as a closed socket does
        assert begun.count("kim") <= 1
    finally:
        may_end.set()
    await asyncio.gather(*others)
