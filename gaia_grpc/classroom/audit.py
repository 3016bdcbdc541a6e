"""Reads the data of a finished class from the cluster and compares it with the plan."""

import asyncio
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass

from gaia.alert.v1 import alert_pb2
from gaia.answer.v1 import answer_pb2
from gaia.cluster.v1 import cluster_pb2
from gaia.metrics.v1 import metrics_pb2
from gaia.session.v1 import session_pb2
from gaia.task.v1 import task_pb2

from gaia_grpc.classroom.lessons import ClassPlan, Key, Totals, to_micro
from gaia_grpc.classroom.staff import Grading, Teacher
from gaia_grpc.client import Client, MetricsCounters
from gaia_grpc.client.calls.pages import pages
from gaia_grpc.errors import GaiaError

CATCH_UP_TIMEOUT_S = 20.0
RETURN_TIMEOUT_S = 10.0
"""A peer that was restarted may be silent for so long, until the client has connected again."""
POLL_INTERVAL_S = 0.1

MODEL_PATTERN = "struggle"
"""Pattern of alerts that come from the detector's model alone."""


@dataclass(frozen=True, slots=True)
class Row:
    """One comparison: the expected and the found value."""

    what: str
    expected: str
    found: str
    ok: bool
    note: str = ""


def row(what: str, expected: object, found: object, note: str = "") -> Row:
    """Returns a row that is right if both values are equal."""
    return Row(what, str(expected), str(found), expected == found, note)


# --- metrics --------------------------------------------------------------------------------------


def audit_counters(plan: ClassPlan, counters: MetricsCounters) -> list[Row]:
    """Compares the plan with the counters of the students' SDK."""
    planned = len(plan.measurements)
    return [
        row("metrics planned = recorded by the SDK", planned, counters.recorded),
        row("metrics recorded = acknowledged", counters.recorded, counters.acknowledged),
        row(
            "metrics late, rejected or dropped",
            "0, 0, 0",
            f"{counters.late}, {counters.rejected}, {counters.dropped}",
            f"{counters.batches} batches, {counters.duplicates} answered by an earlier attempt",
        ),
    ]


def audit_windows(
    plan: ClassPlan, begin_ms: int | None, aggregates: Sequence[metrics_pb2.Aggregate]
) -> list[Row]:
    """Compares the cluster's windows with totals computed from the plan.

    `begin_ms` is the begin of class on its timeline. None stands for a live class, which is shorter
    than a window.
    """
    if begin_ms is None:
        oracle = plan.window_totals(None)
    else:
        end_ms = max((each.window_end_ms for each in aggregates), default=begin_ms)
        oracle = plan.window_totals(end_ms - begin_ms)
    found = window_totals(aggregates)
    wrong = sorted(
        key
        for key in oracle.keys() | found.keys()
        if oracle.get(key, Totals()) != found.get(key, Totals())
    )
    accepted = {
        (each.student_id, each.app_name): each.accepted_total
        for each in aggregates
        if each.accepted_total
    }
    planned = plan.accepted_totals()
    pairs = sum(1 for key in planned if accepted.get(key) == planned[key])
    return [
        row(
            "metrics acknowledged = aggregated in 5-minute windows",
            sum(total.count for total in oracle.values()),
            sum(total.count for total in found.values()),
            "sum of the counts over all students, apps and types",
        ),
        row(
            "count and sum of each (student, app, type)",
            f"{len(oracle)} keys equal",
            f"{len(oracle.keys() | found.keys()) - len(wrong)} keys equal",
            f"wrong: {_key_text(wrong[0], oracle, found)}" if wrong else "",
        ),
        row(
            "metrics ever accepted of each (student, app)",
            f"{len(planned)} pairs equal",
            f"{pairs} pairs equal",
        ),
    ]


def window_totals(aggregates: Iterable[metrics_pb2.Aggregate]) -> dict[Key, Totals]:
    """Returns the totals of each key that has metrics."""
    return {
        (each.student_id, each.app_name, metric.metric_type): Totals(
            metric.count, to_micro(metric.sum)
        )
        for each in aggregates
        for metric in each.metrics
        if metric.count
    }


def _key_text(key: Key, oracle: Mapping[Key, Totals], found: Mapping[Key, Totals]) -> str:
    expected, got = oracle.get(key, Totals()), found.get(key, Totals())
    return (
        f"{'/'.join(key)} has {got.count} of {expected.count}, "
        f"sum {got.sum_micro / 1e6:g} of {expected.sum_micro / 1e6:g}"
    )


# --- papers ---------------------------------------------------------------------------------------


async def read_papers(
    client: Client, grading: Grading
) -> tuple[list[answer_pb2.Answer], list[task_pb2.Task], int]:
    """Reads the answers, their tasks with their histories, and their marks' number of metrics."""
    if not grading.papers:
        return [], [], 0
    answers = [answer async for answer in client.answers.list(grading.room)]
    tasks = [(await client.tasks.get(answer.task_id)).task for answer in answers]
    # These have the marks as they are now, and no hand-ins.
    request = metrics_pb2.ListDetectorInputsRequest(classroom_id=grading.room, page_size=1_000)
    windows = pages(
        client.connection, lambda peer: peer.metrics.ListDetectorInputs, request, "windows"
    )
    metrics = [sum(each.counts) async for window in windows for each in window.channels]
    return answers, tasks, sum(metrics)


def audit_marks(grading: Grading, answers: Sequence[answer_pb2.Answer], metrics: int) -> list[Row]:
    """Checks that each paper has one mark, and the teacher's where the teacher gave one."""
    marked = kept = automatic = agreed = 0
    for answer in answers:
        paper = grading.handed_in.get(answer.answer_id)
        if paper is None or (paper.student_id, paper.text) != (answer.student_id, answer.text):
            continue
        if answer.mark.state != answer_pb2.ANSWER_STATE_MARKED:
            continue
        marked += 1
        agrees = (answer.mark.verdict == answer_pb2.VERDICT_CORRECT) == paper.correct
        if answer.mark.marker == answer_pb2.MARKER_TEACHER:
            kept += agrees and answer.answer_id in grading.marked
        else:
            automatic += 1
            agreed += agrees
    note = f"invented answers; the grader got {agreed} of its {automatic} marks right"
    return [
        row("papers handed in = stored and marked", len(grading.papers), marked, note),
        row("marks that the teacher gave = kept", len(grading.marked), kept),
        row("papers marked = metrics of their marks", marked, metrics),
    ]


# --- tasks ----------------------------------------------------------------------------------------


@dataclass(frozen=True, slots=True)
class TaskFacts:
    """Sums over the histories of all tasks."""

    tasks: int
    completed_once: int
    claims: int
    failed_attempts: int
    other_ends: int
    """Claims that ended without completion or failure: expiries, lost sessions, releases."""
    cycle_seconds: tuple[float, ...]
    """Log time from enqueue to completion, of tasks without a retry."""


def task_facts(tasks: Sequence[task_pb2.Task]) -> TaskFacts:
    """Sums up histories. A task is completed once if only its last claim completed it."""
    once = claims = failed = other = 0
    cycles: list[float] = []
    for task in tasks:
        by_kind: dict[int, list[task_pb2.TaskEvent]] = {}
        for event in task.history:
            by_kind.setdefault(event.kind, []).append(event)
        claimed = by_kind.get(task_pb2.TASK_EVENT_KIND_CLAIMED, [])
        completed = by_kind.get(task_pb2.TASK_EVENT_KIND_COMPLETED, [])
        failures = by_kind.get(task_pb2.TASK_EVENT_KIND_ATTEMPT_FAILED, [])
        claims += len(claimed)
        failed += len(failures)
        other += max(0, len(claimed) - len(completed) - len(failures))
        tokens = [event.claim_token for event in claimed]
        once += (
            task.state == task_pb2.TASK_STATE_COMPLETED
            and len(completed) == 1
            and tokens == sorted(set(tokens))
            and completed[0].claim_token == tokens[-1]
        )
        if completed and not failures:
            begin_ms = task.create_time.ToMilliseconds()
            cycles.append((completed[0].time.ToMilliseconds() - begin_ms) / 1_000.0)
    return TaskFacts(
        len({task.task_id for task in tasks}), once, claims, failed, other, tuple(cycles)
    )


def audit_tasks(grading: Grading, facts: TaskFacts) -> list[Row]:
    """Checks that each paper was graded exactly once."""
    count = len(grading.papers)
    injected = len(grading.made_to_fail)
    return [
        row("tasks enqueued", count, facts.tasks),
        row("tasks enqueued = completed, each exactly once", count, facts.completed_once),
        row("attempts made to fail = failed and tried again", injected, facts.failed_attempts),
        row(
            "claims ended (completed, failed, lost) = granted",
            facts.completed_once + facts.failed_attempts + facts.other_ends,
            facts.claims,
            f"{grading.handler_runs} handler runs",
        ),
    ]


# --- alerts ---------------------------------------------------------------------------------------


def audit_alerts(
    plan: ClassPlan, alerts: Sequence[alert_pb2.Alert], teachers: Sequence[Teacher]
) -> list[Row]:
    """Checks that each injected burst raised one alert, and that each teacher got every alert once.

    The detector's model may raise further alerts by itself, for students without a burst. They must
    reach each teacher too, but do not count for the bursts.
    """
    injected = sorted((burst.student_id, burst.app_name) for burst in plan.bursts)
    alerted = sorted(
        (alert.student_id, alert.app_name) for alert in alerts if alert.pattern != MODEL_PATTERN
    )
    estimated = len(alerts) - len(alerted)
    high = sum(all(_got_high(each, alert.alert_id) for each in teachers) for alert in alerts)
    rows = [
        Row(
            "frustration events injected = alerts raised",
            str(len(injected)),
            str(len(alerted)),
            injected == alerted,
            f"differs at {_difference(injected, alerted)}"
            if injected != alerted
            else f"{estimated} more by the model alone"
            if estimated
            else "",
        ),
        row("alerts that reached excessive_errors, high or critical", len(injected), high),
    ]
    for teacher in teachers:
        rows.append(_audit_teacher(alerts, teacher))
    sequences = [[event.sequence for _, event in teacher.events] for teacher in teachers]
    same = all(each == sequences[0] for each in sequences)
    rows.append(
        Row(
            "both teachers received the same events in the same order",
            " = ".join([str(len(sequences[0]))] * len(sequences)),
            " = ".join(str(len(each)) for each in sequences),
            same,
        )
    )
    return rows


def _got_high(teacher: Teacher, alert_id: str) -> bool:
    """Reads the events, because an alert falls again when its errors leave the window."""
    return any(
        event.alert.alert_id == alert_id
        and event.alert.pattern == "excessive_errors"
        and event.alert.severity >= alert_pb2.SEVERITY_HIGH
        for _, event in teacher.events
    )


def _audit_teacher(alerts: Sequence[alert_pb2.Alert], teacher: Teacher) -> Row:
    events = [event for _, event in teacher.events]
    raised = sorted(alert.alert_id for alert in alerts)
    opened = sorted(
        event.alert.alert_id for event in events if event.change == alert_pb2.ALERT_CHANGE_OPENED
    )
    sequences = [event.sequence for event in events]
    twice = len(sequences) - len(set(sequences))
    ordered = sequences == sorted(sequences)
    reconnects = teacher.listener.reconnects if teacher.listener else 0
    return Row(
        f"alerts raised = received by {teacher.name}",
        str(len(raised)),
        str(len(opened)) + (f", {twice} twice" if twice else ""),
        opened == raised and not twice and ordered,
        f"{len(events)} events, {reconnects} reconnects",
    )


def _difference(left: Sequence[tuple[str, str]], right: Sequence[tuple[str, str]]) -> str:
    only_left = [item for item in left if item not in right]
    only_right = [item for item in right if item not in left]
    parts = [f"no alert for {'/'.join(item)}" for item in only_left[:1]]
    parts += [f"an alert for {'/'.join(item)}" for item in only_right[:1]]
    return ", ".join(parts) or "the number of alerts of one student"


# --- the cluster ----------------------------------------------------------------------------------


async def audit_cluster(client: Client, begin_index: int) -> list[Row]:
    """Compares the logs and state hashes of all peers that answer, at one common index."""
    living, down = await _caught_up(client)
    note = f"down: {', '.join(down)}" if down else ""
    if not living:
        return [Row("peers that answer", "at least 1", "0", False, note)]
    index = min(status.applied_index for status in living.values())
    logs: list[list[tuple[int, int, bytes]]] = []
    hashes: list[bytes] = []
    for address in living:
        entries = await client.cluster.log_entries(address=address, start_index=begin_index)
        logs.append([(e.index, e.term, e.checksum) for e in entries if e.index <= index])
        status = await client.cluster.status(address=address, at_index=index)
        hashes.append(status.state_hash if status.hash_index == index else b"")
    count = len(living)
    equal_logs = sum(log == logs[0] and bool(log) for log in logs)
    equal_hashes = sum(value == hashes[0] and bool(value) for value in hashes)
    span = f"{len(logs[0])} entries, index {begin_index} to {index}"
    return [
        row("peers with equal logs", count, equal_logs, "; ".join(filter(None, [span, note]))),
        row(
            "peers with equal state hashes",
            count,
            equal_hashes,
            f"{hashes[0].hex()[:16]}... at index {index}",
        ),
    ]


async def _caught_up(
    client: Client,
) -> tuple[dict[str, cluster_pb2.GetStatusResponse], list[str]]:
    """Returns the statuses of all peers that answer, and the addresses of the others.

    Waits until all peers answer, but not for long, and until those that do have applied all entries
    that were committed at the first look.
    """
    loop = asyncio.get_running_loop()
    begin_s = loop.time()
    target = 0
    while True:
        answers = await client.cluster.statuses(timeout=2.0)
        living = {
            address: answer
            for address, answer in sorted(answers.items())
            if isinstance(answer, cluster_pb2.GetStatusResponse)
        }
        target = target or max((answer.commit_index for answer in living.values()), default=0)
        behind = [each for each in living.values() if each.applied_index < target]
        down = [address for address in sorted(answers) if address not in living]
        waited_s = loop.time() - begin_s
        wait = waited_s < CATCH_UP_TIMEOUT_S if behind else waited_s < RETURN_TIMEOUT_S and down
        if not wait:
            return living, down
        await asyncio.sleep(POLL_INTERVAL_S)


async def audit_sessions(client: Client, run_id: str, expected: int) -> Row:
    """Checks that all sessions of the class are healthy."""
    healthy = 0
    try:
        async for session in client.sessions.list():
            if session.name.endswith(f".{run_id}"):
                healthy += session.health == session_pb2.HEALTH_HEALTHY
    except GaiaError as error:
        return Row("sessions registered = healthy", str(expected), "?", False, error.message)
    return row("sessions registered = healthy", expected, healthy)
