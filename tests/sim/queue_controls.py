"""The real state machine under schedules, output, pauses and bulk actions: a seed decides all.

Leaders propose runs late and twice, log time skips, workers repeat writes and lose their claims,
and steps of bulk actions are repeated. A second peer, restored again and again, must agree on each
entry, and serves the readers every other time.
"""

from __future__ import annotations

from collections import Counter
from random import Random

from gaia.command.v1 import query_pb2
from gaia.task.v1 import task_pb2

from gaia_grpc.state.machine import StateMachine
from tests.state.harness import START_MS, Log
from tests.state.snapshot_checks import check_equal, restored, whole
from tests.state.tasks.schedules import at, due_times, lead, planned
from tests.support.checkers import ViolationError, require

STEP_MS = 500
EVERY_S = 2
TYPES = ("tutor", "bad")


class QueueControls:
    """`run` raises `ViolationError` if a rule is broken."""

    def __init__(self, seed: int) -> None:
        self.draw = Random(f"queue controls {seed}")
        self.log = Log(("task.claim_timeout", "4s"), ("session.degraded_after", "1d"),
                       ("session.failed_after", "2d"), ("task.max_retries", "100"))  # fmt: skip
        self.twin = StateMachine()
        self.counts: Counter[str] = Counter()
        self.session_id = self.log.register("worker", capacity=1_000)
        self.proposals = []
        self.claims = []
        self.written: dict[int, bytes] = {}
        """What the cluster has accepted, by claim token."""
        self.readers: dict[str, tuple[int, bytes]] = {}
        self.paused_until: dict[str, float] = {}
        self.log.do(
            put_schedule={
                "name": "tick", "task": {"task_type": "tick"}, "interval": {"seconds": EVERY_S},
                "allow_overlap": True, "missed_runs": "MISSED_RUNS_ALL",
            }
        )  # fmt: skip

    def run(self, steps: int = 120) -> Counter[str]:
        moves = [self._lead, self._claim, self._write, self._read] * 4
        moves += [self._enqueue, self._enqueue, self._end, self._pause, self._bulk, self._fault]
        for _ in range(steps):
            self.log.advance(STEP_MS)
            for move in self.draw.choices(moves, k=4):
                move()
        self._check_end()
        return self.counts

    def _fault(self) -> None:
        log = self.log
        if self.draw.random() < 0.3:
            log.do(catch_up={"to_ms": log.now_ms + self.draw.choice([4_000, 20_000]), "clocks": 2})
            log.now_ms = log.machine.elapsed_ms
            self.counts["skips"] += 1
        else:
            self.twin = restored(whole(self.twin))
            self.counts["restores"] += 1

    def _lead(self) -> None:
        """Former leaders' commands may still arrive, in any order."""
        self.proposals = [*self.proposals[-4:], *planned(self.log)]
        if self.proposals:
            self.log.do(run_schedule=self.draw.choice(self.proposals))
            self.counts["runs_proposed"] += 1

    def _enqueue(self) -> None:
        task_id = self.log.enqueue(self.draw.choice(TYPES), fair_key=self.draw.choice(["", "5b"]))
        self.readers[task_id] = (0, b"")

    def _claim(self) -> None:
        log = self.log
        types = self.draw.choice([(), TYPES])
        paused = {name for name, end_ms in self.paused_until.items() if log.now_ms < end_ms}
        log.advance(0)
        tasks = log.claim(self.session_id, 3, task_types=types)
        for task in tasks:
            require(task.task_type not in paused, f"{task.task_id} was claimed during a pause")
            if task.task_type == "tick":
                log.complete(task)
            else:
                self.claims.append(task)
                self.written[task.claim_token] = b""
        waiting = {each.task_type for each in log.stats().types if each.pending} - paused
        require(len(tasks) == 3 or not waiting & {*(types or waiting)}, f"{waiting} got no claim")

    def _pause(self) -> None:
        name, seconds = self.draw.choice(TYPES), self.draw.choice([0, 5])
        if self.draw.random() < 0.4:
            self.log.apply_fields(resume_task_type={"task_type": name})
            self.paused_until.pop(name, None)
        else:
            self.log.do(pause_task_type={"task_type": name, "duration": {"seconds": seconds}})
            self.paused_until[name] = self.log.now_ms + (seconds * 1_000 or float("inf"))
            self.counts["pauses"] += 1

    def _write(self) -> None:
        if not self.claims:
            return
        task = self.draw.choice(self.claims[-5:])
        known = self.written[task.claim_token]
        offset = self.draw.choice([len(known), self.draw.randint(0, len(known))])
        data = known[offset:] + self.draw.randbytes(self.draw.randint(0, 9))
        result = self.log.apply_fields(write_output=self.log.held(task, offset=offset, data=data))
        if not result.HasField("refusal"):
            self.written[task.claim_token] = known[:offset] + data
        now = self.log.query(get_task={"task_id": task.task_id}).get_task.task
        holds = (now.state, now.claim_token) == (task_pb2.TASK_STATE_CLAIMED, task.claim_token)
        require(holds != result.HasField("refusal"), f"a write to {now} gave {result}")
        self.counts["writes" if holds else "stale_writes"] += 1

    def _end(self) -> None:
        if self.claims:
            self.log.complete(self.draw.choice(self.claims[-5:]))

    def _read(self, task_id: str = "") -> None:
        if not self.readers:
            return
        self._follow()
        task_id = task_id or self.draw.choice(list(self.readers))
        token, data = self.readers[task_id]
        query = query_pb2.Query(
            watch_output={"task_id": task_id, "claim_token": token, "offset": len(data)}
        )
        peer = self.draw.choice([self.log.machine, self.twin])
        found = query_pb2.QueryResult.FromString(peer.query(query.SerializeToString(), 0))
        if found.HasField("refusal"):
            del self.readers[task_id]
            return
        piece = found.watch_output
        data = piece.data if piece.restarted else data + piece.data
        require(data == self.written.get(piece.claim_token, b""), f"{task_id} reads {data!r}")
        self.readers[task_id] = (piece.claim_token, data)
        self.counts["restarts"] += piece.restarted

    def _bulk(self) -> None:
        log, action = self.log, self.draw.choice(["CANCEL", "REQUEUE", "DELETE"])
        body = {"action": f"BULK_ACTION_{action}", "filter": {"task_type": "bad"}}
        counted = log.ask(count_tasks=body).count_tasks
        later = log.enqueue("bad")
        body["page_token"] = counted.page_token
        counts = [log.do(bulk_update_tasks=body).bulk_update.count for _ in range(2)]
        require(counts == [counted.count, 0], f"{action} of {counted.count} changed {counts}")
        require(log.task(later).state == task_pb2.TASK_STATE_PENDING, f"{later} was changed")
        self.counts[action.lower()] += counted.count

    def _follow(self) -> None:
        for kind, data in self.log.entries[self.twin.applied_index :]:
            self.twin.apply(self.twin.applied_index + 1, kind, data)
        require(self.twin.state_hash() == self.log.machine.state_hash(), "a restored peer differs")

    def _check_end(self) -> None:
        lead(self.log)
        for task_id in list(self.readers):
            self._read(task_id)
        self._follow()
        check_equal(self.log.machine, self.twin)
        every_ms = EVERY_S * 1_000
        due = list(range(START_MS + every_ms, self.log.machine.elapsed_ms + 1, every_ms))
        made = [at(each) for each in due_times(self.log)]
        require(made == due, f"{len(made)} tasks for {len(due)} due times")
        self.counts["due_times"] = len(due)


def try_queue_controls(seed: int) -> Counter[str] | ViolationError:
    try:
        return QueueControls(seed).run()
    except ViolationError as error:
        return error
