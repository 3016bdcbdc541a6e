"""Finds code that is kept only so that programs below the floor run: `python -m tests.compat.debt`.

`make check` runs it. After `SERVED_LEVEL` has risen, it lists what must go; see `record.py`.
"""

import ast
import re
import subprocess
import sys
from pathlib import Path

from packaging.version import Version

from gaia_grpc.common.levels import SERVED_LEVEL
from gaia_grpc.state.base import commands
from gaia_grpc.state.base.declarations import COMMANDS
from tests.compat.releases import ORACLE, SUPPORTED

READERS_OF_STORED_DATA = (
    "gaia_grpc/state/",
    "gaia_grpc/storage/",
    "gaia_grpc/node/loop/real_time.py",  # renews a restored backup before its level rises
    "gaia_grpc/client/_typed/replay/",
    "gaia_grpc/client/_typed/values/",
    "gaia_grpc/client/_typed/waits/_children.py",
    "gaia_grpc/client/_typed/_status.py",
    "gaia_grpc/files/people.py",
    "protos/gaia/command/",
)
"""Only these may know of earlier releases and levels."""
WRONG_PORTS = ("gaia_grpc/cli/connect.py", "gaia_grpc/tls/joining.py")
"""Here UNIMPLEMENTED means that the address is not the one that the user meant."""
SOURCES = ("gaia_grpc/", "js/src/", "js/node/src/", "examples/")
CLIENTS = ("gaia_grpc/client/", "gaia_grpc/cli/", "gaia_grpc/web/", "gaia_grpc/rosters/", "js/")
READ = re.compile(r"(?!.*(\.bundle\.js|/vendor/|/web/sdk/)).*\.(py|js|ts|go|proto)")
OLD_PROGRAM = re.compile(r"tests/compat/(?:programs/)?([\d.]+\d)(?:/api|/manual)?\.tar\.xz")
MECHANISM = ("FEATURE_LEVEL", "FIRST_LEVEL")
"""These constants name no rule."""


def is_retired_level(node, floor):
    text = ast.unparse(node)
    if found := re.fullmatch(r"COMMANDS\['(\w+)'\]\.level", text):
        return COMMANDS[found[1]].level <= floor
    name = text.rpartition(".")[2]
    is_rule = re.fullmatch(r"[A-Z_]+_LEVEL", name) and name not in MECHANISM
    return bool(is_rule) and getattr(commands, name, floor + 1) <= floor


def is_gate(node, floor):
    """Returns whether it tests a level that every served cluster has."""
    if isinstance(node, ast.Compare):
        parts = [node.left, *node.comparators]
        is_about_level = any(ast.unparse(each).endswith("feature_level") for each in parts)
    elif isinstance(node, ast.Call):
        parts, is_about_level = node.args, ast.unparse(node.func).endswith("has_level")
    else:
        return False
    numbers = [each.value for each in parts if isinstance(each, ast.Constant)]
    names = [each for each in parts if isinstance(each, ast.Name | ast.Attribute)]
    return any(is_retired_level(each, floor) for each in names) or (
        is_about_level and any(each in range(2, floor + 1) for each in numbers)
    )


def catches_unimplemented(node):
    if isinstance(node, ast.Call) and ast.unparse(node.func).endswith(("suppress", "isinstance")):
        return "UnimplementedError" in ast.unparse(node)
    is_handler = isinstance(node, ast.ExceptHandler) and node.type is not None
    return is_handler and "UnimplementedError" in ast.unparse(node.type)


def debts_in_python(name, text, floor):
    if not re.search("_LEVEL|level|UnimplementedError", text):
        return
    for node in ast.walk(ast.parse(text)):
        if not name.startswith(READERS_OF_STORED_DATA) and is_gate(node, floor):
            yield node.lineno, "a gate for a level that every served cluster has"
        if not name.startswith(WRONG_PORTS) and catches_unimplemented(node):
            yield node.lineno, "a fallback for a peer that lacks an RPC"


def debts_in_line(name, line, floor, oldest):
    is_source = name.startswith(SOURCES)
    may_know = name.startswith(READERS_OF_STORED_DATA) or not name.startswith((*SOURCES, "protos/"))
    levels = re.findall(r"(?i)\b(?:feature|from|below|at|before|needs|since) level (\d+)", line)
    if not may_know and any(int(each) <= floor for each in levels):
        yield "words about a level that every served cluster has"
    releases = re.findall(r"(?<![\w.])0\.\d{1,2}\.0(?![\w.]\d)", line)
    if is_source and not may_know and any(Version(each) < Version(oldest) for each in releases):
        yield "words about a release whose programs are not supported"
    if not may_know and re.search(r"(?i)\bolder (peer|cluster|leader|web process|SDK)", line):
        yield "words about an older program"
    if name.startswith(CLIENTS) and re.search(r'[!=]==? "FEATURE_LEVEL"|"FEATURE_LEVEL":', line):
        yield "a client that tests the reason FEATURE_LEVEL"
    if name.startswith("gaia_grpc/web/static/") and '"UNIMPLEMENTED"' in line:
        yield "a fallback for a peer that lacks an RPC"
    # The Node package marks options that it never had, as a hint for users of other queues.
    is_deprecated = re.search(r"(?i)DeprecationWarning|\bdeprecated\b(?! There is no such)", line)
    if name.startswith((*SOURCES, "protos/")) and is_deprecated:
        yield "a deprecated name"
    if name.startswith("gaia_grpc/cli/") and "hidden=True" in line:
        yield "a hidden command or option"
    if is_source and re.fullmatch(r"from \S+ import (\w+) as \1", line):
        yield "a name that is exported from an earlier place"


def debts(name, text, floor=SERVED_LEVEL, oldest=SUPPORTED[-1]):
    """Yields the line and the kind of each piece of debt in a file."""
    if found := OLD_PROGRAM.fullmatch(name):
        is_oracle = found[1] == ORACLE and "manual" not in name
        if Version(found[1]) < Version(oldest) and not is_oracle:
            yield 1, "a program or manual that is not supported"
        return
    if name.startswith("gaia_grpc/") and name.endswith(".py"):
        yield from debts_in_python(name, text, floor)
    for number, line in enumerate(text.split("\n"), 1):
        yield from ((number, kind) for kind in debts_in_line(name, line, floor, oldest))


def main():
    root = Path(__file__).parents[2]
    listing = ["git", "ls-files", "-zco", "--exclude-standard", *SOURCES, "protos", "tests/compat"]
    names = subprocess.check_output(listing, cwd=root, text=True).split("\0")
    found = [
        f"{name}:{number}: {kind}"
        for name in names
        if (root / name).is_file()
        for text in [(root / name).read_text(encoding="utf-8") if READ.fullmatch(name) else ""]
        for number, kind in debts(name, text)
    ]
    print(*found, f"{len(found)} pieces of code for programs below level {SERVED_LEVEL}", sep="\n")
    return bool(found)


if __name__ == "__main__":
    sys.exit(main())
