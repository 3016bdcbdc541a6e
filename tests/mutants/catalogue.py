"""Defines a mutant, and collects those of all lists.

A mutant is one deliberate bug: a text in one file of the product, its replacement, and the tests
that must fail with it. The old text must be in the file exactly once. A test checks that, so each
change of the code updates its mutants too.
"""

import re
from dataclasses import dataclass
from functools import cache
from importlib import import_module
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]

BUG_CLASSES: dict[str, str] = {
    "B1": "term or vote not on disk before the reply",
    "B2": "acknowledged before it is on disk",
    "B3": "entry of an old term committed by counting",
    "B4": "late append truncates what is there",
    "B5": "tail after a conflict is kept",
    "B6": "acknowledged index beyond what was sent",
    "B7": "commit index goes back, or beyond what was verified",
    "B8": "commit index stored ahead of the log",
    "B9": "stale read from a deposed or paused leader",
    "B10": "read before the leader's own entry is committed",
    "B11": "two leaders in a term",
    "B12": "the term decreases",
    "B13": "a peer that reconnects replaces a healthy leader",
    "B14": "partial connectivity causes endless elections",
    "B15": "a leader with a hung disk stays leader",
    "B16": "an old leader expires leases",
    "B17": "a change of leader restarts or shortens timers",
    "B18": "applied index and state disagree",
    "B19": "a retry applies twice, or does not return the first result",
    "B20": "snapshot and log do not match",
    "B21": "damage in the middle of a file is taken for a torn tail",
    "B22": "a damaged snapshot makes the peer delete data",
    "B23": "an error of fsync is ignored",
    "B24": "a full disk leaves a peer that cannot start",
    "B25": "unsafe change of members",
    "B26": "a wiped peer votes",
    "B27": "apply is not deterministic",
    "B28": "a stream repeats, reorders or drops events",
    "B29": "a rejected change becomes visible",
    "B30": "replication stalls for ever",
    "B31": "a late fsync counts for what was overwritten since",
}
"""Classes of bugs that other systems had. Each has a test `test_bNN_...` and a mutant."""

LISTS = (
    "core", "disk", "peers", "above", "work", "model_work", "calls", "answers", "liveness",
    "network", "students", "access", "system", "controls", "flows",
)  # fmt: skip
"""Modules of this folder that define `MUTANTS`."""

DEFAULT_LIMIT_S = 60.0


@dataclass(frozen=True, slots=True)
class Mutant:
    """One deliberate bug."""

    bug: str
    """A class of `BUG_CLASSES`, or another word for a rule that no class covers."""
    name: str
    path: str
    """Below the root, as in `gaia_grpc/raft/log.py`."""
    old: str
    new: str
    tests: tuple[str, ...]
    """`path::test` below the root; at least one must fail."""
    limit_s: float = DEFAULT_LIMIT_S
    """Tests that run longer count as failed, because some mutants make them hang."""
    fast: bool = False
    """Runs in `make test` too, not only in `make mutants`."""

    @property
    def label(self) -> str:
        """Class and name, as in the output."""
        return f"{self.bug} {self.name}"

    def apply(self, text: str) -> str:
        """Returns the mutated text. Raises `ValueError` unless `text` has the old one once."""
        found = text.count(self.old)
        if found != 1:
            raise ValueError(f"{self.label}: {self.path} has its text {found} times, not once")
        return text.replace(self.old, self.new)


@cache
def all_mutants() -> tuple[Mutant, ...]:
    """Returns the mutants of all lists, sorted by class."""
    found: list[Mutant] = []
    for name in LISTS:
        found += import_module(f"tests.mutants.{name}").MUTANTS
    return tuple(sorted(found, key=lambda mutant: (_number(mutant.bug), mutant.name)))


def _number(bug: str) -> int:
    return int(bug[1:]) if bug in BUG_CLASSES else len(BUG_CLASSES) + 1


@cache
def named_tests() -> frozenset[str]:
    """Returns all test functions of the suite as `path::name`."""
    pattern = re.compile(r"^ *(?:async )?def (test_\w+)", re.MULTILINE)
    return frozenset(
        f"{path.relative_to(ROOT).as_posix()}::{name}"
        for path in sorted((ROOT / "tests").rglob("test_*.py"))
        for name in pattern.findall(path.read_text(encoding="utf-8"))
    )


def prefix_of(bug: str) -> str:
    """Returns how the names of a class's tests begin: `test_b04_` for B4."""
    return f"test_b{int(bug[1:]):02d}_"
