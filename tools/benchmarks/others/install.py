"""Finds the other systems' programs and libraries, or fetches them into a directory of their own.

Nothing is installed in the system or in this environment, so no service starts and no version
changes. Delete the directory (`~/.cache/gaia/bench`) to remove everything. In a terminal, the user
is asked before the first download.
"""

import os
import shutil
import signal
import subprocess
import sys
from collections.abc import Mapping, Sequence
from functools import cache
from pathlib import Path

FETCH_TIMEOUT_S = 300.0


class MissingError(Exception):
    """A program or library that is not here and can't be fetched; the text says why."""


def cache_directory() -> Path:
    """Returns the directory for everything that is fetched."""
    base = os.environ.get("XDG_CACHE_HOME") or Path.home() / ".cache"
    return Path(base) / "gaia" / "bench"


def find_program(program: str, package: str) -> list[str]:
    """Returns the command that runs `program`: the installed one, or that of a Debian package."""
    installed = shutil.which(program)
    if installed:
        return [installed]
    path = f"usr/bin/{program}"
    root = fetch_package(package, path)
    return [*with_libraries(root), str(root / path)]


def find_conda_program(program: str, package: str) -> str:
    """Returns the path of `program`: the installed one, or that of a package of conda-forge."""
    installed = shutil.which(program)
    if installed:
        return installed
    root = cache_directory() / package
    if not (root / "complete").exists():
        if not shutil.which("micromamba"):
            raise MissingError(f"install {program}, or micromamba to fetch conda-forge's {package}")
        _require_consent(package)
        channel = ["--override-channels", "--channel", "conda-forge"]
        _run(["micromamba", "create", "--yes", "--prefix", str(root), *channel, package])
        (root / "complete").touch()
    return str(root / "bin" / program)


def fetch_package(package: str, pattern: str) -> Path:
    """Returns the folder of an unpacked Debian package, in which `pattern` matches a program."""
    root = cache_directory() / package
    if not (root / "complete").exists():
        _unpack_debian_package(pattern, package, root)
    return root


def with_libraries(root: Path) -> list[str]:
    """Returns the start of a command line for a program that is unpacked below `root`."""
    libraries = [str(path) for path in root.glob("usr/lib/*-linux-*") if path.is_dir()]
    return ["env", f"LD_LIBRARY_PATH={':'.join(libraries)}"]


def _unpack_debian_package(pattern: str, package: str, root: Path) -> None:
    """Unpacks a package, and those that it needs and the system lacks, below `root`."""
    program = Path(pattern).name
    if not shutil.which("apt-get"):
        raise MissingError(f"install {program}; only Debian's packages are fetched by themselves")
    _require_consent(package)
    archives = root / "archives"
    (archives / "partial").mkdir(parents=True, exist_ok=True)
    if os.geteuid() == 0:
        # Images of containers come without lists of packages.
        _run(["apt-get", "update", "-qq"])
    options = ["Debug::NoLocking=true", f"Dir::Cache::archives={archives}", "APT::Sandbox::User="]
    _run(
        ["apt-get", "install", "--download-only", "--yes", "--no-install-recommends"]
        + [word for option in options for word in ("-o", option)]
        + [package]
    )
    for archive in sorted(archives.glob("*.deb")):
        _run(["dpkg-deb", "--extract", str(archive), str(root)])
    if not any(root.glob(pattern)):
        raise MissingError(f"Debian's package {package} has no program {program}")
    (root / "complete").touch()


def add_library(package: str) -> Path:
    """Makes a package of PyPI importable, after those of this environment; returns its folder."""
    root = cache_directory() / f"python{sys.version_info[0]}.{sys.version_info[1]}" / package
    if not (root / "complete").exists():
        _require_consent(package)
        _run([sys.executable, "-m", "pip", "install", "--quiet", "--target", str(root), package])
        (root / "complete").touch()
    if str(root) not in sys.path:
        sys.path.append(str(root))
    return root


def _require_consent(package: str) -> None:
    if not _may_fetch():
        raise MissingError(f"{package} is missing, and its download was declined")


@cache
def _may_fetch() -> bool:
    """Asks once. Without a terminal nobody could answer, and scripts rely on the download."""
    if not (sys.stdin and sys.stdin.isatty() and sys.stderr.isatty()):
        return True
    question = (
        "Some of the other systems are missing. Download them with apt-get, pip or micromamba "
        f"into {cache_directory()}? [y/N] "
    )
    # The event loop's handler of Ctrl-C would take effect only after the answer.
    handler = signal.signal(signal.SIGINT, signal.default_int_handler)
    try:
        print(question, end="", file=sys.stderr, flush=True)
        return sys.stdin.readline().strip().lower() in ("y", "yes")
    finally:
        signal.signal(signal.SIGINT, handler)


def _run(command: Sequence[str], environment: Mapping[str, str] | None = None) -> None:
    try:
        finished = subprocess.run(
            command,
            env=environment,
            stdout=subprocess.DEVNULL,
            stderr=subprocess.PIPE,
            text=True,
            timeout=FETCH_TIMEOUT_S,
        )
    except (OSError, subprocess.TimeoutExpired) as error:
        raise MissingError(f"{command[0]} does not work here: {error}") from error
    if finished.returncode:
        lines = finished.stderr.strip().splitlines() or ["no message"]
        raise MissingError(f"`{' '.join(command[:2])}` failed: {lines[-1]}")
