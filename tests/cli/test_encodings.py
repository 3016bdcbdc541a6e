"""Each command refuses a file in a code page, and reads it once the user names that."""

import pytest

from gaia_grpc.cli.call.request import read_json
from gaia_grpc.cli.init.first_class import read_school
from gaia_grpc.cli.main import main
from gaia_grpc.cli.workers.evaluate import read_marks
from gaia_grpc.errors import ConfigError, GaiaError
from gaia_grpc.web.signin.config import load_doors
from gaia_grpc.web.signin.names import read_all

FILES = {
    "set.csv": "question,right\nWho is Kovač?,a smith",
    "log.csv": "student_id,app_name,metric_type,value,event_time_ms\nana,math,Kovač,1,1772443800",
    "marks.csv": "question,references,answer,label\nWho?,a smith,Kovač,correct",
    "call.json": '{\n"name": "Kovač"}',
    "export/classes.csv": "sourcedId,title\n5b,Kovač",
    "export/enrollments.csv": "classSourcedId,userSourcedId,role\n5b,ana,student",
    "export/users.csv": "sourcedId,givenName,familyName\nana,Ana,Kovač",
}
REFUSAL = "not a text file in UTF-8, as line 2 shows: .*--encoding cp1252"


@pytest.fixture(autouse=True)
def _files(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    (tmp_path / "export").mkdir()
    for name, text in FILES.items():
        (tmp_path / name).write_text(text, "cp1250")


@pytest.mark.parametrize(
    "line",
    [
        "sets import 5b set.csv --dry-run",
        "replay log.csv --format csv",
        "classrooms import export --date 2027-01-05 --cluster 127.0.0.1:1",
    ],
)
def test_the_refusal_names_the_line_and_the_option(line, capsys):
    assert main(line.split()) == 1
    said = capsys.readouterr().err
    assert "as line 2 shows" in said
    assert "--encoding cp1252" in said


@pytest.mark.parametrize(
    "line", ["sets import 5b set.csv --dry-run", "replay log.csv --format csv"]
)
def test_a_command_reads_the_named_encoding(line, capsys):
    main([*line.split(), "--encoding", "cp1250"])
    assert "Kovač" in "".join(capsys.readouterr())


@pytest.mark.parametrize(
    "read",
    [
        lambda at, name: read_json("@call.json", name)["name"],
        lambda at, name: read_marks(at / "marks.csv", "", (), name)[0].answers[0].text,
        lambda at, name: read_school(at / "export", "", name).export.rosters["5b"].name,
        lambda at, name: read_school(at / "export", "", name).names.decode().split(",")[-4],
    ],
)
def test_the_readers_of_the_other_commands_do_both(read, tmp_path):
    with pytest.raises(GaiaError, match=REFUSAL):
        read(tmp_path, "")
    assert read(tmp_path, "cp1250") == "Kovač"


@pytest.mark.parametrize(("table", "key"), [("", "ana"), ("[schools.elm]\n", "elm:ana")])
def test_the_doors_file_names_the_encoding_of_the_names(table, key, tmp_path):
    def read(more):
        (tmp_path / "doors.toml").write_text(f'{table}names = "export"\n{more}')
        return read_all(load_doors(tmp_path / "doors.toml").name_files)

    with pytest.raises(ConfigError, match=r'line 2 shows: .*encoding = "cp1252"'):
        read("")
    assert read('encoding = "cp1250"').students[key].full == "Ana Kovač"


def test_another_fault_of_a_file_brings_no_advice_on_encodings(tmp_path, capsys):
    (tmp_path / "set.xlsx").write_bytes(b"PK\x03\x04 cut off")
    assert main(["sets", "import", "5b", "set.xlsx", "--dry-run"]) == 1
    assert "--encoding" not in capsys.readouterr().err
