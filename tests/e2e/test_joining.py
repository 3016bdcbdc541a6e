"""Machines found a secure cluster, join it, and go on after a reboot: one command each."""

import json
import re
import shutil
import signal
import subprocess
import time
from collections.abc import Iterator
from pathlib import Path

import pytest

from gaia_grpc.testing import free_ports, peer_environment
from gaia_grpc.testing.guard import GUARD
from tests.support.forked_commands import gaia_program, start_python
from tests.support.patience import PATIENCE_S

pytestmark = pytest.mark.e2e


class Machine:
    """One machine: a host of its own on loopback, and a folder in which `gaia serve` runs."""

    def __init__(self, root: Path, number: int) -> None:
        self.folder = root / f"machine-{number}"
        self.folder.mkdir()
        host = f"127.0.0.{number}"
        first, second = free_ports(2)
        self.address = f"{host}:{first}"
        self.options = ["--host", host, "--listen", self.address]
        self.peer_address = f"{host}:{second}"
        self.options += ["--peer-listen", self.peer_address]
        self.log = self.folder / "log"
        self.process: subprocess.Popen[bytes] | None = None

    def serve(self, *arguments: str) -> None:
        with self.log.open("wb") as log:
            self.process = start_python(
                *("-m", "gaia_grpc", "serve", *arguments),
                cwd=self.folder,
                env=peer_environment(),
                stdout=log,
                stderr=subprocess.STDOUT,
                start_new_session=True,
            )
        GUARD.watch(self.process.pid)

    def wait_for(self, pattern: str) -> str:
        """Returns the first match in the log, as soon as it is there."""
        deadline_s = time.monotonic() + PATIENCE_S
        while time.monotonic() < deadline_s:
            text = self.log.read_text()
            if found := re.search(pattern, text):
                return found[0]
            assert self.process is not None
            assert self.process.poll() is None, text
            time.sleep(0.02)
        raise TimeoutError(f"no {pattern!r} in {self.log.read_text()}")

    def stop(self) -> int:
        if self.process is None:
            return 0
        self.process.send_signal(signal.SIGTERM)
        code = self.process.wait(PATIENCE_S)
        GUARD.forget(self.process.pid)
        self.process = None
        return code


@pytest.fixture
def machines(tmp_path: Path) -> Iterator[list[Machine]]:
    found = [Machine(tmp_path, number) for number in (1, 2, 3)]
    yield found
    for each in found:
        each.stop()


def gaia(machine: Machine, *arguments: str) -> subprocess.CompletedProcess[str]:
    """Runs a command as the operator."""
    file = machine.folder / "gaia-data" / "operator.json"
    return subprocess.run(
        [gaia_program(), *arguments, "--credentials", str(file)],
        env=peer_environment(),
        capture_output=True,
        text=True,
        timeout=PATIENCE_S,
        check=False,
    )


def test_6_and_7_three_commands_make_a_cluster_that_survives_a_reboot(
    machines: list[Machine],
) -> None:
    """The third machine has its options in a file, as a service has."""
    first, second, third = machines
    first.serve("--secure", *first.options)
    token = first.wait_for(r"gaia-join\.\S+")
    second.serve("--join-token", token, *second.options)
    (third.folder / "peer.toml").write_text(
        f'join_token = "{token}"\ndata_dir = "data"\nhost = "127.0.0.3"\n'
        f'listen = "{third.address}"\npeer_listen = "{third.peer_address}"\n'
    )
    third.serve("--config", "peer.toml")
    for each in (second, third):
        each.wait_for(" member ")
    operator = first.folder / "gaia-data" / "operator.json"
    while len(json.loads(operator.read_text())["addresses"]) < 3:
        time.sleep(0.02)
    status = gaia(first, "status")
    assert status.returncode == 0, status.stderr
    assert "3 of 3 peers answer" in status.stdout
    members = gaia(first, "peers").stdout
    assert len(re.findall(r"^n[123]( \(leader\))? +yes ", members, re.M)) == 3
    for each in machines:
        assert each.stop() == 0
    first.serve()
    second.serve()
    third.serve("--config", "peer.toml")
    for each in machines:
        each.wait_for("READY")
    again = gaia(first, "tasks", "enqueue", "grade")
    assert again.returncode == 0, again.stderr
    assert gaia(first, "peers").stdout.split()[:5] == members.split()[:5]


def test_8_and_9_a_wrong_join_token_lets_nobody_in(machines: list[Machine]) -> None:
    first, second, _ = machines
    first.serve("--secure", *first.options)
    token = first.wait_for(r"gaia-join\.\S+")
    begin, pin, secret = token.rsplit(".", 2)
    for wrong, reason in (
        (f"{begin}.{'x' * len(pin)}.{secret}", "another peer answers"),
        (f"{begin}.{pin}.{'x' * len(secret)}", "the join token is unknown"),
    ):
        second.serve("--join-token", wrong, *second.options)
        assert second.process is not None
        assert second.process.wait(PATIENCE_S) == 1
        assert reason in second.log.read_text()
        assert not (second.folder / "gaia-data").exists()
    assert gaia(first, "peers", "invite", "--end").returncode == 0
    second.serve("--join-token", token, *second.options)
    assert second.process.wait(PATIENCE_S) == 1
    assert "the join token is unknown or has ended" in second.log.read_text()


def test_a_lost_operator_gets_a_new_token_on_the_machine_of_a_peer(
    machines: list[Machine],
) -> None:
    first = machines[0]
    first.serve("--secure", *first.options)
    first.wait_for(r"gaia-join\.\S+")
    data = first.folder / "gaia-data"
    lost = json.loads((data / "operator.json").read_text())
    recovered = subprocess.run(
        [gaia_program(), "access", "recover", "--name", "pat"],
        cwd=first.folder,
        env=peer_environment(),
        capture_output=True,
        text=True,
        timeout=PATIENCE_S,
        check=True,
    )
    found = json.loads(recovered.stdout)
    assert found["addresses"] == lost["addresses"]
    assert found["token"] != lost["token"]
    (data / "operator.json").write_text(recovered.stdout)
    assert "pat" in gaia(first, "access", "list").stdout
    assert "AppointOperator" in gaia(first, "audit", "--target", "principal:pat").stdout


def test_a_restored_cluster_has_a_new_ca_and_the_old_tokens(machines: list[Machine]) -> None:
    first, second, _ = machines
    first.serve("--secure", *first.options)
    first.wait_for(r"gaia-join\.\S+")
    backup, data = second.folder / "backup", second.folder / "gaia-data"
    assert gaia(first, "backup", str(backup)).returncode == 0
    restore = [gaia_program(), "restore", str(backup), "--data-dir", str(data)]
    done = subprocess.run(
        [*restore, "--peer-listen", second.peer_address],
        env=peer_environment(),
        capture_output=True,
        text=True,
        timeout=PATIENCE_S,
        check=True,
    )
    assert "its CA is new" in done.stdout
    printed = re.search(r"^start it:  gaia serve (--secure .*)$", done.stdout, re.M)
    assert printed is not None
    options = [*printed[1].split(), "--listen", second.address]
    second.serve(*options)
    second.wait_for("READY")
    second.wait_for("role=leader")  # `gaia status` fails without one
    assert not (data / "operator.json").exists(), "its token would be unknown"
    operator = json.loads((first.folder / "gaia-data" / "operator.json").read_text())
    operator |= {"addresses": [second.address], "ca": (data / "tls" / "ca.pem").read_text()}
    (data / "operator.json").write_text(json.dumps(operator))
    assert gaia(second, "status").returncode == 0
    assert second.stop() == 0
    shutil.rmtree(data / "tls")
    second.serve(*options)  # without certificates it would be open to everybody
    assert second.process is not None
    assert second.process.wait(PATIENCE_S) == 1
    assert "can't start without it: copy the folder" in second.log.read_text()
