"""Typed and scanned codes, and the limits on wrong ones."""

import itertools
from contextlib import suppress

import pytest

from gaia_grpc.errors import ResourceExhaustedError
from gaia_grpc.web.join.codes import Guesses, read_code, scan_path

KEY, CODE = "a key of the passes", "BKTMRDXF"
OTHER_CODES = map(str, itertools.count())


@pytest.mark.parametrize(
    "typed", ["BKTMRDXF", " bktm rdxf ", "Bktm-Rdxf.", "bktm \u2013 rdxf", "\uff22KTM\u00a0RDXF"]
)
def test_case_spaces_and_dashes_do_not_count(typed):
    assert read_code(KEY, typed) == (CODE, False)


@pytest.mark.parametrize("typed", ["", "BKTMRDX", "BKTMRDXFF", "BKTMRDX1", "BKTMRDXÖ", "\ud800"])
def test_other_texts_are_no_codes(typed):
    assert read_code(KEY, typed) == ("", False)


def test_only_the_tag_of_this_code_and_key_makes_a_scan():
    path = scan_path(KEY, CODE)
    assert path.startswith(f"/join#{CODE}.")
    assert read_code(KEY, path.partition("#")[2]) == (CODE, True)
    assert read_code(KEY, f"http://192.0.2.1:8080{path}") == (CODE, True)
    assert read_code("another key", path) == (CODE, False)
    assert read_code(KEY, path.replace(CODE, "BKTMRDXG")) == ("BKTMRDXG", False)


def taken(guesses, addresses):
    count = 0
    for address in addresses:
        with suppress(ResourceExhaustedError):
            guesses.count(address, next(OTHER_CODES))
            count += 1
    return count


def test_an_address_has_100_wrong_codes_a_minute_and_all_have_600():
    now = [0.0]
    guesses = Guesses(lambda: now[0])
    right = [guesses.count("192.0.2.1", CODE) for _ in range(150)]
    assert taken(guesses, ["192.0.2.1", "::ffff:192.0.2.1"] * 500) == 99
    assert taken(guesses, [f"2001:db8::{each:x}" for each in range(500)]) == 100
    for each in right:
        guesses.take_back(each)
    assert taken(guesses, ["192.0.2.1"] * 5) == 1
    assert taken(guesses, [f"198.51.100.{each % 250}" for each in range(1_000)]) == 400
    now[0] = 60
    assert taken(guesses, ["192.0.2.1"] * 500) == 100
    now[0] = 3_600  # a quiet hour earns no more than a minute
    assert taken(guesses, ["192.0.2.1"] * 500) == 100
    assert taken(guesses, [f"198.51.100.{each % 250}" for each in range(1_000)]) == 500


def test_a_repeated_code_counts_anew_after_a_minute():
    now = [0.0]
    guesses = Guesses(lambda: now[0])
    guesses.count("192.0.2.1", CODE).is_wrong = True
    for now[0], is_known in ((59, True), (60, False)):
        assert guesses.count("192.0.2.1", CODE).is_wrong == is_known
    assert taken(guesses, ["192.0.2.1"] * 500) == 99
