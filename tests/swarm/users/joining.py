"""Students join by a code or a link, and teachers make classes of their own."""

from tests.swarm.users.names import Names


class Joining(Names):
    def __init__(self, plan, log):
        super().__init__(plan, log)
        self.holds, self.codes, self.own_classes = [], {}, []

    def hold(self):
        known = self.one(self.holds[-5:], None)
        if known is None:
            return {"classroom_id": self.classroom_id(), "student_id": "s1", "hold_key": "k" * 16}
        return {name: getattr(known, name) for name in ("classroom_id", "student_id", "hold_key")}

    def OpenJoin(self):
        return "OpenJoin", {"classroom_id": self.classroom_id(), "stay": self.one((0, 1, 2))}

    def after_OpenJoin(self, request, response):
        self.codes[request.classroom_id] = response.code.code

    def CloseJoin(self):
        return "CloseJoin", {"classroom_id": self.classroom_id()}

    def TakeName(self):
        if not self.codes:
            return self.OpenJoin()
        room, code = self.one(list(self.codes.items()))
        fields = {"classroom_id": room, "student_id": self.student_id(room), "code": code}
        key = self.one("ab") if self.may("same device") else self.fresh("k")
        fields |= {"hold_key": key.ljust(16, "."), "has_unsent_text": self.may("unsent")}
        if self.holds and self.may("comes back"):
            earlier = self.hold()
            fields |= {"earlier_key": earlier.pop("hold_key"), **earlier}
            fields["code"] = self.one(("", self.codes.get(earlier["classroom_id"], "")))
        elif self.may("by link"):
            link = self.one(self.log.ask(list_links={"classroom_id": room}).links, None)
            if link is not None:
                fields |= {"code": "", "student_id": link.student_id, "hold_key": link.link_id}
        return "TakeName", fields

    def after_TakeName(self, request, response):
        self.holds.append(request)

    def LeaveName(self):
        return "LeaveName", self.hold()

    def FreeNames(self):
        room = self.classroom_id()
        whom = (
            {"everybody": True}
            if self.may("everybody")
            else {"student_ids": [self.student_id(room)]}
        )
        return "FreeNames", {"classroom_id": room, **whom}

    def ConfirmNames(self):
        members = self.log.ask(get_join={"classroom_id": (room := self.classroom_id())}).members
        names = [
            {"student_id": each.student_id, "hold_start_ms": each.hold.start_ms} for each in members
        ]
        return "ConfirmNames", {
            "classroom_id": room,
            "names": self.some(lambda: self.one(names), 3) if names else [],
        }

    def IssueLinks(self):
        room = self.classroom_id()
        again = self.options("links", replace_student_ids=lambda: [self.student_id(room)])
        return "IssueLinks", {"classroom_id": room, "address": "https://school.invalid", **again}

    def ReportPlaces(self):
        def place():
            names = self.hold()
            key = names.pop("hold_key") * bool(self.holds)
            return {
                "hold_key": key,
                "place": {
                    **names,
                    "question_id": self.one(("", self.question_id(names["classroom_id"]))),
                    "online": self.draw.random() < 0.8,
                    **self.options(
                        "place",
                        since_ms=lambda: self.moment("since"),
                        writing_question_ids=lambda: [self.question_id(names["classroom_id"])],
                    ),
                },
            }

        return "ReportPlaces", {
            "reporter_id": self.pick("reporter", ("r1", "r2")),
            "places": self.some(place, 3, 0),
        }

    def PutOwnClass(self):
        def names():
            return self.some(lambda: self.pick("name", ("Ana", "Ben", "ana", "Cem"), ("😀" * 60,)))

        if not self.own_classes or self.draw.random() < 0.1:
            return "PutOwnClass", {
                "name": "5b",
                "teacher_id": self.teacher_id(),
                "add_names": names(),
            }
        room = self.classroom_id()
        return "PutOwnClass", {
            "classroom_id": room,
            "teacher_id": self.teacher_id(),
            **self.options(
                "own",
                name=lambda: "5c",
                add_names=names,
                remove_student_ids=lambda: [self.student_id(room)],
                names=lambda: [
                    {"student_id": self.student_id(room), "name": self.one(("", "Dan"))}
                ],
            ),
        }

    def after_PutOwnClass(self, request, response):
        if response.classroom_id not in self.own_classes:
            self.own_classes.append(response.classroom_id)

    def DeleteOwnClass(self):
        return "DeleteOwnClass", {"classroom_id": self.classroom_id()}
