"""Today's `gaia web` reads the files and passes of each release, and answers as the last did."""

import pytest
from gaia.answer.v1.answer_pb2 import Question

from gaia_grpc.files.questions.sets import ImportedSet, read_set
from tests.compat.calls import Peer, differences
from tests.compat.doors import meaning_of, open_doors, shape_of
from tests.compat.interface import unpack
from tests.compat.releases import (
    HERE,
    SUPPORTED,
    WITH_DOORS,
    WITH_SETS,
    Stored,
    in_ci_for_oldest_and_newest,
    read_json,
)
from tests.support.doors import PUBLISH, batch, fetch

pytestmark = pytest.mark.e2e
with_supported = pytest.mark.parametrize("release", SUPPORTED, indirect=True, scope="module")
with_sets = pytest.mark.parametrize("release", WITH_SETS, indirect=True, scope="module")
# 0.4.0 is the oldest release whose devices have joined.
with_doors = in_ci_for_oldest_and_newest("release", WITH_DOORS, "0.4.0")


@pytest.fixture(scope="module", params=WITH_DOORS)
def release(request):
    return request.param


@pytest.fixture(scope="module")
def folder(release, tmp_path_factory):
    made = tmp_path_factory.mktemp("doors")
    unpack(HERE / release / "doors.tar.xz", made)
    return made


@pytest.fixture(scope="module")
def recorded(folder):
    return read_json(folder / "doors.json")


@pytest.fixture(scope="module")
def doors(release, folder, tmp_path_factory):
    stored = Stored.unpack(release, "secure.tar.xz", tmp_path_factory.mktemp("secure"))
    with open_doors(stored, folder) as opened:
        yield opened


def lost(then, now, place):
    """Lists what differs between two shapes; more fields are no loss."""
    gone = [each for each in then["fields"] if each not in now["fields"]]
    others = differences({**then, "fields": None}, {**now, "fields": None}, place)
    return [*others, *(f"{place}: {each} is gone" for each in gone)]


def test_a_doors_file_means_what_it_meant(folder, recorded):
    assert list(differences(recorded["meaning"], meaning_of(folder / "doors.toml"))) == []


@with_doors
async def test_an_lms_finds_the_key_that_it_knows(doors, recorded):
    assert recorded["lti_keys"]["keys"]
    now = (await fetch(doors.web, "/lti/keys", method="GET")).json
    assert list(differences(recorded["lti_keys"], now)) == []


@with_supported
async def test_the_socket_has_every_topic_and_action_with_their_fields(doors, recorded):
    messages, shapes = zip(*recorded["messages"], strict=True)
    welcome, *answers = await doors.talk(messages)
    found = lost(recorded["welcome"], shape_of(welcome), "welcome")
    for message, then, answer in zip(messages, shapes, answers, strict=True):
        now = shape_of(answer)
        if "heading" in then:  # further columns may follow
            now["heading"] = now.get("heading", "")[: len(then["heading"])]
        found += lost(then, now, message.get("topic") or message["do"])
    assert found == []


@with_supported
async def test_every_route_answers_as_it_did(doors, recorded):
    found = []
    for request, then in recorded["requests"]:
        found += lost(then, await doors.ask(request), f"{request['method']} {request['path']}")
    assert found == []


@with_doors
async def test_a_pass_still_sends_the_metrics_of_its_student(doors, recorded):
    for ids, _, passed in recorded["passes"]:
        answer = await fetch(doors.web, PUBLISH, batch(), passed)
        assert answer.status == 200, answer.body
        with Peer(doors.cluster.address("n1"), doors.cluster.credentials) as peer:
            subject = {"student_id": ids["studentId"], "app_name": ids["appName"]}
            window = peer.ask("MetricsService/GetAggregate", subject)["aggregate"]
        assert (window["classroom_id"], window["accepted_total"]) == (ids["classroomId"], 1)


@with_doors
async def test_a_new_pass_has_the_holder_under_which_browsers_have_stored(doors, recorded):
    for ids, school, passed in recorded["passes"]:
        assert (await doors.get_pass(ids, school)).split(".")[1] == passed.split(".")[1]


@in_ci_for_oldest_and_newest("release", WITH_SETS)
async def test_a_device_that_has_joined_goes_on_with_its_pass_or_its_ticket(doors, recorded):
    joined = recorded["joined"]
    code = doors.draw_code(joined["hold"]["classroom_id"])
    doors.call("JoinService/TakeName", code=code, **joined["hold"])  # a restore keeps no hold
    assert (await fetch(doors.web, "/join/names", {"code": code})).json["class"] == joined["class"]
    again = (await fetch(doors.web, "/join/take", joined["taking"])).json["pass"]
    assert again.split(".")[1] == joined["pass"].split(".")[1]
    work = await fetch(doors.web, "/api/gaia.answer.v1.AnswerService/GetWork", {}, joined["pass"])
    assert [each["title"] for each in work.json["sets"]] == ["Ice"]
    place = {"questionId": work.json["sets"][0]["questions"][0]["questionId"], "writing": []}
    assert (await fetch(doors.web, "/join/place", place, joined["pass"])).status == 200
    await fetch(doors.web, "/api/gaia.join.v1.JoinService/LeaveName", {}, joined["pass"])
    members = doors.call("JoinService/LookUpCode", code=code)["members"]
    assert [each for each in members if each["hold"]] == []


@with_sets
def test_a_set_that_was_saved_as_a_table_is_imported_whole(recorded):
    for saved, table in recorded["tables"]:
        questions = [Question(**each) for each in saved["questions"]]
        whole = ImportedSet(saved["title"], saved["decimal_comma"], questions)
        assert read_set("saved.csv", table.encode()) == whole
