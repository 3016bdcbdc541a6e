"""Flows have children, sleep, wait for signals and messages, reply, and continue as new."""

import random

from gaia_grpc.common.task_parts import MESSAGE_SUFFIX
from tests.swarm.choices import D
from tests.swarm.users.names import Names


class Flows(Names):
    def __init__(self, plan, log):
        super().__init__(plan, log)
        self.messages = {}
        """The mailbox of each message, by task."""

    def Suspend(self):
        return self.with_claim(
            "ReleaseTask",
            lambda _: {
                "wait_for_children": True,
                **self.options("suspend", usage=self.usage, pause=self.pause),
            },
        )

    def child_key(self):
        if self.has_edges and self.rarely("odd keys"):
            return self.one(("x", "/", "m/", "z//sleep", "g//signal", "chat/1//message", "é" * 256))
        return f"{self.pick('map', ('m', 'n', 'm:after-1'))}/{self.draw.randrange(self.most + 1)}"

    def child(self, key):
        outer, self.draw = (
            self.draw,
            random.Random(key if self.mostly("same child") else self.draw.random()),
        )
        left_out = ["idempotency_key", "depends_on", "fair_key", "account"]
        left_out += ["student_id"] * self.mostly("child inherits its student")
        task = self.new_task("child", *left_out)
        self.draw = outer
        return {**task, "idempotency_key": key}

    def EnqueueChildTasks(self):
        if self.is_crowded(4):
            return self.CompleteTask()
        keys = self.distinct(self.child_key)
        if self.has_edges and self.draw.random() < 0.05:
            keys = [f"big/{at}" for at in range(self.pick("fan-out", (30, 300, 1_000)))]
        return self.with_claim(
            "EnqueueChildTasks", lambda _: {"tasks": list(map(self.child, keys))}
        )

    def CancelChildTasks(self):
        def make(task):
            found = self.log.ask(list_tasks={"parent_task_id": task.task_id, "page_size": 9}).tasks
            keys = [each.idempotency_key for each in found]
            return {"idempotency_keys": self.some(lambda: self.one(keys, "m/0"))}

        return self.with_claim("CancelChildTasks", make)

    def AddWait(self):
        def make(task):
            kind = self.pick("wait kind", ("sleep", "signal", "both", "mailbox", "mailbox"))
            fields = {"duration": self.length("sleep", 365 * D)}
            if kind == "mailbox":
                fields["mailbox"] = self.pick("mailbox", ("chat", "chat", "g"))
                fields["read_count"] = self.pick("read", (0, 0, 1, 2, 3), (2_000,))
                fields["wait_index"] = self.pick("wait_index", (0, 0, 1, 2), (10_000,))
                fields["close"] = self.may("close")
                fields["has_message"] = self.may("has_message")
                if (sent := self.messages.get(task.task_id)) and self.draw.random() < 0.8:
                    fields["mailbox"] = self.one(sent)
                    fields["read_count"] = self.draw.randint(0, sent.count(fields["mailbox"]))
            if kind in ("sleep", "both"):
                fields["sleep"] = self.pick("nap", ("z", "zz", "z:after-1", "g"))
            if kind in ("signal", "both"):
                fields["signal"] = self.pick("signal", ("g", "h", "chat"))
            return fields

        return self.with_claim("AddWait", make)

    def ContinueAsNew(self):
        def make(task):
            # A count below that of the sent messages leaves those that arrived during the call.
            sent = self.messages.get(task.task_id, [])
            counts = [
                {"mailbox": each, "count": self.draw.randint(0, sent.count(each) + 1)}
                for each in ("chat", "g")
                if self.mostly("has read")
            ]
            fields = self.options("continue", usage=self.usage)
            return {**fields, "payload": self.data("payload"), "read_counts": counts}

        return self.with_claim("ContinueAsNew", make)

    def after_ContinueAsNew(self, request, response):
        self.forget(request.task_id)
        sent = self.messages.get(request.task_id, [])
        for each in request.read_counts:
            for _ in range(min(each.count, sent.count(each.mailbox))):
                sent.remove(each.mailbox)

    def SendSignal(self):
        task_id = self.claimed_id() if self.claims and self.draw.random() < 0.7 else self.task_id()
        fields = {"task_id": task_id, "value": self.data("value", 64 << 10) or b"1"}
        if self.pick("signal kind", ("signal", "message", "message")) == "signal":
            return "SendSignal", {**fields, "signal": self.pick("signal", ("g", "h", "chat"))}
        mailbox = self.pick("mailbox", ("chat", "chat", "g"))
        return "SendSignal", {
            **fields,
            "mailbox": mailbox,
            "message_id": str(self.draw.randrange(6)),
        }

    def after_SendSignal(self, request, response):
        if request.mailbox:
            self.messages.setdefault(request.task_id, []).append(request.mailbox)

    def Ensure(self):
        fields = {"idempotency_key": self.pick("flow key", ("k", "k", "l")), "ensure": True}
        return "EnqueueTask", self.new_task("task") | fields

    def Ask(self):
        task_id = self.claimed_id() if self.claims and self.draw.random() < 0.7 else self.task_id()
        return "Ask", {
            "task_id": task_id,
            "mailbox": self.pick("mailbox", ("chat", "chat", "g")),
            "message_id": str(self.draw.randrange(6)),
            "value": self.data("value", 64 << 10) or b"1",
            **self.options("ask", wait=lambda: {"seconds": 1}, headers=self.ask_headers),
        }

    def ask_headers(self):
        keys = self.distinct(lambda: self.pick("header", ("traceparent", "lang")))
        return [{"key": key, "value": self.text("header value", 512)} for key in keys]

    def after_Ask(self, request, response):
        self.after_SendSignal(request, response)

    def Reply(self):
        def make(task):
            found = self.log.ask(list_tasks={"parent_task_id": task.task_id, "page_size": 9}).tasks
            ids = [each.task_id for each in found if each.idempotency_key.endswith(MESSAGE_SUFFIX)]
            key = self.child_key() if self.draw.random() < 0.8 else ""
            link = {"message_task_id": self.one(ids, task.task_id), "idempotency_key": key}
            link |= self.options("reply", error=self.hold_reason)
            return {"tasks": [self.child(key)] if key else [], "reply_to": [link]}

        return self.with_claim("EnqueueChildTasks", make)

    def CompleteIfRead(self):
        return self.with_claim("CompleteTask", lambda _: {"refuse_unread": ["chat", "g"]})
