"""A log with shorthand for flows and their children."""

from gaia_grpc.state.tasks.record import state_name
from tests.state.snapshot_checks import check_frozen, check_restored
from tests.state.tasks.metered import PATIENT, MeteredLog
from tests.support.quick_run import spread


def specs(count, first=0, task_type="part", **fields):
    keys = range(first, first + count)
    return [{"task_type": task_type, "idempotency_key": str(key), **fields} for key in keys]


def bulk(log, action, *, from_start=False, include_children=False, school_id="", **wanted):
    """Returns the (count, dependents) of a dry run, and the steps of the action."""
    body = {"action": f"BULK_ACTION_{action}", "filter": wanted, "from_start": from_start}
    body["include_children"] = include_children
    dry, steps = [], []
    while not dry or body["page_token"]:
        dry.append(log.ask(count_tasks=body, school_id=school_id).count_tasks)
        body["page_token"] = dry[-1].next_page_token
    while not steps or body["page_token"]:
        steps.append(log.do(bulk_update_tasks=body, school_id=school_id).bulk_update)
        body["page_token"] = steps[-1].next_page_token
    if not from_start:  # that cancels children, which a dry run does not foresee
        assert skipped(dry) == skipped(steps)
    return sums(dry), steps


def offer_result(log, task, result):
    """Completes as the SDK does; returns the reason of a refusal, or else the empty string."""
    done = log.held(task, result=result, wait_for_room=True, usage={"cost_micros": 7})
    body = {"session_id": done.pop("session_id"), "completions": [done]}
    return log.do(complete_tasks=body).completions.outcomes[0].refusal.reason


def skipped(steps):
    return sum(at.skipped_children for at in steps)


def sums(steps):
    return sum(at.count for at in steps), sum(at.dependents for at in steps)


class FlowLog(MeteredLog):
    def __init__(self, *settings, **options):
        super().__init__(*(dict(PATIENT) | dict(settings)).items(), **options)
        self.session_id = self.register("worker", capacity=1_000)

    def take(self, task_type):
        [task] = self.claim(self.session_id, task_types=[task_type])
        return task

    def begin(self, **spec):
        """Returns a new, claimed flow."""
        self.enqueue("flow", **spec)
        return self.take("flow")

    def spawn(self, parent, count, first=0, **spec):
        """Returns the reason of a refusal, or else the empty string."""
        body = self.held(parent, tasks=specs(count, first, **spec))
        return self.apply_fields(enqueue_child_tasks=body).refusal.reason

    def suspend(self, task, seconds=0):
        body = self.held(task, wait_for_children=True, pause={"duration": {"seconds": seconds}})
        return state_name(self.do(release_task=body).tasks.tasks[0].state)

    def map(self, parent, count, **spec):
        for first in range(0, count, 1_000):
            assert not self.spawn(parent, min(count - first, 1_000), first, **spec)
        assert self.suspend(parent) == "BLOCKED"
        return parent.task_id

    def children(self, task_id, **fields):
        body = {"parent_task_id": task_id, "page_size": 1_000, **fields}
        return self.ask(list_tasks=body).list_tasks

    def states(self):
        """Returns the states of all tasks, the oldest first."""
        return " ".join(state_name(at.state) for at in self.ask(list_tasks={}).list_tasks.tasks)

    def check_snapshots(self):
        places = range(1, len(self.entries), max(len(self.entries) // 10, 1))
        # From the end, because the first entries only prepare the log.
        for index in spread(places[::-1], 3):
            check_restored(self.entries, index)
        check_frozen(self.entries, 1, lambda: 1)
