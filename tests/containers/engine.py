"""Starts the private Docker Engine of engine.sh, which stops even if this process is killed."""

import os
import shlex
import shutil
import subprocess
import sys
import tempfile
from contextlib import contextmanager
from pathlib import Path

from tests.containers.downloads import BASE_IMAGE, WHEELS, download_base, download_engine
from tests.systemd.containers import children
from tests.systemd.image import run

HOST_PACKAGES = {
    "mmdebstrap": "mmdebstrap", "runc": "runc", "iptables": "iptables", "ip": "iproute2",
    "dnsmasq": "dnsmasq-base", "unshare": "util-linux", "nsenter": "util-linux", "git": "git",
}  # fmt: skip
PROGRAMS = {
    "bin": (
        "docker", "dockerd", "docker-proxy", "docker-init", "containerd", "containerd-shim-runc-v2"
    ),
    ".docker/cli-plugins": ("docker-buildx", "docker-compose"),
}  # fmt: skip


def refuse(reason):
    sys.exit(f"error: this machine can't run a private Docker Engine: {reason.strip()}")


def require_success(what, *command):
    done = subprocess.run(command, capture_output=True, text=True, check=False)
    if done.returncode:
        refuse(f"it can't {what}: {done.stderr}")


def check_machine():
    if sys.platform != "linux" or os.geteuid() != 0:
        refuse("it needs root on Linux")
    if missing := {package for name, package in HOST_PACKAGES.items() if not shutil.which(name)}:
        refuse(f"programs are missing (apt install {' '.join(sorted(missing))})")
    namespaces = ("--mount", "--net", "--cgroup", "--pid", "--fork", "--mount-proc")
    require_success("create namespaces", "unshare", *namespaces, "true")


@contextmanager
def open_engine():
    """Yields a temporary folder. Its script `enter` runs a command in the engine's namespaces."""
    programs, base = download_engine(), download_base()
    folder = Path(tempfile.mkdtemp(prefix="gaia-containers-"))
    _link_programs(programs, folder)
    # No other variable is passed on, since it could name another engine, a proxy or a cluster.
    variables = {
        "PATH": f"{folder}/bin:{Path(sys.executable).parent}:{os.environ['PATH']}",
        "HOME": str(folder),
        "LANG": "C.UTF-8",
        "TERM": os.environ.get("TERM", "dumb"),
        "GRPC_VERBOSITY": "NONE",
        "DOCKER_HOST": "unix:///run/gaia-containers.sock",
        "DOCKER_CLI_HINTS": "false",
        "ENGINE_FOLDER": str(folder),
    }
    pipes = {"stdin": subprocess.PIPE, "stdout": subprocess.PIPE, "stderr": subprocess.STDOUT}
    command = [Path(__file__).with_name("engine.sh"), folder]
    # In its own session, Ctrl-C can't interrupt its cleanup.
    engine = subprocess.Popen(command, env=variables, text=True, start_new_session=True, **pipes)
    try:
        _wait_until_ready(engine)
        _write_enter(folder, engine.pid, variables)
        _import_base(folder / "enter", base)
        yield folder
    finally:
        output, _ = engine.communicate()
    if engine.returncode:
        sys.exit(f"error: the engine's cleanup failed: {output}")


def _wait_until_ready(engine):
    output = ""
    for line in engine.stdout:
        if line == "ready\n":
            return
        output += line
    refuse(output)


def _link_programs(root, folder):
    sources = [root / "usr" / each for each in ("libexec/docker/cli-plugins", "bin", "sbin")]
    for place, names in PROGRAMS.items():
        (folder / place).mkdir(parents=True)
        for name in names:
            found = shutil.which(name, path=os.pathsep.join(map(str, sources)))
            (folder / place / name).symlink_to(found)


def _write_enter(folder, script_pid, variables):
    [holder] = children(script_pid)
    [unshare] = children(holder)
    [init] = children(unshare)
    enter = ("nsenter", f"--target={init}", "--mount", "--net", "--pid")
    env = ("env", "-i", f"--chdir={folder}/gaia", *map("=".join, variables.items()))
    (folder / "gaia").mkdir()
    (folder / "enter").write_text(f'#!/bin/sh\nexec {shlex.join((*enter, *env))} "$@"\n')
    (folder / "enter").chmod(0o700)


def _import_base(enter, base):
    """The build has no network, so the image's pip reads a folder of wheels."""
    variables = "ENV PATH=/opt/python/bin:/usr/sbin:/usr/bin PIP_NO_INDEX=1 PIP_FIND_LINKS=/wheels"
    pack = ("tar", "--create", "-C", str(base), ".", "-C", str(WHEELS.parent), WHEELS.name)
    load = ("docker", "import", "--change", variables, "-", BASE_IMAGE)
    run(enter, "bash", "-o", "pipefail", "-c", f"{shlex.join(pack)} | {shlex.join(load)}")
    require_success("start a container", enter, "docker", "run", "--rm", BASE_IMAGE, "true")
