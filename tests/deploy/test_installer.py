"""deploy/install.sh changes an installation's Python, refuses, and rolls back.

The Pythons and pip are real. GAIA and the other packages are tiny stand-ins, in a folder of wheels.
tests/systemd has the real upgrade.
"""

import fcntl
import hashlib
import os
import shutil
import subprocess
import sys
import sysconfig
import tempfile
import zipfile
from pathlib import Path

import pytest

from tests.deploy.readers import DEPLOY
from tests.support.shared_bytecode import share_bytecode

OLD_PYTHON = "/usr/bin/python3.11"
OLD, NEW = "3.11", sysconfig.get_python_version()
PLATFORM = sysconfig.get_platform().replace("-", "_")
PROJECT = """
[build-system]
requires = []
build-backend = "backend"
backend-path = ["."]
[project]
name = "{name}"
version = "{version}"
optional-dependencies = {{ nats = ["nats-py>=2"], traces = [], anthropic = [], openai = [] }}
"""
BACKEND = """
import glob, shutil, sys
def build_wheel(folder, *_, **__):
    [name] = glob.glob("*-any.whl") or glob.glob(f"*-cp3{sys.version_info.minor}-*.whl")
    shutil.copy(name, folder)
    return name
"""
MODULE = """
import sys
def main():
    print("{name} {version} for {python} on %d.%d" % sys.version_info[:2])
"""

pytestmark = [
    pytest.mark.timeout(600),
    pytest.mark.skipif(not os.path.exists(OLD_PYTHON), reason=f"needs {OLD_PYTHON}, with venv"),
]


def write_wheel(folder, name, version, python="any", needs=()):
    """Its module, and a command of the same name, say which build runs on which Python."""
    module, command = name.replace("-", "_"), name.removesuffix("-grpc")
    tag = (
        "py3-none-any" if python == "any" else f"cp{python}-cp{python}-{PLATFORM}".replace(".", "")
    )
    info = f"{module}-{version}.dist-info"
    files = {
        f"{module}.py": MODULE.format(name=command, version=version, python=python),
        f"{info}/METADATA": f"Metadata-Version: 2.1\nName: {name}\nVersion: {version}\n"
        + "".join(f"Requires-Dist: {each}\n" for each in needs),
        f"{info}/WHEEL": f"Wheel-Version: 1.0\nRoot-Is-Purelib: true\nTag: {tag}\n",
        f"{info}/entry_points.txt": f"[console_scripts]\n{command} = {module}:main\n",
    }
    files[f"{info}/RECORD"] = "".join(f"{each},,\n" for each in (*files, f"{info}/RECORD"))
    path = folder / f"{module}-{version}-{tag}.whl"
    with zipfile.ZipFile(path, "w") as wheel:
        for each, text in files.items():
            wheel.writestr(each, text)
    return path


def write_project(folder, name, version, *pythons):
    folder.mkdir()
    (folder / "pyproject.toml").write_text(PROJECT.format(name=name, version=version))
    (folder / "backend.py").write_text(BACKEND)
    for python in pythons:
        write_wheel(folder, name, version, python)


def contents(folder):
    files = (each for each in folder.rglob("*") if each.is_file() and each.suffix != ".pyc")
    return {each: each.read_bytes() for each in files}


class Machine:
    """Has 0.13.0 on the old Python, with an extra, and the operator's own packages and files."""

    def __init__(self, folder):
        self.folder, self.index, self.prefix = folder, folder / "index", folder / "opt/gaia"
        self.site = self.prefix / f"lib/python{OLD}/site-packages"
        self.index.mkdir()
        (folder / "bytecode").mkdir()
        self.variables = {
            "PATH": f"{Path(sys.executable).parent}:/usr/bin:/bin",
            "PYTHONPATH": str(share_bytecode(folder / "bytecode")),
            "PIP_NO_INDEX": "1",
            "PIP_NO_CACHE_DIR": "1",
            "PIP_FIND_LINKS": str(self.index),
        }
        pinned = [write_wheel(self.index, "pinned", "1", each) for each in (OLD, NEW)]
        self.pins = "pinned==1 \\\n" + " ".join(
            f"--hash=sha256:{hashlib.sha256(each.read_bytes()).hexdigest()}" for each in pinned
        )
        write_wheel(self.index, "nats-py", "1")
        write_wheel(self.index, "backport", "1", OLD)
        write_wheel(self.index, "numbers-fast", "1", OLD)
        source = folder / "own-fast"
        write_project(source, "own-fast", "1", OLD, NEW)
        needs = ("gaia-grpc", "pinned<2", "backport; python_version < '3.12'")
        own = write_wheel(folder, "marking", "1", needs=needs)
        self.run(OLD_PYTHON, "-m", "venv", self.prefix)
        wanted = (self.clone("0.13.0"), "nats-py", "numbers-fast", own, source)
        self.run(self.prefix / "bin/pip", "install", *wanted)
        own.unlink()
        for name, version in (("nats-py", "2"), ("marking", "2")):
            write_wheel(self.index, name, version)
        for version in ("1.1", "2"):
            write_wheel(self.index, "numbers-fast", version, NEW)
        (self.site / "loose.py").write_text("print('a loose module')")

    def clone(self, version):
        clone = self.folder / version
        if not clone.exists():
            write_project(clone, "gaia-grpc", version, "any")
            (clone / "deploy").mkdir()
            for name in ("install.sh", "carry_over.py"):
                shutil.copy(DEPLOY / name, clone / "deploy")
            (clone / "deploy/requirements.txt").write_text(self.pins)
        return clone

    def try_(self, *command, **variables):
        variables = self.variables | {name: str(value) for name, value in variables.items()}
        return subprocess.run(command, env=variables, capture_output=True, text=True, check=False)

    def run(self, *command, **variables):
        done = self.try_(*command, **variables)
        assert done.returncode == 0, done.stdout + done.stderr
        return done.stdout.strip()

    def install(self, *words, version="0.14.0", **variables):
        script = self.clone(version) / "deploy/install.sh"
        return self.run(script, *(words or [self.prefix]), **variables)

    def refusal(self, *words, **variables):
        """Returns the errors of a run that must fail, and change nothing."""
        before = contents(self.prefix.parent)
        script = self.clone("0.14.0") / "deploy/install.sh"
        done = self.try_(script, *(words or [self.prefix]), **variables)
        assert done.returncode == 1, done.stdout + done.stderr
        assert contents(self.prefix.parent) == before
        return done.stderr

    def says(self, command):
        return self.run(self.prefix / "bin" / command)

    def start_program(self):
        """The program imports GAIA only when its input closes."""
        script = "import sys; print(flush=True); sys.stdin.read(); import gaia_grpc as g; g.main()"
        pipes = {"stdin": subprocess.PIPE, "stdout": subprocess.PIPE}
        program = subprocess.Popen([self.prefix / "bin/python", "-Ic", script], text=True, **pipes)
        program.stdout.readline()
        return program


@pytest.fixture(scope="module")
def original():
    # Anywhere else, the installer would refuse a developer's Python in a home folder.
    with tempfile.TemporaryDirectory(dir="/tmp") as folder:
        machine = Machine(Path(folder))
        shutil.copytree(machine.prefix, machine.folder / "original", symlinks=True)
        yield machine


@pytest.fixture
def machine(original):
    shutil.rmtree(original.prefix.parent)
    shutil.copytree(original.folder / "original", original.prefix, symlinks=True)
    return original


def assert_upgraded(machine, version="0.14.0"):
    assert machine.says("gaia") == f"gaia {version} for any on {NEW}"
    assert (machine.prefix / "previous-python").read_text() == f"{OLD}\n"
    assert machine.says("pinned") == f"pinned 1 for {NEW} on {NEW}"
    assert machine.says("nats-py") == f"nats-py 2 for any on {NEW}"
    assert machine.says("numbers-fast") == f"numbers-fast 1.1 for {NEW} on {NEW}"
    assert machine.says("own-fast") == f"own-fast 1 for {NEW} on {NEW}"
    assert machine.says("marking") == f"marking 1 for any on {NEW}"
    assert machine.run(machine.prefix / "bin/python", "-m", "loose") == "a loose module"


def test_an_upgrade_changes_python_and_keeps_the_operators_code_and_the_way_back(machine):
    before = contents(machine.prefix)
    with machine.start_program() as running:
        assert f"gaia 0.14.0 for any on {NEW}" in machine.install()
        assert_upgraded(machine)
        machine.install()  # a second run must not replace the kept release
        assert running.communicate()[0] == f"gaia 0.13.0 for any on {OLD}\n"
    assert_upgraded(machine)

    # The manual of 0.13.0 rolls back like this, which would run that release on another Python.
    pip = (machine.prefix / "bin/pip", "install", "--no-deps", "--force-reinstall")
    done = machine.try_(*pip, machine.clone("0.13.0"))
    assert "(constraint) gaia-grpc>=0.14" in done.stdout
    with machine.start_program() as running:
        machine.install("--roll-back", machine.prefix)
        assert running.communicate()[0] == f"gaia 0.14.0 for any on {NEW}\n"
    assert contents(machine.prefix) == before
    assert machine.says("gaia") == f"gaia 0.13.0 for any on {OLD}"
    assert "to roll back to" in machine.refusal("--roll-back", machine.prefix)

    machine.install()
    assert_upgraded(machine)
    machine.install(version="0.15.0")
    assert_upgraded(machine, "0.15.0")
    machine.install("--roll-back", machine.prefix)
    assert_upgraded(machine)


def test_a_new_machine_has_a_previous_python_only_if_it_is_told_one(machine):
    prefix = machine.prefix.with_name("new")
    assert machine.install(prefix).endswith(f"next: {prefix}/bin/gaia init")
    assert not (prefix / "previous-python").exists()
    machine.install(prefix, GAIA_PREVIOUS_PYTHON="3.12")
    assert (prefix / "previous-python").read_text() == "3.12\n"


@pytest.mark.parametrize(
    ("missing", "said"), [("pinned", "pip has failed"), ("numbers_fast", "found for numbers-fast")]
)
def test_a_package_without_a_build_leaves_the_old_installation(machine, tmp_path, missing, said):
    shutil.copytree(machine.index, tmp_path / "index", ignore=shutil.ignore_patterns(f"{missing}*"))
    errors = machine.refusal(PIP_FIND_LINKS=tmp_path / "index")
    assert said in errors
    assert errors.endswith(f"{machine.prefix} is unchanged\n")


def test_a_package_that_needs_another_version_of_a_pinned_one_is_refused(machine, tmp_path):
    write_wheel(tmp_path, "pinned", "0.9")
    machine.run(
        machine.prefix / "bin/pip",
        "install",
        "--no-deps",
        write_wheel(tmp_path, "picky", "1", needs=["pinned<1"]),
    )
    assert "picky" in machine.refusal(PIP_FIND_LINKS=f"{machine.index} {tmp_path}")


def test_code_that_pip_cannot_bring_to_the_new_python_is_refused(machine):
    (machine.site / "own.cpython-311-x86_64-linux-gnu.so").touch()
    assert "own.cpython-311-x86_64-linux-gnu.so needs the old Python" in machine.refusal()
    machine.run(OLD_PYTHON, "-m", "venv", "--without-pip", "--system-site-packages", machine.prefix)
    assert "uses the packages of its Python" in machine.refusal()


@pytest.mark.parametrize(
    ("variables", "said"),
    [
        ({"PYTHON": OLD_PYTHON}, f"found no Python 3.15 at {OLD_PYTHON}"),
        ({"PYTHON": "/missing/python"}, "found no Python 3.15 at /missing/python"),
        ({"GAIA_PREVIOUS_PYTHON": "3.11.2"}, "must be one of 3.11 to 3.15"),
    ],
)
def test_a_wrong_variable_is_refused_in_one_line(machine, variables, said):
    [line] = machine.refusal(**variables).splitlines()
    assert said in line


@pytest.mark.parametrize(("top", "mode"), [("/tmp", 0o755), ("/dev/shm", 0o700)])
def test_a_python_that_is_hidden_from_the_units_or_private_is_refused(machine, top, mode):
    with (
        tempfile.TemporaryDirectory(dir=top) as home,
        tempfile.TemporaryDirectory(dir="/dev/shm") as visible,
    ):
        machine.run(sys.executable, "-m", "venv", "--copies", "--without-pip", home)
        os.chmod(home, mode)
        [line] = machine.refusal(f"{visible}/gaia", PYTHON=f"{home}/bin/python").splitlines()
        assert f"the systemd units could not read {home}/bin/python" in line
        assert os.listdir(visible) == []


def test_a_folder_that_is_no_installation_or_a_missing_one_is_not_replaced(machine):
    assert "other files than a virtual environment" in machine.refusal(machine.prefix.parent)
    kept = machine.prefix.rename(machine.prefix.with_suffix(".previous"))
    assert f"move {kept} there" in machine.refusal()


def test_two_installers_do_not_run_at_once(machine):
    folder = os.open(machine.prefix.parent, os.O_RDONLY)
    try:
        fcntl.flock(folder, fcntl.LOCK_EX)
        assert "is running" in machine.refusal()
    finally:
        os.close(folder)
