"""Text for people: foreign text in a form that the cluster accepts, and counts with their noun."""

import re

_COLOUR_CODE = re.compile(r"\x1b\[[0-9;:]*[A-Za-z]")
_LINE_END = re.compile(r"\r\n?")
_REFUSED = re.compile(r"[\x00-\x08\x0b-\x1f\x7f-\x9f\ud800-\udfff]")
"""Control characters other than tab and line feed, and code points that have no UTF-8."""


def clean_text(text: str) -> str:
    """Returns the text without colour codes, with Unix line ends and `?` for control characters."""
    if not isinstance(text, str):  # protobuf also takes None and bytes, and refuses the rest
        return text
    return _REFUSED.sub("?", _LINE_END.sub("\n", _COLOUR_CODE.sub("", text)))


def clean_name(text: str) -> str:
    """Returns the text as one line, with `?` for all that is not printable."""
    if text.isprintable():
        return text
    return "".join(letter if letter.isprintable() else "?" for letter in text)


def counted(count: int, noun: str) -> str:
    """Returns "1 metric" or "2 metrics"."""
    return f"{count} {noun}{'' if count == 1 else 's'}"
