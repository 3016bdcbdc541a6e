"""Chats of a release keep their state, messages and replies, and its held flows continue."""

import json

import pytest

from gaia_grpc.testing import Cluster
from tests.compat.dialogs import Dialogs
from tests.compat.flows import RUNS
from tests.compat.record import secure_outputs
from tests.compat.releases import (
    RestoredCluster,
    SecureCluster,
    Stored,
    oldest_and_newest_in_ci,
    releases_with,
    wait_for_level_of_today,
)

pytestmark = pytest.mark.e2e

RESULTS = {
    "between-turns": "ice wood bye",
    "unread": "ice wood bye",
    "woken": "ice wood bye",
    "failed": "ice bug wood bye",
    "replaced": "wood bye",
    "invoice": "charge verdict send",
    "quiz": "verdict mark",
}
"""The words of each flow's result. All but the signal `verdict` are paid calls."""


@pytest.fixture(scope="module", params=oldest_and_newest_in_ci(releases_with("dialogs.tar.xz")))
def stored(request: pytest.FixtureRequest, tmp_path_factory: pytest.TempPathFactory) -> Stored:
    return Stored.unpack(request.param, "dialogs.tar.xz", tmp_path_factory.mktemp("dialogs"))


def assert_flows_finish(stored: Stored, cluster: Cluster) -> None:
    flows = Dialogs(cluster, stored.folder / "files", stored.answers["ids"])
    assert flows.observe() == stored.answers["observed"]
    finished = flows.finish()
    assert finished == stored.answers["finished"]
    calls = [*stored.answers["paid_calls"], *finished["paid_calls"]]
    assert len(calls) == len(set(calls))
    for run in RUNS:
        for key, words in RESULTS.items():
            wanted = [at if at == "verdict" else f"{at} of {key}-{run}" for at in words.split()]
            assert json.loads(finished["outcomes"][f"{key}-{run}"]["result"]) == wanted


@pytest.mark.parametrize("run", RUNS)
def test_the_record_has_unread_failed_replaced_held_and_closed_flows(
    stored: Stored, run: int
) -> None:
    flows = {key: stored.answers["observed"][f"{key}-{run}"] for key in RESULTS}
    assert flows["unread"]["unread_messages"] == 1
    assert flows["woken"]["state"] == "TASK_STATE_PENDING"
    assert flows["failed"]["state"] == "TASK_STATE_FAILED"
    assert json.loads(flows["failed"]["argument"])["history"] == [f"ice of failed-{run}"]
    # Only the chat that had the key before was asked for ice.
    assert json.loads(flows["replaced"]["first_reply"][1]) == f"ice of replaced-{run}"
    assert flows["invoice"]["hold_reason"].startswith("StepChanged")
    assert flows["quiz"]["late_message"] == "SIGNAL_EXPIRED"


def test_tasks_are_unchanged_and_flows_continue_at_the_floor(stored: Stored) -> None:
    with SecureCluster(stored, environment=stored.held) as cluster:
        stored.assert_same_state(cluster)
        assert stored.changes(cluster, "n1") == []
        recorded = stored.answers["outputs"]
        for command, fields in secure_outputs(cluster, list(recorded)).items():
            assert set(recorded[command]) <= set(fields), command
        assert_flows_finish(stored, cluster)


@pytest.mark.parametrize("start", [SecureCluster, RestoredCluster])
def test_flows_continue_at_the_level_of_today(stored: Stored, start: type[SecureCluster]) -> None:
    with start(stored, environment=stored.clock) as cluster:
        wait_for_level_of_today(cluster)
        assert stored.losses(cluster, "n1") == []
        assert_flows_finish(stored, cluster)
