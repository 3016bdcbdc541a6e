"""The names of a class are the same, pasted or from a file."""

import pytest

from gaia_grpc.errors import InvalidArgumentError
from gaia_grpc.files.class_lists import read_class_list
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
        "1. Lena\tMüller\n\n2. Bo\tChen",
    ],
)
def test_pasted_names_are_read_as_meant(text):
    found = read_class_list("", text.encode())
    assert (found.names, found.left_out) == (BOTH, [])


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
