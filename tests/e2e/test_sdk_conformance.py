"""The SDKs for Python and Node meet the same faults of `gaia conformance`, in one run."""

import json
import shlex
import sys

import pytest

from gaia_grpc.http2.choice import TRANSPORTS
from gaia_grpc.testing._conformance._run import FAULTS, OPTIONAL_FAULTS, SECOND_RUN_FAULTS
from tests.e2e.support import report
from tests.e2e.test_conformance import (
    SDK_WORKER,
    SPOILT_SDK,
    TIMEOUT_S,
    run_conformance,
    sdk_workers,
)
from tests.e2e.test_node_package import app, node  # noqa: F401
from tests.support.quick_run import few

SDK_SUBSCRIBER = """
import asyncio
from gaia_grpc.client import Client

async def main():
    async with Client.connect() as client:
        async for event in client.alerts.listen(classroom_id="5b", progress_interval=1):
            print(event.sequence, event.alert.student_id, flush=True)

asyncio.run(main())
"""
EVERY_FAULT = [*FAULTS, *OPTIONAL_FAULTS]


def python_program(path, code):
    path.write_text(code)
    return shlex.join([sys.executable, str(path)])


@pytest.mark.timeout(2 * TIMEOUT_S)
@pytest.mark.parametrize(
    ("options", "faults", "spoilt"),
    [
        pytest.param([], SECOND_RUN_FAULTS, SPOILT_SDK, id="few"),
        pytest.param([], EVERY_FAULT, {}, id="all", marks=pytest.mark.long),
        pytest.param(["--balanced"], EVERY_FAULT, {}, id="balanced", marks=pytest.mark.long),
    ],
)
def test_both_sdks_pass(app, tmp_path, options, faults, spoilt):  # noqa: F811
    expected = {("worker", command): [] for command in few(list(sdk_workers(tmp_path)), 1)}
    expected["subscriber", python_program(tmp_path / "subscriber.py", SDK_SUBSCRIBER)] = []
    for role in ("worker", "subscriber"):
        expected[role, shlex.join([node(), str(app / f"{role}.js")])] = []
    for rule, change in spoilt.items():
        code = SDK_WORKER.format(transport=TRANSPORTS[0]).replace(*change)
        expected["worker", python_program(tmp_path / f"breaks_{rule}.py", code)] = [rule]
    named = [f"--{role}={command}" for role, command in expected]
    done = run_conformance([*named, *options], TRANSPORTS[0], faults)
    assert done.stdout, done.stderr
    programs = json.loads(done.stdout)["programs"]
    for each in programs:
        report(f"{each['command']}: pauses {each['pauseSeconds']} s")
    broken = {(each["role"], each["command"]): list(each["brokenRules"]) for each in programs}
    assert broken == expected, done.stderr[-10_000:]
    assert set(programs[0]["pauseSeconds"]) >= set(SECOND_RUN_FAULTS)
