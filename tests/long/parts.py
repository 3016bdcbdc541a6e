"""Divides the test files into parts, each of which should end within `LIMIT_MINUTES`.

A file belongs to the first part with a pattern that matches its path below tests/. `*` also matches
a slash. To split a part, put a new one before it, with some of its files. The tests of one file run
in one process, so no part is shorter than its longest file.
"""

from collections.abc import Mapping, Sequence
from fnmatch import fnmatchcase
from pathlib import Path

Parts = Mapping[str, Sequence[str]]

LIMIT_MINUTES = 40
PARTS: Parts = {
    "basics": (
        "test_*", "common/*", "contract/*", "files/*", "raft/*", "report/*", "rosters/*",
        "storage/*", "testing/*", "tls/*",
    ),
    "state-tasks": ("state/tasks/*",),
    "state": ("state/*",),
    "random-flows": ("client/test_typed_programs.py", "client/test_typed_output_order.py"),
    "changed-flows": ("client/test_typed_changed_programs.py",),
    "client": ("client/*", "grading/*"),
    "node": ("node/*", "server/*", "transport/*"),
    "services-a-l": ("services/test_[a-l]*",),
    "services-rest": ("services/*",),
    "simulation": ("sim/*",),
    "swarm": ("swarm/*",),
    "year": ("year/*",),
    "limits": ("http2/*", "limits/*"),
    "tools": ("benchmarks/*", "cost/*", "evaluation/*", "mutants/*"),
    "cli": ("cli/*",),
    "classroom": ("classroom/*", "e2e/test_full_system.py", "e2e/test_detection.py"),
    "chaos": ("chaos/*",),
    "conformance": ("e2e/test_conformance.py",),
    "sdks": (
        "e2e/test_node_package.py", "e2e/test_other_clients.py", "e2e/test_sdk_conformance.py",
    ),
    "endurance": ("e2e/test_endless_chat.py", "e2e/test_metrics_oracle.py"),
    "recorded-log": ("e2e/test_recorded_log.py",),
    "e2e-a-l": ("e2e/test_[a-l]*",),
    "e2e-rest": ("e2e/*",),
    "upgrades": ("compat/test_upgrade*", "compat/hosts/*"),
    "stored-data": ("compat/test_stored*",),
    "compat-rest": ("compat/*",),
    "web-lessons": ("web/sets/*", "web/term/*", "web/written/*"),
    "web-sign-in": ("web/engines/*", "web/join/*", "web/signin/*"),
    "web-rest": ("web/*",),
    "installation": ("deploy/*", "systemd/*"),
}  # fmt: skip


def files_by_part(parts: Parts, tests: Path) -> dict[str, list[Path]]:
    """Returns the test files of each part, from the folder `tests`."""
    left = sorted(tests.rglob("test_*.py"))
    files = {}
    for name, patterns in parts.items():
        files[name] = [
            file
            for file in left
            if any(fnmatchcase(file.relative_to(tests).as_posix(), each) for each in patterns)
        ]
        left = [file for file in left if file not in files[name]]
    return files
