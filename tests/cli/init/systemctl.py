"""A stand-in for systemctl: `systemctl SERVER MODULE ROOT VERB [UNIT]` runs the units below ROOT.

It runs a unit's own command lines with its drop-ins, environment files and credentials. It knows
nothing of users and the sandbox; tests/systemd has those. If SERVER is not empty, it is the socket
of a `command_server`, whose forks run MODULE in place of `gaia`.
"""

import os
import re
import signal
import sys
import time
from pathlib import Path

SERVER, MODULE, ROOT, VERB = sys.argv[1], sys.argv[2], Path(sys.argv[3]), sys.argv[4]
NAME = sys.argv[-1]
STATE = ROOT / "run/units"
PID, LOG = STATE / f"{NAME}.pid", STATE / f"{NAME}.log"
UNIT = ROOT / "etc/systemd/system" / NAME
ENABLED = ROOT / "etc/systemd/system/enabled" / NAME


def pairs(path):
    lines = (line for line in path.read_text().splitlines() if not line.startswith("#"))
    return dict(line.split("=", 1) for line in lines if "=" in line)


def is_active():
    if NAME.endswith(".timer") or not PID.exists():
        return PID.exists()
    try:
        return Path(f"/proc/{PID.read_text()}/stat").read_text().rpartition(")")[2][1] != "Z"
    except OSError:
        return False


def stop():
    if is_active() and not NAME.endswith(".timer"):
        os.kill(int(PID.read_text()), signal.SIGTERM)
        while is_active():
            time.sleep(0.02)
    PID.unlink(missing_ok=True)


def run(command, **options):
    import subprocess

    from tests.support.command_fork import start_fork

    program, *words = command
    if SERVER and program == str(Path(sys.executable).with_name("gaia")):
        return start_fork(SERVER, ["-m", MODULE, *words], **options)
    return subprocess.Popen(command, **options)


def start():
    # Most calls start nothing, and these imports would be a third of their time.
    import shlex
    import shutil
    import socket
    import subprocess

    if NAME.endswith(".timer"):
        PID.write_text("")
        return 0
    unit, variables = pairs(UNIT), {"PATH": os.defpath}
    for drop_in in sorted(UNIT.with_name(f"{NAME}.d").glob("*.conf")):
        unit |= pairs(drop_in)
    if "LoadCredential" in unit:
        name, source = unit["LoadCredential"].split(":")
        folder = ROOT / "run/credentials" / NAME
        folder.mkdir(parents=True, exist_ok=True)
        shutil.copyfile(source, folder / name)  # a missing file fails the start
        variables["CREDENTIALS_DIRECTORY"] = str(folder)
    file = Path(unit["EnvironmentFile"].removeprefix("-"))
    variables |= pairs(file) if file.exists() else {}
    command = []
    for word in shlex.split(unit["ExecStart"]):
        if re.fullmatch(r"\$\w+", word):
            command += shlex.split(variables.get(word[1:], ""))
        else:
            command.append(re.sub(r"\$\{(\w+)\}", lambda found: variables.get(found[1], ""), word))
    with socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM) as manager, LOG.open("ab") as log:
        manager.bind("")
        manager.settimeout(0.05)
        variables["NOTIFY_SOCKET"] = f"@{manager.getsockname()[1:].decode()}"
        place = {"cwd": unit.get("WorkingDirectory", "/"), "umask": int(unit["UMask"], 8)}
        streams = {"stdin": subprocess.DEVNULL, "stdout": log, "stderr": log}
        process = run(command, env=variables, start_new_session=True, **place, **streams)
        if unit.get("Type") == "oneshot":
            return process.wait()
        PID.write_text(str(process.pid))
        while unit.get("Type") == "notify" and not is_ready(manager):
            if process.poll() is not None:
                return 1
    if "ExecStartPost" in unit:
        subprocess.run(shlex.split(unit["ExecStartPost"].removeprefix("+")), check=True)
    return 0


def is_ready(manager):
    try:
        return b"READY=1" in manager.recv(4_096)
    except TimeoutError:
        return False


def main():
    STATE.mkdir(parents=True, exist_ok=True)
    if VERB == "is-active":
        return not is_active()
    if VERB == "is-enabled":
        return not ENABLED.exists()
    if VERB == "status":
        print(*LOG.read_text().splitlines()[-10:], sep="\n")
        return 0
    with (STATE / "calls").open("a") as calls:
        print(*sys.argv[4:], file=calls)
    if VERB == "enable":
        assert "[Install]" in UNIT.read_text()
        ENABLED.parent.mkdir(exist_ok=True)
        ENABLED.touch()
    elif VERB in ("stop", "disable"):
        stop()
        if VERB == "disable":
            ENABLED.unlink()
    elif VERB in ("start", "restart"):
        if VERB == "restart":
            stop()
        return 0 if is_active() else start()
    else:
        assert VERB == "daemon-reload"
    return 0


sys.exit(main())
