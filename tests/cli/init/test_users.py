"""Which user runs each program, and who owns its files. tests/systemd tries them in the units."""

import os

import pytest

from gaia_grpc.cli.init import users
from tests.cli.init.school import TLS

pytestmark = pytest.mark.skipif(os.geteuid() != 0, reason="only root can give files away")

UNITS = "etc/systemd/system"


@pytest.fixture
def machine(machines):
    (machines[0].root / "etc").mkdir()
    names = enumerate(("gaia", "gaia-web", "gaia-worker", "gaia-backup"), 61_000)
    rows = (f"{name}:x:{number}:{number + 10}::/:/bin/false\n" for number, name in names)
    (machines[0].root / "etc/passwd").write_text("".join(rows))
    assert machines[0].write("--new", "--host", machines[0].host, *TLS).code == 0
    return machines[0]


def again(machine, *flags):
    done = machine.write("--new", *flags)
    assert done.code == 0, done.said
    return done.said


def add(machine, name, text, user="root", group="gaia"):
    """Adds text to a file, which is the operator's secret if it is new."""
    path, ids = machine.root / name, machine.ids()
    path.parent.mkdir(exist_ok=True)
    if not path.exists():
        path.touch(0o640)
        os.chown(path, ids[user][0], ids[group][1])
    path.write_text(path.read_text() + text)
    return path


def user_of(machine, unit):
    return (machine.root / UNITS / f"{unit}.service").read_text().split("\nUser=")[1].split()[0]


def test_a_file_of_the_operator_goes_to_the_program_that_names_it(machine):
    key = add(machine, "etc/gaia/model.key", "secret", "gaia")
    add(machine, "etc/gaia/worker.env", f"WORKER_OPTIONS=--key-file={key}\n")
    add(machine, "etc/gaia/lti.pem", "secret")
    add(machine, "etc/gaia/doors.toml", 'lti_key_file = "lti.pem"\n')
    add(machine, "etc/gaia/unnamed", "secret")
    pair = (machine.root / "etc/gaia" / name for name in ("pages.pem", "pages.key"))
    add(machine, "etc/gaia/peer.toml", 'tls_cert = "{}"\ntls_key = "{}"\n'.format(*pair))
    assert "shares its user" not in again(machine)
    names = ("model.key", "lti.pem", "unnamed", "pages.key", "worker.env")
    assert [machine.owner(f"etc/gaia/{name}") for name in names] == [
        "root:gaia-worker", "root:gaia-web", "root:gaia", "gaia:gaia-web", "root:gaia-backup",
    ]  # fmt: skip


def test_a_program_keeps_the_old_user_while_it_needs_a_file_of_that_one(machine):
    key = add(machine, "srv/model.key", "secret")
    add(machine, f"{UNITS}/gaia-worker.service.d/own.conf", f"[Service]\nEnvironment=KEY={key}\n")
    assert f"the user gaia-worker may not use {key}" in again(machine)
    assert (user_of(machine, "gaia-worker"), user_of(machine, "gaia-web")) == ("gaia", "gaia-web")
    os.chown(key, *machine.ids()["gaia-worker"])
    assert "shares its user" not in again(machine)
    assert user_of(machine, "gaia-worker") == "gaia-worker"


@pytest.mark.parametrize(
    ("edited", "grader"), [("gaia-web", "gaia-worker"), ("gaia-backup", "gaia")]
)
def test_an_edited_unit_of_an_earlier_release_can_read_what_it_needs(machine, edited, grader):
    text = f"[Service]\nUser=gaia\nGroup=gaia\nExecStart=/bin/gaia {edited}\n"
    (machine.root / UNITS / f"{edited}.service").write_text(text)
    assert f"{edited}.service: shares its user" in again(machine)
    assert (machine.root / UNITS / f"{edited}.service").read_text() == text
    assert machine.owner("etc/gaia/pages.key") == "root:gaia"
    assert machine.owner("var/lib/gaia-web") == "gaia:gaia"
    assert user_of(machine, "gaia-worker") == grader


def test_further_commands_of_an_earlier_release_keep_their_user_and_its_home(machine):
    drop_in = f"{UNITS}/gaia-backup.service.d/own.conf"
    add(machine, drop_in, "[Service]\nUser=gaia\nExecStartPost=rsync -a . other:\n")
    assert "your further commands" in again(machine)
    assert "\nTemporaryFileSystem" not in (machine.root / UNITS / "gaia-backup.service").read_text()
    add(machine, drop_in, "User=gaia-backup\nGroup=gaia-backup\n")
    assert "shares its user" not in again(machine)
    assert machine.owner("var/lib/gaia-backup") == "gaia-backup:gaia-backup"


def test_a_share_with_a_fixed_owner_keeps_its_backups(machine, monkeypatch):
    os.chown(machine.root / "var/lib/gaia-backup", *machine.ids()["gaia"])
    monkeypatch.setattr(users.os, "chown", lambda *_, **__: None)  # as SMB does
    assert "can't be given to the user gaia-backup" in again(machine)
    assert (user_of(machine, "gaia-backup"), user_of(machine, "gaia-web")) == ("gaia", "gaia-web")


def test_no_link_in_a_programs_folder_gives_it_another_file(machine):
    for target in ("etc/gaia-recovery.key", "var/lib/gaia"):
        (machine.root / "var/lib/gaia-web" / os.path.basename(target)).symlink_to(
            machine.root / target
        )
    again(machine)
    assert machine.owner("etc/gaia-recovery.key") == "root:root"
    assert machine.owner("var/lib/gaia") == "gaia:gaia"
