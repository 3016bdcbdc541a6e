"""The manual's Python examples pass mypy, as a part of a user's program."""

import subprocess
import sys
from pathlib import Path

import pytest

from tests.support.pages import ROOT, examples, name_of, pages

pytestmark = [pytest.mark.slow, pytest.mark.uncounted]
WRONG = "from gaia_grpc.client import Client\ndef main():\n    Client.connect(5)\n"
NO_ANNOTATIONS = "# mypy: allow-untyped-defs, allow-incomplete-defs, allow-untyped-calls\n"


@pytest.mark.timeout(900)
def test_each_example_has_right_types(tmp_path):
    pytest.importorskip("mypy")
    (tmp_path / "wrong.py").write_text(WRONG + NO_ANNOTATIONS)
    for page in pages():
        for number, example in enumerate(examples(page.read_text(encoding="utf-8"))):
            if example.language == "python":
                name = "".join(each if each.isalnum() else "_" for each in name_of(page))
                (tmp_path / f"{name}_{number}.py").write_text(
                    example.code + NO_ANNOTATIONS, "utf-8"
                )
    # With the project's options, mypy finds all of GAIA in the cache of `make check`.
    command = [sys.executable, "-m", "mypy", tmp_path]
    done = subprocess.run(command, cwd=ROOT, capture_output=True, text=True, check=False)
    errors = [line.split(":")[0] for line in done.stdout.splitlines() if ": error: " in line]
    assert [Path(each).name for each in errors] == ["wrong.py"], done.stdout + done.stderr
    assert len(list(tmp_path.glob("docs_*.py"))) > 15
