"""What the embedded grader drops never decides. Texts are invented, and marks model-labelled."""

import random
import re
import sys
import unicodedata

import pytest

from gaia_grpc.grading.embedded import EmbeddedGrader
from gaia_grpc.grading.lessons import Tally, proposal_figures
from gaia_grpc.grading.marks import Marked, Question

ICE = "Ice is less dense than water."
# The question, its reference, and wrong answers.
LESSONS = [
    ("Why does ice float?", ICE, ["because it is cold", "it has air in it"]),
    ("Solve x + 3 = 8.", "x = 5", ["11", "x = 11", "x = 3"]),
    ("Solve x + 8 = 3.", "x = -5", ["5", "x = 5", "x = 11"]),
    ("Write as a term: three less than x.", "x - 3", ["x + 3", "3 + x"]),
    ("Write 25% as a decimal.", "0.25", ["2.5", "25", "0.025"]),
    ("A 2 km walk: how long is it in m?", "2000 m", ["200 m", "20 m", "20000 m"]),
    ("What is 40 times 400?", "16000", ["1600", "160000", "it is 1600"]),
    ("What flows, in A or mA?", "The current in the lamp is 3 A", ["none", "it is 6 A"]),
    ("Name the first three primes.", "2, 3, 5", ["1, 2, 3", "1,3,5"]),
    ("¿Dónde está Ana?", "Ella está en la montaña", ["en casa", "no sé"]),
    ("Почему лёд плавает?", "Лёд легче воды, он плавает", ["он холодный", "там воздух"]),
    ("'day' को हिंदी में क्या कहते हैं?", "इसे दिन कहते हैं", ["रात", "सुबह"]),
]
SIGNS = [
    each
    for each in map(chr, range(sys.maxunicode // 8))
    if unicodedata.category(each) in ("Sm", "Sc", "No") and not 0xFF00 < ord(each) < 0xFF5F
]
OPERATORS = [*"+-*/=<>%^:", "\u2013", "\u00d7", "\u00b7", "\u00f7"]
NEGATIONS = ["not", "never", "isn\u2018t", "isn\u00b4t", "isn\u2032t", "hardly", "не", "नहीं", "pas"]
UNITS = ["km", "mm", "s", "mA", "V", "in", "kg"]


def taught(question, reference, wrong, **options):
    right = [f"{words} {reference}" for words in ("it is", "because", "so", "so it is")]
    marks = [Marked(text, True) for text in right] + [Marked(text, False) for text in wrong]
    return EmbeddedGrader(Question(question, [reference], **options), marks)


def changes(text, draws):
    """Yields the text with another sign, operator, unit, negation, mark on a letter, or order."""
    words = text.removesuffix(".").split()
    at = draws.randrange(len(words) + 1)
    for added in (SIGNS, OPERATORS, NEGATIONS):
        yield " ".join([*words[:at], draws.choice(added), *words[at:]])
    yield re.sub(r"(?=\d)", draws.choice("-\u2013\u2212√~"), text, count=1)
    yield re.sub(r"(?<=\d)\b(?!\.)", draws.choice("%°²!'‰"), text, count=1)
    yield re.sub(r"[-=]", draws.choice(["", "+", "/", "\u00d7", "≈"]), text, count=1)
    yield re.sub(r"(?<=\d)( \w+)?$", f" {draws.choice(UNITS)}", text)
    letters = unicodedata.normalize("NFD", text)
    at = draws.choice([at for at, each in enumerate(letters) if each.isalnum()]) + 1
    yield letters[:at] + draws.choice("\u0301\u0308\u093e\u0941\u05b8\u0e48") + letters[at:]
    yield "".join(each for each in letters if unicodedata.category(each)[0] != "M")
    yield " ".join([words[-1], *words[1:-1], words[0]]) if words[1:] else text


@pytest.mark.parametrize(("question", "reference", "wrong"), LESSONS)
def test_a_changed_right_answer_is_never_called_right(question, reference, wrong):
    grader, draws = taught(question, reference, wrong), random.Random(reference)
    unchanged = {unicodedata.normalize(form, reference) for form in ("NFC", "NFD")}
    for _ in range(25):
        for changed in set(changes(reference, draws)) - unchanged:
            mark = grader.grade(draws.choice(["", "it is ", "because "]) + changed)
            assert not mark.correct or mark.chance is None, changed


@pytest.mark.parametrize(("question", "reference", "wrong"), LESSONS)
def test_case_spaces_and_a_final_stop_count_only_if_spelling_does(question, reference, wrong):
    draws = random.Random(reference)
    lenient = EmbeddedGrader(Question(question, [reference]))
    strict = taught(question, reference, wrong, spelling_counts=True)
    assert strict.grade(f" {reference}\n").sure
    for _ in range(25):
        letters = [draws.choice([each.lower(), each.upper()]) for each in reference.rstrip(".")]
        text = re.sub(" ", lambda _: draws.choice(["", " ", "  ", "\u00a0"]), "".join(letters))
        text = text if "2, 3" not in reference else draws.choice(["2,3,5", "2 , 3 , 5"])
        text += draws.choice(["", ".", " .", "। "])
        mark = lenient.grade(text)
        assert (mark.correct, mark.sure) == (True, True), text
        assert " ".join(text.split()) == reference or strict.grade(text).chance is None, text


@pytest.mark.parametrize(
    ("one", "other", "equal"),
    [
        ("0.75", "0,75", True),
        ("0.75", ".750", True),
        ("16000", "16 000", True),
        ("CO2", "co2", True),
        ("x = -5", "x=\u2013 5", True),
        ("it isn't", "It isn\u2018t.", True),
        ("5", "\u0665", True),
        ("16000", "16,000", False),
        ("1.5", "1.500", False),
        ("12", "1 2", False),
        ("21/2", "2 1/2", False),
        ("2.3", "2, 3", False),
        ("(2,1)", "(2,10)", False),
        ("[0,5]", "[0, 5]", True),
        ("0.3", "0.3...", False),
        ("210", "2¹⁰", False),
        ("5", "5!", False),
        ("5 mW", "5 MW", False),
        ("Masse", "Maße", False),
    ],
)
def test_texts_are_equal_only_where_no_reader_could_doubt_it(one, other, equal):
    assert EmbeddedGrader(Question("What is it?", [one])).grade(other).sure == equal


LAMP = "The current flows because the switch is closed and the circuit is complete"
CAR = "The car travels 60 km per hour on the road to town"
GARDEN = "The area of the garden is 12 square metres in total"


@pytest.mark.parametrize(
    ("reference", "answer"),
    [
        (LAMP, LAMP.replace("flows", "couldnt flow")),
        (LAMP, "the current hasnt flowed since the switch is closed and the circuit is complete"),
        (CAR, "The car travels 60 km on the road to town"),
        (CAR, "it travels 60 km per minute on the road to the town today"),
        (GARDEN, "the total area of the garden is 12 square kilometres overall"),
    ],
)
def test_a_negation_without_its_apostrophe_and_a_unit_of_several_words_are_read(reference, answer):
    grader = taught("What did you find?", reference, ["no idea", "magic"])
    assert grader.grade(answer).chance is None
    assert grader.grade(f"that is because {reference}").sure


def test_a_small_word_that_lacks_its_accent_is_no_filler():
    grader = taught("Traduce: he spoke with his dad", "Él habló con su papá", ["hola", "no sé"])
    grader.learn(Marked("habló con su papá", True))
    assert grader.grade("El habló con su papá").chance is None


def test_a_teacher_who_tells_cases_apart_is_followed():
    grader = EmbeddedGrader(Question("Carbon monoxide?", ["CO"]), [Marked("Co", False)])
    assert [grader.grade(each).chance for each in ("CO", "Co", "co")] == [1, 0, None]


@pytest.mark.parametrize(
    ("lesson", "answers"),
    [
        (1, ["x = 10/2", "x = +5", "x = 2 + 3", "x = V", "x = 05"]),
        (2, ["x is minus 5", "x = \u2796 5", "x = (-5)", "x = negative five"]),
        (4, ["1/4", "¼", "25/100", "2.5e-1", "0·25"]),
        (5, ["2,000 m", "2.000 m", "2 thousand m", "200000 cm"]),
        (6, ["16,000", "16.000", "16'000", "16k", "1.6e4", "it is sixteen thousand", "1600 tens"]),
    ],
)
def test_a_result_that_it_cannot_read_is_never_called_wrong(lesson, answers):
    grader = taught(*LESSONS[lesson])
    for answer in answers:
        mark = grader.grade(answer)
        assert mark.correct or mark.chance is None, answer


def test_the_rules_leave_clear_answers_to_the_grader():
    grader = taught(*LESSONS[6])
    marks = [grader.grade(each) for each in ("that is 16000", "that is 1600", "it is 160")]
    assert [(each.correct, each.sure) for each in marks] == [(1, 1), (0, 1), (0, 1)]


@pytest.mark.parametrize(
    ("reference", "answer"),
    [
        (ICE, "ice is more dense than water"),
        (ICE, "water is less dense than ice"),
        (ICE, "ice is not dense"),
        (ICE, "ice has a lower density"),
        ("carbon dioxide", "carbon monoxide"),
        ("salt and water", "salt or water"),
        ("der Hund", "das Hund"),
        (
            "Only the bulb B is still lit when the switch is open",
            "Only the bulb A is still lit when the switch is open",
        ),
    ],
)
def test_a_misleading_proposal_is_withheld(reference, answer):
    question = "Why does ice float?"
    assert EmbeddedGrader(Question(question, [reference])).grade(answer).chance is None
    assert not taught(question, reference, ["it is cold", "magic"]).grade(answer).sure


@pytest.mark.parametrize(
    ("reference", "answer"),
    [(ICE, "ice has a lower density"), ("Ice has a lower density.", "ice is not so dense at all")],
)
def test_another_form_of_the_right_word_is_never_called_wrong(reference, answer):
    grader = taught("Why does ice float?", reference, ["it has air in it", "ice is not so warm"])
    assert grader.grade(answer).chance is None


def test_proposals_are_counted_among_the_answers_left_to_the_teacher():
    found = proposal_figures([Tally(30, 10, 9, proposed=5, confirmed=4), Tally(5, 5, 5)])
    assert (found.automatic, found.agreement) == (0.25, 0.8)
    assert proposal_figures([Tally(5, 5, 5)]).agreement is None
