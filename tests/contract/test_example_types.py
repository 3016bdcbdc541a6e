"""The manual's Python examples pass mypy, as a part of a user's program."""

import subprocess
import sys

import pytest

from tests.support.pages import ROOT, examples, name_of, pages

pytestmark = [pytest.mark.slow, pytest.mark.uncounted]
WRONG = "from gaia_grpc.client import Client\ndef main():\n    Client.connect(5)\n"


@pytest.mark.timeout(900)
def test_each_example_has_right_types(tmp_path):
    pytest.importorskip("mypy")
    (tmp_path / "wrong.py").write_text(WRONG)
    for page in pages():
        for number, example in enumerate(examples(page.read_text(encoding="utf-8"))):
            if example.language == "python":
                name = "".join(each if each.isalnum() else "_" for each in name_of(page))
                (tmp_path / f"{name}_{number}.py").write_text(example.code, encoding="utf-8")
    (tmp_path / "mypy.ini").write_text(
        f"[mypy]\nmypy_path = {ROOT}:{ROOT / 'generated'}\ncheck_untyped_defs = true\n"
        f"follow_imports = silent\ncache_dir = {ROOT / '.cache/mypy-examples'}\n"
    )
    command = [sys.executable, "-m", "mypy", "."]
    done = subprocess.run(command, cwd=tmp_path, capture_output=True, text=True, check=False)
    errors = [line.split(":")[0] for line in done.stdout.splitlines() if ": error: " in line]
    assert errors == ["wrong.py"], done.stdout + done.stderr
    assert len(list(tmp_path.glob("docs_*.py"))) > 15
