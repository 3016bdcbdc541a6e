"""`gaia conformance` passes the examples, and names the rule that a spoilt one breaks."""

import json
import os
import shlex
import shutil
import subprocess
import sys
from concurrent.futures import ThreadPoolExecutor
from types import SimpleNamespace

import pytest
from gaia.task.v1 import task_pb2

from gaia_grpc.cli.main import main
from gaia_grpc.http2.choice import TRANSPORTS
from gaia_grpc.testing import peer_environment
from gaia_grpc.testing._conformance import _run
from gaia_grpc.testing._conformance._programs import RULES, Program
from gaia_grpc.testing._conformance._run import (
    AWKWARD_ERRORS,
    FAULTS,
    FREEZE_BUSY,
    NO_ROUTE,
    OPTIONAL_FAULTS,
    REFUSE_RESULT,
    SLOW_LINE,
    SLOW_UPLOAD,
)
from gaia_grpc.testing._conformance._work import BAD, OVERSIZED, SPACED, Work
from gaia_grpc.testing.process import PORT_SHARES
from tests.e2e.support import report
from tests.e2e.test_other_clients import EXAMPLES, ROOT, need
from tests.support.forked_commands import run_python
from tests.support.quick_run import few

LANGUAGES = ("node", "go", "python")
ROLES = ("worker", "subscriber", "sender")
TIMEOUT_S = 900
IS_LONG = bool(os.environ.get("GAIA_LONG"))
USUAL_FAULTS = FAULTS if IS_LONG else ["lose-responses", "freeze-follower"]
"""A peer's fault takes 20 s. These make a program retry its calls and leave a silent peer."""
CHOSEN_FAULTS = [*USUAL_FAULTS, NO_ROUTE, AWKWARD_ERRORS, REFUSE_RESULT]
NO_DEADLINES_OR_KEEPALIVE = {
    ", timeout=deadline_s": "",
    "list(OPTIONS.items())": '[("grpc.max_reconnect_backoff_ms", 1000)]',
}
NEW_SEQUENCE_FOR_EACH_RETRY = {"batch.sent_at_ms = now_ms()": "batch.sequence += 1"}
PRINTS_BEFORE_IT_SENDS = {
    "for line in sys.stdin:": """import queue, threading
lines = queue.Queue()
def read():
    for line in sys.stdin:
        print(1, flush=True)
        lines.put(line)
threading.Thread(target=read).start()
for line in iter(lines.get, None):""",
    "print(batch.sequence,": 'print("stored",',
}
SPOILT = [
    ("failover", "worker", NO_DEADLINES_OR_KEEPALIVE),
    ("cursor", "subscriber", {"request.after_sequence, request": "_, request"}),
    ("contract", "sender", {"in sys.stdin": "in []"}),
    ("sequence", "sender", NEW_SEQUENCE_FOR_EACH_RETRY),
    ("rate", "sender", {"del batch.metrics[:]": "del batch.metrics[:]; time.sleep(2)"}),
    ("session", "worker", {"register_again=True": "", "stopping.set()  #": "pass  #"}),
    ("renewal", "worker", {"list(running)": "[]"}),
    (
        "result",
        "worker",
        {'call("FailTask"': f'(print if task.payload == {BAD} else call)("FailTask"'},
    ),
    ("errors", "worker", {"repr(error)[:1000]": '"failed"'}),
    ("stop", "worker", {'call("DeregisterSession"': 'print("DeregisterSession"'}),
]
"""The rule, and the changes by which an example in Python breaks it."""
IMPATIENT = ("patience", "worker", {"4 * deadline_s": "deadline_s"})
BACKLOGGED = (
    "backlog",
    "worker",
    {
        "list(OPTIONS.items())": NO_DEADLINES_OR_KEEPALIVE["list(OPTIONS.items())"],
        "timeout=deadline_s": "timeout=deadline_s + sent.ByteSize() / 20_000",
    },
)
DROPS_REFUSED = (
    "refusal",
    "worker",
    {"    except Exception as": "    except grpc.RpcError:\n        pass\n    except Exception as"},
)
SPOILT_SDK = {
    "token": ("connect(", "connect(credentials=shutil.copy(path, path + '.copy'), "),
    "discovery": ("connect(", "connect(discover_peers=False, "),
}
"""The rule, and the change by which `SDK_WORKER` breaks it."""
SDK_WORKER = """
import asyncio, os, shutil
from gaia_grpc.client import Client, Worker

async def sleep(job):
    await asyncio.sleep(float(job.payload) / 1000)
    return b"slept " + job.payload

async def main():
    path = os.getenv("GAIA_CREDENTIALS")
    async with Client.connect(transport="{transport}") as client:
        worker = Worker(client, name=os.environ["GAIA_TASK_TYPE"], concurrency=4)
        worker.task(os.environ["GAIA_TASK_TYPE"])(sleep)
        await worker.run(signals=True)

asyncio.run(main())
"""


def spoil(folder, role, changes):
    """Returns the command of a changed copy."""
    shutil.copytree(EXAMPLES / "python", folder)
    for old, new in changes.items():
        files = (folder / "cluster.py", folder / f"{role}.py")
        [file] = [each for each in files if old in each.read_text()]
        file.write_text(file.read_text().replace(old, new))
    return shlex.join([sys.executable, str(folder / f"{role}.py")])


def sdk_workers(folder):
    """Yields the command of a worker for each transport."""
    for transport in TRANSPORTS:
        (program := folder / f"{transport}.py").write_text(SDK_WORKER.format(transport=transport))
        yield shlex.join([sys.executable, str(program)])


def run_conformance(arguments, transport, faults=CHOSEN_FAULTS):
    # One run could take the port of the other's restarting peer, so each has a share of its own.
    own, spare = os.environ.get("PYTEST_XDIST_WORKER", "gw0"), f"gw{PORT_SHARES - 1}"
    share = own if transport == TRANSPORTS[0] else spare
    variables = {"GAIA_PROTOS": str(ROOT / "protos"), "VIRTUAL_ENV": sys.prefix}
    arguments = [*arguments, "--transport", transport]
    arguments += [f"--only={fault}" for fault in faults]
    return run_python(
        *("-m", "gaia_grpc", "conformance", "--json", *arguments),
        cwd=ROOT,
        env=peer_environment({**variables, "PYTEST_XDIST_WORKER": share}),
        timeout=TIMEOUT_S,
    )


@pytest.mark.timeout(2 * TIMEOUT_S)
def test_the_examples_pass_and_spoilt_ones_fail(tmp_path):
    need("node", "npm", "go", "protoc", "protoc-gen-go", "protoc-gen-go-grpc")
    for language in LANGUAGES:
        subprocess.run([EXAMPLES / "run", language, "build"], check=True)
    expected = {(role, f"examples/run {each} {role}"): [] for each in LANGUAGES for role in ROLES}
    spoilt = {
        (role, spoil(tmp_path / rule, role, changes)): [rule]
        for rule, role, changes in few(SPOILT, 4)
    }
    # The rules are judged alike on each transport.
    plans = dict(zip(few(TRANSPORTS, 1), (expected | spoilt, expected), strict=False))
    named = [[f"--{role}={command}" for role, command in plan] for plan in plans.values()]
    with ThreadPoolExecutor() as pool:  # most of a run is waiting
        runs = pool.map(run_conformance, named, plans)
    for (transport, expected), done in zip(plans.items(), runs, strict=True):
        has_spoilt = any(expected.values())
        assert (done.returncode, bool(done.stdout)) == (int(has_spoilt), True), done.stderr
        programs = json.loads(done.stdout)["programs"]
        for each in programs:
            pauses, rates = list(each["pauseSeconds"].values()), list(each["rates"].values())
            report(f"{transport}, {each['command']}: pauses {pauses} s, rates {rates}")
        broken = {(each["role"], each["command"]): list(each["brokenRules"]) for each in programs}
        assert broken == expected, done.stderr
        assert not any(each["notTested"] for each in programs), done.stderr
        assert ('broke the rule "failover": in freeze-' in done.stderr) == has_spoilt
        assert list(programs[0]["pauseSeconds"]) == [*USUAL_FAULTS, NO_ROUTE]


@pytest.mark.timeout(2 * TIMEOUT_S)
def test_the_examples_and_the_sdk_need_only_a_balancer_and_a_slow_line(tmp_path):
    need("node", "npm", "go", "protoc", "protoc-gen-go", "protoc-gen-go-grpc")
    expected = {}
    for language in LANGUAGES if IS_LONG else ():
        subprocess.run([EXAMPLES / "run", language, "build"], check=True)
        for role in ROLES:
            expected[role, f"examples/run {language} {role}"] = []
    expected |= {("worker", command): [] for command in sdk_workers(tmp_path)}
    if IS_LONG:
        expected["worker", spoil(tmp_path / "impatient", *IMPATIENT[1:])] = ["patience"]
    named = [f"--{role}={command}" for role, command in expected]
    faults = [*(FAULTS if IS_LONG else ["cut-follower"]), SLOW_LINE, AWKWARD_ERRORS, REFUSE_RESULT]
    done = run_conformance([*named, "--balanced"], TRANSPORTS[0], faults)
    assert done.stdout, done.stderr
    programs = json.loads(done.stdout)["programs"]
    for each in programs:
        report(f"{each['command']}: pauses {each['pauseSeconds']} s")
    broken = {(each["role"], each["command"]): list(each["brokenRules"]) for each in programs}
    assert broken == expected, done.stderr[-5000:]
    assert programs[0]["pauseSeconds"][SLOW_LINE] > 20  # 3 MB at 1 Mbit/s


@pytest.mark.long
@pytest.mark.timeout(2 * TIMEOUT_S)
def test_the_examples_and_the_sdk_upload_a_large_result_on_a_slow_line(tmp_path):
    need("node", "npm", "go", "protoc", "protoc-gen-go", "protoc-gen-go-grpc")
    expected = {spoil(tmp_path / "impatient", *IMPATIENT[1:]): ["patience"]}
    for language in LANGUAGES:
        subprocess.run([EXAMPLES / "run", language, "build"], check=True)
        expected[f"examples/run {language} worker"] = []
    expected |= {command: [] for command in sdk_workers(tmp_path)}
    done = run_conformance([f"--worker={each}" for each in expected], TRANSPORTS[0], [SLOW_UPLOAD])
    assert done.stdout, done.stderr
    programs = json.loads(done.stdout)["programs"]
    report(f"pauses {[each['pauseSeconds'] for each in programs]} s")
    assert {each["command"]: list(each["brokenRules"]) for each in programs} == expected, (
        done.stderr
    )
    assert programs[1]["pauseSeconds"][SLOW_UPLOAD] > 6  # 900 kB at 1 Mbit/s


@pytest.mark.long
@pytest.mark.timeout(TIMEOUT_S)
def test_programs_that_take_a_404_for_a_rejection_fail_without_a_route(tmp_path):
    exits = spoil(tmp_path / "exits", "subscriber", {" and not is_proxy": ""})
    only_reports = ' and not (is_proxy and "Pool" not in threading.current_thread().name)'
    discards = spoil(tmp_path / "discards", "worker", {" and not is_proxy": only_reports})
    arguments = [f"--worker={discards}", f"--subscriber={exits}", "--no-route"]
    done = run_conformance(arguments, TRANSPORTS[0], ["lose-responses"])
    assert [each["brokenRules"] for each in json.loads(done.stdout)["programs"]] == [
        {"result": "in no-route, it discarded a result after a proxy's 404"},
        {"contract": "in no-route, it exited with 1"},
    ]


@pytest.mark.long
@pytest.mark.timeout(TIMEOUT_S)
def test_a_worker_whose_deadlines_grow_with_its_results_fails_at_a_frozen_peer(tmp_path):
    sound = shlex.join([sys.executable, str(EXAMPLES / "python/worker.py")])
    spoilt = spoil(tmp_path / "backlogged", *BACKLOGGED[1:])
    arguments = [f"--worker={sound}", f"--worker={spoilt}"]
    done = run_conformance(arguments, TRANSPORTS[0], [FREEZE_BUSY])
    assert [each["brokenRules"] for each in json.loads(done.stdout)["programs"]] == [
        {},
        {"backlog": "in freeze-busy, it paused for over 10 s"},
    ]


@pytest.mark.long
@pytest.mark.timeout(TIMEOUT_S)
def test_a_worker_that_drops_a_refused_result_fails_only_with_the_option(tmp_path):
    drops = f"--worker={spoil(tmp_path / 'drops', *DROPS_REFUSED[1:])}"
    done = run_conformance([drops], TRANSPORTS[0], [AWKWARD_ERRORS])
    assert done.returncode == 0, done.stderr
    done = run_conformance([drops, "--refuse-result"], TRANSPORTS[0], [AWKWARD_ERRORS])
    assert done.returncode == 1, done.stderr
    assert 'broke the rule "refusal": it did not call FailTask for a result' in done.stderr


@pytest.mark.long
@pytest.mark.timeout(TIMEOUT_S)
def test_a_worker_that_parses_with_int_passes_unless_it_drops_a_refused_result(tmp_path):
    """`int` rejects the payload with leading zeros, so only the one with spaces gets a result."""
    parses = {"float(payload)": "int(payload)"}
    trims = {**parses, 'b"slept " + payload': 'b"slept " + payload.strip()'}
    changes = {"parses": parses, "trims": trims, "drops": parses | DROPS_REFUSED[2]}
    workers = [f"--worker={spoil(tmp_path / name, 'worker', changes[name])}" for name in changes]
    done = run_conformance(workers, TRANSPORTS[0], [REFUSE_RESULT])
    programs = json.loads(done.stdout)["programs"]
    verdicts = [(list(each["brokenRules"]), list(each["notTested"])) for each in programs]
    assert verdicts == [([], []), ([], [REFUSE_RESULT]), (["refusal"], [])], done.stderr[-5000:]


@pytest.mark.long
@pytest.mark.timeout(TIMEOUT_S)
def test_a_sender_that_counts_twice_fails_and_one_that_awaits_no_response_is_not_tested(tmp_path):
    spoilt = spoil(tmp_path / "renumbers", "sender", NEW_SEQUENCE_FOR_EACH_RETRY)
    hasty = spoil(tmp_path / "hasty", "sender", PRINTS_BEFORE_IT_SENDS)
    done = run_conformance([f"--sender={spoilt}", f"--sender={hasty}"], TRANSPORTS[0], FAULTS[:1])
    programs = json.loads(done.stdout)["programs"]
    assert list(programs[0]["brokenRules"]) == ["sequence"], done.stderr
    assert [list(each["notTested"]) for each in programs] == [[], ["lose-responses"]]


def test_a_program_that_meets_no_fault_is_not_tested(monkeypatch, capsys):
    monkeypatch.setattr(_run, "_run_on_new_cluster", lambda *_, **__: None)
    assert main(["conformance", "--worker", "true", "--only", SLOW_UPLOAD]) == 0
    assert main(["conformance", "--sender", "true", "--only", SLOW_UPLOAD]) == 1
    output, errors = capsys.readouterr()
    assert f"not tested: {SLOW_UPLOAD}" in output
    assert "only workers" in errors


@pytest.mark.parametrize(
    ("payload", "state", "event", "rules"),
    [
        (OVERSIZED, "FAILED", "ATTEMPT_FAILED", []),
        (OVERSIZED, "FAILED", "CLAIM_EXPIRED", ["refusal"]),
        (OVERSIZED, "COMPLETED", "COMPLETED", ["refusal"]),
        (SPACED, "FAILED", "CLAIM_EXPIRED", ["refusal"]),
        (SPACED, "COMPLETED", "COMPLETED", []),
    ],
    ids=["fails", "drops", "trims zeros", "drops with spaces", "trims spaces"],
)
def test_a_task_with_a_refused_result_must_fail_by_its_worker(
    tmp_path, payload, state, event, rules
):
    history = [{"kind": f"TASK_EVENT_KIND_{event}"}]
    task = task_pb2.Task(payload=payload, state=f"TASK_STATE_{state}", history=history)
    worker = Program("worker", "true", "worker-1", tmp_path)
    Work.check_refusal(SimpleNamespace(task=lambda _: task), worker, "task-1")
    assert list(worker.broken) == rules


def test_each_rule_has_a_spoilt_example_and_the_page_names_all(tmp_path):
    examples = (*SPOILT, IMPATIENT, BACKLOGGED, DROPS_REFUSED)
    rules = {rule for rule, *how in examples if spoil(tmp_path / rule, *how)}
    assert rules | set(SPOILT_SDK) == set(RULES)
    page = (ROOT / "docs/apps/conformance.md").read_text()
    assert [name for name in (*RULES, *FAULTS, *OPTIONAL_FAULTS) if f"`{name}`" not in page] == []


def test_the_report_shortens_a_long_line_of_errors(tmp_path):
    program = Program("worker", "true", "worker-1", tmp_path)
    (tmp_path / "worker-1.err").write_text(f"first\n{'x' * 100_000}\n")
    assert program.last_errors() == ["first", "x" * 500]


@pytest.mark.parametrize("fault", OPTIONAL_FAULTS)
def test_an_option_adds_its_fault_to_the_usual_ones(fault, monkeypatch):
    chosen = []
    monkeypatch.setattr(_run, "run_test", lambda _, faults, *rest, **more: chosen.extend(faults))
    assert main(["conformance", "--worker", "true", f"--{fault}"]) == 0
    assert chosen == [*FAULTS, fault]


@pytest.mark.parametrize(
    ("arguments", "cause"),
    [
        ([], "name a program"),
        (["--worker", "true", "--only", "flood"], "no fault flood"),
        (["--worker", "./missing --fast"], "no program ./missing"),
        (["--sender", "true 'open"], "No closing quotation"),
    ],
)
def test_a_wrong_command_is_refused_before_a_peer_starts(arguments, cause, capsys):
    assert main(["conformance", *arguments]) == 2
    [line] = capsys.readouterr().err.splitlines()
    assert cause in line
