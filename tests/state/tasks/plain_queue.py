"""A plain model of sessions and tasks, with lists and scans instead of indexes."""

from bisect import bisect_left
from collections.abc import Sequence
from dataclasses import dataclass, field
from fractions import Fraction
from typing import Any

DEGRADED_MS, FAILED_MS, CLAIM_MS, BASE_MS = 15_000, 30_000, 20_000, 1_000
AGEING_MS, MAX_RETRY_MS, MAX_DEPENDENTS, MAX_RETRIES = 10_000, 3_600_000, 4, 3
ACCEPT_MS = 2_000

OPEN = ("PENDING", "SCHEDULED", "CLAIMED", "BLOCKED")

Used = tuple[int, int, int]
"""Input tokens, output tokens and cost."""
NOTHING = (0, 0, 0)


@dataclass
class PlainLimit:
    """Its buckets count in fractions of a unit, and are filled each time that they are read."""

    rates: tuple[int, int, int] = (0, 0, 0)
    most_running: int = 0
    levels: tuple[Fraction, ...] = (Fraction(0),) * 3
    filled_ms: int = 0
    until_ms: int = 0
    since_pause: list[int] | None = None
    """Tokens of the claims since the last pause; None if there never was one."""
    probing: bool = False
    pauses: int = 0
    waking_ms: int = 0
    """When its waiting claims are looked at again."""

    def levels_at(self, now_ms: int) -> tuple[Fraction, ...]:
        minutes = Fraction(now_ms - self.filled_ms, 60_000)
        return tuple(
            min(level + minutes * rate, Fraction(rate, 60))
            for level, rate in zip(self.levels, self.rates, strict=True)
        )

    def take(self, now_ms: int, *units: int) -> None:
        self.levels = tuple(
            max(min(level - count, Fraction(rate, 60)), Fraction(-60 * rate))
            for level, rate, count in zip(self.levels_at(now_ms), self.rates, units, strict=True)
        )
        self.filled_ms = now_ms
        times = range(now_ms, now_ms + 4_000_000)
        first = bisect_left(times, True, key=self.lets_through)
        self.waking_ms = times[first] if first else 0

    def lets_through(self, now_ms: int) -> bool:
        levels = zip(self.levels_at(now_ms), self.rates, strict=True)
        return now_ms >= self.until_ms and all(level > 0 for level, rate in levels if rate)


@dataclass
class PlainBudget:
    cap: int
    period_ms: int
    start_ms: int
    spent: int = 0
    paid_types: frozenset[str] = frozenset()


@dataclass
class PlainTask:
    number: int
    task_type: str
    affinity: str
    priority: int
    max_retries: int
    state: str = "PENDING"
    due_ms: int = 0
    retries: int = 0
    token: int = 0
    holder: str = ""
    epoch: int | None = None
    delay_ms: int = 0
    deadline_ms: int = 0
    depends_on: tuple[int, ...] = ()
    waiting_for: list[int] = field(default_factory=list)
    failed_by: int = 0
    error_type: str = ""
    finish_ms: int = 0
    is_expired: bool = False
    fair_key: str = ""
    account: str = ""
    place: int = 0
    """Order in its line while it is pending."""
    head_turn: int = 0
    """When it began to compete for claims; 0 while others are ahead in its line."""
    used: Used = NOTHING
    over_budget: bool = False
    freed: str = ""
    """The holder of its last claim that ended; by then it may have another."""
    follows_policy: bool = False


@dataclass
class PlainPolicy:
    max_retries: int = MAX_RETRIES
    base_ms: int = BASE_MS
    claim_ms: int = CLAIM_MS
    final: str = "none"
    retention_ms: int | None = None


@dataclass
class PlainSession:
    name: str
    session_id: str
    specialty: str
    capacity: int
    beat_ms: int
    health: str = "HEALTHY"
    limit: str = ""
    estimate: Used = NOTHING


@dataclass
class PlainWaiter:
    waiter_id: int
    session: PlainSession
    most: int
    types: tuple[str, ...]
    unmatched: bool
    due_ms: int
    ingress: int = 0
    grants: list[tuple[int, int]] = field(default_factory=list)
    accept_by_ms: int = 0


class PlainQueue:
    """Answers every question by a scan over everything."""

    def __init__(self, now_ms: int) -> None:
        self.now_ms = now_ms
        self.tasks: list[PlainTask] = []
        self.sessions: list[PlainSession] = []
        self.waiters: list[PlainWaiter] = []
        self.fetched: dict[int, PlainWaiter] = {}
        self.last_token = 0
        self.last_waiter = 0
        self.start_ms = now_ms
        self.policies: dict[str, PlainPolicy] = {}
        self.purges: list[tuple[int, int, int]] = []
        self.failed_attempts = self.dead_letters = self.purged = 0
        self.limits: dict[str, PlainLimit] = {}
        self.budgets: dict[str, PlainBudget] = {}
        self.unserved: set[str] = set()
        """Accounts whose tasks are offered before the command ends."""
        self.known: dict[str, PlainSession] = {}
        """All sessions by id, also removed ones."""
        self.turns = 0
        self.born: dict[int, int] = {}
        """Task number -> the turn at which it was added."""

    # --- questions

    def max_retries(self, task: PlainTask) -> int:
        """A finished task keeps the value that its last attempt had."""
        is_following = task.follows_policy and task.state in OPEN
        return self.policy(task).max_retries if is_following else task.max_retries

    def held(self, session: PlainSession) -> list[PlainTask]:
        return [
            task
            for task in self.tasks
            if task.state == "CLAIMED" and task.holder == session.session_id
        ]

    def takes(
        self, session: PlainSession, task: PlainTask, types: Sequence[str], unmatched: bool
    ) -> bool:
        return (
            task.state == "PENDING"
            and (not types or task.task_type in types)
            and (unmatched or score(session.specialty, task.affinity) > 0)
            and not self.is_short(task.account, session.estimate[2])
        )

    def is_short(self, account: str, cost: int) -> bool:
        budget = self.budget(account)
        left = budget.cap - budget.spent if budget else 0
        return left - self.reserved(account) < cost <= left and cost > 0

    def policy(self, task: PlainTask) -> PlainPolicy:
        return self.policies.get(task.task_type, PlainPolicy())

    def dependents(self, number: int) -> list[PlainTask]:
        return [t for t in self.tasks if number in t.waiting_for and t.state != "PURGED"]

    def aged(self, task: PlainTask) -> int:
        """Returns the priority with a level for each interval since the first possible claim."""
        assert task.epoch is not None
        return task.priority + (self.now_ms - self.start_ms) // AGEING_MS - task.epoch

    def ready(self, session: PlainSession) -> bool:
        has_room = len(self.held(session)) < session.capacity
        return session.health == "HEALTHY" and has_room and self.within_limit(session)

    def running(self, name: str) -> list[PlainTask]:
        claimed = [task for task in self.tasks if task.state == "CLAIMED"]
        return [task for task in claimed if self.known[task.holder].limit == name]

    def within_limit(self, session: PlainSession) -> bool:
        if not session.limit:
            return True
        limit, running = self.limits[session.limit], self.running(session.limit)
        tries = [t for t in running if t.token in (limit.since_pause or ()) and not t.over_budget]
        is_full = limit.most_running and len(running) >= limit.most_running
        return not (limit.waking_ms or is_full or (limit.probing and tries))

    def budget(self, account: str) -> PlainBudget | None:
        budget = self.budgets.get(account)
        while budget and budget.period_ms and budget.start_ms + budget.period_ms <= self.now_ms:
            budget.start_ms, budget.spent = budget.start_ms + budget.period_ms, 0
            budget.paid_types = frozenset()
        return budget

    def reserved(self, account: str) -> int:
        return sum(
            self.known[task.holder].estimate[2]
            for task in self.tasks
            if task.state == "CLAIMED" and task.account == account and not task.over_budget
        )

    def heads(self, after: PlainTask | None = None) -> list[PlainTask]:
        """Returns the tasks that compete. A line that lost its head, `after`, gets one now."""
        lines: dict[object, list[PlainTask]] = {}
        for t in self.tasks:
            if t.state == "PENDING":
                lines.setdefault(line(t), []).append(t)
        heads = [min(each, key=lambda t: (not t.head_turn, t.place)) for each in lines.values()]
        for head in heads:
            if head.fair_key and not head.head_turn:
                head.head_turn = self.turn()
                head.epoch = (self.now_ms - self.start_ms) // AGEING_MS
                if after and after.account != head.account and after.account in self.budgets:
                    self.unserved.add(head.account)
        return heads

    def turn(self) -> int:
        self.turns += 1
        return self.turns

    # --- booking

    def charge(self, task: PlainTask, session: PlainSession) -> None:
        """Books a claim that begins."""
        budget, cost = self.budget(task.account), session.estimate[2]
        task.over_budget = bool(budget and cost and budget.spent + cost > budget.cap)
        if budget and not cost and task.task_type in budget.paid_types:
            task.over_budget = budget.spent >= budget.cap
        if session.limit:
            limit = self.limits[session.limit]
            if limit.since_pause is not None:
                limit.since_pause.append(self.last_token)
            if not task.over_budget:
                limit.take(self.now_ms, 1, *session.estimate[:2])

    def settle(self, task: PlainTask, used: Used | None = None, how: str = "") -> None:
        """Books a claim that ends; `how` may be "completed" or "unfetched"."""
        session = self.known[task.holder]
        taken = NOTHING if task.over_budget else session.estimate
        used = NOTHING if how == "unfetched" else used or taken
        task.used = (task.used[0] + used[0], task.used[1] + used[1], task.used[2] + used[2])
        if budget := self.budget(task.account):
            budget.spent += used[2]
            if used[2] and not session.estimate[2]:
                budget.paid_types |= {task.task_type}
            self.unserved.add(task.account)
        if session.limit:
            limit = self.limits[session.limit]
            is_new = task.token in (limit.since_pause or ()) and not task.over_budget
            if how == "completed" and is_new:
                limit.probing, limit.pauses = False, 0
            requests = -1 if how == "unfetched" and not task.over_budget else 0
            limit.take(self.now_ms, requests, used[0] - taken[0], used[1] - taken[1])
        task.state, task.over_budget, task.freed = "ENDED", False, task.holder

    def pause(self, task: PlainTask, length_ms: int) -> None:
        """Pauses after `settle`."""
        name = self.known[task.holder].limit
        if not name:
            task.state, task.due_ms = "SCHEDULED", self.now_ms + (length_ms or 1_000)
            return
        limit = self.limits[name]
        is_new = limit.since_pause is None or task.token in limit.since_pause
        if is_new or length_ms:
            if self.now_ms > limit.until_ms + 300_000:
                limit.pauses = 0
            length_ms = length_ms or min(1_000 * 2**limit.pauses, 30_000)
            limit.until_ms = max(limit.until_ms, self.now_ms + length_ms)
            limit.since_pause, limit.probing, limit.pauses = [], True, limit.pauses + is_new
            limit.take(self.now_ms, 0, 0, 0)
        self.pending(task)

    def put_limit(self, name: str, rates: tuple[int, int, int], most_running: int) -> None:
        limit = self.limits.setdefault(name, PlainLimit())
        levels = zip(limit.levels_at(self.now_ms), limit.rates, rates, strict=True)
        limit.levels = tuple(level if old else Fraction(new, 60) for level, old, new in levels)
        limit.rates, limit.most_running, limit.filled_ms = rates, most_running, self.now_ms
        limit.until_ms, limit.probing, limit.pauses = 0, False, 0
        self.wake(name)

    def wake(self, name: str) -> None:
        self.limits[name].take(self.now_ms, 0, 0, 0)
        for waiter in list(self.waiters):
            if waiter.session.limit == name and self.ready(waiter.session):
                self.grant(waiter)
        self.serve_accounts()

    # --- actions

    def take(
        self, session: PlainSession, most: int, types: Sequence[str], unmatched: bool
    ) -> list[tuple[int, int]]:
        taken: list[tuple[int, int]] = []
        while len(taken) < most and self.ready(session):
            fits = [task for task in self.heads() if self.takes(session, task, types, unmatched)]
            if not fits:
                break
            best = min(
                fits,
                key=lambda task: (
                    -self.aged(task),
                    -score(session.specialty, task.affinity),
                    task.head_turn or self.born[task.number],
                ),
            )
            self.last_token += 1
            self.charge(best, session)
            best.head_turn, best.max_retries = 0, self.max_retries(best)
            best.state, best.holder, best.token = "CLAIMED", session.session_id, self.last_token
            best.due_ms = self.now_ms + self.policy(best).claim_ms
            taken.append((best.number, best.token))
            self.heads(best)
        return taken

    def wait(
        self,
        session: PlainSession,
        most: int,
        types: tuple[str, ...],
        unmatched: bool,
        ms: int,
        ingress: int,
    ) -> int:
        self.last_waiter += 1
        until_ms = self.now_ms + ms
        self.waiters.append(
            PlainWaiter(self.last_waiter, session, most, types, unmatched, until_ms, ingress)
        )
        return self.last_waiter

    def first_for(self, tasks: Sequence[PlainTask]) -> PlainWaiter | None:
        for w in self.waiters:
            if self.ready(w.session) and any(
                self.takes(w.session, t, w.types, w.unmatched) for t in tasks
            ):
                return w
        return None

    def offer(self, task: PlainTask) -> None:
        while task.state == "PENDING":
            waiter = self.first_for([each for each in self.heads() if line(each) == line(task)])
            if waiter is None:
                break
            self.grant(waiter)
        self.serve_accounts()

    def serve_accounts(self, *accounts: str) -> None:
        self.unserved.update(accounts)
        while self.unserved:
            tasks = [t for t in self.heads() if t.account in self.unserved]
            if waiter := self.first_for([t for t in tasks if t.account or t.fair_key]):
                self.grant(waiter)
            else:
                self.unserved.clear()

    def serve(self, session_id: str) -> None:
        limit = self.known[session_id].limit
        for waiter in list(self.waiters):
            shares = waiter.session.session_id == session_id or "" != limit == waiter.session.limit
            if shares and self.ready(waiter.session):
                self.grant(waiter)
        self.serve_accounts()

    def grant(self, waiter: PlainWaiter) -> None:
        waiter.grants = self.take(waiter.session, waiter.most, waiter.types, waiter.unmatched)
        if waiter.grants:
            self.waiters.remove(waiter)
            self.fetched[waiter.waiter_id] = waiter
            waiter.accept_by_ms = self.now_ms + ACCEPT_MS if waiter.ingress else 0

    def take_back(self, waiter_id: int) -> None:
        granted = self.fetched.pop(waiter_id, None)
        live = [
            self.tasks[number - 1]
            for number, token in (granted.grants if granted else ())
            if (self.tasks[number - 1].state, self.tasks[number - 1].token) == ("CLAIMED", token)
        ]
        for task in live:
            self.settle(task, how="unfetched")
            self.pending(task)
            self.serve(task.freed)

    def attempt_failed(
        self,
        task: PlainTask,
        *,
        permanent: bool = False,
        retry_ms: int | None = None,
        error_type: str = "",
        used: Used | None = None,
    ) -> None:
        task.max_retries = self.max_retries(task)
        self.settle(task, used)
        task.retries += 1
        task.error_type = error_type
        self.failed_attempts += 1
        policy = self.policy(task)
        wait_ms = min(policy.base_ms * 2 ** (task.retries - 1), MAX_RETRY_MS)
        if retry_ms is not None:
            wait_ms = retry_ms
        too_late = task.deadline_ms and self.now_ms + wait_ms >= task.deadline_ms
        final = permanent or error_type == policy.final
        if final or task.retries > task.max_retries or too_late:
            self.finish(task, "FAILED")
        elif wait_ms:
            task.state = "SCHEDULED"
            task.due_ms = self.now_ms + wait_ms
        else:
            self.pending(task)
        self.serve(task.freed)

    def pending(self, task: PlainTask) -> None:
        self.line_up(task)
        self.offer(task)

    def line_up(self, task: PlainTask) -> None:
        task.state, task.head_turn = "PENDING", 0
        task.place = self.turn() if task.epoch is None else -self.turn()
        if task.epoch is None:
            task.epoch = (self.now_ms - self.start_ms) // AGEING_MS
        self.heads()

    def finish(self, task: PlainTask, state: str) -> None:
        """Ends the task and updates its dependents."""
        task.state, task.finish_ms = state, self.now_ms
        self.heads(task)
        task.is_expired = False
        if state == "COMPLETED":
            self.release_inputs(task, (self.now_ms // 1_000 + 1) * 1_000)
        self.dead_letters += state == "FAILED"
        retention_ms = self.policy(task).retention_ms
        if retention_ms is not None:
            due_ms = -(-(self.now_ms + retention_ms) // 1_000) * 1_000
            self.purges.append((due_ms, task.number, self.now_ms))
        for other in self.dependents(task.number):
            if state == "COMPLETED":
                other.waiting_for.remove(task.number)
                if other.state == "BLOCKED" and not other.waiting_for:
                    self.unblock(other)
            elif other.state == "BLOCKED":
                other.failed_by = task.number
                self.finish(other, "FAILED")

    def unblock(self, task: PlainTask) -> None:
        if task.delay_ms:
            task.state, task.due_ms = "SCHEDULED", self.now_ms + task.delay_ms
        else:
            self.pending(task)

    def stop(self, task: PlainTask, state: str) -> None:
        """Ends an open task, even if it is claimed."""
        held = task.state == "CLAIMED"
        if held:
            self.settle(task)
        self.finish(task, state)
        if held:
            self.serve(task.freed)
        self.serve_accounts()

    # --- what a batch may depend on

    def plan(self, specs: list[tuple[Any, ...]]) -> tuple[list[tuple[Any, ...]], str]:
        """Returns the specs with the names of their dependencies, and the reason of a refusal."""
        planned = []
        refused = ""
        counts: dict[str, int] = {}
        for position, (*rest, picks) in enumerate(specs):
            names = []
            delay_ms, deadline_ms = rest[2], rest[3]
            if 0 < deadline_ms <= delay_ms:
                refused = refused or "INVALID_ARGUMENT"
            for pick in picks:
                if pick < 0 and position + pick >= 0:
                    names.append(f"#{position + pick}")
                elif pick >= 0 and self.tasks:
                    names.append(f"t-{pick % len(self.tasks) + 1:012d}")
            for name in dict.fromkeys(names):
                refused = refused or self.refused(name, counts)
            planned.append((*rest, names))
        return planned, refused

    def refused(self, name: str, counts: dict[str, int]) -> str:
        """Returns why no task can depend on this one; else counts the dependent."""
        state, before = "PENDING", 0
        if name[0] != "#":
            state = self.state(int(name[2:]))
            before = len(self.dependents(int(name[2:])))
        if state == "PURGED":
            return "NOT_FOUND"
        if state in ("FAILED", "CANCELLED"):
            return "DEPENDENCY_FAILED"
        if state == "COMPLETED":
            return ""
        counts[name] = counts.get(name, before) + 1
        return "TOO_MANY_DEPENDENTS" if counts[name] > MAX_DEPENDENTS else ""

    def state(self, number: int) -> str:
        return self.tasks[number - 1].state

    # --- requeue

    def stuck(self, task: PlainTask) -> bool:
        """Returns whether the task waits for one that can't be completed."""
        return any(self.tasks[n - 1].state not in (*OPEN, "COMPLETED") for n in task.waiting_for)

    def failed_with(self, task: PlainTask) -> list[PlainTask]:
        found = [
            t for t in self.dependents(task.number)
            if t.state == "FAILED" and t.failed_by == task.number
        ]  # fmt: skip
        below = [other for each in found for other in self.failed_with(each)]
        return sorted([*found, *below], key=lambda each: each.number)

    def requeue(self, task: PlainTask) -> None:
        task.retries = task.deadline_ms = task.delay_ms = task.failed_by = 0
        task.epoch = None
        if task.waiting_for:
            task.state = "BLOCKED"
        else:
            self.pending(task)

    def lose(self, session: PlainSession, *, counted: bool) -> None:
        self.waiters = [waiter for waiter in self.waiters if waiter.session is not session]
        for task in self.held(session):
            if counted:
                self.attempt_failed(task)
            else:
                self.settle(task)
                self.pending(task)
                self.serve(task.freed)

    # --- time

    def advance(self, milliseconds: int) -> None:
        end_ms = self.now_ms + milliseconds
        while True:
            events: list[tuple[int, str, Any]] = [
                *((self.session_due_ms(s), "session.health", s.session_id) for s in self.sessions
                  if s.health != "FAILED"),
                *((t.due_ms, "task.available", t.number) for t in self.tasks
                  if t.state == "SCHEDULED"),
                *((t.due_ms, "task.claim", t.number) for t in self.tasks if t.state == "CLAIMED"),
                *((w.due_ms, "task.wait", w.waiter_id) for w in self.waiters),
                *((w.accept_by_ms, "task.wait_accept", w.waiter_id) for w in self.fetched.values()
                  if w.accept_by_ms),
                *((each.waking_ms, "limit.wake", name) for name, each in self.limits.items()
                  if each.waking_ms),
                *((t.deadline_ms, "deadline.task", t.number) for t in self.tasks
                  if t.deadline_ms and t.state in OPEN),
                *((due_ms, "task.purge_by_policy", number) for due_ms, number, _ in self.purges),
            ]  # fmt: skip
            due = [event for event in events if event[0] <= end_ms]
            if not due:
                break
            self.now_ms, kind, key = min(due)
            self.fire(kind, key)
        self.now_ms = end_ms

    def session_due_ms(self, session: PlainSession) -> int:
        return session.beat_ms + (DEGRADED_MS if session.health == "HEALTHY" else FAILED_MS)

    def fire(self, kind: str, key: int | str) -> None:
        if kind == "session.health":
            session = next(s for s in self.sessions if s.session_id == key)
            session.health = "DEGRADED" if session.health == "HEALTHY" else "FAILED"
            if session.health == "FAILED":
                self.lose(session, counted=True)
        elif kind == "limit.wake":
            self.wake(str(key))
        elif kind == "task.wait":
            self.waiters = [waiter for waiter in self.waiters if waiter.waiter_id != key]
        elif kind == "task.wait_accept":
            silent = self.fetched[int(key)].ingress
            self.waiters = [waiter for waiter in self.waiters if waiter.ingress != silent]
            self.take_back(int(key))
        elif kind == "task.purge_by_policy":
            self.purge(int(key))
        else:
            task = self.tasks[int(key) - 1]
            if kind == "task.claim":
                self.attempt_failed(task)
            elif kind == "deadline.task":
                self.stop(task, "FAILED")
            else:
                self.pending(task)

    def purge(self, number: int) -> None:
        entry = min(each for each in self.purges if each[1] == number)
        self.purges.remove(entry)
        task = self.tasks[number - 1]
        if task.state not in (*OPEN, "PURGED") and task.finish_ms == entry[2]:
            if self.is_needed(number):
                task.is_expired = True
                return
            was_completed, task.state = task.state == "COMPLETED", "PURGED"
            self.purged += 1
            if not was_completed:
                self.release_inputs(task, self.now_ms)

    def is_needed(self, number: int) -> bool:
        unfinished = [task for task in self.tasks if task.state not in ("COMPLETED", "PURGED")]
        return any(number in task.depends_on for task in unfinished)

    def release_inputs(self, task: PlainTask, due_ms: int) -> None:
        for number in task.depends_on:
            other = self.tasks[number - 1]
            if other.is_expired and not self.is_needed(number):
                self.purges.append((due_ms, number, other.finish_ms))


def line(t: PlainTask) -> object:
    return (t.fair_key, t.task_type, t.affinity, t.priority) if t.fair_key else t.number


def score(specialty: str, affinity: str) -> float:
    if specialty == affinity:
        return 1.0
    return 0.5 if "general" in (specialty, affinity) else 0.0
