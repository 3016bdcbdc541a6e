"""Plays the leader's part for schedules, on a state machine without a peer."""

from datetime import datetime

from gaia_grpc.services.due_times import plan_run


def at(text):
    """Returns the milliseconds of a time like `2027-03-28T01:00Z`."""
    return int(datetime.fromisoformat(text).timestamp() * 1_000)


def planned(log):
    """Returns the commands that a leader would propose now."""
    due = log.ask(due_schedules={}, credential=0).due_schedules
    runs = []
    for schedule, revision in zip(due.schedules, due.revisions, strict=True):
        planning = plan_run(schedule, due.now_ms)
        try:
            while True:
                planning.send(None)
        except StopIteration as end:
            runs.append(end.value)
        runs[-1].revision = revision
    return runs


def lead(log, milliseconds=0):
    """Lets time pass under a leader that runs each schedule when it is due."""
    end_ms = log.now_ms + milliseconds
    while True:
        log.advance(0)
        if runs := planned(log):
            for run in runs:
                log.do(run_schedule=run)
        elif log.now_ms < end_ms:
            log.now_ms = min(log.machine.next_due_ms() or end_ms, end_ms)
        else:
            return


def due_times(log):
    """Returns the due time in the key of each task that a schedule has made."""
    tasks = log.ask(list_tasks={"page_size": 1_000}).list_tasks.tasks
    return [task.idempotency_key.partition("@")[2] for task in tasks if task.idempotency_key]
