"""What a worker reports of an error, also if a library or the handler has wrapped it."""

import pytest

from gaia_grpc.client import Fail, Retry
from gaia_grpc.client._worker._error_texts import error_text, error_type_of, is_type_mistake


def wrapped(outer, inner, link="__cause__"):
    setattr(outer, link, inner)
    return outer


class UnprintableError(Exception):
    def __str__(self):
        raise AttributeError("a field is missing after unpickling")


NESTED = ExceptionGroup("outer", [ExceptionGroup("inner", [KeyError("id")]), OSError("second")])


@pytest.mark.parametrize(
    ("error", "text", "error_type"),
    [
        (TimeoutError(), "TimeoutError", "TimeoutError"),
        (UnprintableError(), "UnprintableError", "UnprintableError"),
        (wrapped(OSError("outer"), KeyError("id")), "OSError: outer", "OSError"),
        (NESTED, "ExceptionGroup: KeyError: 'id'\nin: outer (2 sub-exceptions)", "ExceptionGroup"),
        (Fail("no essay"), "no essay", "Fail"),
        (wrapped(Fail("no essay"), KeyError("id")), "no essay", "KeyError"),
        (wrapped(Fail("no essay"), KeyError("id"), "__context__"), "no essay", "Fail"),
        (wrapped(Fail("no essay", error_type="Empty"), KeyError("id")), "no essay", "Empty"),
        (wrapped(Retry(), OSError("reset")), "OSError: reset", "OSError"),
        (wrapped(Retry("busy"), OSError("reset")), "busy", "OSError"),
        (Retry(), "Retry", "Retry"),
    ],
)
def test_the_text_and_the_type_of_an_error(error, text, error_type):
    assert (error_text(error), error_type_of(error)) == (text, error_type)


@pytest.mark.parametrize(
    ("error", "is_mistake"),
    [
        (TypeError(), True),
        (wrapped(ValueError(), wrapped(OSError(), TypeError())), True),
        (wrapped(TypeError(), ValueError()), False),
        (wrapped(ValueError(), TypeError(), "__context__"), False),
    ],
)
def test_only_the_first_cause_makes_an_error_a_mistake_of_types(error, is_mistake):
    assert is_type_mistake(error) == is_mistake
