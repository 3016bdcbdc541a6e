"""The part of the workload that came with 0.4.0: sets, codes, holds, own classes and groups."""

from collections.abc import Iterator
from typing import Any

from tests.compat.calls import Peer

ON = {"classroom.join_codes": "on", "classroom.own_classes": "on"}
QUESTIONS: list[dict[str, Any]] = [
    {
        "kind": "QUESTION_KIND_CHOICE",
        "text": 'What does ice do in "salt water"; and why, then?',
        "choices": ["It sinks", "It floats", "=nothing"],
        "references": ["It floats"],
    },
    {
        "kind": "QUESTION_KIND_NUMBER",
        "text": "What is its density?",
        "references": ["0.92"],
        "number": {"tolerance": "0.01", "unit": "g/cm³", "form": "NUMBER_FORM_DECIMAL"},
        "hint": "Divide the mass by the volume.",
    },
    {"kind": "QUESTION_KIND_FREE", "text": "What surprised you?\nSay it in a sentence."},
    {
        "kind": "QUESTION_KIND_TEXT",
        "text": "Why does it float?",
        "references": ["It is less dense.", "Water is denser."],
        "rubric": ["names the density", "compares"],
        "spelling_counts": True,
        "teacher_marks_all": True,
    },
]
"""Each kind of question, and each field of one."""
OPEN_SET = {"title": "Ice", "state": "SET_STATE_OPEN", "questions": QUESTIONS}
HOLD_KEY = "TheKeyOfOneDevice"
OTHER_KEY = "TheKeyOfAnotherDevice"


class Sets:
    """One run, in a classroom of the school and in a teacher's own ones."""

    def __init__(self, peer: Peer, number: int) -> None:
        self._peer, self._number = peer, number
        self._room = {"classroom_id": f"lab-{number}"}
        self._students = [f"learner-{number}{place}" for place in range(5)]

    def _ask(self, method: str, **request: Any) -> dict[str, Any]:
        return self._peer.ask(method, self._room | request)

    def _refuse(self, reason: str, method: str, **request: Any) -> None:
        self._peer.expect_refusal(reason, method, self._room | request)

    def run(self) -> None:
        self.fill_classroom()
        self.switch_on()
        self.join()
        self.answer_sets()
        self.make_own_classes()

    def fill_classroom(self) -> None:
        teachers = ["teacher-4", "teacher-5"]
        self._ask("ClassroomService/PutClassroom", teacher_ids=teachers, student_ids=self._students)
        change = "ClassroomService/ChangeClassroom"
        self._ask(
            change, student_groups=in_group(*self._students[:2]), limit_teachers=in_group(*teachers)
        )
        self._ask(change, unlimit_teacher_ids=teachers[:1])

    def switch_on(self) -> None:
        """Codes stay on in a later run, or the holds in the snapshot would end."""
        self._peer.set({"classroom.own_classes": "off"})
        self._refuse("OWN_CLASSES_OFF", "JoinService/PutOwnClass", add_names=["Ana"])
        self._peer.set(ON)

    def join(self) -> None:
        """Leaves a hold for a week, one for the lesson, and a code."""
        week, lesson, freed, left, _ = (
            {"student_id": each, "hold_key": HOLD_KEY} for each in self._students
        )
        take = "JoinService/TakeName"
        code = self._ask("JoinService/OpenJoin", stay="STAY_WEEK")["code"]["code"]
        self._ask(take, code=code, **freed)
        self._ask("JoinService/FreeNames", everybody=True)
        self._ask(take, code=code, **week)
        self._ask("JoinService/CloseJoin")
        self._refuse("NO_SUCH_CODE", take, code=code, **lesson)
        code = self._ask("JoinService/OpenJoin")["code"]["code"]
        for each in (week, lesson, freed, left):
            self._ask(take, code=code, **each)
        self._refuse("NAME_HELD", take, code=code, **week | {"hold_key": OTHER_KEY})
        self._refuse("NOT_FOUND", take, code=code, **week | {"student_id": "unknown"})
        self._ask("JoinService/FreeNames", student_ids=[freed["student_id"]])
        self._ask("JoinService/LeaveName", **left)

    def answer_sets(self) -> None:
        """Leaves an open set with marks of each kind, a closed set and a draft."""
        put, submit = "AnswerService/PutSet", "AnswerService/SubmitAnswer"
        ice, gone = (self._ask(put, **OPEN_SET)["set"] for _ in range(2))
        closed = self._ask(put, **OPEN_SET | {"state": "SET_STATE_CLOSED"})["set"]
        self._ask(put, title="Eis", questions=QUESTIONS[:1], decimal_comma=True)
        first, second, third, idle, _ = self._students
        for student_id, texts in (
            (first, ["It floats", "0,92 g/cm³", "Its colour", "It is light."]),
            (second, ["It sinks", "0.9"]),
            (third, ["It sinks"]),
        ):
            for place, text in enumerate(texts):
                self._ask(submit, **hand_in(student_id, ice, place, text))
        self._ask(submit, **hand_in(first, gone, 0, "It sinks"))
        for reason, *answer in (
            ("SET_CLOSED", closed, 0, "It sinks"),
            ("NOT_A_CHOICE", ice, 0, "It melts"),
            ("NOT_A_NUMBER", ice, 1, "low"),
            ("UNCLEAR_NUMBER", ice, 1, "16,000"),
            ("OTHER_UNIT", ice, 1, "0.92 kg"),
            ("OTHER_FORM", ice, 1, "23/25"),
        ):
            self._refuse(reason, submit, **hand_in(idle, *answer))
        self._go_on(ice, third)
        self._ask("AnswerService/RemoveAnswers", set_id=ice["set_id"], student_id=third)
        self._ask("AnswerService/DeleteSet", set_id=gone["set_id"])
        self._refuse("NOT_FOUND", "AnswerService/DeleteSet", set_id=gone["set_id"])
        self._refuse("SET_EMPTY", put, **OPEN_SET | {"questions": []})
        self._refuse("QUESTION_HAS_ANSWERS", put, **changed(ice, text="How dense?"))
        self._ask(put, **changed(ice, references=["0.91"]))  # corrects a mark
        self._refuse("SET_CHANGED", put, **changed(ice))

    def _go_on(self, ice: dict[str, Any], student_id: str) -> None:
        """A student with an answer joins, is confirmed, and joins again, while the set is led."""
        student, first = {"student_id": student_id}, ice["question_ids"][0]
        take = {"code": self._ask("JoinService/GetJoin")["code"]["code"], **student}
        hold = self._ask("JoinService/TakeName", hold_key=OTHER_KEY, **take)["hold"]
        self._ask("JoinService/ConfirmNames", names=[student | {"hold_start_ms": hold["start_ms"]}])
        self._ask("JoinService/TakeName", hold_key=HOLD_KEY, earlier_key=OTHER_KEY, **take)
        place = {"question_id": first, "online": True, **student, **self._room}
        places = [{"place": place, "hold_key": HOLD_KEY}]
        self._peer.ask("AnswerService/ReportPlaces", {"reporter_id": "web", "places": places})
        lead, submit = "AnswerService/LeadSet", "AnswerService/SubmitAnswer"
        answer = hand_in(student_id, ice, 1, "1")
        self._ask(lead, set_id=ice["set_id"], paused=True, paced_question_id=first)
        self._refuse("SET_PAUSED", submit, **answer)
        self._refuse("NAME_FREED", submit, hold_key=OTHER_KEY, **answer)
        self._ask(lead, set_id=ice["set_id"], paused=False, reveal_question_id=first)

    def make_own_classes(self) -> None:
        put, delete = "JoinService/PutOwnClass", "JoinService/DeleteOwnClass"
        new = {"name": "Chess", "teacher_id": "teacher-4", "add_names": ["Ana", "Ben", "Zoë"]}
        kept, gone = (self._peer.ask(put, new)["classroom_id"] for _ in range(2))
        renamed, left, _ = self._ask("JoinService/GetJoin", classroom_id=kept)["members"]
        self._ask(
            put,
            classroom_id=kept,
            add_names=["Cem"],
            names=[{"student_id": renamed["student_id"], "name": "Dana"}],
            remove_student_ids=[left["student_id"]],
        )
        self._ask(delete, classroom_id=gone)
        self._ask(put, names=[{"student_id": self._students[-1], "name": "Eli Roth"}])
        self._refuse("NOT_OWN_CLASS", put, add_names=["Fay"])
        self._refuse("NOT_OWN_CLASS", delete)

    def reads(self) -> Iterator[tuple[str, dict[str, Any]]]:
        """Yields the calls that read what a run has left."""
        room = self._room
        yield "AnswerService/ListSets", room
        yield "AnswerService/ListAnswers", room
        yield "LessonService/ListLessons", {"with_lone_work": True, **room}
        for each in self._ask("AnswerService/ListSets")["sets"]:
            yield "AnswerService/GetSet", {"set_id": each["set_id"], **room}
        yield "JoinService/GetJoin", room
        yield "JoinService/GetJoin", {"classroom_id": own_classes(self._peer)[self._number - 1]}
        join = self._ask("JoinService/GetJoin")
        if join["code"]:
            yield "JoinService/LookUpCode", {"code": join["code"]["code"]}
        for member in join["members"][:3]:
            student = {"student_id": member["student_id"], **room}
            yield "AnswerService/GetWork", student
            if member["hold"]:
                yield "JoinService/GetHold", {"hold_key": HOLD_KEY, **student}
                yield "AnswerService/GetWork", {"hold_key": HOLD_KEY, **student}


def own_classes(peer: Peer) -> list[str]:
    """Returns the ids that the cluster has drawn, one for each run."""
    found = peer.ask("ClassroomService/ListClassrooms", {"teacher_id": "teacher-4"})["classrooms"]
    return [each["classroom_id"] for each in found if each["classroom_id"].startswith("own:")]


def in_group(*member_ids: str) -> list[dict[str, Any]]:
    return [{"member_id": each, "group_ids": ["red"]} for each in member_ids]


def hand_in(student_id: str, of_set: dict[str, Any], place: int, text: str) -> dict[str, Any]:
    """Returns the request that answers the question at a place."""
    question_id = of_set["question_ids"][place]
    return {
        "classroom_id": of_set["classroom_id"],
        "student_id": student_id,
        "app_name": "gaia",
        "question_id": question_id,
        "answer_key": question_id,
        "text": text,
        "deadline": "86400s",
    }


def changed(stored: dict[str, Any], **fields: Any) -> dict[str, Any]:
    """Returns the request that changes fields of the number in a set of `QUESTIONS`."""
    pairs = zip(QUESTIONS, stored["question_ids"], strict=True)
    questions = [each | {"question_id": question_id} for each, question_id in pairs]
    questions[1] |= fields
    same = {name: stored[name] for name in ("classroom_id", "set_id", "version")}
    return OPEN_SET | same | {"questions": questions}
