"""The contrast of the pages' colours, by the formula of WCAG 2."""

import re
from pathlib import Path

import pytest

CSS = Path("gaia_grpc/web/static/gaia.css").read_text(encoding="utf-8")
TEXT, SHAPE = 4.5, 3.0
PAIRS = {
    **dict.fromkeys(
        (
            ("ink", "ground"), ("ink", "surface"), ("soft", "ground"), ("soft", "surface"),
            ("act", "ground"), ("act", "surface"), ("bad", "ground"), ("bad", "surface"),
            ("on-act", "act"), ("on-mark", "mark"), ("ground", "ink"),
            ("ink", "cell-right"), ("ink", "cell-wrong"),
        ),
        TEXT,
    ),
    **dict.fromkeys(
        (("edge", "ground"), ("edge", "surface"), ("right", "surface"), ("wrong", "surface")), SHAPE
    ),
    ("cell-right", "cell-wrong"): 1.5,  # in grey too; each cell also has a sign
}  # fmt: skip
"""(foreground, background) -> least contrast."""


def colour(token: str, scheme: int) -> str:
    """Returns a token's colour; scheme 0 is light and 1 is dark."""
    found = re.findall(rf"--{token}:\s+(#\w+)", CSS)
    assert found, f"no token {token}"
    return found[-1 if scheme else 0]


def luminance(code: str) -> float:
    channels = [int(code[at : at + 2], 16) / 255 for at in (1, 3, 5)]
    linear = [
        each / 12.92 if each <= 0.04045 else ((each + 0.055) / 1.055) ** 2.4 for each in channels
    ]
    return 0.2126 * linear[0] + 0.7152 * linear[1] + 0.0722 * linear[2]


@pytest.mark.parametrize("scheme", [0, 1], ids=["light", "dark"])
@pytest.mark.parametrize("pair", PAIRS, ids=" on ".join)
def test_colours_can_be_told_apart(pair: tuple[str, str], scheme: int) -> None:
    lighter, darker = sorted((luminance(colour(each, scheme)) for each in pair), reverse=True)
    assert (lighter + 0.05) / (darker + 0.05) >= PAIRS[pair]
