"""What a question's layout means survives its import."""

import io
import zipfile

import pytest

from gaia_grpc.files.questions.sets import read_set
from tests.files.test_question_sets import question, saved_and_read
from tests.files.test_question_tables import codes
from tests.support.saved_files import cell_row, to_sheets, to_zip

CODE = "for n in x:\n    f(n)\nend()"


def gift(text):
    return read_set("a.gift", text.encode())


@pytest.mark.parametrize(
    ("written", "shown"),
    [
        (f"[html]<p>Output?</p><pre>{CODE}</pre>", f"Output?\n{CODE}"),
        (f"[plain]Output?\n{CODE}\n", f"Output?\n{CODE}"),
        (f"<b>Output</b>?\n{CODE}", f"*Output*?\n{CODE}"),
        ("[html]for n in x:<br>&nbsp; &nbsp; f(n)<br/>\n end()", CODE),
        ("[markdown]Is `<b>Hi</b>` x<sup>2</sup>?", "Is `<b>Hi</b>` x²?"),
        ("[html]Which?<ol><li>Heat</li><li><p>Taste</p></li></ol>", "Which?\n1. Heat\n2. Taste"),
        ('[html]<ol type\\="I" start\\="2"><li>a<ul><li>b</ul><li>c</ol>', "II. a\n  • b\nIII. c"),
        ("[html]<b>Underlined? They <u>book </u>it.</b>", "Underlined? They _book_ it."),
        ('[html]a <span style="text-decoration: underline">b</span> 2<i>x</i>', "a _b_ 2x"),
        ("[html]List<String>, if a<b and c>d", "List<String>, if a<b and c>d"),
        ("Is 1 &lt; 2?\n\n", "Is 1 < 2?"),
        ("::Does ice float?::Pick one.", "Does ice float?\nPick one."),
    ],
)
def test_gift_keeps_its_layout(written, shown):
    found = gift(written + "{T}")
    assert ([each.text for each in found.questions], codes(found)) == ([shown], [])


@pytest.mark.parametrize(
    ("answers", "choices"),
    [
        ("~Trout ~Carp =None of the above", ["Trout", "Carp", "None of the above"]),
        ("=Whale ~Carp ~Both A and B", ["Whale", "Carp", "Both A and B"]),
        ("~never =often ~always", ["never", "often", "always"]),
        ("\n~x = 2\n=x = 1#as 1+1=2\n", ["x = 2", "x = 1"]),
        ("~<p></p> =<br> ~it&#39;s", ["<p></p>", "<br>", "it's"]),
    ],
)
def test_gift_keeps_its_choices_and_so_does_its_table(answers, choices):
    [found] = gift(f"Which? {{{answers}}}").questions
    assert found.choices == choices
    if "<" not in answers:
        assert saved_and_read("A", [found])[1] == [found]


@pytest.mark.parametrize(
    ("text", "code"),
    [
        ("Solve. {=x = 3}", "bare_sign"),
        ("int f() { return 1; }", "bare_sign"),
        ("Which? {=C# ~Java}", "bare_sign"),
        ("Which? {=a ~b ~#include}", "empty_choice"),
        ("It is {1:SHORTANSWER:=ice}.", "cloze"),
        ("x is 1.\n\nWhat is x? {#1}", "follows_text"),
        ("What does the tag <br> do? {=a ~b}", "markup"),
    ],
)
def test_gift_says_what_may_be_lost(text, code):
    assert code in codes(gift(text))


def test_gift_keeps_a_large_exponent():
    rule = {"tolerance": "1e-42"}
    assert gift("Q {#6.6e-40:1e-42}").questions == [question("number", "Q", "6.6e-40", number=rule)]


def test_a_workbook_keeps_what_is_underlined_or_raised():
    runs = '<r><t xml:space="preserve">%s</t></r><r><rPr>%s</rPr><t>%s</t></r>'
    power = runs % ("10", '<b val="0"/><vertAlign val="superscript"/>', "3")
    row = f'<row r="3"><c t="s"><v>0</v></c><c t="inlineStr"><is>{power}</is></c></row>'
    with zipfile.ZipFile(io.BytesIO(to_sheets({"a": cell_row(2, "question,right") + row}))) as book:
        parts = {name: book.read(name).decode() for name in book.namelist()}
    parts["xl/sharedStrings.xml"] = (
        f'<sst xmlns="a"><si>{runs % ("They ", "<u/>", "book")}</si></sst>'
    )
    [found] = read_set("a.xlsx", to_zip(parts)).questions
    assert (found.text, found.references) == ("They _book_", ["10³"])


def test_a_title_after_the_answers_begins_a_question_without_an_empty_line():
    found = gift("::1::Cold? {\n=ice\n}\n$CATEGORY: heat\n::2::Hot? {=fire}\n::3::Wet? {=rain}")
    assert [each.references for each in found.questions] == [["ice"], ["fire"], ["rain"]]
