"""The pages for contributors, and the map in each folder's `__init__.py`, agree with the files."""

import ast
import re

import pytest

from tests.support.pages import ROOT

PAGE = ROOT / "docs" / "architecture.md"
PATH = re.compile(r"`((?:[\w-]+/)*(?:[\w.-]+\.(?:py|proto|ts|txt|toml)|[\w-]+/))`")
PACKAGE = ROOT / "gaia_grpc"
SOURCES = sorted([*PACKAGE.rglob("*.py"), *(ROOT / "tools").rglob("*.py")])
BASES = {
    "docs/architecture.md": ("gaia_grpc", "gaia_grpc/common"),
    "docs/extending.md": ("gaia_grpc",),
    "TESTING.md": ("gaia_grpc", "tests"),
    "tests/README.md": ("tests", "tests/e2e", "tests/services"),
}
"""The folders in which the paths of a page may begin, besides the project's."""
NOT_IN_A_CLONE = {"answers/", "htmlcov/"}
EXAMPLE_NAME = re.compile("label|get_?task_?state", re.I)
FILE = re.compile(r"\b\w+\.py\b")
DOCSTRINGS = {
    path.parent.relative_to(ROOT).as_posix(): ast.get_docstring(ast.parse(path.read_bytes()))
    for path in SOURCES
    if path.name == "__init__.py"
}
MAPS = {
    folder: text
    for folder, text in DOCSTRINGS.items()
    if re.search(r"^ *\w+\.py", text or "", re.M)
}
"""The docstrings that list files, by folder."""


def named_paths(page):
    """Returns the file or folder of each path on the page; None if there is none."""
    text = (ROOT / page).read_text(encoding="utf-8")
    text = re.sub(r"\[`[^`]+`\]", "", text)  # test_pages.py checks links
    named = set(PATH.findall(text)) - NOT_IN_A_CLONE
    bases = [ROOT / base for base in (*BASES[page], "")]
    return {name: next((at / name for at in bases if (at / name).exists()), None) for name in named}


@pytest.mark.parametrize("page", BASES)
def test_each_file_and_folder_that_a_page_names_exists(page):
    paths = named_paths(page)
    assert len(paths) > (30 if page == "docs/architecture.md" else 4)
    assert sorted(name for name, path in paths.items() if path is None) == []


def test_each_name_in_the_recipes_occurs_in_one_of_their_files():
    page = "docs/extending.md"
    files = [path for path in named_paths(page).values() if path and path.is_file()]
    words = set(re.findall(r"\w+", " ".join(path.read_text(encoding="utf-8") for path in files)))
    quoted = re.findall(r"`([\w.]+)`", PATH.sub("", (ROOT / page).read_text(encoding="utf-8")))
    names = {name for each in quoted for name in each.split(".") if not EXAMPLE_NAME.search(name)}
    assert len(names) > 30
    assert names - words == set()


def test_code_map_has_every_folder() -> None:
    folders = {each.parent.name for each in (ROOT / "gaia_grpc").glob("*/__init__.py")}
    table = (
        PAGE.read_text(encoding="utf-8").partition("## Map of the code")[2].partition("\n## ")[0]
    )
    assert not folders - set(re.findall(r"`(\w+)/`", table))


@pytest.mark.parametrize("folder", MAPS)
def test_a_folders_map_lists_its_files_and_no_others(folder):
    text = MAPS[folder]
    here = {path.stem for path in (ROOT / folder).glob("*.py")}
    assert here - {"__init__", "__main__", *re.findall(r"\w+", text)} == set()
    assert set(re.findall(r"^ *(\w+)\.py", text, re.M)) - here == set()
    below = {path.parent.name for path in (ROOT / folder).glob("*/__init__.py")}
    assert below - set(re.findall(r"(\w+)/", text)) == set()
    anywhere = {path.name for path in SOURCES}
    assert set(FILE.findall(text)) - anywhere == set()
