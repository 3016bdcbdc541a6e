"""The class that the copy of a step's error gets."""

import pytest

from gaia_grpc.errors import UndecodableError
from tests.client.test_step_errors import stored_and_loaded


def test_a_copy_gets_the_class_itself_even_after_another_one_needed_a_subclass():
    class LocalError(Exception):
        def __str__(self):
            return str(getattr(self, "request", "no request"))

    (error := LocalError()).request = object()
    with_object = stored_and_loaded(error)
    assert type(with_object) is not LocalError
    assert type(stored_and_loaded(LocalError("a"))) is LocalError


def test_the_copy_of_a_group_counts_its_members_in_its_message():
    loaded = stored_and_loaded(group := ExceptionGroup("all", [KeyError("a")]))
    assert (type(loaded), str(loaded)) == (ExceptionGroup, str(group))


def test_a_class_that_can_not_be_created_is_named_unless_another_of_its_name_can():
    def define(*, needs_code):
        class CodedError(Exception):
            def __new__(cls, code=None):
                if needs_code and code is None:
                    raise ValueError("no code")
                return super().__new__(cls)

        return CodedError

    older, newer = define(needs_code=False), define(needs_code=True)
    assert type(stored_and_loaded(older("a"))) is older
    newer.__qualname__ = "OnlyCodedError"
    with pytest.raises(UndecodableError, match="OnlyCodedError can't be copied"):
        stored_and_loaded(newer("a"))
