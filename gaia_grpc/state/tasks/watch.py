"""The messages of a watch over tasks."""

from collections.abc import Callable, Iterable
from operator import attrgetter

from gaia.command.v1 import query_pb2
from gaia.task.v1 import task_pb2

from gaia_grpc.state.base.context import Context
from gaia_grpc.state.base.watching import Event, Kind, Selection, next_step
from gaia_grpc.state.tasks.record import COMPLETED, State, Task, task_id_of, task_number_of
from gaia_grpc.state.tasks.store import TaskStore

MOST_PER_STEP = 1_000
MAX_RESULT_BYTES = 16 << 10
"""The messages of a watch are not sent in chunks, so a large one would delay other responses."""
_KINDS = {kind: task_pb2.WatchKind.Value(f"WATCH_KIND_{kind.name}") for kind in Kind}
_number_of = attrgetter("number")


class TaskWatch:
    """Answers `WatchTasksQuery`."""

    def __init__(self, context: Context, store: TaskStore) -> None:
        self._context = context
        self._store = store

    def next(self, body: query_pb2.WatchTasksQuery, now_ms: int) -> query_pb2.QueryResult:
        """Returns the next messages of a watch."""
        del now_ms
        step = next_step(
            self._store.changes,
            self._context.index,
            body.place if body.HasField("place") else None,
            min(body.limit, MOST_PER_STEP) or 1,
            self._selection(body.filter),
        )
        result = query_pb2.QueryResult()
        page = result.watch_tasks
        page.place.CopyFrom(step.place)
        page.more = step.more
        with_result = bool(body.filter.with_result and body.filter.task_id)
        for event in step.events:
            self._fill(page.messages.add(), event, with_result=with_result)
        return result

    def _selection(self, select: task_pb2.WatchTasksRequest) -> Selection[Task, State]:
        state, task_type, affinity = select.state, select.task_type, select.affinity
        only = task_number_of(task_id) if (task_id := select.task_id) else None

        def matched(number: int, mark: State) -> bool:
            if (state and state != mark) or only not in (None, number):
                return False
            if not task_type and not affinity:
                return True
            task = self._store.numbered(number)
            stub = self._store.changes.stub_of(number) if task is None else task.stub
            return stub is not None and task_type in ("", stub[0]) and affinity in ("", stub[1])

        def matches(task: Task) -> bool:
            return matched(task.number, task.state)

        if only is None:
            return Selection(self._store.after, _number_of, matches, matched)
        latest, end = self._store.changes.latest_of(only), self._store.changes.end

        def skip(position: int) -> int:
            if position > latest:
                return end
            # With a filter by state, an earlier change may have taken the task out of the watch.
            return position if state else latest

        return Selection(self._only(only), _number_of, matches, matched, skip)

    def _only(self, number: int) -> Callable[[int], Iterable[Task]]:
        """Selects a single task, so that the others are not examined."""

        def records_after(after: int) -> Iterable[Task]:
            task = self._store.numbered(number)
            return () if task is None or number <= after else (task,)

        return records_after

    def _fill(
        self, message: task_pb2.WatchTasksResponse, event: Event, *, with_result: bool
    ) -> None:
        message.kind, message.resync = _KINDS[event.kind], event.kind is Kind.RESYNC
        message.applied_index, message.through_index = event.index, event.through_index
        if event.kind is Kind.COMPLETE:
            message.cluster_id = self._context.cluster_id
        for number in event.numbers:
            task = self._shown(number, with_result=with_result)
            if event.kind is Kind.EXISTING:
                message.tasks.append(task)
            else:
                message.task.CopyFrom(task)

    def _shown(self, number: int, *, with_result: bool) -> task_pb2.Task:
        task = self._store.numbered(number)
        if task is not None:
            message = self._store.message(task)
            may_show = with_result and task.state == COMPLETED and not self._context.slim
            if may_show and len(task.result) <= MAX_RESULT_BYTES:
                message.result = task.result
            return message
        task_type, affinity = self._store.changes.stub_of(number) or ("", "")
        return task_pb2.Task(task_id=task_id_of(number), task_type=task_type, affinity=affinity)
