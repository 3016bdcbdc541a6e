"""The mixed history, in which tasks also start children and wait for them."""

from gaia_grpc.state.tasks.record import BLOCKED, CANCELLED, COMPLETED, FAILED, OPEN_STATES, PENDING
from tests.state.tasks.flows import bulk, offer_result, skipped, specs, sums
from tests.state.tasks.mixed_history import ACTIONS, SCHOOLS, SIZES, TYPES, MixedHistory


class FlowHistory(MixedHistory):
    def __init__(self, *arguments, **options):
        super().__init__(*arguments, **options)
        self.waiting_results = []

    def run(self, steps):
        log = self.log
        for _ in range(steps):
            was_open = set(log.ids(*OPEN_STATES))
            super().run(1)
            if self.waiting_results:
                self._offer(self.waiting_results.pop(0))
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

    def _offer(self, task):
        if offer_result(self.log, task, bytes(SIZES[-1])) == "QUEUE_FULL":
            self.check(
                "paid once",
                self.log.task(task.task_id).retry_count == task.retry_count,
                task.task_id,
            )
            self.waiting_results.append(task)
            self.log.happened.update(waited=1)

    def _claim(self, types, wait_ms=0):
        """No task may pass a child of an older root that has its priority and at least its age."""
        tasks, log = super()._claim(types, wait_ms), self.log
        find = log.tasks().find
        ready = [
            at for at in log.ids(PENDING) if log.seen[at].type in types and not log.is_paused(at)
        ]
        for child in map(find, ready):
            root = find(log.seen[child.task_id].parent or "")
            if root is None or root.parent or child.share.fair_key or child.is_suspect:
                continue
            for task in (find(at.task_id) for at in tasks if not at.parent_task_id):
                is_peer = task.priority == child.priority and task.epoch >= child.epoch
                self.check("begun first", not is_peer or task.number <= root.number, task.task_id)
        return tasks

    def change_one(self):
        log = self.log
        parents = {log.seen[at].parent for at in log.ids(FAILED)}
        if not (flows := [at for at in log.ids(FAILED, CANCELLED) if at in parents]):
            super().change_one()
            return
        flow_id = self.pick(flows)
        failed = log.ask(list_tasks={"parent_task_id": flow_id, "state": FAILED}).list_tasks.tasks
        unused = {at.task_id for at in failed if not at.outcome_used}
        log.do(requeue_task={"task_id": flow_id})
        if unused:
            is_whole = log.seen[flow_id].state == BLOCKED and unused <= set(log.ids(*OPEN_STATES))
            self.check("one requeue", is_whole, (flow_id, unused))
        log.happened.update(revived=len(unused))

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
        elif outcome > 7:
            self._offer(task)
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

    def _check_children(self, action, changed, seen):
        """A child that its flow needs or has used changes only together with that flow."""
        states = (COMPLETED,) if action == "REQUEUE" else OPEN_STATES
        for task_id in changed:
            parent = seen.get(parent_id := seen[task_id].parent)
            if parent and parent.state in states and int(task_id[2:]) in parent.inputs:
                self.check("children", parent_id in changed, (action, task_id))

    def bulk(self):
        log, action = self.log, self.pick(["REQUEUE", *ACTIONS])
        wanted = {"task_type": self.pick(TYPES[:2]), "school_id": self.pick(SCHOOLS)}
        before, log.is_deleting = set(log.ids(*ACTIONS[action])), action == "DELETE"
        was_open = set(log.ids(*OPEN_STATES))
        is_forced, seen = self.draw.random() < 0.25, log.seen
        dry, steps = bulk(
            log, action, from_start=self.pick([True, False]), include_children=is_forced, **wanted
        )
        log.is_deleting = False
        changed = before.difference(log.ids(*ACTIONS[action]))
        log.happened.update(skipped=skipped(steps))
        if not is_forced:
            self._check_children(action, changed, seen)
        # A dry run does not foresee that a requeue cancels a child on which another match depends.
        if action != "REQUEUE" or was_open <= set(log.ids(*OPEN_STATES)):
            self.check("dry run", dry[0] == sums(steps)[0], (action, dry, steps))
        if action != "REQUEUE":
            self.check("dry run", sum(dry) == len(changed), (action, dry, changed))
        if action == "CANCEL" and not is_forced and self.pick([True, False]):
            bulk(log, "REQUEUE", cancel_id=steps[0].cancel_id)
            if changed <= log.seen.keys():
                self.check("undo", changed <= set(log.ids(*OPEN_STATES)), changed)
