"""The embedded grader. All answers here are invented, and their marks are model-labelled."""

import random

import pytest

from gaia_grpc.grading.embedded import MIN_MARKS, EmbeddedGrader
from gaia_grpc.grading.marks import Marked, Question
from gaia_grpc.grading.text import Text

REFERENCE = "The water evaporates into the air because the sun heats it."
PUDDLE = Question("Why does a puddle get smaller on a sunny day?", [REFERENCE])
MARKS = [
    Marked("The water evaporates in the sun", True),
    Marked("It sinks into the ground", False),
    Marked("the sun heats the water and it evaporates into the air", True),
    Marked("Birds drink it", False),
    Marked("it soaks into the ground", False),
    Marked("The sun heats it so the water evaporates", True),
]
RIGHT = "Water evaporates into air because the sun heats it"


def outcome(question, marks, answer):
    mark = EmbeddedGrader(question, marks).grade(answer)
    if mark.chance is None:
        return "open"
    return ("correct" if mark.correct else "wrong") + ("" if mark.sure else "?")


def test_it_is_sure_only_after_five_marks():
    assert outcome(PUDDLE, (), RIGHT) == "correct?"
    assert outcome(PUDDLE, MARKS[: MIN_MARKS - 1], RIGHT) == "correct?"
    assert outcome(PUDDLE, MARKS[:MIN_MARKS], RIGHT) == "correct"
    assert outcome(PUDDLE, MARKS, "It goes into the ground") == "wrong"


def test_it_learns_what_this_teacher_accepts():
    kind = [Marked(f"it turns into {word} and rises", True) for word in ("steam", "gas", "mist")]
    strict = [Marked(text, False) for text, _ in kind]
    answer = "It turns into vapour and rises"
    assert not EmbeddedGrader(PUDDLE).grade(answer).correct
    assert EmbeddedGrader(PUDDLE, MARKS + kind).grade(answer).correct
    assert outcome(PUDDLE, MARKS + strict, answer) == "wrong"


def test_an_equal_text_has_the_teachers_last_verdict_at_once():
    assert outcome(PUDDLE, (), f" {REFERENCE[:-1]}\n") == "correct"
    assert outcome(PUDDLE, [Marked(RIGHT, True), Marked(RIGHT, False)], RIGHT) == "wrong"
    accent = Question("Ella ... en casa.", ["está"])
    assert outcome(accent, [Marked("esta", False)], "esta") == "wrong"
    assert outcome(accent, [Marked("esta", False)], "esta\u0301") == "correct"


def test_marks_one_by_one_give_the_same_as_all_at_once():
    grader = EmbeddedGrader(PUDDLE)
    for mark in MARKS:
        grader.grade(RIGHT)
        grader.learn(mark)
    assert grader.grade(RIGHT) == EmbeddedGrader(PUDDLE, MARKS).grade(RIGHT)


def test_the_words_of_a_reference_in_random_order_fail():
    grader, words, draws = EmbeddedGrader(PUDDLE, MARKS), REFERENCE.split(), random.Random(1)
    for _ in range(100):
        shuffled = " ".join(draws.sample(words, len(words)))
        assert not grader.grade(shuffled).correct, shuffled
    assert grader.grade("Because the sun heats it, the water evaporates into the air.").correct


def test_something_new_is_left_to_the_teacher():
    assert outcome(PUDDLE, MARKS, "Verdunstung") == "open"


@pytest.mark.parametrize(
    ("right", "negated"),
    [
        (RIGHT, f"It is not true that {RIGHT}"),
        (RIGHT, RIGHT.replace("evaporates", "doesn’t evaporate")),
        (RIGHT, RIGHT.replace("evaporates", "doesnt evaporate")),
        ("Das Wasser verdunstet in der Wärme", "Kein Wasser verdunstet in der Wärme"),
        (
            "El agua se evapora con el calor del sol",
            "El agua jamás se evapora con el calor del sol",
        ),
    ],
)
def test_a_negation_of_a_right_answer_never_counts_as_correct(right, negated):
    question = Question(PUDDLE.text, [right])
    marks = [Marked(f"{right} {word}", True) for word in ("hm", "ok", "aha")] + MARKS[1::2][:2]
    assert outcome(question, marks, f"{right}!") == "correct"
    assert outcome(question, marks, negated) != "correct"


@pytest.mark.parametrize(
    ("reference", "answer"),
    [
        ("Ice is less dense than water", "Ice is more dense than water"),
        ("Eis hat eine geringere Dichte als Wasser", "Eis hat eine höhere Dichte als Wasser"),
        ("Austria", "Australia"),
        ("Austria", "Germany, Austria or Hungary"),
        ("seventeen", "seventy"),
        ("冰的密度比水小", "冰的密度比水大"),
    ],
)
def test_one_other_word_is_left_to_the_teacher(reference, answer):
    question = Question("What do you think?", [reference])
    marks = [Marked(f"{words} {reference}", True) for words in ("it is", "because", "I think")]
    marks += [Marked("Germany", False), Marked("it is cold", False)]
    assert outcome(question, marks, f"{reference.upper()}!") == "correct"
    assert outcome(question, marks, answer) != "correct"


AREA = Question("A room is 3 m by 4.5 m. What is its area?", ["The area is 13.5 square metres."])
AREA_MARKS = [
    Marked("The area is 13.5 square meters", True),
    Marked("the area of the room is 13.5 square metres", True),
    Marked("Its area is 13.5 square metres", True),
    Marked("7.5", False),
    Marked("15 metres", False),
]


@pytest.mark.parametrize(
    ("answer", "expected"),
    [
        ("the area is 13,50 square metres", "correct"),
        ("13.5", "correct?"),
        ("The area is 13.6 square metres", "wrong?"),
        ("The area is -13.5 square metres", "wrong?"),
        ("The area is 135 square metres", "wrong?"),
        ("The area is 13.5 or 15 square metres", "wrong?"),
    ],
)
def test_the_number_decides_and_not_the_words_around_it(answer, expected):
    mark = EmbeddedGrader(AREA, AREA_MARKS).grade(answer)
    assert ("correct" if mark.correct else "wrong") + ("" if mark.sure else "?") == expected
    assert mark.sure or mark.chance is None


@pytest.mark.parametrize(
    ("text", "numbers"),
    [
        (".5 0,50 0.500", "0.5"),
        ("10.0 and 100", "10 100"),
        ("1,500 1.500 1500", "1,500 1.500 1500"),
        ("2/4 ½ 2½", "2/4 1/2 2"),
        ("10² is 100.", "10 ^ 2 100"),
        ("5-3 = 2, 3\N{MINUS SIGN}5 = \N{MINUS SIGN}2", "5 3 2 -2"),
        ("x < 3", "< 3"),
        ("five, FÜNF, cinco, 12cm, H2O", "5 12"),
    ],
)
def test_numbers_are_equal_only_where_no_reader_could_doubt_it(text, numbers):
    assert Text(text).numbers == tuple(numbers.split())


def test_case_and_accents_do_not_count():
    assert Text("La EVAPORACIÓN, Straße").grams == Text("la evaporacion strasse").grams


def test_any_text_gets_a_verdict():
    draws = random.Random(1)
    pieces = ["", " ", "?", "0", "0.", ".0", "-", "the", "not", "水", "٣", "\u0301", "²", "<", "🙂"]
    for _ in range(200):
        question, reference, answer, *marked = (
            "".join(draws.choices(pieces, k=draws.randrange(4))) for _ in range(6)
        )
        marks = [Marked(text, draws.random() < 0.5) for text in marked * 3]
        grader = EmbeddedGrader(Question(question, [reference]), marks)
        mark = grader.grade(answer)
        assert not mark.sure if mark.chance is None else 0 <= mark.chance <= 1
