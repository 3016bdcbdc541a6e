"""What commands have gained since the last release does nothing at that release's feature level."""

import pytest

from gaia_grpc.state.base.commands import CALLER_LEVEL, FEATURE_LEVEL
from gaia_grpc.state.base.declarations import COMMANDS
from tests.compat.releases import HERE, NEWEST, level_of, read_json
from tests.state.new_fields import (
    HAS_EFFECT,
    NO_EXAMPLE,
    OLD_COMMAND,
    additions,
    examples,
    faults,
    released_files,
    todays_files,
)


@pytest.mark.slow
def test_what_the_last_release_lacks_is_refused_or_has_no_effect_at_its_level():
    found = faults(released_files(), level_of(read_json(HERE / NEWEST / "answers.json")))
    assert not found, "\n".join(f"{name} {fault}" for name, fault in found.items())


def test_each_command_succeeds_in_an_example():
    missing = COMMANDS.keys() - {name for _, name in examples()}
    assert not missing, f"add {sorted(missing)} to tests/state/command_examples.py"


def without(name):
    """Returns today's contract without a field or a value, which is named like `Message.field`."""
    files, (outer, inner) = todays_files(), name.split(".")
    [parts] = [
        *(each.field for file in files for each in file.message_type if each.name == outer),
        *(each.value for file in files for each in file.enum_type if each.name == outer),
    ]
    parts.remove(next(each for each in parts if each.name == inner))
    return files


def test_a_new_field_is_found_in_each_command_that_contains_its_message():
    assert additions(todays_files()) == []
    assert set(map(str, additions(without("TaskHeader.value")))) == {
        "ask.headers.value",
        "enqueue_tasks.tasks.headers.value",
        "enqueue_child_tasks.tasks.headers.value",
        "put_schedule.task.headers.value",
    }


@pytest.mark.parametrize(
    ("name", "path"),
    [
        ("RenewLock.lease_ms", "renew_lock.lease_ms"),
        ("LmsRegistration.client_id", "register_lms.registration.client_id"),  # in no result
        ("Stay.STAY_WEEK", "open_join.stay=STAY_WEEK"),
        ("Command.wall_ms", "wall_ms"),
    ],
)
def test_an_addition_that_has_an_effect_at_the_released_level_is_a_fault(name, path):
    assert faults(without(name), FEATURE_LEVEL) == {path: HAS_EFFECT.format(level=FEATURE_LEVEL)}


@pytest.mark.parametrize(
    ("name", "level"),
    [
        ("PutPrincipal.task_types", CALLER_LEVEL - 1),
        ("Role.ROLE_CALLER", CALLER_LEVEL - 1),
    ],
)
def test_an_addition_that_is_ignored_or_refused_below_its_level_is_no_fault(name, level):
    assert faults(without(name), level) == {}


@pytest.mark.parametrize(
    "name",
    [
        "RecordIntervention.alert_id",  # no example names an alert, and a made-up id is refused
        "Place.since_ms",  # apply replaces it
    ],
)
def test_an_addition_that_no_example_uses_with_success_is_a_fault(name):
    assert list(faults(without(name), FEATURE_LEVEL).values()) == [NO_EXAMPLE]


def test_a_field_that_the_release_copies_with_its_message_needs_a_further_effect():
    assert faults(without("Schedule.time_zone"), FEATURE_LEVEL) == {
        "put_schedule.time_zone": NO_EXAMPLE
    }


def test_a_new_command_needs_a_level_above_that_of_the_release():
    files, level = without("Command.send_signal"), COMMANDS["send_signal"].level
    assert faults(files, level) == {"send_signal": OLD_COMMAND}
    assert faults(files, level - 1) == {}
