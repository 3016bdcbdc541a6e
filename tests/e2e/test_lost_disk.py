"""A peer that was set up by hand, from the shipped files, loses its disk."""

import asyncio
import json
import re
import shutil
import sys
from collections.abc import Callable, Iterator
from pathlib import Path

import pytest

from gaia_grpc.cli.main import main
from gaia_grpc.testing import free_ports, peer_environment
from gaia_grpc.testing.process import ServerProcess
from tests.support.local_cluster import until
from tests.support.patience import PATIENCE_S

pytestmark = pytest.mark.e2e

DEPLOY = Path(__file__).parents[2] / "deploy"
OLD_NAME = "gaia-20260101T023000Z.backup"
Gaia = Callable[..., tuple[int, str]]


class Machine(ServerProcess):
    """A machine whose /etc and /var/lib are below `root`."""

    def __init__(self, root: Path) -> None:
        first, second = free_ports(2)
        super().__init__("data", root, (first, second))
        self.root, self.data_dir = root, root / "var/lib/gaia"
        self.backups = root / "var/lib/gaia-backup"
        for folder in (self.data_dir, self.backups, root / "etc/gaia"):
            folder.mkdir(parents=True)
        shipped = self._moved((DEPLOY / "systemd/peer.toml").read_text())
        (root / "etc/gaia/peer.toml").write_text(
            shipped.replace("10.0.0.11", "127.0.0.1").replace("127.0.0.1:9464", "")
            + f'listen = "{self.address}"\npeer_listen = "{self.peer_address}"\n'
        )

    def _moved(self, text: str) -> str:
        return re.sub(r"/(etc|var/lib)/gaia", lambda found: f"{self.root}{found[0]}", text)

    def arguments(self, unit: str) -> list[str]:
        text = (DEPLOY / "systemd" / unit).read_text()
        [line] = re.findall(r"^ExecStart=/opt/gaia/bin/gaia (.*)", text, re.M)
        return [self._moved(word) for word in line.split()]

    def start(self, awaited: str, **variables: str) -> None:
        self.log_path.unlink(missing_ok=True)
        command = [sys.executable, "-m", "gaia_grpc", *self.arguments("gaia.service")]
        self.run(command, peer_environment(variables))
        asyncio.run(until(lambda: not self.running or awaited in self.log()))
        assert awaited in self.log()

    def lose_disk(self) -> None:
        self.kill()
        shutil.rmtree(self.data_dir)
        self.data_dir.mkdir()


@pytest.fixture
def machine(tmp_path: Path, forked_programs: None) -> Iterator[Machine]:
    found = Machine(tmp_path)
    yield found
    found.kill()


@pytest.fixture
def gaia(
    machine: Machine, capsys: pytest.CaptureFixture[str], monkeypatch: pytest.MonkeyPatch
) -> Gaia:
    monkeypatch.setenv("GAIA_CREDENTIALS", str(machine.data_dir / "operator.json"))

    def run(*words: object) -> tuple[int, str]:
        capsys.readouterr()
        return main([str(word) for word in words]), "".join(capsys.readouterr())

    return run


def test_a_lost_disk_costs_no_backup(machine: Machine, gaia: Gaia) -> None:
    nightly = [*machine.arguments("gaia-backup.service")[:-1], "1"]
    machine.start("gaia-join.", GAIA_BOOTSTRAP="true")
    assert gaia("classrooms", "add", "5b", "--teacher", "kim", "--student", "ana")[0] == 0
    assert gaia("access", "add", "kim", "--role", "teacher", "--to", machine.root)[0] == 0
    assert gaia(*nightly)[0] == 0
    real = next(machine.backups.glob("*.backup")).rename(machine.backups / OLD_NAME)
    tls = shutil.copytree(machine.data_dir / "tls", machine.root / "tls")

    machine.lose_disk()
    machine.start("gaia restore")
    assert machine.wait(PATIENCE_S) == 1
    assert "gaia peers invite" in machine.log()
    assert list(machine.data_dir.iterdir()) == [], "a restore and a join need it empty"

    # Somebody founds a cluster all the same.
    machine.start("gaia-join.", GAIA_BOOTSTRAP="true")
    warned = warnings_of(gaia, machine)
    assert warned.keys() >= {"peers", "cluster of the backups"}
    assert gaia(*nightly)[0] == 0
    assert real.exists()
    warned = warnings_of(gaia, machine)
    assert "empty" in warned["newest backup"]
    assert [OLD_NAME in text for key, text in warned.items() if "backups" in key] == [True]
    code, said = gaia("restore", machine.backups, "--drill")
    assert (code, "went well" in said, "empty" in said, OLD_NAME in said) == (0, False, True, True)

    machine.lose_disk()
    place = ("--data-dir", machine.data_dir)
    code, said = gaia("restore", real, *place, "--peer-listen", machine.peer_address, "--tls", tls)
    assert code == 0
    for part in ("1 classroom, 1 student", "teacher: kim", "access remove", "forget-student"):
        assert part in said
    machine.start("role=leader")
    (machine.data_dir / "operator.json").write_text(gaia("access", "recover", *place)[1])
    assert "ana" in gaia("classrooms", "show", "5b")[1]


def warnings_of(gaia: Gaia, machine: Machine) -> dict[str, str]:
    found = json.loads(gaia("doctor", "--backups", machine.backups, "--json")[1])
    assert all(each["well"] for each in found if each["warning"])
    return {each["subject"]: each["text"] for each in found if each["warning"]}


@pytest.mark.parametrize("name", ["docker/compose.yaml", "kubernetes/gaia.yaml"])
def test_no_file_for_containers_has_a_standing_order_to_found(name: str) -> None:
    lines = [line.partition("#")[0].strip() for line in (DEPLOY / name).read_text().splitlines()]
    orders = {line for line in lines if "bootstrap" in line.lower()}
    assert orders <= {"GAIA_BOOTSTRAP: ${GAIA_BOOTSTRAP:-false}"}
