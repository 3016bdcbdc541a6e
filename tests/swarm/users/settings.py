"""Operators change settings, and confirm or take back skips of log time."""

from gaia_grpc.state.base import settings
from gaia_grpc.state.base.settings import DEFINITIONS, parse_value
from tests.swarm.choices import MAX64, TIMES
from tests.swarm.users.names import Names

SMALL_BOUNDS = {
    "task.max_finished": "1 2 4",
    "task.retention": "1s 20s",
    "task.dead_retention": "0ms 1m",
    "task.max_history": "1 3",
    "task.retry_base": "0ms",
    "task.claim_timeout": "2s 20s",
    "task.ageing_interval": "1ms 1s",
    "session.retention": "1s",
    "session.max_sessions": "3",
    "request.retention": "1s",
    "metrics.window": "1s 7s 1m",
    "metrics.history_retention": "1m",
    "metrics.max_types": "1 2",
    "metrics.max_per_window": "100",
    "alert.cooldown": "0ms 5s",
    "alert.retained_events": "1 4",
    "alert.max_interventions": "1",
    "alert.exit_after": "0ms 5s",
    "alert.acknowledge_timeout": "1s",
    "alert.retention": "1d",
    "alert.failing_errors": "1",
    "alert.push_budget": "1",
    "alert.acknowledged_mute": "0ms 5s",
    "alert.weigh_answers": "off",
    "detector.min_activity": "0ms",
    "detector.min_decisions": "1",
    "lesson.silence": "1s 30s",
    "lesson.max_records": "10 20",
    "lesson.retention": "1m 1h",
    "answer.retention": "1m 1h",
}
"""Small values for bounds that real clusters reach only after days."""


def _changes(values, level):
    known = dict(settings.Settings().texts(level))
    return [{"name": name, "value": value} for name, value in values.items() if name in known]


class Settings(Names):
    def founding_settings(self, level):
        """Returns the settings of a new cluster: all features are on, and no rate is limited."""
        values = {"classroom.join_codes": "on", "classroom.own_classes": "on"}
        rates = ("access.principal_calls", "access.source_calls", "access.source_metrics")
        values |= dict.fromkeys(rates, "0")
        if self.may("patient", (0, 1, 1)):
            values |= {"session.degraded_after": "1d", "session.failed_after": "2d"}
            if self.may("long claims", (0, 1, 1)):
                values["task.claim_timeout"] = "7d"
        if self.is_tight:
            values |= {"task.max_mib": "16", "answer.max_mib": "1", "metrics.max_history_mib": "1"}
        return _changes(values, level)

    def first_settings(self):
        """Returns the requests that change settings before the first step."""
        count = self.pick("changed settings", (0, 0, 1, 3, 8))
        requests = [self.UpdateSettings() for _ in range(count)]
        small = {
            name: self.one(values.split())
            for name, values in SMALL_BOUNDS.items()
            if name.startswith(self.plan.settings) and self.may("small", (0, 0, 0.15, 0.5))
        }
        if changes := _changes(small, self.plan.level):
            requests.append(("UpdateSettings", {"changes": changes}))
        return requests

    def setting(self, prefixes):
        known = [each for each in DEFINITIONS if each.name.startswith(prefixes or "")]
        row = self.pick(f"setting {self.draw.randrange(3)}", known)
        if row.kind == "model":
            value = self.one(("any-1", "math-1", "default-1"))
        elif row.kind == "retentions":
            value = self.one(
                ("none", "error=0ms", "keypress=1m error=30d", "correct=365d", "error=1ms")
            )
        elif row.kind == "switch":
            value = self.one(("on", "on", "off"))
        else:
            low, high = (parse_value(row.kind, each) for each in (row.minimum, row.maximum))
            small = {"int": (2, 3, 5, 10), "float": (0.01, 0.2, 0.5, 0.99, 1e-15)}.get(
                row.kind, (*TIMES, 1_001, 7_777)
            )
            value = self.one(
                (low, low, high, self.one([each for each in small if low <= each <= high], low))
            )
            value = self.one(
                (value, self.one([each for each in small if low <= each <= high], low))
            )
            value = f"{value}ms" if row.kind == "duration" else repr(value)
            if row.kind == "float" and self.has_edges:  # as programs print numbers
                value = format(self.draw.uniform(low, high), self.one((".2f", ".15f", "e", ".15e")))
        return {"name": row.name, "value": value}

    def UpdateSettings(self):
        return "UpdateSettings", {"changes": [self.setting(self.plan.settings)]}

    def ConfirmSkips(self):
        return "ConfirmSkips", {}

    def TakeBackSkips(self):
        return "TakeBackSkips", {
            "since_ms": min(self.moment("wrong since") - self.log.machine.calendar.ahead_ms, MAX64)
            if self.may("names a time")
            else 0
        }
