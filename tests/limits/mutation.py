"""Changes a valid input word by word, so that it still reaches the code behind a parser."""

import re
from collections.abc import Iterable

ODD_WORDS = (
    b"", b"0", b"-1", b"1.5", b"1,5", b"1e308", b"-1e308", b"1e999", b"NaN", b"2000000000",
    b"18446744073709551616", b"9" * 5_000, b"0x" + b"f" * 5_000, "²".encode(), "٣".encode(),
    b"null", b"true", b"[]", b"{}", b"[[]]", b"[{}]", b"[null]", b'""', b'{"":{}}', b"[" * 2_000,
    b'"\\ud800"', b'"\\u0000"', b'"\\u001b[2J"', b'"' + b"a" * 300 + b'"', b"\\ud800", b"\\u0000",
    b"\x00", b"\x1b[2J", b"\xff", b"\xef\xbb\xbf", b"\r", b"\n", b"\t", b'"', b"'", b",", b";",
    b":", b".", b"=", b"/", b"%00", b"%ff", b" " * 300, "é😀".encode(), b"PT1.2.3S",
    b"0001-01-01T00:00:00+14:00", b"9999-12-31T23:59:59-12:00", b'"0001-01-01T00:00:00Z"',
    b'"9999-12-31T23:59:59Z"', b"31/02/2026 25:00", b"46083.39583", b"US/Eastern",
)  # fmt: skip
_WORD = re.compile(rb'"[^"\n]{0,80}"|[\w.:+-]+|.', re.DOTALL)
_PLAIN_WORD = re.compile(rb"\w+|.", re.DOTALL)
KINDS = 6

Change = tuple[int, int, int]
"""Any numbers: they choose the kind of change, its place, and an odd word."""


def changed(data: bytes, changes: Iterable[Change]) -> bytes:
    for kind, place, choice in changes:
        kind %= KINDS
        words = (_PLAIN_WORD if kind == 0 else _WORD).findall(data) or [b""]
        values = [at for at, word in enumerate(words) if len(word) > 1 or word.isalnum()]
        at = values[place % len(values)] if values and kind < 3 else place % len(words)
        odd, other = ODD_WORDS[choice % len(ODD_WORDS)], words[choice % len(words)]
        words[at] = (odd, odd, odd, odd + words[at], other, b"")[kind]
        data = b"".join(words)
    return data
