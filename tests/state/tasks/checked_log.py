"""A log with small bounds that checks the queue's promises after each entry."""

from collections import Counter, namedtuple

from gaia_grpc.common.memory_plan import MIB
from gaia_grpc.state.tasks.record import CANCELLED, CLAIMED, COMPLETED, FAILED, OPEN_STATES
from tests.state.harness import Log
from tests.state.snapshot_checks import restored, whole
from tests.state.tasks.small_queue import BOUND_MIB, DAY_MS

BOUND = BOUND_MIB * MIB
REQUEUEABLE = (FAILED, CANCELLED)
RETENTION_MS = {COMPLETED: DAY_MS, CANCELLED: DAY_MS, FAILED: 14 * DAY_MS}
EVENTS_BYTES = 5_000
"""What a task may gain in the entry that removes it."""
Seen = namedtuple("Seen", "state type size payload update_ms token key inputs parent")


class BrokenPromiseError(AssertionError):
    pass


class CheckedLog(Log):
    """`promises` names those that are checked; None is all. A second machine must always agree."""

    def __init__(self, level, max_finished, promises):
        self.promises, self.max_finished = promises, max_finished
        self.seen, self.schools, self.pauses, self.runs = {}, {}, {}, []
        self.happened = Counter()
        self.twin, self.is_deleting, self._evictions = None, False, 0
        super().__init__(
            ("task.max_mib", str(BOUND_MIB)),
            ("task.max_finished", str(max_finished)),
            ("session.degraded_after", "50m"),
            ("session.failed_after", "1h"),
            level=level,
        )

    def check(self, promise, holds, details):
        if not holds and (self.promises is None or promise in self.promises):
            raise BrokenPromiseError(f"{promise}, at entry {self.machine.applied_index}: {details}")

    def restore_twin(self):
        snapshot = whole(self.machine)
        is_equal = self.twin is None or whole(self.twin) == snapshot
        assert is_equal, "the restored machine has diverged"
        self.twin = restored(snapshot, cut=MIB)

    def ids(self, *states):
        return [task_id for task_id, task in self.seen.items() if task.state in states]

    def is_paused(self, task_id):
        keys = [(self.seen[task_id].type, school) for school in ("", self.schools.get(task_id))]
        return any(self.pauses.get(key, 0) > self.now_ms for key in keys)

    def apply_raw(self, kind, data):
        result = super().apply_raw(kind, data)
        self.entries.clear()
        if self.twin is not None:
            assert self.twin.apply(self.machine.applied_index, kind, data) == result
            assert self.twin.next_due_ms() == self.machine.next_due_ms()
        before, self.seen = self.seen, self._read_tasks()
        used = sum(task.size for task in self.seen.values()) + self.tasks()._store.counts.key_bytes
        self.check("bound", used == self.tasks().size_bytes() < 1.55 * BOUND, used)
        if not self.is_deleting:
            self._check_removals({at: task for at, task in before.items() if at not in self.seen})
        for task_id, task in self.seen.items():
            if task_id not in before and "@" in task.key:
                self._check_run(task_id, task)
            if task.state == CLAIMED and (
                task_id not in before or task.token != before[task_id].token
            ):
                self.check("schools", not self.is_paused(task_id), f"{task_id} ran in a pause")
        return result

    def _read_tasks(self):
        """Queries would copy all payloads after each entry."""
        store = self.tasks()._store
        return {
            at.task_id: Seen(
                *(at.state, at.task_type, at.size_bytes, len(at.payload), at.update_ms),
                *(at.claim_token, at.key[1] if at.key else ""),
                (*store.extras.dependencies_of(at.number), *store.children.current(at)),
                at.parent and f"t-{at.parent:012d}",
            )
            for at in store.after(0)
        }

    def _check_run(self, task_id, task):
        self.schools[task_id] = "oak"
        unfinished = [at for at in self.ids(*OPEN_STATES) if self.seen[at].type == task.type]
        self.check("overlap", unfinished == [task_id], unfinished)
        due = task.key.partition("@")[2]
        self.check("missed runs", not self.runs or self.runs[-1] < due, f"{due} is out of turn")
        self.runs.append(due)

    def _check_removals(self, gone):
        if not gone:
            return
        left = self.seen.values()
        needed = {f"t-{at:012d}" for task in left if task.state != COMPLETED for at in task.inputs}
        self.check("inputs", needed.isdisjoint(gone), f"{needed & set(gone)} was needed")
        early = [
            task
            for task in gone.values()
            if self.now_ms < task.update_ms + RETENTION_MS.get(task.state, 0)
        ]
        if evicted := [task for task in early if task.state in REQUEUEABLE]:
            # What there may have been before the last of these evictions.
            others = [at for at in gone.values() if at.state != COMPLETED and at not in evicted]
            sizes = [task.size for task in left if task.state in REQUEUEABLE]
            sizes += [max(at.size for at in evicted), *(at.size + EVENTS_BYTES for at in others)]
            were_many = 4 * sum(sizes) > BOUND or 4 * len(sizes) > self.max_finished
            self.check("dead letters", were_many, f"evicted at {sum(sizes)} bytes")
        if early and len(self.ids(*RETENTION_MS)) + len(gone) <= self.max_finished:
            payloads = [at for at in self.ids(COMPLETED) if self.seen[at].payload >= 256]
            self.check("payloads first", not payloads, f"{payloads} still have theirs")
        kinds = ("completed", "cancelled", "failed")
        total = sum(each.total for each in self.stats().evictions if each.kind in kinds)
        self.check("reports", len(early) <= total - self._evictions <= len(gone), total)
        self._evictions = total
