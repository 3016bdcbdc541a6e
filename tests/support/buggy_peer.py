"""Runs `gaia` with three bugs in apply: `python -m tests.support.buggy_peer serve ...`.

Enqueuing a task of the type `POISON` raises, and so do the timer of any task's deadline and the run
of any schedule. The exceptions quote data from users, as a `KeyError` does.
"""

import sys

from gaia_grpc.state.machine import StateMachine
from gaia_grpc.state.tasks.endings import TaskEndings

POISON = "poison"
STUDENT = "Ana Lopez"


def plant(set_attribute=setattr):
    run = StateMachine._run

    def run_with_bug(self, name, command, body, request):
        result = run(self, name, command, body, request)
        for task in body.tasks if name == "enqueue_tasks" else ():
            if task.task_type == POISON:
                raise KeyError(task.payload)
        if name == "run_schedule":
            raise KeyError(STUDENT)
        return result

    def deadline_with_bug(self, key):
        raise KeyError(STUDENT)

    set_attribute(StateMachine, "_run", run_with_bug)
    set_attribute(TaskEndings, "_deadline_due", deadline_with_bug)


if __name__ == "__main__":
    from gaia_grpc.cli.main import main

    plant()
    sys.exit(main())
