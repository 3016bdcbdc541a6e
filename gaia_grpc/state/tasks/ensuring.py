"""Finds the flow of a key, for `ensure` and GetFlowState, and decides whether `ensure` keeps it."""

from collections.abc import Callable
from typing import Final

from gaia_grpc.state.base import refusal
from gaia_grpc.state.base.commands import CHATS_LEVEL
from gaia_grpc.state.base.context import Context
from gaia_grpc.state.base.refusal import Refused, refused
from gaia_grpc.state.tasks.accounts import due_account
from gaia_grpc.state.tasks.assignment import TaskAssignment
from gaia_grpc.state.tasks.planned import Planned
from gaia_grpc.state.tasks.record import CANCELLED, COMPLETED, FAILED, PENDING, Task
from gaia_grpc.state.tasks.store import TaskStore

OTHERS_RANK: Final = 4


def rank_of_key(task: Task, principal: str, school_id: str) -> int | None:
    """Returns the place of a root's key in the order in which an enqueue looks for it.

    The keys of other principals come last. None means a task of another school.
    """
    holder, has_school, _ = (task.key[0] if task.key else "").partition("\n")
    holder = holder.rpartition(" ")[2]  # without the number that `_avoid_hidden_key` adds
    is_reached = holder in (principal, "")
    if is_reached and has_school and task.school_id == school_id:
        return 0 if holder == principal else 1
    if is_reached and not has_school and (not school_id or task.school in ("", school_id)):
        return 2 if holder == principal else 3
    return OTHERS_RANK if (task.school if school_id else task.school_id) == school_id else None


def has_wrong_payload(store: TaskStore, task: Task) -> bool:
    """Returns whether the task has failed to decode a value before it stored anything."""
    if task.state != FAILED or store.extras.error_type(task.number) != "UndecodableError":
        return False
    children = filter(None, map(store.numbered, store.children.current(task)))
    has_begun = task.rare.round or task.checkpoint
    return not has_begun and all(each.is_early_signal for each in children)


class Ensuring:
    def __init__(
        self,
        context: Context,
        store: TaskStore,
        assignment: TaskAssignment,
        school_of: Callable[[str, str], str],
    ) -> None:
        self._context = context
        self._store = store
        self._assignment = assignment
        self._school_of = school_of

    def flow_of(self, task_type: str, key: str, principal: str, school_id: str) -> Task | None:
        """Returns the principal's open or failed flow, or else the only one that it may read."""
        store, sight, ranked = self._store, self._context.task_sight, list[tuple[int, int, Task]]()
        roots, _ = store.numbers_with_key(key, store.last_number + 1, descending=True)
        for task in filter(None, map(store.numbered, roots)):
            if task.state in (COMPLETED, CANCELLED) or task.task_type != task_type:
                continue
            if task.is_replaced or (sight is not None and sight.hides_task(task)):
                continue
            if (rank := rank_of_key(task, principal, school_id)) == 0:
                return task
            # Only its own principal can replace a wrong payload, which must block no other.
            if rank is not None and not (rank == OTHERS_RANK and has_wrong_payload(store, task)):
                ranked.append((rank, -task.number, task))
        ranked.sort()
        if len(ranked) > 1 and ranked[0][0] == OTHERS_RANK:
            ids = " and ".join([task.task_id for _, _, task in ranked[:2]])
            text = f"other principals have several flows with this key, such as {ids}: cancel one"
            raise refused(refusal.FAILED_PRECONDITION, "ILLEGAL_TRANSITION", text, transient=True)
        return ranked[0][2] if ranked else None

    def decide(self, plan: Planned, field: str) -> None:
        """Sets the task that the plan returns or replaces. Raises `Refused`.

        Nobody can requeue an evicted task, so that is replaced even if it has failed.
        """
        context, store, plan.is_ensured = self._context, self._store, True
        own, has_chats = plan.known, context.feature_level >= CHATS_LEVEL
        if has_chats:
            who = context.principal, context.school_id
            plan.known = self.flow_of(plan.task_type, plan.idempotency_key, *who) or own
        if (known := plan.known) is None:
            return
        if known.task_type != plan.task_type:
            raise _other_task(known, "is of another type", field)
        is_over = known.state in (COMPLETED, CANCELLED) or not store.numbered(known.number)
        is_mended = has_chats and known is own and known.payload != plan.payload
        if is_over or (is_mended and has_wrong_payload(store, known)):
            plan.known, plan.replaced = None, known
        elif plan.student_id not in ("", known.rare.student_id):
            # Its messages would outlive the deletion of this student.
            raise _other_task(known, "was enqueued without this student_id", field)
        elif self._changes_account(plan, known):
            self._check_account(plan.account, known, f"{field}.account")

    def change_account(self, plan: Planned, task: Task) -> None:
        """Takes the task that `decide` has kept, once nothing can refuse the call."""
        if self._changes_account(plan, task):
            self._store.accounts.set_next(task, plan.account)
            if task.state == PENDING:
                self._assignment.enter_again(task)

    def _changes_account(self, plan: Planned, task: Task) -> bool:
        is_new = plan.account not in ("", due_account(task))
        return is_new and self._context.feature_level >= CHATS_LEVEL

    def _check_account(self, account: str, task: Task, field: str) -> None:
        """A student's data is exported and deleted by school, so a task never changes that."""
        school = self._school_of(task.school_id, due_account(task))
        if school not in ("", account):
            reason, cause = "OTHER_ACCOUNT", f"it belongs to the school {school}"
        elif self._context.task_sight is not None and task.owner != self._context.owner:
            reason, cause = "NOT_YOURS", "this caller only follows it"
        else:
            return
        text = f"the task {task.task_id} of this key can't get the account {account}: {cause}"
        raise refused(refusal.PERMISSION_DENIED, reason, text, field=field, transient=True)


def _other_task(known: Task, cause: str, field: str) -> Refused:
    return refused(
        refusal.ALREADY_EXISTS,
        "IDEMPOTENCY_KEY_REUSED",
        f"the idempotency_key belongs to the task {known.task_id}, which {cause}",
        field=f"{field}.idempotency_key",
        details={"task_id": known.task_id},
    )
