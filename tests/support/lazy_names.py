"""Replaces a function that other modules import with `lazy from`."""

import ast
import pkgutil
from collections import defaultdict
from functools import cache
from pathlib import Path

ROOT = Path(__file__).parents[2]


@cache
def _lazy_names():
    """Maps the full name of each lazily imported object to its names in the importers."""
    found = defaultdict(list)
    for path in ROOT.glob("gaia_grpc/cli/**/*.py"):
        importer = ".".join(path.relative_to(ROOT).with_suffix("").parts)
        for node in ast.parse(path.read_bytes()).body:
            for each in node.names if isinstance(node, ast.ImportFrom) and node.is_lazy else ():
                found[f"{node.module}.{each.name}"].append(f"{importer}.{each.asname or each.name}")
    return found


def replace_everywhere(monkeypatch, name, value):
    """A lazy name is bound at its first use. It would miss the value, or keep it after the test."""
    for each in (*_lazy_names()[name], name):
        owner, _, attribute = each.rpartition(".")
        monkeypatch.setattr(pkgutil.resolve_name(owner), attribute, value)
