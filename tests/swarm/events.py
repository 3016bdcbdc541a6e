"""What happens to the cluster, with the commands that its peers propose by themselves."""

import asyncio

from gaia.alert.v1 import alert_pb2
from gaia.command.v1 import command_pb2

from gaia_grpc.raft.types import EntryKind
from gaia_grpc.services.due_times import plan_run
from gaia_grpc.state.base.commands import CALENDAR_LEVEL
from tests.swarm.choices import TIMES, D, H, M, S
from tests.swarm.faults import Fault
from tests.swarm.stdlib import settle
from tests.swarm.users.access import ROLES, digest

MOST_TIMER_ENTRIES = 150
"""For one wait. It ends early rather than take more."""
ROSTER = {
    "classroom_id": "c1",
    "teacher_ids": ["t1", "t2"],
    "student_ids": ["s1", "s2", "s3", "s4", "s5"],
}


class Events:
    def __init__(self, plan, log, users, calls):
        self._plan, self._log, self._users, self._calls = plan, log, users, calls
        self._clock_was_current, self._clock_error_ms = True, 0

    async def start(self):
        """Founds the cluster, and creates what the enabled groups need."""
        plan, log, users, calls = self._plan, self._log, self._users, self._calls
        changes = users.founding_settings(plan.level)
        log.do(found_cluster={"cluster_id": "c", "settings": changes, "feature_level": plan.level})
        assert log.machine.cluster_id, "the founding was refused"
        settings = " ".join(f"{each['name']}={each['value']}" for each in changes)
        log.say(f"level {plan.level}, groups {' '.join(plan.groups)}, {settings}")
        root, first = [], users.first_settings()
        if plan.is_secure:
            log.do(appoint_operator={"principal_id": "root", "token_sha256": digest("root")})
            root = [("authorization", "Bearer root")]
            for name in ROLES:
                first += [users.PutPrincipal(name), users.IssueCredential(name)]
        if "schools" in plan.groups:
            first += [("PutSchool", {"school_id": name}) for name in ("k1", "k2")]
        if "limits" in plan.groups:
            first += [users.PutLimit(), users.PutBudget()]
        calls.replace_peer()
        for each in first:
            await calls.send(*calls.build(*each), root)
        has_students = plan.is_secure or plan.area not in ("queue", "locks")
        if has_students and users.may("has a roster", (1, 1, 1, 0.3)):
            await calls.send(*calls.build("PutClassroom", ROSTER), calls.school() + root)

    async def end(self):
        self._log.say("the last snapshot")
        self._log.snapshot(renews_twin=True, is_slow=False)

    # --- time

    async def run_timers(self, end_ms):
        """Lets log time run to the end, unless that takes too many entries."""
        log, entries_at_once, checked_ms = self._log, 0, {}
        for _ in range(MOST_TIMER_ENTRIES):
            due_ms = log.machine.next_due_ms()
            if due_ms is None or due_ms > end_ms:
                log.pass_time(max(end_ms - log.stamp_ms, 0))
                return
            entries_at_once = entries_at_once + 1 if due_ms <= log.stamp_ms else 0
            log.pass_time(max(due_ms - log.stamp_ms, 0))
            log.do(advance_time={})
            if "schedules" in self._plan.groups and (runs := await self._run_schedules()):
                end_ms = min(end_ms, log.stamp_ms + (end_ms - log.stamp_ms) // 4)
                # After a long outage, each entry counts only some of the missed times.
                counted_ms = {each.name: each.checked_ms for each in runs if each.missed}
                if any(at_ms > checked_ms.get(name, 0) for name, at_ms in counted_ms.items()):
                    entries_at_once = 0
                checked_ms |= counted_ms
            await settle()
        if entries_at_once > MOST_TIMER_ENTRIES - 10:
            timers = log.timers()
            log.note(Fault("timers never end", timers[0][1], str(timers[:5])))

    async def _run_schedules(self):
        due, runs = self._log.ask(due_schedules={}), []
        for schedule, revision in zip(due.schedules, due.revisions, strict=False):
            run = await plan_run(schedule, due.now_ms)
            run.revision = revision
            self._log.say(f"the schedule {run.name} runs {len(run.due_ms)} times")
            self._log.do(run_schedule=run)
            runs.append(run)
        return runs

    async def wait(self, length_ms=0):
        log, users, calls = self._log, self._users, self._calls
        length_ms = length_ms or users.pick("waits", (*TIMES[:11], *TIMES), (400 * D,))
        log.say(f"{length_ms} ms pass")
        await self.run_timers(log.stamp_ms + length_ms)
        log.do(advance_time={})
        await asyncio.sleep(min(length_ms / 1_000, 0.5))
        self._check_clock()
        users.notice_losses()
        has_no_worker = "tasks" in self._plan.groups and not users.sessions
        if has_no_worker and users.may("workers return", (0, 1, 1)):
            await calls.send(*calls.request("RegisterSession"))
            await self.run_timers(log.stamp_ms + 5 * S)
            claim = {"session_id": users.session_id(), "max_tasks": 8, "include_unmatched": True}
            await calls.send(*calls.build("ClaimTasks", claim))

    async def lose_workers(self):
        await self.wait(self._log.setting_ms("session.failed_after") + 2 * S)

    def _check_clock(self):
        """Does what a leader does in `node/loop/real_time.py`."""
        log = self._log
        if not log.knows("catch_up"):
            return
        body = command_pb2.CatchUp(
            to_ms=log.wall_ms,
            clocks=self._users.pick("clocks", (1, 2)),
            agreed=True,
            while_running=self._clock_was_current,
        )
        if log.machine.needs(body, log.stamp_ms):
            log.do(catch_up=body)
        self._clock_was_current = not log.machine.calendar.doubted_ms

    async def clock_jump(self):
        """All clocks jump, or are set right again."""
        jumps = (10 * M, 2 * H, 2 * D, 30 * D, 365 * D, -2 * H, -2 * D)
        by_ms = -self._clock_error_ms or self._users.pick("jumps", jumps)
        self._clock_error_ms += by_ms
        self._log.wall_ms += by_ms
        self._log.say(f"the clocks jump by {by_ms} ms")
        self._check_clock()

    # --- peers

    async def new_leader(self):
        log = self._log
        log.say("a new leader")
        log.append(b"", EntryKind.NOOP)
        log.stamp_ms, self._clock_was_current = log.machine.stamp_ms, False
        if log.knows("report_peer"):
            log.do(report_peer={"node_id": "n2", "lost": self._users.draw.random() < 0.5})
        self._check_clock()

    async def outage(self):
        lengths = (5 * S, 40 * S, 20 * M, 2 * H, 2 * D, 9 * D, 130 * D)
        length_ms = self._users.pick("outages", lengths)
        self._log.say(f"an outage of {length_ms} ms")
        self._log.wall_ms += length_ms
        await self.new_leader()

    async def peer_dies(self):
        self._log.say("the peer with the waiting calls dies")
        self._calls.replace_peer()

    async def certificate_ages(self):
        severities = (0, alert_pb2.SEVERITY_MEDIUM, alert_pb2.SEVERITY_HIGH)
        report = {"node_id": self._users.one(("n1", "n2")), "severity": self._users.one(severities)}
        self._log.say(f"a peer reports its certificate: {report}")
        self._log.do(report_certificate=report)

    async def upgrade(self):
        level, top = self._log.machine.feature_level, self._plan.top_level
        if level < top:
            between = self._users.draw.randint(level + 1, top)
            level = self._users.one((top, top, between))
            self._log.say(f"the feature level rises to {level}")
            self._log.do(raise_feature_level={"level": level})
            self._check_clock()

    async def restore(self):
        log, machine = self._log, self._log.machine
        log.say("a restore from a backup")
        floor = max(log.wall_ms * 1_000, machine.calendar.number_floor + 10**12)
        renewal = {"number_floor": floor, "behind_ms": max(log.wall_ms - machine.elapsed_ms, 0)}
        ids = {"cluster_id": f"c{machine.applied_index}", "source_cluster_id": machine.cluster_id}
        log.do(restore_cluster={**ids, "renewal": renewal})
        if machine.feature_level < CALENDAR_LEVEL:
            log.do(renew_cluster=renewal)
        await self.peer_dies()
        await self.outage()

    async def snapshot(self):
        log, users, has_twin = self._log, self._users, self._plan.has_twin
        if has_twin or users.draw.random() < 0.2:
            log.say("a snapshot")
            log.snapshot(renews_twin=users.draw.random() < 0.7, is_slow=users.may("slow", (0, 0.5)))
            if not has_twin:
                log.twin = None

    async def in_pieces(self):
        """A command arrives in pieces, as large ones do. Other things happen between them."""
        log, calls, requests = self._log, self._calls, self._calls.any_requests()
        if not requests or not log.knows("add_piece"):
            return
        log.say("in pieces {")
        with calls.peer.holding() as proposals:
            await calls.send(*requests.pop())
            await settle()
        for proposal in proposals:
            command, number = proposal.command, log.machine.applied_index
            size = len(command) // 2 + 1
            piece = {"number": number, "oldest_number": number}
            log.do(add_piece={**piece, "data": command[:size]})
            between = self._users.pick("between pieces", ("call", "call", "snapshot", "leader"))
            if between == "leader":
                await self.new_leader()
                await self.peer_dies()
                break
            await (self.snapshot() if between == "snapshot" else calls.send(*requests[0]))
            applied = log.do(
                add_piece={**piece, "data": command[size:], "position": 1, "last": True}
            )
            if not proposal.future.done():
                proposal.future.set_result(applied)
        log.say("}")
