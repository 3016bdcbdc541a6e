"""The school's part of the workload that came with 0.6.0: homework, personal links and results."""

import time

from tests.compat.workload_sets import HOLD_KEY, OPEN_SET, OTHER_KEY, QUESTIONS, hand_in

STUDENTS = ("diligent", "forgetful", "signed-out", "moved")
DUE_AFTER_MS = 30 * 86_400_000
HOMEWORK = OPEN_SET | {"title": "At home", "questions": QUESTIONS[:2]}
FIRST_ANSWER = "It floats"


def imported(student_id, of_set):
    """Returns the request that stores a result whose answers are deleted."""
    question = {"question_id": of_set["question_ids"][0], "tries": 2, "outcome": "OUTCOME_CORRECT"}
    return {
        "classroom_id": of_set["classroom_id"],
        "set_id": of_set["set_id"],
        "results": [{"student_id": student_id, "questions": [question]}],
        "source": {
            "open_ms": of_set["open_ms"],
            "answers_expired": True,
            "keeps_results": True,
            "results_expire_ms": of_set["open_ms"] + 2 * DUE_AFTER_MS,
        },
    }


class Homework:
    """One run, in a classroom of its own."""

    def __init__(self, peer, number):
        self._peer, self._room = peer, {"classroom_id": f"home-{number}"}
        self._students = [f"{name}-{number}" for name in STUDENTS]

    def _ask(self, method, **request):
        return self._peer.ask(method, self._room | request)

    def _links(self):
        links = self._ask("JoinService/ListLinks")["links"]
        return {each["student_id"]: {"link_id": each["link_id"]} for each in links}

    def _key_of(self, student_id):
        return self._peer.ask("JoinService/LookUpLink", self._links()[student_id])["hold_key"]

    def run(self, wait):
        """Leaves open homework, a closed set with results, and a link for each student."""
        diligent, forgetful, signed_out, moved = self._students
        roster = {"teacher_ids": ["teacher-5"], "student_ids": self._students}
        self._ask("ClassroomService/PutClassroom", **roster)
        self._ask("JoinService/IssueLinks")
        self._ask("JoinService/IssueLinks", replace_student_ids=[forgetful])
        self._ask("JoinService/FreeNames", student_ids=[signed_out])

        assign = "AnswerService/AssignSet"
        past, due = (self._ask("AnswerService/PutSet", **HOMEWORK)["set"] for _ in range(2))
        self._ask(assign, set_id=due["set_id"], due_ms=due["open_ms"] + DUE_AFTER_MS)
        too_early = {"set_id": due["set_id"], "due_ms": 1, **self._room}
        self._peer.expect_refusal("BAD_DUE_TIME", assign, too_early)
        for each in (past, due):
            answer = hand_in(diligent, each, 0, FIRST_ANSWER)
            self._ask("AnswerService/SubmitAnswer", hold_key=self._key_of(diligent), **answer)
        self._ask("AnswerService/ImportResults", **imported(moved, past))
        self._close_at_due_time(past["set_id"], wait)
        for student_id in (forgetful, signed_out):
            self._ask(assign, set_id=past["set_id"], reopen_student_id=student_id)
        self._ask(assign, set_id=past["set_id"], close_student_id=signed_out)

        code = self._ask("JoinService/OpenJoin", stay="STAY_WEEK")["code"]["code"]
        device = {"hold_key": HOLD_KEY, "earlier_key": OTHER_KEY, "has_unsent_text": True}
        self._ask("JoinService/TakeName", code=code, student_id=signed_out, **device)

    def _close_at_due_time(self, set_id, wait):
        def is_closed():
            found = self._ask("AnswerService/GetSet", set_id=set_id)
            return found["set"]["state"] == "SET_STATE_CLOSED"

        soon = {"due_ms": time.time_ns() // 1_000_000 + 2_000, "shows_right_answers": True}
        self._ask("AnswerService/AssignSet", set_id=set_id, **soon)
        wait(is_closed, "homework closes at its due time")

    def reads(self):
        """Yields the calls that read what a run has left."""
        room = self._room
        yield "AnswerService/ListSets", room
        yield "AnswerService/ListResults", room
        yield "AnswerService/ListResults", {"only_deleted": True, **room}
        yield "JoinService/GetJoin", room
        yield "JoinService/ListLinks", room
        past = self._ask("AnswerService/ListSets")["sets"][0]
        for student_id, link in self._links().items():
            yield "JoinService/LookUpLink", link
            work = {"student_id": student_id, "hold_key": self._key_of(student_id), **room}
            yield "AnswerService/GetWork", {"with_closed": True, **work}
            if student_id == self._students[0]:
                yield "AnswerService/GetWork", {"set_id": past["set_id"], **work}
