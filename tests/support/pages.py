"""Reads the pages of the manual: docs/ and the few pages outside it."""

import re
from dataclasses import dataclass
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
OUTSIDE_DOCS = (
    *("README.md", "CHANGELOG.md", "CONTRIBUTING.md", "SECURITY.md"),
    *("TESTING.md", "tests/README.md"),
)

FENCED = re.compile(r"^```(\w*)\n(.*?)^```$", re.M | re.S)
COMMAND = re.compile(r"(?:'[^']*'|\"(?:[^\"\\]|\\.)*\"|\\\n|.)*\n")
"""It goes on in the next line after a backslash, and within quotes."""


@dataclass(frozen=True, slots=True)
class Example:
    """A command or script of a page, and the text that the page shows as its output."""

    language: str
    """`console` or `python`."""
    code: str
    printed: str


def pages() -> list[Path]:
    """Every page, also one that was added a minute ago."""
    found = [*(ROOT / name for name in OUTSIDE_DOCS), *sorted((ROOT / "docs").rglob("*.md"))]
    return [page for page in found if page.exists()]


def name_of(page: Path) -> str:
    return str(page.relative_to(ROOT))


def examples(text: str) -> list[Example]:
    """The examples of one page in their order; tests/cli/test_pages.py describes their form."""
    found = []
    for block in FENCED.finditer(text):
        language, code = block.groups()
        if language == "console":
            for part in re.split(r"^\$ ", code, flags=re.M)[1:]:
                command = COMMAND.match(part)
                assert command is not None
                found.append(Example(language, command.group(), part[command.end() :]))
        elif language == "python":
            output = FENCED.match(text, block.end() + len("\n\n"))
            shown = output.group(2) if output and output.group(1) == "text" else ""
            found.append(Example(language, code, shown))
    return found
