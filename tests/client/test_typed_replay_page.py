"""The page about the replay shows what its code really stores, and names tests that exist."""

import asyncio
import re
from types import ModuleType

from gaia.task.v1.task_pb2 import Task

from gaia_grpc.app import After
from gaia_grpc.client._typed.api._local_signals import store_signals
from gaia_grpc.client._typed.stand_ins._local import LocalClaim, run_once
from gaia_grpc.client.jobs import _Suspend
from tests.support.pages import FENCED, ROOT
from tests.support.unchanged_flows import _flows_keep_fitting  # noqa: F401 - a fixture
from tests.support.virtual_time import in_virtual_time

PAGE = ROOT / "gaia_grpc/client/_typed/replay/README.md"
TEXT = PAGE.read_text(encoding="utf-8")
DETAILS = re.compile(r'(?<="error":\{).*(?=\},"call")|(?<="call":\[)[\d,]+')


def blocks(language):
    return [code for each, code in FENCED.findall(TEXT) if each == language]


@in_virtual_time
async def test_the_example_stores_the_journals_of_the_page():
    [code], example = blocks("python"), ModuleType("example")
    exec(code, vars(example))
    store, calls, ends, journals = {}, [], [], []
    store_signals(store, {example.verdict: After(example.DAY, "good")})
    call_service = example.call_service

    async def observed_call(name, duration_s):
        calls[-1].append(name)
        return await call_service(name, duration_s)

    example.call_service = observed_call
    for _ in range(3):
        calls.append([])
        claim = LocalClaim(Task(checkpoint=store.get("checkpoint", b"")), store)
        run = asyncio.create_task(run_once(example.review.handler, claim))
        await asyncio.wait([run])
        ends.append(type(run.exception()) if run.exception() else run.result())
        journals.append(DETAILS.sub("...", store["checkpoint"].decode()))
        store["now_ms"] = 3 * example.DAY * 1_000
    assert journals == blocks("jsonl")
    assert calls == [["content", "spelling"], ["publish"], ["publish"]]
    assert ends == [_Suspend, ConnectionError, b'["content done","good"]']


def test_each_invariant_names_a_test_of_the_linked_file():
    rows = re.findall(r"^\| [A-Z].*$", TEXT.partition("## Invariants")[2], re.M)
    assert rows
    for row in rows:
        [(name, link)] = re.findall(r"\[`(test_\w+)`\]\((\S+)\)", row)
        assert f"def {name}(" in (PAGE.parent / link).read_text(encoding="utf-8")
