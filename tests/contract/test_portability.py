"""The README's commands need nothing that only Linux has. `.ci/first-run` runs them that way."""

import os
import shutil
import subprocess
import sys
import venv

import pytest

from tests.contract.test_environment import make_clone
from tests.support.quick_run import TESTS
from tests.support.skips import NEEDS_LINUX

ROOT = TESTS.parent
PROBE = """
import os, resource, socket
try:
    socket.socket().bind(("127.0.0.2", 0))
except OSError:
    print("refused")
print(os.path.exists("/proc/self"), hasattr(os, "fdatasync"))
print(resource.getrlimit(resource.RLIMIT_NOFILE)[0])
"""


def make(folder, target, *, failing):
    """Runs the Makefile as GNU make 3.81 does, with a Python that fails for these arguments."""
    for name in ("Makefile", "pyproject.toml"):
        shutil.copy(ROOT / name, folder)
    scripts = {
        ".venv/bin/python": f'echo "$*"; case "$*" in *"{failing}"*) exit 1;; esac',
        "js/install-tools.sh": "",
        "tests/support/in-memory": '"$@"',
    }
    for name, script in scripts.items():
        (folder / name).parent.mkdir(parents=True, exist_ok=True)
        (folder / name).write_text(f"#!/bin/sh\n{script}\n")
        (folder / name).chmod(0o755)
    command = ["make", ".SHELLFLAGS=-c", f"PYTHON={sys.executable}", target]
    environment = {"PATH": os.environ["PATH"]}
    return subprocess.run(command, cwd=folder, env=environment, capture_output=True, text=True)


def test_a_failed_installation_stops_an_old_make_and_is_retried(tmp_path):
    assert make(tmp_path, "setup-run", failing="pip install").returncode != 0
    retry = make(tmp_path, "setup-run", failing="nothing")
    assert (retry.returncode, "pip install" in retry.stdout) == (0, True)


def test_a_pipe_hides_no_failed_test_from_an_old_make(tmp_path):
    assert make(tmp_path, "suite", failing="nothing").returncode == 0
    assert make(tmp_path, "suite", failing="-m pytest").returncode != 0


def test_the_example_installs_no_development_tools(tmp_path):
    lines = make(tmp_path, "example", failing="nothing").stdout.splitlines()
    assert [line.split()[-1] for line in lines if "pip install" in line] == [".[example,fast]"]


def test_pip_prefers_an_older_wheel_to_compiling(tmp_path):
    output = make(tmp_path, "setup-run", failing="nothing").stdout
    assert "--prefer-binary" in output


@pytest.mark.slow
def test_pytest_raises_a_low_limit_on_open_files(tmp_path):
    make_clone(tmp_path, "pytest", "true")
    test = "import os\ndef test_many(): [os.dup(1) for _ in range(300)]"
    (tmp_path / "tests/test_some.py").write_text(test)
    command = ["bash", "-c", 'ulimit -Sn 256; "$0" -m pytest', sys.executable]
    environment = {"PATH": os.environ["PATH"], "PYTEST_DISABLE_PLUGIN_AUTOLOAD": "1"}
    assert subprocess.run(command, cwd=tmp_path, env=environment).returncode == 0


def test_each_test_that_needs_linux_exists():
    for requirement in NEEDS_LINUX:
        for test in requirement.tests:
            file, _, name = test.partition("::")
            assert f"def {name}" in (TESTS / file).read_text(), test


@pytest.mark.slow
def test_the_simulated_mac_restricts_a_child_with_an_empty_environment(tmp_path):
    venv.create(tmp_path, symlinks=True)
    command = [ROOT / ".ci/like-macos", tmp_path, "env", "-i", tmp_path / "bin/python", "-c", PROBE]
    assert subprocess.check_output(command, text=True).split() == [
        "refused",
        "False",
        "False",
        "256",
    ]
    assert list(tmp_path.rglob("*.pth")) == []


@pytest.mark.slow
def test_tests_that_need_linux_are_skipped_elsewhere_with_their_reason():
    files = ["tests/services/test_binding.py", "tests/transport/test_peers_change.py"]
    options = ["-p", "like_macos", "-p", "no:cacheprovider", "-k", "all_addresses or twenty_moves"]
    done = subprocess.run(
        [sys.executable, "-m", "pytest", *options, *files],
        cwd=ROOT,
        env=os.environ | {"CI": "", "PYTHONPATH": str(ROOT / ".ci")},
        capture_output=True,
        text=True,
    )
    assert done.returncode == 0, done.stdout + done.stderr
    assert "needs Linux: /proc" in done.stdout
    assert "needs Linux: loopback addresses" in done.stdout
