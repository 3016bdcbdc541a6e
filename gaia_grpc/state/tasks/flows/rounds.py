"""ContinueAsNew: a task ends its round, and begins the next one with a new payload.

It then looks like a new task whose signals and unread messages came early. These are not copied,
since a backlog would be stored again in each round. The keys of signals move to the new round's
scope, and those of unread messages stay in the flow's `backlog_scope`. The keys of read messages
move to one scope for the task's life, where a repeated message finds its id. Like the other
children of the round, they are no longer needed, and expire after their retention.
"""

from collections.abc import Callable, Sequence

from gaia.command.v1 import command_pb2
from gaia.task.v1 import task_pb2

from gaia_grpc.common.task_parts import CONTINUED_TEXT, MESSAGE_SUFFIX, ROUND_MS, wait_key
from gaia_grpc.state.base import refusal
from gaia_grpc.state.base.commands import CHATS_LEVEL
from gaia_grpc.state.base.context import Context
from gaia_grpc.state.limits.usage import checked
from gaia_grpc.state.tasks.dependencies import TaskDependencies
from gaia_grpc.state.tasks.endings import RELEASED, TaskEndings
from gaia_grpc.state.tasks.flows.signals import MESSAGES_PER_US
from gaia_grpc.state.tasks.record import CLAIMED, Task
from gaia_grpc.state.tasks.store import TaskStore


class TaskRounds:
    def __init__(
        self,
        context: Context,
        store: TaskStore,
        endings: TaskEndings,
        dependencies: TaskDependencies,
        claimed: Callable[[str, int, str], Task],
    ) -> None:
        """`claimed` returns the task of a current claim, or raises `Refused`."""
        self._context = context
        self._store = store
        self._endings = endings
        self._dependencies = dependencies
        self._claimed = claimed

    def continue_as_new(self, body: task_pb2.ContinueAsNewRequest) -> command_pb2.CommandResult:
        """Ends the claim, and begins the next round. A retry with its token changes nothing."""
        if not _has_continued(self._store.addressed(body.task_id), body):
            self._continue(self._claimed(body.task_id, body.claim_token, body.session_id), body)
        return command_pb2.CommandResult(done=command_pb2.Done())

    def _continue(self, task: Task, body: task_pb2.ContinueAsNewRequest) -> None:
        store = self._store
        if task.by_name_only:
            raise refusal.invalid("task_id", "the cluster's own tasks can't continue as new")
        used = checked(body.usage) if body.HasField("usage") else None
        growth_bytes = len(body.payload) - len(task.payload) - len(task.checkpoint)
        store.memory.admit_growth(task, growth_bytes, "payload")
        read_counts = {each.mailbox: each.count for each in body.read_counts}
        backlog = self._backlog(task, read_counts)
        others = store.children.current_except(task, backlog)
        kept, read = self._kept_and_read(others, read_counts)
        delay_ms = 0 if read else self._rest_of_round_ms(task)
        store.discard_unconfirmed_output(task)
        store.continue_output(task)
        store.earlier_output.end_round(task, self._bytes_to_drop(task))
        store.restarts.begin_round(task, body.payload, kept, read, backlog, delay_ms)
        self._dependencies.cancel_discarded(task)
        self._endings.end_round(task, used, delay_ms)
        store.memory.trim()

    def _backlog(self, task: Task, read_counts: dict[str, int]) -> list[int]:
        """Returns the messages that stay. It counts those as read whose senders were refused."""
        store, backlog = self._store, list[int]()
        if self._context.feature_level < CHATS_LEVEL:
            return backlog
        for name, numbers in store.children.mailboxes.all_messages(task).items():
            count = max(read_counts.get(name, 0), 0)
            for each in filter(None, map(store.numbered, numbers[count:])):
                if not (each.rare.is_asked and each.last_error):
                    break
                count += 1
            read_counts[name] = count
            backlog += numbers[count:]
        self._context.work.spent_us += len(backlog) // MESSAGES_PER_US
        return backlog

    def _kept_and_read(
        self, children: Sequence[int], read_counts: dict[str, int]
    ) -> tuple[list[Task], list[Task]]:
        """Returns the signals and messages that stay for the next round, and the other messages."""
        left, kept, read = dict(read_counts), list[Task](), list[Task]()
        for child in filter(None, map(self._store.numbered, children)):
            if not (child.is_wait and child.result and child.key):
                continue
            key = child.key[1]
            name = key.partition("/")[0]
            if key == wait_key("", name):
                kept.append(child)
            elif key.endswith(MESSAGE_SUFFIX):
                left[name] = left.get(name, 0) - 1
                (kept if left[name] < 0 else read).append(child)
        return kept, read

    def _rest_of_round_ms(self, task: Task) -> int:
        age_ms = self._context.now_ms - (task.rare.round_ms or task.create_ms)
        return min(max(ROUND_MS - age_ms, 0), ROUND_MS)

    def _bytes_to_drop(self, task: Task) -> int:
        """Returns how much old output must go, to leave half of the limit to the new round.

        It cuts only between rounds, since any other place may be within a character or a record.
        """
        size_bytes = len(task.output or b"")
        half_bytes = self._context.settings.integer("task.max_output_kib") * 1024 // 2
        cuts = (0, task.rare.earlier_output_bytes, size_bytes)
        return next(each for each in cuts if size_bytes - each <= half_bytes)


def _has_continued(task: Task, body: task_pb2.ContinueAsNewRequest) -> bool:
    """Returns whether the claim of this request has already ended by beginning a new round.

    A claim that was only released is stale: its caller must not believe in a new round.
    """
    if task.state == CLAIMED and task.claim_token == body.claim_token:
        return False  # that claim has not ended
    wanted = (RELEASED, body.session_id, body.claim_token, CONTINUED_TEXT)
    return any((each[0], *each[2:5]) == wanted for each in task.history or ())
