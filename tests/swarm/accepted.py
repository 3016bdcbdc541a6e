"""Counts the commands that apply accepts. A command that is always refused tests nothing."""

from gaia.command.v1 import command_pb2

from gaia_grpc.state.base.declarations import COMMANDS

NEVER_ACCEPTED: dict[str, str] = {}
"""The declared commands that the tester can't get accepted, each with the reason."""


def count_accepted(counts, command, result):
    """Counts a serialized command unless its result is a refusal, and the commands inside it."""
    result = command_pb2.CommandResult.FromString(result)
    if result.HasField("refusal"):
        return
    command = command_pb2.Command.FromString(command)
    name = command.WhichOneof("body")
    counts[name] += 1
    if name == "bundle":
        inner = command.bundle.commands, result.bundle.results
    elif name == "merged_calls":
        inner = command.merged_calls.bodies, result.merged.results
    else:
        return
    for each in zip(*inner, strict=False):  # merged calls may end early
        count_accepted(counts, *each)


def missing(counts):
    """Returns the declared commands that were never accepted, and have no reason for it."""
    return [name for name in COMMANDS if not counts[name] and name not in NEVER_ACCEPTED]


def needless_exceptions(counts):
    return [name for name in NEVER_ACCEPTED if counts[name] or name not in COMMANDS]
