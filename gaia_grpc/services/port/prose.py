"""Cleans and cuts text that only people read, so that it makes no call fail."""

import re

CUT = "\N{HORIZONTAL ELLIPSIS}"
_EXAMINED = 8
"""So many times the allowed length is cleaned. It leaves room for colour codes."""
_COLOUR_CODE = re.compile(r"\x1b\[[0-9;:]*[A-Za-z]")
_LINE_END = re.compile(r"\r\n?|[\x0b\x0c\x85\u2028\u2029]")
_CONTROL = re.compile(r"[\x00-\x08\x0e-\x1f\x7f-\x9f]")


def cleaned(value: str, most: int, *, lines: bool, keeps_end: bool = False) -> str:
    """Returns at most `most` characters, without colour codes and with `?` for control characters.

    Line ends become line feeds, or spaces without `lines`. With `keeps_end` the middle is cut.
    """
    plain = _COLOUR_CODE.sub("", _cut(value, _EXAMINED * most, keeps_end))
    plain = _CONTROL.sub("?", _LINE_END.sub("\n", plain))
    if not lines:
        plain = plain.replace("\n", " ").replace("\t", " ")
    if value and not plain:  # a required text must stay set
        return "?"
    return _cut(plain, most, keeps_end)


def _cut(value: str, most: int, keeps_end: bool) -> str:
    if len(value) <= most:
        return value
    end = value[-(most // 2) :] if keeps_end else ""
    return value[: most - len(end) - len(CUT)] + CUT + end
