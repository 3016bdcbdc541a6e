"""A school judges a grader with the marks that its teachers gave in GAIA."""

import asyncio
import json

import pytest

from gaia_grpc.cli.main import main
from gaia_grpc.client import Client, Worker
from gaia_grpc.grading.handlers import GRADE, EmbeddedHandler
from gaia_grpc.grading.marks import Marked, Question
from gaia_grpc.grading.taught import fetch_taught, read_taught
from gaia_grpc.testing import Cluster

QUESTION = Question("-3 - 2 = ?", ["-5", 'minus "5";\n-5'], ["a sign"], spelling_counts=True)
MARKS = [Marked("- 5", True), Marked("'5'", False), Marked("=5;-1\n+2", False)]


async def hold_lesson(address):
    """Returns what is read after the teacher's marks, one of a grader, and an open answer."""
    async with Client.connect(address) as client:
        text, references, rubric = QUESTION.text, QUESTION.references, QUESTION.rubric
        await client.questions.put("5b", "1", text, references, rubric=rubric, spelling_counts=True)
        for student, mark in enumerate(MARKS):
            stored = await client.answers.submit("5b", f"s{student}", "app", "1", mark.text)
            await client.answers.mark("5b", [stored.answer_id], correct=mark.correct)
        worker = Worker(client, name="grader")
        worker.task(GRADE)(EmbeddedHandler(client).grade)
        running = asyncio.create_task(worker.run())
        for student, text in (("ana", "-5"), ("ben", "no idea")):
            stored = await client.answers.submit("5b", student, "app", "1", text)
            await client.answers.get_mark(*stored[:4], wait=30, until_open=True)
        await worker.stop()
        await running
        return await fetch_taught(client, ["5b", "5b"])


@pytest.mark.e2e
def test_the_cluster_and_its_csv_give_the_teachers_marks_alone(capsys, monkeypatch, tmp_path):
    def run(*words, code=0):
        assert main(list(map(str, words))) == code
        return capsys.readouterr()

    with Cluster(1) as cluster:
        monkeypatch.setenv("GAIA_CLUSTER", cluster.addresses[0])
        [exercise], notes = fetched = asyncio.run(hold_lesson(cluster.addresses[0]))
        assert (exercise.question, exercise.answers) == (QUESTION, MARKS)
        assert "marks of a grader are left out (1)" in notes[0]

        file = tmp_path / "5b.csv"
        file.write_text(run("answers", "list", "5b", "--csv").out, "utf-8", newline="")
        assert read_taught(file) == fetched
        direct = run("worker", "evaluate", "--classroom", "5b", "--json")
        assert json.loads(direct.out)["answers"]["answers"] == len(MARKS)
        assert run("worker", "evaluate", file, "--json") == direct

        assert "5c has no question" in run("worker", "evaluate", "--classroom", "5c", code=1).err
        assert "or classrooms" in run("worker", "evaluate", file, "--classroom", "5b", code=2).err
        assert "only for evaluate" in run("worker", "--classroom", "5b", code=2).err
