"""`make check` notices code for old programs, and lets the rules for stored data stay."""

import pytest

from tests.compat.debt import debts

SERVICE, SDK = "gaia_grpc/services/tasks.py", "gaia_grpc/client/tasks.py"
CATCHING = "try:\n    ask()\nexcept (NotFoundError, UnimplementedError):\n    pass"


def kinds(name, text, floor=32, oldest="0.12.0"):
    return [kind for _, kind in debts(name, text, floor, oldest)]


@pytest.mark.parametrize(
    ("name", "text", "kind"),
    [
        (SERVICE, "ingress.has_level(FLOWS_LEVEL)", "a gate"),
        (SERVICE, "ingress.has_level(32)", "a gate"),
        (SERVICE, "level >= commands.FLOWS_LEVEL", "a gate"),
        (SERVICE, 'level < COMMANDS["bundle"].level', "a gate"),
        (SDK, "status.feature_level < 27", "a gate"),
        (SDK, CATCHING, "a fallback"),
        (SDK, "with suppress(UnimplementedError): ask()", "a fallback"),
        ("gaia_grpc/web/static/board/seats.js", 'code === "UNIMPLEMENTED"', "a fallback"),
        ("js/node/src/tasks.ts", 'reason === "FEATURE_LEVEL"', "a client"),
        (SDK, "# Peers of 0.9.0 ignore it.", "words about a release"),
        (SDK, "# An older peer ignores it.", "words about an older"),
        ("protos/gaia/task/v1/task.proto", "// Needs feature level 30.", "words about a level"),
        (SDK, '"""Deprecated: use `get`."""', "a deprecated"),
        ("gaia_grpc/cli/tasks/commands.py", 'app.command("ls", hidden=True)', "a hidden"),
        (SDK, "from gaia_grpc.client.peer import Peer as Peer", "a name"),
        ("tests/compat/programs/0.11.0.tar.xz", "", "a program"),
        ("tests/compat/0.11.0/api.tar.xz", "", "a program"),
    ],
)
def test_each_kind_of_debt_is_found(name, text, kind):
    [found] = kinds(name, text)
    assert found.startswith(kind)


@pytest.mark.parametrize(
    ("name", "text"),
    [
        ("gaia_grpc/state/tasks/claims.py", "level >= FLOWS_LEVEL  # from level 27, as in 0.7.0"),
        (SERVICE, "status.feature_level < SERVED_LEVEL or level >= FEATURE_LEVEL"),
        (SDK, "# It listens on 127.0.0.1 or 0.0.0.0."),
        ("tests/compat/0.1.0/stored.tar.xz", ""),
    ],
)
def test_the_floor_and_the_rules_for_stored_data_are_no_debt(name, text):
    assert kinds(name, text) == []


@pytest.mark.parametrize(
    ("name", "text"),
    [
        (SERVICE, "ingress.has_level(33)"),
        (SERVICE, "# A peer of 0.12.0 would drop it."),
        ("tests/compat/0.12.0/manual.tar.xz", ""),
    ],
)
def test_what_a_rolling_upgrade_needs_becomes_debt_when_the_floor_rises(name, text):
    assert kinds(name, text) == []
    assert kinds(name, text, floor=33, oldest="0.13.0")


def test_the_program_that_judges_the_old_rules_stays():
    assert kinds("tests/compat/programs/0.12.0.tar.xz", "", floor=33, oldest="0.13.0") == []
