"""Links, paths, commands and tables of the manual agree with the project."""

import re
import shlex
from collections.abc import Iterator
from functools import cache
from pathlib import Path

import pytest

from gaia_grpc.cli.commands import WITH_SCHOOL, make_program
from gaia_grpc.cli.secure.credentials import add_option
from gaia_grpc.client import presets
from gaia_grpc.state.base.commands import FEATURE_LEVEL, FIRST_LEVEL
from tests.support.pages import FENCED, ROOT, name_of, pages

PAGES = {name_of(page): page.read_text(encoding="utf-8") for page in pages()}
MANUAL = "\n".join(PAGES.values())

PROGRAM = add_option(make_program())
PATH = re.compile(r"(?<![\w./-])(?:gaia_grpc|tests|protos|docs)/[\w./*-]*")
"""A path from the project's folder, in text, code or a command."""
NAMING_PAGES = ("gaia_grpc", "tools", "deploy", "protos", "js/src")
TARGETS = re.findall(r"^([a-z-]+):", (ROOT / "Makefile").read_text(encoding="utf-8"), re.M)


@pytest.mark.parametrize("name", PAGES)
def test_each_link_leads_to_a_file_and_heading(name: str) -> None:
    text = FENCED.sub("", PAGES[name])
    broken = []
    for target in re.findall(r"\]\(([^)\s]+)\)", text):
        if re.match(r"https?://", target):
            continue
        file, _, anchor = target.partition("#")
        path = (ROOT / name).parent / file if file else ROOT / name
        if not path.exists() or (anchor and anchor not in anchors(path)):
            broken.append(target)
    assert broken == []


@pytest.mark.parametrize("name", PAGES)
def test_each_path_exists(name: str) -> None:
    text = re.sub(r" +# .*", "", PAGES[name])  # a comment may name a file that is created then
    paths = {found.rstrip(".") for found in PATH.findall(text)}
    assert [path for path in sorted(paths) if not any(ROOT.glob(path))] == []


@pytest.mark.parametrize("name", PAGES)
def test_each_command_exists_with_its_options(name: str) -> None:
    assert [fault for command in commands(PAGES[name]) if (fault := fault_of(command))] == []


def test_the_index_lists_each_page() -> None:
    links = re.findall(r"^\| \[.+?\]\(([^)#\s]+)\)", PAGES["docs/README.md"], re.M)
    listed = [name_of((ROOT / "docs" / link).resolve()) for link in links]
    assert sorted(listed) == sorted(PAGES.keys() - {"README.md", "docs/README.md"})
    assert "](docs/README.md)" in PAGES["README.md"]


def test_each_page_that_the_product_names_exists() -> None:
    files = [path for folder in NAMING_PAGES for path in (ROOT / folder).rglob("*")]
    named = {
        (name_of(path), page.decode())
        for path in (*files, *(ROOT / "js").glob("*.*"), ROOT / "Makefile")
        if path.is_file() and path.suffix != ".pyc"
        for page in re.findall(rb"(?<![\w./-])docs/[\w/-]+\.md", path.read_bytes())
    }
    assert {".py", ".yaml"} <= {Path(file).suffix for file, _ in named}
    assert sorted((file, page) for file, page in named if page not in PAGES) == []


def test_the_code_describes_each_feature_level_after_the_first() -> None:
    source = (ROOT / "gaia_grpc/state/base/commands.py").read_text(encoding="utf-8")
    levels = [int(level) for level in re.findall(r"^ {3}([ \d]\d)  \S", source, re.M)]
    assert levels == list(range(FIRST_LEVEL + 1, FEATURE_LEVEL + 1))


def test_the_manual_names_each_command_that_follows_a_school() -> None:
    [names] = re.findall(r"`GAIA_SCHOOL`, the commands (.+?) go to", " ".join(MANUAL.split()))
    assert sorted(re.findall(r"`(\w+)`", names)) == sorted(WITH_SCHOOL)


def test_table_of_apps_names_the_metrics_that_the_presets_send() -> None:
    rows = dict(re.findall(r"^\| `(\w+)` \| ([\w, ]+) \| those of any app", MANUAL, re.M))
    kinds = presets.App.__subclasses__()
    assert rows == {
        kind.__name__.removesuffix("App").lower(): ", ".join(kind.FIGURES) for kind in kinds
    }
    [any_app] = re.findall(r"^\| any \| +\| (.+) \|$", MANUAL, re.M)
    assert tuple(re.sub(r" \(\w+\)", "", any_app).split(", ")) == presets.EVENTS


def test_faults_of_commands_are_noticed() -> None:
    for good in (
        "gaia tasks",
        "gaia tasks list --json",
        "make sim SEED=7",
        "gaia peers add ID=A:1",
        "make proto && pytest",
    ):
        assert not fault_of(good), good
    for bad in ("gaia task", "gaia tasks lst", "gaia tasks list --jsn", "make sym SEED=7"):
        assert fault_of(bad), bad
        assert fault_of(f"make proto && {bad}") == fault_of(f"{bad} && pytest") == fault_of(bad)


@cache
def anchors(page: Path) -> list[str]:
    """The anchors that a page's headings get on code hosts."""
    headings = re.findall(r"^#+ (.+)$", FENCED.sub("", page.read_text("utf-8")), re.M)
    return [re.sub(r"[^\w\- ]", "", each.lower()).replace(" ", "-") for each in headings]


def commands(text: str) -> Iterator[str]:
    """Commands of `gaia` and `make` in `sh` blocks, indented blocks and sentences."""
    for language, code in FENCED.findall(text):
        if language == "sh":
            yield from re.findall(r"^(?:gaia|make) .*$", code.replace("\\\n", ""), re.M)
    prose = FENCED.sub("", text)
    yield from re.findall(r"^ {4}((?:gaia|make) .*)$", prose, re.M)
    yield from re.findall(r"`((?:gaia|make) [^`]+)`", prose)


def fault_of(command: str) -> str:
    """The first word that does not exist; empty if all do."""
    first, _, rest = command.partition(" && ")
    if rest:
        return fault_of(first) or fault_of(rest)
    program, *words = shlex.split(command, comments=True)
    if program not in ("gaia", "make"):
        return ""
    if program == "make":
        return next((w for w in words if "=" not in w and w not in TARGETS), "")
    found = PROGRAM
    for word in words:
        below = getattr(found, "commands", {})
        if word.startswith("--"):
            here = [found, *([below["list"]] if "list" in below else [])]
            params = [param for each in here for param in each.params]
            options = {option for each in params for option in (*each.opts, *each.secondary_opts)}
            if word.partition("=")[0] not in {*options, "--help", "--version"}:
                return f"{command}: {word}"
        elif below:
            if word not in below:
                return f"{command}: {word}"
            found = below[word]
    return ""
