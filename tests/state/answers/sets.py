"""A secure state machine with an own class and a set, for tests of sets and of joining."""

from itertools import count

from gaia.access.v1.access_pb2 import ROLE_DOOR
from gaia.answer.v1 import answer_pb2

from tests.state.access.school import TEACHER, School, digest
from tests.state.snapshots import restored, whole_snapshot

SWITCHES = [("classroom.join_codes", "on"), ("classroom.own_classes", "on")]
DRAFT, OPEN = answer_pb2.SET_STATE_DRAFT, answer_pb2.SET_STATE_OPEN
CLOSED = answer_pb2.SET_STATE_CLOSED
NUMBER = {
    "kind": "QUESTION_KIND_NUMBER", "text": "How long?", "references": ["0.75"],
    "number": {"unit": "m"}, "hint": "three quarters",
}  # fmt: skip
CHOICE = {
    "kind": "QUESTION_KIND_CHOICE", "text": "Which?", "choices": ["1/2", "1/3"],
    "references": ["1/2"],
}  # fmt: skip
TEXT = {"text": "Why does ice float?", "references": ["less dense"]}
FREE = {"kind": "QUESTION_KIND_FREE", "text": "What was hard?"}
CODE = "BCDFGHJK"


class OwnClass(School):
    """Kim has made a class of Ana, Ben and Cem, and is the caller. `door` and `lee` are others."""

    def __init__(self, *settings, questions=(NUMBER, CHOICE, TEXT, FREE), **founding):
        super().__init__(*SWITCHES, *settings, **founding)
        self.secure()
        self._keys = count()
        self.add("door", ROLE_DOOR)
        self.add("lee", TEACHER)
        self.credential = self.add("kim", TEACHER)
        body = {"name": "5b", "add_names": ["Ana Berg", "Ben Cole", "Cem Dal"]}
        self.room = {"classroom_id": self.do(put_own_class=body).own_class_id}
        self.ids = {each.name[:3]: each.student_id for each in self.members()}
        self.set = self.do(put_set=self.new_set(questions)).question_set
        self.set_ids = {**self.room, "set_id": self.set.set_id}

    def members(self):
        return self.ask(get_join=self.room).get_join.members

    def new_set(self, questions, **fields):
        return {**self.room, "title": "Fractions", "state": OPEN, "questions": questions, **fields}

    def revised(self, place=0, state=None, **changes):
        """Returns the body that replaces the set, with one question changed."""
        found = self.ask(get_set=self.set_ids).get_set
        for name in changes:
            found.questions[place].ClearField(name)
        found.questions[place].MergeFrom(answer_pb2.Question(**changes))
        named = {"set_id": found.set.set_id, "version": found.set.version}
        return self.new_set(found.questions, state=state or found.set.state, **named)

    def student(self, name):
        return {**self.room, "student_id": self.ids[name]}

    def hand_in(self, text, place=0, name="Ana", **fields):
        """Returns the reason of a refusal, or else the attempts that are left."""
        body = {"app_name": "gaia", "answer_key": f"k{next(self._keys)}", "text": text}
        body |= {**self.student(name), "question_id": self.set.question_ids[place], **fields}
        with self.caller("door"):
            result = self.apply_fields(submit_answer=body)
        return result.refusal.reason or result.hand_in.attempts_left

    def work(self, name="Ana", key="", **fields):
        with self.caller("door"):
            result = self.query(get_work={**self.student(name), "hold_key": key, **fields})
        return result.refusal.reason or result.get_work

    def marks(self, name="Ana", place=0):
        answers = self.work(name).sets[0].questions[place].answers
        return [answer_pb2.Verdict.Name(each.mark.verdict)[8:].lower() for each in answers]

    def take(self, name="Ana", key="key", code=CODE, **fields):
        """Returns the reason of a refusal; nothing if the device has the name."""
        body = {**self.student(name), "key_sha256": digest(key), "code": code, **fields}
        with self.caller("door"):
            return self.apply_fields(take_name=body).refusal.reason

    def holds(self, name="Ana", key="key"):
        with self.caller("door"):
            return not self.query(get_hold={**self.student(name), "hold_key": key}).refusal.reason

    def join(self, key, name="Ana", earlier="", *, own=False):
        """As `take`, with a new code. `own` makes that one for the students' own devices."""
        body = {"code": f"C{next(self._keys)}", "stay": "STAY_WEEK" if own else None}
        code = self.do(open_join=self.room | body).join_code.code
        return self.take(name, key, code, earlier_key_sha256=digest(earlier) if earlier else b"")

    def leave(self, key, name="Ana"):
        with self.caller("door"):
            self.do(leave_name={**self.student(name), "key_sha256": digest(key)})

    def member(self, name="Ana"):
        return next(each for each in self.members() if each.student_id == self.ids[name])

    def membership(self):
        """Returns this class in Ana's export."""
        with self.caller("pat"):
            found = self.ask(export_student_data={"student_id": self.ids["Ana"]})
        return found.export_student_data.data.memberships[0]

    def confirm(self, member):
        names = [{"student_id": member.student_id, "hold_start_ms": member.hold.start_ms}]
        return self.do(confirm_names={**self.room, "names": names}).changed_count

    def lead(self, **fields):
        return self.do(lead_set=self.set_ids | fields).question_set

    def assign(self, **fields):
        """Returns the reason of a refusal, or else the set."""
        result = self.apply_fields(assign_set=self.set_ids | fields)
        return result.refusal.reason or result.question_set

    def stored_set(self):
        return self.ask(get_set=self.set_ids).get_set.set

    def wait(self, length_ms):
        self.advance(length_ms)
        self.do(advance_time={})

    def results(self, **fields):
        asked = {**self.room, "page_size": 1_000, **fields}
        return list(self.ask(list_results=asked).list_results.results)

    def texts(self):
        asked = {**self.room, "page_size": 1_000}
        return [each.text for each in self.ask(list_answers=asked).list_answers.answers]

    def place(self, name="Ana", key="", **fields):
        place = {**self.student(name), "question_id": self.set.question_ids[0], "online": True}
        return {"place": place | fields, "key_sha256": digest(key) if key else b""}

    def report(self, *places, reporter="web", door="door", **command):
        """Returns whether the reporter was unknown."""
        with self.caller(door):
            body = {"reporter_id": reporter, "places": places}
            return self.do(report_places=body, **command).reporter_was_unknown

    def totals(self):
        [lesson] = self.ask(list_lessons=self.room).list_lessons.lessons
        return lesson.totals.right, lesson.totals.wrong

    def snapshot(self):
        """Returns the state's bytes, once it has seen that a peer can start from them."""
        data = whole_snapshot(self.machine)
        again = restored(data)
        assert whole_snapshot(again) == data
        assert again.next_due_ms() == self.machine.next_due_ms()
        assert again._context.timers.live() == self.machine._context.timers.live()
        return data
