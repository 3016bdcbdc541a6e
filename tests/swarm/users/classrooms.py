"""Rosters, seats, lessons, schools, and the erasure of a student."""

from tests.swarm.users.names import Names


class Classrooms(Names):
    def roster(self):
        students = ["s1", "s2", "s3", "s4"] if self.mostly("whole roster") else []
        return {
            "classroom_id": self.classroom_id(),
            "name": self.text("class name"),
            "teacher_ids": self.distinct(self.teacher_id, 3, 0),
            "student_ids": list(dict.fromkeys(students + self.some(self.student_id, 4, 0))),
        }

    def PutClassroom(self):
        return "PutClassroom", self.roster() | self.options("put", same_people=lambda: True)

    def ChangeClassroom(self):
        def groups(member):
            return lambda: [
                {"member_id": member(), "group_ids": self.distinct(lambda: self.one("gh"), 2, 0)}
            ]

        return "ChangeClassroom", {
            "classroom_id": self.classroom_id(),
            **self.options(
                "change",
                add_teacher_ids=lambda: [self.teacher_id()],
                add_student_ids=lambda: [self.student_id()],
                remove_teacher_ids=lambda: [self.teacher_id()],
                remove_student_ids=lambda: [self.student_id()],
                student_groups=groups(self.student_id),
                limit_teachers=groups(self.teacher_id),
                unlimit_teacher_ids=lambda: [self.teacher_id()],
                members_url=lambda: "https://lms.invalid/m",
                same_people=lambda: True,
            ),
        }

    def DeleteClassroom(self):
        return "DeleteClassroom", {"classroom_id": self.classroom_id()}

    def ImportClassrooms(self):
        rosters = {each["classroom_id"]: each for each in self.some(self.roster)}
        rooms = [
            {"classroom_id": at, "delete": True} if self.may("drops") else it
            for at, it in rosters.items()
        ]
        for room in rooms:
            if not room.get("delete") and self.may("enrollments"):
                digests = [self.draw.randbytes(8) for _ in room.get("student_ids", ())]
                flag = self.one(("with_people", "with_terms", "has_ended"))
                room["enrollments"] = {"students": digests, flag: True}
        flags = self.options(
            "import", same_people=lambda: True, prefixed_ids=lambda: self.draw.random() < 0.3
        )
        flags |= self.options("import", exports=lambda: [self.export()])
        return "ImportClassrooms", {"classrooms": rooms, **flags}

    def export(self):
        students = self.distinct(self.student_id, 3, 0)
        return {
            "source": self.one(("", "music", "sport", "art")),
            "classroom_ids": [self.classroom_id()],
            "files": [{"name": "users", "columns": ["key"]}],
            "rows": [{"person_id": each, "cells": [0, 1]} for each in students],
        }

    def PutSeats(self):
        room = self.classroom_id()
        students = self.distinct(lambda: self.student_id(room), 4, 0)
        places = self.draw.sample((0, 1, 2, 3, 500, 999), len(students))
        return "PutSeats", {
            "classroom_id": room,
            "seats": [
                {"place": at, "student_id": it} for at, it in zip(places, students, strict=True)
            ],
        }

    def DeleteStudentData(self):
        flags = self.options("forget", same_people=lambda: True)
        return "DeleteStudentData", {"student_id": self.student_id(), **flags}

    def EndLesson(self):
        return "EndLesson", {"classroom_id": self.classroom_id()}

    def PutSchool(self):
        return "PutSchool", {"school_id": self.school_id()}

    def CloseSchool(self):
        return "CloseSchool", {"school_id": self.school_id(), "to_cell_id": self.one(("", "other"))}
