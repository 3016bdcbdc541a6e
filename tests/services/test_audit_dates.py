"""The audit log gets its true dates once, also if the peer is killed in the middle of that."""

import json
import os
from pathlib import Path

import pytest
from gaia.access.v1 import access_pb2

from gaia_grpc.common.shift import Shift
from gaia_grpc.services.access import audit_dates
from gaia_grpc.services.access.audit import append_lines
from gaia_grpc.services.access.audit_dates import shift_files

DAY = 86_400_000
NOON_MS = 1_790_000_000_000 // DAY * DAY + DAY // 2
"""21 September 2026."""
BACK = Shift(NOON_MS, -100 * DAY, 7)
TRUE_DATES = {
    "2026-09-20.jsonl": ["2026-09-20T12:00:00.000Z"],
    "2026-09-21.jsonl": ["2026-09-21T12:00:00.000Z", "2026-09-21T12:00:00.005Z"],
    "2026-09-22.jsonl": ["2026-09-22T12:00:00.000Z"],
}


@pytest.fixture
def folder(tmp_path):
    event = access_pb2.AuditEvent(method="ListAlerts")
    lines = [(NOON_MS + ms, event) for ms in (-DAY, 0, 100 * DAY + 5, 101 * DAY)]
    append_lines(tmp_path, "n1", lines)
    return tmp_path


def dates(folder):
    return {
        path.name: [json.loads(line)["time"] for line in path.read_text().splitlines()]
        for path in folder.glob("*.jsonl")
    }


def test_lines_after_the_skip_move_to_their_true_day_once(folder):
    assert shift_files(folder, [BACK]) == [BACK]
    assert shift_files(folder, [BACK]) == []
    assert dates(folder) == TRUE_DATES
    assert {path.stat().st_mode & 0o077 for path in folder.iterdir()} == {0}


def test_a_later_correction_moves_the_lines_and_repeats_no_earlier_one(folder):
    later = Shift(NOON_MS + 5, -DAY // 4, 9)
    shift_files(folder, [BACK])
    assert shift_files(folder, [BACK, later]) == [later]
    assert shift_files(folder, [BACK, later]) == []
    assert dates(folder) == TRUE_DATES | {"2026-09-22.jsonl": ["2026-09-22T06:00:00.000Z"]}


@pytest.mark.parametrize("step", range(7))
def test_a_peer_that_is_killed_at_any_step_finishes_later(folder, monkeypatch, step):
    steps = iter(range(step))

    def killing(method):
        def call(*args, **options):
            if next(steps, None) is None:
                raise SystemExit
            return method(*args, **options)

        return call

    with monkeypatch.context() as patch:
        for name in ("rename", "replace", "unlink"):
            patch.setattr(Path, name, killing(getattr(Path, name)))
        with pytest.raises(SystemExit):
            shift_files(folder, [BACK])
    shift_files(folder, [BACK])
    assert dates(folder) == TRUE_DATES
    assert [path.name for path in folder.iterdir() if path.is_dir()] == []


def test_each_new_file_is_on_the_disk_before_it_replaces_an_old_one(folder, monkeypatch):
    before, synced = dates(folder), {}

    def sync_file(descriptor):
        assert dates(folder) == before
        found = os.fstat(descriptor)
        synced[found.st_ino] = found.st_size

    monkeypatch.setattr(audit_dates, "sync_file", sync_file)
    shift_files(folder, [BACK])
    written = [(folder / f"2026-09-{day}.jsonl").stat() for day in (21, 22)]
    assert synced == {each.st_ino: each.st_size for each in written}
