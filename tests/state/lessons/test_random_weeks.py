"""Random weeks with every way of working. Each view must equal a plain list of what happened."""

import os
import random
from collections import Counter
from dataclasses import dataclass
from functools import cache

import pytest
from gaia.alert.v1 import alert_pb2

from gaia_grpc.files.lesson_tables import student_table
from gaia_grpc.files.reported_together import Reports
from gaia_grpc.state.metrics.answer_steps import ANSWER_STEP_MS
from gaia_grpc.web.doors.statements import Sender, convert
from tests.state.answers.quiz import APP, CORRECT, GRADE, REGRADE, ROOM, WRONG, Quiz
from tests.state.answers.sets import NUMBER, OPEN
from tests.state.snapshot_checks import check_frozen, check_restored
from tests.web import statements

LONG = os.environ.get("GAIA_LONG")
SEEDS = range(30) if LONG else [16]
"""In week 16 one call corrects an old mark, and a recent one on which an alert rests."""
pytestmark = [pytest.mark.slow, pytest.mark.parametrize("seed", SEEDS)]
MINUTE, HOUR, DAY = 60_000, 3_600_000, 86_400_000
WAYS = {
    "ana": ["hand_in"],
    "ben": ["hand_in"],
    "gil": ["number"],
    "cem": ["hand_in"],
    "dua": ["metric", "late"],
    "eli": ["xapi"],
    "fay": ["hand_in", "metric", "late", "xapi"],
}
KINDS = {CORRECT: "correct", WRONG: "error"}


@dataclass(eq=False)
class Work:
    """One answer of a student. `sitting` numbers the lesson or the lone work."""

    sitting: int
    student: str
    time_ms: int
    kind: str = ""
    """Of a metric or statement; a hand-in has none."""
    question_id: str = ""
    by_teacher: int = 0
    by_grader: int = 0
    number: str = ""
    """Of an answer to a set, which is marked exactly."""

    @property
    def counts_as(self):
        return self.kind or KINDS.get(self.by_teacher or self.by_grader, "")


class Week(Quiz):
    def __init__(self, seed):
        super().__init__(("answer.max_attempts", "100"))
        self.draw = random.Random(seed)
        self.done, self.held_back, self.written = [], [], {}
        self.visits = Counter()
        self.sitting, self.lessons, self.question_id = 0, set(), ""
        self.seen_once = Counter()

    # --- what happens

    def play(self):
        first_ms = self.now_ms
        for day in range(5):
            self.advance(first_ms + day * DAY - self.now_ms)
            self.question_id = f"day-{day}"
            self.put(self.question_id)
            self.put_set(self.do(put_set={"classroom_id": ROOM}).question_set, "54")
            self.do(put_classroom={"classroom_id": ROOM, "student_ids": sorted(WAYS)})
            self.hold_lesson()
            if self.draw.random() < 0.6:
                assert self.do(end_lesson={"classroom_id": ROOM}).lesson_end.ended
                self.work_alone(after_ms=3 * MINUTE)
            self.work_alone(after_ms=5 * HOUR)
            if self.draw.random() < 0.5:
                self.forget(self.draw.choice(sorted(WAYS)))

    def put_set(self, known, right):
        """Gives the set of the day 40 numbers with one right answer."""
        ids = known.question_ids or [""] * 40
        questions = [NUMBER | {"question_id": each, "references": [right]} for each in ids]
        named = {"classroom_id": ROOM, "set_id": known.set_id, "version": known.version}
        self.set = self.do(put_set={**named, "state": OPEN, "questions": questions}).question_set
        self.right = right
        for work in self.written.values():
            if work.question_id in ids:
                work.by_grader = CORRECT if work.number == right else WRONG

    def hold_lesson(self):
        self.sitting += 1
        for student in ("ana", "ben", "cem"):
            self.answer_once(student)
            self.check()
        for _ in range(24):
            student = self.draw.choice(sorted(WAYS))
            self.answer_once(student)
            if self.draw.random() < 0.1:
                body = {"student_id": student, "teacher_id": "kim", "kind": "help"}
                self.do(record_intervention={**body, "app_name": APP})
                self.visits[self.sitting, student] += 1
            self.follow_up()
            self.advance(self.draw.randrange(1, 24_000))  # so the lesson is shorter than a silence

    def work_alone(self, after_ms):
        self.advance(after_ms)
        self.sitting += 1
        students = self.draw.sample(sorted(WAYS), 2)
        for _ in range(6):
            self.answer_once(self.draw.choice(students))
            self.follow_up()
            self.advance(self.draw.randrange(1, MINUTE))

    def answer_once(self, student):
        way, kind = self.draw.choice(WAYS[student]), self.draw.choice(["correct", "error"])
        work = Work(self.sitting, student, self.now_ms, kind)
        if way == "late":
            self.held_back.append(work)
            return
        if way == "hand_in":
            work.kind, work.question_id = "", self.question_id
            self.written[self.submit("so", student, question_id=self.question_id)] = work
        elif way == "number":
            taken = {each.question_id for each in self.written.values()}
            work.kind, work.number = "", self.draw.choice(["54", "56"])
            work.question_id = next(at for at in self.set.question_ids if at not in taken)
            work.by_grader = CORRECT if work.number == self.right else WRONG
            fields = {"question_id": work.question_id, "app_name": "gaia"}
            self.written[self.submit(work.number, student, **fields)] = work
        elif way == "metric":
            self.publish([(kind, 1, self.now_ms)], student=student)
        else:
            name, at = str(len(self.entries)), statements.timestamp(now_s=self.now_ms // 1_000)
            said = statements.answer(student, kind == "correct", id=name, timestamp=at)
            [batch] = convert([said], Sender(APP, ROOM), self.now_ms, Reports()).request.batches
            for metric in batch.metrics:
                metric.event_time_ms = self.now_ms  # a timestamp has whole seconds
            self.send(batch)
        self.arrive(work)

    def arrive(self, work):
        self.done.append(work)
        if len({each.student for each in self.done if each.sitting == work.sitting}) >= 3:
            self.lessons.add(work.sitting)

    def follow_up(self):
        """The grader, the teacher or a tablet that was offline does something."""
        draw, choice = self.draw, self.draw.randrange(10)
        ids = sorted(self.written)[-draw.choice([5, 5, 30]) :]
        some, verdict = draw.sample(ids, min(len(ids), 3)), draw.choice([CORRECT, WRONG, WRONG])
        if choice < 3:
            self.grade(verdict)
        elif choice < 8 and some:
            verdict = draw.choice([0, verdict, verdict])
            self.mark(verdict, *some)
            for work in map(self.written.get, some):
                before, work.by_teacher = work.counts_as, verdict
                age = min((self.now_ms - work.time_ms) // (10 * MINUTE), 1)
                self.seen_once["corrected", age] += before not in ("", work.counts_as)
        elif choice == 8 and some and self.written[some[0]].number:
            self.seen_once["marked anew"] += 1
            self.put_set(self.set, "56" if self.right == "54" else "54")
        elif choice == 8 and some:
            question_id = self.written[some[0]].question_id
            self.put(question_id, references=[f"reference {len(self.entries)}"])
            for work in self.written.values():
                if work.question_id == question_id:
                    self.seen_once["revised"] += bool(work.by_grader)
                    work.by_grader = 0
        elif self.held_back:
            work = self.held_back.pop(draw.randrange(len(self.held_back)))
            self.publish([(work.kind, 1, work.time_ms)], student=work.student)
            self.arrive(work)
        self.check()

    def grade(self, verdict):
        self.beat(self.grader)
        for task in self.claim(self.grader, 3, task_types=[GRADE, REGRADE]):
            ids = [each.answer_id for each in self.work(task).answers][-2:]
            self.report(task, verdict, *ids, sure=True)
            for answer_id in ids:
                self.written[answer_id].by_grader = verdict

    def forget(self, student):
        self.do(delete_student_data={"student_id": student})
        self.done = [each for each in self.done if each.student != student]
        self.held_back = [each for each in self.held_back if each.student != student]
        self.written = {key: at for key, at in self.written.items() if at.student != student}
        self.visits = Counter({key: at for key, at in self.visits.items() if key[1] != student})
        self.check()

    # --- the views

    def check(self):
        self.advance(0)
        rows = self.expected_rows()
        asked = {"classroom_id": ROOM, "with_lone_work": True}
        found = self.ask(list_lessons=asked).list_lessons.lessons
        assert rows_of(found) == rows
        assert [(each.totals.right, each.totals.wrong) for each in found] == [
            (sum(one.right for one in each.students), sum(one.wrong for one in each.students))
            for each in found
        ]
        lessons = self.ask(list_lessons={"classroom_id": ROOM}).list_lessons.lessons
        assert rows_of(lessons) == [each for each in rows if not each[0]]
        student = self.draw.choice(sorted(WAYS))
        assert rows_of(self.exported(student)) == [each for each in rows if each[1] == student]
        self.check_seats()
        self.check_last_hours()
        self.check_alerts()

    def expected_rows(self):
        rows = []
        for sitting, student in {
            *[(each.sitting, each.student) for each in self.done],
            *self.visits,
        }:
            own = [each for each in self.done if (each.sitting, each.student) == (sitting, student)]
            kinds = Counter(each.counts_as for each in own)
            minutes = len({each.time_ms // MINUTE for each in own})
            figures = minutes, kinds["correct"], kinds["error"], self.visits[sitting, student]
            rows.append((-sitting, student, sitting not in self.lessons, figures))
        return [(is_lone, student, *figures) for _, student, is_lone, figures in sorted(rows)]

    def exported(self, student):
        token, lessons = "", []
        while True:
            asked = {"student_id": student, "page_token": token}
            page = self.ask(export_student_data=asked).export_student_data
            lessons += page.data.lessons
            if not (token := page.next_page_token):
                return lessons

    def since(self, start_ms):
        recent = [each for each in self.done if each.time_ms > start_ms and each.counts_as]
        return Counter((each.student, each.counts_as) for each in recent)

    def check_seats(self):
        by_type, drawn = Counter(), Counter()
        for window in self.windows(with_answers=True):
            for each in window.metrics:
                by_type[window.student_id, each.metric_type] += each.count
            drawn[window.student_id, "correct"] += sum(window.answers.right)
            drawn[window.student_id, "error"] += sum(window.answers.wrong)
        start_ms = self.now_ms - 10 * ANSWER_STEP_MS
        hand_ins = [each for each in self.written.values() if each.time_ms > start_ms]
        assert +drawn == self.since(start_ms)
        assert +by_type == self.since(start_ms) + Counter(
            (at.student, "hand_in") for at in hand_ins
        )

    def check_last_hours(self):
        start_ms = self.now_ms - 7 * HOUR  # nobody works at that time
        inputs, history = Counter(), Counter()
        asked = {"classroom_id": ROOM, "start_ms": start_ms, "page_size": 1_000}
        for window in self.ask(list_detector_inputs=asked).list_detector_inputs.windows:
            for each in window.channels:
                inputs[window.student_id, each.channel] += sum(each.counts)
        assert +inputs == self.since(start_ms)
        for student in {each for each, _ in inputs}:
            app = "gaia" if WAYS[student] == ["number"] else APP
            asked = {"student_id": student, "app_name": app, "start_ms": start_ms}
            for past in self.ask(get_history=asked).get_history.windows:
                for each in past.aggregate.metrics:
                    history[student, each.metric_type] += each.count * (
                        each.metric_type != "hand_in"
                    )
        closed_ms = self.now_ms - self.now_ms % (5 * MINUTE)
        assert +history == self.since(start_ms) - self.since(closed_ms)

    def check_alerts(self):
        """Who only writes is on the teacher's list only with three wrong answers."""
        wrong = self.since(self.now_ms - 15 * MINUTE - 5_000)
        for alert in self.alerts():
            is_listed = not alert.resolved_at_ms and alert.severity >= alert_pb2.SEVERITY_MEDIUM
            if is_listed and WAYS[alert.student_id] in (["hand_in"], ["number"]):
                assert wrong[alert.student_id, "error"] >= 3, alert.pattern


def rows_of(lessons):
    """Reads the figures from the table of the CSV."""
    columns, cells = student_table(lessons, with_lone_work=True)
    rows = [dict(zip(columns, each, strict=True)) for each in cells]
    return [
        (
            each["lone_work"] == "yes",
            *[each[name] for name in ("student", "minutes", "right", "wrong")],
            len((each["visits"] or "").split()),
        )
        for each in rows
    ]


@cache
def played(seed):
    week = Week(seed)
    week.play()
    return week


def test_every_view_says_what_happened(seed):
    week = played(seed)
    assert len(week.lessons) == 5 < len({each.sitting for each in week.done})
    assert min(week.seen_once[each] for each in (("corrected", 0), ("corrected", 1), "revised"))
    assert LONG or week.seen_once["marked anew"]


@pytest.mark.uncounted
def test_snapshots_hold_all_of_it(seed):
    draw, entries = random.Random(seed), played(seed).entries
    check_restored(entries, draw.randrange(60, len(entries)))
    assert check_frozen(entries, len(entries) - 150, lambda: draw.randrange(20))
