"""The page /metrics: what it tells Prometheus, and whom it tells anything."""

import asyncio
import re
import ssl
from collections.abc import AsyncIterator
from contextlib import asynccontextmanager
from dataclasses import replace
from datetime import UTC, datetime
from pathlib import Path
from typing import Any

import pytest
from gaia.access.v1 import access_pb2
from gaia.cluster.v1 import cluster_pb2
from gaia.metrics.v1 import metrics_pb2
from gaia.session.v1 import session_pb2
from gaia.task.v1 import task_pb2
from prometheus_client.parser import text_string_to_metric_families

from gaia_grpc.common.histogram import DISK_BOUNDS_S, SNAPSHOT_BOUNDS_S, Histogram
from gaia_grpc.errors import ConfigError, OutcomeUnknownError, StartupError
from gaia_grpc.node.api import LogTimes, Resources
from gaia_grpc.services.access.audit import AuditLog
from gaia_grpc.services.monitoring import families, page
from gaia_grpc.services.monitoring.certificates import ServedCertificates
from gaia_grpc.services.monitoring.page import MetricsPage
from gaia_grpc.services.monitoring.reading import Reader
from gaia_grpc.state.base.commands import FEATURE_LEVEL
from gaia_grpc.state.tasks.type_totals import MOST_TYPES
from gaia_grpc.tls.folder import TlsFolder, create
from tests.state.tasks.metered import MeteredLog
from tests.support.local_cluster import until
from tests.support.secure_peer import serve_school
from tests.support.served_peer import TIMEOUT_S, ServedPeer, failure_of, peer_config, serve_peer

DEPLOY = Path(__file__).parents[2] / "deploy"
Samples = dict[tuple[str, frozenset[tuple[str, str]]], float]


@asynccontextmanager
async def paged(
    peer: ServedPeer, folder: TlsFolder | None = None, **options: Any
) -> AsyncIterator[MetricsPage]:
    """Serves the page of a peer."""
    config = peer_config()
    for name, value in {"metrics_listen": "127.0.0.1:0", **options}.items():
        object.__setattr__(config, name, value)
    writes, snapshots = Histogram(DISK_BOUNDS_S), Histogram(SNAPSHOT_BOUNDS_S)
    for seconds in (0.0004, 0.002, 0.002, 60.0):
        writes.add(seconds)
    times = LogTimes(writes, snapshots, leaders=3, disk_full=True, erasure_failed=True)
    port = peer.port
    last_backup, audit = port.services.last_backup, port.services.audit
    reader = Reader(peer.node, lambda: times, port.calls, port.metric_gate, last_backup, audit)
    certificates = None if folder is None else ServedCertificates(folder)
    served = MetricsPage(
        config, reader, lambda: port.health.serving, port.services.guard, certificates
    )
    await served.start()
    try:
        yield served
    finally:
        await served.stop()


async def request(served: MetricsPage, head: str = "GET /metrics", **options: Any) -> list[str]:
    """Sends one request; returns the status line and the body."""
    token = options.pop("token", "")
    reader, writer = await asyncio.open_connection("127.0.0.1", served.port, **options)
    credential = f"Authorization: Bearer {token}\r\n" if token else ""
    writer.write(f"{head} HTTP/1.1\r\nHost: peer\r\n{credential}\r\n".encode())
    try:
        async with asyncio.timeout(TIMEOUT_S):
            answer = (await reader.read()).decode()
    except ConnectionResetError:  # the peer closed without reading everything
        answer = ""
    finally:
        writer.close()
    headers, _, body = answer.partition("\r\n\r\n")
    return [headers.partition("\r\n")[0], body]


async def samples(served: MetricsPage) -> Samples:
    """Reads the page as Prometheus does."""
    status, body = await request(served)
    assert status == "HTTP/1.1 200 OK"
    headers = [line for line in body.splitlines() if line.startswith("# TYPE")]
    assert len(set(headers)) == len(headers)
    found: Samples = {}
    for family in text_string_to_metric_families(body):
        for sample in family.samples:
            key = (sample.name, frozenset(sample.labels.items()))
            assert key not in found, key
            found[key] = sample.value
    return found


def value(found: Samples, name: str, **labels: str) -> float:
    return found[name, frozenset(labels.items())]


async def test_the_page_has_what_the_peer_did(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(page, "SAMPLES_AT_ONCE", 3)
    async with serve_peer() as peer, paged(peer) as served:
        await peer.register()
        for task_type in ("grade", "grade", "tutor"):
            await peer.tasks.EnqueueTask(task_pb2.EnqueueTaskRequest(task_type=task_type))
        await failure_of(peer.tasks.GetTask(task_pb2.GetTaskRequest(task_id="t-9")))
        batch = metrics_pb2.MetricBatch(
            source_id="s", source_epoch=1, sequence=1, student_id="ana", app_name="math"
        )
        batch.metrics.add(metric_type="error", value=1)
        await peer.metrics.PublishMetrics(metrics_pb2.PublishMetricsRequest(batches=[batch]))
        found = await samples(served)
    assert value(found, "gaia_tasks", type="grade", state="pending") == 2
    assert value(found, "gaia_tasks", type="tutor", state="pending") == 1
    assert value(found, "gaia_sessions", health="healthy") == 1
    assert value(found, "gaia_student_metrics_total", outcome="accepted") == 1
    tasks = {"grpc_service": "gaia.task.v1.TaskService"}
    handled = "grpc_server_handled_total"
    assert value(found, handled, **tasks, grpc_method="EnqueueTask", grpc_code="OK") == 3
    assert value(found, handled, **tasks, grpc_method="GetTask", grpc_code="NOT_FOUND") == 1
    times = "grpc_server_handling_seconds_count"
    assert value(found, times, **tasks, grpc_method="EnqueueTask") == 3
    assert value(found, "gaia_log_write_seconds_bucket", le="0.001") == 1
    assert value(found, "gaia_log_write_seconds_bucket", le="0.0025") == 3
    assert value(found, "gaia_log_write_seconds_bucket", le="+Inf") == 4
    assert value(found, "gaia_log_write_seconds_sum") == pytest.approx(60.0044)
    assert value(found, "gaia_raft_leader_changes_total") == 3
    assert value(found, "gaia_disk_full") == 1
    assert value(found, "process_open_fds") > 3
    assert not any("ana" in text for _, labels in found for _, text in labels)


@pytest.mark.parametrize("is_held", [False, True])
async def test_the_page_shows_held_timers_a_failed_erasure_and_a_pinned_level(is_held) -> None:
    async with serve_peer() as peer, paged(peer) as served:
        peer.node.set_status(holds_timers=is_held, feature_level=FEATURE_LEVEL - 1)
        found = await samples(served)
    assert (value(found, "gaia_timers_held"), value(found, "gaia_erasure_failed")) == (is_held, 1)
    assert value(found, "gaia_software_feature_level") == FEATURE_LEVEL


async def test_the_page_shows_an_audit_log_that_is_not_written(tmp_path: Path) -> None:
    async def after_a_record():
        audit.note(access_pb2.AuditEvent(method="m"))
        await audit.write()
        found = await samples(served)
        return value(found, "gaia_audit_failing"), value(found, "gaia_audit_dropped_records_total")

    async with serve_peer() as peer:
        audit = peer.port.services.audit = AuditLog(tmp_path / "lost/audit", peer.node)
        async with paged(peer) as served:
            assert await after_a_record() == (1, 1)
            (tmp_path / "lost").mkdir()
            assert await after_a_record() == (0, 1)
        await audit.close()


async def test_the_page_shows_an_audit_log_that_has_no_room_for_a_record(tmp_path, monkeypatch):
    monkeypatch.setattr("gaia_grpc.services.access.audit.MOST_WAITING", 0)
    async with serve_peer() as peer:
        audit = peer.port.services.audit = AuditLog(tmp_path / "audit", peer.node)
        audit.note(access_pb2.AuditEvent(method="m"))
        async with paged(peer) as served:
            assert value(await samples(served), "gaia_audit_failing") == 1
        await audit.close()


async def test_internal_errors_are_counted_from_zero(monkeypatch: pytest.MonkeyPatch) -> None:
    async with serve_peer() as peer, paged(peer) as served:
        assert value(await samples(served), "gaia_internal_errors_total") == 0
        await failure_of(peer.tasks.GetTask(task_pb2.GetTaskRequest(task_id="t-9")))
        with monkeypatch.context() as broken:
            broken.setattr(peer.node, "propose", lambda *_, **__: 1 / 0)
            await failure_of(peer.tasks.EnqueueTask(task_pb2.EnqueueTaskRequest(task_type="a")))
        peer.node.error = OutcomeUnknownError("the leader has changed")  # that is no bug
        await failure_of(peer.tasks.EnqueueTask(task_pb2.EnqueueTaskRequest(task_type="a")))
        peer.node.error = None
        assert value(await samples(served), "gaia_internal_errors_total") == 1


async def put_limit_and_budget(peer: ServedPeer) -> None:
    await peer.tasks.PutLimit(task_pb2.PutLimitRequest(limit={"name": 'key "1"'}))
    budget = {"account": "oak", "cap_micros": 2_000_000}
    await peer.tasks.PutBudget(task_pb2.PutBudgetRequest(budget=budget))


async def test_the_page_has_pauses_tokens_and_money() -> None:
    async with serve_peer() as peer, paged(peer) as served:
        await put_limit_and_budget(peer)
        register = session_pb2.RegisterSessionRequest(name="w", limit='key "1"')
        session_id = (await peer.sessions.RegisterSession(register)).session.session_id
        await peer.tasks.EnqueueTask(task_pb2.EnqueueTaskRequest(task_type="a", account="oak"))
        [task] = (
            await peer.tasks.ClaimTasks(task_pb2.ClaimTasksRequest(session_id=session_id))
        ).tasks
        release = task_pb2.ReleaseTaskRequest(
            task_id=task.task_id, claim_token=task.claim_token, session_id=session_id, pause={},
            usage={"input_tokens": 70, "output_tokens": 5, "cost_micros": 250_000},
        )  # fmt: skip
        await peer.tasks.ReleaseTask(release)
        found = await samples(served)
    key = {"limit": 'key "1"'}
    assert value(found, "gaia_limit_paused", **key) == 1
    assert value(found, "gaia_limit_pauses_total", **key) == 1
    assert value(found, "gaia_limit_requests_total", **key) == 1
    assert value(found, "gaia_limit_tokens_total", **key, direction="input") == 70
    assert value(found, "gaia_limit_cost_total", **key) == 0.25
    assert value(found, "gaia_task_tokens_total", direction="output") == 5
    assert value(found, "gaia_task_cost_total") == 0.25
    assert value(found, "gaia_budget_spent", account="oak") == 0.25
    assert value(found, "gaia_budget_cap", account="oak") == 2


async def put_schedule(peer: ServedPeer) -> None:
    schedule = task_pb2.Schedule(name="job", task={"task_type": "a"}, cron="@daily")
    await peer.tasks.PutSchedule(task_pb2.PutScheduleRequest(schedule=schedule))


async def test_the_page_has_paused_types_and_schedules() -> None:
    async with serve_peer() as peer, paged(peer) as served:
        await peer.tasks.PauseTaskType(task_pb2.PauseTaskTypeRequest(task_type="bad", reason="x"))
        await put_schedule(peer)
        await peer.tasks.TriggerSchedule(task_pb2.TriggerScheduleRequest(name="job"))
        found = await samples(served)
    assert [value(found, "gaia_task_type_paused", type=each) for each in ("bad", "*")] == [1, 0]
    names = ("gaia_schedule_runs_total", "gaia_schedule_skipped_total", "gaia_schedule_stopped")
    assert [value(found, name, schedule="job") for name in names] == [1, 0, 0]


def test_the_page_counts_held_tasks() -> None:
    stats = task_pb2.GetQueueStatsResponse(types=[{"held": 2}, {"task_type": "b", "held": 3}])
    [held] = (each for each in families._of_queue(stats) if each.name == "gaia_tasks_held")
    assert held.samples[0].value == 5


async def test_the_page_counts_each_kind_of_eviction() -> None:
    async with serve_peer() as peer, paged(peer) as served:
        changes = [{"name": "task.max_finished", "value": "1"}]
        await peer.cluster.UpdateSettings(cluster_pb2.UpdateSettingsRequest(changes=changes))
        for _ in range(3):
            added = await peer.tasks.EnqueueTask(task_pb2.EnqueueTaskRequest(task_type="a"))
            await peer.tasks.CancelTask(task_pb2.CancelTaskRequest(task_id=added.task.task_id))
        found = await samples(served)
    kinds = ("cancelled", "failed")
    assert [value(found, "gaia_task_evictions_total", kind=each) for each in kinds] == [2, 0]


async def test_the_page_shows_the_keys_of_evicted_tasks() -> None:
    async with serve_peer() as peer, paged(peer) as served:
        changes = [{"name": "task.max_finished", "value": "1"}]
        await peer.cluster.UpdateSettings(cluster_pb2.UpdateSettingsRequest(changes=changes))
        for key in "ab":
            request = task_pb2.EnqueueTaskRequest(task_type="a", idempotency_key=key)
            added = await peer.tasks.EnqueueTask(request)
            await peer.tasks.CancelTask(task_pb2.CancelTaskRequest(task_id=added.task.task_id))
        found = await samples(served)
    assert 0 < value(found, "gaia_task_evicted_keys_ratio") < 0.001


async def test_the_rules_and_the_dashboard_ask_only_for_what_there_is() -> None:
    async with serve_peer() as peer, paged(peer) as served:
        await peer.register()
        await put_limit_and_budget(peer)
        await put_schedule(peer)
        status = replace(peer.node.status(), resources=Resources(1_000, 2_000, 3_000))
        peer.node.status = lambda at_index=0: status
        names = {name for name, _ in await samples(served)}
    for path in ("prometheus/gaia.rules.yml", "grafana/gaia.json"):
        text = (DEPLOY / path).read_text("utf-8")
        asked = set(re.findall(r"\b(?:gaia|process|grpc_server)_[a-z_]+", text))
        assert len(asked) > 10
        assert asked <= names, path


def test_each_type_has_its_counters_and_times() -> None:
    log = MeteredLog()
    session = log.worker("")
    log.fill(4, max_retries=0)
    log.enqueue(max_retries=1)
    log.advance(2_000)
    for _ in range(3):
        [task] = log.claim(session)
        log.advance(500)
        log.finish(task, cost_micros=250_000)
    for _ in range(2):
        log.fail(log.claim(session)[0])
    types = log.ask(count_records={}).count_records.task_types
    found = {
        (each.name.removeprefix("gaia_task_type_"), *each.labels.values()): each.value
        for family in families._of_types(types)
        for each in family.samples
    }
    wanted = {
        ("completed_total", "grade"): 3,
        ("attempts_failed_total", "grade"): 2,
        ("dead_lettered_total", "grade"): 1,
        ("cost_total", "grade"): 0.75,
        ("queue_seconds_sum", "grade"): 2 + 2.5 + 3 + 3.5 + 3.5,
        ("queue_seconds_bucket", "grade", "1.0"): 0,
        ("queue_seconds_bucket", "grade", "2.5"): 2,
        ("work_seconds_sum", "grade"): 1.5,
        ("work_seconds_bucket", "grade", "0.25"): 2,
        ("work_seconds_count", "grade"): 5,
    }
    assert {key: found[key] for key in wanted} == wanted
    most = len(found) * (MOST_TYPES + 1)
    assert f"at most {most:,} series" in (DEPLOY / "../docs/reference/prometheus.md").read_text()


async def test_types_of_tasks_beyond_the_limit_share_one_label(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    monkeypatch.setattr(families, "MOST_TYPES", 2)
    async with serve_peer() as peer, paged(peer) as served:
        for task_type in "abcd":
            await peer.tasks.EnqueueTask(task_pb2.EnqueueTaskRequest(task_type=task_type))
        found = await samples(served)
    pending = {
        dict(labels)["type"]: count
        for (name, labels), count in found.items()
        if name == "gaia_tasks" and ("state", "pending") in labels
    }
    assert pending == {"a": 1, "b": 1, "*": 2}


async def test_a_peer_without_a_state_shows_what_it_has() -> None:
    async with serve_peer() as peer, paged(peer) as served:

        async def refuse(*_: object, **__: object) -> None:
            raise StartupError("no state yet")

        peer.node.read = refuse
        found = await samples(served)
    assert value(found, "gaia_writable") == 1
    assert not any(name == "gaia_tasks" for name, _ in found)


async def test_other_requests_are_answered_too(monkeypatch: pytest.MonkeyPatch) -> None:
    async with serve_peer() as peer, paged(peer) as served:
        for head, code in (("GET /", 404), ("POST /metrics", 405), ("nonsense", 400)):
            status, _ = await request(served, head)
            assert status.split()[1] == str(code), head
        assert (await request(served, "HEAD /metrics"))[1] == ""
        # Whoever sends nothing, or too much, is no burden to the next one.
        silent, writer = await asyncio.open_connection("127.0.0.1", served.port)
        assert await request(served, "GET /" + "x" * page.MAX_HEAD_BYTES * 2) == ["", ""]
        monkeypatch.setattr(page, "MOST_CONNECTIONS", 1)
        assert await request(served) == ["", ""]
        writer.close()
        assert await silent.read() == b""
        async with asyncio.timeout(TIMEOUT_S):
            while (await request(served))[0] != "HTTP/1.1 200 OK":  # noqa: ASYNC110  # over the wire
                await asyncio.sleep(0.01)


@pytest.fixture
def reachable(monkeypatch: pytest.MonkeyPatch) -> None:
    """Lets 127.0.0.1 count as an address that others reach."""

    async def is_loopback(address: str) -> bool:
        return False

    monkeypatch.setattr(page, "is_loopback", is_loopback)


@pytest.mark.usefixtures("reachable")
async def test_an_open_peer_shows_others_nothing_unless_told_so() -> None:
    async with serve_peer() as peer:
        with pytest.raises(ConfigError, match="nothing would protect the metrics"):
            async with paged(peer):
                pass
        async with paged(peer, insecure=True) as served:
            assert value(await samples(served), "gaia_writable") == 1
            with pytest.raises(StartupError, match="can't be bound"):
                async with paged(peer, insecure=True, metrics_listen=f"127.0.0.1:{served.port}"):
                    pass


@pytest.mark.usefixtures("reachable")
@pytest.mark.parametrize("insecure", [False, True])
async def test_a_secure_peer_shows_readers_its_page_by_https(tmp_path: Path, insecure) -> None:
    create(tmp_path / "tls", datetime.now(UTC))
    folder = TlsFolder(tmp_path / "tls", "0b7c", ["127.0.0.1"], lambda: datetime.now(UTC))
    trust = ssl.create_default_context(cadata=folder.current.ca.decode())
    async with serve_school() as peer, paged(peer, folder, insecure=insecure) as served:
        for token, status in (("", 401), ("nobody", 401), ("kim", 403), ("page", 200)):
            line, _ = await request(served, token=token, ssl=trust)
            assert line.split()[1] == str(status), token
        assert await request(served, token="page") == ["", ""]


@pytest.mark.usefixtures("reachable")
async def test_the_probes_need_no_token_and_a_peer_without_writes_is_live(tmp_path: Path) -> None:
    create(tmp_path / "tls", datetime.now(UTC))
    folder = TlsFolder(tmp_path / "tls", "0b7c", ["127.0.0.1"], lambda: datetime.now(UTC))
    trust = ssl.create_default_context(cadata=folder.current.ca.decode())
    async with serve_school() as peer, paged(peer, folder) as served:

        async def codes():
            paths = ("/ready", "/live", "/metrics")
            return [(await request(served, f"GET {each}", ssl=trust))[0][9:12] for each in paths]

        assert await codes() == ["200", "200", "401"]
        peer.node.set_status(writable=False)
        await until(lambda: not peer.port.health.serving)
        assert await codes() == ["503", "200", "401"]


@pytest.mark.parametrize(
    ("has_state", "has_caught_up"), [(False, False), (True, False), (True, True)]
)
async def test_a_starting_peer_shows_no_counter_that_has_fallen(has_state, has_caught_up):
    async with serve_peer() as peer, paged(peer) as served:
        peer.node.set_status(has_state=has_state, has_caught_up=has_caught_up)
        names = {name for name, _ in await samples(served)}
    assert {"gaia_writable", "gaia_raft_leader_changes_total"} <= names
    assert ("gaia_tasks" in names) == has_state
    assert ("gaia_tasks_enqueued_total" in names) == has_caught_up
    assert ("gaia_task_type_completed_total" in names) == has_caught_up
    assert ("gaia_task_type_work_seconds_count" in names) == has_caught_up
