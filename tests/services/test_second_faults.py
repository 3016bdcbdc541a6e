"""Parts of the services by themselves: faults that return, and each form of their input."""

import asyncio
import errno
import json
import shutil
import socket
from types import SimpleNamespace
from unittest.mock import AsyncMock, MagicMock, Mock

import pytest
from gaia.access.v1 import access_pb2
from gaia.school.v1 import school_pb2
from structlog.testing import capture_logs

from gaia_grpc.config import ConsensusConfig, LimitsConfig
from gaia_grpc.errors import OverloadedError, UnauthenticatedError, UnavailableError
from gaia_grpc.node.api import RoleName
from gaia_grpc.services.access import certificates, guard
from gaia_grpc.services.access.audit import AuditLog
from gaia_grpc.services.access.audit_room import AuditRoom
from gaia_grpc.services.last_backup import FILE_NAME, LastBackup
from gaia_grpc.services.overload.gate import LONGEST_RETRY_MS, MetricGate
from gaia_grpc.services.overload.metrics import Overload
from gaia_grpc.services.port import binding
from gaia_grpc.services.port.drain import Drain
from gaia_grpc.services.port.metadata import find_text, is_sampled
from gaia_grpc.services.port.quorum import Quorum
from gaia_grpc.services.schools.cell import Cell
from gaia_grpc.services.settings_cache import SettingsCache
from tests.services.test_certificates import Folder
from tests.support.fake_node import FakeNode
from tests.support.secure_peer import appoint
from tests.support.virtual_cluster import pass_time
from tests.support.virtual_time import in_virtual_time

DAY_MS = 86_400_000


@pytest.fixture
def clock():
    """Returns its `return_value` as the time in seconds."""
    return Mock(return_value=100.0)


# --- overload


def test_each_overload_must_last_a_second_before_metrics_are_shed(clock):
    overload = Overload(SimpleNamespace(load=1.0), clock)
    for _ in range(2):
        seen = []
        for _ in range(4):
            overload.note_command(0.5, 0.1)
            seen.append(overload.is_active)
            clock.return_value += 0.4
        assert seen == [False, False, False, True]
        clock.return_value += 60


def test_each_pressure_begins_at_half_of_the_room(clock):
    gate = MetricGate(LimitsConfig(max_metrics_in_flight=100), clock)
    for _ in range(2):
        holds, seen = [], []
        for source_id in "abc":
            holds.append(gate.admit(source_id, 20, 1))
            seen.append(gate.under_pressure)
        for hold in holds:
            gate.release(hold)
            seen.append(gate.under_pressure)
        assert seen == [False, False, True, True, False, False]


def test_a_flood_leaves_no_long_retry_times_and_no_suspicion_to_the_next(clock):
    gate = MetricGate(LimitsConfig(max_metrics_in_flight=400), clock)
    for _ in range(2):
        assert gate.waits_for_responses("a")
        hold, times_ms = gate.admit("a", 100, 1), []
        assert not gate.waits_for_responses("a")
        clock.return_value += 0.1
        gate.rate.acknowledged(100)
        for _ in range(500):
            with pytest.raises(OverloadedError) as refused:
                gate.admit("a", 100, 1)
            times_ms.append(refused.value.retry_after_ms)
        assert (*times_ms[:2], times_ms[-1]) == (200, 300, LONGEST_RETRY_MS)
        gate.release(hold)
        clock.return_value += 10


# --- quorum and metadata


@pytest.mark.parametrize("pair", [tuple, list])
@in_virtual_time
async def test_each_loss_of_the_quorum_has_its_whole_grace_time(pair):
    def note(*, writable):
        node.set_status(writable=writable, role=RoleName.FOLLOWER)
        quorum.note(node.status())

    node = FakeNode()
    quorum = Quorum(node, ConsensusConfig())
    hasty = Mock(invocation_metadata=lambda: [pair(("gaia-require-leader", "true"))])
    for _ in range(2):
        with quorum.on_loss(end := Mock()):
            note(writable=False)
            await pass_time(0.9)
            quorum.check(hasty)
            await pass_time(0.2)
            with pytest.raises(UnavailableError, match="no quorum"):
                quorum.check(hasty)
        assert end.call_count == 1
        note(writable=True)


def test_only_the_lowest_flag_of_a_trace_says_that_it_is_sampled():
    for flags in range(256):
        metadata = [("traceparent", f"00-{'a' * 32}-{'b' * 16}-{flags:02x}")]
        assert is_sampled(metadata) == bool(flags & 1)
    assert not any(map(is_sampled, (None, [("tracestate", "a=1")], [("traceparent", b"01")])))
    assert find_text([("authorization", b"bytes")], "authorization") == ""


@pytest.mark.parametrize("name", ["EADDRNOTAVAIL", "EAFNOSUPPORT"])
async def test_a_name_is_bound_without_ipv6_however_the_system_lacks_it(monkeypatch, name):
    def open_socket(family):
        if family == socket.AF_INET6:
            raise OSError(getattr(errno, name), name)
        return MagicMock()

    monkeypatch.setattr(binding, "find_hosts", AsyncMock(return_value=["::1", "127.0.0.1"]))
    monkeypatch.setattr(
        binding, "socket", SimpleNamespace(**vars(socket) | {"socket": open_socket})
    )
    assert await binding._free_hosts("localhost:1") == ["127.0.0.1"]


# --- access


async def guarding(clock):
    """Returns the guard of a peer whose operator has the token `pat`."""
    await appoint(node := FakeNode())
    return guard.Guard(node, Drain(), {}, SettingsCache(node), now_s=clock)


@pytest.mark.parametrize("header", ["Bearer pat", "bearer pat", "BEARER pat", "Bearer  pat "])
async def test_the_scheme_of_a_token_has_any_case(clock, header):
    caller = await (await guarding(clock)).identify([("authorization", header)])
    assert caller.role == access_pb2.ROLE_OPERATOR


@pytest.mark.parametrize("header", ["pat", "Basic pat", "Bearerpat", "Bearer  ", b"Bearer pat"])
async def test_any_other_header_is_told_the_right_form(clock, header):
    with pytest.raises(UnauthenticatedError, match="Bearer TOKEN"):
        await (await guarding(clock)).identify([("authorization", header)])


async def test_unknown_tokens_are_looked_up_again_in_the_next_second(clock, monkeypatch):
    monkeypatch.setattr(guard, "UNKNOWN_A_SECOND", 2)
    peer = await guarding(clock)
    for _ in range(2):
        for kind in (UnauthenticatedError, UnauthenticatedError, OverloadedError):
            with pytest.raises(kind):
                await peer.identify([("authorization", "Bearer new")])
        clock.return_value += 1


async def test_a_caller_who_was_found_before_a_change_of_rights_is_not_remembered(clock):
    """Another call has seen the change by then, so nothing would empty the cache again."""

    async def find_late(header):
        found = await find(header)
        peer._find = find
        peer._log._topics.touch((guard.ACCESS,))
        with pytest.raises(UnauthenticatedError):
            await peer.identify([("authorization", "Bearer other")])
        return found

    peer, metadata = await guarding(clock), [("authorization", "Bearer pat")]
    find, peer._find = peer._find, find_late
    for is_known in (False, True):
        await peer.identify(metadata)
        assert peer.knows(metadata) is is_known


@in_virtual_time
async def test_a_renewed_certificate_ends_its_alert_and_gets_another_before_its_own_end():
    node, folder = FakeNode(), Folder(300)
    reporting = asyncio.create_task(certificates.report_certificates(node, "n1", folder))
    for days_left in (20, 3, 300, 20, 3):
        folder._days_left = days_left
        await pass_time(2 * certificates.LOOK_S)
    reporting.cancel()
    assert [each.report_certificate.severity for each in node.commands] == [2, 3, 0, 2, 3]


# --- the audit log


async def test_refusals_share_a_line_only_with_equal_ones_of_the_same_second(tmp_path, clock):
    audit = AuditLog(tmp_path, FakeNode(), clock)
    for _ in range(2):
        for name, reason in (
            ("kim", "ROLE"),
            ("kim", "NOT_YOURS"),
            ("lee", "ROLE"),
            ("kim", "ROLE"),
        ):
            audit.note(access_pb2.AuditEvent(principal_id=name, reason=reason), refused=True)
        await audit.write()
    await audit.close()
    [file] = tmp_path.glob("*.jsonl")
    lines = [json.loads(line) for line in file.read_text().splitlines()]
    found = [f"{each['principal_id']} {each['reason']} {each['count']}" for each in lines]
    assert found == ["kim ROLE 2", "kim NOT_YOURS 1", "lee ROLE 1"] * 2


def test_old_days_make_room_each_day_also_where_the_disk_tells_no_size(tmp_path, monkeypatch):
    monkeypatch.setattr(shutil, "disk_usage", lambda _: SimpleNamespace(total=0, free=0))
    room = AuditRoom(1_000)
    for day in range(10, 30):
        room.make(file := tmp_path / f"2026-09-{day}.jsonl", 100)
        file.write_bytes(bytes(100))
    assert sorted(each.stem[-2:] for each in tmp_path.iterdir()) == [*map(str, range(20, 30))]


# --- backups and cells


async def test_the_last_report_of_a_backup_counts_and_only_for_its_cluster(tmp_path):
    backup = LastBackup(str(tmp_path))
    for wall_ms in (5, 900 * DAY_MS, 7):  # a wrong clock in between
        await backup.record("c", wall_ms)
    for each in (backup, LastBackup(str(tmp_path))):
        assert (each.wall_ms("c"), each.wall_ms("restored")) == (7, 0)


@pytest.mark.parametrize("content", [b"", b"c", b"c soon", b"c 1 2", b"\xff 1"])
def test_a_damaged_time_of_a_backup_counts_as_none(tmp_path, content):
    (tmp_path / FILE_NAME).write_bytes(content)
    assert LastBackup(str(tmp_path)).wall_ms("c") == 0


def page(through_index, *school_ids, cluster_id="c", **fields):
    schools = [{"school_id": school_id, "open": True} for school_id in school_ids]
    return school_pb2.ListSchoolsResponse(
        cluster_id=cluster_id, through_index=through_index, schools=schools, **fields
    )


async def test_each_silence_of_a_cell_is_logged_once():
    silence = UnavailableError("no peer answers")
    cell = Cell(Mock(), AsyncMock(side_effect=[silence, silence, page(1)] * 2))
    for _ in range(2):
        with capture_logs() as lines:
            assert [await cell.refresh() for _ in range(3)] == [False, False, True]
        assert len(lines) == 1


async def test_a_cell_is_asked_from_its_newest_whole_answer_and_anew_after_a_restore():
    async def ask(request):
        asked.append(request.after_index)
        return answers(request)

    restored = page(2, "west", cluster_id="restored")
    interrupted = page(20, "south", next_page_token="more"), UnavailableError("gone")
    answers = Mock(side_effect=[page(9, "north"), page(4), *interrupted, restored, restored])
    cell, asked = Cell(Mock(), ask), []
    assert [await cell.refresh() for _ in range(4)] == [True, True, False, True]
    assert (asked, list(cell.schools)) == ([0, 9, 9, 9, 9, 0], ["west"])
