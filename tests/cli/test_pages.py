"""Runs the examples of every page (README.md, TESTING.md, docs/) and compares what they print.

The first pages run in a row on one `gaia up` with its default settings, as a new user reads them.
Each other page has a new cluster of three peers. Examples run from top to bottom:

- A `console` block: each line after `$ ` is a command. The lines below it are its output, errors
  included. A command may go on in the next line after a backslash, or within quotes. One that
  ends with `# Ctrl-C` is stopped when it has printed its output. Shell variables stay set.
- A `python` block: a whole script. A `text` block after it, with one empty line between them, is
  its output. Without such a block the script must print nothing.

In the output `...` stands for any text, also for several lines. Times, terms, positions in the log,
hashes, the choice of the leader and the ids that the cluster chooses may differ from run to run. So
no command may contain such an id. Pages write the addresses of a cluster of `gaia up`:
127.0.0.1:50051 to 50053 for clients, 50151 to 50153 between peers.

The examples of docs/operators/security.md run on a secure cluster, as its operator.

Blocks in other languages are not run. Use `sh` for commands that need a cluster of their own.
"""

import contextlib
import json
import re
import shutil
import subprocess
import sys
from dataclasses import dataclass
from pathlib import Path

import pytest

from gaia_grpc.services.registry import SERVICES
from gaia_grpc.testing import Cluster
from tests.cli.test_up import READY, free_base_port, up
from tests.support.forked_commands import gaia_program, run_python
from tests.support.pages import ROOT, Example, examples, name_of, pages
from tests.support.patience import PATIENCE_S
from tests.support.patient_clusters import PATIENT
from tests.support.ports import free_port

pytestmark = pytest.mark.e2e

PAGES = {name_of(page): page for page in pages() if examples(page.read_text(encoding="utf-8"))}

FIRST_PAGES = ("README.md", "docs/getting-started.md", "docs/grpcurl.md")
SECURE = ("docs/operators/security.md",)
GRPCURL = shutil.which("grpcurl")
PORTS = (50051, 50052, 50053, 50151, 50152, 50153)
CHOSEN_ID = r"\b(?:([a-z])-\d{12}|(alert|intervention)-\d+)\b"
KEEP_VARIABLES = 'set -a; [ ! -e ~/.variables ] || . ~/.variables; trap "export >~/.variables" EXIT'
VARYING = (
    (CHOSEN_ID, r"\1\2-ID"),
    (r"\d{4}-\d\d-\d\d[T ]\d\d:\d\d:\d\d(\.\d+)?Z?", "TIME"),
    (r"\b[0-9a-f]{16,64}\b", "HASH"),
    (r'"(term|appliedIndex)": "\d+"', r'"\1": "N"'),
    (r"^(n\d +\S+) +(leader|follower) +\d+ +n\d +\d+ +\d+ +HASH at \d+$", r"\1 PEER"),
    (r"\bleader n\d$", "leader NODE"),
)


@dataclass(frozen=True)
class Reader:
    """A user's shell, and the cluster that its commands reach."""

    folder: Path
    addresses: list[str]
    """In the order of `PORTS`."""
    credentials: str = ""

    def follow(self, name):
        of_page = examples(PAGES[name].read_text(encoding="utf-8"))
        if not GRPCURL and any(example.code.startswith("grpcurl ") for example in of_page):
            pytest.skip("grpcurl is not installed")
        for example in of_page:
            found = run(self, example)
            if not matches(example.printed, found):
                pytest.fail(
                    f"{example.code}\nprints\n\n{found}\nbut {name} says\n\n{example.printed}"
                )


def test_the_first_pages_work_in_a_row_on_one_gaia_up(tmp_path):
    base = free_base_port()
    reader = Reader(tmp_path, [f"127.0.0.1:{base + port - PORTS[0]}" for port in PORTS])
    (tmp_path / "examples").symlink_to(ROOT / "examples")
    ports = ("--base-port", str(base), "--web-port", str(free_port()))
    with up(*ports, "--data-dir", str(tmp_path / ".gaia")) as running:
        running.read_until(READY)
        # A reader is slower than the grader, which so gets the first session.
        wait = "until gaia sessions list | grep -q grader; do sleep 0.2; done\n"
        assert run(reader, Example("console", wait, "")) == ""
        for name in FIRST_PAGES:
            reader.follow(name)


@pytest.mark.parametrize("name", [name for name in PAGES if name not in FIRST_PAGES])
def test_examples_of_a_page_print_its_output(name: str, tmp_path: Path) -> None:
    with Cluster(peers=3, settings=PATIENT, secure=name in SECURE) as cluster:
        peer_addresses = [cluster.peer(each).peer_address for each in cluster.node_ids]
        addresses = [*cluster.addresses, *peer_addresses]
        Reader(tmp_path, addresses, cluster.credentials).follow(name)


def test_no_example_assumes_an_id_that_the_cluster_chooses():
    assuming = [
        (name, example.code)
        for name, page in PAGES.items()
        for example in examples(page.read_text(encoding="utf-8"))
        if re.search(CHOSEN_ID, example.code)
    ]
    assert assuming == []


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


def run(reader: Reader, example: Example) -> str:
    """Runs an example; returns its output with the addresses that pages use."""
    real, folder = reader.addresses, reader.folder
    shown = [f"127.0.0.1:{port}" for port in PORTS]
    code = example.code
    for there, here in zip(shown, real, strict=True):
        code = code.replace(there, here)
    command = ["bash", "-c", f"{KEEP_VARIABLES}\n{code}"]
    programs = [Path(each).parent for each in (gaia_program(), sys.executable, GRPCURL) if each]
    options = {
        "cwd": folder,
        "env": {
            "PATH": ":".join([*map(str, programs), "/usr/bin", "/bin"]),
            "GAIA_CLUSTER": ",".join(real[:3]),
            "GAIA_CREDENTIALS": reader.credentials,
            "HOME": str(folder),
            "BUF_CACHE_DIR": str(folder / "buf"),
        },
        "stdout": subprocess.PIPE,
        "stderr": subprocess.PIPE if example.language == "python" else subprocess.STDOUT,
        "text": True,
    }
    if code.endswith("# Ctrl-C\n"):
        return until_printed(command, lambda found: matches(example.printed, found), **options)
    if example.language == "python":
        done = run_python("-c", code, timeout=PATIENCE_S, **options)
        if done.returncode:
            pytest.fail(f"{example.code}\nends with\n\n{done.stderr}")
    else:
        done = subprocess.run(command, timeout=PATIENCE_S, check=False, **options)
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
