"""The doctor warns of a NATS server that lacks the recommended settings."""

import pytest

from gaia_grpc.cli.upkeep import nats_config
from gaia_grpc.cli.upkeep.nats_config import check_nats
from gaia_grpc.testing.nats_servers import NatsServers
from tests.deploy.readers import DEPLOY

SHIPPED = DEPLOY / "nats" / "nats-server.conf"


def installed(folder, text):
    (folder / "password.conf").write_text('GAIA_NATS_PASSWORD: "secret"')
    (file := folder / "nats.conf").write_text(text)
    return file


def test_the_shipped_file_has_the_settings_of_the_tests(tmp_path):
    assert not check_nats(installed(tmp_path, SHIPPED.read_text())).warning
    tested = NatsServers(tmp_path, range(1, 7)).cluster_settings("s1")
    assert (
        'ping_interval: "{ping_interval}"\n  ping_max: {ping_max}'.format(**tested)
        in SHIPPED.read_text()
    )


@pytest.mark.parametrize(
    ("old", "new", "advice"),
    [
        ('  ping_interval: "1s"', '  # ping_interval: "1s"', "ping_interval"),
        ('"1s"', '"30s"', "ping_interval"),
        ("ping_max: 2", "ping_max = 5", "ping_interval"),
        ("sync_interval: always", 'sync_interval: "2m"', "sync_interval"),
        ('ping_interval: "1s"', "PING_INTERVAL 1", ""),
        ("cluster {", '"cluster": { tls { timeout: 2 }', ""),
        ("\n", "\r\n", ""),
    ],
)
def test_it_reads_the_usual_spellings(old, new, advice, tmp_path):
    found = check_nats(installed(tmp_path, SHIPPED.read_text().replace(old, new)))
    assert (found.well, found.warning) == (True, bool(advice))
    assert advice in found.text


def test_pings_for_clients_do_not_count_and_included_files_do(tmp_path):
    file = tmp_path / "nats.conf"
    file.write_text(
        'ping_interval: "1s"\njetstream { sync: always }\ncluster {\n include ./more\n}'
    )
    assert "can't be read" in check_nats(file).text
    (tmp_path / "more").write_text("name: gaia")
    assert "under cluster" in check_nats(file).text
    (tmp_path / "more").write_text('ping_interval: "500ms"')
    assert not check_nats(file).warning


def test_without_a_file_it_names_the_settings_and_the_option(monkeypatch):
    monkeypatch.setattr(nats_config, "USUAL_FILES", ())
    found = check_nats(None)
    assert (found.well, found.warning) == (True, True)
    assert "--nats-config" in found.text
