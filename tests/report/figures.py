"""Values that must be reached. `make bench` measures them, or a test that holds a whole class."""

from collections.abc import Mapping

from tests.report.target import Target

CLASS = ("test_full_system_a_class_reconciles_to_the_last_metric",)
KILLED = ("test_full_system_leaders_killed_at_random_moments_change_no_number",)
ON_TWO_DISKS = "The answer waits until two peers have it on their disks."

COORDINATION = (
    Target("register a session", case="register", figure="register a session"),
    Target("a write on all three peers", case="replicate", figure="an entry applied", bound=1_000),
    Target(
        "a write after the leader was killed",
        case="failover",
        figure="a write acknowledged after kill -9",
    ),
    Target(
        "a heartbeat of each session every 10 s",
        (
            "test_session_heartbeat_frequency_is_ten_seconds_with_jitter",
            "test_session_heartbeats_are_sent_as_often_as_the_cluster_asks",
        ),
    ),
    Target(
        "degraded after 15 s without a heartbeat, failed after 30 s",
        ("test_session_health_at_15_and_30_seconds",),
    ),
)

TASK_QUEUE = (
    Target("add a task", case="queue", figure="enqueue", reason=ON_TWO_DISKS),
    Target("claim a task, p50", case="queue", figure="claim, p50, idle", reason=ON_TWO_DISKS),
    Target(
        "claim a task, p99",
        case="queue",
        figure="claim, p99, idle",
        beside=(("A write of etcd in the same run, p99", "etcd", "one claim, idle, p99: etcd"),),
        reason=ON_TWO_DISKS,
    ),
    Target(
        "a claim lasts 10 minutes, then another worker gets the task",
        ("test_task_claim_ends_after_ten_minutes",),
    ),
    Target(
        "waits of 1, 2 and 4 s before the three retries",
        ("test_task_retries_after_1_2_and_4_seconds",),
    ),
    Target(
        "tasks a second of one caller, in batches",
        case="batched",
        figure="task cycles a second, batches",
    ),
    Target(
        "tasks a second of one thread, with calls in flight",
        case="in-flight",
        figure="task cycles a second, 1 client, 64 cycles",
        beside=(
            ("One call at a time", "cycles", "task cycles a second, 1 client, one call"),
            ("JetStream so", "jetstream", "task cycles a second, one at a time: JetStream"),
        ),
        reason="One at a time, no replicated log on disks reaches 1,000 here: that allows 1 ms for "
        "three writes in turn, and each waits for the disks of two peers.",
    ),
)

METRICS = (
    Target(
        "20 metrics a second of each of 500 students",
        case="load",
        figure="load stress: metrics acknowledged",
        reason="A whole class of 30 makes 20 a second. These are students who never pause.",
    ),
    Target(
        "metrics lost of these students",
        case="load",
        figure="load stress: metrics that are missing",
    ),
    Target(
        "a buffer is sent after 1 s, or when it holds 100 metrics",
        (
            "test_metrics_periodic_timer_flushes_after_a_second_whatever_the_clocks_say",
            "test_metrics_buffering_five_hundred_are_five_full_flushes",
        ),
    ),
    Target("from an app to the teacher's view", case="lesson", figure="SDK record"),
    Target(
        "windows of 5 minutes",
        (
            "test_metrics_of_ten_minutes_are_two_windows_without_overlap",
            "test_defect_19_a_metric_leaves_its_window_in_time",
        ),
    ),
    Target(
        "windows read a second, while they change",
        case="reading",
        figure="aggregates returned a second, while",
    ),
    Target("metrics a second of all students", case="metrics", figure="metrics acknowledged"),
)

WHOLE_CLASS = (
    Target(
        "metrics recorded",
        CLASS,
        "metrics planned = recorded by the SDK",
        limit=5_000,
        bound=4_000,
        at_least=True,
    ),
    Target(
        "metrics a second",
        CLASS,
        "metrics a second",
        limit=20,
        bound=10,
        unit="/s",
        at_least=True,
    ),
    Target(
        "troubled students noticed, of 5",
        CLASS,
        "alerts that reached excessive_errors, high or critical",
        limit=5,
        at_least=True,
    ),
    Target(
        "papers graded once, of 100",
        CLASS,
        "tasks enqueued = completed, each exactly once",
        limit=50,
        bound=25,
        at_least=True,
    ),
    Target(
        "alerts at each of the teachers",
        CLASS,
        "alerts raised = received by teacher 2",
        limit=5,
        at_least=True,
    ),
    Target(
        "from an error to its alert",
        CLASS,
        "error to alert, p99",
        limit=100,
        bound=500,
        unit="ms",
    ),
    Target(
        "from an error to the cluster's answer",
        CLASS,
        "error to acknowledgement, p99",
        limit=200,
        unit="ms",
    ),
    Target("peers with equal logs, of 3", CLASS, "peers with equal logs", limit=3, at_least=True),
    Target(
        "metrics recorded while leaders are killed",
        KILLED,
        "metrics recorded = acknowledged",
        limit=6_000,
        at_least=True,
    ),
    Target(
        "an alert while tasks and metrics load the cluster",
        case="mixed",
        figure="mixed load: publish to alert",
    ),
)

RUNNING = (
    Target(
        "a benchmark shows time, memory and log bytes of an operation",
        ("test_the_report_is_a_page_and_data",),
    ),
    Target("no test takes longer than 5 minutes", ("test_no_test_may_take_longer_than_*",)),
    Target(
        "the tests of one subject run alone",
        command="pytest -q -m detection --collect-only",
    ),
    Target(
        "tests pass with all warnings as errors and tasks in random order",
        command='make race ARGS="tests/e2e/test_task_queue.py tests/client/test_buffer.py"',
    ),
    Target(
        "all tests pass, and run so much of the code",
        command="make coverage",
        limit=80,
        unit="%",
        at_least=True,
    ),
)

FIGURES: Mapping[str, tuple[Target, ...]] = {
    "Figures: sessions and leaders": COORDINATION,
    "Figures: tasks": TASK_QUEUE,
    "Figures: metrics": METRICS,
    "Figures: a class of 30 students": WHOLE_CLASS,
    "The tests themselves": RUNNING,
}
