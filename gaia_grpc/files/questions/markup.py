"""Turns the HTML of a question into the text that a reader of it sees."""

from __future__ import annotations

import html
import re
from typing import Final

_TAG: Final = re.compile(r"<(/?)([a-zA-Z][a-zA-Z0-9]*+)[^<>]*+>|<!--[^<>]*+>")
_BLOCKS: Final = frozenset({"p", "div", "br", "li", "pre", "h1", "h2", "h3", "h4", "h5", "h6"})
_MEDIA: Final = frozenset({"img", "svg", "audio", "video", "iframe", "object", "table", "math"})
_SMALL: Final = {
    "sup": ("^", str.maketrans("0123456789+-", "⁰¹²³⁴⁵⁶⁷⁸⁹⁺⁻")),
    "sub": ("_", str.maketrans("0123456789+-", "₀₁₂₃₄₅₆₇₈₉₊₋")),
}


def plain_text(markup: str) -> tuple[str, bool]:
    """Returns the text, and whether the HTML has more than text can show, such as a picture."""
    pieces: list[str] = []
    has_media, end = False, 0
    begins: dict[str, int] = {}
    for tag in _TAG.finditer(markup):
        pieces.append(re.sub(r"\s+", " ", html.unescape(_bounded(markup[end : tag.start()]))))
        end, name = tag.end(), (tag[2] or "").lower()
        has_media = has_media or name in _MEDIA
        if name in _BLOCKS:
            pieces.append("\n")
        elif not tag[1] and name in (*_SMALL, "style", "script"):
            begins[name] = len(pieces)
        elif (begin := begins.pop(name, None)) is not None:
            pieces[begin:] = [_small(name, "".join(pieces[begin:])) if name in _SMALL else ""]
            begins.clear()
    pieces.append(re.sub(r"\s+", " ", html.unescape(_bounded(markup[end:]))))
    lines = (" ".join(line.split()) for line in "".join(pieces).split("\n"))
    return "\n".join(filter(None, lines)), has_media


def _bounded(text: str) -> str:
    """`html.unescape` raises an error for a number of thousands of digits."""
    return re.sub(r"&#[0-9]{9,}", "\ufffd", text)


def _small(name: str, text: str) -> str:
    """Without its form, 10 to the power of 2 would be 102."""
    sign, letters = _SMALL[name]
    if not text.strip("0123456789+- "):
        return text.translate(letters)
    return f"{sign}({text})" if text[1:] else sign + text
