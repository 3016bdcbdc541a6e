"""A random history in which apps, workers and an operator use all features of the queue."""

import math
import random

from gaia_grpc.state.base.commands import FEATURE_LEVEL
from gaia_grpc.state.base.timestamps import timestamp
from gaia_grpc.state.tasks.memory import RESULT_GRACE_MS
from gaia_grpc.state.tasks.record import (
    CANCELLED,
    CLAIMED,
    COMPLETED,
    FINISHED_STATES,
    OPEN_STATES,
    PENDING,
)
from tests.state.tasks.checked_log import REQUEUEABLE, CheckedLog
from tests.state.tasks.schedules import lead
from tests.state.tasks.small_queue import DAY_MS, fill

SCHOOLS = ("", "oak", "elm")
TYPES = ("essay", "speak", "report")
"""Only the schedule creates reports."""
SIZES = (0, 2_000, 300_000, 1_000_000)
INTERVAL_MS = DAY_MS // 2
SCHEDULE = {
    "name": "report",
    "task": {"task_type": "report", "payload": bytes(2_000)},
    "interval": {"seconds": INTERVAL_MS // 1_000},
    "missed_runs": "MISSED_RUNS_ALL",
}
ACTIONS = {"CANCEL": OPEN_STATES, "REQUEUE": REQUEUEABLE, "DELETE": FINISHED_STATES}
WEIGHTS = {
    "enqueue": 12, "fan_in": 3, "repeat_key": 4, "backlog": 2, "work": 22, "end_attempt": 12,
    "pause": 2, "resume": 3, "change_one": 5, "bulk": 7, "use_schedule": 3, "wait": 10,
    "outage": 1, "restore": 1,
}  # fmt: skip


class MixedHistory:
    def __init__(self, seed, level=FEATURE_LEVEL, promises=None):
        self.draw = random.Random(seed)
        self.pick = self.draw.choice
        self.log = log = CheckedLog(level, self.pick([40, 1_000, 1_000]), promises)
        self.check = log.check
        self.keys, self.kept_output, self.missed = {}, {}, set()
        for school in SCHOOLS[1:]:
            log.do(put_school={"school_id": school})
        log.do(put_budget={"account": "elm", "cap_micros": 1_000_000})
        log.do(put_schedule=SCHEDULE, school_id="oak")
        self.session = log.register("worker", capacity=1_000)

    def run(self, steps):
        for name in self.draw.choices(list(WEIGHTS), list(WEIGHTS.values()), k=steps):
            getattr(self, name)()
            lead(self.log)

    # --- apps

    def _add(self, school, *specs):
        result = self.log.apply_fields(enqueue_tasks={"tasks": specs}, school_id=school)
        assert result.refusal.reason in ("", "QUEUE_FULL"), result.refusal
        for task in result.tasks.tasks:
            self.log.schools.setdefault(task.task_id, school)
        return [task.task_id for task in result.tasks.tasks]

    def enqueue(self):
        usable = self.log.ids(COMPLETED, *OPEN_STATES)
        spec = {
            "task_type": self.pick(TYPES[:2]),
            "payload": bytes(self.pick(SIZES)),
            "priority": self.pick([0, 0, 1]),
            "fair_key": self.pick(["", "5b"]),
            "delay_ms": self.pick([0, 0, 30_000, 2 * DAY_MS]),
            "deadline_ms": self.pick([0, 0, 3 * DAY_MS]),
            "depends_on": self.draw.sample(usable, min(len(usable), self.pick([0, 1, 3]))),
        }
        self._add(self.pick(SCHOOLS), spec)

    def fan_in(self):
        parts = [{"task_type": "speak", "priority": 1}] * self.pick([3, 12])
        join = {"task_type": "essay", "depends_on": [f"#{at}" for at in range(len(parts))]}
        self._add(self.pick(SCHOOLS), *parts, join)

    def repeat_key(self):
        school, key = self.pick(SCHOOLS), self.pick("ab")
        known, existing = self.keys.get((school, key)), set(self.log.seen)
        ids = self._add(school, {"task_type": "speak", "idempotency_key": key})
        is_right = ids == [known] if known in existing else existing.isdisjoint(ids)
        self.check("keys", is_right, f"{school}/{key} gave {ids}, and before {known}")
        self.keys[school, key] = ids[0] if ids else None

    def backlog(self):
        fill(self.log, "essay", sizes=(1_000_000, 200_000))
        lead(self.log, RESULT_GRACE_MS)
        spec = {"task_type": "tutor", "payload": bytes(250_000)}
        if not (ids := self._add("", spec)):
            lead(self.log, RESULT_GRACE_MS)
            ids = self._add("", spec)
        self.check("reserve", ids, "a type that holds nothing was refused")
        for task_id in ids:
            self.log.do(cancel_task={"task_id": task_id})
            self._act("DELETE", "", task_id=task_id)

    def use_schedule(self):
        if self.pick([True, False]):
            self.log.do(put_schedule=SCHEDULE, school_id="oak")
            return
        result = self.log.apply_fields(trigger_schedule={"name": "report"}, school_id="oak")
        self.log.schools.update({task.task_id: "oak" for task in result.tasks.tasks})

    # --- workers

    def _claim(self, types, wait_ms=0):
        log = self.log
        if log.beat(self.session)[0].HasField("refusal"):
            self.session = log.register("worker", capacity=1_000)
        tasks = log.claim(self.session, 4, task_types=types, wait_ms=wait_ms)
        if not tasks and not log.ids(CLAIMED):  # a running suspect holds the others back
            left = [at for at in log.ids(PENDING) if log.seen[at].type in types]
            self.check("schools", all(map(log.is_paused, left)), f"one of {left} is not paused")
        return tasks

    def work(self):
        for task in self._claim(self.draw.sample(TYPES, 2), self.pick([0, 20_000])):
            self._write(task)
            if self.draw.random() < 0.7:
                self._end(task)

    def _write(self, task):
        log, kept = self.log, self.kept_output.get(task.task_id, b"")
        found = log.ask(watch_output={"task_id": task.task_id}).watch_output.data
        self.check("output", (found, task.kept_output_bytes) == (kept, len(kept)), task.task_id)
        page, keeps = b"page %d " % task.claim_token, self.pick([True, True, False])
        body = log.held(task, offset=len(found), data=page + bytes(self.pick([0, 0, 500_000])))
        if not log.apply_fields(write_output=body).HasField("refusal"):
            kept = found + page if keeps else b""
            body = log.held(task, checkpoint=page, kept_output_bytes=len(kept))
            if not log.apply_fields(extend_claim=body).HasField("refusal"):
                self.kept_output[task.task_id] = kept

    def end_attempt(self):
        if held := self.log.ids(CLAIMED):
            self._end(self.log.task(self.pick(held)))

    def _end(self, task):
        outcome = self.draw.randrange(9)
        if outcome < 3:
            self.log.fail(task, permanent=outcome == 0, retry_delay_ms=self.pick([0, 60_000]))
        elif outcome == 3:
            self.log.do(release_task=self.log.held(task))
        else:
            self.log.complete(task, result=bytes(self.pick([*SIZES, 1_000_000])))

    # --- the operator

    def pause(self):
        task_type, school, seconds = self.pick(TYPES), self.pick(SCHOOLS), self.pick([0, 90])
        body = {"task_type": task_type, "duration": {"seconds": seconds}}
        self.log.do(pause_task_type=body, school_id=school)
        self.log.pauses[task_type, school] = self.log.now_ms + (seconds * 1_000 or math.inf)

    def resume(self):
        if self.log.pauses:
            (task_type, school), _ = self.log.pauses.popitem()
            self.log.apply_fields(resume_task_type={"task_type": task_type}, school_id=school)

    def change_one(self):
        if self.pick([True, False]) and (ids := self.log.ids(*REQUEUEABLE)):
            body = {"task_id": self.pick(ids), "include_dependents": self.pick([True, False])}
            self.log.apply_fields(requeue_task=body)
        elif ids := self.log.ids(*OPEN_STATES):
            self.log.do(cancel_task={"task_id": self.pick(ids)})

    def _act(self, action, school, **wanted):
        """Performs a bulk action after its dry run; returns that, and the id of a cancel."""
        log, body = self.log, {"action": f"BULK_ACTION_{action}", "filter": wanted}
        dry = log.query(count_tasks=body, school_id=school).count_tasks
        dead_before, steps = log.stats().dead_letters_total, []
        log.is_deleting = action == "DELETE"
        while not steps or body["page_token"]:
            steps.append(log.apply_fields(bulk_update_tasks=body, school_id=school).bulk_update)
            body["page_token"] = steps[-1].next_page_token
        log.is_deleting = False
        done = [sum(at.count for at in steps), sum(at.skipped for at in steps)]
        done.append(log.stats().dead_letters_total - dead_before)
        self.check("dry run", [dry.count, dry.skipped, dry.dependents] == done, (dry, done))
        log.happened.update(dependents=dry.dependents)
        return dry, steps[0].cancel_id

    def bulk(self):
        log, before = self.log, self.log.seen
        action = self.pick(["CANCEL", "CANCEL", "REQUEUE", *ACTIONS])
        task_type, school = self.pick(TYPES), self.pick(SCHOOLS)
        of_type = {at for at in log.ids(*ACTIONS[action]) if before[at].type == task_type}
        own = {at for at in of_type if school in ("", log.schools.get(at))}
        standing = self._standing()
        dry, cancel_id = self._act(action, school, task_type=task_type)
        changed = {
            "CANCEL": of_type.intersection(log.ids(CANCELLED)),
            "REQUEUE": of_type.intersection(log.ids(*OPEN_STATES)),
            "DELETE": of_type.difference(log.seen),
        }[action]
        is_exact = changed <= own and dry.count + dry.skipped == len(own)
        self.check("schools", is_exact, f"{action} for {school!r} changed {changed}, not {own}")
        if action == "CANCEL" and self.draw.random() < 0.7:
            # Without an id, the nearest thing is to requeue the cancelled tasks of the type.
            by_type = {"task_type": task_type, "state": CANCELLED}
            self._act("REQUEUE", school, **({"cancel_id": cancel_id} if cancel_id else by_type))
            wrong = {
                at: (standing[at], now)
                for at, now in self._standing().items()
                if now != standing[at]
            }
            self.check("undo", not wrong, wrong)
            log.happened.update(undone=dry.count)

    def _standing(self):
        """What an undo restores. A running task returns to the queue."""
        tasks = self.log.ask(list_tasks={"page_size": 1_000}).list_tasks.tasks
        return {
            at.task_id: (
                PENDING if at.state == CLAIMED else at.state,
                at.retry_count,
                at.deadline_time.seconds,
            )
            for at in tasks
        }

    # --- time and peers

    def wait(self):
        lead(self.log, self.pick([1_000, 11_000, 11_000, 11_000, 70_000, 70_000, DAY_MS + 5_000]))

    def outage(self):
        log, end_ms = self.log, self.log.now_ms + 2 * DAY_MS
        first_ms = (log.now_ms // INTERVAL_MS + 1) * INTERVAL_MS
        self.missed |= {timestamp(at).ToJsonString() for at in range(first_ms, end_ms, INTERVAL_MS)}
        log.do(catch_up={"to_ms": end_ms, "clocks": 2, "agreed": True})
        log.now_ms = end_ms

    def restore(self):
        self.log.restore_twin()

    def drain(self):
        """Workers alone must empty the queue, and time alone must free all its memory."""
        log = self.log
        while log.pauses:
            self.resume()
        for _ in range(30):
            while self._claim(TYPES) or log.ids(CLAIMED):
                for task_id in log.ids(CLAIMED):
                    log.complete(log.task(task_id))
                lead(log, RESULT_GRACE_MS)
            if not log.ids(*OPEN_STATES) and self.missed <= set(log.runs):
                break
            lead(log, DAY_MS)
        self.check("drain", not log.ids(*OPEN_STATES), log.ids(*OPEN_STATES))
        self.check("missed runs", self.missed <= set(log.runs), self.missed - set(log.runs))
        log.happened.update(
            {at.kind: at.total for at in log.stats().evictions}, missed=len(self.missed)
        )
        log.do(delete_schedule={"name": "report"}, school_id="oak")
        log.advance(15 * DAY_MS)
        self.check("drain", not log.seen, f"{list(log.seen)} never expire")
        log.restore_twin()
