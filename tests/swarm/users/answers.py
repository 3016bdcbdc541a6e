"""Teachers ask questions, students answer, and teachers and graders mark."""

from tests.swarm.choices import D, S
from tests.swarm.users.names import Names

NUMBERS = (
    "1", "2", "0", "-0", "1/2", "0.5", "0,5", "1 1/2", "½", "1/0", "0/0", "1e3", "1e308", "1e-400",
    "2*10^3", "10^999", "1,000", "1.000,5", "50%", "5 cm", "٣", "²",
    "1" * 40, "\N{MINUS SIGN}3", ".", "1e",
)  # fmt: skip


class Answers(Names):
    def __init__(self, plan, log):
        super().__init__(plan, log)
        self.submitted = []

    def answer_text(self):
        if self.may("numbers", (0, 0.5, 0.5, 1)):
            return self.pick("number", NUMBERS[:7], NUMBERS)
        return self.pick("answer", ("1", "2", "1", "2", "ice floats"), ("😀" * 2_000, "\x01"))

    def content(self):
        return {
            "text": self.pick("question", ("Why?", "How?"), ("😀" * 2_000,)),
            "references": [self.answer_text()],
            **self.options(
                "question",
                rubric=lambda: ["p"] * self.draw.randint(1, 8),
                hint=lambda: "think",
                teacher_marks_all=lambda: True,
                spelling_counts=lambda: True,
            ),
        }

    def question(self):
        kind, content = self.pick("question kind", (1, 1, 2, 3, 4)), self.content()
        if kind == 2:
            content |= {"choices": ["1", "2"], "references": [self.one("12")]}
        if kind == 3:
            rule = self.options(
                "rule", tolerance=self.answer_text, unit=lambda: "cm", form=lambda: self.one((1, 2))
            )
            content |= {"number": rule, "references": [self.pick("number", NUMBERS[:7], NUMBERS)]}
        return {"kind": kind, **content}

    def question_id(self, classroom_id, set_id=""):
        query = {"classroom_id": classroom_id, "set_id": set_id, "page_size": 10}
        return self.one(
            [each.question_id for each in self.log.ask(list_questions=query).questions], "q1"
        )

    def a_set(self, classroom_id):
        return self.one(
            self.log.ask(list_sets={"classroom_id": classroom_id, "page_size": 9}).sets, None
        )

    def PutQuestion(self):
        room = self.classroom_id()
        question_id = (
            self.question_id(room) if self.rarely("of a set") else self.pick("q", ("q1", "q2"))
        )
        app = self.options("asked", app_name=self.app_name)
        return "PutQuestion", {
            "classroom_id": room,
            "question_id": question_id,
            **app,
            **self.content(),
        }

    def DeleteQuestion(self):
        room = self.classroom_id()
        return "DeleteQuestion", {"classroom_id": room, "question_id": self.question_id(room)}

    def PutSet(self):
        room = self.classroom_id()
        fields = {
            "classroom_id": room,
            "title": "T",
            "state": self.one((1, 2, 2, 2, 3)),
            "decimal_comma": self.may("comma"),
        }
        if (known := self.a_set(room)) is None or self.draw.random() < 0.12:
            return "PutSet", {
                **fields,
                "questions": self.some(self.question, self.pick("set size", (1, 2, 3), (50,))),
            }
        questions = list(
            self.log.ask(get_set={"classroom_id": room, "set_id": known.set_id}).questions
        )
        if questions and self.may("corrects"):
            changed = self.one(questions)
            changed.references[:] = [self.one(changed.choices) or self.answer_text()]
            changed.teacher_marks_all = self.may("question.teacher_marks_all")
            changed.rubric[:] = self.content().get("rubric", ())
        if questions and self.may("removes"):
            questions.remove(self.one(questions))
        if not questions or (self.may("adds") and len(questions) < 4):
            questions.insert(self.draw.randint(0, len(questions)), self.question())
        if questions and self.rarely("replaces"):
            questions[0] = {**self.question(), "question_id": self.one(known.question_ids)}
        return "PutSet", {
            **fields,
            "set_id": known.set_id,
            "version": known.version,
            "questions": questions,
        }

    def with_set(self, name, make):
        if (known := self.a_set(room := self.classroom_id())) is None:
            return self.PutSet()
        return name, {"classroom_id": room, "set_id": known.set_id, **make(known)}

    def DeleteSet(self):
        return self.with_set("DeleteSet", lambda _: {})

    def RemoveAnswers(self):
        return self.with_set(
            "RemoveAnswers", lambda known: {"student_id": self.student_id(known.classroom_id)}
        )

    def LeadSet(self):
        def make(known):
            def question():
                return self.one([*known.question_ids, ""])

            return self.options(
                "lead",
                paused=lambda: self.draw.random() < 0.3,
                paced_question_id=question,
                reveal_question_id=question,
                unreveal_question_id=question,
            )

        return self.with_set("LeadSet", make)

    def AssignSet(self):
        return self.with_set(
            "AssignSet",
            lambda known: self.options(
                "assign",
                due_ms=lambda: self.one((0, self.moment("due"), self.moment("due"))),
                shows_right_answers=lambda: self.draw.random() < 0.5,
                reopen_student_id=lambda: self.student_id(known.classroom_id),
                close_student_id=lambda: self.student_id(known.classroom_id),
            ),
        )

    def ImportResults(self):
        def make(known):
            def tally():
                tries = self.pick("tries", (1, 2, 5), (255,))
                return {
                    "question_id": self.one(known.question_ids, "q"),
                    "tries": tries,
                    "outcome": self.one((1, 2, 3, 4)),
                }

            students = self.distinct(lambda: self.student_id(known.classroom_id))
            return {
                "results": [
                    {"student_id": each, "questions": self.some(tally, 3, 0)} for each in students
                ],
                **self.options(
                    "results",
                    source=lambda: {
                        "open_ms": self.moment("open"),
                        "results_expire_ms": self.moment("ends"),
                    },
                ),
            }

        return self.with_set("ImportResults", make)

    def SubmitAnswer(self):
        room = self.classroom_id()
        names = {"classroom_id": room, "student_id": self.student_id(room)}
        if self.holds and self.mostly("with hold"):
            names = self.hold()
        query = {"classroom_id": names["classroom_id"], "page_size": 10}
        if (question := self.one(self.log.ask(list_questions=query).questions, None)) is None:
            if (known := self.a_set(query["classroom_id"])) is None or not known.question_ids:
                return self.PutSet() if self.draw.random() < 0.6 else self.PutQuestion()
            question = self.one(
                self.log.ask(
                    get_set={"classroom_id": known.classroom_id, "set_id": known.set_id}
                ).questions
            )
        return "SubmitAnswer", {
            **names,
            "app_name": question.app_name or self.app_name(),
            "question_id": question.question_id,
            "answer_key": self.one("kl") if self.rarely("same key") else self.fresh("k"),
            "text": self.one(question.choices) or self.answer_text(),
            **self.options("hand-in", deadline=lambda: self.length("grading", D, S)),
        }

    def after_SubmitAnswer(self, request, response):
        self.submitted.append(request)

    def MarkAnswers(self):
        room = self.classroom_id()
        if not (
            answers := self.log.ask(list_answers={"classroom_id": room, "page_size": 20}).answers
        ):
            return self.SubmitAnswer()
        mark = (
            {"undo": True}
            if self.may("undoes")
            else {"verdict": self.one((1, 2)), "hint": self.one(("", "h"))}
        )
        ids = self.some(lambda: self.one(answers).answer_id)
        return "MarkAnswers", {
            "classroom_id": room,
            "answer_ids": ids,
            "teacher_id": self.teacher_id(),
            **mark,
        }

    def ReportMarks(self):
        if not self.sessions:
            return self.RegisterSession()
        if not any(each.task_type.startswith("gaia.") for each in self.claims.values()):
            types = ["gaia.grade", "gaia.regrade"]
            return "ClaimTasks", {
                "session_id": self.session_id(),
                "task_types": types,
                "max_tasks": 2,
            }

        def make(task):
            held = {
                "task_id": task.task_id,
                "claim_token": task.claim_token,
                "session_id": task.claimed_by,
            }
            return {
                **self.options("marks", usage=self.usage),
                "marks": [
                    {
                        "answer_id": each.answer_id,
                        "proposal": {
                            "verdict": self.one((1, 2)),
                            "sure": self.mostly("sure"),
                            "marker": self.one((2, 3)),
                            **self.options(
                                "proposal",
                                hint=lambda: "h",
                                chance_micro=lambda: self.one((0, 10**6)),
                                points=lambda: [True] * self.draw.randint(1, 8),
                                grader=lambda: "g",
                            ),
                        },
                    }
                    for each in self.log.ask(get_grading_work=held).answers
                    if self.mostly("all marks")
                ],
            }

        return self.with_claim("ReportMarks", make)

    def after_ReportMarks(self, request, response):
        self.forget(request.task_id)
