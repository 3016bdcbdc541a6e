"""Coordination, task queue, metrics and a whole class, on three real peers through generated stubs.

No test here uses the SDK, so they show what a client in any language gets. tests/e2e has the
variants of each scenario.
"""

from collections import Counter
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack, contextmanager
from itertools import islice

import grpc
import pytest
from gaia.alert.v1 import alert_pb2, alert_pb2_grpc
from gaia.cluster.v1 import cluster_pb2, cluster_pb2_grpc
from gaia.metrics.v1 import metrics_pb2, metrics_pb2_grpc
from gaia.session.v1 import session_pb2, session_pb2_grpc
from gaia.task.v1 import task_pb2, task_pb2_grpc

from tests.support.patience import PATIENCE_S
from tests.support.patient_clusters import _shared_clusters

__all__ = ["_shared_clusters"]

pytestmark = [pytest.mark.e2e, pytest.mark.uncounted, pytest.mark.both_transports]

APPS = ("math", "reading", "typing")
START_MS = 1_790_000_000_000


class Stubs:
    """The stubs of one peer."""

    def __init__(self, channel):
        self.cluster = cluster_pb2_grpc.ClusterServiceStub(channel)
        self.sessions = session_pb2_grpc.SessionServiceStub(channel)
        self.tasks = task_pb2_grpc.TaskServiceStub(channel)
        self.metrics = metrics_pb2_grpc.MetricsServiceStub(channel)
        self.alerts = alert_pb2_grpc.AlertServiceStub(channel)


@pytest.fixture
def peers(cluster3):
    """The stubs of each peer, by node id."""
    with ExitStack() as stack:
        yield {
            node: Stubs(stack.enter_context(grpc.insecure_channel(cluster3.address(node))))
            for node in cluster3.node_ids
        }


def call(method, request):
    """Repeats a call that meets an election. Each write here is safe to repeat."""
    for _ in range(5):
        try:
            return method(request, timeout=PATIENCE_S)
        except grpc.RpcError as error:
            if error.code() != grpc.StatusCode.UNAVAILABLE:
                raise
    return method(request, timeout=PATIENCE_S)


@contextmanager
def settings(peer, changed):
    """Shortens timers for one scenario. tests/services/test_true_times.py checks the real times."""

    def update(values):
        changes = [{"name": name, "value": value} for name, value in values.items()]
        call(peer.cluster.UpdateSettings, cluster_pb2.UpdateSettingsRequest(changes=changes))

    before = call(peer.cluster.GetSettings, cluster_pb2.GetSettingsRequest()).settings.settings
    update(changed)
    try:
        yield
    finally:
        update({each.name: each.value for each in before if each.name in changed})


def register(peer, name, tier=session_pb2.TIER_WORKER, **more):
    request = session_pb2.RegisterSessionRequest(
        name=name, tier=tier, max_concurrent_tasks=1, **{"request_id": name} | more
    )
    return call(peer.sessions.RegisterSession, request).session


def enqueue(peer, task_type, number):
    request = task_pb2.EnqueueTaskRequest(
        task_type=task_type, payload=b"%d" % number, idempotency_key=f"{task_type}-{number}"
    )
    return call(peer.tasks.EnqueueTask, request)


def claim(peer, session, task_type, number, **more):
    """Returns a list with the next task, or an empty one."""
    request = task_pb2.ClaimTasksRequest(
        session_id=session.session_id,
        max_tasks=1,
        task_types=[task_type],
        request_id=f"{session.name}-{number}",
        **more,
    )
    return call(peer.tasks.ClaimTasks, request).tasks


def complete(peer, task):
    request = task_pb2.CompleteTaskRequest(
        task_id=task.task_id,
        claim_token=task.claim_token,
        session_id=task.claimed_by,
        result=b"graded " + task.payload,
    )
    call(peer.tasks.CompleteTask, request)


def work(peer, session, task_type):
    """Completes tasks until none is left; returns their ids."""
    done = []
    while tasks := claim(peer, session, task_type, len(done)):
        complete(peer, tasks[0])
        done.append(tasks[0].task_id)
    return done


def check_results(peer, task_ids):
    for number, task_id in enumerate(task_ids):
        task = call(peer.tasks.GetTask, task_pb2.GetTaskRequest(task_id=task_id)).task
        assert (task.state, task.result) == (task_pb2.TASK_STATE_COMPLETED, b"graded %d" % number)


def batch(classroom, student, app, metric_type, values, sequence=1):
    return metrics_pb2.MetricBatch(
        source_id=f"{student}-{app}",
        source_epoch=1,
        sequence=sequence,
        classroom_id=classroom,
        student_id=student,
        app_name=app,
        metrics=[metrics_pb2.Metric(metric_type=metric_type, value=value) for value in values],
    )


def publish(peer, *described):
    """Returns the status of the batch."""
    request = metrics_pb2.PublishMetricsRequest(batches=[batch(*described)])
    return call(peer.metrics.PublishMetrics, request).results[0].status


def windows(peer, classroom):
    """Returns (count, sum) by student, app and metric type."""
    request = metrics_pb2.ListAggregatesRequest(classroom_id=classroom, page_size=200)
    return {
        (window.student_id, window.app_name, metric.metric_type): (metric.count, metric.sum)
        for window in call(peer.metrics.ListAggregates, request).aggregates
        for metric in window.metrics
    }


@contextmanager
def opened_alerts(peer, classroom, after_sequence=0):
    """Yields the events that open an alert, as they come."""
    request = alert_pb2.SubscribeAlertsRequest(
        filter=alert_pb2.AlertFilter(classroom_id=classroom), after_sequence=after_sequence
    )
    stream = peer.alerts.SubscribeAlerts(request, timeout=PATIENCE_S)

    def events():
        nonlocal stream
        for _ in range(5):
            try:
                for message in stream:
                    request.after_sequence = message.through_sequence
                    if message.event.change == alert_pb2.ALERT_CHANGE_OPENED:
                        yield message.event
            except grpc.RpcError as error:
                if error.code() != grpc.StatusCode.UNAVAILABLE:  # as after a long election
                    raise
            stream = peer.alerts.SubscribeAlerts(request, timeout=PATIENCE_S)

    try:
        yield events()
    finally:
        stream.cancel()


@pytest.mark.coordination
def test_stubs_sessions_outlive_a_killed_leader(cluster3, peers):
    leader = cluster3.leader(PATIENCE_S)
    term = cluster3.status(leader).term
    tiers = [session_pb2.TIER_MANAGER] * 2 + [session_pb2.TIER_WORKER] * 3
    sessions = [
        register(peers[leader], f"session-{number}", tier, provider="coordination")
        for number, tier in enumerate(tiers)
    ]

    cluster3.kill(leader)
    cluster3.wait_ready(PATIENCE_S)

    survivors = [peers[node] for node in cluster3.answering]
    assert cluster3.status(cluster3.leader(PATIENCE_S)).term > term
    for peer in survivors:
        request = session_pb2.ListSessionsRequest(provider="coordination")
        listed = call(peer.sessions.ListSessions, request).sessions
        assert {(each.session_id, each.tier) for each in listed} == {
            (each.session_id, tier) for each, tier in zip(sessions, tiers, strict=True)
        }
    for session in sessions:
        request = session_pb2.HeartbeatRequest(
            session_id=session.session_id, incarnation=session.incarnation
        )
        answer = call(survivors[0].sessions.Heartbeat, request)
        assert answer.session.health == session_pb2.HEALTH_HEALTHY
    cluster3.heal(PATIENCE_S)
    cluster3.assert_equal_logs_and_hashes(PATIENCE_S)


@pytest.mark.coordination
def test_stubs_a_silent_session_degrades_and_then_fails(peers):
    first, second, _ = peers.values()
    session = register(first, "silent", provider="health")
    request = session_pb2.WatchSessionsRequest(provider="health")
    stream = second.sessions.WatchSessions(request, timeout=PATIENCE_S)
    told = (one.health for each in stream for one in (each.session, *each.sessions) if one.name)
    try:
        assert next(told) == session_pb2.HEALTH_HEALTHY
        with settings(first, {"session.degraded_after": "100ms"}):
            assert next(told) == session_pb2.HEALTH_DEGRADED
            with settings(first, {"session.failed_after": "200ms"}):
                assert next(told) == session_pb2.HEALTH_FAILED
    finally:
        stream.cancel()
    again = register(first, "silent", provider="health", request_id="again")
    assert (again.session_id, again.incarnation) == (session.session_id, session.incarnation + 1)


@pytest.mark.coordination
def test_stubs_affinity_is_one_for_the_specialty_a_half_for_general_and_else_zero(peers):
    first, second, _ = peers.values()
    names = ("math", "reading", "general")
    for name in names:
        register(first, name, specialty=name)

    def scores(affinity):
        request = session_pb2.ScoreSessionsRequest(affinity=affinity)
        found = call(second.sessions.ScoreSessions, request).scores
        by_name = {each.session.name: each.affinity_score for each in found}
        return [by_name[name] for name in names]

    assert [scores(name) for name in names] == [[1, 0, 0.5], [0, 1, 0.5], [0.5, 0.5, 1]]


@pytest.mark.task_queue
def test_stubs_ten_workers_complete_each_of_fifty_tasks_once(peers):
    stubs = list(peers.values())
    ids = [enqueue(stubs[0], "quiz", number).task.task_id for number in range(50)]
    workers = [register(stubs[0], f"quiz-{number}") for number in range(10)]

    with ThreadPoolExecutor(10) as pool:
        done = list(pool.map(lambda n: work(stubs[n % 3], workers[n], "quiz"), range(10)))

    assert Counter(task for tasks in done for task in tasks) == dict.fromkeys(ids, 1)
    check_results(stubs[2], ids)


@pytest.mark.task_queue
def test_stubs_an_idempotency_key_makes_one_task_on_any_peer(peers):
    answers = [enqueue(peer, "job", 123) for peer in peers.values()]

    assert [each.existing for each in answers] == [False, True, True]
    for peer in peers.values():
        [task] = call(peer.tasks.ListTasks, task_pb2.ListTasksRequest(task_type="job")).tasks
        assert {each.task.task_id for each in answers} == {task.task_id}


@pytest.mark.task_queue
def test_stubs_three_retries_wait_twice_as_long_each_and_the_fourth_failure_is_final(peers):
    peer = next(iter(peers.values()))
    session, failed = register(peer, "failing"), []
    with settings(peer, {"task.retry_base": "100ms"}):
        enqueue(peer, "flaky", 0)
        for attempt in range(4):
            [task] = claim(peer, session, "flaky", attempt, wait={"seconds": 20})
            due_ms = failed[-1].available_time.ToMilliseconds() if failed else 0
            assert task.update_time.ToMilliseconds() >= due_ms
            request = task_pb2.FailTaskRequest(
                task_id=task.task_id,
                claim_token=task.claim_token,
                session_id=session.session_id,
                error="the model is busy",
            )
            failed.append(call(peer.tasks.FailTask, request).task)

    *retried, last = failed
    waits_ms = [t.available_time.ToMilliseconds() - t.update_time.ToMilliseconds() for t in retried]
    assert waits_ms == [100, 200, 400]
    assert (last.state, last.last_error) == (task_pb2.TASK_STATE_FAILED, "the model is busy")


@pytest.mark.task_queue
def test_stubs_a_schedule_creates_one_task_for_each_due_time(peers):
    first, second, _ = peers.values()
    schedule = task_pb2.Schedule(
        name="tick",
        task={"task_type": "tick"},
        interval={"seconds": 1},
        allow_overlap=True,
        missed_runs=task_pb2.MISSED_RUNS_ALL,
    )
    request = task_pb2.PutScheduleRequest(schedule=schedule, request_id="put")
    due = call(first.tasks.PutSchedule, request).schedule.status.next_times[:2]
    session = register(second, "ticking")
    for number, time in enumerate(due):
        [task] = claim(second, session, "tick", number, wait={"seconds": 20})
        assert task.idempotency_key == f"tick@{time.ToJsonString()}"
        complete(second, task)
    call(second.tasks.DeleteSchedule, task_pb2.DeleteScheduleRequest(name="tick", request_id="end"))


@pytest.mark.task_queue
def test_stubs_a_reader_continues_an_output_at_another_peer_and_gets_the_result(peers):
    first, second, third = peers.values()
    enqueue(first, "tutor", 0)
    [task] = claim(first, register(first, "tutoring"), "tutor", 0)
    held = {"task_id": task.task_id, "claim_token": task.claim_token}

    def write(offset, data):
        body = {**held, "session_id": task.claimed_by, "offset": offset, "data": data}
        call(first.tasks.WriteOutput, task_pb2.WriteOutputRequest(**body))

    write(0, b"Ice ")
    stream = second.tasks.WatchOutput(task_pb2.WatchOutputRequest(**held), timeout=PATIENCE_S)
    assert next(stream).data == b"Ice "
    for _ in range(2):
        write(4, b"floats")
    assert next(stream).data == b"floats"
    stream.cancel()
    write(10, b" on water")
    complete(first, task)
    rest = task_pb2.WatchOutputRequest(**held, offset=10)
    [last] = third.tasks.WatchOutput(rest, timeout=PATIENCE_S)
    assert (last.data, last.last, last.task.result) == (b" on water", True, b"graded 0")


@pytest.mark.metrics
def test_stubs_a_stream_takes_a_full_buffer_and_then_its_rest(peers):
    first, second, _ = peers.values()
    requests = [
        metrics_pb2.StreamMetricsRequest(batch=batch("buffer", "eve", "typing", "keystroke", *each))
        for each in (([1] * 100, 1), ([1] * 50, 2))
    ]

    answers = first.metrics.StreamMetrics(iter(requests), timeout=PATIENCE_S)

    assert sorted((a.result.sequence, a.result.accepted_count) for a in answers) == [
        (1, 100),
        (2, 50),
    ]
    assert windows(second, "buffer") == {("eve", "typing", "keystroke"): (150, 150)}


@pytest.mark.metrics
def test_stubs_ten_minutes_of_metrics_fall_into_two_windows_without_overlap(peers):
    """A batch with a timeline brings its own clock, so the ten minutes take no time."""
    first, second, _ = peers.values()
    who = {"student_id": "fay", "app_name": "math", "timeline_id": "recorded"}
    counted = []
    for minute in range(1, 11):
        one = batch("windows", "fay", "math", "response_time", [minute], minute)
        one.timeline_id = "recorded"
        one.sent_at_ms = one.metrics[0].event_time_ms = START_MS + minute * 60_000
        call(first.metrics.PublishMetrics, metrics_pb2.PublishMetricsRequest(batches=[one]))
        if minute % 5 == 0:
            window = call(second.metrics.GetAggregate, metrics_pb2.GetAggregateRequest(**who))
            counted += [(each.count, each.min, each.max) for each in window.aggregate.metrics]

    assert counted == [(5, 1, 5), (5, 6, 10)]


@pytest.mark.metrics
def test_stubs_metrics_count_once_for_their_student_and_app_on_every_peer(peers):
    stubs = list(peers.values())
    expected = {}
    for number, (student, app) in enumerate((s, a) for s in ("ada", "bob") for a in APPS):
        values = [100 * number + each for each in range(1, 21)]
        sent = ("metrics", student, app, "response_time", values)
        assert publish(stubs[number % 3], *sent) == metrics_pb2.BATCH_STATUS_ACCEPTED
        assert publish(stubs[(number + 1) % 3], *sent) == metrics_pb2.BATCH_STATUS_DUPLICATE
        expected[student, app, "response_time"] = (20, sum(values))

    for peer in stubs:
        assert windows(peer, "metrics") == expected


@pytest.mark.alerts
@pytest.mark.full_system
def test_stubs_a_teacher_gets_each_alert_once_also_after_being_away(peers):
    first, second, third = peers.values()
    with opened_alerts(first, "alerts") as events:
        publish(second, "alerts", "calm", "math", "error", [1])
        publish(second, "alerts", "cleo", "math", "error", [1] * 5)
        seen = next(events)
    assert (seen.alert.student_id, seen.alert.pattern) == ("cleo", "excessive_errors")
    assert seen.alert.explanation

    publish(second, "alerts", "dan", "math", "error", [1] * 5)
    with opened_alerts(third, "alerts", seen.sequence) as events:
        assert next(events).alert.student_id == "dan"

    request = alert_pb2.AcknowledgeAlertRequest(
        alert_id=seen.alert.alert_id, teacher_id="teacher", request_id="seen"
    )
    assert call(third.alerts.AcknowledgeAlert, request).alert.acknowledged_by == "teacher"


@pytest.mark.full_system
def test_stubs_a_whole_class_loses_nothing_when_its_leader_is_killed(cluster3, peers):
    """30 students send 6,000 metrics, 5 get into trouble, and 5 of 10 sessions grade 100 papers."""
    apps = {f"student-{number}": APPS[number % 3] for number in range(30)}
    troubled = list(apps)[:5]
    leader = peers[cluster3.leader(PATIENCE_S)]
    for number in range(5):
        register(leader, f"manager-{number}", session_pb2.TIER_MANAGER)
    graders = [register(leader, f"grader-{number}") for number in range(5)]
    papers = [enqueue(leader, "paper", number).task.task_id for number in range(100)]

    def half_a_lesson(peer, half, failing):
        for student, app in apps.items():
            publish(peer, "class", student, app, "keystroke", [1] * 100, 2 * half - 1)
            if student in failing:
                publish(peer, "class", student, app, "error", [1] * 5, 2 * half)

    with ExitStack() as stack:
        followers = [peer for peer in peers.values() if peer is not leader]
        teachers = [stack.enter_context(opened_alerts(peer, "class")) for peer in followers]
        half_a_lesson(leader, 1, troubled[:2])
        [held] = claim(leader, graders[0], "paper", "held")
        cluster3.kill(next(node for node, peer in peers.items() if peer is leader))
        cluster3.wait_ready(PATIENCE_S)
        complete(followers[0], held)
        with ThreadPoolExecutor(5) as pool:
            done = pool.map(lambda n: work(followers[n % 2], graders[n], "paper"), range(5))
            half_a_lesson(followers[0], 2, troubled[2:])
            graded = [held.task_id, *(task for tasks in done for task in tasks)]
        for events in teachers:
            assert [event.alert.student_id for event in islice(events, 5)] == troubled

    assert Counter(graded) == dict.fromkeys(papers, 1)
    expected = {(student, app, "keystroke"): (200, 200) for student, app in apps.items()}
    expected |= {(student, apps[student], "error"): (5, 5) for student in troubled}
    for peer in followers:
        assert windows(peer, "class") == expected
        check_results(peer, papers)
        request = alert_pb2.ListAlertsRequest(filter=alert_pb2.AlertFilter(classroom_id="class"))
        alerts = call(peer.alerts.ListAlerts, request).alerts
        assert sorted(alert.student_id for alert in alerts) == troubled
    cluster3.heal(PATIENCE_S)
    cluster3.assert_equal_logs_and_hashes(PATIENCE_S)
