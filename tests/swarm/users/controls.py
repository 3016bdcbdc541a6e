"""Operators control the queue: policies, pauses, limits, budgets and schedules."""

from tests.swarm.choices import D, H, S
from tests.swarm.users.names import Names


class Controls(Names):
    def PutTaskPolicy(self):
        return "PutTaskPolicy", {
            "policy": {
                "task_type": self.task_type(),
                **self.options(
                    "policy",
                    max_retries=lambda: self.pick("retries", (0, 1, 2, 5), (1_000,)),
                    retry_base=lambda: self.length("base", H),
                    retry_jitter=lambda: self.one((0, 0.5, 1)),
                    retry_max_delay=lambda: self.length("longest", 7 * D, 1),
                    claim_timeout=lambda: self.length("timeout", 7 * D, 50),
                    final_error_types=lambda: ["E"],
                    no_student_data=lambda: True,
                    retention=lambda: self.length("retention", 365 * D, S),
                ),
            }
        }

    def DeleteTaskPolicy(self):
        return "DeleteTaskPolicy", {"task_type": self.task_type()}

    def PauseTaskType(self):
        ends = self.options("type pause", duration=lambda: self.length("paused", 366 * D, 1))
        return "PauseTaskType", {"task_type": self.task_type(), "reason": "r", **ends}

    def ResumeTaskType(self):
        return "ResumeTaskType", {"task_type": self.task_type()}

    def PutLimit(self):
        def rate():
            return self.pick("rate", (1, 2, 60, 1_000), (10**9,))

        return "PutLimit", {
            "limit": {
                "name": self.limit_name(),
                **self.options(
                    "limit",
                    requests_per_minute=rate,
                    input_tokens_per_minute=rate,
                    output_tokens_per_minute=rate,
                    max_running=lambda: self.pick("running", (1, 2, 3), (10**6,)),
                ),
            }
        }

    def DeleteLimit(self):
        return "DeleteLimit", {"name": self.limit_name()}

    def PutBudget(self):
        return "PutBudget", {
            "budget": {
                "account": self.account(),
                "cap_micros": self.pick("cap", (0, 1, 60, 3_000), (10**15,)),
                **self.options("budget", period=lambda: self.length("period", 3_660 * D, S)),
            }
        }

    def CorrectBudget(self):
        return "CorrectBudget", {
            "account": self.account(),
            "spent_micros": self.pick("spent", (0, 50), (10**15,)),
        }

    def DeleteBudget(self):
        return "DeleteBudget", {"account": self.account()}

    def schedule_name(self):
        found = self.log.ask(list_schedules={"page_size": 5}).schedules
        return {
            "name": self.one(found).name
            if found and self.draw.random() < 0.5
            else self.pick("plan", ("p", "q"))
        }

    def PutSchedule(self):
        when = {"interval": self.length("interval", 366 * D, S)}
        if self.may("cron"):
            cron = self.pick(
                "cron", ("* * * * *", "@daily", "30 2 * * *", "0 0 29 2 *", "0 0 L * *")
            )
            when = {"cron": cron, "time_zone": self.pick("zone", ("", "Europe/Berlin"))}
        return "PutSchedule", {
            "schedule": {
                "name": self.pick("plan", ("p", "q")),
                "allow_overlap": self.may("overlap"),
                "no_student_data": self.may("declared"),
                **when,
                "task": self.new_task("run", "idempotency_key", "depends_on", "headers", "payload"),
                "missed_runs": self.pick("missed", (0, 1, 2, 3)),
            }
        }

    def SetSchedulePaused(self):
        return "SetSchedulePaused", {**self.schedule_name(), "paused": self.draw.random() < 0.4}

    def TriggerSchedule(self):
        return "TriggerSchedule", self.schedule_name()

    def after_TriggerSchedule(self, request, response):
        self.tasks.append(response.task.task_id)

    def DeleteSchedule(self):
        return "DeleteSchedule", self.schedule_name()
