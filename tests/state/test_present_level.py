"""Tests check today's rules, unless they name an old level themselves."""

import re
from pathlib import Path

OLD_DEFAULT = re.compile(r"def (\w+)\([^\n]*\blevel(?:=|: int = )(?!FEATURE_LEVEL\b)")


def test_no_helper_has_an_old_level_as_its_default():
    """A level that is the present one today is an old one after the next release."""
    paths = sorted(Path(__file__).parent.rglob("*.py"))
    assert [(at.name, name) for at in paths for name in OLD_DEFAULT.findall(at.read_text())] == []
