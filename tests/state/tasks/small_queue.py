"""A queue with the smallest bound, and ways to fill it."""

from tests.state.harness import Log

BOUND_MIB = 16
DAY_MS = 86_400_000
LARGE = b"x" * 1_000_000


def small(*settings, **options):
    """Returns a log with the smallest bound, and a session that never fails."""
    patient = ("session.degraded_after", "50m"), ("session.failed_after", "1h")
    log = Log(("task.max_mib", str(BOUND_MIB)), *patient, *settings, **options)
    return log, log.register("worker", capacity=100)


def memory(log, setting="task.max_mib"):
    [table] = [at for at in log.ask(get_settings={}).get_settings.memory if at.setting == setting]
    return table


def is_kept(log, task_id):
    return log.query(get_task={"task_id": task_id}).WhichOneof("body") != "refusal"


def run(log, session, payload=LARGE, result=b""):
    task_id = log.enqueue(payload=payload)
    log.complete(log.claim(session)[0], result=result)
    return task_id


def kill(log, session, payload=b""):
    task_id = log.enqueue(payload=payload)
    log.fail(log.claim(session)[0], permanent=True)
    return task_id


def fill(log, task_type, sizes=(1_000_000, 100_000, 10_000, 1_000, 0)):
    """Enqueues payloads of each size until one is refused; returns how many were accepted."""
    count = 0
    for size in sizes:
        body = {"tasks": [{"task_type": task_type, "payload": bytes(size)}]}
        while not log.apply_fields(enqueue_tasks=body).HasField("refusal"):
            count += 1
    return count
