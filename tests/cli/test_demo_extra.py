"""`gaia demo` needs the extra `web` only for its pages."""

import sys
from unittest.mock import Mock

import pytest

from gaia_grpc.cli import demo
from gaia_grpc.cli.main import main
from tests.support.lazy_names import replace_everywhere


@pytest.fixture(autouse=True)
def no_extra(monkeypatch):
    monkeypatch.delenv("GAIA_CLUSTER", raising=False)
    monkeypatch.setitem(sys.modules, "uvicorn", None)


@pytest.mark.parametrize("options", [[], ["--cluster", "127.0.0.1:1"]])
def test_the_demo_reports_a_missing_extra_before_it_starts_anything(options, monkeypatch, capsys):
    replace_everywhere(
        monkeypatch,
        "gaia_grpc.cli.demo_web.hold_class",
        lambda *_: pytest.fail("the demo has started"),
    )
    assert main(["demo", "--web", *options]) == 1
    printed = capsys.readouterr()
    assert printed.out == ""
    assert "pip install 'gaia-grpc[web]'" in printed.err


def test_the_demo_without_pages_runs_without_the_extra(monkeypatch):
    monkeypatch.setattr(demo, "_run_cells", run := Mock(return_value=0))
    assert (main(["demo", "--cells"]), run.called) == (0, True)
