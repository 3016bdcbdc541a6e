"""Ids of a school have one form, and only characters that people can read."""

import unicodedata

import pytest
from hypothesis import given
from hypothesis import strategies as st

from gaia_grpc.common.ids import is_plain_id, normalize_school_id


@pytest.mark.parametrize(
    "text",
    [
        "pupil-17",
        "ana.lópez+math@school.example",
        "{3F2504E0-4F89-11D3-9A0C-0305E82C3301}",
        "Zoë O'Neil",
        "5b/2026",
        "Ярослав",
        "नेहा",
        "李小龍",
        "فاطمة ٣",
        "x" * 128,
        "é" * 128,
    ],
)
def test_ids_of_schools_stay_as_they_are(text: str) -> None:
    assert normalize_school_id(text) == text


@pytest.mark.parametrize(
    ("text", "told"),
    [
        ("", "1 to 128 characters"),
        ("x" * 129, "1 to 128 characters"),
        ("x" * 1_000_000, "1 to 128 characters"),
        (" ana", "character 1 is U+0020 (space)"),
        ("ana ", "the last character is a space"),
        ("ana  b", "character 5 is U+0020 (space)"),
        ("ana\tb", "character 4 is U+0009 (no name)"),
        ("ana\n", "character 4 is U+000A (no name)"),
        ("a\u200bb", "character 2 is U+200B (zero width space)"),
        ("a\u202eb", "character 2 is U+202E (right-to-left override)"),
        ("\u0301a", "character 1 is U+0301 (combining acute accent)"),
        ("@\u0301", "character 2 is U+0301 (combining acute accent)"),
        ("a,b", "character 2 is U+002C (comma)"),
        ("=1", "character 1 is U+003D (equals sign)"),
        ("a\ud800", "character 2 is U+D800 (no name)"),
        ("½", "character 1 is U+00BD (vulgar fraction one half)"),
        ("🎹", "character 1 is U+1F3B9 (musical keyboard)"),
    ],
)
def test_other_ids_are_refused_with_the_reason(text: str, told: str) -> None:
    with pytest.raises(ValueError, match="must have 1 to 128 characters") as caught:
        normalize_school_id(text)
    assert told in str(caught.value)


def test_two_ways_to_write_an_id_are_one_id() -> None:
    composed = "Zoë Ångström 한글"
    decomposed = unicodedata.normalize("NFD", composed)
    assert decomposed != composed
    assert normalize_school_id(decomposed) == normalize_school_id(composed) == composed


def test_the_length_counts_in_the_one_form() -> None:
    longest = "\u1f82" * 128  # a Greek letter with three marks, which are four characters apart
    assert len(unicodedata.normalize("NFD", longest)) == 4 * 128
    assert normalize_school_id(unicodedata.normalize("NFD", longest)) == longest


@pytest.mark.slow
@pytest.mark.uncounted
@given(st.text(max_size=20))
def test_a_normal_id_stays_the_same(text: str) -> None:
    try:
        normal = normalize_school_id(text)
    except ValueError:
        assert not is_plain_id(text)
        return
    assert normalize_school_id(normal) == normal
    assert normal.isprintable()
