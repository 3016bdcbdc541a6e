"""The real state machine with simulated workers and a provider: one seed decides everything.

Classes hand in bursts. Workers share a limit, die in calls, and repeat or delay their reports. The
provider has outages, and log time skips. The checks look from the provider's side: which calls
arrive when, and what it bills. A second peer, restored again and again, must agree on each entry.
"""

import heapq
from collections import Counter
from collections.abc import Callable
from dataclasses import dataclass
from functools import partial
from itertools import count
from random import Random
from typing import Any

from gaia.task.v1 import task_pb2

from gaia_grpc.state.machine import StateMachine
from tests.state.harness import Log
from tests.state.snapshot_checks import check_equal, restored, whole
from tests.support.checkers import ViolationError, require

STEP_MS = 250
ESTIMATE = {"input_tokens": 500, "cost_micros": 10}
ACCOUNTS = {"5b": "oak", "6a": "oak", "7c": "elm"}


@dataclass
class SimWorker:
    session_id: str
    waiter_id: int = 0
    alive: bool = True


class ModelWork:
    """`run` raises `ViolationError` if a rule is broken."""

    def __init__(self, seed: int) -> None:
        self.draw = draw = Random(f"model work {seed}")
        self.log = Log(("task.claim_timeout", "20s"), ("task.max_retries", "100"))
        self.counts: Counter[str] = Counter()
        self.rate, self.most_running = draw.choice([60, 120, 600]), draw.choice([0, 3])
        self.cap = draw.choice([150, 400, 10**6])
        self.death, self.refusal = draw.choice([0, 0.05]), draw.choice([0, 0.1])
        self.log.do(
            put_limit={
                "name": "key", "requests_per_minute": self.rate, "max_running": self.most_running,
                "input_tokens_per_minute": draw.choice([0, 60_000]),
            }
        )  # fmt: skip
        self.log.do(put_budget={"account": "oak", "cap_micros": self.cap})
        self._names = count()
        self.workers = [self._register() for _ in range(draw.randint(1, 5))]
        self._due: list[tuple[int, int, Callable[[], None]]] = []
        self.calls: list[int] = []
        self.bills: Counter[str] = Counter()
        self.pause = (0, 0)
        """The last token before the newest pause with a length, and the end of that pause."""
        self.outage_until_ms = 0
        self.twin = StateMachine()

    def run(self, steps: int = 240) -> Counter[str]:
        for _ in range(steps):
            self._faults()
            if self.draw.random() < 0.03:
                room = self.draw.choice(sorted(ACCOUNTS))
                spec = {"task_type": "grade", "fair_key": room, "account": ACCOUNTS[room]}
                self.log.do(enqueue_tasks={"tasks": [spec] * self.draw.randint(1, 20)})
            self._step()
        self.death = self.refusal = 0
        for _ in range(2_000):
            stats = self.log.stats()
            # A late report that is still on its way explains why its estimate was booked.
            if not stats.pending + stats.scheduled + stats.claimed and not self._due:
                break
            self._step()
        self._check_end()
        return self.counts

    def _register(self) -> SimWorker:
        body = {"name": f"w{next(self._names)}", "max_concurrent_tasks": 2}
        session = self.log.do(register_session={**body, "limit": "key", "estimate": ESTIMATE})
        return SimWorker(session.session.session.session_id)

    def _faults(self) -> None:
        draw, log = self.draw, self.log
        if draw.random() < self.refusal / 10:
            self.outage_until_ms = log.now_ms + draw.choice([3_000, 20_000])
        if draw.random() < 0.005:
            log.do(catch_up={"to_ms": log.now_ms + draw.choice([4_000, 10**7]), "clocks": 2})
            log.now_ms = log.machine.elapsed_ms
            self.counts["skips"] += 1
        if draw.random() < 0.02:
            self.twin = restored(whole(self.twin))
            self.counts["restores"] += 1

    def _step(self) -> None:
        log = self.log
        log.advance(STEP_MS)
        if (log.now_ms // STEP_MS) % 8 == 0:
            log.beat(*(worker.session_id for worker in self.workers))
        while self._due and self._due[0][0] <= log.now_ms:
            heapq.heappop(self._due)[2]()
        for worker in list(self.workers):
            self._claim(worker)
        for kind, data in log.entries[self.twin.applied_index :]:
            self.twin.apply(self.twin.applied_index + 1, kind, data)
        require(self.twin.state_hash() == log.machine.state_hash(), "a restored peer differs")
        running = log.stats().claimed
        require(running <= (self.most_running or running), f"{running} tasks run at once")

    def _later(self, delay_ms: int, action: Callable[[], None]) -> None:
        heapq.heappush(self._due, (self.log.now_ms + delay_ms, next(self._names), action))

    def _claim(self, worker: SimWorker) -> None:
        if worker.waiter_id:
            wait = self.log.waited(worker.waiter_id)
            if wait.waiting:
                return
            tasks, waiter_id, worker.waiter_id = wait.tasks, worker.waiter_id, 0
            if tasks and self.draw.random() < self.death:
                self.log.do(cancel_claim_wait={"waiter_id": waiter_id})
                self.counts["grants_not_fetched"] += 1
                return
        else:
            body = {"session_id": worker.session_id, "max_tasks": 2, "wait_ms": 5_000}
            claim = self.log.apply_fields(claim_tasks=body).claim
            tasks, worker.waiter_id = claim.tasks, claim.waiter_id
        for task in tasks:
            self._work(worker, task)

    def _work(self, worker: SimWorker, task: task_pb2.Task) -> None:
        draw, log = self.draw, self.log
        if task.over_budget:
            self.counts["over_budget"] += 1
            spent = log.ask(list_budgets={}).list_budgets.budgets[0].status.spent_micros
            require(spent + ESTIMATE["cost_micros"] > self.cap, f"refused with {spent} spent")
            log.apply_fields(fail_task=log.held(task, permanent=True, error_type="BudgetSpent"))
            return
        claimed_ms = task.update_time.ToMilliseconds()
        too_early = task.claim_token > self.pause[0] and claimed_ms < self.pause[1]
        require(not too_early, f"{task.task_id} was claimed during a pause")
        self.calls.append(claimed_ms)
        if log.now_ms < self.outage_until_ms or draw.random() < self.refusal:
            seconds = 0 if log.now_ms < self.outage_until_ms else draw.choice([1, 5])
            self._later(100, partial(self._pause, task, seconds))
            return
        used = {"input_tokens": draw.randint(100, 900), "cost_micros": draw.randint(1, 10)}
        self.bills[task.account] += used["cost_micros"]
        if worker.alive and draw.random() < self.death:
            worker.alive = False
            self.workers[self.workers.index(worker)] = self._register()
            self.counts["deaths"] += 1
        for _ in range(draw.choice([1, 1, 2]) if worker.alive else 0):
            late_ms = 25_000 * (draw.random() < self.death)
            self._later(draw.randint(100, 2_000) + late_ms, partial(self._complete, task, used))

    def _pause(self, task: task_pb2.Task, seconds: int) -> None:
        log = self.log
        last_token = log.stats().claims_total
        result = log.apply_fields(
            release_task=log.held(task, pause={"duration": {"seconds": seconds}})
        )
        if seconds and not result.HasField("refusal"):
            self.pause = max(self.pause, (last_token, log.now_ms + 1_000 * seconds), key=_second)
        self.counts["pauses"] += 1

    def _complete(self, task: task_pb2.Task, used: dict[str, Any]) -> None:
        done = {"task_id": task.task_id, "claim_token": task.claim_token, "usage": used}
        result = self.log.do(complete_tasks={"session_id": task.claimed_by, "completions": [done]})
        self.counts["stale_reports"] += result.completions.outcomes[0].HasField("refusal")

    def _check_end(self) -> None:
        log = self.log
        check_equal(log.machine, self.twin)
        calls, most = sorted(self.calls), self.rate + self.rate // 60 + 1
        for first_ms, later_ms in zip(calls, calls[most:], strict=False):
            require(later_ms - first_ms > 60_000, f"more than {most} calls in a minute")
        tasks = log.ask(list_tasks={"page_size": 1_000}).list_tasks.tasks
        for task in tasks:
            is_done = task.state == task_pb2.TASK_STATE_COMPLETED
            is_spent = (task.account, task.last_error_type) == ("oak", "BudgetSpent")
            require(is_done or is_spent, f"{task.task_id} is neither completed nor over budget")
        status = log.ask(list_budgets={}).list_budgets.budgets[0].status
        booked = sum(task.usage.cost_micros for task in tasks if task.account == "oak")
        require(self.bills["oak"] <= booked <= self.cap, f"billed {self.bills}, booked {booked}")
        require((status.spent_micros, status.reserved_micros) == (booked, 0), f"budget {status}")
        if not self.counts["deaths"] + self.counts["stale_reports"]:
            require(booked == self.bills["oak"], f"billed {self.bills}, booked {booked}")
        self.counts["calls"] = len(calls)


def _second(pair: tuple[int, int]) -> int:
    return pair[1]


def try_model_work(seed: int) -> Counter[str] | ViolationError:
    try:
        return ModelWork(seed).run()
    except ViolationError as error:
        return error
