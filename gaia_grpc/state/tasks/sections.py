"""The store's sections of a snapshot. Loading them rebuilds its indexes and timers."""

from collections.abc import Sequence

from gaia.command.v1 import snapshot_pb2

from gaia_grpc.state.base.context import Context
from gaia_grpc.state.base.snapshot import Part, records_section, single_section
from gaia_grpc.state.limits.usage import amount_of
from gaia_grpc.state.sessions.table import SessionTable
from gaia_grpc.state.tasks.codec import decode_task
from gaia_grpc.state.tasks.lines import line_share
from gaia_grpc.state.tasks.memory import (
    task_bytes,
)
from gaia_grpc.state.tasks.record import (
    CLAIMED,
    COMPLETED,
    OPEN_STATES,
    PENDING,
    SCHEDULED,
)
from gaia_grpc.state.tasks.store import AVAILABLE_TIMER, CLAIM_TIMER, TaskStore


class TaskSections:
    def __init__(self, context: Context, sessions: SessionTable, store: TaskStore) -> None:
        self._context = context
        self._sessions = sessions
        self._store = store
        self.parts: Sequence[Part] = (
            single_section("task_counters", self._encode_counters, self._load_counters),
            records_section("task", store.frozen, self._load, loaded=self._loaded),
            *store.expiry.finished.parts,
            store.expiry.keys.part,
            *store.age.parts,
        )

    def _encode_counters(self) -> bytes:
        store = self._store
        return snapshot_pb2.TaskCounters(
            last_number=store.last_number,
            last_token=store.last_token,
            last_turn=store.lines.last_turn,
            deletion_index=store.deletion_index,
            usage_total=store.metering.total.message(),
            evictions=store.memory.evictions.records(),
            types=store.type_totals.messages(),
            **store.totals.by_field(),
            **store.expiry.finished.counters(),
        ).SerializeToString(deterministic=True)

    def _load_counters(self, record: bytes) -> None:
        store = self._store
        counters = snapshot_pb2.TaskCounters.FromString(record)
        store.last_number = counters.last_number
        store.last_token = counters.last_token
        store.deletion_index = counters.deletion_index
        store.totals.restore(counters)
        store.type_totals.restore(counters.types)
        store.memory.evictions.restore(counters.evictions)
        store.lines.last_turn = counters.last_turn
        store.metering.total = amount_of(counters.usage_total)
        store.expiry.finished.restore(counters)
        store.changes.restored()

    def _loaded(self) -> None:
        self._store.lines.restored()
        self._store.earlier_output.set_timers()  # the policies come after the tasks

    def _load(self, record: bytes) -> None:
        store = self._store
        task, extra = decode_task(record)
        if store.numbered(task.number) or task.number > store.last_number:
            raise ValueError(f"the task {task.task_id} is there twice or was never added")
        task.size_bytes = task_bytes(task, 0 if extra is None else len(extra.depends_on))
        store.insert(task)
        if extra is not None:
            store.extras.restore(task.number, extra, is_open=task.state in OPEN_STATES)
            if task.state != COMPLETED:
                store.removable.hold(extra.depends_on)
        store.removable.enter(task)
        store.earlier_output.enter(task)
        if task.rare.hold_reason:
            store.holds.update(task)
        timers = self._context.timers
        if task.state == PENDING:
            store.index.count(task, 1)
            if (share := line_share(task)) is not None:
                store.lines.restore(task, share)
            else:
                store.index_of(task).add(task)
        elif task.state == SCHEDULED:
            task.timer = timers.schedule(task.available_ms, AVAILABLE_TIMER, task.number)
        elif task.state == CLAIMED:
            holder = self._sessions.find(task.session_id)
            if holder is None:
                raise ValueError(f"the task {task.task_id} is claimed by no session")
            holder.add_claim(task.number, is_suspect=task.is_suspect)
            store.metering.restore(task, holder)
            task.timer = timers.schedule(task.claim_expire_ms, CLAIM_TIMER, task.number)
