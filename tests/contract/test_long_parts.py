"""The parts of `make long` cover all tests, and its table says what has passed."""

import os
import subprocess

import pytest

from tests.long import __main__ as runner
from tests.long.parts import PARTS, files_by_part
from tests.long.results import PASSED, Result, Results
from tests.support.pages import ROOT

TESTS = ROOT / "tests"
TINY = {"one": ("a/test_one.py",), "two": ("a/*",), "three": ("b/*",)}
TEST = """
import os, pathlib
def test_it():
    name = pathlib.Path(__file__).stem.removeprefix("test_")
    with open("ran", "a") as ran:
        print(name, file=ran)
    assert os.environ["GAIA_LONG"] == "1"
    assert not os.path.exists(f"{name}.fails")
"""


def test_each_test_file_is_in_exactly_one_part():
    """If this fails, add the new folder to a part in tests/long/parts.py."""
    collected = [*TESTS.rglob("test_*.py"), *TESTS.rglob("*_test.py")]  # pytest's defaults
    in_parts = [file for files in files_by_part(PARTS, TESTS).values() for file in files]
    assert set(collected) - set(in_parts) == set()
    assert sorted(in_parts) == sorted(set(collected))


def test_each_pattern_adds_a_file_to_its_part():
    patterns = [pattern for patterns in PARTS.values() for pattern in patterns]
    assert len(set(patterns)) == len(patterns)
    files = files_by_part({pattern: [pattern] for pattern in patterns}, TESTS)
    assert [pattern for pattern in patterns if not files[pattern]] == []


@pytest.fixture
def project(tmp_path, monkeypatch):
    for name in ("a/test_one.py", "a/deep/test_two.py", "b/test_three.py"):
        (tmp_path / "tests" / name).parent.mkdir(parents=True, exist_ok=True)
        (tmp_path / "tests" / name).write_text(TEST)
    monkeypatch.setenv("PYTEST_DISABLE_PLUGIN_AUTOLOAD", "1")
    monkeypatch.delenv("GAIA_LONG", raising=False)
    commit(tmp_path, "init")
    return tmp_path


def commit(project, *first):
    def git(*arguments):
        identity = ["-c", "user.name=test", "-c", "user.email=test@example.com"]
        command = ["git", *identity, "-c", "commit.gpgsign=false", *arguments]
        return subprocess.check_output(command, cwd=project, text=True, stderr=subprocess.PIPE)

    if first:
        git(*first)
    git("add", "tests")
    git("commit", "--allow-empty", "-m", "tests")
    return git("rev-parse", "--short=8", "HEAD").strip()


@pytest.fixture
def long(project, capfd):
    """Returns the exit code, the tests that ran, and the commit and result of each part."""

    def run(*arguments, parts=TINY):
        (project / "ran").write_text("")
        code = runner.main(arguments, parts, project)
        rows = capfd.readouterr().out.splitlines()[-len(parts) - 1 : -1]
        table = [" ".join(row[16:43].split()) for row in rows]
        return code, (project / "ran").read_text().split(), table

    return run


@pytest.mark.slow
def test_a_run_goes_on_after_a_failure_and_resumes_with_what_has_not_passed(project, long):
    old = commit(project)
    (project / "two.fails").touch()
    table = [f"{old} passed", f"{old} FAILED", f"{old} passed"]
    assert long() == (1, ["one", "two", "three"], table)
    assert long("--table") == (1, [], table)
    assert "two.fails" in (project / ".cache/long/two.xml").read_text()

    (project / "two.fails").unlink()
    new = commit(project)
    table[1] = f"{new} passed"
    assert long("--resume") == (0, ["two"], table)
    assert long("--resume") == long("--table") == (0, [], table)


@pytest.mark.slow
def test_a_named_part_runs_alone_with_the_options_and_shows_uncommitted_changes(project, long):
    dirty = f"{commit(project)}-dirty"
    (project / "tests/a/test_one.py").write_text("")
    table = ["- not run", "- not run", f"{dirty} passed"]
    assert long("--part", "three") == (0, ["three"], table)
    table[2] = f"{dirty} FAILED"
    assert long("--part", "three", "--", "-k", "nothing") == (1, [], table)


def test_an_interrupted_run_keeps_no_result_of_the_run_before(project, long, monkeypatch):
    at, outcomes = commit(project), [True] * 4

    def run_pytest(*_):
        if not outcomes:
            raise KeyboardInterrupt
        return outcomes.pop()

    monkeypatch.setattr(runner, "run_pytest", run_pytest)
    assert long() == (0, [], [f"{at} passed"] * 3)
    assert long() == (130, [], [f"{at} passed", f"{at} unfinished", "- not run"])


def test_a_part_without_files_fails_and_an_unknown_one_is_refused(project, long, capfd):
    at = commit(project)
    assert long(parts={"gone": ("c/*",)}) == (1, [], [f"{at} FAILED"])
    with pytest.raises(SystemExit, match="2"):
        long("--part", "four")
    assert "invalid choice: 'four'" in capfd.readouterr().err


def test_the_table_shows_times_and_counts_the_parts_of_this_commit(tmp_path):
    results = Results(tmp_path)
    results.save("one", Result("aaa", PASSED, 2_400))
    results.save("two", Result("bbb", PASSED, 2_461))
    assert [" ".join(line.split()) for line in results.table(list(TINY), "bbb")] == [
        "part commit result time",
        "one aaa passed 40 min 00 s",
        "two bbb passed 41 min 01 s (over 40 min)",
        "three - not run -",
        "2 of 3 parts have passed, 1 of them at bbb",
    ]


@pytest.mark.parametrize(
    ("variable", "expected"),
    [
        ("ARGS=", "PY -m tests.long -- --all -n 0"),
        ("PART=year cli", "PY -m tests.long --part year cli -- --all -n 0"),
        ("RESUME=1", "PY -m tests.long --resume -- --all -n 0"),
        ("TABLE=1", "PY -m tests.long --table -- --all -n 0"),
        ("ARGS=-k 'a or b'", "GAIA_LONG=1 PY -m pytest --all -n 0 -k 'a or b'"),
    ],
)
def test_make_runs_the_parts_unless_it_has_arguments_for_pytest(variable, expected):
    command = ["make", "--dry-run", "long", "PY=PY", "WORKERS=1", variable]
    printed = subprocess.check_output(
        command, cwd=ROOT, env={"PATH": os.environ["PATH"]}, text=True
    )
    assert printed.splitlines()[-1].split() == expected.split()
