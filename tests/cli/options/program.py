"""The program `gaia`, made once: `main` would make it again for each command."""

import shlex
from contextvars import copy_context

from gaia_grpc.cli.commands import make_program
from gaia_grpc.cli.options import walk_commands
from gaia_grpc.cli.secure import credentials

PROGRAM = credentials.add_option(make_program())
COMMANDS = dict(walk_commands(PROGRAM))


def run(words):
    """Returns the exit code of a command, or raises its error."""
    with credentials.restored():
        return copy_context().run(PROGRAM, args=words, prog_name="gaia", standalone_mode=False) or 0


def path_of(line):
    """Returns the words of a line that name its command."""
    return max((path for path in COMMANDS if f"{line} ".startswith(f"{path} ")), key=len)


def options_of(path):
    """Returns each option of a command under its first name, with all its names."""
    return {
        each.opts[0]: {*each.opts, *each.secondary_opts}
        for each in COMMANDS[path].params
        if each.param_type_name == "option"
    }


def options_in(line):
    """Returns (command, option) for the options of a line."""
    path, words = path_of(line), set(shlex.split(line))
    return {(path, name) for name, names in options_of(path).items() if names & words}
