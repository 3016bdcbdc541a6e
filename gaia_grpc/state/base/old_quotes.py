"""The quotes in refusals below feature level 34, which `repr` made.

`repr` escapes the characters that its Python doesn't know. A log does not name the Python that
applied it, so the peer is told (common/previous_python.py), and escapes what that one lacked.
"""

import re
from functools import cache
from typing import Final

from gaia_grpc.state.base.text import escape

OLDEST_PYTHON: Final = "3.11"
DEFAULT_PYTHON: Final = "3.15"
_ADDED: Final = {
    "3.12": """
        CF3 ECE 10EFD-10EFF 1123F-11241 11B00-11B09 11F00-11F10 11F12-11F3A 11F3E-11F59 1342F
        13440-13455 1B132 1B155 1D2C0-1D2D3 1DF25-1DF2A 1E030-1E06D 1E08F 1E4D0-1E4F9 1F6DC
        1F774-1F776 1F77B-1F77F 1F7D9 1FA75-1FA77 1FA87-1FA88 1FAAD-1FAAF 1FABB-1FABD 1FABF
        1FACE-1FACF 1FADA-1FADB 1FAE8 1FAF7-1FAF8 2B739 31350-323AF""",
    "3.13": """
        2FFC-2FFF 31EF 2EBF0-2EE5D""",
    "3.14": """
        897 1B4E-1B4F 1B7F 1C89-1C8A 2427-2429 31E4-31E5 A7CB-A7CD A7DA-A7DC 105C0-105F3 10D40-10D65
        10D69-10D85 10D8E-10D8F 10EC2-10EC4 10EFC 11380-11389 1138B 1138E 11390-113B5 113B7-113C0
        113C2 113C5 113C7-113CA 113CC-113D5 113D7-113D8 113E1-113E2 116D0-116E3 11BC0-11BE1
        11BF0-11BF9 11F5A 13460-143FA 16100-16139 16D40-16D79 18CFF 1CC00-1CCF9 1CD00-1CEB3
        1E5D0-1E5FA 1E5FF 1F8B2-1F8BB 1F8C0-1F8C1 1FA89 1FA8F 1FABE 1FAC6 1FADC 1FADF 1FAE9
        1FBCB-1FBEF""",
    "3.15": """
        88F C5C CDC 1ACF-1ADD 1AE0-1AEB 20C1 2B96 A7CE-A7CF A7D2 A7D4 A7F1 FBC3-FBD2 FD90-FD91
        FDC8-FDCE 10940-10959 10EC5-10EC7 10ED0-10ED8 10EFA-10EFB 11B60-11B67 11DB0-11DDB
        11DE0-11DE9 16EA0-16EB8 16EBB-16ED3 16FF2-16FF6 187F8-187FF 18D09-18D1E 18D80-18DF2
        1CCFA-1CCFC 1CEBA-1CED0 1CEE0-1CEF0 1E6C0-1E6DE 1E6E0-1E6F5 1E6FE-1E6FF 1F6D8 1F777-1F77A
        1F8D0-1F8D8 1FA54-1FA57 1FA8A 1FA8E 1FAC8 1FACD 1FAEA 1FAEF 1FBFA 2B73A-2B73F 2CEA2-2CEAD
        323B0-33479""",
}  # fmt: skip
"""The code points that each Python prints, and the one before it escapes (`str.isprintable`)."""


def as_quoted_by(python: str, text: str) -> str:
    """Returns what `repr` of that Python gave, for the `repr` of this one."""
    return text if text.isascii() else text.translate(_escapes(python))


@cache
def _escapes(python: str) -> dict[int, str]:
    later = " ".join(ranges for version, ranges in _ADDED.items() if version > python)
    return {
        code: escape(chr(code))
        for first, last in re.findall("([0-9A-F]+)-?([0-9A-F]*)", later)
        for code in range(int(first, 16), int(last or first, 16) + 1)
    }
