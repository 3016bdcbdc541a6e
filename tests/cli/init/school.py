"""Machines for `gaia init`: each is a folder with a loopback address, and all mount one share."""

import io
import os
import random
import re
import shlex
import shutil
import signal
import subprocess
import sys
from contextlib import redirect_stderr, redirect_stdout, suppress
from pathlib import Path
from typing import NamedTuple

from gaia_grpc.cli.main import main
from gaia_grpc.testing.guard import GUARD
from gaia_grpc.tls.certificates import make_ca, make_key, make_peer_certificate
from tests.support.certificates import now
from tests.support.pages import ROOT

NAME = "gaia.oak.example"
URL = f"https://{NAME}" if os.geteuid() == 0 else f"https://{NAME}:8443"
"""Only root may listen on port 443."""
TLS = ("--url", URL, "--tls-cert", "fullchain.pem", "--tls-key", "privkey.pem")
STUDENTS = {"s-1": "Ana Berg", "s-2": "Ben Ott", "s-3": "Cem Ay"}


class Done(NamedTuple):
    code: int
    said: str

    @property
    def token(self):
        [found] = re.findall(r"gaia init --join-token (gaia-join\S+)", self.said)
        return found

    @property
    def key(self):
        [found] = re.findall(r"^    ((?:\w{4}-){6}\w{4})\s*$", self.said, re.M)
        return found


class Machine:
    def __init__(self, folder, host, server, module):
        self.host, self.root = host, folder / host
        self._share, self._systemctl = folder / "share", folder / f"systemctl-{host}"
        program = (sys.executable, "-SP", "-m", "tests.cli.init.systemctl")
        line = shlex.join(["env", f"PYTHONPATH={ROOT}", *program, server, module, str(self.root)])
        self._systemctl.write_text(f'#!/bin/sh\nexec {line} "$@"\n')
        self._systemctl.chmod(0o755)
        self._watched = set()
        self._mount()

    def _mount(self):
        self._share.mkdir(exist_ok=True)
        (self.root / "mnt").mkdir(parents=True)
        (self.root / "mnt/backup").symlink_to(self._share)

    @property
    def flags(self):
        return ["--root", str(self.root), "--systemctl", str(self._systemctl)]

    def gaia(self, *words):
        """Runs a command as if on this machine."""
        if words[0] == "init":
            words = (*words, *self.flags)
        else:
            words = [re.sub("^/(var|mnt|etc)/", rf"{self.root}/\1/", each) for each in words]
        with redirect_stdout(io.StringIO()) as said, redirect_stderr(said):
            try:
                return Done(main(words), said.getvalue())
            finally:
                self._watch()

    def init(self, *flags):
        done = self.gaia("init", *flags)
        assert done.code == 0, done.said
        return done

    def write(self, *flags):
        """Runs `gaia init` without a systemctl, so that it only writes files."""
        with redirect_stdout(io.StringIO()) as said, redirect_stderr(said):
            return Done(main(["init", "--root", str(self.root), *flags]), said.getvalue())

    def ids(self):
        """Returns the ids of each user and its group."""
        rows = (line.split(":") for line in (self.root / "etc/passwd").read_text().splitlines())
        return {"root": (0, 0)} | {row[0]: (int(row[2]), int(row[3])) for row in rows}

    def owner(self, path):
        """Returns USER:GROUP of a file."""
        found, ids = (self.root / path).stat(), self.ids()
        [user] = (name for name in ids if ids[name][0] == found.st_uid)
        [group] = (name for name in ids if ids[name][1] == found.st_gid)
        return f"{user}:{group}"

    def accepts(self, credentials):
        """Returns whether the cluster takes the token in this text of a credentials file."""
        (self.root / "tried.json").write_text(credentials)
        done = self.gaia("access", "list", "--credentials", str(self.root / "tried.json"))
        assert done.code == 0 or "token" in done.said, done.said
        return done.code == 0

    def systemctl(self, *words):
        code = subprocess.run([self._systemctl, *words], check=False).returncode
        self._watch()
        return code

    def _watch(self):
        """Notes the units' processes, which must end with the test's process at the latest."""
        texts = (each.read_text() for each in self.root.glob("run/units/*.pid"))
        running = {int(text) for text in texts if text and _runs_below(int(text), self.root)}
        for pid in self._watched - running:
            GUARD.forget(pid)
        for pid in running - self._watched:
            GUARD.watch(pid)
        self._watched = running

    def power_off(self):
        self._watch()
        for pid in self._watched:
            with suppress(ProcessLookupError):
                os.kill(pid, signal.SIGKILL)
        for file in self.root.glob("run/units/*.pid"):
            self.systemctl("stop", file.stem)
        self._watch()

    def lose_disk(self):
        self.power_off()
        shutil.rmtree(self.root)
        self._mount()

    def state(self):
        """Returns all that a run may change: files with their times, and the calls of systemctl."""
        paths = [
            *(path for folder in ("etc", "usr") for path in (self.root / folder).rglob("*")),
            *self.root.glob("run/units/calls"),
            *self._share.rglob("*"),
        ]
        return {path: (path.lstat().st_ino, path.lstat().st_mtime_ns) for path in paths}


def _runs_below(pid, root):
    """Returns whether the process is still that of a unit: a freed id may be another's."""
    try:
        return Path(f"/proc/{pid}/fd/1").readlink().is_relative_to(root.resolve())  # its log
    except OSError:
        return False


def make_machines(folder, count, server="", module="gaia_grpc"):
    """Returns machines whose addresses no other test has, so that all can use the usual ports.

    With the socket of a `command_server`, their units are its forks, and run `module`.
    """
    draw = random.SystemRandom()
    network = f"127.{draw.randrange(2, 250)}.{draw.randrange(250)}"
    return [Machine(folder, f"{network}.{11 + at}", server, module) for at in range(count)]


def answering(monkeypatch, *answers):
    """Makes the input a terminal, at which somebody types these lines."""
    terminal = io.StringIO("".join(f"{each}\n" for each in answers))
    terminal.isatty = lambda: True
    monkeypatch.setattr("sys.stdin", terminal)


def write_inputs(folder):
    """Writes the files that the operator brings along."""
    pair = make_peer_certificate(make_ca(now()), make_key(), "pages", [NAME], now())
    (folder / "fullchain.pem").write_bytes(pair.certificate)
    (folder / "privkey.pem").write_bytes(pair.key)
    (folder / "client-secret").write_text("a secret: 100%\n")
    tables = {
        "users": [
            "sourcedId,role,givenName,familyName,email,password,username",
            "t-1,teacher,Kim,Oakley,kim@oak.example,hunter2,",
            "t-2,teacher,Lee,Lind,lee@oak.example,,t-1",  # her user name is Kim's id
            *(f"{each},student,{name.replace(' ', ',')},," for each, name in STUDENTS.items()),
        ],
        "enrollments": [
            "classSourcedId,userSourcedId,role",
            *(f"5b,{each},teacher" for each in ("t-1", "t-2")),
            *(f"5b,{each},student" for each in STUDENTS),
        ],
        "classes": ["sourcedId,title", "5b,5b Maths"],
    }
    (folder / "export").mkdir()
    for name, lines in tables.items():
        (folder / "export" / f"{name}.csv").write_text("\n".join(lines) + "\n")
    shutil.make_archive(str(folder / "export"), "zip", folder / "export")
