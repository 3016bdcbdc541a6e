"""A lazy import fails only at its first use, and `help()` uses each one."""

import ast
from importlib import import_module

import pytest

from tests.support.pages import ROOT


@pytest.mark.slow
def test_each_lazily_imported_name_exists():
    imports = [
        node
        for path in ROOT.glob("gaia_grpc/**/*.py")
        if "\nlazy " in (text := path.read_text(encoding="utf-8"))
        for node in ast.parse(text).body
        if isinstance(node, ast.ImportFrom) and node.is_lazy
    ]
    assert len(imports) > 100
    for node in imports:
        for each in node.names:
            if not hasattr(import_module(node.module), each.name):
                import_module(f"{node.module}.{each.name}")
