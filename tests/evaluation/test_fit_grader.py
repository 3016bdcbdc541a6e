"""`make fit-grader` on made-up answers."""

import json
import re

import pytest

pytest.importorskip("sklearn", reason="run `make evaluation-tools`")

from gaia_grpc.grading.embedded import EmbeddedGrader, Weights, fitted_weights
from gaia_grpc.grading.marks import Question
from tests.evaluation.made_up import write_table
from tools.evaluation import grader

pytestmark = pytest.mark.uncounted
FACTS = {
    "ice": ("heat melts the ice into water", "wind blows it away"),
    "plants": ("leaves need light to make sugar", "roots drink mud at night"),
    "magnets": ("opposite poles pull each other", "glue holds them very well"),
}
OPENINGS = ("", "because", "I think", "so", "well", "we saw that", "it is clear that", "maybe")


def write_answers(folder, modules=FACTS, labels=("correct", "wrong")):
    rows = [
        {
            "module": module,
            "question": f"What do you know about {module}?",
            "references": FACTS[module][0],
            "answer": f"{opening} {answer}",
            "label": label,
        }
        for module in modules
        for opening in OPENINGS
        for answer, label in zip(FACTS[module], labels, strict=True)
    ]
    write_table(folder / "marked.csv.gz", rows)


@pytest.fixture
def weights_file(tmp_path_factory, monkeypatch):
    path = tmp_path_factory.mktemp("grader") / "weights.json"
    monkeypatch.setattr(grader, "WEIGHTS_FILE", path)
    return path


def test_it_judges_modules_left_out_and_writes_weights_when_asked(command, tmp_path, weights_file):
    write_answers(tmp_path)
    code, printed = command("fit-grader", "--data", tmp_path)
    assert (code, weights_file.exists()) == (0, False)
    found = re.search(r"3 questions; automatic (\S+) %.*agreement (\S+) %", printed)
    assert float(found[1]) > 30
    assert float(found[2]) == 100

    assert command("fit-grader", "--data", tmp_path, "--replace")[0] == 0
    weights, released = Weights(**json.loads(weights_file.read_text())), fitted_weights()
    assert len(weights.references) == len(released.references)
    assert len(weights.marks) == len(released.marks)
    question = Question("Why do we see the moon?", ["it reflects light from the sun"])
    marker = EmbeddedGrader(question, weights=weights)
    assert marker.grade("I think it reflects light from the sun").correct
    assert not marker.grade("somebody has lit a lamp").correct


@pytest.mark.parametrize(
    ("options", "reason"),
    [({"modules": ["ice"]}, "two modules"), ({"labels": ["correct"] * 2}, "right and wrong")],
)
def test_answers_that_allow_no_fit_are_refused(command, tmp_path, weights_file, options, reason):
    write_answers(tmp_path, **options)
    code, printed = command("fit-grader", "--data", tmp_path, "--replace")
    assert (code, reason in printed, weights_file.exists()) == (2, True, False)
