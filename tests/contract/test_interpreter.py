"""`make` finds Python 3.15, and a benchmark says how its Python was built."""

import os
import shutil
import subprocess
import sys
import sysconfig
from pathlib import Path

import pytest

from tests.support.pages import ROOT
from tools.benchmarks.interpreter import describe

NEW = f'exec "{sys.executable}" "$@"'
OLD = (
    f"""[ "$1" = -c ] && exec "{sys.executable}" -c "import sys; sys.version_info = (3, 14); $2" """
)


def write_python(path, script):
    path.parent.mkdir(parents=True, exist_ok=True)
    path.write_text(f"#!/bin/sh\n{script}\n")
    path.chmod(0o755)


@pytest.fixture
def make(tmp_path):
    """Runs our Makefile in an empty project, where `old` and `new` are names of Pythons."""
    shutil.copy(ROOT / "Makefile", tmp_path)
    (tmp_path / "pyproject.toml").touch()
    (tmp_path / "show.mk").write_text("show:\n\t@echo $(notdir $(PYTHON)) $(VENV)\n")
    write_python(tmp_path / "bin/old", OLD)
    write_python(tmp_path / "bin/new", NEW)

    def run(*arguments):
        return subprocess.run(
            ["make", "-f", "Makefile", "-f", "show.mk", *arguments],
            cwd=tmp_path,
            env={"PATH": f"{tmp_path / 'bin'}:{os.environ['PATH']}"},
            capture_output=True,
            text=True,
        )

    return run


def test_make_passes_over_an_old_python_unless_it_is_named(make):
    assert make("show", "PYTHONS=absent old new").stdout.split() == ["new", ".venv"]
    assert make("show", "PYTHONS=new", "PYTHON=old").stdout.split() == ["old", ".venv"]


@pytest.mark.parametrize(
    ("script", "wanted"), [(NEW, "active"), (OLD, ".venv")], ids=["new", "old"]
)
def test_make_installs_into_an_active_environment_only_if_its_python_is_new(
    make, tmp_path, script, wanted
):
    write_python(tmp_path / "active/bin/python", script)
    assert make("show", "PYTHONS=new", "VIRTUAL_ENV=active").stdout.split() == ["new", wanted]


@pytest.mark.parametrize("target", ["demo", "proto", "pytest"])
def test_without_a_new_python_make_says_what_to_install_and_changes_nothing(make, tmp_path, target):
    write_python(tmp_path / ".venv/bin/python", OLD)
    done = make(target, "PYTHON=old")
    [sentence] = [line for line in done.stderr.splitlines() if not line.startswith("make")]
    assert (done.returncode, done.stdout) == (2, "")
    assert "install Python 3.15" in sentence
    assert OLD in (tmp_path / ".venv/bin/python").read_text()


@pytest.mark.slow
def test_make_replaces_its_own_environment_if_the_python_there_is_old(make, tmp_path):
    write_python(tmp_path / ".venv/bin/python", OLD)
    assert make("setup-run", "PYTHONS=old new", "PIP_INSTALL=true").returncode == 0
    assert (tmp_path / ".venv/bin/python").resolve() == Path(sys.executable).resolve()


@pytest.mark.parametrize(
    ("prefix", "flags", "wanted"),
    [
        ("/usr", "", "(optimised)"),
        ("/opt/python", "'--enable-optimizations'", "(optimised)"),
        ("/opt/python", "'--enable-shared'", "(not optimised)"),
    ],
)
def test_a_benchmark_names_its_interpreter(monkeypatch, prefix, flags, wanted):
    monkeypatch.setattr(sys, "base_prefix", prefix)
    monkeypatch.setitem(sysconfig.get_config_vars(), "CONFIG_ARGS", flags)
    assert describe().endswith(wanted)
