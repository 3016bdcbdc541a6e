"""No command ignores a repeated filter option. These tests parse commands, and run none."""

import re
from contextvars import copy_context

import pytest

from gaia_grpc.cli.commands import make_program
from gaia_grpc.cli.options import walk_commands
from gaia_grpc.errors import ConfigError

COMMANDS = dict(walk_commands(make_program()))
LISTING = (
    "list",
    "watch",
    "dead",
    "audit",
    "interventions",
    "history",
    "cancel",
    "requeue",
    "delete",
)
NO_FILTERS = {
    "--cluster",
    "--limit",
    "--count",
    "--reason",
    "--after",
    "--field",
    "--copies-to",
    "--app",
}
"""Options that select no records, although their command or their help suggests it."""


def parse(path, *words):
    return copy_context().run(COMMANDS[path].make_context, path, list(words)).params


def is_refused(path, name):
    try:
        parse(path, name, "1", f"{name}=2")
    except Exception as error:
        return isinstance(error, ConfigError) and f"{name} takes one value" in error.message
    return False


def test_each_filter_of_each_command_is_repeatable_or_refuses_a_second_value():
    filters = [
        (path, option.opts[0])
        for path, command in COMMANDS.items()
        for option in command.params
        if option.param_type_name == "option" and not (option.is_flag or option.multiple)
        if command.name in LISTING or re.match(r"(\w+ )?[Oo]nly ", option.help or "")
        if option.opts[0] not in NO_FILTERS
    ]
    assert ("tasks cancel", "--type") in filters
    assert [each for each in filters if not is_refused(*each)] == []


@pytest.mark.parametrize(
    ("path", "words", "name", "value"),
    [
        ("tasks list", "--type a --type a", "task_type", "a"),
        ("tasks list", "--cluster a:1 --cluster b:1", "cluster", "b:1"),
        ("status", "--timeout 1 --timeout 2", "timeout", 2),
        ("tasks enqueue", "t --account a --account b --school a --school b", "account", "b"),
        ("tasks cancel", "--reason --type --type b", "task_type", "b"),
    ],
)
def test_the_same_value_twice_and_other_repeated_options_are_accepted(path, words, name, value):
    assert parse(path, *words.split())[name] == value
