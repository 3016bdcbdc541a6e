"""`gaia lessons` and `gaia classrooms export-student` on a real peer."""

import asyncio
import csv
import io
import json
import shlex
import time

import pytest
from gaia.metrics.v1 import metrics_pb2

from gaia_grpc.cli.main import main
from gaia_grpc.files.spreadsheets import csv_text
from gaia_grpc.testing import Cluster

DAY_MS = 86_400_000


@pytest.fixture
def run(capsys):
    """Runs a command and checks its exit code; returns what it printed."""

    async def command(line, code=0):
        ended = await asyncio.to_thread(main, shlex.split(line))
        printed = capsys.readouterr()
        assert ended == code, printed
        return printed

    return command


async def send(client, student, *metrics):
    """Sends (type, days ago)."""
    now_ms = time.time_ns() // 1_000_000
    batch = metrics_pb2.MetricBatch(
        source_id="tablet", source_epoch=1, sequence=now_ms + len(student), sent_at_ms=now_ms,
        classroom_id="5b", student_id=student, app_name="math",
        metrics=[
            {"metric_type": kind, "value": 1, "event_time_ms": now_ms - days * DAY_MS}
            for kind, days in metrics
        ],
    )  # fmt: skip
    await client.metrics.publish([batch])


@pytest.mark.e2e
async def test_a_teacher_ends_a_lesson_and_reads_it_in_each_form(run, monkeypatch):
    async with Cluster(1) as cluster, cluster.client() as client:
        monkeypatch.setenv("GAIA_CLUSTER", cluster.addresses[0])
        await send(client, "Zoë", ("correct", 3), ("correct", 0), ("error", 0))
        await send(client, "+4917", ("help", 0))
        assert (await run("lessons end 5b")).out == "5b: the lesson has ended\n"
        assert not (await client.lessons.end("5b")).ended
        assert (await client.lessons.latest("5b")).retention_ms == 365 * DAY_MS

        rows = [line.split()[2:] for line in (await run("lessons list 5b")).out.splitlines()[1:]]
        assert [" ".join(row) for row in rows] == [
            "5b ended by teacher 0 2 1 1 0 1 1 0 1",
            "5b ended 0 1 1 0 0 0 0 0 0",
        ]
        text = (await run("lessons show 5b --csv")).out
        assert [
            (row["student"], row["right"], row["waited_in_vain"])
            for row in csv.DictReader(text.splitlines())
        ] == [("'+4917", "0", "yes"), ("Zoë", "1", "no")]
        yesterday = time.strftime("%Y-%m-%d", time.gmtime(time.time() - 86_400))
        assert "+4917" not in (await run(f"lessons show 5b --at {yesterday}")).out
        for options, count in (("", 2), ("--since 2d", 1)):
            found = json.loads((await run(f"lessons student Zoë --json {options}")).out)
            assert len(found["lessons"]) == count
        assert "is no time" in (await run("lessons show 5b --at noon", 2)).err

        assert json.loads((await run("classrooms export-student Zoë")).out)["auditEvents"] == []
        await run("settings set lesson.max_records=10")
        assert "were dropped early" in (await run("lessons list 5b")).err
        await run("settings set lesson.retention=0ms")
        assert "keeps no lessons" in (await run("lessons list 5b")).err


@pytest.mark.parametrize(
    "text", ["=1+1", "@a", "-x", "'a", "007", "1e5", "2019/017", "mar-1", "1" * 12]
)
def test_a_text_that_a_spreadsheet_would_change_is_marked(text):
    assert csv_text(["a"], [[text]]) == f"\ufeffa\r\n'{text}\r\n"


@pytest.mark.parametrize("decimal_comma", [False, True])
@pytest.mark.parametrize("separator", ",;\t")
def test_no_cell_is_a_formula_wherever_a_spreadsheet_splits(decimal_comma, separator):
    texts = ["a;=1+1;", "a,=1+1,", "a\t@b", "a\n=1+1", "a\r\n+b", 'a;"=1"', "a; -b", "a;;,,=b"]
    written = csv_text(["id", "text"], [["x", text] for text in texts], decimal_comma=decimal_comma)
    rows = csv.reader(io.StringIO(written, newline=""), delimiter=separator)
    cells = [cell.lstrip(' "') for row in rows for cell in row]
    assert not [cell for cell in cells if cell.startswith(tuple("=+-@"))]


@pytest.mark.parametrize("sign", "\u2028\u2029\u202a\u202e\u2066\u2069")
def test_no_cell_ends_or_reverses_its_line(sign):
    assert csv_text(["a"], [[f"{sign}=b{sign}c"]]) == "\ufeffa\r\n' =b c\r\n"


def test_other_texts_and_numbers_stay():
    assert csv_text(["a"], [["10234", 0.5]], semicolons=True) == "\ufeffa\r\n10234;0.5\r\n"
    assert csv_text(["a"], [["3, -4; x=2"]]) == '\ufeffa\r\n"3, -4; x=2"\r\n'
    written = csv_text(["a"], [["5b", "student-17", "mark", 'a,"b', -2.0, 0.25, None]])
    assert written == '\ufeffa\r\n5b,student-17,mark,"a,""b",-2,0.25,\r\n'


@pytest.mark.e2e
async def test_a_parent_gets_all_data_and_the_export_is_audited(run, monkeypatch, tmp_path):
    async with Cluster(1, secure=True) as cluster, cluster.client() as client:
        monkeypatch.setenv("GAIA_CLUSTER", cluster.addresses[0])
        monkeypatch.setenv("GAIA_CREDENTIALS", str(cluster.credentials))
        await client.classrooms.put("5b", name="<b>5b</b>", student_ids=["Zoë", "other-child"])
        await send(client, "Zoë", ("correct", 3), ("help", 0))
        await send(client, "other-child", ("help", 0))
        await run("lessons show 5b")
        page = tmp_path / "page.html"
        await run(f"classrooms export-student Zoë --html --output {page}")
        assert "exists" in (await run(f"classrooms export-student Zoë --output {page}", 2)).err
        printed = (await run("classrooms export-student Zoë")).out
        assert "no records of zoë" in (await run("classrooms export-student zoë")).err
    data, text = json.loads(printed), page.read_text(encoding="utf-8")
    assert (len(data["lessons"]), len(data["alerts"])) == (2, 1)
    calls = {each["method"].rpartition("/")[2] for each in data["auditEvents"]}
    assert {"ListLessons", "ExportStudentData"} <= calls
    assert "other-child" not in printed + text
    assert "<td>&lt;b&gt;5b&lt;/b&gt;</td>" in text
    assert "<b>In short:</b> 2 lessons on record" in text
    assert data["alerts"][0]["explanation"].split(".")[0] in text
    assert page.stat().st_mode & 0o777 == 0o600
