"""Options that choose what a command does with the results of its work, which is replaced."""

import json
from types import SimpleNamespace

from gaia_grpc.benchmarks import run as benchmarks
from gaia_grpc.testing._conformance import _run
from tests.cli.options.program import run


def test_bench_writes_to_its_folder_and_prints_json(tmp_path, monkeypatch, capsys):
    async def measure(only, **options):
        return SimpleNamespace(failed=[])

    def write_report(report, folder):
        (folder / "report.json").write_text('{"figures": []}')
        return folder / "report.html", folder / "report.json"

    monkeypatch.setattr(benchmarks, "run_benchmarks", measure)
    monkeypatch.setattr(benchmarks, "write_report", write_report)
    assert run(["bench", "--out", str(tmp_path), "--json"]) == 0
    assert capsys.readouterr().out == (tmp_path / "report.json").read_text()


def test_conformance_prints_json(monkeypatch, capsys):
    monkeypatch.setattr(_run, "run_test", lambda *_, **__: None)
    assert run(["conformance", "--worker", "sh wo", "--json"]) == 0
    [program] = json.loads(capsys.readouterr().out)["programs"]
    assert (program["role"], program["command"]) == ("worker", "sh wo")
