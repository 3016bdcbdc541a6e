"""Reads a number as a student or teacher writes it, as an exact fraction.

Apply uses it, so what it reads is part of a feature level. It asks no table of Unicode, since those
differ between versions of Python.

If the correct answer is 0.75 m, and the set uses a decimal point:

- `0.75`, `.750 m`, `0,75`, `3/4` and `¾ m` are correct.
- `75`, `1 1/2`, `- 5`, `16 000`, `1,234.5`, `⅛`, `4.8e11`, `4,8·10¹¹` and `10^-3` are wrong.
- `16,000` is UNCLEAR_NUMBER, since its comma could be a decimal or a thousands separator.
- `0.75 km` and `0.75 M` are OTHER_UNIT.
- `3/4` and `7.5e-1` are OTHER_FORM, if the question requires a decimal.
- `3/0`, `x = 0.75` and an exponent beyond ±99 are NOT_A_NUMBER.
"""

import re
from fractions import Fraction
from typing import Final, NamedTuple

from gaia_grpc.errors import InvalidArgumentError

MAX_CHARACTERS: Final = 40
MAX_EXPONENT: Final = 99
WHOLE, DECIMAL, FRACTION, POWER = "whole", "decimal", "fraction", "power"
SPACES: Final = (
    "\t\n\v\f\r\x1c\x1d\x1e\x1f \x85\xa0\u1680\u2000\u2001\u2002\u2003\u2004\u2005\u2006\u2007"
    "\u2008\u2009\u200a\u2028\u2029\u202f\u205f\u3000"
)
"""The white space of Unicode 14 to 17."""

_SAME: Final = {
    "-": "\u2010\u2011\u2012\u2013\u2014\u2212\uff0d",
    " ": "\t\n\r\u00a0\u2009\u202f\u3000",
    "/": "\u2044\u2215\uff0f",
    "'": "\u2018\u2019",
    ".": "\u066b\uff0e",
    ",": "\uff0c",
    "2": "²",
    "3": "³",
    "°": "º",
    "\u03bc": "\u00b5",
    "": "^\u200b\u200e\u200f",
}
_UNIT_SIGNS: Final = str.maketrans({each: same for same, all_ in _SAME.items() for each in all_})
_NUMBER_SIGNS: Final = {
    **{each: same for each, same in _UNIT_SIGNS.items() if chr(each) not in "²³^"},
    **{zero + digit: str(digit) for zero in (0x660, 0x6F0, 0x966, 0xFF10) for digit in range(10)},
    **str.maketrans({"½": " 1/2", "⅓": " 1/3", "⅔": " 2/3", "¼": " 1/4", "¾": " 3/4"}),
}
_VULGAR: Final = {
    "½": "1/2", "↉": "0/3", "⅓": "1/3", "⅔": "2/3", "¼": "1/4", "¾": "3/4", "⅕": "1/5", "⅖": "2/5",
    "⅗": "3/5", "⅘": "4/5", "⅙": "1/6", "⅚": "5/6", "⅐": "1/7", "⅛": "1/8", "⅜": "3/8", "⅝": "5/8",
    "⅞": "7/8", "⅑": "1/9", "⅒": "1/10",
}  # fmt: skip
_SCIENCE_SIGNS: Final = _NUMBER_SIGNS | {ord(sign): f" {each} " for sign, each in _VULGAR.items()}
_RAISED: Final = str.maketrans("⁰¹²³⁴⁵⁶⁷⁸⁹⁺⁻", "0123456789+-", " ^*(){}")
_EXPONENT: Final = (
    r"( ?(?:\^|\*\*) ?(?:[+-]? ?[0-9]++|\([+-]?[0-9]++\)|\{[+-]?[0-9]++\})|[⁺⁻]?[⁰¹²³⁴⁵⁶⁷⁸⁹]++)"
)
_TIMES_TEN: Final = re.compile(rf"[eE]([+-]?[0-9]++)|[xX*·\u00d7\u22c5\u2219•] *+10{_EXPONENT}")
_OF_TEN: Final = re.compile(_EXPONENT)
_LATE_SIGN: Final = re.compile(r"\A([^0-9.,+-]++)([+-])")
_PARTS: Final = re.compile(r"([+-]?) *+([^0-9.,+-]*+)([0-9.,'/ ]*[0-9]) *+(.*?)\.?", re.DOTALL)
_UNIT: Final = re.compile(r"[^0-9.,'/+*=:<>()!?²³^-][^+=:<>0-9]*")
_FRACTION: Final = re.compile(r"(?:([0-9]+) +)?([0-9]+) */ *([0-9]+)")
_GROUPED: Final = re.compile(r"([1-9][0-9]{0,2}([ '.,])[0-9]{3}(?:\2[0-9]{3})*)(?:([.,])([0-9]+))?")
_PLAIN: Final = re.compile(r"([0-9]*)(?:[.,]([0-9]+))?")


class Number(NamedTuple):
    """A number and the form in which it was written."""

    value: Fraction
    form: str


def read_number(
    text: str,
    *,
    unit: str = "",
    decimal_comma: bool = False,
    science: bool = True,
    was_accepted: bool = False,
) -> Number:
    """Reads `0,75`, `.75`, `3/4`, `1 1/2`, `- 5` or `16 000`, with or without the unit.

    With `science` it also reads `4.8e11`, `4,8·10¹¹`, `10^-3`, `⅛` and `$-5`.
    A text that `was_accepted` is not unclear: its set had its decimal sign then.

    Raises:
        InvalidArgumentError: with the reason NOT_A_NUMBER, UNCLEAR_NUMBER or OTHER_UNIT. Its text
            does not repeat what was written.
    """
    plain = text.strip(_SAME[" "] + " ")
    if len(plain) > MAX_CHARACTERS:
        raise _no_number()
    plain = plain.translate(_SCIENCE_SIGNS if science else _NUMBER_SIGNS).strip(SPACES)
    parts = _PARTS.fullmatch(_LATE_SIGN.sub(r"\2\1", plain) if science else plain)
    if not parts:
        raise _no_number()
    sign, before, digits, after = parts.groups()
    digits, own_unit = digits.strip(" "), unit_key(unit).removesuffix(".")
    if science and unit_key(after) != own_unit and (power := _read_power(digits, after)):
        (value, form), after = power
    else:
        signs = ".," if was_accepted else "," if decimal_comma else "."
        value, form = _read_digits(digits, signs)
    if unit_key(before + after) not in ("", own_unit):
        if before.strip(" ") or not _UNIT.fullmatch(after):
            raise _no_number()
        wanted = f"in {unit}" if unit else "without a unit"
        raise InvalidArgumentError(f"write the number {wanted}", reason="OTHER_UNIT")
    return Number(-value if sign == "-" else value, form)


def unit_key(unit: str) -> str:
    """Returns one text for all ways to write a unit."""
    return unit.translate(_UNIT_SIGNS).replace(" ", "")


def _read_power(digits: str, after: str) -> tuple[Number, str] | None:
    """Returns a number with a power of ten, and what follows. Its factor groups no thousands."""
    found = _TIMES_TEN.match(after)
    if not found and digits == "10":
        digits, found = "1", _OF_TEN.match(after)
    if not found or not (factor := _PLAIN.fullmatch(digits)):
        return None
    exponent = int("".join(found.groups("")).translate(_RAISED))
    if abs(exponent) > MAX_EXPONENT:
        text = f"write an exponent from -{MAX_EXPONENT} to {MAX_EXPONENT}"
        raise InvalidArgumentError(text, reason="NOT_A_NUMBER")
    value = _decimal(*factor.groups()).value * Fraction(10) ** exponent
    return Number(value, POWER), after[found.end() :].lstrip(" ")


def _read_digits(digits: str, decimal_signs: str) -> Number:
    if fraction := _FRACTION.fullmatch(digits):
        whole, above, below = [int(each or 0) for each in fraction.groups()]
        if below:
            return Number(whole + Fraction(above, below), FRACTION)
    elif (grouped := _GROUPED.fullmatch(digits)) and grouped[2] != grouped[3]:
        groups, separator, _, decimals = grouped.groups()
        if separator not in ".," or decimals or groups.count(separator) > 1:
            return _decimal(groups.replace(separator, ""), decimals)
        if separator not in decimal_signs:
            raise InvalidArgumentError(
                f"the {separator!r} could group thousands or begin the decimals: leave it out, or "
                f"write {decimal_signs!r}",
                reason="UNCLEAR_NUMBER",
            )
    if plain := _PLAIN.fullmatch(digits):
        return _decimal(*plain.groups())
    raise _no_number()


def _decimal(whole: str, decimals: str | None) -> Number:
    if not decimals:
        return Number(Fraction(int(whole)), WHOLE)
    return Number(Fraction(int(whole + decimals), 10 ** len(decimals)), DECIMAL)


def _no_number() -> InvalidArgumentError:
    text = f"write one number of at most {MAX_CHARACTERS} characters, like 12, 0.75 or 3/4"
    return InvalidArgumentError(text, reason="NOT_A_NUMBER")
