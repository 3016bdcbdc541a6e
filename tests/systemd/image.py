"""What the containers boot and install from: Debian, wheels, and a repository of the versions."""

import hashlib
import shutil
import subprocess
import sys
import tempfile
from pathlib import Path

import pytest

from tests.support.pages import ROOT
from tests.support.quick_run import few

CACHE = ROOT / ".cache/systemd"
PACKAGES = (
    "systemd,systemd-sysv,systemd-container,dbus,python3,python3-venv,git,iproute2,hostname,mount"
)
SUITE, PYTHON = "bookworm", "3.11"
RELEASES = dict(reversed(few([("0.3.0", "f9eb1102"), ("0.2.0", "c36acfa")], 1)))
"""From which machines are upgraded, the oldest first."""
TODAY = "today"
TIMEOUT_S = 900


def run(*command, **options):
    done = subprocess.run(command, capture_output=True, timeout=TIMEOUT_S, check=False, **options)
    assert done.returncode == 0, f"{command}\n{done.stderr.decode(errors='replace')}"
    return done.stdout


def build_debian():
    """Returns the root of a Debian that has never been booted."""
    root = CACHE / f"{SUITE}-{hashlib.sha256(PACKAGES.encode()).hexdigest()[:8]}"
    if root.exists():
        return root
    if not shutil.which("mmdebstrap"):
        pytest.skip("needs mmdebstrap to boot containers (apt install mmdebstrap)")
    CACHE.mkdir(parents=True, exist_ok=True)
    with tempfile.TemporaryDirectory(dir=CACHE) as scratch:
        Path(scratch).chmod(0o755)
        draft = Path(scratch, "root")
        build = ("mmdebstrap", "--variant=minbase", f"--include={PACKAGES}", SUITE, draft)
        run("unshare", "--mount", *build)  # so that none of its mounts can stay behind
        for name in ("machine-id", "resolv.conf"):
            (draft / "etc" / name).write_text("")
        (draft / "etc/hostname").unlink(missing_ok=True)
        for name in ("apt-daily", "apt-daily-upgrade", "fstrim", "e2scrub_all"):
            (draft / f"etc/systemd/system/{name}.timer").symlink_to("/dev/null")
        draft.rename(root)
    return root


def make_repository(folder):
    """Commits each release that git has, and then the work tree; returns their tags."""
    own = ("git", "-C", folder, "-c", "user.name=test", "-c", "user.email=test@example.org")
    run("git", "init", "--quiet", "--initial-branch=main", folder)
    archives = {}
    for tag, commit in RELEASES.items():
        found = subprocess.run(["git", "archive", commit], cwd=ROOT, capture_output=True)
        if found.returncode == 0:
            archives[tag] = found.stdout
    names = run("git", "ls-files", "-z", "--cached", "--others", "--exclude-standard", cwd=ROOT)
    pack = ("tar", "--create", "--null", "--ignore-failed-read", "--files-from=-")
    archives[TODAY] = run(*pack, cwd=ROOT, input=names)
    for tag, archive in archives.items():
        run(*own, "rm", "-r", "--quiet", "--ignore-unmatch", ".")
        run("tar", "--extract", "--no-same-owner", cwd=folder, input=archive)
        _download_wheels(folder / "deploy/requirements.txt")
        run(*own, "add", "--all", "--force")
        run(*own, "commit", "--quiet", "--no-gpg-sign", "--message", tag)
        run(*own, "tag", "--no-sign", tag)
    return list(archives)


def _download_wheels(requirements):
    """The containers have no way out, so their pip reads a folder."""
    for wanted in (("--require-hashes", "--no-deps", "-r", requirements), ("hatchling",)):
        key = requirements.read_bytes() if requirements in wanted else wanted[0].encode()
        done = CACHE / "wheels" / f".{hashlib.sha256(key).hexdigest()}"
        if not done.exists():
            pip = (sys.executable, "-m", "pip", "download", "--dest", done.parent)
            run(*pip, "--python-version", PYTHON, "--only-binary=:all:", *wanted)
            done.touch()
