"""Workers claim tasks, work on them and end their claims."""

import zlib

from tests.swarm.choices import D, H, S
from tests.swarm.users.names import Names


class Claims(Names):
    def __init__(self, plan, log):
        super().__init__(plan, log)
        self.claims, self.ended = {}, []

    def forget(self, task_id):
        if task_id in self.claims:
            self.ended = [*self.ended[-3:], self.claims.pop(task_id)]

    def ClaimTasks(self, may_enqueue=True):
        if not self.sessions:
            return self.RegisterSession()
        if self.silent_session_id:
            session_id, self.silent_session_id = self.silent_session_id, ""
            return "Heartbeat", {"session_id": session_id}
        if may_enqueue and self.draw.random() < 0.3 and not self.is_crowded():
            return "EnqueueTask", self.new_task("task")
        fields = self.options(
            "claim",
            wait=lambda: self.length("wait", 60 * S),
            fail_over_budget=lambda: True,
            task_types=lambda: self.distinct(self.task_type),
        )
        return "ClaimTasks", {
            "session_id": self.session_id(),
            "max_tasks": self.pick("max_tasks", (1, 2, 8, 8), (1_000,)),
            "include_unmatched": self.mostly("unmatched"),
            **({"request_id": self.fresh("r")} if "fail_over_budget" in fields else {}),
            **fields,
        }

    def after_ClaimTasks(self, request, response):
        for task in response.tasks:
            self.claims[task.task_id] = task

    def claimed_id(self):
        """In some runs, most things happen to one task."""
        return min(self.claims) if self.may("focus", (0, 0.8, 1)) else self.one(list(self.claims))

    def with_claim(self, name, make):
        if self.ended and self.draw.random() < 0.03:
            task = self.one(self.ended)
        elif self.claims:
            task = self.claims[self.claimed_id()]
        else:
            return self.ClaimTasks()
        held = {
            "task_id": task.task_id,
            "claim_token": task.claim_token,
            "session_id": task.claimed_by,
        }
        return name, {**held, **make(task)}

    def ExtendClaim(self):
        def make(task):
            fields = self.options(
                "extend", usage=self.usage, progress=lambda: self.one((0.0, 0.5, 1.0))
            )
            if self.mostly("checkpoint"):
                event = (
                    b',"value":null,"event":"caught"}\n' if self.may("event") else b',"value":1}\n'
                )
                fields["checkpoint"] = (
                    b'{"step":"s"' + event if self.mostly("steps") else self.data("state")
                )
                if self.mostly("append"):
                    fields["checkpoint_offset"] = len(task.checkpoint)
                if self.may("keeps output"):
                    fields["kept_output_bytes"] = self.draw.randint(0, len(self.output_of(task)))
            return fields

        return self.with_claim("ExtendClaim", make)

    def after_ExtendClaim(self, request, response):
        known = self.claims.get(request.task_id)
        if known is not None and known.claim_token == request.claim_token:
            self.claims[request.task_id] = response.task

    def output_of(self, task):
        return self.log.ask(watch_output={"task_id": task.task_id}).data

    def WriteOutput(self):
        def make(task):
            stored = self.output_of(task)
            offset = self.one((0, len(stored), len(stored), self.draw.randint(0, len(stored))))
            if self.may("crc"):
                return {"offset": offset, "skipped_crc32": zlib.crc32(stored[:offset])}
            return {"offset": offset, "data": self.one((b"", b"", b"y")) + self.data("piece")[1:]}

        return self.with_claim("WriteOutput", make)

    def completion(self, task):
        return self.options(
            "complete",
            result=lambda: self.data("result"),
            usage=self.usage,
            wait_for_room=lambda: True,
        )

    def CompleteTask(self):
        return self.with_claim("CompleteTask", self.completion)

    def BatchCompleteTasks(self):
        if not self.claims:
            return self.ClaimTasks()
        session_id = self.one(list(self.claims.values())).claimed_by
        tasks = [each for each in self.claims.values() if each.claimed_by == session_id]
        return "BatchCompleteTasks", {
            "session_id": session_id,
            "completions": [
                {"task_id": each.task_id, "claim_token": each.claim_token, **self.completion(each)}
                for each in self.some(lambda: self.one(tasks), 4)
            ],
        }

    def FailTask(self):
        return self.with_claim(
            "FailTask",
            lambda _: self.options(
                "fail",
                permanent=lambda: True,
                usage=self.usage,
                traceback=lambda: self.text("trace", 8_192),
                error=lambda: (
                    f"child {self.task_id()} failed"
                    if self.may("names")
                    else self.text("error", 4_096)
                ),
                retry_delay=lambda: self.length("retry_delay", 30 * D),
                error_type=lambda: self.pick(
                    "error_type", ("E", "F", "BudgetSpent", "ParentEnded", "QueueFull")
                ),
            ),
        )

    def pause(self):
        return {"duration": self.length("pause", H), "reason": self.text("reason", 256)}

    def hold_reason(self):
        return self.text("hold_reason", 1_024)

    def ReleaseTask(self):
        options = {"usage": self.usage, "pause": self.pause, "hold_reason": self.hold_reason}
        options["unfit_signal"] = lambda: self.pick("signal", ("g", "h", "chat"))
        return self.with_claim("ReleaseTask", lambda _: self.options("release", **options))

    def after_CompleteTask(self, request, response):
        self.forget(request.task_id)

    def after_FailTask(self, request, response):
        self.forget(request.task_id)

    def after_ReleaseTask(self, request, response):
        self.forget(request.task_id)

    def after_BatchCompleteTasks(self, request, response):
        for each in request.completions:
            self.forget(each.task_id)
