"""`gaia init` on machines that were set up by the manual of 0.2.0, whose files are in 0.2.0/."""

import re
import tomllib
from pathlib import Path

from gaia_grpc.cli.init import files

RELEASED = Path(__file__).with_name("0.2.0")


def set_up_by_hand(machine, *, joined=False, variables=False):
    root = machine.root

    def put(name, text):
        text = re.sub("/(etc|var/lib)/gaia", rf"{root}\g<0>", text)
        (root / name).parent.mkdir(parents=True, exist_ok=True)
        (root / name).write_text(text.replace("/opt/gaia/bin/gaia", str(files.program())))

    for unit in RELEASED.glob("gaia*"):
        put(f"etc/systemd/system/{unit.name}", unit.read_text())
    options = re.sub(
        r"10\.0\.0\.11|127\.0\.0\.1", machine.host, (RELEASED / "peer.toml").read_text()
    )
    if joined:
        options = options.replace("secure = true", 'join_token = "gaia-join.long-ago"')
        put("var/lib/gaia/serve.toml", 'secure = true\nnode_id = "n3"\njoin = true\n')
    put("etc/gaia/peer.toml", options)
    put("var/lib/gaia/raft.db", "")
    if variables:
        put("etc/gaia/pages.json", "{}")
        put("etc/gaia/web.env", "GAIA_CREDENTIALS=/etc/gaia/pages.json\n")
        put("etc/gaia/backup.env", "GAIA_CREDENTIALS=/var/lib/gaia/operator.json\n")


def adopt(machine):
    done = machine.write()
    assert done.code == 0, done.said
    return done.said, tomllib.loads((machine.root / "etc/gaia/peer.toml").read_text())


def adopt_and_take_new_files(machine):
    """Takes the upgrade step of the changelog."""
    said, _ = adopt(machine)
    offered = list(machine.root.rglob("*.new"))
    assert said.count("has your edits") == len(offered) > 0
    for new in offered:
        new.replace(new.with_suffix(""))
    said_again, options = adopt(machine)
    assert "recovery key" not in said
    return said_again, options


def test_the_first_machine_gets_todays_files_and_no_key(machines):
    machine = machines[0]
    set_up_by_hand(machine, variables=True)
    said, options = adopt_and_take_new_files(machine)
    assert (options["bootstrap"], "has your edits" in said, "recovery key" in said) == (False,) * 3
    units = machine.root / "etc/systemd/system"
    assert "--also" in (units / "gaia-backup.service").read_text()
    assert "04:30" in (units / "gaia-backup.timer").read_text()
    assert "$WEB_OPTIONS" in (units / "gaia-web.service").read_text()
    assert "backup.json" in (machine.root / "etc/gaia/backup.env").read_text()


def test_a_joined_machine_keeps_its_name_and_gets_no_pages(machines):
    machine = machines[0]
    set_up_by_hand(machine, joined=True)
    _, options = adopt_and_take_new_files(machine)
    assert (options["node_id"], options["secure"], "join_token" in options) == ("n3", True, False)
    assert {each.name for each in (machine.root / "etc/gaia").iterdir()} == {
        "peer.toml",
        "init.json",
    }


def test_edits_stay(machines):
    for machine, joined in zip(machines, (False, True), strict=False):
        set_up_by_hand(machine, joined=joined)
        for name in ("etc/gaia/peer.toml", "etc/systemd/system/gaia.service"):
            with (machine.root / name).open("a") as file:
                file.write("# mine\n")
        said, options = adopt(machine)
        assert said.count("has your edits") == 2
        assert ("join_token" in options, "add `bootstrap = false`" in said) == (joined, not joined)
