"""Text as every version of Python treats it.

Results are part of the state hash, but `repr`, `lower`, `isdigit` and the like ask Unicode tables,
which each Python extends. So the state uses these functions, and `make check` finds others.
"""

import re
from string import ascii_lowercase, ascii_uppercase
from typing import Final

_LOWER: Final = str.maketrans(ascii_uppercase, ascii_lowercase)
_HIDDEN: Final = re.compile(
    "[\x00-\x1f\\\\\x7f-\xa0\xad\u061c\u200b-\u200f\u2028-\u202f\u2060-\u206f\ufeff]"
)
"""The backslash, and characters that can't be seen, or that break or reorder a line."""


def lower(text: str) -> str:
    """Changes only the letters of ASCII."""
    return text.translate(_LOWER)


def is_digits(text: str) -> bool:
    """Returns whether the text has at least one character, and only the digits of ASCII."""
    return text.isascii() and text.isdigit()


def quoted(text: str) -> str:
    """Returns a string literal like `repr`, but escapes a fixed set of characters."""
    escaped = _HIDDEN.sub(lambda found: escape(found[0]), text)
    if "'" in text and '"' not in text:
        return f'"{escaped}"'
    return "'" + escaped.replace("'", "\\'") + "'"


def escape(character: str) -> str:
    """Returns it as a string literal would have it in ASCII, like `\\n` or `\\u200b`."""
    return character.encode("unicode_escape").decode()
