"""For install.sh: fits a copy of an installation to this Python, and prints what pip must keep.

Usage: carry_over.py COPY ITS_PYTHON

What runs on any Python stays as it is, since the source of the operator's own code may be gone or
changed, and an index may have a stranger's package of the same name.
"""

import re
import shutil
import sys
import sysconfig
import tomllib
from importlib.metadata import Distribution, distributions
from pathlib import Path

DEPLOY = Path(__file__).parent
UNPINNED_EXTRAS = ("nats", "traces", "anthropic", "openai")
TOOLS = {"pip", "setuptools"}
"""They came with the old Python, and may not run on this one."""


def name_in(requirement: str) -> str:
    return re.sub(r"[-_.]+", "-", re.split(r"[^\w.-]", requirement)[0]).lower()


def read_pins(path: Path) -> list[str]:
    return re.findall(r"^\w[^\\\n]*", path.read_text(), re.M) if path.exists() else []


def is_portable(package: Distribution) -> bool:
    tags = re.findall(r"^Tag: (.*)", package.read_text("WHEEL") or "", re.M)
    return not tags or any(re.match(r"py3-none-|cp\d+-abi3-", tag) for tag in tags)


def source_of(package: Distribution) -> str:
    """Returns the requirement that gets a compiled package for this Python."""
    if (origin := package.origin) is None:
        # A version that is older than this Python seldom has a build for it.
        major = package.version.partition(".")[0]
        sys.stderr.write(f"replacing {package.name} {package.version} by its newest {major}.x\n")
        return f"{package.name}>={package.version.partition('+')[0]},=={major}.*"
    url = origin.url
    if vcs := getattr(origin, "vcs_info", None):
        url = f"{vcs.vcs}+{url}@{vcs.commit_id}"
    if folder := getattr(origin, "subdirectory", None):
        url += f"#subdirectory={folder}"
    is_editable = getattr(getattr(origin, "dir_info", None), "editable", False)
    return f"--editable {url}" if is_editable else f"{package.name} @ {url}"


def list_requirements(copy: Path, packages: dict[str, Distribution], *, moves: bool) -> list[str]:
    project = tomllib.loads((DEPLOY.parent / "pyproject.toml").read_text())["project"]
    pins = [f"gaia-grpc=={project['version']}", *read_pins(DEPLOY / "requirements.txt")]
    extras = [line for name in UNPINNED_EXTRAS for line in project["optional-dependencies"][name]]
    old_pins = read_pins(copy / "share/gaia/requirements.txt")
    ours = TOOLS | set(map(name_in, pins + extras + old_pins))
    needs = [line for each in packages.values() for line in each.requires or ()]
    implied = {name_in(line) for line in needs if not re.search(r";.*\bextra\b", line)}
    wanted = [line for line in extras if name_in(line) in packages]
    for name, package in packages.items():
        if name in ours:
            continue
        if package.origin or package.read_text("REQUESTED") is not None:
            stays = not moves or is_portable(package)
            wanted.append(f"{name}=={package.version}" if stays else source_of(package))
        elif name not in implied:  # an extra of another package has brought it
            wanted.append(name)
    # With the pins, pip refuses a package that needs other versions.
    return wanted + pins if wanted else []


def move_library(copy: Path, library: Path, packages: dict[str, Distribution]) -> None:
    """Deletes what was built for the old Python, and gives the rest to this one."""
    if "include-system-site-packages = true" in (copy / "pyvenv.cfg").read_text():
        sys.exit("error: the installation also uses the packages of its Python; see its pyvenv.cfg")
    for name, package in packages.items():
        if name in TOOLS or not is_portable(package):
            for file in package.files or ():
                Path(file.locate()).unlink(missing_ok=True)
    for folder, _, _ in library.walk(top_down=False):
        if folder.name == "__pycache__" or not any(folder.iterdir()):
            shutil.rmtree(folder)
    for path in library.rglob("*.cpython-*.so"):
        sys.exit(f"error: {path.relative_to(copy)} needs the old Python, and pip can't rebuild it")
    new = library.with_name(f"python{sysconfig.get_python_version()}")
    if new.is_symlink():  # left by a rollback
        new.unlink()
    if library.exists():
        library.rename(new)


def main(copy: Path, its_python: str) -> None:
    library = copy / f"lib/python{its_python}"
    found = distributions(path=[str(library / "site-packages")])
    packages = {name_in(each.name): each for each in found}
    moves = its_python != sysconfig.get_python_version()
    sys.stdout.write("\n".join(list_requirements(copy, packages, moves=moves)))
    if moves:
        move_library(copy, library, packages)


if __name__ == "__main__":
    main(Path(sys.argv[1]), sys.argv[2])
