"""The steps of cron expressions, and the marks in the JSON of typed values."""

import pytest

from gaia_grpc.common.cron_fields import step_error
from gaia_grpc.common.task_parts import without_marks


@pytest.mark.parametrize("minutes", ["0-30/5,31-59/90", "0-30/90,31-59/5"])
def test_a_step_beyond_its_field_is_found_beside_a_valid_one(minutes):
    assert "--every 90m" in step_error(f"{minutes} * * * *")


def test_only_a_value_with_marks_loses_its_tabs():
    assert without_marks(b'{"a":1\t,"b":2\t} \t') == b'{"a":1,"b":2}'
    assert without_marks(b"name\tmark") == b"name\tmark"
