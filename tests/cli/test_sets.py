"""`gaia sets`, and the typed names of `gaia classrooms show`, on a real peer."""

import json
import shlex

import pytest

from gaia_grpc.cli.main import main
from gaia_grpc.testing import Cluster
from tests.client.recording_peer import RecordingPeer
from tests.files.test_question_banks import bank
from tests.files.test_question_sets import GIFT


@pytest.mark.e2e
def test_a_set_goes_from_a_file_to_a_class_and_back(capsys, monkeypatch, tmp_path):
    def run(line, code=0):
        ended, printed = main(shlex.split(line)), capsys.readouterr()
        assert ended == code, printed
        return printed

    def data(line):
        return json.loads(run(f"{line} --json").out)

    def content(classroom, set_id):
        found = data(f"sets show {classroom} {set_id}")
        own = ("classroomId", "questionId", "setId", "updateMs")
        questions = [{k: v for k, v in each.items() if k not in own} for each in found["questions"]]
        return found["set"]["title"], questions

    monkeypatch.chdir(tmp_path)
    (tmp_path / "Ice.gift").write_text(GIFT, "utf-8")
    (tmp_path / "none.gift").write_text("Read page 3.")
    with Cluster(1) as cluster:
        monkeypatch.setenv("GAIA_CLUSTER", cluster.addresses[0])
        assert "line 1 is left out" in run("sets import 5b none.gift --json", 1).err
        assert "can't read absent" in run("sets import 5b absent", 2).err
        assert "line 21 is left out" in run("sets import 5b Ice.gift --dry-run").err
        assert run("sets list 5b").out == "no sets\n"
        assert "gaia classrooms list" in run("sets results 'Class 5b'").err

        made = data("sets import 5b Ice.gift")
        first = made["set"]["setId"]
        assert [(each["line"], each["code"]) for each in made["leftOut"]] == [
            (21, "matching"),
            (27, "no_braces"),
        ]
        assert run(f"sets open 5b {first}").out == f"5b: {first} (open, 8 questions): Ice\n"
        assert "3.145 ± 0.005" in run(f"sets show 5b {first}").out
        (tmp_path / "saved.csv").write_bytes(run(f"sets export 5b {first}").out.encode())
        again = data("sets import 5b saved.csv")["set"]["setId"]
        copy = data(f"sets copy 5b {first} 6a")["set"]["setId"]
        assert content("5b", first) == content("5b", again) == content("6a", copy)

        run(f"sets close 5b {first}")
        assert [line.split()[1] for line in run("sets list 5b").out.splitlines()[1:]] == [
            "closed",
            "draft",
        ]
        assert "add --yes" in run(f"sets delete 5b {first}", 2).err
        run(f"sets delete 5b {first} --yes")
        assert [each["setId"] for each in data("sets list 5b")["sets"]] == [again]

        run("settings set classroom.own_classes=on")
        own = {"name": "7c", "teacherId": "kim", "addNames": ["Ana Berg"]}
        room = json.loads(run(f"call JoinService/PutOwnClass '{json.dumps(own)}'").out)
        shown = data(f"classrooms show {room['classroomId']}")
        [student] = shown["studentIds"]
        assert shown["typedNames"] == {student: "Ana Berg"}
        assert f"{student}  Ana Berg" in run(f"classrooms show {room['classroomId']}").out


def test_flags_settle_how_a_table_is_read(tmp_path, capsys):
    (tmp_path / "a.csv").write_text("Of Peru?,Quito,Lima,La Paz,1\nLargest?,Mars,Venus,Jupiter,2")
    command = ["sets", "import", "5b", str(tmp_path / "a.csv")]
    flags = "--columns question,choice,choice,choice,right --no-header"
    assert main(command) == 1
    said = " ".join(capsys.readouterr().err.split())
    assert f"confirm or change {flags}" in said
    assert "pick --key from-1 or --key from-0" in said
    assert main([*command, *flags.split(), "--key", "from-0", "--dry-run", "--json"]) == 0
    found = json.loads(capsys.readouterr().out)
    assert [each["references"] for each in found["questions"]] == [["Lima"], ["Jupiter"]]
    assert (found["notes"], found["table"]["guessed"]) == ([], False)


def test_a_table_that_two_keys_fit_makes_no_set(tmp_path, capsys):
    rows = "question,A,B,C,right\nOf Peru?,Quito,Lima,La Paz,1\nLargest?,Mars,Venus,Jupiter,2"
    (tmp_path / "a.csv").write_text(rows)
    command = ["sets", "import", "5b", str(tmp_path / "a.csv"), "--cluster", "127.0.0.1:1"]
    for flags in ([], ["--json"]):
        assert main([*command, *flags]) == 1
        said = " ".join(capsys.readouterr().err.split())
        assert "with --dry-run, and add --key from-1 or --key from-0" in said
    assert main([*command, "--dry-run"]) == 0


@pytest.mark.parametrize(
    ("rows", "refusal"),
    [
        ("Of Peru?,Lima\nOf Chile?,Santiago", "lacks the column question"),
        ("question,A,B,C,right,xyz\nOf Peru?,Quito,Lima,La Paz,1,x", "which choices are right"),
        ("question,A,B,C,right\nOf Peru?,Quito,Lima,La Paz,B", ""),
        ("question,A,B,C,right\nOf Peru?,Quito,Lima,La Paz,Lima\nOf Cuba?,Lima,Rome,Bern,?", ""),
    ],
    ids=["no header", "two keys and another note", "one key", "no key"],
)
def test_a_table_makes_a_set_unless_a_guess_could_make_it_wrong(tmp_path, capsys, rows, refusal):
    (tmp_path / "a.csv").write_text(rows)
    with RecordingPeer() as peer:
        code = main(["sets", "import", "5b", str(tmp_path / "a.csv"), "--cluster", peer.address])
    assert (code, refusal in capsys.readouterr().err) == (bool(refusal), True)
    assert ("PutSet" in [call.name for call in peer.calls]) == (not refusal)


def test_questions_are_picked_from_a_bank(tmp_path, capsys):
    def run(flags, code=0):
        assert main(["sets", "import", "5b", str(tmp_path / "a.gift"), *flags.split()]) == code
        printed = capsys.readouterr()
        return printed.out.splitlines(), " ".join(printed.err.split())

    (tmp_path / "a.gift").write_bytes(bank(1_000))
    rows, notes = run("--dry-run")
    assert (len(rows), "--pick all --dry-run" in notes) == (51, True)
    assert run("--dry-run --pick all")[0][-1].split() == [
        "1000",
        "number",
        "2000",
        "Twice",
        "1000?",
    ]
    found = json.loads("".join(run("--dry-run --json --pick 999,51-52,51")[0]))
    assert [each["references"] for each in found["questions"]] == [["1998"], ["102"], ["104"]]
    assert "a set may have 50" in run("--pick 1-51", 2)[1]
    assert "the file has the questions 1-1000" in run("--pick 0-3", 2)[1]
    assert "such as 51-80,95" in run("--pick first", 2)[1]
