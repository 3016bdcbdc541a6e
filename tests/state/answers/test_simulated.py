"""Random lessons with answers: the rules hold after each step, and after a restore."""

import os
import random
from collections import Counter
from functools import cache

import pytest
from gaia.answer.v1.answer_pb2 import MARKER_TEACHER

from tests.state.answers.quiz import (
    CORRECT,
    EMBEDDED,
    GRADE,
    MARKED,
    MODEL,
    REGRADE,
    ROOM,
    WAITING,
    WRONG,
    Quiz,
)
from tests.state.snapshot_checks import check_frozen, check_restored

LONG = os.environ.get("GAIA_LONG")
pytestmark = [pytest.mark.slow, pytest.mark.parametrize("seed", range(40 if LONG else 1))]
STUDENTS, QUESTIONS = ("ana", "ben", "cem"), ("q", "r")


class RandomLesson(Quiz):
    def __init__(self, seed):
        super().__init__(
            ("answer.retention", "10m"), ("task.claim_timeout", "50s"), ("task.retention", "1m")
        )
        self.draw = random.Random(seed)
        self.claims = []
        self.by_teacher = {}
        self.automatic = {}
        self.recorded = {}

    def step(self):
        students = {each.answer_id: each.student_id for each in self.answers()}
        draw, known = self.draw, list(students)
        some = draw.sample(known, min(len(known), draw.randint(1, 3)))
        question_id, student = draw.choice(QUESTIONS), draw.choice(STUDENTS)
        verdict, choice = draw.choice([CORRECT, WRONG, WRONG, WRONG]), draw.randrange(100)
        if choice < 25:
            key, text = f"k{draw.randrange(60)}", draw.choice("ab")
            self.apply_fields(
                submit_answer=self.hand_in(text, student, key, question_id=question_id)
            )
        elif choice < 45:
            self.claims += self.claim(self.grader, 3, task_types=[GRADE, REGRADE])
        elif choice < 68 and self.claims:
            task, marker = draw.choice(self.claims[-3:]), draw.choice([EMBEDDED, MODEL])
            fields = {"sure": draw.random() < 0.5, "marker": marker, "chance_micro": 0}
            self.apply_fields(report_marks=self.proposals(task, verdict, *known, **fields))
        elif choice < 71 and self.claims:
            self.apply_fields(fail_task=self.held(self.claims[-1], permanent=draw.random() < 0.5))
        elif choice < 73 and self.claims:
            self.apply_fields(requeue_task={"task_id": draw.choice(self.claims).task_id})
        elif choice < 81 and some:
            verdict = draw.choice([0, verdict, verdict])
            self.mark(verdict, *some, hint=draw.choice(["", "look"]))
            for each in some:  # they may expire in this entry, after the mark has counted
                final = verdict or self.automatic.get(each, 0)
                self.recorded[each] = (students[each], final)
            self.by_teacher |= dict.fromkeys(some, verdict)
        elif choice < 87:
            self.put(question_id, teacher_marks_all=draw.random() < 0.2)
        elif choice == 87:
            self.apply_fields(delete_question={"classroom_id": ROOM, "question_id": question_id})
        elif choice == 88:
            self.do(delete_student_data={"student_id": student})
            self.recorded = {key: at for key, at in self.recorded.items() if at[0] != student}
        elif choice == 89:
            self.do(put_classroom={"classroom_id": ROOM})
            self.do(delete_classroom={"classroom_id": ROOM})
            self.put(question_id)
        else:
            self.advance(draw.choice([5_000, 5_000, 20_000, 130_000]))

    def check(self):
        answers = self.answers()
        for each in answers:
            mark, given = each.mark, self.by_teacher.get(each.answer_id)
            assert (mark.marker == MARKER_TEACHER) == bool(given)
            if given:
                assert mark.verdict == given
            elif mark.state == MARKED:
                assert self.automatic.setdefault(each.answer_id, mark.verdict) == mark.verdict
            else:
                assert each.answer_id not in self.automatic
                assert not mark.verdict
            if mark.state == WAITING:
                assert self.now_ms < each.submit_ms + 120_000
            self.recorded[each.answer_id] = (each.student_id, mark.verdict)
        lessons = self.ask(list_lessons={"classroom_id": ROOM}).list_lessons.lessons
        verdicts = Counter(verdict for _, verdict in self.recorded.values())
        assert sum(each.totals.right for each in lessons) == verdicts[CORRECT]
        assert sum(each.totals.wrong for each in lessons) == verdicts[WRONG]
        counts = self.ask(count_records={}).count_records.answers
        assert sum(each.count for each in counts) == len(answers)
        assert self.pending(REGRADE) <= len(QUESTIONS) + len(self.claims)


@cache
def played(seed):
    lesson = RandomLesson(seed)
    for _ in range(400):
        lesson.step()
        lesson.check()
    return lesson


def test_the_rules_hold_after_each_step(seed):
    lesson = played(seed)
    assert len(lesson.by_teacher) > 5
    assert len(lesson.automatic) > 2


@pytest.mark.uncounted
def test_a_restored_peer_goes_on_like_the_others(seed):
    entries = played(seed).entries
    for begin_at in range(60, len(entries), 90):
        check_restored(entries, begin_at)


def test_a_snapshot_is_not_changed_by_later_commands(seed):
    draw = random.Random(seed)
    assert check_frozen(played(seed).entries, 20, lambda: draw.randrange(8)) > 3
