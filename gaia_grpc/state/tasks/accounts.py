"""Moves a task to the account that `ensure` has named. This is a part of the store.

The account changes when the task next becomes pending. It then has reserved nothing, and is in no
group of the queue. Its new children get that account at once.
"""

from collections.abc import Callable
from sys import intern

from gaia_grpc.state.tasks.record import Share, Task
from gaia_grpc.state.tasks.students import StudentIndex


def due_account(task: Task) -> str:
    return task.rare.next_account or (task.share.account if task.share else "")


class Accounts:
    def __init__(self, students: StudentIndex, changing: Callable[[int], None]) -> None:
        """`changing` is called before a task's record in a snapshot changes."""
        self._students = students
        self._changing = changing
        self.is_forgetting: Callable[[str], bool] = lambda student_id: False
        """A deletion finds a student's tasks by their accounts, so none may change meanwhile."""

    def set_next(self, task: Task, account: str) -> None:
        self._changing(task.number)
        task.set_rare(next_account=intern(account))

    def apply_next(self, task: Task) -> None:
        if student_id := task.rare.student_id:
            if self.is_forgetting(student_id):
                return
            self._students.remove(task)
        task.share = task.share or Share()
        task.share.account = task.rare.next_account
        self.set_next(task, "")
        if student_id:
            self._students.add(task)
