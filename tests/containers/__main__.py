"""`make containers` and `make containers-shell`: docs/operators/containers.md on a real engine.

downloads.py      the engine and the stand-in for the base image
engine.py, .sh    the engine in its private namespaces
host.py           the operator's machine: the manual's commands, and a client
pods.py           the manifest's pods as containers
kubectl.sh        the manual's `kubectl create secret` and `kubectl exec` for those containers
check_*.py        the tests; pytest does not collect these names by itself, as they need the engine

The tests also upgrade the last release's Compose cluster, and make its open pods secure. The pods
run with their users, memory limits and probes, through an update and a restore. The shell opens in
a temporary copy of the project; ARGS runs a command instead.
"""

import argparse
import signal
import subprocess
import sys
import tempfile
import time
from contextlib import ExitStack
from pathlib import Path

from tests.containers.downloads import CACHE, WHEELS
from tests.containers.engine import check_machine, open_engine
from tests.support.pages import ROOT
from tests.systemd.image import PYTHON, RELEASE, make_repository


def run_beside_engine(command, minutes):
    check_machine()
    print(f"starting Docker Engine (the first run downloads it into {CACHE}) ...", flush=True)
    with ExitStack() as stack:
        with tempfile.TemporaryDirectory() as scratch:
            origin = Path(scratch, "origin")
            if RELEASE not in make_repository(origin, WHEELS, PYTHON):
                sys.exit(f"error: this clone lacks release {RELEASE}: run `git fetch --unshallow`")
            folder = stack.enter_context(open_engine())
            origin.rename(folder / "origin")
        subprocess.run(["git", "clone", "--quiet", "origin", "gaia"], cwd=folder, check=True)
        enter = folder / "enter"
        print(f"ready for {minutes:g} minutes; from another terminal: {enter} bash", flush=True)
        # On SIGHUP, bash restores the terminal's settings.
        limit = ("timeout", "--verbose", "--foreground", "--signal=HUP", "--kill-after=10")
        # If this wait is interrupted, the command ends with the engine's namespaces.
        return subprocess.Popen([enter, *limit, f"{minutes}m", *command]).wait()


def main():
    parser = argparse.ArgumentParser(prog="python -m tests.containers")
    parser.add_argument("--minutes", type=float, default=60, help="stop the engine after this time")
    parser.add_argument("--shell", action="store_true", help="run bash or WORDS, not the tests")
    parser.add_argument("words", nargs="*", help="arguments for pytest, or a command")
    options = parser.parse_args()
    command = options.words or ["bash"]
    if not options.shell:
        checks = sorted(Path(__file__).parent.glob("check_*.py"))
        pytest = (sys.executable, "-m", "pytest", "-v", "-n", "0", "--timeout=1800")
        command = ["env", f"--chdir={ROOT}", *pytest, *checks, *options.words]
    signal.signal(signal.SIGTERM, signal.default_int_handler)
    start_s = time.monotonic()
    try:
        code = run_beside_engine(command, options.minutes)
    except KeyboardInterrupt:
        code = 130
    print(f"stopped after {time.monotonic() - start_s:.0f} s")
    return code


if __name__ == "__main__":
    sys.exit(main())
