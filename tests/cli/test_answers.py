"""`gaia questions` and `gaia answers` on a real peer."""

import csv
import json
import re
import shlex

import pytest

from gaia_grpc.cli.main import main
from gaia_grpc.testing import Cluster

HOSTILE = '=HYPERLINK("x")\x1b[2J\x9b1m\rover<script>alert(1)</script>\nnext line'
CONTROL = re.compile(r"[\x00-\x09\x0b-\x1f\x7f-\x9f]")


@pytest.mark.e2e
def test_a_teacher_marks_in_the_shell_and_a_students_text_stays_text(capsys, monkeypatch):
    def run(line, code=0):
        ended, printed = main(shlex.split(line)), capsys.readouterr()
        assert ended == code, printed
        assert not CONTROL.search(printed.out.replace("\r\n", "\n"))
        return printed.err if code else printed.out

    with Cluster(1) as cluster:
        monkeypatch.setenv("GAIA_CLUSTER", cluster.addresses[0])
        put = "questions put 5b ice 'Why does ice float?' --reference 'less dense' --hint density"
        assert (run(put), run(put)) == ("5b: created ice\n", "5b: replaced ice\n")
        submit = "answers submit 5b ice --wait 0 --student"
        assert run(f"{submit} ana {shlex.quote(HOSTILE)}") == "w-000000000001: waiting\n"
        assert json.loads(run(f"{submit} ben light --json"))["attemptsLeft"] == 4
        assert run("answers mark 5b wrong w-000000000001") == "marked as wrong: 1 answer\n"
        assert "no answer 'w-7'" in run("answers mark 5b wrong w-7", 1)

        [_, line] = run("answers list 5b --state marked").splitlines()
        assert line.split()[:7] == [
            "w-000000000001",
            "ice",
            "ana",
            "marked",
            "wrong",
            "teacher",
            "-",
        ]
        [row] = csv.DictReader(run("answers list 5b --student ana --csv").splitlines(keepends=True))
        assert (row["text"][:11], row["text"][-10:]) == ("'=HYPERLINK", "\nnext line")
        assert row["hint"] == "density"
        assert json.loads(run("answers list 5b --json"))["answers"][0]["text"] == HOSTILE
        assert run("questions list 5b --csv").endswith("ice,,1,0,0,1,0,0,Why does ice float?\r\n")

        [exported] = json.loads(run("classrooms export-student ana"))["answers"]
        assert (exported["question"], exported["answer"]["text"]) == (
            "Why does ice float?",
            HOSTILE,
        )
        page = run("classrooms export-student ana --html")
        assert "&lt;script&gt;alert(1)&lt;/script&gt;<br>next line</td><td>wrong</td>" in page

        assert run("answers undo 5b w-000000000001") == "taken back: 1 answer\n"
        assert "1 written answer," in run("classrooms forget-student ana --yes --no-compact")
        assert "--yes" in run("questions delete 5b ice", 2)
        assert run("questions delete 5b ice --yes") == "5b: deleted ice with 1 answer\n"
        assert run("questions list 5b") + run("answers list 5b") == "no questions\nno answers\n"
