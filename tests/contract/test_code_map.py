"""docs/architecture.md and the map in each folder's `__init__.py` agree with the files."""

from __future__ import annotations

import ast
import re

import pytest

from tests.support.pages import ROOT

PAGE = ROOT / "docs" / "architecture.md"
PATH = re.compile(r"`((?:[\w-]+/)*(?:[\w-]+\.py|[\w-]+/))`")
PACKAGE = ROOT / "gaia_grpc"
FILE = re.compile(r"\b\w+\.py\b")
DOCSTRINGS = {
    path.parent.relative_to(PACKAGE).as_posix(): ast.get_docstring(ast.parse(path.read_bytes()))
    for path in sorted(PACKAGE.rglob("__init__.py"))
}
MAPS = {
    folder: text
    for folder, text in DOCSTRINGS.items()
    if re.search(r"^ *\w+\.py", text or "", re.M)
}
"""The docstrings that list files, by folder."""


def test_files_and_folders_of_the_code_map_exist() -> None:
    named = PATH.findall(PAGE.read_text(encoding="utf-8"))
    assert len(named) > 30
    missing = [
        path
        for path in named
        if not (ROOT / "gaia_grpc" / path).exists() and not (ROOT / path).exists()
    ]
    assert not missing


def test_code_map_has_every_folder() -> None:
    folders = {each.parent.name for each in (ROOT / "gaia_grpc").glob("*/__init__.py")}
    table = (
        PAGE.read_text(encoding="utf-8").partition("## Map of the code")[2].partition("\n## ")[0]
    )
    assert not folders - set(re.findall(r"`(\w+)/`", table))


@pytest.mark.parametrize("folder", MAPS)
def test_a_folders_map_lists_its_files_and_no_others(folder):
    text = MAPS[folder]
    here = {path.stem for path in (PACKAGE / folder).glob("*.py")}
    assert here - {"__init__", "__main__", *re.findall(r"\w+", text)} == set()
    assert set(re.findall(r"^ *(\w+)\.py", text, re.M)) - here == set()
    below = {path.parent.name for path in (PACKAGE / folder).glob("*/__init__.py")}
    assert below - set(re.findall(r"(\w+)/", text)) == set()
    anywhere = {path.name for path in PACKAGE.rglob("*.py")}
    assert set(FILE.findall(text)) - anywhere == set()
