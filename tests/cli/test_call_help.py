"""`gaia call` describes services and methods without a cluster."""

import re

import pytest

from gaia_grpc.cli.main import main


@pytest.fixture
def call(capsys, monkeypatch):
    """Runs `gaia call`. The address is malformed, so each attempt to reach a peer is an error."""
    monkeypatch.setenv("GAIA_CLUSTER", "nowhere")

    def run(*arguments, code=0):
        assert main(["call", *arguments]) == code
        return "".join(capsys.readouterr())

    return run


def test_help_of_a_method_has_its_rights_limits_and_types(call):
    shown = " ".join(call("TaskService/CompleteTask", "--help").split())
    for part in (
        "CompleteTask ends a task",
        "Roles: operator, worker",
        "In a RunBatch: yes",
        "Retry: Safe with the same `claim_token`",
        "result (bytes)",
        "GAIA_LIMITS_MAX_PAYLOAD_SIZE_BYTES",
        "Response: CompleteTaskResponse",
        "TASK_STATE_COMPLETED",
        "plain id: It must match",
    ):
        assert part in shown
    assert "roster id" not in shown


def test_help_is_the_same_however_it_is_asked_for(call, monkeypatch, tmp_path):
    shown = call("LockService/RenewLock", "--help")
    assert call("-h", "gaia.lock.v1.LockService/RenewLock", "{}") == shown
    monkeypatch.setenv("GAIA_CREDENTIALS", str(tmp_path / "missing"))
    assert call("LockService/RenewLock", "--help") == shown
    assert "--cluster" in call("--help")


def test_a_service_lists_its_methods_with_their_first_sentence(call):
    listed = call("LockService")
    assert re.search(r"^gaia.lock.v1.LockService/RenewLock +Extends the lease\.$", listed, re.M)
    described = call("LockService", "--help")
    assert described.startswith("LockService grants")
    assert described.endswith(listed)


@pytest.mark.parametrize(
    ("name", "known"), [("Locks/Get", "LockService"), ("LockService/Get", "GetLock")]
)
def test_help_of_an_unknown_name_lists_the_known_ones(call, name, known):
    shown = call(name, "--help", code=1)
    assert shown.startswith("error: ")
    assert known in shown
