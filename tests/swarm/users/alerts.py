"""Teachers act on alerts."""

from tests.swarm.choices import D
from tests.swarm.users.names import Names


class Alerts(Names):
    def alert(self):
        query = {"page_size": 12, "filter": {"timeline_id": self.timeline_id()}}
        if self.draw.random() < 0.15:
            query["filter"] = {"kind": 2}
        elif self.draw.random() < 0.15:
            query["state"] = 4
        return self.one(self.log.ask(list_alerts=query).alerts, None)

    def with_alert(self, name, **fields):
        if (alert := self.alert()) is None:
            return self.PublishMetrics()
        if name == "RecordIntervention":
            fields["student_id"] = alert.student_id or "s1"
        if name != "AcknowledgeAlert" and self.may("until"):
            fields["answers_until_ms"] = self.moment("until")
        return name, {"alert_id": alert.alert_id, "teacher_id": self.teacher_id(), **fields}

    def AcknowledgeAlert(self):
        return self.with_alert("AcknowledgeAlert")

    def SnoozeAlert(self):
        return self.with_alert("SnoozeAlert", duration=self.length("snooze", D, 1))

    def ResolveAlert(self):
        return self.with_alert("ResolveAlert", note=self.text("note", 4_096))

    def RecordIntervention(self):
        kind = self.pick("kind", ("help", "help", "feedback", "referral", "technical_help"))
        fields = {"kind": kind, "note": self.text("note", 4_096)}
        if self.mostly("with alert"):
            return self.with_alert("RecordIntervention", **fields)
        fields |= self.options(
            "visit", app_name=self.app_name, answers_until_ms=lambda: self.moment("until")
        )
        names = {"student_id": self.student_id(), "teacher_id": self.teacher_id()}
        return "RecordIntervention", {**fields, **names, "timeline_id": self.timeline_id()}
