"""What the containers boot and install from: Debian, Python, wheels, and a repository."""

import fcntl
import hashlib
import os
import shutil
import subprocess
import sys
import tempfile
from pathlib import Path

import pytest

from tests.support.pages import ROOT

CACHE = ROOT / ".cache/systemd"
PACKAGES = (
    "systemd,systemd-sysv,systemd-container,dbus,python3,python3-venv,git,iproute2,hostname,mount,"
    "ca-certificates"
)
SUITE, DEBIAN_PYTHON = "bookworm", "3.11"
PYTHON = "3.15"
RELEASE, RELEASE_COMMIT = "0.13.0", "2c566e8d"
"""The last release, whose machines and containers are upgraded."""
TODAY = "today"
PINNED = "deploy/requirements.txt"
TIMEOUT_S = 900


def run(*command, **options):
    done = subprocess.run(command, capture_output=True, timeout=TIMEOUT_S, check=False, **options)
    assert done.returncode == 0, f"{command}\n{done.stderr.decode(errors='replace')}"
    return done.stdout


def bootstrap(cache, suite, variant, packages, prepare=None):
    """Returns a cached folder with these Debian packages; `prepare` may change a new one."""
    root = cache / f"{suite}-{hashlib.sha256(packages.encode()).hexdigest()[:8]}"
    if root.exists():
        return root
    if not shutil.which("mmdebstrap"):
        pytest.skip("needs mmdebstrap to boot containers (apt install mmdebstrap)")
    cache.mkdir(parents=True, exist_ok=True)
    with tempfile.TemporaryDirectory(dir=cache) as scratch:
        Path(scratch).chmod(0o755)
        draft = Path(scratch, "root")
        build = ("mmdebstrap", f"--variant={variant}", f"--include={packages}", suite, draft)
        # With a namespace, none of its mounts can stay behind. It would read sources from a pipe.
        run("unshare", "--mount", *build, stdin=subprocess.DEVNULL)
        if prepare:
            prepare(draft)
        draft.rename(root)
    return root


def build_debian():
    """Returns the root of a Debian that has never been booted."""
    return bootstrap(CACHE, SUITE, "minbase", PACKAGES, _prepare_boot)


def _prepare_boot(root):
    for name in ("machine-id", "resolv.conf"):
        (root / "etc" / name).write_text("")
    (root / "etc/hostname").unlink(missing_ok=True)
    for name in ("apt-daily", "apt-daily-upgrade", "fstrim", "e2scrub_all"):
        (root / f"etc/systemd/system/{name}.timer").symlink_to("/dev/null")


def install_python(prefix, *options, **variables):
    """Installs conda-forge's Python, as the manual does."""
    if not shutil.which("micromamba"):
        pytest.skip("needs micromamba to get Python from conda-forge")
    source = ("--override-channels", "--channel", "conda-forge", f"python={PYTHON}")
    create = ("micromamba", "create", "--yes", "--prefix", prefix, *options, *source)
    run(*create, env=os.environ | variables)


def download_python():
    """Returns a cached folder with micromamba, and the packages that it needs for Python."""
    folder = CACHE / f"conda-{PYTHON}"
    if not (folder / "micromamba").exists():
        with tempfile.TemporaryDirectory() as scratch:
            install_python(Path(scratch, "python"), CONDA_PKGS_DIRS=str(folder / "pkgs"))
        shutil.copy(shutil.which("micromamba"), folder)
    return folder


def make_repository(folder, wheels=CACHE / "wheels", release_python=DEBIAN_PYTHON):
    """Commits the last release if git has it, and then the work tree; returns their tags."""
    own = ("git", "-C", folder, "-c", "user.name=test", "-c", "user.email=test@example.org")
    run("git", "init", "--quiet", "--initial-branch=main", folder)
    archives = {}
    found = subprocess.run(["git", "archive", RELEASE_COMMIT], cwd=ROOT, capture_output=True)
    if found.returncode == 0:
        archives[RELEASE] = found.stdout
    names = run("git", "ls-files", "-z", "--cached", "--others", "--exclude-standard", cwd=ROOT)
    pack = ("tar", "--create", "--null", "--ignore-failed-read", "--files-from=-")
    archives[TODAY] = run(*pack, cwd=ROOT, input=names)
    for tag, archive in archives.items():
        run(*own, "rm", "-r", "--quiet", "--ignore-unmatch", ".")
        run("tar", "--extract", "--no-same-owner", cwd=folder, input=archive)
        download_wheels(folder / PINNED, wheels, PYTHON if tag == TODAY else release_python)
        run(*own, "add", "--all", "--force")
        run(*own, "commit", "--quiet", "--no-gpg-sign", "--message", tag)
        run(*own, "tag", "--no-sign", tag)
    return list(archives)


def download_wheels(requirements=ROOT / PINNED, wheels=CACHE / "wheels", python=PYTHON):
    """Returns a folder with the wheels of these pinned requirements, and of hatchling.

    The containers have no way out, so their pip reads a folder. Reading the index is most of
    pip's work, so it is asked only if the folder lacks a wheel.
    """
    wheels.mkdir(parents=True, exist_ok=True)
    pip = (sys.executable, "-m", "pip", "download", "--dest", wheels)
    pip += ("--python-version", python, "--only-binary=:all:")
    with (wheels / ".lock").open("a") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        for wanted in (("--require-hashes", "--no-deps", "-r", requirements), ("hatchling",)):
            key = requirements.read_bytes() if requirements in wanted else wanted[0].encode()
            done = wheels / f".{python}-{hashlib.sha256(key).hexdigest()}"
            if not done.exists():
                offline = (*pip, "--no-index", "--find-links", wheels, *wanted)
                if subprocess.run(offline, capture_output=True, timeout=TIMEOUT_S).returncode:
                    run(*pip, *wanted)
                done.touch()
    return wheels
