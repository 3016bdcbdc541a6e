"""Sets of questions come from tables, Kahoot's workbook and GIFT, and go back into a table."""

import gzip

import pytest
from gaia.answer.v1 import answer_pb2
from gaia.answer.v1.answer_pb2 import GetSetResponse, Question, QuestionSet
from hypothesis import example, given, settings
from hypothesis import strategies as st

from gaia_grpc.errors import InvalidArgumentError
from gaia_grpc.files import grids
from gaia_grpc.files.questions.drafts import KINDS, LEFT_OUT, NOTES
from gaia_grpc.files.questions.sets import read_set, write_set
from gaia_grpc.files.questions.tables import Reading
from tests.support.saved_files import cell_row, saved_forms, to_sheets, to_workbook, to_zip

GIFT = r"""// Made for this test.
$CATEGORY: $course$/Ice

::Densest::Which is densest?{
    =water#Yes.

    ~steam
    ~%50%Ice
}

Ice floats. {TRUE}

Water boils at 50 °C. {f#No.}

Frozen water is {=ice =Eis =%0%*}, they say.

[html]<p>What is 10<sup>2</sup> &amp; no more?</p><p>a &lt; b</p> {#100:0.5}

A number near pi? {#3.14..3.15}.

Match. {=ice -> solid =steam -> gas}

What does x \= \{1\} mean? {=1\:1 ####See page 2.}

What was hard today? {}

Read page 3 first.
"""
HEAD = "question,kind,right,right,wrong,wrong,tolerance,unit,form,hint\n"


def question(kind, text, *right, **fields):
    return Question(kind=KINDS[kind], text=text, references=right, **fields)


def told(remarks):
    return [(each.line, each.code) for each in remarks]


def saved_and_read(title, questions, decimal_comma=False):
    about = QuestionSet(title=title, decimal_comma=decimal_comma)
    found = read_set(
        "other.csv", write_set(GetSetResponse(set=about, questions=questions)).encode()
    )
    assert (found.left_out, found.notes) == ([], [])
    return found.title, found.questions, found.decimal_comma


def test_gift_with_all_kinds_gives_a_draft_that_a_table_keeps():
    found = read_set("lessons/Ice.gift.txt", GIFT.encode())
    assert found.questions == [
        question("choice", "Which is densest?", "water", choices=["water", "steam", "Ice"]),
        question("choice", "Ice floats.", "True", choices=["True", "False"]),
        question("choice", "Water boils at 50 °C.", "False", choices=["True", "False"]),
        question("text", "Frozen water is _____, they say.", "ice", "Eis"),
        question("number", "What is 10² & no more?\na < b", "100", number={"tolerance": "0.5"}),
        question("number", "A number near pi?", "3.145", number={"tolerance": "0.005"}),
        question("text", "What does x = {1} mean?", "1:1"),
        question("free", "What was hard today?"),
    ]
    assert [each.text for each in found.left_out] == [
        "line 21 is left out: it is a matching question, which GAIA can't ask",
        "line 27 is left out: it has no answers in { }",
    ]
    assert told(found.notes) == [(4, "feedback"), (4, "partial_credit")]
    assert found.as_draft("5b").state == answer_pb2.SET_STATE_DRAFT
    assert saved_and_read(found.title, found.questions) == ("Ice", found.questions, False)


@pytest.mark.parametrize(
    ("text", "code"),
    [
        ("Which? {~%50%a ~%50%b ~%-100%c}", "several_right"),
        ("Which? {~a ~b}", "no_right"),
        ("Which? {=a ~a}", "right_and_wrong"),
        ("Which? {=a ~b ~c ~d ~e ~f ~g}", "choice_count"),
        ("One {=a}\nTwo {=b}", "several_gaps"),
        ("Which? {=a ~b", "open_brace"),
        ("Which? }=a{", "open_brace"),
        ('[html]See <img src\\="a.png"> {T}', "picture"),
        ("How many? {#=1:0 =5:1}", "several_tolerances"),
        ("How many? {#many}", "not_a_number"),
        ("How many? {#1e100}", "not_a_number"),
        ("How many? {#16,000}", "unclear_number"),
        ("{T}", "no_text"),
        ("How many? {#" + "=1" * 101 + "}", "too_many"),
        ("?" * 2_001 + "{T}", "too_long"),
    ],
)
def test_a_gift_question_that_gaia_cannot_ask_costs_no_other(text, code):
    found = read_set("a.gift", f"First? {{}}\n\n{text}\n\nLast? {{}}".encode())
    assert told(found.left_out) == [(3, code)]
    assert [each.text for each in found.questions] == ["First?", "Last?"]
    assert found.left_out[0].text.startswith("line 3 is left out: ")


@pytest.mark.parametrize(
    ("row", "code"),
    [
        ("Q,match,a", "bad_value"),
        ("Q,text", "no_right"),
        ("Q,free,a", "not_for_kind"),
        ("Q,text,a,,b", "not_for_kind"),
        ("Q,choice,a,b,c", "several_right"),
        ("Q,choice,a", "choice_count"),
        ("Q,number,3/0", "not_a_number"),
        ("Q,number,2 km,,,,,m", "not_a_number"),
        ("Q,number,2,,,,5%", "not_a_number"),
        ("Q,number,2,,,,-1", "bad_value"),
        ("Q,number,2,,,,,,roman", "bad_value"),
        ("Q,text,a,,,,,,,Think, then write", "more_cells"),
        ("Q" * 40_000, "too_long"),
    ],
    ids=lambda each: each[:20],
)
def test_each_row_that_is_left_out_is_named(row, code):
    found = read_set("a.csv", f"{HEAD}{row}\nGood\n{row}".encode())
    assert told(found.left_out) == [(2, code), (4, code)]
    assert found.questions == [question("free", "Good")]
    assert found.left_out[1].text.startswith("line 4 is left out: ")


def test_a_table_is_the_same_in_each_form_in_which_it_is_saved():
    cells = [
        ["question", "right", "wrong 1", "wrong 2", "tolerance", "unit", "hint"],
        ["Wer ist größer, José?", "10 m", "9 m", "Älter", "", "", ""],
        ["Which is least?", "-1/2", "0.25", "-0.4", "", "", ""],
        ["How long?", "0.75 m", "", "", "0.01", "m", "Müller knows"],
    ]
    rule = {"tolerance": "0.01", "unit": "m"}
    expected = [
        question("choice", cells[1][0], "10 m", choices=["9 m", "10 m", "Älter"]),
        question("choice", "Which is least?", "-1/2", choices=["-1/2", "-0.4", "0.25"]),
        question("number", "How long?", "0.75", number=rule, hint="Müller knows"),
    ]
    for saved in list(saved_forms(cells))[::3]:
        if not saved.file_name.endswith(".zip"):
            assert read_set(saved.file_name, saved.content).questions == expected, saved.form


@pytest.mark.parametrize(
    ("text", "comma", "right"),
    [
        ("Frage;Richtig\nA;0,5\nB;1,250\nC;16 000", True, ["0,5", "1,250", "16 000"]),
        ("question;right\nA;0.5\nB;3.142\nC;1,234.5", False, ["0.5", "3.142", "1,234.5"]),
        ("pregunta\tcorrecta\nA\t\u2212 5\nB\t1 1/2\nC\t16,000", False, ["\u2212 5", "1 1/2"]),
        ("question;right\nA;16.000\nB;3", True, ["3"]),
    ],
)
def test_the_numbers_tell_the_decimal_sign_and_an_unclear_one_is_left_out(text, comma, right):
    found = read_set("", text.encode())
    assert (found.decimal_comma, [each.references[0] for each in found.questions]) == (comma, right)
    assert [each.code for each in found.left_out] == ["unclear_number"] * (
        text.count("\n") - len(right)
    )
    assert found.title == found.questions[0].text


@pytest.mark.parametrize(
    "text",
    [
        "```csv\nquestion,right,tolerance\nJose\u0301?,1.5E+02,1e-5\n```\n",
        "| question | right | tolerance |\n|---|:---:|---|\n| José? | 150 | 0.00001 |",
        "```gift\nJosé? {#1.5e2:1e-5}\n```\n",
    ],
)
def test_pasted_text_may_have_markdown_around_it_and_exponents(text):
    found = read_set("", text.encode())
    assert found.questions == [question("number", "José?", "150", number={"tolerance": "0.00001"})]
    assert found.left_out == []


def test_two_gift_questions_that_begin_with_the_right_choice_are_sorted_with_a_note():
    found = read_set("", b"Densest? {=water ~ice}\n\nHottest? {=steam ~ice}")
    assert [each.choices[0] for each in found.questions] == ["ice", "ice"]
    assert told(found.notes) == [(0, "sorted")]


@pytest.mark.parametrize(
    ("cells", "decimal_comma", "right"),
    [
        (["16.000"], True, []),
        (["3,142"], True, ["3,142"]),
        ([3.142], True, ["3,142"]),
        ([3.142, "3,142", "16.000"], True, ["3,142", "3,142"]),
        ([0.5, "3,142", "16.000 m"], True, ["0,5", "3,142"]),
        ([3.142, "0.25"], True, ["3.142", "0.25"]),
        ([3.142, "0,25"], False, ["3,142", "0,25"]),
        ([3.142, "16,000"], False, ["3.142"]),
    ],
    ids=str,
)
def test_only_the_text_cells_of_a_workbook_have_a_decimal_sign(cells, decimal_comma, right):
    rows = cell_row(1, "question,right")
    for at, each in enumerate(cells, 2):
        row = cell_row(at, "How much?,").replace("<t></t>", f"<t>{each}</t>")
        number = row.replace(f't="inlineStr"><is><t>{each}</t></is>', f"><v>{each}</v>")
        rows += row if isinstance(each, str) else number
    found = read_set("a.xlsx", to_sheets({"A": rows}), reading=Reading(decimal_comma=decimal_comma))
    assert [each.references[0] for each in found.questions] == right
    assert [each.code for each in found.left_out] == ["unclear_number"] * (len(cells) - len(right))


def test_kahoots_workbook_gives_choices():
    answers = [f"Answer {each} - max 75 characters" for each in "1234"]
    time, correct = "Time limit (sec) - 5, 10, 20", "Correct answer(s) - choose at least one"
    cells = [
        ["", "A template"],
        ["", "Question - max 120 characters", *answers, time, correct, "Picture"],
        ["1", "Densest?", "steam", "water", "", "ice", "20", "2"],
        ["2", "Cold?", "ice", "snow", "fire", "", "20", "1,2"],
        ["3", "Hot?", "ice", "fire", "", "", "20", "3"],
        ["4", "Half?", "2026-02-01", "2", "", "", "20", "1"],
        ["5", "", "", "", "", "", "20", ""],
    ]
    found = read_set("quiz.xlsx", to_workbook(cells))
    first, _ = found.questions
    assert first == question("choice", "Densest?", "water", choices=["steam", "water", "ice"])
    assert told(found.left_out) == [(4, "several_right"), (5, "bad_key")]
    assert told(found.notes) == [(6, "date")]


@pytest.mark.parametrize(
    ("head", "marks", "right"),
    [
        ("A,B,C,Correct", "C,b", ["2", "Lima"]),
        ("C,A,B,Correct", "B,a", ["2", "Lima"]),
        ("Option 1,Option 2,Option 3,Answer", "3,2", ["2", "Lima"]),
        ("Answer 1,Answer 2,Answer 3,Correct answer", "2,Lima", ["2", "Lima"]),
        ("Answer 1,Answer 2,Answer 3,Correct answer", "2,2", ["5", "Lima"]),
    ],
)
def test_the_right_choice_is_named_by_number_letter_or_text(head, marks, right):
    even, capital = marks.split(",")
    text = f"Question,{head}\nEven?,3,5,2,{even}\nOf Peru?,Quito,Lima,,{capital}\nIce?,,,,cold"
    found = read_set("quiz.csv", text.encode())
    assert [each.references for each in found.questions] == [[each] for each in (*right, "cold")]
    assert [len(each.choices) for each in found.questions] == [3, 2, 0]


def test_a_saved_set_keeps_its_decimal_sign_whatever_its_numbers_have():
    _, [found], comma = saved_and_read("A", [question("number", "?", "1,234.5", "1,250")], True)
    assert (found.references, comma) == (["1.234,5", "1,250"], True)


TEXT = st.text("ab7 \n\t,;|'\"=+-/é{}<", min_size=1, max_size=12).map(str.strip).filter(bool)


@pytest.mark.slow
@settings(max_examples=25, derandomize=True, database=None, deadline=None)
@given(st.lists(TEXT, min_size=5, max_size=5, unique=True), st.booleans())
@example([";", "7\n7", "7", ",,,", "77\n7"], False)
@example(["7", "77", "777", ";'=", "7777"], False)
def test_saved_as_a_table_and_imported_a_set_is_the_same(texts, comma):
    a, b, c, d, e = texts
    rule = {"tolerance": "0,1" if comma else "0.1", "unit": "-", "form": "NUMBER_FORM_FRACTION"}
    questions = [
        question("choice", a, c, choices=[e, d, c, b], hint=b),
        question("text", b, a, "007", rubric=[d, e], spelling_counts=True, teacher_marks_all=True),
        question("number", c, "3/4", "-2", number=rule),
        question("free", d),
    ]
    assert saved_and_read("=A/B", questions, comma) == ("=A/B", questions, comma)


@pytest.mark.parametrize(
    ("name", "data", "code"),
    [
        ("a.csv", b"", "no_questions"),
        ("a.csv", HEAD.encode(), "no_questions"),
        ("a.csv", b"id,name\n1,Ana", "unknown_format"),
        ("a.xml", b'<?xml version="1.0"?><quiz>{a}</quiz>', "unknown_format"),
        ("a.gift", "Łódź czy Żary? {=Łódź}".encode("cp1250"), "unknown_encoding"),
        ("a.pdf", b"%PDF-1.7 {}", "unreadable"),
        ("a.gz", gzip.compress(b" " * (grids.MAX_FILE_BYTES + 1)), "file_too_large"),
        ("a.xlsx", to_zip({"a": " " * (grids.MAX_WORKBOOK_BYTES + 1)}), "file_too_large"),
    ],
    ids=lambda each: "" if isinstance(each, bytes) else each,
)
def test_a_file_that_cannot_be_read_has_a_code(name, data, code):
    with pytest.raises(InvalidArgumentError, match=name) as error:
        read_set(name, data)
    line = {"line": "1"} if code == "unknown_encoding" else {}
    assert error.value.metadata == {"code": code, **line}


def test_a_long_file_is_read_until_the_set_or_its_list_of_lines_is_full():
    found = read_set("a.csv", b"question\n" + b"Why?\n" * 1_000)
    assert (len(found.questions), told(found.left_out)) == (50, [(52, "set_full")])
    found = read_set("a.csv", b"question,right\n" + b"Why?\n" * 49 + b",a\n" * 1_000)
    assert (len(found.questions), told(found.left_out[199:])) == (
        49,
        [(250, "no_text"), (251, "gave_up")],
    )
    assert told(read_set("a.csv", b"question,nr\n" + b",1\n" * 9_000).left_out) == [
        (1_051, "many_rows")
    ]
    assert not LEFT_OUT.keys() & NOTES.keys()
