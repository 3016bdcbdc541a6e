"""Callers enqueue, cancel and requeue tasks."""

from tests.swarm.choices import D
from tests.swarm.users.names import Names


class Tasks(Names):
    def __init__(self, plan, log):
        super().__init__(plan, log)
        self.tasks, self.cancel_ids = [], []

    def task_id(self):
        if self.draw.random() < 0.35 or not self.tasks:
            found = self.log.ask(list_tasks={"page_size": 10, "newest_first": True}).tasks
            return self.one([each.task_id for each in found], "t-1")
        return self.one(self.tasks[-self.most - 1 :])

    def task_in(self, *states):
        if self.draw.random() < 0.9:
            query = {"page_size": 6, "state": self.one(states), "newest_first": self.may("newest")}
            if found := self.log.ask(list_tasks=query).tasks:
                return self.one(found).task_id
        return self.task_id()

    def new_task(self, key, *names):
        makers = {
            "payload": lambda: self.data("payload"),
            "priority": lambda: self.pick("priority", (-1, 1, 5), (-1_000, 1_000)),
            "max_retries": lambda: self.pick("retries", (0, 1, 2, 5), (1_000,)),
            "affinity": self.affinity,
            "delay": lambda: self.length("delay", 30 * D),
            "deadline": lambda: self.length("deadline", 30 * D, 1),
            "idempotency_key": lambda: self.pick("key", ("k", "l", "m", "n"), ("é" * 256, "m/0")),
            "depends_on": lambda: self.some(self.task_id, 2),
            "fair_key": lambda: self.pick("fair", ("f", "g", "c1")),
            "account": self.account,
            "student_id": self.student_id,
            "headers": lambda: [{"key": "trace", "value": self.fresh("h")}],
        }
        fields = self.options(key, **{at: makers[at] for at in makers if at not in names})
        if "delay" in fields and "deadline" in fields:
            fields["delay"], fields["deadline"] = sorted(
                (fields["delay"], fields["deadline"]), key=lambda at: tuple(at.values())
            )
        return {"task_type": self.task_type(), **fields}

    def is_crowded(self, factor=1):
        stats = self.log.ask(get_queue_stats={})
        return stats.pending + stats.claimed + stats.blocked >= self.most * factor

    def EnqueueTask(self):
        if self.is_crowded() and self.draw.random() < 0.97:
            return self.ClaimTasks(may_enqueue=False)
        origin = self.options("enqueue", origin_task_id=self.task_id)
        return "EnqueueTask", self.new_task("task") | origin

    def after_EnqueueTask(self, request, response):
        self.tasks.append(response.task.task_id)

    def BatchEnqueueTasks(self):
        if self.is_crowded(2):
            return self.ClaimTasks(may_enqueue=False)
        tasks = self.some(lambda: self.new_task("task"), self.pick("batch", (2, 3, 5), (300,)))
        for at, task in enumerate(tasks):
            if at and self.may("chains"):
                task["depends_on"] = self.some(lambda at=at: f"#{self.draw.randrange(at)}", 2)
        return "BatchEnqueueTasks", {"tasks": tasks}

    def after_BatchEnqueueTasks(self, request, response):
        self.tasks += [each.task_id for each in response.tasks]

    def CancelTask(self):
        return "CancelTask", {
            "task_id": self.task_in(1, 2, 3, 7),
            "reason": self.text("why", 4_096),
        }

    def RequeueTask(self):
        flags = self.options("requeue", include_dependents=lambda: True, from_start=lambda: True)
        return "RequeueTask", {"task_id": self.task_in(5, 6), **flags}

    def BulkUpdateTasks(self):
        action = self.pick("action", (1, 2, 3))
        wanted = self.options(
            "filter",
            task_type=self.task_type,
            state=lambda: self.one({1: (1, 2, 3, 7), 2: (5, 6), 3: (4, 5, 6)}[action]),
        )
        rare = {
            "task_id": self.task_id,
            "account": self.account,
            "error_type": lambda: "E",
            "older_than": lambda: self.length("age", 3_660 * D, 1),
            "newer_than": lambda: self.length("age", 3_660 * D, 1),
            "fair_key": lambda: "f",
            "student_id": self.student_id,
        }
        wanted |= {name: make() for name, make in rare.items() if self.rarely("filter." + name)}
        if action == 2 and self.cancel_ids and self.may("undo"):
            wanted = {"cancel_id": self.one(self.cancel_ids[-2:])}
        flags = self.options("bulk", dry_run=lambda: True, include_children=lambda: True)
        from_start = action == 2 and self.may("bulk.from_start")
        wanted = wanted or {"task_type": self.task_type()}
        return "BulkUpdateTasks", {
            "action": action,
            "filter": wanted,
            "from_start": from_start,
            "reason": "r",
            **flags,
        }

    def after_BulkUpdateTasks(self, request, response):
        if response.cancel_id:
            self.cancel_ids.append(response.cancel_id)
