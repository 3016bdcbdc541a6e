"""A crash at any system call of `gaia repair --yes` loses no entry, and it can run again."""

from dataclasses import replace

import pytest

from gaia_grpc.offline.repair import repair_directory
from gaia_grpc.raft.types import EntryKind
from gaia_grpc.storage.directory import DataDirectory
from tests.storage.recording import Operation, record, replayed
from tests.storage.test_crash_points import FATES, needs_strace
from tests.support.buggy_peer import plant
from tests.support.failed_log import HARMLESS, POISONED, TERM, FailedLog, stored
from tests.support.pages import ROOT
from tests.support.quick_run import few

SCRIPT = """
import sys
sys.path.insert(0, {root!r})
from gaia_grpc.cli.main import main
from tests.support.buggy_peer import plant

plant()
sys.exit(main(["repair", {entry!r}, "--data-dir", sys.argv[1], "--yes"]))
"""
KILLED = object()
"""The page cache survives, unlike in the power failures of `FATES`."""


def creating(path):
    """Returns the operations that put the files of a directory on the disk."""
    files = [each for each in sorted(path.rglob("*")) if each.is_file()]
    operations = []
    for file in files:
        operations += [Operation("create", file), Operation("pwrite64", file, file.read_bytes())]
    return operations + [Operation("sync", each) for each in (*files, path / "snapshots", path)]


@pytest.mark.slow
@pytest.mark.uncounted
@needs_strace
def test_a_crash_at_every_system_call_of_a_repair(tmp_path, directory, monkeypatch):
    plant(monkeypatch.setattr)
    monkeypatch.setattr("tempfile.tempdir", str(directory))  # each check syncs a copy of the log
    failed = FailedLog(tmp_path)
    index = failed.add(**POISONED)
    for _ in range(3):
        failed.add(**HARMLESS)
    path, copy = failed.store(), directory / "copy"
    before, entries = stored(path), failed.entries
    entries[index - 1] = replace(entries[index - 1], kind=EntryKind.NOOP, data=b"")
    after = replace(before, entries=tuple(entries))
    script = tmp_path / "repair.py"
    script.write_text(SCRIPT.format(root=str(ROOT), entry=f"{TERM}/{index}"))
    first = creating(path)
    operations = [*first, *record(script, path, tmp_path / "trace")]
    assert len(operations) - len(first) > 40
    outcomes = set()
    for cut in range(len(first), len(operations) + 1):
        power_losses = [FATES[2], FATES[0]] if cut % 2 else [FATES[0], FATES[2]]
        for fate in few([KILLED, *power_losses, FATES[1], FATES[3]], 2):
            replay = replayed(operations, path, cut, lambda replay: None)
            if fate is not KILLED:
                replay.crash(fate(cut))
            replay.put(copy)
            found = stored(copy)
            assert found in ([after] if b"blanked" in replay.output else [before, after]), cut
            outcomes.add(found == after)
            failure = repair_directory(copy, TERM, index, write=True)
            assert (failure is None) == (found == after), cut
            opened = DataDirectory.open(copy, "n1")
            assert opened.log.load() == after, cut
            opened.close()
    assert outcomes == {False, True}
    assert b"blanked" in replay.output
