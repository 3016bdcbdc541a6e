"""The four promises. Each function judges one claim, which has passed another job in the queue.

These are the promises and their limits:

- priority: A flow's earlier runs give it no advantage over urgent tasks. But a flow ages with its
  maps until it wakes while no child is queued or running. A woken child flow may take the age of
  the next new task of a type above it.
- turn: A fair line is first in, first out, and endless flows keep no new task from beginning. But
  a child flow has the place of its root, and a flow with queued descendants goes directly behind
  the head, as a retry does.
- stop: A woken flow goes before its queued descendants. But children of a higher priority go first.
  With a fair key, their line gets a turn for each task before the flow in its own line.
- begun: A backlog of new tasks of its own type does not hold up a flow that has begun. It waits
  for older backlogs of other types, accounts, schools or affinities, and for older tasks that were
  retried or requeued. With a fair key, it waits for its whole line.
"""

from collections.abc import Iterator

from gaia_grpc.state.tasks.record import BLOCKED, COMPLETED
from tests.state.tasks.queue_model.jobs import Job
from tests.state.tasks.queue_model.queue import ObservedQueue, Stay


def breaks_priority(queue: ObservedQueue, claimed: Stay, passed: Stay) -> bool:
    """A task passes one of higher priority only with an age that it has earned or may borrow."""
    job, urgent = claimed.job, passed.job
    urgent_since = queue.epoch if urgent.is_in_line else passed.epoch  # only a line's head ages
    best_rank = job.priority - queue.oldest_epochs[job]
    return urgent.priority > job.priority and best_rank < urgent.priority - urgent_since


def breaks_turn(queue: ObservedQueue, claimed: Stay, passed: Stay) -> bool:
    """A line is first in, first out. Elsewhere no flow gets two turns before the next new task."""
    flow, job = claimed.job, passed.job
    if not claimed.is_woken or claimed.queued_below or claimed.moment <= passed.moment:
        return False
    if flow.is_in_line:
        return flow.line == job.line and not flow.is_child  # a child has its root's place
    # Within one interval, older tasks go first. So only the flow's later turns count.
    if job.priority < flow.priority or claimed.epoch <= passed.epoch:
        return False
    if not _is_next_new_task(queue, job):
        return False
    passed.counts["turns", flow] += 1
    return passed.counts["turns", flow] > 1


def _is_next_new_task(queue: ObservedQueue, job: Job) -> bool:
    """Returns whether it is new, and no other new task has a reason to go before it."""
    new = [each for each in queue.stays if each.is_new]
    return job in new and not any(
        each.is_child or each.record.number < job.record.number or each.priority > job.priority
        for each in new
    )


def breaks_stop(queue: ObservedQueue, claimed: Stay, passed: Stay) -> bool:
    """A woken flow goes before its queued descendants, unless they have a higher priority."""
    job, flow = claimed.job, passed.job
    if not passed.is_woken or job not in passed.queued_below or not job.is_new:
        return False
    way_down = [each for each in (job, *job.above) if flow in each.above]
    if any(each.priority > flow.priority for each in way_down):
        return False
    if not flow.is_in_line:
        return True
    # Lines take turns. So the descendant's line gets one for each claim from the flow's line,
    # where only the head, and flows that have returned since, may stand before it.
    passed.counts["descendants", job.line] += 1
    ahead = [each for each in passed.passed_by if each.line == flow.line]
    if passed.counts["descendants", job.line] > len(ahead) + 1:
        return True
    return sum(each.turns_done <= 1 for each in set(ahead)) > 2 and not flow.is_child


def breaks_begun(queue: ObservedQueue, claimed: Stay, passed: Stay) -> bool:
    """Without a fair key, a woken flow waits for only one of the older new tasks of its kind."""
    job, flow = claimed.job, passed.job
    if not passed.is_woken or flow.is_in_line or passed.queued_below:
        return False
    if not job.is_new or job.line != flow.line or claimed.moment > passed.moment:
        return False
    passed.counts["new"] += 1
    return passed.counts["new"] > 1


PROMISES = {
    "priority": breaks_priority,
    "turn": breaks_turn,
    "stop": breaks_stop,
    "begun": breaks_begun,
}


def broken_by_claim(queue: ObservedQueue, job: Job) -> Iterator[tuple[str, Job]]:
    """Yields each promise that the claim of this job breaks, with the job that it has passed."""
    claimed = queue.stays[job]
    for passed in queue.stays.values():
        if passed is not claimed:
            passed.passed_by.append(job)
            for name, is_broken in PROMISES.items():
                if is_broken(queue, claimed, passed):
                    yield name, passed.job
    for flow in job.above:
        if flow.wait and (flow.wait.state, flow.record.state) == (COMPLETED, BLOCKED):
            yield "stop", flow  # it has not even woken
