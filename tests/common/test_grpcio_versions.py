"""On an untested version of grpcio, GAIA runs without its patches, and the doctor warns."""

import json
import os
import re
import subprocess
import sys
from contextlib import closing

import grpc
import pytest

from gaia_grpc.cli.main import main
from gaia_grpc.common import grpcio_versions
from gaia_grpc.common.event_loop import new_busy_event_loop
from gaia_grpc.services.port import accepting
from gaia_grpc.testing import peer_environment
from tests.services.test_accepting import new_server
from tests.support.ports import free_port
from tests.support.quick_run import SCENARIOS, TESTS

UNTESTED = "1.999.0"
SITECUSTOMIZE = f"""
import sys, types
sys.modules["grpc._grpcio_metadata"] = types.SimpleNamespace(__version__="{UNTESTED}")
"""


@pytest.mark.parametrize("version", [UNTESTED, "1.83.2", "1.8.0", "2.84.0", "1.86.0rc1", "dev0"])
async def test_an_untested_version_gets_neither_patch(monkeypatch, version):
    monkeypatch.setattr(grpc, "__version__", version)
    server = new_server()
    assert not isinstance(server._server, accepting._AcceptingAhead)
    with closing(new_busy_event_loop()) as loop:
        assert "add_reader" not in vars(loop)


@pytest.mark.parametrize("version", ["1.86.1", "1.86.12"])
def test_a_tested_version_includes_its_bug_fix_releases(monkeypatch, version):
    monkeypatch.setattr(grpc, "__version__", version)
    assert grpcio_versions.is_tested()


def test_ci_installs_the_newest_tested_version():
    constraints = (TESTS.parent / ".ci/constraints.txt").read_text().splitlines()
    assert f"grpcio=={grpcio_versions.TESTED[-1]}.*" in constraints


@pytest.mark.slow
def test_the_doctor_warns_only_of_an_untested_version(monkeypatch, capsys):
    def findings(version):
        monkeypatch.setattr(grpc, "__version__", version)
        main(["doctor", "--cluster", f"127.0.0.1:{free_port()}", "--timeout", "0.1", "--json"])
        return [each for each in json.loads(capsys.readouterr().out) if each["subject"] == "grpcio"]

    assert findings("1.86.1") == []
    [found] = findings(UNTESTED)
    assert (found["well"], found["warning"], UNTESTED in found["text"]) == (True, True, True)


@pytest.mark.slow
@pytest.mark.e2e
def test_the_stub_scenarios_pass_without_the_patches(tmp_path, monkeypatch):
    (tmp_path / "sitecustomize.py").write_text(SITECUSTOMIZE)
    monkeypatch.setenv("PYTHONPATH", str(tmp_path), prepend=os.pathsep)
    environment = peer_environment({"GAIA_TRANSPORT": "grpcio", "PYTEST_ADDOPTS": ""})

    def run(*arguments):
        command = [sys.executable, *arguments]
        done = subprocess.run(
            command, cwd=TESTS.parent, env=environment, capture_output=True, text=True
        )
        assert done.returncode == 0, done.stdout + done.stderr
        return done.stdout

    assert run("-c", "import grpc; print(grpc.__version__)").strip() == UNTESTED
    # The whole class makes the calls of the other scenarios, only more of them.
    chosen = [SCENARIOS] if os.environ.get("GAIA_LONG") else [SCENARIOS, "-k", "not whole_class"]
    output = run("-m", "pytest", "-q", "--color=no", "-p", "no:cacheprovider", *chosen)
    assert re.search(r"^\d+ passed(, 1 deselected)? in ", output, re.M), output
