"""The mechanical mutants of a small project get the right verdicts."""

import os
import subprocess
import sys
from pathlib import Path

import pytest

from tests.mutants.catalogue import ROOT
from tests.mutants.mechanical.lines import chosen_lines

RELEASED = """\
def untouched(values):
    return min(values)
"""
ADDED = """

def may_vote(member):
    return member["is_voter"] and not member["is_lost"]


def newest(members):
    return max(each["index"] for each in members if each["is_voter"])


def drain(queue, log):
    while queue:
        queue.pop()
    log.append("drained")


def reached_once(log):
    log.clear()


def may_join(member):
    return (name := member["name"]) and member["roles"].index("voter") < len(name)


def fill(table):
    table["first"] = 1


def note(log):
    log.append("unread")
"""
TESTS = """\
from pathlib import Path

import pytest
from shop.rules import drain, fill, may_join, may_vote, newest, note, reached_once

seen = []


def test_a_learner_does_not_vote():
    assert not may_vote({"is_voter": False, "is_lost": False})


def test_the_newest_index_is_found():
    pairs = ((1, True), (3, True), (2, False))
    assert newest([{"index": index, "is_voter": votes} for index, votes in pairs]) == 3


def test_a_member_without_the_role_is_an_error():
    with pytest.raises(ValueError):
        may_join({"name": "n1", "roles": []})


def test_a_member_needs_a_name():
    assert not may_join({"name": "", "roles": ["voter"]})


def test_a_queue_is_drained():
    seen.append("drained")
    drain([1], [])


def test_that_needs_the_one_before():
    drain([], [])
    assert seen


def test_that_takes_another_path_each_time():
    if not Path("marker").exists():
        Path("marker").touch()
        reached_once([])


@pytest.fixture(scope="module")
def table():
    fill(made := {})
    return made


def test_that_only_makes_the_shared_table(table):
    assert table is not None


def test_the_shared_table_is_filled(table):
    assert table == {"first": 1}


def test_that_is_slower_and_fails_after_the_next_one():
    note([])
    sum(range(3_000_000))
    assert "later" not in seen


def test_that_is_quicker():
    note([])
    seen.append("later")


def test_that_always_fails():
    assert may_vote({"is_voter": True, "is_lost": True})
"""

CLOCKS = """\
class Clock:
    def __init__(self, now_ms, outage_ms):
        self.now_ms, self.outage_ms = now_ms, outage_ms

    @property
    def work_ms(self):
        return max(self.now_ms - self.outage_ms, 0)


def due(clock):
    return clock.now_ms + 5 if clock else 0


def stamp(clock):
    return clock.now_ms


def note(clock, log):
    log.append(clock.now_ms)


def entry(term, index):
    return [term, index]


def without_siblings(page, peer, clocks):
    term = peer.term
    found = [term, page.now_ms, clocks.pop().now_ms]
    index = len(found)
    return found
"""
CLOCK_TESTS = """\
from types import SimpleNamespace

from shop.clocks import Clock, due, entry, note, stamp, without_siblings


def test_after_an_outage():
    assert due(Clock(100, 30)) == 105
    note(Clock(100, 30), [])


def test_without_an_outage():
    assert stamp(Clock(100, 0)) == 100


def test_an_entry_begins_with_its_term():
    assert entry(2, 7)[0] == 2


def test_names_whose_sibling_is_missing_unbound_or_of_another_type():
    clocks = [Clock(1, 0), Clock(9, 2)]
    page, peer = SimpleNamespace(now_ms=4), SimpleNamespace(term=3, index="first")
    assert without_siblings(page, peer, clocks) == [3, 4, 9]
    assert len(clocks) == 1
"""


def commit_all(folder):
    git = ["git", "-c", "user.name=test", "-c", "user.email=test@example.org"]
    for words in (["init"], ["add", "."], ["commit", "--no-gpg-sign", "--message=change"]):
        subprocess.run([*git, *words], cwd=folder, check=True, capture_output=True)


@pytest.fixture
def mutants(tmp_path):
    """Returns a function that runs the tool in the project, and returns its exit code and lines."""
    rules = tmp_path / "shop" / "rules.py"
    rules.parent.mkdir()
    rules.write_text(RELEASED)
    (tmp_path / "test_rules.py").write_text(TESTS)
    commit_all(tmp_path)
    rules.write_text(RELEASED + ADDED)

    def run(*arguments):
        plugins = {"PYTEST_DISABLE_PLUGIN_AUTOLOAD": "1", "PYTEST_ADDOPTS": "-p xdist -p timeout"}
        done = subprocess.run(
            [sys.executable, "-m", "tests.mutants", "--wait=60", *arguments],
            cwd=tmp_path,
            env=os.environ | plugins | {"PYTHONPATH": str(ROOT)},
            capture_output=True,
            text=True,
            check=False,
        )
        assert rules.read_text() == RELEASED + ADDED
        lines = done.stdout.strip().splitlines()
        return done.returncode, [" ".join(line.split()) for line in lines]

    return run


@pytest.mark.parametrize("place", ["shop", "shop/parts"])
def test_only_the_changed_lines_of_a_moved_file_are_chosen(place, tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    (parts := Path("shop/parts")).mkdir(parents=True)
    for name, text in (("rules.py", ADDED), ("same.py", TESTS)):
        Path("shop", name).write_text(text)
    commit_all(tmp_path)
    Path("shop/same.py").rename(parts / "same.py")
    Path("shop/rules.py").rename(parts / "rules.py").write_text(RELEASED + ADDED)
    (parts / "new.py").write_text("LIMIT = 1\n")
    commit_all(tmp_path)
    assert chosen_lines([Path(place)], "HEAD~") == {
        parts / "new.py": {1},
        parts / "rules.py": {1, 2},
        parts / "same.py": set(),
    }


def test_each_changed_line_is_broken_and_only_a_reliable_failure_kills(mutants, tmp_path):
    chosen = ("--in", "shop", "--tests", "test_rules.py")
    code, lines = mutants(*chosen, "--since", "HEAD", "--killed")
    verdicts = [line.partition("` (")[0].replace("shop/rules.py:", "") for line in lines[2:13]]
    assert lines[1].endswith("fails without a mutant: test_rules.py::test_that_always_fails")
    assert [line.removesuffix("`") for line in verdicts] == [
        'killed 6:12 drop the operand `member["is_voter"]',
        'untested 6:35 drop the operand `not member["is_lost"]',
        'survived 10:53 drop the filter `each["is_voter"]',
        'killed 10:12 use min in `max(each["index"] for each in members if each["is_voter"])',
        "timeout 15:9 drop the statement `queue.pop()",
        'survived 16:5 drop the statement `log.append("drained")',
        "not applied 20:5 drop the statement `log.clear()",
        'survived 24:13 drop the operand `name := member["name"]',
        'killed 24:41 drop the operand `member["roles"].index("voter") < len(name)',
        'killed 28:5 drop the statement `table["first"] = 1',
        'survived 32:5 drop the statement `log.append("unread")',
    ]
    assert lines[13].endswith("4 killed, 4 survived, 1 untested, 1 timeout, 1 not applied")
    assert (code, lines[14][:31]) == (2, "error: a mutant was not applied")

    (tmp_path / "earlier.txt").write_text(lines[4])
    code, again = mutants(*chosen, "--again", "earlier.txt")
    assert (code, again[2:-1]) == (1, [lines[4]])

    (tmp_path / "earlier.txt").write_text(f"{lines[2]}\n{lines[4].replace(':10:', ':9:')}")
    code, [error] = mutants(*chosen, "--again", "earlier.txt")
    assert (code, "has moved: shop/rules.py:9:53" in error) == (2, True)


def test_a_name_is_swapped_only_for_a_sibling_that_exists(mutants, tmp_path):
    (tmp_path / "shop" / "clocks.py").write_text(CLOCKS)
    (tmp_path / "test_clocks.py").write_text(CLOCK_TESTS)

    def verdicts(*options):
        code, lines = mutants("--in", "shop/clocks.py", "--tests", "test_clocks.py", *options)
        assert code == 1
        return [line.partition("` (")[0].removesuffix("`") for line in lines[1:-1]]

    siblings = verdicts("--killed", "--kind", "siblings")
    assert [line.replace("shop/clocks.py:", "") for line in siblings] == [
        "killed 11:12 use clock.work_ms for `clock.now_ms",
        "untested 15:12 use clock.work_ms for `clock.now_ms",
        "survived 19:16 use clock.work_ms for `clock.now_ms",
        "killed 23:13 use index for `term",
        "survived 23:19 use term for `index",
    ]
    both = verdicts("--killed")
    assert set(siblings) < set(both)
    # No test reads the property: only the switches do, to compare the siblings.
    assert "untested shop/clocks.py:7:16 use min in `max(self.now_ms - self.outage_ms, 0)" in both


def test_tests_that_import_another_copy_of_the_code_are_an_error(mutants, tmp_path):
    copy = tmp_path / "installed" / "shop"
    copy.mkdir(parents=True)
    (copy / "rules.py").write_text(RELEASED + ADDED)
    (tmp_path / "conftest.py").write_text("import sys\nsys.path.insert(0, 'installed')\n")
    (copy / "__init__.py").touch()
    code, lines = mutants("--in", "shop", "--tests", "test_rules.py")
    assert code == 2
    assert lines == ["error: no mutant was applied: the tests import another shop/rules.py"]


def test_a_test_file_that_connects_at_its_import_is_an_error(mutants, tmp_path):
    code = "from gaia_grpc.client import connect_blocking\n"
    code += "connect_blocking('127.0.0.1:1', connect_timeout=0).close()\n"
    (tmp_path / "test_rules.py").write_text(code + TESTS)
    code, lines = mutants("--in", "shop", "--tests", "test_rules.py")
    assert code == 2
    assert lines == ["error: a test file connects at its import, so no fork could connect"]
