"""Numbers as students write them."""

import unicodedata
from fractions import Fraction

import pytest
from hypothesis import given
from hypothesis import strategies as st

from gaia_grpc.common.written_numbers import read_number
from gaia_grpc.errors import InvalidArgumentError

READ = {
    "0,75": "3/4", ".75": "3/4", "0,750": "3/4", "3/4": "3/4", "3 / 4 m": "3/4", "¾": "3/4",
    "1 1/2": "3/2", "1½": "3/2", "-1 1/2": "-3/2", "\u2013 5": "-5", "\u22125m": "-5", "+5": "5",
    "16 000": "16000", "16\u202f000": "16000", "16'000": "16000", "16.000": "16", "5.": "5",
    "1,234,567": "1234567", "1,234.5": "2469/2", "1.234,5": "2469/2", "1234,567": "1234567/1000",
    " 0.75 m. ": "3/4", "\uff11\uff12": "12", "\u0661\u0662": "12", "007": "7",
    "16,000": "UNCLEAR_NUMBER", "0.75 km": "OTHER_UNIT", "5 M": "OTHER_UNIT", "25%": "OTHER_UNIT",
    "3/0": "NOT_A_NUMBER", "": "NOT_A_NUMBER", "m": "NOT_A_NUMBER", "1 2": "NOT_A_NUMBER",
    "1,2,3": "NOT_A_NUMBER", "x = 5": "NOT_A_NUMBER", "2+3": "NOT_A_NUMBER", "2²": "NOT_A_NUMBER",
    "5-3": "NOT_A_NUMBER", "--5": "NOT_A_NUMBER", "9" * 41: "NOT_A_NUMBER",
    "2^2": "NOT_A_NUMBER", "5 or 3": "NOT_A_NUMBER",
}  # fmt: skip


def outcome(text, **rule):
    try:
        return str(read_number(text, **rule).value)
    except InvalidArgumentError as error:
        return error.instance_reason


@pytest.mark.parametrize("science", [False, True])
def test_with_a_decimal_point_and_metres(science):
    assert {text: outcome(text, unit="m", science=science) for text in READ} == READ


@pytest.mark.parametrize(
    ("text", "value"),
    [("4.8e11", "4.8e11"), ("4.8 \u00d7 10^11", "4.8e11"), ("4,8·10¹¹ $", "4.8e11"), ("$-5", "-5"),
     ("6,022E+23", "6.022e23"), ("-1.6 x 10^(\u221219)", "-1.6e-19"), ("2*10**3", "2000"),
     ("10⁻³", "0.001"), ("10 · 10²", "1000"), ("1e-99", "1e-99"), ("$ -2⅛", "-2.125")],
)  # fmt: skip
def test_numbers_of_science_lessons(text, value):
    assert outcome(text, unit="$") == str(Fraction(value))
    assert outcome(text, unit="$", science=False).isupper()  # a reason


def test_all_vulgar_fractions():
    for sign in "¼½¾↉" + "".join(map(chr, range(0x2150, 0x215F))):
        assert float(read_number(sign).value) == unicodedata.numeric(sign)


@pytest.mark.parametrize(
    "text", ["1e100", "1e-" + "9" * 30, "2 x 1011", "1e2.5", "1/2e3", "-$-5", "½2", "1e2e3", "3^2"]
)
def test_what_only_looks_like_such_a_number(text):
    assert outcome(text, unit="$") == "NOT_A_NUMBER"


def test_with_a_decimal_comma():
    found = [outcome(each, decimal_comma=True) for each in ("16,000", "16.000", "0.75", "1.000,5")]
    assert found == ["16", "UNCLEAR_NUMBER", "3/4", "2001/2"]


@pytest.mark.parametrize(
    ("unit", "text"),
    [("cm²", "5 cm2"), ("cm2", "5cm^2"), ("km/h", "5 km / h"), ("$", "$5"), ("%", "5 %"),
     ("°C", "5ºC"), ("min.", "5 min."), ("m³", "5 m3"), ("m/s²", "5 m/s2")],
)  # fmt: skip
def test_units_as_they_are_typed(unit, text):
    assert outcome(text, unit=unit) == "5"


@given(st.text("0123456789.,/ '-+m½^²ex⁻\n", max_size=12), st.booleans())
def test_any_text_is_a_number_or_is_refused_with_a_reason(text, comma):
    found = outcome(text, unit="m", decimal_comma=comma)
    assert (
        found in ("NOT_A_NUMBER", "UNCLEAR_NUMBER", "OTHER_UNIT") or str(Fraction(found)) == found
    )
