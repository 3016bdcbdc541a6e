"""The part of the workload that came with 0.3.0: rosters, lessons, answers, limits and budgets."""

from typing import TYPE_CHECKING, Any

import grpc

if TYPE_CHECKING:
    from tests.compat.workload import Workload

SETTINGS = {
    "lesson.silence": "4h",
    "answer.retention": "30d",
    "answer.max_attempts": "2",
    "alert.wrong_answers_window": "1d",
}
USAGE = {"input_tokens": 700, "output_tokens": 40, "cost_micros": 1_500}
STUDENTS = 5


class Term:
    """One run, in a classroom of its own."""

    def __init__(self, workload: Workload, number: int) -> None:
        self._work, self._ask, self._number = workload, workload.ask, number
        self._room = {"classroom_id": f"class-{number}"}
        self._students = [f"child-{number}{place}" for place in range(STUDENTS)]

    def run(self) -> None:
        self._work.set(SETTINGS)
        self.import_rosters()
        self.hold_lesson()
        self.mark(self.hand_in())
        self.limit_workers()
        self.cause_refusals()
        self._ask("ClassroomService/DeleteStudentData", student_id=self._students[-1])

    def import_rosters(self) -> None:
        """Makes the classroom with its seats, and two that end in different ways."""
        number, ask = self._number, self._ask
        members = {"teacher_ids": ["teacher-1"], "student_ids": self._students}
        club, choir = {"classroom_id": f"club-{number}"}, {"classroom_id": f"choir-{number}"}
        own = {**self._room, "name": f"Class {number}", **members}
        ask("ClassroomService/ImportClassrooms", classrooms=[own, club, choir])
        ask("ClassroomService/ImportClassrooms", classrooms=[{**club, "delete": True}])
        ask("ClassroomService/DeleteClassroom", **choir)
        seats = [{"place": 2 * at, "student_id": each} for at, each in enumerate(self._students)]
        ask("ClassroomService/PutSeats", seats=seats, turned=True, **self._room)

    def hold_lesson(self) -> None:
        """Lets one student get stuck and be visited. Batches are named by events, as from xAPI."""
        for place, student_id in enumerate(self._students):
            types = ["correct", "hint"] if place else ["error"] * 6
            batch = {
                "event_id": f"statement-{student_id}",
                "student_id": student_id,
                "app_name": "math",
                "metrics": [{"metric_type": name, "value": 1} for name in types],
                **self._room,
            }
            self._ask("MetricsService/PublishMetrics", batches=[batch, batch])

        def alerts() -> list[dict[str, Any]]:
            return self._ask("AlertService/ListAlerts", filter=self._room)["alerts"]

        self._work.wait(lambda: bool(alerts()), "a student is stuck")
        visit = {name: alerts()[0][name] for name in ("alert_id", "student_id", "app_name")}
        self._ask("AlertService/RecordIntervention", kind="help", teacher_id="teacher-1", **visit)
        self._ask("LessonService/EndLesson", **self._room)

    # --- written answers -------------------------------------------------------------------------

    def answer(self, place: int, question_id: str, key: str = "first") -> dict[str, Any]:
        return {
            "student_id": self._students[place],
            "app_name": "math",
            "answer_key": f"{question_id}-{key}",
            "question_id": question_id,
            "text": f"it is ½, says number {place}",
            "deadline": "86400s",
            **self._room,
        }

    def hand_in(self) -> list[str]:
        """Returns the ids of the answers to the question that stays."""
        for question_id in ("gone", "half"):
            self._ask(
                "AnswerService/PutQuestion",
                question_id=question_id,
                app_name="math",
                text="Why is 2/4 the same as 1/2?",
                references=["Both are half of the whole."],
                rubric=["names the half"],
                hint="Draw both.",
                **self._room,
            )
        submit = "AnswerService/SubmitAnswer"
        self._ask(submit, **self.answer(0, "gone"))
        self._ask("AnswerService/DeleteQuestion", question_id="gone", **self._room)
        found = [self._ask(submit, **self.answer(at, "half")) for at in range(STUDENTS)]
        self._ask(submit, **self.answer(0, "half"))  # a repetition
        self._ask(submit, **self.answer(0, "half", "second"))
        return [each["answer_id"] for each in found]

    def mark(self, answer_ids: list[str]) -> None:
        """Leaves answers that a grader marked, that the teacher marked, open and waiting ones."""
        grader = self._work.register("grader")
        for sure, marker in ((True, "EMBEDDED"), (False, "MODEL"), (False, "EMBEDDED")):
            claim = self._work.claim(grader, "gaia.grade")
            [answer] = self._ask("AnswerService/GetGradingWork", **claim)["answers"]
            proposal = {"verdict": "VERDICT_CORRECT", "sure": sure, "points": [True]}
            proposal |= {"marker": f"MARKER_{marker}", "grader": "test-1"}
            marks = [{"answer_id": answer["answer_id"], "proposal": proposal}]
            self._ask("AnswerService/ReportMarks", marks=marks, usage=USAGE, **claim)
        teacher = {"teacher_id": "teacher-1", **self._room}
        wrong = {"verdict": "VERDICT_WRONG", "hint": "Count the parts."}
        self._ask("AnswerService/MarkAnswers", answer_ids=answer_ids[1:3], **wrong, **teacher)
        self._ask("AnswerService/MarkAnswers", answer_ids=answer_ids[2:3], undo=True, **teacher)

    # --- limits and budgets ----------------------------------------------------------------------

    def limit_workers(self) -> None:
        """Spends of a limit and a budget. One attempt still runs, and the limit was paused."""
        work, ask = self._work, self._ask
        limit, account = f"model-{self._number}", f"account-{self._number}"
        rates = {"requests_per_minute": 600, "input_tokens_per_minute": 1_000_000}
        rates |= {"output_tokens_per_minute": 100_000, "max_running": 5}
        for name in ("old", limit):
            ask("TaskService/PutLimit", limit={"name": name, **rates})
        for name in ("old", account):
            budget = {"account": name, "cap_micros": 5_000_000, "period": f"{30 * 86_400}s"}
            ask("TaskService/PutBudget", budget=budget)
        ask("TaskService/DeleteLimit", name="old")
        ask("TaskService/DeleteBudget", account="old")
        worker = work.register("limited", limit=limit, estimate={**USAGE, "cost_micros": 2_000})
        kind = f"paid-{self._number}"
        for line in "aaabb":
            work.enqueue(kind, fair_key=line, account=account)
        done, failed, paused, _ = (work.claim(worker, kind) for _ in range(4))
        ask("TaskService/CompleteTask", usage=USAGE, **done)
        ask("TaskService/FailTask", error="no answer", usage=USAGE, **failed)
        ask("TaskService/CorrectBudget", account=account, spent_micros=2_500)
        # A pause that went on would raise an alert a minute later, during a test.
        pause = {"duration": "0.050s", "reason": "429 of the provider"}
        ask("TaskService/ReleaseTask", pause=pause, **paused)
        work.wait(lambda: "PAUSED" not in str(ask("TaskService/ListLimits")), "the pause ends")

    def cause_refusals(self) -> None:
        """Causes refusals, whose messages are part of the state hash."""
        unknown = {"classroom_id": "unknown"}
        stale = {**self._room, "expected_update_time": "2001-01-01T00:00:00Z"}
        wrong = {"answer_ids": ["w-000000000999"], "verdict": "VERDICT_WRONG", "teacher_id": "x"}
        for method, request in (
            ("ClassroomService/DeleteClassroom", unknown),
            ("ClassroomService/ImportClassrooms", {"classrooms": [stale]}),
            ("AnswerService/SubmitAnswer", self.answer(0, "half", "third")),
            ("AnswerService/SubmitAnswer", self.answer(1, "unknown")),
            ("AnswerService/DeleteQuestion", {"question_id": "unknown", **self._room}),
            ("AnswerService/MarkAnswers", {**wrong, **self._room}),
            ("TaskService/DeleteLimit", {"name": "unknown"}),
            ("TaskService/DeleteLimit", {"name": f"model-{self._number}"}),
            ("TaskService/DeleteBudget", {"account": "unknown"}),
        ):
            try:
                self._ask(method, **request)
            except grpc.RpcError:
                continue
            raise ValueError(f"{method} was not refused: {request}")
