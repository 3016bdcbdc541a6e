"""The newest record has every kind of command of its release that a client can cause.

Only commands behind a peer's snapshot count: the others are never applied again.
"""

from __future__ import annotations

from collections import defaultdict

from gaia.command.v1.command_pb2 import Command

from gaia_grpc.raft.types import EntryKind
from gaia_grpc.state.base.commands import required_level
from gaia_grpc.storage.stopped import read_stopped
from tests.compat.interface import unpack
from tests.compat.releases import HERE, level_of, read_json, releases_with

OF_PEERS = {
    "found_cluster", "advance_time", "raise_feature_level", "restore_cluster", "renew_cluster",
    "catch_up", "bundle", "report_peer", "report_certificate", "appoint_operator",
}  # fmt: skip
"""Peers propose these by themselves, or for somebody who can read their files."""


def kinds_in(commands):
    """Yields the kind of each serialized command, and those of the commands in it."""
    pieces = defaultdict(bytes)
    for command in map(Command.FromString, commands):
        yield command.WhichOneof("body")
        yield from kinds_in([*command.bundle.commands, *command.merged_calls.bodies])
        if command.HasField("add_piece"):
            pieces[command.add_piece.number] += command.add_piece.data
            if command.add_piece.last:
                yield from kinds_in([pieces.pop(command.add_piece.number)])


def test_the_newest_record_has_every_kind_of_command(tmp_path):
    release = max(releases_with("stored.tar.xz"), key=lambda name: [*map(int, name.split("."))])
    found = set()
    for archive in ("stored", "secure"):
        unpack(HERE / release / f"{archive}.tar.xz", tmp_path / archive)
    for directory in tmp_path.glob("*/peers/*"):
        with read_stopped(directory) as stopped:
            log = stopped.restored
        entries = [each for each in log.entries if each.index > log.snapshot.index]
        found.update(kinds_in(each.data for each in entries if each.kind == EntryKind.COMMAND))
    level = level_of(read_json(HERE / release / "answers.json"))
    kinds = {each.name for each in Command.DESCRIPTOR.oneofs_by_name["body"].fields}
    assert {each for each in kinds if required_level(each) <= level} - OF_PEERS - found == set()
