"""Requests that change nothing."""

from tests.swarm.choices import LAST_MS, MAX64
from tests.swarm.users.access import ROLES
from tests.swarm.users.names import Names


class Reads(Names):
    def read(self, name, descriptor):
        """Fills any request by the names of its fields."""
        room = self.classroom_id()
        needed = {
            "task_id": self.task_id,
            "session_id": self.session_id,
            "classroom_id": lambda: room,
            "student_id": lambda: self.student_id(room),
            "app_name": self.app_name,
            "name": lambda: "a",
            "timeline_id": self.timeline_id,
            "school_id": self.school_id,
            "answer_key": lambda: "k",
            "set_id": lambda: (
                getattr(self.a_set(room), "set_id", "") if self.draw.random() < 0.8 else ""
            ),
            "code": lambda: self.codes.get(room, ""),
            "page_size": lambda: self.one((0, 1, 2)),
            "link_id": lambda: self.one(
                [at.link_id for at in self.log.ask(list_links={"classroom_id": room}).links]
            ),
        }
        optional = {
            "task_type": self.task_type,
            "claimed_by": self.session_id,
            "parent_task_id": self.task_id,
            "after_task_id": self.task_id,
            "idempotency_key": lambda: "k",
            "affinity": self.affinity,
            "teacher_id": self.teacher_id,
            "question_id": lambda: self.question_id(room),
            "principal_id": lambda: self.one(list(ROLES)),
            "holder": lambda: "u",
            "changed_since": lambda: {"seconds": min(self.moment("changed"), LAST_MS) // 1_000},
            "filter": lambda: self.options(
                "alerts",
                classroom_id=lambda: room,
                teacher_id=self.teacher_id,
                student_id=self.student_id,
            ),
            "after_index": lambda: self.draw.randint(0, self.log.machine.applied_index),
            "after_sequence": lambda: self.draw.randint(0, 9),
            "offset": lambda: self.one((1, 7, MAX64)),
        }
        fields = {}
        for field in descriptor.fields:
            if field.name in needed:
                is_filter = name.startswith(("List", "Watch")) and field.name in (
                    "student_id",
                    "task_id",
                    "app_name",
                )
                if not is_filter or name == "WatchOutput" or self.draw.random() < 0.3:
                    fields[field.name] = needed[field.name]()
            elif self.draw.random() < 0.75:
                continue
            elif field.name in optional:
                fields[field.name] = optional[field.name]()
            elif field.name in ("at_ms", "start_ms", "end_ms"):
                fields[field.name] = self.moment(field.name)
            elif field.type == field.TYPE_BOOL:
                fields[field.name] = True
            elif field.enum_type is not None and not field.is_repeated:
                fields[field.name] = self.one(field.enum_type.values).number
        if name in ("GetWork", "GetHold") and self.holds:
            fields |= self.hold()
        elif name == "GetMark" and self.submitted:
            sent = self.one(self.submitted[-5:])
            fields |= {
                at: getattr(sent, at)
                for at in ("classroom_id", "student_id", "app_name", "answer_key")
            }
        elif name == "GetFlowState":
            fields |= {"task_type": self.task_type(), "idempotency_key": self.one(("k", "l"))}
        elif name == "GetGradingWork":
            return self.with_claim(name, lambda _: {})
        return name, fields
