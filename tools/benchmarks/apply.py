"""The most expensive log entries that the limits admit, as `make bench ONLY=apply`.

A peer does nothing else while it applies an entry. Each case fills a state machine of its own,
without peers, and reports the CPU time of its longest entry.
"""

import asyncio
import gc
import time
from collections.abc import Callable, Iterable, Iterator, Sequence
from itertools import count, islice, product
from statistics import median
from typing import Any, Final

from gaia.answer.v1 import answer_pb2
from gaia.command.v1 import command_pb2
from gaia.metrics.v1 import metrics_pb2

from gaia_grpc.errors import invariant
from gaia_grpc.raft.types import EntryKind
from gaia_grpc.state.base.commands import FEATURE_LEVEL, stamp
from gaia_grpc.state.machine import StateMachine
from gaia_grpc.state.windows.packing import pack_batch
from gaia_grpc.state.windows.spellings import WORDS
from tools.benchmarks.bed import Bed
from tools.benchmarks.figures import Figure

GOAL_MS: Final = 50
RUNS: Final = 3
START_MS: Final = 1_700_000_100_000
WINDOW_MS: Final = 300_000
ROOM: Final = "room"
BATCH_METRICS: Final = 10_000

Sample = tuple[str, float, int]
"""Type, value and age in milliseconds."""


class Log:
    """Applies commands as a leader would, and times each entry."""

    def __init__(self, *, quick: bool) -> None:
        self.longest_s = 0.0
        self._quick = quick
        self._machine = StateMachine()
        self._now_ms = START_MS
        self._sequences = count(1)
        self.do(found_cluster={"cluster_id": "bench", "feature_level": FEATURE_LEVEL})

    def many(self, number: int) -> range:
        """Returns a range of this length; a short one in a quick run."""
        return range(max(2, number // 100) if self._quick else number)

    def do(self, **fields: Any) -> command_pb2.CommandResult:
        """Applies a command that must not be refused."""
        machine, now_ms = self._machine, self._now_ms
        data = stamp(command_pb2.Command(**fields).SerializeToString(), now_ms, now_ms)
        begin_s = time.thread_time()
        encoded = machine.apply(machine.applied_index + 1, EntryKind.COMMAND, data)
        self.longest_s = max(self.longest_s, time.thread_time() - begin_s)
        machine.take_touched()
        result = command_pb2.CommandResult.FromString(encoded)
        invariant(not result.HasField("refusal"), result.refusal.message)
        return result

    def wait(self, length_ms: int) -> None:
        """Lets log time pass, with an entry for each due time."""
        end_ms = self._now_ms + length_ms
        while (due_ms := self._machine.next_due_ms()) is not None and due_ms <= end_ms:
            self._now_ms = max(self._now_ms, due_ms)
            self.do(advance_time={})
        self._now_ms = end_ms

    def batch(
        self, student_id: str, samples: Iterable[Sample], ahead_ms: int = 0, **fields: Any
    ) -> command_pb2.PackedBatch:
        """Returns a batch of one student; `ahead_ms` moves the clock of a timeline on."""
        sent_ms = self._now_ms + ahead_ms
        batch = metrics_pb2.MetricBatch(
            source_id=student_id,
            source_epoch=1,
            sequence=next(self._sequences),
            sent_at_ms=sent_ms,
            student_id=student_id,
            **{"app_name": "app", "classroom_id": ROOM, **fields},
        )
        for metric_type, value, age_ms in samples:
            batch.metrics.add(metric_type=metric_type, value=value, event_time_ms=sent_ms - age_ms)
        return pack_batch(batch, max_future_ms=60_000).batch

    def publish(self, batches: Sequence[command_pb2.PackedBatch]) -> None:
        """Applies batches as one command, and what it leaves as further ones."""
        while batches:
            batches = batches[len(self.do(publish_metrics={"batches": batches}).publish.results) :]
            self.wait(0)

    def send(self, student_id: str, samples: Iterable[Sample], **fields: Any) -> None:
        """Applies metrics in batches of the largest size."""
        rest = iter(samples)
        while part := list(islice(rest, BATCH_METRICS)):
            self.publish([self.batch(student_id, part, **fields)])

    def roster(self, students: int) -> list[str]:
        """Stores the classroom; returns its students."""
        student_ids = [f"student-{number}" for number in self.many(students)]
        body = {"classroom_id": ROOM, "teacher_ids": ["a", "b"], "student_ids": student_ids}
        self.do(put_classroom=body)
        return student_ids

    def worker(self, name: str) -> str:
        """Registers a session with room for 1,000 tasks; returns its id."""
        body = {"name": name, "specialty": "general", "max_concurrent_tasks": 1_000}
        return self.do(register_session=body).session.session.session_id


def _spread(types: Sequence[str], each: range, span_ms: int = WINDOW_MS - 10_000) -> list[Sample]:
    """Returns metrics of all types over a span that ends now, with values that defeat shortcuts."""
    return [
        (metric_type, (0.01, 0.3, 31.0)[at % 3], at * span_ms // len(each) + place)
        for place, metric_type in enumerate(types)
        for at in each
    ]


def _spellings(word: str, number: int) -> list[str]:
    cases = product(*[(letter, letter.upper(), f"{letter}-") for letter in word])
    return ["".join(letters) for letters in islice(cases, number)]


def _troubles(age_ms: int = 0) -> list[Sample]:
    """Returns metrics that raise an alert of each group at once."""
    falling = [("accuracy", float(at > 2), age_ms + at) for at in range(6)]
    others = (("error", 9.0), ("backspace", 30.0), ("pause", 40.0), ("help", 1.0))
    return [*falling, *[(metric_type, value, age_ms) for metric_type, value in others]]


def late_in_full_window(log: Log) -> None:
    """Old metrics of every pattern, in a window full of all types that the detector reads."""
    log.send("ana", _spread(list(WORDS), log.many(10_000)))
    log.publish([log.batch("ana", _troubles(280_000)) for _ in log.many(250)])
    log.do(record_intervention={"student_id": "ana", "app_name": "app", "teacher_id": "a",
                                "kind": "help"})  # fmt: skip
    log.wait(3 * WINDOW_MS)
    log.send("ana", _troubles())


def spellings(log: Log) -> None:
    """A window with 1,000 spellings of the detector's types."""
    words = ("error", "correct", "backspace", "pause", "accuracy")
    types = [each for word in words for each in _spellings(word, len(log.many(200)))]
    for _ in range(3):
        log.send("ana", _spread(types, log.many(40)))
        log.publish([log.batch("ana", [(types[0], 1.0, 200_000)]) for _ in log.many(100)])
        log.wait(WINDOW_MS)


def full_windows_end(log: Log) -> None:
    """Full windows with 1,000 types, as they close, change the classroom and are dropped."""
    types = [f"type-{number}" for number in log.many(1_000)]
    for _ in range(3):
        for student_id in ("ana", "ben", "cem"):
            log.send(student_id, _spread(types, log.many(100)))
        log.wait(WINDOW_MS)
    log.send("ana", _troubles(), classroom_id="other")
    log.wait(4 * WINDOW_MS)
    log.send("dan", _troubles())
    log.wait(100 * WINDOW_MS)


def old_metrics(log: Log) -> None:
    """Batches for all past windows of 8 hours, with few types and with many."""
    for student_id, types in (("ana", list(WORDS)), ("ben", [f"t{at}" for at in log.many(1_000)])):
        samples = _spread(types, log.many(BATCH_METRICS // len(types)), 96 * WINDOW_MS)
        for _ in range(3):
            log.send(student_id, samples)
        for window in log.many(96):
            log.send(student_id, [(each, 2.0, (window + 2) * WINDOW_MS) for each in types])
        log.send(student_id, _spread(types[:1], log.many(BATCH_METRICS), 96 * WINDOW_MS))
    log.wait(100 * WINDOW_MS)


def old_lessons(log: Log) -> None:
    """Batches for 16 past lessons each, of 2,000 students."""
    lessons = [("correct", 1.0, (day + 1) * 86_400_000) for day in range(16)]
    for _ in range(2):
        log.publish([log.batch(each, lessons) for each in log.roster(2_000)])


def alerts_at_once(log: Log) -> None:
    """Five alerts for each of 750 students in one command, until they escalate and end."""
    log.publish([log.batch(each, _troubles()) for each in log.roster(750)])
    log.wait(4 * WINDOW_MS)


def full_windows_on_timers(log: Log) -> None:
    """The model's timers of 100 students with thousands of answers each."""
    for student_id in log.roster(100):
        log.send(student_id, _spread(("error", "correct", "accuracy", "hint"), log.many(1_000)))
    log.wait(WINDOW_MS)


def replay_jumps(log: Log) -> None:
    """A replay whose clock jumps an hour while 750 students have alerts."""
    errors = [("error", 1.0, at * 10_000) for at in range(12)]
    log.publish([log.batch(each, errors, timeline_id="t") for each in log.roster(750)])
    log.publish([log.batch("ana", errors, 3_600_000, timeline_id="t")])


def written_answers(log: Log) -> None:
    """2,000 wrong answers to each of 3 questions: marked by 200, and deleted with them."""
    student_ids = log.roster(2_000)
    for question_id in "abc":
        named = {"classroom_id": ROOM, "question_id": question_id}
        log.do(put_question={**named, "text": "Why?"})
        answer = {**named, "app_name": "app", "answer_key": question_id, "text": "x" * 2_000}
        answer_ids = [
            log.do(submit_answer={**answer, "student_id": each}).hand_in.answer_id
            for each in student_ids
        ]
        for at in range(0, len(answer_ids), 200):
            marks = {"answer_ids": answer_ids[at : at + 200], "verdict": answer_pb2.VERDICT_WRONG}
            log.do(mark_answers={"classroom_id": ROOM, "teacher_id": "a", **marks})
    log.do(delete_question=named)
    log.do(end_lesson={"classroom_id": ROOM})


def tasks(log: Log) -> None:
    """Calls of 1,000 tasks, with 10,000 dependencies; a worker that is lost with 1,000 claims."""
    plain = {"task_type": "grade", "payload": bytes(100), "deadline_ms": 600_000}
    first = [{**plain, "idempotency_key": f"k{at}"} for at in log.many(1_000)]
    task_ids = [each.task_id for each in log.do(enqueue_tasks={"tasks": first}).tasks.tasks]
    log.do(enqueue_tasks={"tasks": [{**plain, "depends_on": task_ids[:10]} for _ in first]})
    session_id = log.worker("first")
    claim = {"session_id": session_id, "max_tasks": 1_000}
    done = [
        {"task_id": task.task_id, "claim_token": task.claim_token}
        for task in log.do(claim_tasks=claim).claim.tasks
    ]
    log.do(complete_tasks={"session_id": session_id, "completions": done})
    log.wait(1_000)
    log.do(claim_tasks=claim)
    log.wait(700_000)


def receipts(log: Log) -> None:
    """A receipt that ends 200,000 calls of one series."""
    enqueue = command_pb2.EnqueueTasks(tasks=[command_pb2.TaskSpec(task_type="a")])
    body = command_pb2.Command(enqueue_tasks=enqueue).SerializeToString()
    for part in log.many(3_200):
        numbers = range(part * 64 + 1, part * 64 + 65)
        columns = {"bodies": [body] * 64, "request_ids": [""] * 64, "digests": [b"d"] * 64}
        log.do(merged_calls={**columns, "numbers": numbers, "receipt": {"series": "s"}})
    log.do(merged_calls={"receipt": {"series": "s", "below": 100_000, "kept": range(10_000)}})
    log.wait(1_000_000)


def rosters(log: Log) -> None:
    """A classroom of 10,000 students that is stored, changed and deleted."""
    log.roster(9_999)
    log.do(change_classroom={"classroom_id": ROOM, "add_student_ids": ["ana"]})
    log.do(delete_classroom={"classroom_id": ROOM})


def largest_import(log: Log) -> None:
    """An operator's import of 200,000 members in one step, and one that replaces them all."""
    for year in "ab":
        classrooms = [
            {"classroom_id": f"c{at}", "student_ids": [f"{year}{at}-{n}" for n in range(200)]}
            for at in log.many(1_000)
        ]
        log.do(import_classrooms={"classrooms": classrooms})


CASES: Final[Sequence[Callable[[Log], None]]] = (
    late_in_full_window,
    spellings,
    full_windows_end,
    old_metrics,
    old_lessons,
    alerts_at_once,
    full_windows_on_timers,
    replay_jumps,
    written_answers,
    tasks,
    receipts,
    rosters,
    largest_import,
)


async def apply(bed: Bed) -> list[Figure]:
    """Measures the longest entry of each case."""
    return await asyncio.to_thread(list, _figures(quick=bed.quick))


def _figures(*, quick: bool) -> Iterator[Figure]:
    runs = 1 if quick else RUNS
    for case in CASES:
        longest_s = median([_run(case, quick=quick) for _ in range(runs)])
        name = f"longest entry: {case.__name__.replace('_', ' ')}"
        how = f"{case.__doc__} CPU time without the collector of cycles, median of {runs} runs"
        yield Figure(name, longest_s * 1e3, "ms", how, guide=GOAL_MS, samples=runs)


def _run(case: Callable[[Log], None], *, quick: bool) -> float:
    # A peer freezes its state and collects when it is idle (node/collecting.py).
    gc.disable()
    try:
        log = Log(quick=quick)
        case(log)
    finally:
        gc.enable()
    return log.longest_s
