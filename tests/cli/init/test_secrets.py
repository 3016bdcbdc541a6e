"""The recovery key, and the tokens that end with a new CA."""

import json
import shutil
from pathlib import Path

import pytest

from gaia_grpc.cli.init.peer import Peer
from gaia_grpc.cli.upkeep.setup_copy import save_setup
from gaia_grpc.errors import StartupError
from gaia_grpc.offline.recovery import is_encrypted
from gaia_grpc.testing import Cluster
from tests.cli.init.school import answering

KEY = "etc/gaia-recovery.key"
OPERATOR = "var/lib/gaia/operator.json"
BACKUPS = "/mnt/backup/gaia"


def test_a_new_key_is_shown_once_and_never_replaced_by_mistake(machines):
    machine = machines[0]
    new, file = ("--new", "--host", machine.host), machine.root / KEY
    key = machine.write(*new).key
    assert (file.read_text(), file.stat().st_mode & 0o777) == (f"{key}\n", 0o600)
    Path("paper").write_text(key.lower().replace("-", " "))
    for flags in ((), ("--encrypt",), ("--passphrase-file", "paper")):
        done = machine.write(*new, *flags)
        assert (done.code, key in done.said) == (0, False)
    assert "have another key" in machine.write(*new, "--passphrase-file", "client-secret").said
    assert "the backups have a key" in machine.write(*new, "--no-encrypt").said
    assert file.read_text() == f"{key}\n"
    file.unlink()
    assert "gaia-recovery.key is missing" in machine.write(*new).said
    assert machine.write(*new, "--encrypt").key != key


def test_a_key_that_is_given_again_must_open_the_folder(machines, quick_keys):
    machine = machines[0]
    new, file = ("--new", "--host", machine.host, "--backups", BACKUPS), machine.root / KEY
    key = machine.write(*new).key
    [*save_setup(Path("share/gaia"), "north", [Path("export")], key.encode())]
    file.unlink()
    Path("slip").write_text(f"U{key[1:]}")
    done = machine.write(*new, "--passphrase-file", "slip")
    assert (done.code != 0, "--encrypt" in done.said, file.exists()) == (True, True, False)
    Path("paper").write_text(key.lower().replace("-", " "))
    assert machine.write(*new, "--passphrase-file", "paper").code == 0
    assert file.read_text() == f"{key}\n"
    file.unlink()
    assert machine.write(*new, "--passphrase-file", "slip", "--encrypt").code == 0
    assert file.read_text() == f"U{key[1:]}\n"


@pytest.mark.e2e
@pytest.mark.uncounted
def test_an_interrupted_adoption_ends_no_token(machines, monkeypatch):
    def fail(*_):
        raise StartupError("no majority")

    machine = machines[0]
    monkeypatch.setattr("gaia_grpc.cli.init.steps.start_programs", lambda *_: None)  # saves time
    monkeypatch.setattr("gaia_grpc.cli.init.steps.start_backups", lambda *_: None)
    machine.init("--new", "--host", machine.host, "--no-encrypt")
    taken_along = (machine.root / OPERATOR).read_text()
    for name in (OPERATOR, "etc/gaia/init.json"):
        (machine.root / name).unlink()
    with monkeypatch.context() as patch:
        patch.setattr(Peer, "_wait", fail)
        assert "no majority" in machine.gaia("init").said
    machine.init()
    assert machine.accepts(taken_along)
    assert "nothing was changed" in machine.init().said


def test_a_script_may_bring_its_own_passphrase(machines):
    machine = machines[0]
    said = machine.write("--new", "--host", machine.host, "--passphrase-file", "client-secret").said
    assert (machine.root / KEY).read_text() == Path("client-secret").read_text()
    assert "recovery key" not in said


@pytest.mark.e2e
@pytest.mark.uncounted
def test_a_new_ca_ends_the_old_files(machines):
    machine = machines[0]
    data, own = machine.root / "var/lib/gaia", ("--credentials", f"/{OPERATOR}")
    machine.init("--new", "--host", machine.host, "--no-encrypt", "--app", "math", "--app", "art")
    assert not (machine.root / KEY).exists()
    pat = machine.gaia("access", "recover", "--data-dir", "/var/lib/gaia").said
    twice = ("access", "recover", "--data-dir", "/var/lib/gaia", "--name", "operator-n1")
    lost = [(machine.root / OPERATOR).read_text(), machine.gaia(*twice).said]
    assert machine.gaia("access", "renew", "art", "--now", "--to", "files", *own).code == 0
    for unit in ("gaia-backup.timer", "gaia-worker.service", "gaia-web.service"):
        assert machine.systemctl("disable", unit) == 0  # saves time

    assert machine.gaia("access", "ca", "new-tls").code == 0
    shutil.rmtree(data / "tls")
    shutil.copytree("new-tls", data / "tls")
    (machine.root / OPERATOR).unlink()
    assert machine.systemctl("restart", "gaia.service") == 0
    said = machine.init("--app", "art").said
    assert "math.json has an old CA" in said
    assert "app art: has credentials" in said
    assert "app math: copy" in machine.init("--app", "math").said
    ca = (data / "tls/ca.pem").read_text()
    assert json.loads((machine.root / "etc/gaia/apps/math.json").read_text())["ca"] == ca
    tried = [json.dumps(json.loads(each) | {"ca": ca}) for each in (pat, *lost)]
    assert [machine.accepts(each) for each in tried] == [True, False, False]


@pytest.mark.e2e
@pytest.mark.uncounted
def test_an_old_clear_backup_restores_and_encryption_is_offered(machines, monkeypatch, tmp_path):
    machine, folder = machines[0], tmp_path / "share/gaia"
    for each in (folder, tmp_path / "gaia"):
        each.mkdir()
    long_ago = {"n1": {"PEER_WALL_SHIFT_S": str(-130 * 86_400)}}
    program = ("-m", "tests.support.shifted_peer")
    monkeypatch.setenv("PYTHONPATH", str(Path(__file__).parents[3]))
    with Cluster(1, secure=True, program=program, environment_of=long_ago) as cluster:
        also = ("--also", "gaia", "--also", str(cluster.peer("n1").data_dir / "tls"))
        own = ("--credentials", str(cluster.credentials))
        assert machine.gaia("backup", str(folder), "--keep", "1", *also, *own).code == 0
    done = machine.init("--restore", BACKUPS, "--host", machine.host, "--backups", BACKUPS)
    assert done.token
    assert "run `gaia init --encrypt`" in done.said
    assert "have ended: operator\n" in done.said
    assert "have a valid token:\n    nobody\n" in done.said

    shutil.copy(min(folder.glob("*.backup")), folder / "mine.backup")
    answering(monkeypatch, "", "y")
    assert machine.init().key
    assert {each.suffix for each in folder.glob("setup-*")} == {".sealed"}
    assert all(map(is_encrypted, folder.glob("*.backup")))

    (folder / "setup-south").mkdir()
    assert "not encrypted, though other files" in machine.init("--encrypt").said

    machine.lose_disk()
    monkeypatch.setattr("sys.stdin.isatty", lambda: False)
    restore = ("init", "--restore", BACKUPS, "--host", machine.host)
    assert "add --passphrase-file" in machine.gaia(*restore).said
    wrong = machine.gaia(*restore, "--passphrase-file", "client-secret")
    assert "not the recovery key" in wrong.said
    assert not (machine.root / "etc").exists()
