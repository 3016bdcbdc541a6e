"""The newest record has every kind of command of its release that a client can cause.

Only commands behind a peer's snapshot count: the others are never applied again.
"""

from collections import defaultdict

import pytest
from gaia.command.v1.command_pb2 import Command

from gaia_grpc.raft.types import EntryKind
from gaia_grpc.state.base.declarations import COMMANDS
from gaia_grpc.storage.stopped import read_stopped
from tests.compat.releases import HERE, NEWEST, Stored, level_of, read_json

OF_PEERS = {
    "found_cluster", "advance_time", "raise_feature_level", "restore_cluster", "renew_cluster",
    "catch_up", "bundle", "report_peer", "report_certificate", "appoint_operator",
}  # fmt: skip
"""Peers propose these by themselves, or for somebody who can read their files."""


def unpacked(commands):
    """Yields each serialized command, and the commands in it."""
    pieces = defaultdict(bytes)
    for command in map(Command.FromString, commands):
        yield command
        yield from unpacked([*command.bundle.commands, *command.merged_calls.bodies])
        if command.HasField("add_piece"):
            pieces[command.add_piece.number] += command.add_piece.data
            if command.add_piece.last:
                yield from unpacked([pieces.pop(command.add_piece.number)])


def applied_again(stored):
    for directory in stored.folder.glob("peers/*"):
        with read_stopped(directory) as stopped:
            log = stopped.restored
        entries = [each for each in log.entries if each.index > log.snapshot.index]
        yield from unpacked(each.data for each in entries if each.kind == EntryKind.COMMAND)


def test_the_newest_record_has_commands_of_every_role(tmp_path):
    stored = Stored.unpack(NEWEST, "secure.tar.xz", tmp_path)
    used = {f"c-{each.credential}" for each in applied_again(stored)}
    callers = {
        each["principal_id"]
        for each in stored.answers["principals"]
        if used & {credential["credential_id"] for credential in each["credentials"]}
    }
    assert stored.answers["rights"].keys() - callers == {"reader"}


def test_the_newest_record_has_every_kind_of_command(tmp_path):
    found = {
        command.WhichOneof("body")
        for name in ("stored", "secure", "skips", "rounds", "dialogs")
        for command in applied_again(Stored.unpack(NEWEST, f"{name}.tar.xz", tmp_path / name))
    }
    level = level_of(read_json(HERE / NEWEST / "answers.json"))
    kinds = {each.name for each in Command.DESCRIPTOR.oneofs_by_name["body"].fields}
    assert {each for each in kinds if COMMANDS[each].level <= level} - OF_PEERS - found == set()


@pytest.mark.parametrize(
    ("archive", "kinds"),
    [
        ("stored", {"register_session", "put_classroom", "delete_student_data"}),
        ("flows", {"register_session", "bulk_update_tasks", "enqueue_child_tasks"}),
        ("fallbacks", {"put_budget", "bulk_update_tasks", "enqueue_child_tasks"}),
        ("waits", {"put_principal", "add_wait", "send_signal", "cancel_child_tasks"}),
        ("mailboxes", {"put_principal", "add_wait", "send_signal", "write_output"}),
        ("long_flows", {"add_wait", "send_signal", "write_output", "fail_task"}),
        ("rounds", {"continue_as_new", "send_signal", "write_output"}),
        ("dialogs", {"ask", "continue_as_new", "release_task", "fail_task"}),
        ("people", {"import_classrooms", "delete_student_data", "publish_metrics"}),
        ("alerts", {"put_classroom", "publish_metrics"}),
        ("listing", {"put_classroom", "publish_metrics", "resolve_alert"}),
    ],
)
def test_no_late_snapshot_has_emptied_a_log_of_the_newest_record(archive, kinds, tmp_path):
    commands = applied_again(Stored.unpack(NEWEST, f"{archive}.tar.xz", tmp_path))
    assert kinds - {each.WhichOneof("body") for each in commands} == set()
