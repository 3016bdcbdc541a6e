"""All supported versions of protobuf write the same bytes.

Hashes of the state and digests of requests rest on these bytes, and peers of one cluster may run
different versions. Protobuf promises no such thing, so each new version is tried: the newest one is
downloaded in every run. `GAIA_LONG=1` tries all versions.
"""

import os
import re
import subprocess
import sys
import tomllib
from pathlib import Path

import pytest

ROOT = Path(__file__).resolve().parents[2]
DEPENDENCIES = tomllib.loads((ROOT / "pyproject.toml").read_text())["project"]["dependencies"]
[SUPPORTED] = [line for line in DEPENDENCIES if re.match(r"protobuf\b", line)]
OLDEST = "7.35.1"
"""The last release allows it, and its peers share a cluster with ours during an upgrade."""
PIP = (sys.executable, "-m", "pip", "--disable-pip-version-check")
REPLAY = """
import hashlib, google.protobuf
from tests.state.snapshot_checks import busy_log, whole
machine = busy_log(7).machine
snapshot = hashlib.sha256(whole(machine))
print(google.protobuf.__version__, machine.state_hash()[1].hex(), snapshot.hexdigest())
"""


def pip(*arguments: str) -> str:
    """Runs pip; skips the test if it can't download."""
    done = subprocess.run([*PIP, *arguments], capture_output=True, text=True, check=False)
    if done.returncode:
        pytest.skip(f"pip: {done.stderr.strip().splitlines()[-1]}")
    return done.stdout


def replay(*paths: Path) -> list[str]:
    """Builds a log with the protobuf in `paths`; returns its version and the hashes."""
    path = os.pathsep.join(map(str, (*paths, ROOT, ROOT / "generated")))
    done = subprocess.run(
        [sys.executable, "-c", REPLAY],
        env={"PYTHONPATH": path, "PATH": os.environ["PATH"]},
        capture_output=True,
        text=True,
        check=True,
    )
    return done.stdout.split()


def versions() -> list[str]:
    """Returns what pip is asked for: the oldest and the newest supported version, or all."""
    if not os.environ.get("GAIA_LONG"):
        return [f"protobuf=={OLDEST}", SUPPORTED]
    listed = re.findall(r"\d+(?:\.\d+)+", pip("index", "versions", "protobuf").partition(":")[2])
    newer = listed[: listed.index(OLDEST) + 1]
    return [f"protobuf=={version}" for version in dict.fromkeys(newer)]


@pytest.mark.slow
def test_each_version_of_protobuf_gives_the_same_hashes(tmp_path: Path) -> None:
    _, *expected = replay()
    tried = {}
    for number, wanted in enumerate(versions()):
        folder = tmp_path / str(number)
        pip("install", "--quiet", "--no-deps", "--target", str(folder), wanted)
        version, *found = replay(folder)
        tried[version] = found
    assert OLDEST in tried
    assert len(tried) > 1
    assert [version for version, found in tried.items() if found != expected] == []
