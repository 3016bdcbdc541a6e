"""Callers that follow a type, workers that signal, and the keys of hidden tasks."""

import pytest
from gaia.access.v1.access_pb2 import ROLE_CALLER, ROLE_READER
from gaia.command.v1.query_pb2 import Query, QueryResult

from gaia_grpc.state.base.commands import FEATURE_LEVEL, FOLLOW_LEVEL, TASK_SCHOOL_LEVEL
from gaia_grpc.state.tasks import queries
from gaia_grpc.state.tasks.lookup import TaskLookup
from tests.state.access import test_callers as callers
from tests.state.access.school import WORKER, School
from tests.state.access.test_callers import ALL, NONE, Shop
from tests.state.snapshot_checks import restored, whole

FOLLOWED = ["", "", "", "", "NOT_YOURS", "", "NOT_YOURS"]
"""It watches, gets, lists children and reads output; can't depend; signals; and can't cancel."""
KEYED = {"tasks": [{"task_type": "essay", "idempotency_key": "k"}]}


@pytest.fixture
def shop():
    return Shop()


def follow(log, *follow_types):
    body = {"principal_id": "shop", "role": ROLE_CALLER, "task_types": ["essay", "mail"]}
    return log.do(put_principal=body | {"follow_types": follow_types}).principal.follow_types


def reasons(shop, task_id, **outer):
    return [each.reason for each in shop.refusals("shop", task_id, **outer)]


def submit(log, token="shop", **outer):
    with log.caller(token):
        return log.do(enqueue_tasks=KEYED, **outer).tasks.tasks[0].task_id


def add_again(log):
    log.do(delete_principal={"principal_id": "shop"})
    log.add("shop", ROLE_CALLER, task_types=["essay"])


def signal(shop, task_id, **outer):
    with shop.caller("w1"):
        body = {"task_id": task_id, "signal": "go", "value": b"1"}
        return shop.apply_fields(send_signal=body, **outer).refusal.reason


def with_schools(shop):
    for school_id in ("oak", "elm"):
        shop.do(put_school={"school_id": school_id})
    return shop


@pytest.mark.parametrize(
    "make",
    [
        callers.of_the_open_cluster,
        callers.of_a_flow_of_the_open_cluster,
        callers.of_an_operator,
        callers.of_a_schedule,
        callers.of_a_deleted_caller,
        callers.of_an_earlier_caller_of_its_name,
        callers.of_a_flow_of_another_caller,
    ],
)
def test_it_follows_a_task_of_any_origin_until_the_right_is_withdrawn(shop, make):
    task_id = make(shop)
    assert follow(shop, "old", "essay", "old") == ["essay", "old"]
    shop.machine = restored(whole(shop.machine))
    assert reasons(shop, task_id) == FOLLOWED
    follow(shop, "ess", "essay.long")
    assert shop.reach("shop", task_id) == NONE


def test_it_follows_descendants_and_no_ancestors(shop):
    flow = shop.task_of("other")
    child = shop.child_of("essay", "part")
    grandchild = shop.child_of("part", "leaf")
    follow(shop, "part")
    assert shop.reach("shop", flow) == NONE
    assert reasons(shop, child) == reasons(shop, grandchild) == FOLLOWED
    follow(shop, "essay")
    assert reasons(shop, grandchild) == FOLLOWED


def test_it_reads_the_content_and_its_signal_leaves_the_flow_to_its_owner(shop):
    flow = shop.task_of("other", payload=b"draft")
    follow(shop, "essay")
    with shop.caller("shop"):
        shop.do(send_signal={"task_id": flow, "signal": "verdict", "value": b"yes"})
        [wait] = shop.listed(parent_task_id=flow)
        assert (shop.task(flow).payload, shop.task(wait).result) == (b"draft", b"yes")
    follow(shop)
    assert shop.reach("shop", wait) == NONE
    assert shop.reach("other", flow) == ALL


def test_a_call_that_names_a_school_follows_no_task_of_another(shop):
    of_oak = submit(with_schools(shop), "other", school_id="oak")
    of_none = shop.task_of("other")
    follow(shop, "essay")
    assert shop.reach("shop", of_oak, school_id="elm") == NONE
    for task_id, school_id in ((of_oak, "oak"), (of_oak, ""), (of_none, "elm")):
        assert reasons(shop, task_id, school_id=school_id) == FOLLOWED


def test_only_a_caller_follows_and_that_lets_it_enqueue_nothing(shop):
    body = {"principal_id": "x", "role": WORKER, "follow_types": ["essay"]}
    assert shop.refuse(put_principal=body).field == "follow_types"
    shop.add("x", ROLE_CALLER, follow_types=["essay"])
    with shop.caller("x"):
        assert shop.refuse(enqueue_tasks=KEYED).reason == "NOT_YOURS"


def test_a_worker_signals_the_flows_of_its_school_and_its_own(shop):
    of_oak = submit(with_schools(shop), school_id="oak")
    own = submit(shop, "w1", school_id="oak")
    assert signal(shop, of_oak, school_id="elm") == "NOT_YOURS"
    assert signal(shop, of_oak, school_id="oak") == signal(shop, of_oak) == ""
    assert signal(shop, own, school_id="elm") == signal(shop, submit(shop), school_id="elm") == ""
    assert signal(shop, callers.MISSING) == "NOT_FOUND"
    with shop.caller("w1"):
        assert shop.refuse(cancel_task={"task_id": of_oak}).reason == "NOT_YOURS"


@pytest.mark.parametrize(
    ("level", "reason"), [(FOLLOW_LEVEL - 1, "NOT_YOURS"), (FEATURE_LEVEL, "")]
)
def test_from_its_level_a_signal_needs_no_ownership_and_gives_none(level, reason):
    shop = Shop(level=level)
    assert signal(shop, shop.task_of("shop")) == reason
    assert not signal(shop, shop.ownerless)
    shop.add("w2", WORKER)
    with shop.caller("w2"):
        assert shop.apply_fields(cancel_task={"task_id": shop.ownerless}).refusal.reason == reason


def test_below_its_level_nobody_follows_and_a_key_finds_any_task():
    shop = Shop(level=FOLLOW_LEVEL - 1)
    assert not follow(shop, "essay")
    first = submit(shop, request_id="r")
    add_again(shop)
    assert submit(shop) == submit(shop, request_id="r") == first


def from_the_open_cluster(**outer):
    log = School()
    first = log.do(enqueue_tasks=KEYED, **outer).tasks.tasks[0].task_id
    log.secure().add("shop", ROLE_CALLER, task_types=["essay"])
    return log, first


def from_a_predecessor(**outer):
    log = Shop()
    first = submit(log, **outer)
    add_again(log)
    return log, first


earlier_tasks = pytest.mark.parametrize("make", [from_the_open_cluster, from_a_predecessor])


@earlier_tasks
def test_the_key_of_a_hidden_task_adds_one_new_task(make):
    log, first = make()
    with log.caller("shop"):
        twins = log.do(enqueue_tasks={"tasks": KEYED["tasks"] * 2}).tasks
        second = twins.tasks[0].task_id
        assert (twins.existing, twins.tasks[1].task_id) == ([False, True], second)
        assert log.task(second).task_id != first
    log.machine = restored(whole(log.machine))
    assert submit(log) == second
    follow(log, "essay")
    assert submit(log) == second


@earlier_tasks
def test_the_key_of_a_hidden_task_is_free_for_other_content(make):
    log, first = make()
    with log.caller("shop"):
        assert log.enqueue("essay", idempotency_key="k", payload=b"other") != first


@earlier_tasks
def test_the_key_of_a_followed_task_finds_it(make):
    log, first = make()
    follow(log, "essay")
    assert submit(log) == first


@earlier_tasks
def test_a_request_id_returns_no_hidden_task(make):
    log, first = make(request_id="r")
    with log.caller("shop"):
        assert log.refuse(enqueue_tasks=KEYED, request_id="r").reason == "REQUEST_ID_REUSED"
    follow(log, "essay")
    assert submit(log, request_id="r") == first


def test_one_hidden_task_refuses_the_request_id_of_a_batch():
    log, body = Shop(), {"tasks": [{"task_type": "essay"}, {"task_type": "mail"}]}
    with log.caller("shop"):
        log.do(enqueue_tasks=body, request_id="r")
    add_again(log)
    follow(log, "essay")
    with log.caller("shop"):
        assert log.refuse(enqueue_tasks=body, request_id="r").reason == "REQUEST_ID_REUSED"


def test_a_key_outlasts_the_task_of_the_predecessor():
    log, first = from_a_predecessor()
    second = submit(log)
    log.do(cancel_task={"task_id": first})
    log.advance(400 * 86_400_000)
    assert log.listed(idempotency_key="k") == [second]
    assert submit(log) == second


def test_a_callers_sight_ends_with_its_call():
    log, first = from_the_open_cluster()
    log.add("w1", WORKER)
    second = submit(log)
    assert submit(log, "w1") == first
    with log.caller("shop"):
        log.task(second)
    assert len(log.ask(list_tasks={"idempotency_key": "k"}).list_tasks.tasks) == 2


def test_a_list_by_key_has_its_own_and_followed_roots(shop, monkeypatch):
    monkeypatch.setattr(queries, "EXAMINED_PER_PAGE", 1)
    mail = shop.task_of("other", "mail", idempotency_key="k")
    own, essay = submit(shop), submit(shop, "w1")
    with shop.caller("shop"):
        page = shop.ask(list_tasks={"idempotency_key": "k"}).list_tasks
    assert ([each.task_id for each in page.tasks], page.next_page_token) == ([own], "")
    monkeypatch.undo()
    child = shop.child_of("essay", "part")
    late = submit(shop, "pat")
    follow(shop, "essay")
    with shop.caller("shop"):
        assert shop.listed(idempotency_key="k") == [own, essay, late]
        assert shop.listed(idempotency_key="k", newest_first=True, page_size=2) == [late, essay]
    everything = [mail, own, essay, child, late]
    assert shop.listed(idempotency_key="k") == everything
    assert shop.listed(idempotency_key="k", newest_first=True) == everything[::-1]


def by_key(log, token, school_id="", **fields):
    with log.caller(token):
        page = log.ask(list_tasks={"idempotency_key": "k", **fields}, school_id=school_id)
    assert page.list_tasks.best_match_applied == ("best_match" in fields)
    return [each.task_id for each in page.list_tasks.tasks]


@pytest.mark.parametrize("token", ["shop", "w1", "pat"])
def test_the_best_match_is_what_an_enqueue_returns(shop, token):
    follow(with_schools(shop), "essay")
    schools = "oak", "", "elm"
    own = {each: submit(shop, token, school_id=each) for each in schools}
    others = {each: submit(shop, "other", school_id=each) for each in schools}
    shop.child_of("essay", "part")
    for each in schools:
        assert by_key(shop, token, each, best_match=True) == [own[each]]
    assert by_key(shop, token, best_match=True, task_type="mail") == []
    assert by_key(shop, token, "oak")[:4] == [own["oak"], own[""], others["oak"], others[""]]
    assert own["elm"] not in by_key(shop, token, "oak")
    assert own["elm"] in by_key(shop, token)


def test_without_an_own_task_the_best_match_is_the_newest_readable_one_of_the_school(shop):
    with_schools(shop)
    *_, newest = (submit(shop, each, school_id="oak") for each in ("w1", "other"))
    assert by_key(shop, "shop", "oak", best_match=True) == []
    follow(shop, "essay")
    assert by_key(shop, "shop", best_match=True) == []
    shared = submit(shop, "w1")
    found = [by_key(shop, "shop", each, best_match=True) for each in ("oak", "elm", "")]
    assert found == [[newest], [], [shared]]


@earlier_tasks
@pytest.mark.parametrize("follows", [False, True])
def test_the_best_match_is_what_an_enqueue_returns_beside_earlier_tasks(make, follows):
    log, _ = make()
    if follows:
        follow(log, "essay")
    own = submit(log)
    log.add("late", WORKER)
    submit(log, "late")
    assert by_key(log, "shop", best_match=True) == [own]


def test_a_list_by_key_looks_at_no_child_with_that_key(monkeypatch):
    looked_at, find = [], TaskLookup.find
    monkeypatch.setattr(TaskLookup, "find", lambda *each: looked_at.append(each[1]) or find(*each))
    shop = Shop()
    for _ in range(5):
        shop.task_of("other")
        shop.child_of("essay", "part")
    own = submit(shop)
    looked_at.clear()
    with shop.caller("shop"):
        assert shop.listed(idempotency_key="k") == [own]
    assert set(looked_at) - {""} == {own}


def test_the_best_match_prefers_a_task_of_the_open_cluster_to_a_newer_one_of_another_caller():
    log, first = from_the_open_cluster()
    log.add("w1", WORKER)
    assert submit(log) != first
    assert by_key(log, "w1", best_match=True) == [first] == [submit(log, "w1")]


def test_the_best_match_is_chosen_among_the_tasks_of_the_wanted_type(shop):
    shop.task_of("w1", "mail", idempotency_key="k")
    essay = submit(shop)
    assert by_key(shop, "w1", best_match=True, task_type="essay") == [essay]


def test_the_best_match_among_keys_from_before_they_had_a_school():
    log = with_schools(School(level=TASK_SCHOOL_LEVEL - 1).secure())
    log.do(put_budget={"account": "oak", "cap_micros": 1})
    for name in ("w1", "w2", "w3"):
        log.add(name, WORKER)
    old = submit(log, "w1", school_id="oak")
    log.do(raise_feature_level={"level": FOLLOW_LEVEL})
    schools = "oak", "", "elm"
    assert [by_key(log, "w3", each, best_match=True) for each in schools] == [[old], [old], []]
    assert by_key(log, "w1", "elm", best_match=True) == []
    for school_id in schools[:2]:
        newer = submit(log, "w2", school_id=school_id)
        assert by_key(log, "w3", school_id, best_match=True) == [newer]
        assert by_key(log, "w1", school_id, best_match=True) == [old]
        assert submit(log, "w1", school_id=school_id) == old


def test_a_school_narrows_only_a_list_by_key_alone(shop):
    flow = submit(with_schools(shop), school_id="oak")
    child = shop.child_of("essay", "part")
    assert by_key(shop, "w1", "elm") == []
    assert by_key(shop, "w1", "elm", parent_task_id=flow) == [child]
    assert by_key(shop, "w1", "elm", idempotency_key="", task_type="essay") == [flow]


def test_a_peers_own_query_after_that_of_a_reader_has_the_content(shop):
    task_id = shop.task_of("shop", payload=b"draft")
    shop.add("audit", ROLE_READER)
    with shop.caller("audit"):
        assert shop.task(task_id).payload == b""
    query = Query(get_task={"task_id": task_id}).SerializeToString()
    found = QueryResult.FromString(shop.machine.query(query, shop.now_ms))
    assert found.get_task.task.payload == b"draft"


def test_its_own_task_of_a_school_is_no_best_match_for_a_call_without_one(shop):
    submit(with_schools(shop), school_id="oak")
    assert by_key(shop, "shop", best_match=True) == []
