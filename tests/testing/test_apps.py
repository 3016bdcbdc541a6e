"""The plugin points apps at the cluster of a test, and runs their workers."""

import json
import re
import shlex
import shutil
import subprocess
import sys
from contextlib import ExitStack
from pathlib import Path

import pytest

from gaia_grpc.app import App
from gaia_grpc.client import connect_blocking
from tests.compat.hosts.programs import environment_for, run_python
from tests.support.pages import ROOT
from tests.support.patience import PATIENCE_S

pytestmark = pytest.mark.e2e

PAGE = (ROOT / "docs/apps/test-your-app.md").read_text(encoding="utf-8")
PROJECT = Path(__file__).with_name("app_project")
SETTINGS = """
[pytest]
addopts = -p gaia_grpc.testing.plugin
asyncio_default_fixture_loop_scope = function
python_files = cases_*.py
"""
RELOADED = """
import threading
from gaia_grpc.app import App

app = App()

@app.lifespan
def clean_up():
    yield
    print("cleaned up", flush=True)

@app.task("hang")
def hang(_: None) -> None:
    if {0} == 1:
        print("busy", flush=True)
        threading.Event().wait()

@app.task("version")
def version(_: None) -> int:
    return {0}
"""


def test_a_project_reaches_the_exported_cluster_only_where_it_has_no_other(cluster1, tmp_path):
    shutil.copytree(PROJECT, tmp_path, dirs_exist_ok=True)
    (tmp_path / "pytest.ini").write_text(SETTINGS, encoding="utf-8")
    [example] = re.findall(r"(?s)```py\n(.*?)```", PAGE)
    with (tmp_path / "cases_of_workers.py").open("a", encoding="utf-8") as cases:
        cases.write(example)
    done = run_python(cluster1, "-m", "pytest", "-q", folder=tmp_path, timeout_s=4 * PATIENCE_S)
    assert "22 passed" in done.stdout
    with connect_blocking(cluster1.addresses) as client:
        tasks = [client.tasks.get(each.task_id).task for each in client.tasks.list()]
    assert sorted(json.loads(each.payload) for each in tasks) == [
        "at import",
        "before its start",
        "no cluster",
        "own addresses",
    ]


@pytest.mark.long
def test_the_manuals_command_restarts_a_worker_whose_code_changes(gaia_cluster, tmp_path):
    cluster, module = gaia_cluster(1), tmp_path / "essays.py"
    [command] = re.findall(r"`(watchfiles .+?)`", PAGE)
    environment = environment_for(cluster, PYTHONDONTWRITEBYTECODE="1")
    environment["PATH"] = f"{Path(sys.executable).parent}:{environment['PATH']}"
    version = App().remote("version", None, int)
    module.write_text(RELOADED.format(1), encoding="utf-8")
    with ExitStack() as stack:
        watcher = stack.enter_context(
            subprocess.Popen(
                shlex.split(command),
                env=environment,
                cwd=tmp_path,
                stdout=subprocess.PIPE,
                text=True,
            )
        )
        stack.callback(watcher.terminate)
        for number in (1, 2):
            assert any(line.startswith("ready") for line in watcher.stdout)
            assert version.enqueue_blocking(None).result_blocking(timeout=PATIENCE_S) == number
            if number == 1:
                hanging = App().remote("hang", None, None).enqueue_blocking(None)
                assert "busy\n" in watcher.stdout
                module.write_text(RELOADED.format(2), encoding="utf-8")
                assert next(watcher.stdout) == "cleaned up\n"
        assert hanging.result_blocking(timeout=PATIENCE_S) is None
