"""The part of the workload that came with 0.5.0: remembered devices, places and leading a set."""

from tests.compat.workload_sets import HOLD_KEY, OPEN_SET, OTHER_KEY, hand_in

STUDENTS = ("away", "back", "other-device", "guest")
NEXT_KEY = "TheKeyOfTheNextLesson"
DENSITY = "9.2e-1"
NUMBER = {"kind": "QUESTION_KIND_NUMBER", "text": "How dense is ice?", "references": ["0.92"]}


class Devices:
    """Two lessons in a classroom of its own. Each name in `STUDENTS` says how the second goes."""

    def __init__(self, peer, number):
        self._peer, self._room = peer, {"classroom_id": f"workshop-{number}"}
        self._students = [{"student_id": f"{name}-{number}"} for name in STUDENTS]

    def _ask(self, method, **request):
        return self._peer.ask(method, self._room | request)

    def _take_name(self, student, joining=None, **keys):
        code = self._ask("JoinService/OpenJoin", **joining or {})["code"]["code"]
        self._ask("JoinService/TakeName", code=code, **student, **keys)

    def run(self):
        away, back, other_device, guest = self._students
        ids = [each["student_id"] for each in self._students]
        self._ask("ClassroomService/PutClassroom", teacher_ids=["teacher-5"], student_ids=ids)
        self._ask("ClassroomService/ChangeClassroom", members_url="https://lms.example/members/7")
        closed = self._ask("AnswerService/PutSet", **OPEN_SET | {"questions": [NUMBER]})["set"]
        led = self._ask("AnswerService/PutSet", **OPEN_SET)["set"]
        for student in (away, back, other_device):
            self._take_name(student, hold_key=HOLD_KEY)
            answer = hand_in(student["student_id"], closed, 0, DENSITY)
            self._ask("AnswerService/SubmitAnswer", hold_key=HOLD_KEY, **answer)
        self._close(closed)
        self._ask("LessonService/EndLesson")

        self._take_name(back, hold_key=NEXT_KEY, earlier_key=HOLD_KEY)
        self._take_name(other_device, hold_key=OTHER_KEY)
        first, second, *_ = led["question_ids"]
        lead = {"paused": True, "paced_question_id": second, "reveal_question_id": first}
        self._ask("AnswerService/LeadSet", set_id=led["set_id"], **lead)
        # A place that stayed online would change after 45 s, during a test.
        for online in (True, False):
            place = {"question_id": second, "writing_question_ids": [second], "online": online}
            places = [{"place": place | guest | self._room}]
            self._peer.ask("AnswerService/ReportPlaces", {"reporter_id": "web", "places": places})

    def _close(self, stored):
        questions = [NUMBER | {"question_id": stored["question_ids"][0]}]
        same = {name: stored[name] for name in ("set_id", "version", "title")}
        self._ask("AnswerService/PutSet", state="SET_STATE_CLOSED", questions=questions, **same)

    def reads(self):
        """Yields the calls that read what a run has left."""
        _, back, other_device, _ = (each | self._room for each in self._students)
        yield "JoinService/GetJoin", self._room
        yield "ClassroomService/GetClassroom", self._room
        yield "AnswerService/ListSets", self._room
        yield "AnswerService/WatchAnswers", {"with_places": True, **self._room}
        for student, key in ((back, NEXT_KEY), (other_device, OTHER_KEY)):
            work = {"hold_key": key, **student}
            yield "AnswerService/GetWork", {"with_closed": True, **work}
            yield "AnswerService/GetWork", {"set_id": self._closed_set_id(), **work}

    def _closed_set_id(self):
        sets = self._ask("AnswerService/ListSets")["sets"]
        [closed] = [each for each in sets if each["state"] == "SET_STATE_CLOSED"]
        return closed["set_id"]

    def return_with_remembered_device(self):
        """Lets the student who was away join; returns the texts that her device shows."""
        away = self._students[0]
        self._take_name(away, {"stay": "STAY_WEEK"}, hold_key=NEXT_KEY, earlier_key=HOLD_KEY)
        request = {"hold_key": NEXT_KEY, "set_id": self._closed_set_id(), **away}
        [work] = self._ask("AnswerService/GetWork", **request)["sets"]
        return [each["text"] for question in work["questions"] for each in question["answers"]]

    def answer_around_resume(self):
        """Hands in during the pause and after it; returns each refusal's reason, or "OK"."""
        [paused] = [each for each in self._ask("AnswerService/ListSets")["sets"] if each["paused"]]
        answer = hand_in(self._students[1]["student_id"], paused, 1, "0.92")
        request = answer | {"hold_key": NEXT_KEY}
        during = self._peer.attempt("AnswerService/SubmitAnswer", request)
        self._ask("AnswerService/LeadSet", set_id=paused["set_id"], paused=False)
        after = self._peer.attempt("AnswerService/SubmitAnswer", request)
        return [each.get("reason", "OK") for each in (during, after)]
