"""The commands that the operators' manual prints."""

import re

from tests.support.pages import FENCED, ROOT

PAGES = "".join(
    (ROOT / "docs/operators" / name).read_text(encoding="utf-8")
    for name in ("production.md", "recovery.md", "upgrade.md")
)
PLACES = {"first machine": (0,), "second machine": (1,), "other machines": (1, 2)}
"""Where a block is typed, by the comment in its first line."""


def blocks(heading, pages=PAGES):
    """Returns the lines of each `sh` block between a heading and the next."""
    [section] = re.findall(rf"^##+ {re.escape(heading)}\n(.*?)(?=^##)", pages, re.M | re.S)
    found = (code for language, code in FENCED.findall(section) if language == "sh")
    return [code.replace("\\\n", "").splitlines() for code in found]
