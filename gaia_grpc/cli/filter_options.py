"""Refuses a filter option that is given twice with different values.

The parser keeps only the last value, so `--type a --type b` would ignore `a`. That is intended for
other options, such as `--cluster` after a shell alias. Repeatable options combine their values.
"""

from collections.abc import Mapping
from copy import copy
from typing import Any

from gaia_grpc.cli.options import walk_commands
from gaia_grpc.errors import ConfigError

FILTERS = frozenset(
    {
        "--account", "--affinity", "--alert", "--at", "--cancel-id", "--cause", "--classroom",
        "--created-by", "--error-type", "--expect", "--fair-key", "--health",
        "--holder", "--newer-than", "--older-than", "--parent", "--pick",
        "--principal", "--provider", "--question", "--school", "--since", "--specialty", "--state",
        "--student", "--target", "--task", "--teacher", "--tier", "--timeline", "--type",
    }
)  # fmt: skip
LIST_FILTERS = FILTERS | {"--key"}
"""In other commands than `list`, `--key` sets a value."""
WITHOUT_FILTERS = frozenset(
    {
        "acknowledge", "add", "call", "enqueue", "intervene", "mark", "put", "resolve", "set",
        "snooze", "status", "submit", "undo", "worker",
    }
)  # fmt: skip
"""The last words of the commands in which these options set a value, and select no records."""


def refuse_repeated_filters(program: Any) -> None:
    for _, command in walk_commands(program):
        if command.name not in WITHOUT_FILTERS:
            filters = LIST_FILTERS if command.name == "list" else FILTERS
            command.params = [
                _with_check(each) if filters.intersection(each.opts) and not each.multiple else each
                for each in command.params
            ]


def _with_check(option: Any) -> Any:
    """Returns a copy, since commands share options such as `--school`."""

    def add_to_parser(parser: Any, ctx: Any) -> None:
        parser.add_option(obj=checked, opts=option.opts, dest=option.name, action="append")

    def consume_value(ctx: Any, opts: Mapping[str, Any]) -> Any:
        values = list(dict.fromkeys(opts.get(option.name, ())))
        if len(values) > 1 and not ctx.resilient_parsing:
            raise ConfigError(
                f"{option.opts[0]} takes one value, but got {' and '.join(map(repr, values))}: "
                "run the command once for each"
            )
        return option.consume_value(ctx, {option.name: values[0]} if values else {})

    checked = copy(option)
    checked.add_to_parser, checked.consume_value = add_to_parser, consume_value
    return checked
