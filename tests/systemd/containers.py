"""Machines with a live systemd, on a network that leads nowhere.

All of it lives in the mount, network and PID namespaces of one process, which ends when its input
closes. So the kernel removes everything, even if pytest is killed. The machines share the host's
clock, and lack the right to set it.
"""

import os
import shlex
import shutil
import signal
import subprocess
import sys
import time
from contextlib import contextmanager
from pathlib import Path

import pytest

from tests.cli.init.school import NAME, Done
from tests.support.shared_bytecode import share_bytecode
from tests.systemd.image import CACHE, TIMEOUT_S, build_debian, download_python, run

KEEPER = """
unshare --mount --net --pid --fork --kill-child --mount-proc \
    sh -c 'mount -t tmpfs none /run && echo ready && exec cat'
find "$@" -depth -type d -exec rmdir {} +
"""
"""Holds the namespaces, and then removes the cgroups, which would outlive them."""
VARIABLES = (
    "HOME=/root", "LANG=C.UTF-8", "PATH=/usr/local/bin:/usr/sbin:/usr/bin",
    "PIP_NO_INDEX=1", "PIP_FIND_LINKS=/srv/wheels", "SYSTEMD_PAGER=",
    "PYTHONPATH=/srv/bytecode", "CONDA_PKGS_DIRS=/srv/conda/pkgs", "MAMBA_OFFLINE=true",
)  # fmt: skip
PATIENCE_S = 180
POLL_S, MAX_POLL_S = 0.5, 5.0


def refuse(why):
    pytest.skip(f"can't boot containers here: {why}")


def wait_until(look):
    """Polls, since nothing in a machine sends an event to the test."""
    began_s = time.monotonic()
    while not look():
        if (waited_s := time.monotonic() - began_s) > PATIENCE_S:
            raise TimeoutError
        time.sleep(min(POLL_S + waited_s / 5, MAX_POLL_S))  # each look starts processes


def children(pid):
    try:
        return Path(f"/proc/{pid}/task/{pid}/children").read_text().split()
    except OSError:
        return []


def own_cgroups():
    """Returns this process's folder in each hierarchy that systemd uses."""
    top = Path("/sys/fs/cgroup")
    trees = {"name=systemd": top / "systemd", "": top / "unified"}
    if (top / "cgroup.procs").exists():
        trees = {"": top}
    lines = (line.split(":", 2) for line in Path("/proc/self/cgroup").read_text().splitlines())
    found = [trees[kind] / path.lstrip("/") for _, kind, path in lines if kind in trees]
    return [each for each in found if each.is_dir()]


@contextmanager
def open_network(folder):
    """Yields a `Network`, or skips the test."""
    if sys.platform != "linux" or os.geteuid() != 0:
        refuse("that takes root on Linux")
    if missing := [name for name in ("unshare", "nsenter", "ip") if not shutil.which(name)]:
        refuse(f"{missing[0]} is missing")
    cgroups = [each / f"gaia-test-{os.getpid()}" for each in own_cgroups()]
    if not cgroups or not all(os.access(each.parent, os.W_OK) for each in cgroups):
        refuse("no cgroup can be made")
    pipes = {"stdin": subprocess.PIPE, "stdout": subprocess.PIPE, "stderr": subprocess.STDOUT}
    command = ["sh", "-c", KEEPER, "keeper", *cgroups]
    with subprocess.Popen(command, text=True, start_new_session=True, **pipes) as keeper:
        network = None
        try:
            if (said := keeper.stdout.readline()) != "ready\n":
                refuse(said)
            [holder] = children(children(keeper.pid)[0])
            network = Network(folder, holder, cgroups)
            yield network
        finally:
            keeper.communicate(timeout=PATIENCE_S)
            for machine in network.machines if network else ():
                if machine.process:
                    machine.process.wait(PATIENCE_S)
    assert not [each for each in cgroups if each.exists()]


class Network:
    """Three machines on a bridge. `folder` has what all see: share, origin, inputs, bytecode."""

    def __init__(self, folder, holder, cgroups):
        self.folder, self.cgroups, self.debian = folder, cgroups, build_debian()
        self.conda = download_python()
        (folder / "bytecode").mkdir()
        share_bytecode(folder / "bytecode")
        self.inside = ("nsenter", f"--target={holder}", "--mount", "--net", "--pid")
        self.machines = [Machine(self, number) for number in (1, 2, 3)]
        self.try_("ip link add bridge0 up type bridge")
        for each in self.machines:
            self.try_(
                f"ip netns add {each.name}",
                f"ip link add {each.name} up master bridge0 type veth peer eth0 netns {each.name}",
                f"ip -n {each.name} address add {each.host}/24 dev eth0",
                f"ip -n {each.name} link set eth0 up",
                f"ip -n {each.name} link set lo up",
            )

    def try_(self, *lines):
        """Runs commands beside the machines; skips the test if the kernel refuses one."""
        command = [*self.inside, "sh", "-ec", "\n".join(lines)]
        done = subprocess.run(command, capture_output=True, text=True, timeout=PATIENCE_S)
        if done.returncode:
            refuse(done.stderr)


class Machine:
    """Its disk is an overlay, so an empty one costs nothing."""

    def __init__(self, network, number):
        self.name, self.host = f"m{number}", f"10.0.0.1{number}"
        self.disk = network.folder / self.name
        self.process, self._network, self._boots, self._layers = None, network, 0, []

    def insert_disk(self, *layers):
        """Cuts the power, and replaces the disk by one with Debian and these files."""
        self.cut_power()
        shutil.rmtree(self.disk, ignore_errors=True)
        for name in ("files/etc", "files/mnt/backup", "work", "root"):
            (self.disk / name).mkdir(parents=True)
        etc = self.disk / "files/etc"
        (etc / "hosts").write_text(f"127.0.0.1 localhost {self.name}\n10.0.0.11 {NAME}\n")
        (etc / "fstab").write_text("/srv/share/export /mnt/backup none bind,nofail\n")
        self._layers = [*layers, self._network.debian]

    def boot(self):
        network, disk = self._network, self.disk
        self._boots += 1
        cgroups = [each / f"{self.name}-{self._boots}" for each in network.cgroups]
        for each in cgroups:
            each.mkdir(parents=True)
        lower = ":".join(map(str, self._layers))
        overlay = f"lowerdir={lower},upperdir={disk}/files,workdir={disk}/work"
        # The image's own systemd-nspawn, so that the host needs none.
        [loader] = network.debian.glob("usr/lib/*-linux-gnu*/ld-linux*.so.*")
        nspawn = (
            loader, "--library-path", f"{loader.parent}:{loader.parent}/systemd",
            network.debian / "usr/bin/systemd-nspawn", "--boot", f"--directory={disk}/root",
            f"--machine={self.name}", "--register=no", "--keep-unit", "--console=passive",
            "--resolv-conf=off", "--timezone=off", "--link-journal=no",
            "--drop-capability=CAP_SYS_TIME", f"--network-namespace-path=/run/netns/{self.name}",
            f"--bind={network.folder}/share:/srv/share", f"--bind-ro={CACHE}/wheels:/srv/wheels",
            f"--bind={network.folder}/bytecode:/srv/bytecode",
            f"--bind={network.conda}:/srv/conda",
            f"--bind-ro={network.conda}/micromamba:/usr/local/bin/micromamba",
            f"--bind-ro={network.folder}/origin:/srv/origin",
            f"--bind-ro={network.folder}/inputs:/srv/inputs",
        )  # fmt: skip
        script = [
            *(f"echo $$ > {shlex.quote(str(each))}/cgroup.procs" for each in cgroups),
            shlex.join(("mount", "-t", "overlay", "-o", overlay, "disk", f"{disk}/root")),
            f"exec {shlex.join(map(str, nspawn))}",
        ]
        command = [*network.inside, "unshare", "--mount", "sh", "-ec", "\n".join(script)]
        # `gaia init` reserves ports, which is a setting of the machine's own network namespace.
        variables = {"PATH": os.environ["PATH"], "SYSTEMD_NSPAWN_API_VFS_WRITABLE": "network"}
        with (disk / "boot.log").open("w") as log:
            streams = {"stdin": subprocess.DEVNULL, "stdout": log, "stderr": log}
            self.process = subprocess.Popen(command, env=variables, **streams)
        wait_until(lambda: self.process.poll() is not None or self._has_booted())
        if self.process.poll() is not None:
            said = (disk / "boot.log").read_text()
            assert (self.name, self._boots) == ("m1", 1), said
            refuse(said)

    def _init(self):
        """Returns the id of the machine's systemd, which is the grandchild of `nsenter`."""
        return next((pid for each in children(self.process.pid) for pid in children(each)), None)

    def _has_booted(self):
        try:
            if Path(f"/proc/{self._init()}/comm").read_text() != "systemd\n":
                return False
        except OSError:
            return False
        return self.try_("systemctl is-active multi-user.target").code == 0

    def cut_power(self):
        self._stop(signal.SIGKILL)

    def shut_down(self):
        self._stop(signal.SIGRTMIN + 4)

    def _stop(self, number):
        if self.process is not None and self.process.poll() is None:
            os.kill(int(self._init()), number)
            self.process.wait(PATIENCE_S)

    def try_(self, line, typed=None):
        """Runs a line as root, in the clone if there is one; with `typed` in a terminal."""
        if typed is not None:
            line = f"script --quiet --return --command {shlex.quote(line)} /dev/null"
        enter = ("nsenter", f"--target={self._init()}", "--all", "--root", "--wd")
        script = f"cd /root; [ ! -d gaia ] || cd gaia; {line}"
        done = subprocess.run(
            [*enter, "/usr/bin/env", "-i", *VARIABLES, "bash", "-ec", script],
            input="" if typed is None else f"{typed}\n",
            stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT,
            text=True,
            timeout=TIMEOUT_S,
        )
        return Done(done.returncode, done.stdout)

    def run(self, line, typed=None):
        done = self.try_(line, typed)
        assert done.code == 0, f"{self.name}: {line}\n{done.said}\n{self.log()}"
        return done.said

    def log(self):
        return self.try_("journalctl --lines=40 --unit='gaia*'").said

    def wait_for(self, line):
        try:
            wait_until(lambda: self.try_(line).code == 0)
        except TimeoutError:
            self.run(line)

    def save(self, layer, *names):
        """Keeps files that were added to the disk, for `insert_disk`."""
        layer.mkdir()
        run("cp", "--archive", "--parents", *names, layer, cwd=self.disk / "files")
