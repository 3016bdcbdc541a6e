"""Skips that a release has put on probation stay so, until an operator decides."""

import pytest

from tests.compat.calls import Peer, differences
from tests.compat.interface import fields_of
from tests.compat.releases import (
    Stored,
    UpgradedCluster,
    oldest_and_newest_in_ci,
    releases_with,
    shifted_clock,
)
from tests.compat.skips import DAY_MS, LAST_SKIP_DAYS, clock_of
from tests.support.patience import PATIENCE_S

pytestmark = pytest.mark.e2e


@pytest.fixture(params=oldest_and_newest_in_ci(releases_with("skips.tar.xz")))
def stored(request, tmp_path) -> Stored:
    return Stored.unpack(request.param, "skips.tar.xz", tmp_path)


def run(command, stored, cluster):
    assert set(stored.answers["outputs"][command]) <= set(fields_of(command, cluster.addresses))


def classes_with_answers(cluster):
    with Peer(cluster.address("n1")) as peer:
        return [
            each
            for each in ("lab-1", "lab-2")
            if peer.ask("AnswerService/ListAnswers", {"classroom_id": each})["answers"]
        ]


def test_stored_skips_erase_nothing_until_they_are_confirmed(stored):
    with UpgradedCluster(stored, environment=stored.held) as cluster:
        stored.assert_same_state(cluster)
        assert list(differences(stored.answers["clock"], clock_of(cluster))) == []
        assert stored.changes(cluster, "n1") == []
        assert classes_with_answers(cluster) == ["lab-1", "lab-2"]
        run("clock list", stored, cluster)
        run("clock confirm --yes", stored, cluster)
        cluster.wait_until(lambda: not classes_with_answers(cluster), "answers go", PATIENCE_S)


def test_a_stored_skip_is_taken_back(stored):
    before_it = shifted_clock(stored.shift_ms - LAST_SKIP_DAYS * DAY_MS)
    with UpgradedCluster(stored, environment=before_it) as cluster:
        cluster.wait_until(lambda: clock_of(cluster)["ahead_ms"], "log time is ahead", PATIENCE_S)
        run("clock take-back --yes", stored, cluster)
        first, _ = stored.answers["clock"]["held_skips"]
        assert list(differences({"ahead_ms": 0, "held_skips": [first]}, clock_of(cluster))) == []
        assert classes_with_answers(cluster) == ["lab-1", "lab-2"]
