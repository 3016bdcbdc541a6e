"""A secure peer writes down who called what."""

import asyncio
import dataclasses
import json
import stat
import threading
from collections.abc import AsyncIterator
from pathlib import Path
from typing import Any

import pytest
import structlog
from gaia.access.v1 import access_pb2
from gaia.alert.v1 import alert_pb2
from gaia.classroom.v1 import classroom_pb2
from gaia.cluster.v1 import cluster_pb2
from gaia.command.v1 import command_pb2
from gaia.metrics.v1 import metrics_pb2
from gaia.task.v1 import task_pb2
from google.protobuf import json_format
from structlog.testing import capture_logs

from gaia_grpc.common.disk_thread import AUDIT_THREAD
from gaia_grpc.node.api import NodeStatus
from gaia_grpc.services.access import audit as audits
from gaia_grpc.services.access.audit import AuditLog
from gaia_grpc.services.access.audit_subjects import NAME_AGAIN_S, NamedStudents, target_of
from gaia_grpc.services.port.reading import LARGE_BYTES
from tests.services.test_access import BATCH
from tests.state.lines import counted_lines
from tests.support.fake_node import FakeNode
from tests.support.secure_peer import as_, serve_school
from tests.support.served_peer import TIMEOUT_S, ServedPeer, eventually, failure_of

DAY_MS = 86_400_000


@pytest.fixture
async def school(tmp_path: Path) -> AsyncIterator[ServedPeer]:
    async with serve_school(data_dir=str(tmp_path)) as peer:
        yield peer


async def events(peer: ServedPeer, **fields: Any) -> list[access_pb2.AuditEvent]:
    request = access_pb2.ListAuditEventsRequest(**fields)
    return list((await peer.access.ListAuditEvents(request, **as_("pat"))).events)


async def test_35_a_read_is_one_line_without_figures_and_refusals_share_one(
    school: ServedPeer, tmp_path: Path
) -> None:
    publish = metrics_pb2.PublishMetricsRequest(batches=[BATCH])
    await school.metrics.PublishMetrics(publish, **as_("tablets"))
    wanted = metrics_pb2.GetAggregateRequest(student_id="ana", app_name="math")
    await school.metrics.GetAggregate(wanted, **as_("kim"))
    calls = [school.metrics.GetAggregate(wanted, **as_("tablets")) for _ in range(100)]
    await asyncio.gather(*map(failure_of, calls))
    read, *refused = await events(school, target="student:ana")
    assert (read.principal_id, read.code, read.count) == ("kim", "OK", 1)
    assert {(each.principal_id, each.reason) for each in refused} == {("tablets", "ROLE")}
    assert sum(each.count for each in refused) == 100
    assert len(refused) < 10
    [file] = (tmp_path / "audit").iterdir()
    assert stat.S_IMODE(file.stat().st_mode) == 0o600
    lines = [json.loads(line) for line in file.read_text().splitlines()]
    [line] = [each for each in lines if each.get("principal_id") == "kim"]
    assert line.keys() == {
        "time", "node_id", "principal_id", "method", "target", "code", "address", "count",
        "credential_id", "student_ids",
    }  # fmt: skip


async def test_refusals_share_a_line_only_if_they_are_equal_and_of_one_second(tmp_path):
    audit = AuditLog(tmp_path / "audit", FakeNode())
    same = {"principal_id": "w1", "method": "m", "code": "PERMISSION_DENIED", "reason": "ROLE"}
    for fields in (same, *(same | {name: "other"} for name in same), same):
        audit.note(access_pb2.AuditEvent(**fields), refused=True)
    await audit.write()
    audit.note(access_pb2.AuditEvent(**same), refused=True)
    page = await audit.page(access_pb2.ListAuditEventsRequest(), 100)
    assert [event.count for event in page.events] == [2, 1, 1, 1, 1, 1]
    await audit.close()


async def test_a_change_names_its_log_entry(school: ServedPeer) -> None:
    change = classroom_pb2.ChangeClassroomRequest(classroom_id="5b", add_student_ids=["cem"])
    done = await school.classrooms.ChangeClassroom(change, **as_("pat"))
    *_, event = await events(school, target="classroom:5b")
    assert (event.applied_index, event.principal_id) == (done.applied_index, "pat")
    failed = task_pb2.CancelTaskRequest(task_id="t-000000000009")
    await failure_of(school.tasks.CancelTask(failed, **as_("w1")))
    [event] = await events(school, principal_id="w1")
    assert (event.code, event.target) == ("NOT_FOUND", "task:t-000000000009")


async def test_a_large_request_that_is_denied_names_its_target(school: ServedPeer) -> None:
    students = [f"student-{number:060}" for number in range(1_000)]
    change = classroom_pb2.ChangeClassroomRequest(classroom_id="5b", add_student_ids=students)
    assert change.ByteSize() > LARGE_BYTES
    await failure_of(school.classrooms.ChangeClassroom(change, **as_("w1")))
    [event] = await events(school, principal_id="w1")
    assert (event.code, event.target) == ("PERMISSION_DENIED", "classroom:5b")


async def test_unknown_callers_are_written_down_without_their_token(school: ServedPeer) -> None:
    await failure_of(school.tasks.ListTasks(task_pb2.ListTasksRequest(), **as_("gaia_secret")))
    [event] = [each for each in await events(school) if each.code == "UNAUTHENTICATED"]
    assert event.method == "/gaia.task.v1.TaskService/ListTasks"
    assert event.address.startswith("ipv4:127.0.0.1")
    assert "secret" not in str(event)


async def test_pages_go_on_where_the_last_ended(
    school: ServedPeer, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(audits, "BLOCK_BYTES", 1)
    monkeypatch.setattr(audits, "BLOCKS_A_PAGE", 4)
    every = await events(school)
    found: list[access_pb2.AuditEvent] = []
    request = access_pb2.ListAuditEventsRequest(page_size=3)
    while len(found) < 12:
        page = await school.access.ListAuditEvents(request, **as_("pat"))
        assert 0 < len(page.events) <= 3
        found += page.events
        request.page_token = page.next_page_token
    assert found[:4] == every[:4]
    assert len({str(each) for each in found[:12]}) >= 11
    request.page_token = "../../etc:1"
    bad = await failure_of(school.access.ListAuditEvents(request, **as_("pat")))
    assert list(bad.violations) == ["page_token"]


async def test_a_person_or_a_target_is_found_among_all_lines(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(audits, "BLOCK_BYTES", 1_000)  # some lines
    node = FakeNode()
    audit, odd = AuditLog(tmp_path / "audit", node), 'student:"ä"'
    for number in range(60):
        name, target = f"t{number % 20}", odd if number % 3 else "student:t7"
        audit.note(access_pb2.AuditEvent(principal_id=name, target=target, method=str(number)))
    await audit.write()

    async def found(**fields: Any) -> list[int]:
        request, methods = access_pb2.ListAuditEventsRequest(**fields), []
        while True:
            page = await audit.page(request, 1)
            methods += [int(event.method) for event in page.events]
            if not page.next_page_token:
                return methods
            request.page_token = page.next_page_token

    assert await found() == list(range(60))
    assert await found(principal_id="t7") == [7, 27, 47]
    assert await found(principal_id="t7", target=odd) == [7, 47]
    later = {"seconds": node.status().elapsed_ms // 1000 + 1}
    assert await found(principal_id="t7", start_time=later) == []
    await audit.close()


async def test_lines_wait_without_a_look_at_the_peer_and_their_times_never_go_back(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    node, looks, clock_s = FakeNode(), 0, 100.0
    status = node.status

    def look() -> NodeStatus:
        nonlocal looks
        looks += 1
        return dataclasses.replace(status(), elapsed_ms=DAY_MS)

    monkeypatch.setattr(node, "status", look)
    audit = AuditLog(tmp_path / "audit", node, lambda: clock_s)
    for waited_s in (0.25, 0.5):
        for _ in range(10):
            audit.note(access_pb2.AuditEvent(method="m"))
        clock_s += waited_s
        await audit.write()
    assert looks == 2
    page = await audit.page(access_pb2.ListAuditEventsRequest(), 100)
    times = [event.time.ToMilliseconds() for event in page.events]
    assert times == [DAY_MS - 250] * 20
    await audit.close()


async def test_old_lines_are_deleted_and_a_full_disk_stops_nothing(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    node = FakeNode()
    audit = AuditLog(tmp_path / "audit", node)
    for _ in range(3):
        audit.note(access_pb2.AuditEvent(method="m"))
        await audit.write()
        node.advance(40 * DAY_MS)
        node.advance(0)
        await node.propose(ADVANCE, timeout_s=1)
    assert len(list((tmp_path / "audit").iterdir())) == 3
    audit.note(access_pb2.AuditEvent(method="m"))
    await audit.write()
    assert len(list((tmp_path / "audit").iterdir())) == 3

    def full(node_id: str, lines: object) -> None:
        raise OSError(28, "No space left on device")

    monkeypatch.setattr(audit, "_append", full)
    audit.note(access_pb2.AuditEvent(method="m"))
    await audit.write()
    assert audit.dropped == 1
    await audit.close()


async def test_deleting_ten_times_the_lines_takes_no_more_of_the_event_loop(tmp_path):
    async def most_lines(stored):
        node, folder = FakeNode({"access.audit_retention": "2d"}), tmp_path / str(stored)
        audit, counts = AuditLog(folder, node), []
        for _ in range(6):
            line = node.status().elapsed_ms, access_pb2.AuditEvent(method="m")
            audits.append_lines(folder, "n1", [line] * stored)
            node.advance(DAY_MS)
            await node.propose(ADVANCE, timeout_s=1)
            audit.note(access_pb2.AuditEvent(method="m"))
            with counted_lines(within="gaia_grpc") as lines:
                await audit.write()
            counts.append(lines.count)
        await audit.close()
        assert len(list(folder.glob("*.jsonl"))) == 3
        return max(counts)

    assert await most_lines(1_000) <= 1.2 * await most_lines(100)


async def test_the_retention_of_lines_is_a_setting(tmp_path: Path) -> None:
    node = FakeNode({"access.audit_retention": "10d"})
    audit = AuditLog(tmp_path / "audit", node)
    for _ in range(4):
        audit.note(access_pb2.AuditEvent(method="m"))
        await audit.write()
        node.advance(4 * DAY_MS)
        await node.propose(ADVANCE, timeout_s=1)
    names = sorted(path.stem for path in (tmp_path / "audit").iterdir())
    assert len(names) == 3
    shorter = command_pb2.UpdateSettings()
    shorter.changes.add(name="access.audit_retention", value="9d")
    command = command_pb2.Command(update_settings=shorter)
    await node.propose(command.SerializeToString(), timeout_s=1)
    await audit.write()
    assert sorted(path.stem for path in (tmp_path / "audit").iterdir()) == names[1:]
    await audit.close()


async def test_lines_outlast_the_first_skip_after_a_restore_and_one_on_probation(
    tmp_path,
):
    node = FakeNode()
    audit = AuditLog(tmp_path / "audit", node)
    audit.note(access_pb2.AuditEvent(method="m"))
    await audit.write()
    renewal = command_pb2.Command(renew_cluster={"number_floor": 1})
    await node.propose(renewal.SerializeToString(), timeout_s=1)

    async def lines_after(**command):
        await node.propose(command_pb2.Command(**command).SerializeToString(), timeout_s=1)
        await audit.write()
        return lines_in(tmp_path / "audit")

    for days, once_confirmed in ((100, ["m"]), (89, ["m"]), (2, [])):
        body = {"to_ms": node.machine.elapsed_ms + days * DAY_MS, "clocks": 2, "agreed": True}
        assert await lines_after(catch_up=body) == ["m"]
        assert await lines_after(confirm_skips={}) == once_confirmed
    await audit.close()


def lines_in(folder: Path) -> list[str]:
    texts = [path.read_text() for path in sorted(folder.glob("*.jsonl"))]
    return [json.loads(line)["method"] for line in "".join(texts).splitlines()]


async def test_an_end_during_a_write_loses_no_line(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(audits, "WRITE_EVERY_S", 0.0)
    audit, disk = AuditLog(tmp_path / "audit", FakeNode()), threading.Event()
    append = audit._append

    def slow(node_id: str, lines: Any) -> None:
        disk.wait(TIMEOUT_S)
        append(node_id, lines)

    monkeypatch.setattr(audit, "_append", slow)
    audit.start()
    audit.note(access_pb2.AuditEvent(method="first"))
    await eventually(lambda: not audit._waiting)
    audit.note(access_pb2.AuditEvent(method="second"))
    closing = asyncio.create_task(audit.close())
    await eventually(lambda: not audit._waiting)
    disk.set()
    await closing
    assert lines_in(tmp_path / "audit") == ["first", "second"]


async def test_a_disk_that_hangs_holds_up_no_end(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(audits, "CLOSE_S", 0.01)
    audit, disk = AuditLog(tmp_path / "audit", FakeNode()), threading.Event()
    monkeypatch.setattr(audit, "_append", lambda *_: disk.wait(TIMEOUT_S))
    audit.note(access_pb2.AuditEvent(method="m"))
    await audit.close()
    assert not disk.is_set()
    assert any(thread.name == AUDIT_THREAD for thread in threading.enumerate())
    disk.set()


def test_a_line_is_protobufs_json() -> None:
    event = access_pb2.AuditEvent()
    for field in access_pb2.AuditEvent.DESCRIPTOR.fields:
        if field.name == "student_ids":
            event.student_ids.extend(["é", "b"])
        elif field.name not in ("time", "node_id"):
            is_text = field.type == field.TYPE_STRING
            setattr(event, field.name, 'é"\n' if is_text else 2**40)
    line = audits._line(event, audits._time_text(1_700_000_000_007), "n1")
    event.node_id = "n1"
    event.time.FromMilliseconds(1_700_000_000_007)
    written = json_format.MessageToJson(event, indent=None, preserving_proto_field_name=True)
    assert (json.loads(line), len(line)) == (json.loads(written), len(f"{written}\n"))


def test_the_stored_form_of_a_line(tmp_path: Path) -> None:
    event = access_pb2.AuditEvent(
        principal_id="é", reason="x" * 5_000, count=2, student_ids=["ana"], school_id="ash"
    )
    audits.append_lines(tmp_path, "n1", [(1_700_000_000_000, event)])
    assert (tmp_path / "2023-11-14.jsonl").read_text() == (
        '{"time": "2023-11-14T22:13:20.000Z", "node_id": "n1", "principal_id": "\\u00e9", '
        f'"reason": "{"x" * 4_096}", "count": "2", "school_id": "ash", "student_ids": ["ana"]}}\n'
    )


ADVANCE = b"\x8a\x01\x00"
"""An AdvanceTime: log time moves only with an entry."""


def test_the_target_is_what_a_call_is_about() -> None:
    change = cluster_pb2.UpdateSettingsRequest()
    for name in ("task.max_retries", "alert.cooldown"):
        change.changes.add(name=name, value="1")
    targets = [
        (change, "setting:alert.cooldown,task.max_retries"),
        (alert_pb2.ListAlertsRequest(filter={"classroom_id": "5b"}), "classroom:5b"),
        (alert_pb2.ResolveAlertRequest(alert_id="alert-7", teacher_id="kim"), "alert:alert-7"),
        (task_pb2.PutTaskPolicyRequest(policy={"task_type": "grade"}), "task_type:grade"),
        (task_pb2.PutLimitRequest(limit={"name": "key"}), "limit:key"),
        (task_pb2.DeleteLimitRequest(name="key"), "limit:key"),
        (task_pb2.PutBudgetRequest(budget={"account": "oak"}), "account:oak"),
        (cluster_pb2.RemovePeerRequest(node_id="n3"), "node:n3"),
        (cluster_pb2.TakeSnapshotRequest(), ""),
        (None, ""),
        (metrics_pb2.GetHistoryRequest(student_id="Zoe\u0308"), "student:Zo\u00eb"),
        (metrics_pb2.GetHistoryRequest(student_id="x" * 999), "student:" + "x" * 128),
        (
            cluster_pb2.UpdateSettingsRequest(changes=[{"name": "x" * 9_999}]),
            "setting:" + "x" * 4_088,
        ),
    ]
    assert [(target_of(request), wanted) for request, wanted in targets] == [
        (wanted, wanted) for _, wanted in targets
    ]


async def test_a_caller_without_a_token_adds_a_short_line_and_old_long_ones_are_cut(
    school, tmp_path
):
    wanted = metrics_pb2.GetAggregateRequest(student_id="x" * 200_000, app_name="math")
    await failure_of(school.metrics.GetAggregate(wanted, **as_("nobody")))
    await events(school)
    [file] = (tmp_path / "audit").glob("*.jsonl")
    assert max(map(len, file.read_text().splitlines())) < 500
    old = access_pb2.AuditEvent(target="student:" + "x" * 200_000, principal_id="old")
    audits.append_lines(tmp_path / "audit", "n1", [(school.node.status().elapsed_ms, old)])
    [event] = await events(school, principal_id="old")
    assert len(event.target) == 4_096


async def test_whoever_saw_a_student_on_a_board_is_found_by_the_student(school):
    batches = [
        {"source_id": name, "source_epoch": 1, "sequence": 1, "student_id": name}
        | {"app_name": "math", "metrics": [{"metric_type": kind, "value": 1}] * 5}
        for name, kind in (("ana", "error"), ("ben", "correct"))
    ]
    publish = metrics_pb2.PublishMetricsRequest(batches=batches)
    await school.metrics.PublishMetrics(publish, **as_("tablets"))
    for _ in range(3):
        page = metrics_pb2.ListAggregatesRequest(classroom_id="5b")
        await school.metrics.ListAggregates(page, **as_("kim"))
    await school.metrics.ListAggregates(page, **as_("lee"))
    watch = metrics_pb2.WatchClassroomRequest(classroom_id="5b")
    stream = school.metrics.WatchClassroom(watch, **as_("kim"))
    await stream.read()
    stream.cancel()
    [alert] = (await school.alerts.ListAlerts(alert_pb2.ListAlertsRequest(), **as_("kim"))).alerts
    acknowledge = alert_pb2.AcknowledgeAlertRequest(alert_id=alert.alert_id)
    await school.alerts.AcknowledgeAlert(acknowledge, **as_("kim"))
    board = ["ListAggregates", "WatchClassroom"]
    for student, calls in (("ana", [*board, "ListAlerts", "AcknowledgeAlert"]), ("ben", board)):
        found = await events(school, target=f"student:{student}")
        assert [each.method.rpartition("/")[2] for each in found] == calls
        assert {(each.principal_id, *each.student_ids) for each in found} == {("kim", student)}
    assert await events(school, target="student:en") == []


def test_a_board_that_stays_open_names_its_students_again():
    now_s = 0.0
    named = NamedStudents(lambda: now_s)
    assert [named.new_of(["ana"], token, "m") for token in "aab"] == [["ana"], [], ["ana"]]
    now_s = NAME_AGAIN_S
    assert named.new_of(["ana"], "a", "m") == ["ana"]


async def test_a_page_says_since_when_the_peer_has_lines_and_ends_before_it_is_too_large(tmp_path):
    node = FakeNode()
    audit = AuditLog(tmp_path / "audit", node, lambda: 0.0)
    assert not (await audit.page(access_pb2.ListAuditEventsRequest(), 9)).HasField("oldest_time")
    for _ in range(9):
        audit.note(access_pb2.AuditEvent(student_ids=["x" * 128] * 1_000))
    audit.note(access_pb2.AuditEvent(method="last"))
    page = await audit.page(access_pb2.ListAuditEventsRequest(), 100)
    assert (len(page.events), bool(page.next_page_token)) == (9, True)
    none = await audit.page(access_pb2.ListAuditEventsRequest(principal_id="kim"), 100)
    assert none.oldest_time.ToMilliseconds() == node.status().elapsed_ms
    await audit.close()


async def test_the_log_of_a_peer_has_no_text_of_a_refusal(school):
    visit = alert_pb2.RecordInterventionRequest(student_id="pupil-17", kind="help")
    with capture_logs() as lines:
        school.port.calls._log = structlog.get_logger("services").bind()
        refusal = await failure_of(school.alerts.RecordIntervention(visit, **as_("kim")))
    assert "pupil-17" in refusal.message
    assert [line["reason"] for line in lines if line["event"] == "call failed"] == ["NOT_FOUND"]
    assert "pupil-17" not in str(lines)


async def test_a_peer_without_calls_deletes_old_lines_too(tmp_path):
    node, now_s = FakeNode(), 0.0
    audit = AuditLog(tmp_path / "audit", node, lambda: now_s)
    audit.note(access_pb2.AuditEvent(method="m"))
    await audit.write()
    assert lines_in(tmp_path / "audit") == ["m"]
    node.advance(92 * DAY_MS)
    await node.propose(ADVANCE, timeout_s=1)
    now_s = audits.SAVE_USES_EVERY_S
    await audit.write()
    assert lines_in(tmp_path / "audit") == []
    await audit.close()
