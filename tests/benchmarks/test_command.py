"""The code of `make bench`, with tiny sizes that measure nothing."""

import json
import os
import re
import socket
import sys
from pathlib import Path
from types import SimpleNamespace

import pytest

from gaia_grpc.errors import UnavailableError
from gaia_grpc.http2.choice import VARIABLE as TRANSPORT
from tools.benchmarks import devices, run
from tools.benchmarks.__main__ import main
from tools.benchmarks.bed import Bed
from tools.benchmarks.figures import Figure, Report, quantile, repeat_until
from tools.benchmarks.profile import shares
from tools.benchmarks.run import markdown, number, verdict, write_report


def test_quantiles_are_by_nearest_rank() -> None:
    values = [float(value) for value in range(100, 0, -1)]
    assert quantile(values, 50) == 50.0
    assert quantile(values, 99) == 99.0
    assert quantile(values, 100) == 100.0
    assert quantile([7.0], 99) == 7.0
    assert quantile([], 99) == 0.0


@pytest.mark.parametrize(
    ("value", "higher_is_better", "expected"),
    [
        (9.0, False, "target met, goal met"),
        (15.0, False, "target met, goal missed"),
        (25.0, False, "target missed, goal missed"),
        (9.0, True, "target missed, goal missed"),
        (20.0, True, "target met, goal met"),
    ],
)
def test_a_figure_is_judged_in_its_direction(
    value: float, higher_is_better: bool, expected: str
) -> None:
    figure = Figure("x", value, "ms", "how", 20.0, 10.0, higher_is_better)
    assert verdict(figure) == expected


def test_a_figure_without_a_target_has_no_verdict() -> None:
    assert verdict(Figure("x", 1.0, "ms", "how")) == "-"


def test_numbers_have_three_figures() -> None:
    assert [number(value, "ms") for value in (0.01234, 12.34, 1_234.5, None)] == [
        "0.0123 ms",
        "12.3 ms",
        "1,234 ms",
        "-",
    ]


def test_samples_belong_to_the_innermost_part_of_our_own() -> None:
    found = shares(
        [
            "run (asyncio/runners.py:1);apply (gaia_grpc/state/machine.py:2);len (x.py:3) 6",
            "run (asyncio/runners.py:1);commit (gaia_grpc/storage/database.py:2) 3",
            "run (asyncio/runners.py:1) 1",
            "run (asyncio/runners.py:1);LogWriter._run (gaia_grpc/node/loop/writer.py:84) 90",
        ]
    )
    assert found == [
        ("state machine", 0.6),
        ("SQLite: commit with fsync", 0.3),
        ("loop and gRPC's C core, on the loop's thread", 0.1),
    ]
    assert shares([]) == []


def test_the_report_is_a_page_and_data(tmp_path: Path) -> None:
    report = Report("2 cores", "now", seconds=3.0, profile=[("driver", 0.25)])
    report.figures = [
        Figure("writes", 1_500.0, "/s", "3 peers", 1_000.0, 2_000.0, True, operations=10,
               peer_cpu_us=12.0),
    ]  # fmt: skip
    page, data = write_report(report, tmp_path / "report")
    text = page.read_text()
    assert "| writes | 1,500 /s | - | 1,000 /s | 2,000 /s | target met, goal missed |" in text
    assert "| writes | 12 µs | - | - | - |" in text
    assert "| driver | 25% |" in text
    assert json.loads(data.read_text())["figures"][0]["value"] == 1_500.0
    assert "## Cost of one operation" not in markdown(Report("m", "s"))


@pytest.mark.long
@pytest.mark.benchmark
@pytest.mark.uncounted
def test_the_load_scenarios_lose_nothing_and_another_case_may_fail(
    tmp_path: Path, capsys: pytest.CaptureFixture[str], monkeypatch: pytest.MonkeyPatch
) -> None:
    async def fail(bed: Bed) -> list[Figure]:
        raise UnavailableError("no peer answers")

    monkeypatch.setattr(run, "CASES", {**run.CASES, "register": fail})
    only = ["--only", "register", "--only", "load"]
    assert main(["--quick", *only, "--out", str(tmp_path)]) == 1
    assert "error: register: no peer answers" in capsys.readouterr().err
    figures = json.loads((tmp_path / "bench.json").read_text())["figures"]
    missing = {each["name"]: each for each in figures if each["name"].endswith("missing")}
    assert len(figures) == 2 * len(missing) == 10
    assert {each["value"] for each in missing.values()} == {0.0}
    assert missing["load stress: metrics that are missing"]["samples"] == 500 * 20 * 0.2


@pytest.mark.benchmark
def test_every_case_runs(
    tmp_path: Path, capsys: pytest.CaptureFixture[str], monkeypatch: pytest.MonkeyPatch
) -> None:
    with socket.socket() as closed:
        closed.bind(("127.0.0.1", 0))
        # A proxy for the web. No connection of ours may use it.
        monkeypatch.setenv("http_proxy", f"http://127.0.0.1:{closed.getsockname()[1]}")
        assert main(["--quick", "--out", str(tmp_path)]) == 0
    report = json.loads((tmp_path / "bench.json").read_text())
    names = [each["name"] for each in report["figures"]]
    assert len(names) == len(set(names)) == 71
    # A few clock ticks may be too little to measure.
    zero = [figure["name"] for figure in report["figures"] if not figure["value"] > 0]
    assert [name for name in zero if not re.search("memory|CPU", name)] == []
    assert "publish to alert received" in capsys.readouterr().out
    # A rate of metrics means little without the number of peers, fsync and the size of batches.
    rates = [
        f"{figure['name']}: {figure['how']}"
        for figure in report["figures"]
        if figure["name"].startswith(("metrics acknowledged", "aggregates returned"))
    ]
    size = re.compile(r"(batch|batches|buffers|pages) of [\d,]+")
    assert len(rates) >= 9
    assert [rate for rate in rates if "3 peers, fsync" not in rate or not size.search(rate)] == []


def test_a_measurement_that_starts_too_late_has_one_sample():
    assert len(list(repeat_until(0.0))) == 1


@pytest.mark.long
@pytest.mark.benchmark
def test_a_real_worker_ends_every_task_and_each_device_sends_its_batches(tmp_path):
    only = ["--only", "worker", "--only", "devices"]
    assert main(["--quick", *only, "--out", str(tmp_path)]) == 0
    figures = json.loads((tmp_path / "bench.json").read_text())["figures"]
    # 30 plain and 30 typed tasks; then 6 and 20 devices with two batches each, and 4 alerts
    assert [figure["samples"] for figure in figures[:5]] == [30, 30, 12, 40, 4]
    assert figures[3]["value"] > 0
    assert figures[4]["value"] < devices.WAIT_S * 1000, "an alert did not come"


@pytest.mark.long
@pytest.mark.benchmark
@pytest.mark.uncounted
def test_devices_reconnect_with_tls_and_each_gets_stuck_in_a_long_lesson(tmp_path):
    only = ["--only", "one-core-lesson", "--only", "long-lesson", "--only", "reconnect"]
    assert main(["--quick", *only, "--out", str(tmp_path)]) == 0
    figures = json.loads((tmp_path / "bench.json").read_text())["figures"]
    assert all(figure["machine_speed"] > 0 for figure in figures)
    for ages in (figures.pop(5), figures.pop(2)):
        assert ages["samples"] >= 44, "batches of the warm-up count if they are stored late"
        assert 1_000 < ages["p50"] < devices.WAIT_S * 1000
    assert [figure["samples"] for figure in figures] == [40, 4, 40, 20, 20, 20]
    for alerts in (figures[1], figures[3]):
        assert alerts["value"] < devices.WAIT_S * 1000, "an alert did not come"
        assert "secure, 3 apps" in alerts["how"]
        assert "; 0 metrics were not stored" in alerts["how"]


@pytest.mark.long
@pytest.mark.benchmark
@pytest.mark.uncounted
@pytest.mark.parametrize("case", ["overload", "stub-overload"])
def test_each_multiple_of_the_capacity_gets_acknowledgements_and_alerts(tmp_path, case):
    assert main(["--quick", "--only", case, "--out", str(tmp_path)]) == 0
    _, *figures = json.loads((tmp_path / "bench.json").read_text())["figures"]
    floods = {each["name"]: each["value"] for each in figures[12:]}
    figures = figures[:12]
    assert (len(figures), len(floods)) == (12, 3 * 18 if case == "overload" else 0)
    for name, value in floods.items():
        assert value > 0 or not name.startswith(("capacity", "acknowledged")), name
        assert value == 0 or not name.startswith("failed"), name
    for batches, alerts, missing in zip(figures[::3], figures[1::3], figures[2::3], strict=True):
        assert 0 < batches["operations"] <= batches["samples"]
        assert (missing["value"], missing["samples"]) == (0, alerts["samples"])
        assert alerts["value"] < devices.WAIT_S * 1000, "an alert did not come"


@pytest.mark.long
@pytest.mark.benchmark
def test_each_answer_gets_a_proposal_of_the_embedded_grader(tmp_path):
    assert main(["--quick", "--only", "grading", "--out", str(tmp_path)]) == 0
    [figure] = json.loads((tmp_path / "bench.json").read_text())["figures"]
    assert (figure["samples"], figure["guide"]) == (6, 250)


@pytest.mark.long
@pytest.mark.benchmark
def test_each_browser_sends_its_batches_and_each_stuck_student_reaches_the_board(tmp_path):
    assert main(["--quick", "--only", "browsers", "--out", str(tmp_path)]) == 0
    figures = json.loads((tmp_path / "bench.json").read_text())["figures"]
    # 40 browsers with two steps each, 4 of which have errors; timers decide on the batches
    steps, alerts, batches, _, connections = (figure["samples"] for figure in figures)
    assert (steps, alerts, connections) == (80, 4, 40)
    assert batches >= 40


@pytest.mark.long
@pytest.mark.benchmark
def test_a_school_grows_and_each_new_students_alert_reaches_the_own_board(tmp_path):
    assert main(["--quick", "--only", "capacity", "--out", str(tmp_path)]) == 0
    figures = json.loads((tmp_path / "bench.json").read_text())["figures"]
    # by gRPC and by browser: two steps with two new students each
    assert [figure["samples"] for figure in figures] == [2, 2, 2] * 2
    assert ["2 students" in each["name"] for each in figures] == [True, False, False] * 2


@pytest.mark.long
@pytest.mark.benchmark
@pytest.mark.uncounted
def test_ten_expensive_passes_cost_no_request_for_help_no_leader_and_no_past_lesson(tmp_path):
    assert main(["--quick", "--only", "passes", "--out", str(tmp_path)]) == 0
    figures = json.loads((tmp_path / "bench.json").read_text())["figures"]
    assert [figure["samples"] for figure in figures] == [12, 24, 24]
    assert "times 200" in figures[1]["how"]


@pytest.mark.long
@pytest.mark.benchmark
def test_every_answer_of_a_class_that_has_joined_reaches_the_grid(tmp_path):
    assert main(["--quick", "--only", "grid", "--out", str(tmp_path)]) == 0
    figures = json.loads((tmp_path / "bench.json").read_text())["figures"]
    assert [figure["samples"] for figure in figures] == [10, 5, 10, 10]


@pytest.mark.long
@pytest.mark.benchmark
def test_the_students_page_loads_during_imports_and_a_whole_export_in_parts(tmp_path):
    assert main(["--quick", "--only", "imports", "--out", str(tmp_path)]) == 0
    figures = json.loads((tmp_path / "bench.json").read_text())["figures"]
    assert [figure["samples"] for figure in figures[1:]] == [1, 1]


@pytest.mark.benchmark
def test_no_write_fails_in_a_short_outage(tmp_path):
    assert main(["--quick", "--only", "outage", "--out", str(tmp_path)]) == 0
    recovery, successes = json.loads((tmp_path / "bench.json").read_text())["figures"]
    assert recovery["samples"] > 0
    assert successes["value"] == 100


def test_the_options_reach_the_run_and_its_report(tmp_path, monkeypatch, capsys):
    async def measure(only, *, quick, tell, flood_s):
        assert (only, quick, flood_s, os.environ[TRANSPORT]) == (["a", "b"], True, 7, "grpcio")
        return SimpleNamespace(failed=[])

    def write_report(report, folder):
        (folder / "report.json").write_text('{"figures": []}')
        return folder / "report.html", folder / "report.json"

    monkeypatch.setattr("tools.benchmarks.__main__.run_benchmarks", measure)
    monkeypatch.setattr("tools.benchmarks.__main__.write_report", write_report)
    options = "--only a --only b --quick --flood-seconds 7 --transport grpcio --json --out"
    assert main([*options.split(), str(tmp_path)]) == 0
    assert capsys.readouterr().out == (tmp_path / "report.json").read_text()


@pytest.mark.parametrize(
    ("options", "text"),
    [
        ("--only nothing", "no case nothing"),
        ("--transport nghttp2", "pip install 'gaia-grpc[nghttp2]'"),
    ],
)
def test_a_wrong_option_is_one_line(options, text, tmp_path, monkeypatch, capsys):
    monkeypatch.setitem(sys.modules, "ngh2", None)
    monkeypatch.delitem(sys.modules, "gaia_grpc.http2.connection", raising=False)
    assert main([*options.split(), "--out", str(tmp_path)]) == 2
    [line] = capsys.readouterr().err.splitlines()
    assert text in line
    assert list(tmp_path.iterdir()) == []
