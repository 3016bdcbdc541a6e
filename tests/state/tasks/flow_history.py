"""The mixed history, in which tasks also start children and wait for them."""

from gaia_grpc.state.tasks.record import BLOCKED, CANCELLED, FAILED, OPEN_STATES
from tests.state.tasks.flows import bulk, specs, sums
from tests.state.tasks.mixed_history import ACTIONS, SCHOOLS, SIZES, TYPES, MixedHistory


class FlowHistory(MixedHistory):
    def run(self, steps):
        log = self.log
        for _ in range(steps):
            was_open = set(log.ids(*OPEN_STATES))
            super().run(1)
            waiting = {log.seen[at].parent for at in log.ids(*OPEN_STATES)}
            blocked = {at for at in log.ids(BLOCKED) if log.seen[at].token}
            self.check("resume", blocked <= waiting, blocked - waiting)
            ended = was_open.intersection(log.ids(FAILED, CANCELLED))
            self.check("cancel", ended.isdisjoint(waiting), ended & waiting)
            log.happened.update(
                blocked=len(blocked), nested=sum(bool(log.seen[at].parent) for at in blocked)
            )
            if self.draw.random() < 0.03:
                self.restore()

    def _write(self, task):
        step = {"checkpoint_offset": len(task.checkpoint), "checkpoint": bytes(500)}
        self.log.apply_fields(extend_claim=self.log.held(task, usage={"cost_micros": 5}, **step))

    def _end(self, task):
        log, outcome = self.log, self.draw.randrange(10)
        if outcome < 5:
            self._add_children(task)
        if log.task(task.task_id).claimed_by == "":  # it has ended with its parent
            return
        if outcome < 4:
            pause = {"duration": {"seconds": self.pick([0, 10])}}
            log.do(release_task=log.held(task, wait_for_children=True, pause=pause))
        elif outcome == 5:
            log.fail(task, permanent=self.pick([True, False]), traceback="é" * 500)
        else:
            super()._end(task)

    def _add_children(self, parent):
        log = self.log
        tasks = specs(
            self.pick([1, 3]),
            self.pick([0, 2]),
            self.pick(TYPES[:2]),
            payload=bytes(self.pick(SIZES[:3])),
            priority=self.pick([0, 5]),
            deadline_ms=self.pick([0, 0, 60_000]),
            headers=[{"key": "trace"}],
        )
        result = log.apply_fields(enqueue_child_tasks=log.held(parent, tasks=tasks))
        assert result.refusal.reason in ("", "QUEUE_FULL", "STALE_CLAIM"), result.refusal
        for task_id, task in log.seen.items():
            if task.parent == parent.task_id:
                log.schools[task_id] = log.schools.get(parent.task_id)

    def bulk(self):
        log, action = self.log, self.pick(["REQUEUE", *ACTIONS])
        wanted = {"task_type": self.pick(TYPES[:2]), "school_id": self.pick(SCHOOLS)}
        before, log.is_deleting = set(log.ids(*ACTIONS[action])), action == "DELETE"
        was_open = set(log.ids(*OPEN_STATES))
        dry, steps = bulk(log, action, from_start=self.pick([True, False]), **wanted)
        log.is_deleting = False
        changed = before.difference(log.ids(*ACTIONS[action]))
        # A dry run does not foresee that a requeue cancels a child on which another match depends.
        if action != "REQUEUE" or was_open <= set(log.ids(*OPEN_STATES)):
            self.check("dry run", dry[0] == sums(steps)[0], (action, dry, steps))
        if action != "REQUEUE":
            self.check("dry run", sum(dry) == len(changed), (action, dry, changed))
        if action == "CANCEL" and self.pick([True, False]):
            bulk(log, "REQUEUE", cancel_id=steps[0].cancel_id)
            if changed <= log.seen.keys():
                self.check("undo", changed <= set(log.ids(*OPEN_STATES)), changed)
