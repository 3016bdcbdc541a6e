"""`make` prefers a Python that was built with optimisations."""

import os
import subprocess
import sys
import sysconfig

import pytest

from gaia_grpc.benchmarks.interpreter import describe
from tests.support.pages import ROOT

SCRIPTS = {
    "slow": '[ "$1" = -c ]',
    "fast": "true",
    "fast-without-venv": '[ "$1" = -P ]',
}


@pytest.mark.parametrize(
    ("arguments", "wanted"),
    [
        (["PYTHONS=slow fast-without-venv fast"], "fast"),
        (["PYTHONS=fast-without-venv slow"], "slow"),
        (["PYTHONS=fast", "PYTHON=slow"], "slow"),
    ],
)
def test_make_takes_the_fastest_usable_python_unless_one_is_named(tmp_path, arguments, wanted):
    for name, script in SCRIPTS.items():
        (tmp_path / name).write_text(f"#!/bin/sh\n{script}\n")
        (tmp_path / name).chmod(0o755)
    shown = subprocess.check_output(
        ["make", "-f", "Makefile", "-f", "-", "show", *arguments],
        input="show:\n\t@echo $(notdir $(PYTHON))\n",
        cwd=ROOT,
        env={"PATH": f"{tmp_path}:{os.environ['PATH']}"},
        text=True,
    )
    assert shown.strip() == wanted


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
