"""A secret that the shell redirects into a file is not left readable by all users."""

import asyncio
import os
from contextlib import redirect_stdout
from types import SimpleNamespace
from unittest.mock import Mock

import pytest

from gaia_grpc.cli import demo_web
from gaia_grpc.cli.main import main
from gaia_grpc.cli.secure.invitation import tell_others
from gaia_grpc.cli.secure.secret_output import print_or_withhold
from gaia_grpc.errors import StartupError
from gaia_grpc.testing import Cluster, free_ports, peer_environment
from tests.cli.test_up import free_base_port
from tests.support.forked_commands import start_python
from tests.support.lazy_names import replace_everywhere
from tests.support.local_cluster import until


@pytest.fixture(scope="module")
def cluster():
    with Cluster(1, secure=True) as started:
        yield started


@pytest.fixture
def redirected(cluster, tmp_path, monkeypatch):
    """Runs `gaia WORDS > FILE`; returns the exit code, and the file's mode and text."""
    monkeypatch.setenv("GAIA_CREDENTIALS", cluster.credentials)
    peer = cluster.peer("n1")

    def run(line, mode=0o644):
        line = line.format(peer=peer, file=cluster.credentials, folder=tmp_path)
        with (tmp_path / "out").open("w") as file, redirect_stdout(file):
            (tmp_path / "out").chmod(mode)
            code = main(line.split())
        return code, (tmp_path / "out").stat().st_mode & 0o777, (tmp_path / "out").read_text()

    return run


@pytest.mark.parametrize(
    "line",
    [
        "access add prometheus --role reader",
        "access add pat --role operator --link --to {folder}",
        "access renew operator",
        "access renew operator --link --to {folder}",
        "access show {file} --token",
        "access recover --data-dir {peer.data_dir} --peer {peer.peer_address}",
        "peers invite",
    ],
)
def test_a_public_file_becomes_private(redirected, line):
    code, mode, text = redirected(line)
    assert (code, mode) == (0, 0o600)
    assert "gaia_" in text or "gaia-join" in text


def test_the_address_that_registers_an_lms_becomes_private(redirected):
    assert redirected("access add pages --role door --to {folder}")[0] == 0
    code, mode, text = redirected("lms add moodle")
    assert (code, mode, "/lti/register/" in text) == (0, 0o600, True)


def test_the_output_of_init_becomes_private(redirected):
    """It has the recovery key, the join token and teachers' links."""
    assert redirected("init --root {folder}")[1] == 0o600


def test_a_group_keeps_its_access_and_other_output_its_mode(redirected):
    assert redirected("access show {file} --token", 0o640)[:2] == (0, 0o640)
    assert redirected("access add web --role reader --to {folder}")[:2] == (0, 0o644)
    assert redirected("access renew web --to {folder}")[:2] == (0, 0o644)
    assert redirected("init --root {folder} --dry-run")[1] == 0o644
    assert redirected("up --no-web --base-port 1 --data-dir {folder}")[:2] == (2, 0o644)


def test_an_output_that_is_no_file_keeps_its_mode(tmp_path):
    """Others use it too, as with /dev/null."""
    os.mkfifo(pipe := tmp_path / "pipe")
    pipe.chmod(0o666)
    with open(os.open(pipe, os.O_RDWR), "w") as file, redirect_stdout(file):
        print_or_withhold("gaia_token", "see tokens.json")
    assert pipe.stat().st_mode & 0o777 == 0o666


def test_the_output_of_the_web_demo_becomes_private(redirected, monkeypatch):
    """It has the links of the teachers and the operator."""
    monkeypatch.setattr(demo_web, "write_export", Mock(side_effect=StartupError("no further")))
    assert redirected("demo --web --cluster {peer.address}")[:2] == (1, 0o600)


def test_the_links_to_the_pages_of_a_secure_cluster_are_no_secret(redirected, monkeypatch):
    async def serve(config, tokens, announce):
        announce("127.0.0.1:1")

    replace_everywhere(monkeypatch, "gaia_grpc.web.server.serve", serve)
    monkeypatch.setattr("gaia_grpc.cli.web.configure_logs", lambda *_: None)
    code, mode, text = redirected("web --secret-file {folder}/web.secret")
    assert (code, mode, "/cluster#TOKEN" in text) == (0, 0o644, True)


async def test_the_first_peer_says_which_of_its_files_are_secret(cluster, capsys):
    data_dir, printed = cluster.peer("n1").data_dir, []
    tell_others(SimpleNamespace(data_dir=data_dir))
    await until(lambda: printed.append(capsys.readouterr().out) or "gaia-join" in printed[-1])
    assert f"credentials are in {data_dir}/operator.json" in "".join(printed)
    assert f"a copy of {data_dir}/tls is a peer and an operator" in "".join(printed)


@pytest.fixture
def foreign_file(monkeypatch):
    def refuse(*_):
        raise PermissionError(1, "Operation not permitted")

    monkeypatch.setattr(os, "fchmod", refuse)


@pytest.mark.usefixtures("foreign_file")
def test_no_token_is_made_for_a_public_file_of_another_user(redirected, capsys):
    assert redirected("access renew operator --now") == (2, 0o644, "")
    assert "chmod 600" in capsys.readouterr().err
    assert redirected("access list")[0] == 0  # the old token still works


@pytest.mark.usefixtures("foreign_file")
def test_a_server_leaves_its_secret_out_of_such_a_file(tmp_path):
    with (tmp_path / "log").open("w") as file, redirect_stdout(file):
        (tmp_path / "log").chmod(0o644)
        print_or_withhold("gaia_token", "see tokens.json")
    text = (tmp_path / "log").read_text()
    assert ("gaia_token" in text, "see tokens.json" in text) == (False, True)


@pytest.mark.parametrize(
    ("line", "secret"),
    [
        ("web --cluster 127.0.0.1:{0} --listen 127.0.0.1:{1}", "/cluster#"),
        ("serve --secure --listen 127.0.0.1:{0} --peer-listen 127.0.0.1:{1}", "gaia-join"),
        ("up --peers 1 --no-grader --base-port {base} --web-port {1}", "/cluster#"),
    ],
    ids=["web", "serve", "up"],
)
def test_the_log_of_a_server_becomes_private(tmp_path, line, secret):
    words = line.format(*free_ports(2), base=free_base_port()).split()
    with (log := tmp_path / "log").open("w") as file:
        log.chmod(0o644)
        command = "-m", "gaia_grpc", *words
        with start_python(*command, cwd=tmp_path, env=peer_environment(), stdout=file) as server:
            try:
                asyncio.run(until(lambda: secret in log.read_text() or server.poll() is not None))
            finally:
                server.terminate()
    assert secret in log.read_text()
    assert log.stat().st_mode & 0o777 == 0o600
