"""Any pytest finds its way into `.venv`, and runs the tests that its arguments ask for."""

import os
import shutil
import subprocess
import sys
import warnings
from pathlib import Path

import pytest

from tests.support.forked_commands import python_command

ROOT = Path(__file__).resolve().parents[2]
PROJECT = """
[project]
dependencies = ["{needed}"]
[project.optional-dependencies]
test = []
dev = []
anthropic = []
nats = []
nghttp2 = []
openai = []
traces = []
web = []
[tool.pytest.ini_options]
addopts = ["--import-mode=importlib"]
markers = ["slow", "alerts"]
"""
TESTS = """
import pytest
def test_quick(): pass


@pytest.mark.slow
@pytest.mark.alerts
def test_marked(): pass
"""


def write(folder, files):
    for name, text in files.items():
        (folder / name).parent.mkdir(parents=True, exist_ok=True)
        (folder / name).write_text(text)


def run_pytest(folder, *arguments, **variables):
    environment = {k: v for k, v in os.environ.items() if not k.startswith(("PYTEST_", "MAKE"))}
    return subprocess.run(
        [*python_command(), "-m", "pytest", *arguments],
        cwd=folder,
        env=environment | {"PYTEST_DISABLE_PLUGIN_AUTOLOAD": "1"} | variables,
        input="typed\n",
        capture_output=True,
        text=True,
        check=False,
    )


def make_clone(folder, needed, setup, venv_python=""):
    """Writes a project with our conftest.py. `setup` and `venv_python` are commands of a shell."""
    shutil.copy(ROOT / "conftest.py", folder)
    files = {
        "pyproject.toml": PROJECT.format(needed=needed),
        "Makefile": f"setup setup-quick:\n\t@echo $@ >> setups; {setup}\n",
        ".venv/bin/python": f"#!/bin/sh\n{venv_python}\n",
        "tests/test_some.py": TESTS,
        "tests/test_quick.py": "def test_quick(): pass",
        "tests/e2e/test_new.py": "def test_in_folder(): pass",
        "tests/slow.txt": "# A comment.\n\ne2e\n",
    }
    write(folder, files)
    (folder / ".venv/bin/python").chmod(0o755)


@pytest.mark.parametrize("needed", ["not-installed-here", "pytest>=1000"])
def test_pytest_goes_on_in_the_venv_with_its_arguments_streams_and_exit_code(tmp_path, needed):
    python = 'read line; printf "%s|" "$@" "$line" "$PWD" "$VIRTUAL_ENV"; exit 7'
    make_clone(tmp_path, needed, 'echo "installs into [$$VIRTUAL_ENV]"', python)
    done = run_pytest(tmp_path / "tests", "-k", "a or b", "--unknown", VIRTUAL_ENV="/another")
    assert done.returncode == 7
    assert done.stdout.endswith(
        f"pytest|-k|a or b|--unknown|typed|{tmp_path}/tests|{tmp_path}/.venv|"
    )
    assert needed in done.stderr
    assert "installs into []" in done.stderr


@pytest.mark.parametrize("needed", ["pytest>=6", "pytest==1.0", "absent; sys_platform == 'none'"])
def test_an_environment_with_all_packages_is_used_as_it_is(tmp_path, needed):
    make_clone(tmp_path, needed, "true")
    assert run_pytest(tmp_path).returncode == 0
    assert not (tmp_path / "setups").exists()


@pytest.mark.parametrize(("setup", "cause"), [("false", "make setup"), ("true", "lacks absent")])
def test_a_set_up_that_does_not_help_is_tried_once(tmp_path, setup, cause):
    make_clone(tmp_path, "absent", setup, f'exec "{sys.executable}" "$@"')
    done = run_pytest(tmp_path)
    assert done.returncode == pytest.ExitCode.USAGE_ERROR
    assert cause in done.stderr.strip().splitlines()[-1]
    assert (tmp_path / "setups").read_text() == "setup-quick\n"


@pytest.mark.parametrize(
    ("folder", "arguments", "needs_tools"),
    [
        ("", "", False),
        ("", "-q -x --maxfail 2", False),
        ("", "--all", True),
        ("", "-malerts", True),
        ("", "tests/test_some.py", True),
        ("tests", "", True),
        ("", "-m metrics", True),
        ("", "-k quick", True),
        ("", "tests/test_quick.py", True),
    ],
)
def test_only_a_run_that_chooses_tests_installs_all_tools(tmp_path, folder, arguments, needs_tools):
    make_clone(tmp_path, "pytest", "true", "exit 7")
    project = tmp_path / "pyproject.toml"
    project.write_text(project.read_text().replace("dev = []", 'dev = ["absent"]'))
    assert run_pytest(tmp_path / folder, *arguments.split()).returncode == (7 if needs_tools else 0)
    assert not needs_tools or (tmp_path / "setups").read_text() == "setup\n"


@pytest.mark.parametrize("has_pytest", [True, False])
def test_make_proto_names_the_command_for_a_machine_without_pytest(tmp_path, has_pytest):
    shutil.copy(ROOT / "Makefile", tmp_path)
    shim = f"#!/bin/sh\nexit {0 if has_pytest else 127}\n"
    write(tmp_path, {"pyproject.toml": "", "protos/generate.py": "", "bin/pytest": shim})
    (tmp_path / "bin/pytest").chmod(0o755)
    variables = {"PATH": f"{tmp_path / 'bin'}{os.pathsep}{os.environ['PATH']}"}
    command = ["make", "proto", f"PYTHON={sys.executable}"]
    printed = subprocess.check_output(command, cwd=tmp_path, env=variables, text=True)
    assert ("`make pytest`" in printed) != has_pytest


def test_without_make_pytest_says_so(tmp_path):
    make_clone(tmp_path, "absent", "true")
    done = run_pytest(tmp_path, PATH=str(tmp_path))
    assert done.returncode == pytest.ExitCode.USAGE_ERROR
    assert "make setup" in done.stderr.strip().splitlines()[-1]


def test_warnings_are_errors_in_tests_but_not_in_a_foreign_plugin(tmp_path):
    with pytest.raises(DeprecationWarning):
        warnings.warn("old", DeprecationWarning, stacklevel=1)
    make_clone(tmp_path, "absent", "true", "exit 7")
    ours = (ROOT / "pyproject.toml").read_text().replace('"grpcio>=', '"absent>=')
    write(tmp_path, {"pyproject.toml": ours, "foreign.py": "import warnings; warnings.warn('old')"})
    assert run_pytest(tmp_path, "-p", "foreign").returncode == 7


@pytest.fixture
def suite(tmp_path):
    """A project with a quick test, a marked one, and one in a slow folder."""
    files = {
        "pyproject.toml": PROJECT.format(needed="pytest"),
        "tests/conftest.py": (ROOT / "tests/support/quick_run.py")
        .read_text()
        .replace("parents[1]", "parent"),
        "tests/test_some.py": TESTS,
        "tests/e2e/test_new.py": "def test_in_folder(): pass",
        "tests/slow.txt": "e2e\n",
    }
    write(tmp_path, files)
    return tmp_path


@pytest.mark.parametrize(
    ("folder", "arguments", "expected"),
    [
        ("", [], {"quick"}),
        ("tests", [], {"quick"}),
        ("", ["--all"], {"quick", "marked", "in_folder"}),
        ("", ["tests"], {"quick", "marked", "in_folder"}),
        ("", ["tests/test_some.py"], {"quick", "marked"}),
        ("tests/e2e", [], {"in_folder"}),
        ("", ["-m", "alerts"], {"marked"}),
        ("", ["-m", "slow"], {"marked", "in_folder"}),
        ("", ["-k", "in_folder"], {"in_folder"}),
    ],
)
def test_slow_tests_run_if_they_are_named(suite, folder, arguments, expected):
    lines = run_pytest(suite / folder, "-rp", *arguments).stdout.splitlines()
    assert {line.partition("::test_")[2] for line in lines if "PASSED" in line} == expected
    assert any("pytest --all" in line for line in lines) == (expected == {"quick"})


def test_a_category_imports_only_its_own_files(suite):
    marked = "import pytest\n@pytest.mark.metrics\ndef test_flow(): pass"
    files = {"tests/e2e/test_metrics_flow.py": marked, "tests/e2e/test_locks.py": "import absent"}
    write(suite, files | {"tests/web/conftest.py": "import absent"})
    done = run_pytest(suite, "-m", "metrics")
    assert (done.returncode, "1 passed" in done.stdout) == (0, True), done.stdout


SCENARIOS = """
import pytest
@pytest.fixture
def breaks_at_the_end():
    yield
    raise OSError
@pytest.mark.coordination
@pytest.mark.parametrize("number", [1, 2])
def test_a(number): pass
@pytest.mark.task_queue
@pytest.mark.parametrize("number", [1, 2])
def test_b(number): assert number == 1
@pytest.mark.metrics
def test_c(breaks_at_the_end): pass
"""


@pytest.mark.parametrize("arguments", ["", "-p xdist.plugin"])
def test_the_quick_run_ends_with_a_line_for_each_category(suite, arguments):
    write(suite, {"tests/test_stub_scenarios.py": SCENARIOS})
    lines = run_pytest(suite, *arguments.split()).stdout.splitlines()
    assert [" ".join(line.split()) for line in lines[-4:]] == [
        "coordination ok 2 of 2 scenarios passed",
        "task queue FAILED 1 of 2 scenarios passed",
        "metrics flow FAILED 0 of 1 scenarios passed",
        "full system not run 0 of 0 scenarios passed",
    ]


@pytest.mark.parametrize("arguments", ["", "-s", "--pdb", "-n0", "tests/test_some.py"])
def test_only_a_plain_run_starts_workers(suite, arguments):
    done = run_pytest(suite, "-p", "xdist.plugin", *arguments.split())
    assert done.returncode == 0
    assert ("3 workers" in done.stdout) == (not arguments)


@pytest.mark.parametrize("when", [pytest.param("during", marks=pytest.mark.uncounted), "after"])
def test_child_processes_count_no_lines_after_a_pause_of_the_counting(when: str) -> None:
    """Peers that count need three times the time, and do not start as forks."""
    program = "import sys; sys.exit('coverage' in sys.modules)"
    assert subprocess.run([sys.executable, "-c", program], check=False).returncode == 0


def test_pytest_prints_its_help():
    command = [sys.executable, "-m", "pytest", "--help"]
    assert "--all" in subprocess.check_output(command, cwd=ROOT, text=True)
