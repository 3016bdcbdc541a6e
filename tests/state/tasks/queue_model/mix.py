"""A random mix of jobs on the state machine. One worker makes one claim in each tick."""

from random import Random

from gaia.task.v1 import task_pb2

from tests.state.tasks.queue_model.jobs import (
    KINDS_WITH_ROUNDS,
    ROOT_KINDS,
    TICK_MS,
    TICKS,
    Job,
    Line,
    Turn,
    draw_plan,
)
from tests.state.tasks.queue_model.promises import broken_by_claim
from tests.state.tasks.queue_model.queue import ObservedQueue
from tests.state.tasks.test_signals import DAY_MS, WaitLog


class Mix:
    def __init__(self, seed: int, level: int, *, has_rounds: bool = False) -> None:
        self._has_rounds = has_rounds
        self.log = WaitLog(level=level)
        self._draw, self._queue, self._store = (
            Random(seed),
            ObservedQueue(),
            self.log.tasks()._store,
        )
        self._broken: dict[str, str] = {}

    def run(self) -> dict[str, str]:
        """Returns the first example for each broken promise."""
        draw = self._draw
        keys = draw.choice([[""], [""], ["5b"], ["5b", "6a"]])
        priorities = draw.choice([[0], [0], [0, 0, 2], [-3, 0, 1]])
        kinds = draw.sample(ROOT_KINDS, draw.randint(1, 3))
        if self._has_rounds:
            kinds[1:] = draw.sample(KINDS_WITH_ROUNDS, draw.randint(1, 2))
        for tick in range(TICKS):
            if tick == 0 or draw.random() < 0.02:
                kind = draw.choice(kinds)
                backlog = 25 if kind in ("scan", "nest", "chat") else 4
                for _ in range(draw.choice([1, 3, backlog])):
                    self._enqueue(kind, draw.choice(priorities), keys)
            if draw.random() < 0.05:
                self._enqueue("part", draw.choice([0, 3, 9]), keys)
            self._tick()
        return self._broken

    def _enqueue(self, kind: str, priority: int, keys: list[str]) -> None:
        plan, key = draw_plan(self._draw, kind), self._draw.choice(keys)
        task_id = self.log.enqueue(kind, priority=priority, fair_key=key)
        self._add(Job(Line(kind, priority, key), plan, self._store.find(task_id)))
        self._observe()

    def _add(self, job: Job) -> None:
        self._queue.jobs[job.record.task_id] = job

    def _tick(self) -> None:
        claims = self.log.claim(self.log.session_id)
        for claim in claims:
            job = self._queue.jobs[claim.task_id]
            for name, passed in broken_by_claim(self._queue, job):
                self._broken.setdefault(name, f"{job} went before {passed}")
            del self._queue.stays[job]
        self._pass_time(TICK_MS - 1)
        for claim in claims:
            self._take_turn(claim)
            self._observe()
        self._pass_time(1)

    def _pass_time(self, length_ms: int) -> None:
        """Observes after each timer, since a flow's place depends on the queue of that moment."""
        log, end_ms = self.log, self.log.now_ms + length_ms
        while log.now_ms < end_ms:
            log.advance(max(min(log.machine.next_due_ms() or end_ms, end_ms) - log.now_ms, 1))
            self._observe()

    def _observe(self) -> None:
        self._queue.observe(self._store.age.epoch_at(self.log.now_ms))

    def _take_turn(self, claim: task_pb2.Task) -> None:
        job = self._queue.jobs[claim.task_id]
        job.turns_done, job.wait = job.turns_done + 1, None
        if job.turns_done > len(job.plan):
            self.log.complete(claim)
            del self._queue.jobs[claim.task_id]
            return
        turn = job.plan[job.turns_done - 1]
        if turn.child_count:
            self._start_map(job, claim, turn)
        if turn.wait_ms is not None:
            self._start_wait(job, claim, turn.wait_ms)
        job.has_continued = turn.continues
        if turn.continues:
            self.log.do(continue_as_new=self.log.held(claim))
        else:
            self.log.suspend(claim)

    def _start_map(self, flow: Job, claim: task_pb2.Task, turn: Turn) -> None:
        priority = flow.priority + self._draw.choice([0, 0, 0, -1, 1])
        keys = [f"map-{flow.turns_done}/{index}/f" for index in range(turn.child_count)]
        spec = {"task_type": turn.child_kind, "priority": priority}
        tasks = [spec | {"idempotency_key": key} for key in keys]
        self.log.do(enqueue_child_tasks=self.log.held(claim, tasks=tasks))
        if turn.continues:
            return
        line = Line(turn.child_kind, priority, flow.line.fair_key)
        for number in self._store.children.by_parent[flow.record.number][-turn.child_count :]:
            plan = draw_plan(self._draw, turn.child_kind)
            self._add(Job(line, plan, self._store.numbered(number), [flow, *flow.above]))

    def _start_wait(self, flow: Job, claim: task_pb2.Task, wait_ms: int) -> None:
        name = f"wait-{flow.turns_done}"
        assert not self.log.add_wait(claim, wait_ms or DAY_MS, sleep=name, signal=name)
        flow.wait = self._store.numbered(self._store.last_number)
        if not wait_ms:
            self.log.send(claim.task_id, signal=name)
