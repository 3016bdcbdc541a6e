"""Runs the examples of every page (README.md, TESTING.md, docs/) and compares what they print.

Each page has a new cluster of three peers, and its examples run on it from top to bottom:

- A `console` block: each line after `$ ` is a command. The lines below it are its output, errors
  included. A command may go on in the next line after a backslash, or within quotes. One that
  ends with `# Ctrl-C` is stopped when it has printed its output.
- A `python` block: a whole script. A `text` block after it, with one empty line between them, is
  its output. Without such a block the script must print nothing.

In the output `...` stands for any text, also for several lines. Times, terms, positions in the log,
hashes and the choice of the leader may differ from run to run. Pages write the addresses of a
cluster of `gaia up`: 127.0.0.1:50051 to 50053 for clients, 50151 to 50153 between peers.

The examples of docs/operators/security.md run on a secure cluster, as its operator.

Blocks in other languages are not run. Use `sh` for commands that need a cluster of their own.
"""

from __future__ import annotations

import contextlib
import json
import re
import shutil
import subprocess
import sys
from pathlib import Path

import pytest

from gaia_grpc.services.registry import SERVICES
from gaia_grpc.testing import Cluster
from tests.support.pages import Example, examples, name_of, pages
from tests.support.patience import PATIENCE_S
from tests.support.patient_clusters import PATIENT

pytestmark = pytest.mark.e2e

PAGES = {name_of(page): page for page in pages() if examples(page.read_text(encoding="utf-8"))}

SECURE = ("docs/operators/security.md",)
GRPCURL = shutil.which("grpcurl")
VARYING = (
    (r"\d{4}-\d\d-\d\d[T ]\d\d:\d\d:\d\d(\.\d+)?Z?", "TIME"),
    (r"\b[0-9a-f]{16,64}\b", "HASH"),
    (r'"(term|appliedIndex)": "\d+"', r'"\1": "N"'),
    (r"^(n\d +\S+) +(leader|follower) +\d+ +n\d +\d+ +\d+ +HASH at \d+$", r"\1 PEER"),
    (r"\bleader n\d$", "leader NODE"),
)


@pytest.mark.timeout(600)
@pytest.mark.parametrize("name", PAGES)
def test_examples_of_a_page_print_its_output(name: str, tmp_path: Path) -> None:
    of_page = examples(PAGES[name].read_text(encoding="utf-8"))
    if not GRPCURL and any(example.code.startswith("grpcurl ") for example in of_page):
        pytest.skip("grpcurl is not installed")
    with Cluster(peers=3, settings=PATIENT, secure=name in SECURE) as cluster:
        for example in of_page:
            found = run(cluster, example, tmp_path)
            if not matches(example.printed, found):
                pytest.fail(
                    f"{example.code}\nprints\n\n{found}\nbut {name} says\n\n{example.printed}"
                )


def test_examples_of_each_kind_are_found() -> None:
    found = [example for page in PAGES.values() for example in examples(page.read_text())]
    for start in ("grpcurl ", "gaia call ", "gaia tasks "):
        assert any(example.code.startswith(start) for example in found), start
    assert any(example.language == "python" and example.printed for example in found)


def test_the_page_on_grpcurl_calls_each_service() -> None:
    code = "".join(each.code for each in examples(PAGES["docs/grpcurl.md"].read_text()))
    services = {*SERVICES, "gaia.raft.v1.RaftService"} - {"gaia.access.v1.AccessService"}
    assert [name for name in services if f" {name}/" not in code] == []


def test_output_is_compared_but_for_what_varies() -> None:
    page = "```console\n$ gaia a \\\n    b\none  2\n...\nend\n$ gaia c\n```\n\n```python\nx\n```\n"
    first, second, script = examples(f"{page}\n```text\n5\n```\n")
    assert (first.code, second.printed) == ("gaia a \\\n    b\n", "")
    assert (script.code, script.printed) == ("x\n", "5\n")
    assert examples(page)[2].printed == ""
    assert re.fullmatch(as_pattern(first.printed), "one  2\nmore\nend", re.S)
    assert not re.fullmatch(as_pattern(first.printed), "one  3\nmore\nend", re.S)
    assert not re.fullmatch(as_pattern(second.printed), "anything", re.S)


def run(cluster: Cluster, example: Example, folder: Path) -> str:
    """Runs an example; returns its output with the addresses that pages use."""
    real = [*cluster.addresses, *(cluster.peer(name).peer_address for name in cluster.node_ids)]
    shown = [f"127.0.0.1:{port}" for port in (50051, 50052, 50053, 50151, 50152, 50153)]
    code = example.code
    for there, here in zip(shown, real, strict=True):
        code = code.replace(there, here)
    command = [sys.executable if example.language == "python" else "bash", "-c", code]
    programs = [Path(each).parent for each in (sys.executable, GRPCURL) if each]
    options = {
        "cwd": folder,
        "env": {
            "PATH": ":".join([*map(str, programs), "/usr/bin", "/bin"]),
            "GAIA_CLUSTER": ",".join(cluster.addresses),
            "GAIA_CREDENTIALS": cluster.credentials,
            "HOME": str(folder),
            "BUF_CACHE_DIR": str(folder / "buf"),
        },
        "stdout": subprocess.PIPE,
        "stderr": subprocess.PIPE if example.language == "python" else subprocess.STDOUT,
        "text": True,
    }
    if code.endswith("# Ctrl-C\n"):
        return until_printed(command, lambda found: matches(example.printed, found), **options)
    done = subprocess.run(command, timeout=PATIENCE_S, check=False, **options)
    if example.language == "python" and done.returncode:
        pytest.fail(f"{example.code}\nends with\n\n{done.stderr}")
    found = done.stdout
    for there, here in zip(shown, real, strict=True):
        found = found.replace(here, there)
    return found


def until_printed(command: list[str], is_done, **options) -> str:
    """Runs a command that never ends by itself, until it has printed enough."""
    found = ""
    with subprocess.Popen(["timeout", str(PATIENCE_S), *command], **options) as process:
        while not is_done(found) and (line := process.stdout.readline()):
            found += line
        process.terminate()
    return found


def matches(printed: str, found: str) -> bool:
    return bool(re.fullmatch(as_pattern(printed), normal(found), re.S))


def as_pattern(printed: str) -> str:
    return ".*".join(re.escape(part) for part in normal(printed).split("..."))


def normal(text: str) -> str:
    """Returns the text without parts that differ from run to run, empty lines and column widths."""
    with contextlib.suppress(ValueError):  # not JSON, or several values
        text = json.dumps(json.loads(text), indent=2, ensure_ascii=False)
    for pattern, replacement in VARYING:
        text = re.sub(pattern, replacement, text, flags=re.M)
    lines = [re.sub(r"  +", "  ", line.rstrip()) for line in text.splitlines()]
    return "\n".join(line for line in lines if line)
