"""A release's rosters are whole and take further imports, and its tasks keep their students."""

import pytest

from gaia_grpc.errors import FailedPreconditionError
from gaia_grpc.testing import Cluster
from tests.compat.calls import Peer
from tests.compat.flows import RUNS
from tests.compat.people import (
    DELTA,
    FULL_EXPORT,
    enqueuing_evicted,
    import_files,
    publish_as,
    roster,
    sharing,
)
from tests.compat.releases import (
    Stored,
    UpgradedCluster,
    oldest_and_newest_in_ci,
    releases_with,
    wait_for_level_of_today,
)

pytestmark = pytest.mark.e2e


@pytest.fixture(scope="module", params=oldest_and_newest_in_ci(releases_with("people.tar.xz")))
def stored(request: pytest.FixtureRequest, tmp_path_factory: pytest.TempPathFactory) -> Stored:
    return Stored.unpack(request.param, "people.tar.xz", tmp_path_factory.mktemp("people"))


def assert_imports_continue(address: str, peer: Peer, run: int, *, keeps_rows: bool) -> None:
    """Ana loses her last enrollment, and Ben one of two. Cem's moves to another class."""
    listed = ("ClassroomService/ListClassrooms", {})
    before = peer.ask(*listed)
    assert roster(peer, run) == {"5b": "kim | ana ben", "6a": "lee | cem eva"}
    rows = "e3-#,5b-#,ana-#,student,tobedeleted e4-#,5b-#,ben-#,student,tobedeleted"
    rows += " e7-#,5b-#,cem-#,student,active"
    with pytest.raises(FailedPreconditionError, match="nothing was changed"):
        import_files(address, run, "--delta", enrollments=rows)
    left = [at for at in FULL_EXPORT["enrollments"].split() if not at.startswith(("e2", "e8"))]
    now = " ".join([*left, DELTA.split()[-1]])
    import_files(address, run, classes=FULL_EXPORT["classes"], enrollments=now)
    # No classroom has changed, so none has lost an answer or a personal link.
    assert peer.ask(*listed) == before
    if keeps_rows:
        import_files(address, run, "--delta", enrollments=rows)
        assert roster(peer, run) == {"5b": "kim | ben cem", "6a": "lee | eva"}


def assert_accounts_stay_apart(peer: Peer, run: int) -> None:
    """If the first account were forgotten, the second would now take its name."""
    publish_as(peer, run, "elm", "later")
    counts = [
        peer.ask("MetricsService/GetAggregate", {"student_id": each, "app_name": "math"})
        for each in (f"fay-{run}", f"elm.example:fay-{run}")
    ]
    assert [each["aggregate"]["accepted_total"] for each in counts] == [1, 2]


def assert_people_continue(cluster: Cluster, *, keeps_rows: bool = True) -> None:
    with Peer(address := cluster.address("n1")) as peer:
        for run in RUNS:
            assert_imports_continue(address, peer, run, keeps_rows=keeps_rows)
            assert_accounts_stay_apart(peer, run)
            repeated = peer.ask(*enqueuing_evicted(run))
            assert repeated["task"]["state"] == "TASK_STATE_COMPLETED"
            # The schools have confirmed that id, so it needs no second confirmation.
            peer.ask("ClassroomService/PutClassroom", sharing(run), school=f"elm-{run}")
            for name, count in (("dia", 0), ("ben", 1)):
                gone = peer.ask(
                    "ClassroomService/DeleteStudentData", {"student_id": f"{name}-{run}"}
                )
                assert (gone["removed_tasks"], gone["removed_schedules"]) == (count, count)


def test_responses_are_unchanged_and_imports_continue_at_the_floor(stored: Stored) -> None:
    with UpgradedCluster(stored, environment=stored.held) as cluster:
        stored.assert_same_state(cluster)
        assert stored.changes(cluster, "n1") == []
        assert_people_continue(cluster, keeps_rows=False)


def test_imports_continue_at_the_level_of_today(stored: Stored) -> None:
    with UpgradedCluster(stored, environment=stored.clock) as cluster:
        wait_for_level_of_today(cluster)
        assert stored.losses(cluster, "n1") == []
        assert_people_continue(cluster)


def test_imports_continue_after_a_restore(stored: Stored) -> None:
    with Cluster(1, backup=stored.folder / "people.backup", environment=stored.clock) as cluster:
        wait_for_level_of_today(cluster)
        assert_people_continue(cluster)
