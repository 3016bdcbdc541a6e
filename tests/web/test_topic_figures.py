"""The figures that the feeds count or pass on, with data in which all of them differ."""

from types import SimpleNamespace

from gaia.answer.v1.answer_pb2 import WatchAnswersResponse
from gaia.classroom.v1.classroom_pb2 import Classroom
from gaia.join.v1.join_pb2 import GetJoinResponse
from gaia.lesson.v1.lesson_pb2 import Lesson
from gaia.metrics.v1.metrics_pb2 import DetectorInputs

from gaia_grpc.client.calls.answer_changes import Changes
from gaia_grpc.web.topics import lessons
from gaia_grpc.web.topics.classroom import INPUT_STEP_MS, MICRO, STEP_MS, count_answers
from gaia_grpc.web.topics.presence import Presence, count_presence
from gaia_grpc.web.topics.projector import ProjectorFeed, Screen
from gaia_grpc.web.topics.sets import Students


def projector():
    screen = Screen("5b", "ice", frozenset(), "http://localhost")
    return ProjectorFeed(None, screen, SimpleNamespace(now_ms=lambda: 0), "")


async def test_the_door_counts_members_and_held_names():
    members = [{"student_id": each, "hold": {}} for each in "ab"]
    members += [{"student_id": each} for each in "cde"]
    wall, roster = projector(), Classroom(student_ids=list("abcdef"))
    await wall._take_students(Students(roster, GetJoinResponse(members=members)))
    door = wall.read(0)[0]["door"]
    assert (door["students"], door["joined"]) == (5, 2)


def test_a_question_counts_students_and_neither_tries_nor_spellings():
    tries = {
        "a": ["9", "9.0", "9", "1"],
        "b": ["9"],
        "c": ["7", "9.0"],
        "d": ["7", "9"],
        "e": ["4"],
    }
    answers = [
        {
            "answer_id": f"{student_id}{number}",
            "student_id": student_id,
            "question_id": "q",
            "text": text,
            "mark": {"verdict": "VERDICT_CORRECT" if text == "1" else "VERDICT_WRONG"},
        }
        for student_id, texts in tries.items()
        for number, text in enumerate(texts)
    ]
    deleted = [{"question_id": "q", "outcome": "OUTCOME_CORRECT"}]
    message = WatchAnswersResponse(
        sets=[{"set_id": "ice", "state": "SET_STATE_OPEN", "question_ids": ["q"]}],
        questions=[{"question_id": "q", "kind": "QUESTION_KIND_NUMBER"}],
        answers=answers,
        results=[{"student_id": each, "questions": deleted} for each in "efghij"],
    )
    wall, update = projector(), Changes(True, message)
    update.apply("sets", wall._sets)
    wall._show_sets(update)
    [question] = wall.read(0)[0]["set"]["questions"]
    assert (question["answered"], question["deleted"]) == (10, 6)
    assert question["outcomes"] == {"correct": 7, "wrong": 3}
    assert question["wrong_numbers"] == [("9", 4), ("7", 2)]


def test_presence_counts_states_places_and_texts_apart():
    students = [Presence("online", "q1", ("q1", "q2"))] * 2 + [Presence("online", "q2")]
    students += [Presence("offline", "", ("q2",))] * 4 + [Presence("online", "q1")] * 5
    assert count_presence(students) == {
        "states": {"online": 8, "offline": 4},
        "at": {"q1": 7, "q2": 1},
        "writing": {"q1": 2, "q2": 6},
    }


def test_the_last_hour_has_the_sums_of_answers_and_the_counts_of_other_work():
    def inputs(student_id, channel, step, count, total):
        found = {"channel": channel, "steps": [step], "counts": [count], "sums": [total * MICRO]}
        return DetectorInputs(student_id=student_id, channels=[found])

    now_ms = 100 * STEP_MS + 30_000
    step = 100 * STEP_MS // INPUT_STEP_MS
    found = count_answers(
        [
            inputs("ana", "correct", step + 2, 1, 5),
            inputs("ana", "correct", step, 2, 4),
            inputs("ana", "error", step - 1, 3, 7),
            inputs("ben", "keypress", step, 6, 8),
        ],
        now_ms,
    )
    ana, ben = found["ana"], found["ben"]
    assert (ana["right"][-2:], ana["wrong"][-2:], ben["activity"][-2:]) == ([0, 9], [7, 0], [0, 6])
    assert (ana["last_ms"], ana["end_ms"]) == (100 * STEP_MS + 15_000, 101 * STEP_MS)


def test_a_term_has_each_figure_of_a_student_in_its_place():
    figures = {"minutes": 9, "right": 7, "wrong": 5, "hints": 3, "wait_ms": 4_000}
    students = [{"student_id": "ana", "stuck": True, **figures}]
    found = lessons._compact(Lesson(start_ms=100, end_ms=200, students=students))
    assert (found["start_ms"], found["end_ms"]) == (100, 200)
    assert found["students"] == [("ana", 9, 7, 5, 3, True, False, 4_000, [])]
