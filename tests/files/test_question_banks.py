"""Large files of questions, Aiken, and the formats that are only named."""

import pytest
from gaia.answer.v1.answer_pb2 import QUESTION_KIND_CHOICE, Question

from gaia_grpc.errors import InvalidArgumentError
from gaia_grpc.files.questions.sets import read_set
from tests.files.test_question_sets import told
from tests.support.saved_files import ENCODINGS, to_workbook, to_zip

PLANET = "Which planet is largest?\nA. Mars\nB. Jupiter\nC. Venus\nANSWER: B\n"
PLANETS = Question(
    kind=QUESTION_KIND_CHOICE,
    text="Which planet is largest?",
    choices=["Mars", "Jupiter", "Venus"],
    references=["Jupiter"],
)
MOODLE = '<?xml version="1.0"?>\n<quiz>\n<!-- question: 0 -->\n<question type="category">'
MANIFEST = '<manifest><resources><resource type="{}"/></resources></manifest>'


def bank(count, form="gift"):
    numbers = range(1, count + 1)
    rows = [["question", "right"], *([f"Twice {at}?", str(2 * at)] for at in numbers)]
    if form == "xlsx":
        return to_workbook(rows)
    return {
        "gift": "".join(f"Twice {at}? {{#{2 * at}}}\n\n" for at in numbers),
        "csv": "\n".join(map(",".join, rows)),
        "aiken": "".join(f"Twice {at}?\nA. {at}\nB. {2 * at}\nANSWER: B\n" for at in numbers),
    }[form].encode()


@pytest.mark.slow
@pytest.mark.parametrize("form", ["gift", "csv", "xlsx", "aiken"])
def test_a_bank_has_up_to_1000_questions(form):
    found = read_set(f"a.{form}", bank(1_000, form), as_bank=True)
    assert (len(found.questions), len(found.lines), found.left_out) == (1_000, 1_000, [])
    assert (found.questions[-1].text, found.questions[-1].references) == ("Twice 1000?", ["2000"])


def test_a_larger_file_says_where_its_reading_ends():
    found = read_set("a.csv", bank(1_001, "csv"), as_bank=True)
    assert (len(found.questions), told(found.left_out)) == (1_000, [(1_002, "bank_full")])


def test_picked_questions_keep_only_their_own_notes():
    found = read_set("a.gift", b"One? {=a*}\n\nTwo? {=b*}\n\nThree? {=c}").picked([2, 1])
    assert [each.text for each in found.questions] == ["Three?", "Two?"]
    assert told(found.notes) == [(3, "wildcard")]


@pytest.mark.parametrize(
    "text",
    [
        PLANET,
        PLANET.replace(". ", ") "),
        PLANET.replace(". ", "."),
        PLANET.replace("\n", "\n\n"),
        PLANET.replace("ANSWER: B", "Answer : b)"),
        PLANET.replace("ANSWER: B", "ANSWER: B. Jupiter"),
        PLANET.replace("A.", "a.").replace("B.", "\tb.").replace("C.", "  c."),
    ],
)
def test_aiken_is_read_as_people_type_it(text):
    found = read_set("", (text + text).encode())
    assert (found.questions, found.left_out, found.notes) == ([PLANETS, PLANETS], [], [])


@pytest.mark.parametrize("line_end", ["\n", "\r\n", "\r"])
@pytest.mark.parametrize("encoding", ENCODINGS)
def test_aiken_is_read_as_editors_save_it(encoding, line_end):
    data = ENCODINGS[encoding](PLANET.replace("\n", line_end))
    assert read_set("Planets.txt", data).questions == [PLANETS]


@pytest.mark.parametrize(
    ("text", "code"),
    [
        (PLANET.replace("ANSWER: B\n", ""), "no_right"),
        (PLANET.replace("ANSWER: B", "ANSWER:"), "no_right"),
        (PLANET.replace("ANSWER: B", "ANSWER: D"), "bad_key"),
        (PLANET.replace("ANSWER: B", "ANSWER: A gas giant"), "bad_key"),
        (PLANET.replace("ANSWER: B", "ANSWER: A. Jupiter"), "bad_key"),
        (PLANET.replace("ANSWER: B", "ANSWER: A, B"), "several_right"),
        (PLANET.replace("B. ", "D. "), "bad_choices"),
        (PLANET.replace("Which planet is largest?\n", ""), "no_text"),
    ],
)
def test_a_faulty_question_in_aiken_is_named_and_spoils_no_other(text, code):
    found = read_set("a.txt", (PLANET + text + PLANET).encode())
    assert (found.questions, told(found.left_out)) == ([PLANETS, PLANETS], [(6, code)])


@pytest.mark.parametrize(
    "below",
    [
        "Feedback: It is a giant.\n",
        "Explanation: It is a giant.\nMars is small.\n\n",
        "\nErklärung:\nEr ist riesig.\n\nFEEDBACK: Good.\n\n",
    ],
)
def test_feedback_in_aiken_is_dropped_with_a_note(below):
    found = read_set("a.txt", (PLANET + below).encode() * 2)
    assert (found.questions, found.left_out) == ([PLANETS, PLANETS], [])
    assert told(found.notes) == [(1, "feedback")]


def test_feedback_may_stand_above_the_answer():
    found = read_set("a.txt", PLANET.replace("ANSWER", "Feedback: A giant.\nANSWER").encode() * 2)
    assert (found.questions, told(found.notes)) == ([PLANETS, PLANETS], [(1, "feedback")])


def test_a_question_may_begin_like_feedback():
    found = read_set("a.txt", f"{PLANET}Solution: {PLANET}".encode())
    assert [each.text for each in found.questions] == [PLANETS.text, f"Solution: {PLANETS.text}"]


def test_feedback_below_a_question_in_gift_is_dropped_with_a_note():
    found = read_set("a.gift", b"Ice floats. {T}\nExplanation: It is light.")
    assert (found.questions[0].text, told(found.notes)) == ("Ice floats.", [(1, "feedback")])


@pytest.mark.parametrize(
    ("name", "text", "line"),
    [
        ("a.txt", f"{PLANET}It is a giant.\n\n{PLANET}", 6),
        ("a.txt", f"{PLANET}Feedback: Good.\nIt is a giant.\n{PLANET}", 7),
        ("a.txt", f"Planets, part 1\n\n{PLANET}", 1),
        ("a.txt", PLANET.replace("B. ", "D. ").replace("ANSWER: B", "") + PLANET, 1),
        ("a.gift", "Ice floats. {T}\nWhy is that so?", 1),
        ("a.gift", "Why is ice light?\nDoes it float? {T}", 1),
        ("a.gift", "Part 1\n::Ice:: It floats. {T}", 1),
        ("a.gift", "Ice floats. {T}\n\nFeedback: It is light.\nIron floats. {F}", 3),
        ("a.csv", 'question,right\n"To be is by,Shakespeare\nTwice 2?,4\nCentimetres in 2",5', 2),
    ],
)
def test_no_line_joins_another_question_without_a_note(name, text, line):
    assert (line, "joined") in told(read_set(name, text.encode()).notes)


def test_a_question_in_aiken_may_have_several_lines_braces_and_an_initial():
    text = "A. Lincoln wrote this. What is x?\n  x = {}"
    [found] = read_set("a.txt", f"{text}\nA. a set\nB. a dict\nANSWER: B".encode()).questions
    assert (found.text, found.references) == (text, ["a dict"])


@pytest.mark.parametrize(
    ("data", "code", "advice"),
    [
        (MOODLE.encode(), "moodle_xml", "Moodle XML.*Export.*GIFT"),
        (b'<?xml version="1.0"?><questestinterop xmlns="x">', "qti", "QTI.*CSV, GIFT or Aiken"),
        (b"<assessmentItem identifier='a'>", "qti", "QTI"),
        (to_zip({"imsmanifest.xml": MANIFEST.format("imsqti_xmlv1p2")}), "qti", "QTI"),
        (to_zip({"imsmanifest.xml": MANIFEST.format("webcontent")}), "unreadable", "workbook"),
    ],
    ids=lambda each: "" if isinstance(each, bytes) else each,
)
def test_another_format_is_named_with_a_way_out(data, code, advice):
    with pytest.raises(InvalidArgumentError, match=advice) as error:
        read_set("export", data)
    assert error.value.metadata == {"code": code}
