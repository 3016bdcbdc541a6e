"""The names of a class are the same, pasted or from a file."""

import re

import pytest

from gaia_grpc.errors import InvalidArgumentError
from gaia_grpc.files.class_lists import read_class_list
from gaia_grpc.files.unknown_headings import Answer
from tests.support.saved_files import saved_forms

BOTH = ["Lena Müller", "Bo Chen"]


@pytest.mark.parametrize(
    "text",
    [
        "Lena Müller\nBo Chen\n",
        "Lena Müller,\nBo Chen",
        "Vorname;Nachname\nLena;Müller\nBo;Chen",
        "First name,Last name,Class\nLena,Müller,5b\nBo,Chen,5b",
        "Nr.\tNachname\tVorname\tKlasse\n1\tMüller\tLena\t5b\n2\tChen\tBo\t5b",
        "Name\tVorname\r\nMüller\tLena\r\nChen\tBo\r\n",
        "Apellidos,Nombre\nMüller,Lena\nChen,Bo",
        "1;Lena;Müller;w;5b\n2;Bo;Chen;m;5b",
        "Name\n1. Lena Müller\n2. Bo Chen",
        "Name\nMüller, Lena\nChen, Bo",
        "Müller, Lena\nBo Chen",
        '"Müller, Lena" <l.m@school.example>, Bo Chen <bo@school.example>',
        "Lena Müller, Bo Chen, ",
        "Lena Müller; Bo Chen",
        "Lena Müller   7\nBo Chen       7",
        "Lena  Müller\nBo Chen",
        "Lena  Müller;7\nBo  Chen;7",
        "Lena Müller,7\nBo Chen,7",
        "Lena Müller, Year 7\nBo Chen, Year 7",
        "Name\nLena Müller,5b\nBo Chen,5b",
        "Nachname;Klasse\nLena Müller;5b\nBo Chen;5b",
        "1. Lena\tMüller\n\n2. Bo\tChen",
    ],
)
def test_pasted_names_are_read_as_meant(text):
    found = read_class_list("", text.encode())
    assert (found.names, found.left_out, found.question) == (BOTH, [], None)


def test_a_list_is_the_same_in_each_form_in_which_it_is_saved():
    cells = [["Last name", "First name"], ["Müller", "Lena"], ["Chen", "Bo"]]
    for saved in list(saved_forms(cells))[::3]:
        if not saved.file_name.endswith(".zip"):
            assert read_class_list(saved.file_name, saved.content).names == BOTH, saved.form


def test_a_line_without_a_name_is_told_and_a_name_is_no_heading():
    found = read_class_list("", "Ana\tBerg\nBen\tSchüler\nTotal:\t2".encode())
    assert (found.names, found.left_out) == (["Ana Berg", "Ben Schüler"], ["Total: 2"])


@pytest.mark.parametrize(
    "text",
    [
        "Ana, Ben, Cem\nDan, Eva, Fay",
        "Ana; Ben\nCem\nDan",
        "Name,Class\nBerg, Ana,5b",
        "Ana Berg, Ben Cole",
    ],
)
def test_a_line_that_may_hold_several_names_is_refused(text):
    with pytest.raises(InvalidArgumentError, match="may hold several names"):
        read_class_list("", text.encode())


@pytest.mark.parametrize(
    ("text", "heading"),
    [
        ("Pupil name,Year\nLena Müller,7\nBo Chen,7", "Pupil name, Year"),
        ("Pupil name, Year\nLena Müller, 7\nBo Chen, 7", "Pupil name, Year"),
        (
            "Pupil name,Tutor group\nLena Müller,Red Oak\nBo Chen,Elm Tree",
            "Pupil name, Tutor group",
        ),
        ("Uczeń;Rok\nLena Müller;7\nBo Chen;7", "Uczeń, Rok"),
        ("Imię\tNazwisko\tPłeć\nLena\tMüller\tf\nBo\tChen\tm", "Imię, Nazwisko, Płeć"),
        ("Cognome;Nome\nMüller;Lena\nChen;Bo", "Cognome, Nome"),
        ("Surname,Known as\nMüller,Lena\nChen,Bo", "Surname, Known as"),
        ("Pupil name\nLena Müller\nBo Chen", "Pupil name"),
        ("Red group\nLena Müller\nBo Chen", "Red group"),
        (
            "Pupil's first name;Family name (legal)\nLena;Müller\nBo;Chen",
            "Pupil's first name, Family name (legal)",
        ),
        ("Legal last name;Called\nMüller;Lena\nChen;Bo", "Legal last name, Called"),
        ("5b\nLena Müller\nBo Chen", "5b"),
        ("Class 5b\nPupil name\nLena Müller\nBo Chen", "Class 5b / Pupil name"),
        ("Oak School\nUczeń,Rok\nLena Müller,7\nBo Chen,7", "Oak School / Uczeń, Rok"),
        ("Students\nPupil name,Year\nLena Müller,7\nBo Chen,7", "Pupil name, Year"),
    ],
)
def test_an_unknown_heading_gets_a_question_and_is_no_student(text, heading):
    found = read_class_list("", text.encode())
    assert (found.names, found.question.heading) == (BOTH, heading)
    assert read_class_list("", text.encode(), Answer(header=True)).names == BOTH


@pytest.mark.parametrize(
    "text",
    [
        "Ana\nBen\nCem\nDua",
        "Anna B.\nBen\nCem\nDua",
        "Ana\nAna 2",
        "Ana\nBen Cole\nCem\nDua",
        "Ana\tBerg\nBen\tBerg",
        "Ana\tBerg\nBen Li\tCole\nCem",
        "Ana\nBen Cole\nCem Ak",
        "Student 1\nStudent 2\nStudent 3",
        "Kwame Mensah\nBen Schüler\nLi Na\nAna Kind",
        "1. Ana\n2. Ben\n3. Cem\n4. Dua",
        "Ana\tBerg\nBen\tBerg\nCem\tAk\nDua\tLee",
        "María José\tGarcía López\nJuan Luis\tPérez Ruiz",
        "Berg, Ana\nCole, Ben\nAk, Cem\nLee, Dua",
        "姚明\n李娜\n王芳\n张伟",
    ],
)
def test_an_ordinary_list_gets_no_question(text):
    found = read_class_list("", text.encode())
    assert (len(found.names), found.question) == (len(text.splitlines()), None)


@pytest.mark.parametrize(
    ("first", "others", "heading_is_guessed"),
    [
        ("Ana Berg\tRed", "\tRed|\tBlue|\tBlue", False),
        ("Ana Berg\t7", "\t7|\tnew|\t8", False),
        ("Ana Berg,Red", ",Blue|,Green|,Gold", False),
        ("Uczniowie", "||", True),
    ],
)
def test_a_doubt_is_asked_and_no_column_joins_the_names(first, others, heading_is_guessed):
    names = ["Ben Cole", "Cem Ak", "Dua Lee"]
    text = "\n".join([first, *map("".join, zip(names, others.split("|"), strict=True))]).encode()
    everybody, found = [re.split("[\t,]", first)[0], *names], read_class_list("", text)
    assert found.question is not None
    assert found.names == (names if heading_is_guessed else everybody)
    assert read_class_list("", text, Answer(header=False)).names == everybody
    assert read_class_list("", text, Answer(header=True)).names == names


def test_a_third_column_of_words_or_a_repeated_one_gets_a_question_and_a_total_does_not():
    found = read_class_list("", b"Ana\tBerg\tRed\nBen\tCole\tBlue")
    assert (found.names, found.question.heading) == (["Ana Berg", "Ben Cole"], "Ana, Berg, Red")
    found = read_class_list("", b"Ana,Red\nBen,Red\nCem,Blue\nDua,Blue")
    assert (found.names, found.question.heading) == (["Ana", "Ben", "Cem", "Dua"], "Ana, Red")
    found = read_class_list("", b"Ana\tBerg\nTotal\t1")
    assert (found.names, found.question) == (["Ana Berg"], None)


def test_a_remark_above_a_list_gets_no_question():
    found = read_class_list("", b"# pupils\nClass: 7b\nAna\nBen")
    assert (found.names, len(found.left_out), found.question) == (["Ana", "Ben"], 2, None)


def test_a_saved_list_has_the_same_question_as_its_text_and_the_answer_picks_columns():
    cells = [["Sukunimi", "Luokka", "Etunimi"], ["Müller", "7", "Lena"], ["Chen", "7", "Bo"]]
    answer = Answer(header=True, columns=["family", "", "given"])
    for saved in list(saved_forms(cells))[::3]:
        if not saved.file_name.endswith(".zip"):
            text = read_class_list(saved.file_name, saved.content).question.text
            assert read_class_list("", text.encode(), answer).names == BOTH, saved.form
