"""The npm packages of js/package.json, which `make js-tools` installs."""

import os
import shutil
import subprocess
from pathlib import Path

import pytest

from tests.support.pages import ROOT
from tests.support.patience import PATIENCE_S

MODULES = ROOT / "js" / "node_modules"
OWN_NODE = ROOT / ".cache" / "node" / "bin"
"""Where `make js-tools` puts Node.js on a machine that has none, or an old one."""


def node_modules() -> Path:
    """Returns the folder of the packages; skips the test if they are not installed."""
    if not any(MODULES.glob(".installed-*")) or not shutil.which("node", path=search_path()):
        pytest.skip("needs Node.js and the packages of js/package.json: run `make js-tools`")
    return MODULES


def search_path() -> str:
    return os.pathsep.join([str(MODULES / ".bin"), str(OWN_NODE), os.environ.get("PATH", "")])


def run_tool(*command: str | Path, cwd: Path, fails: bool = False) -> str:
    """Runs a program that needs Node.js or the packages, and returns what it printed.

    The packages' programs are on its PATH, and esbuild finds the packages from any folder. With
    `fails` it must fail, and its errors are returned too.
    """
    environment = os.environ | {"PATH": search_path(), "NODE_PATH": str(node_modules())}
    done = subprocess.run(
        command,
        cwd=cwd,
        env=environment,
        capture_output=True,
        text=True,
        timeout=4 * PATIENCE_S,
        check=False,
    )
    printed = done.stdout + done.stderr
    assert (done.returncode != 0) == fails, printed
    return printed if fails else done.stdout
