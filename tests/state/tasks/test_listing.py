"""Lists of tasks: both orders, keys, tokens, and what a page costs."""

import itertools
import random
import sys

import pytest

from gaia_grpc.state.base import sorted_keys
from gaia_grpc.state.tasks import queries
from gaia_grpc.state.tasks.number_runs import BLOCK_SIZE, _type_mark
from gaia_grpc.state.tasks.record import CANCELLED, CLAIMED, FAILED, PENDING, task_id_of
from tests.sim.system.checks.contents import contents_of, differences
from tests.state.harness import Log
from tests.state.snapshot_checks import restored, whole


def add(log, task_types, **fields):
    specs = [{"task_type": each, "affinity": "general", **fields} for each in task_types]
    return [each.task_id for each in log.do(enqueue_tasks={"tasks": specs}).tasks.tasks]


def delete(log, task_id):
    log.do(cancel_task={"task_id": task_id})
    log.do(bulk_update_tasks={"action": "BULK_ACTION_DELETE", "filter": {"task_id": task_id}})


def pages_of(log, **request):
    pages = []
    while not pages or request["page_token"]:
        page = log.ask(list_tasks=request).list_tasks
        pages.append([each.task_id for each in page.tasks])
        request["page_token"] = page.next_page_token
    return pages


def listed(log, **request):
    return list(itertools.chain(*pages_of(log, **request)))


@pytest.mark.slow
def test_each_filter_and_order_lists_what_a_look_at_each_task_finds():
    log, rng = Log(), random.Random(1)
    names = (f"type-{number}" for number in itertools.count())
    types = ["grade", "hint", next(at for at in names if _type_mark(at) == _type_mark("grade"))]
    ids = add(log, rng.choices(types, k=3 * BLOCK_SIZE))
    session = log.register("worker", capacity=200)
    for task in log.claim(session, 200)[::2]:
        log.fail(task, permanent=True)
    for task_id in rng.sample(ids[200:], 40):
        log.do(cancel_task={"task_id": task_id})
    log.do(requeue_task={"task_id": ids[0]})
    for task_id in ids[BLOCK_SIZE - 1 : 2 * BLOCK_SIZE + 9]:
        log.apply_fields(cancel_task={"task_id": task_id})
        log.do(bulk_update_tasks={"action": "BULK_ACTION_DELETE", "filter": {"task_id": task_id}})
    tasks = [log.task(each) for each in ids[: BLOCK_SIZE - 1] + ids[2 * BLOCK_SIZE + 9 :]]
    for _ in ("as it was built", "as it is restored"):
        states = (0, PENDING, CLAIMED, FAILED, CANCELLED, 99)
        for state, task_type in itertools.product(states, ("", *types)):
            wanted = [
                each.task_id
                for each in tasks
                if state in (0, each.state) and task_type in ("", each.task_type)
            ]
            request = {"state": state, "task_type": task_type, "page_size": 37}
            assert listed(log, **request) == wanted
            assert listed(log, **request, newest_first=True) == wanted[::-1]
        log.machine = restored(whole(log.machine))
    held = [each.task_id for each in tasks if each.state == CLAIMED]
    assert listed(log, claimed_by=session, newest_first=True, page_size=7) == held[::-1]


@pytest.mark.parametrize("newest_first", [False, True])
def test_a_token_outlives_its_task_and_ignores_new_ones_behind_it(newest_first):
    log = Log()
    ids = add(log, ["grade"] * 6)[:: -1 if newest_first else 1]
    request = {"page_size": 2, "newest_first": newest_first}
    token = log.ask(list_tasks=request).list_tasks.next_page_token
    for task_id in ids[1:3]:
        delete(log, task_id)
    new = log.enqueue()
    rest = ids[3:] if newest_first else [*ids[3:], new]
    assert listed(log, **request, page_token=token) == rest
    assert listed(log, **request, after_task_id=ids[1]) == rest
    other_order = {"newest_first": not newest_first, "page_token": token}
    assert "page_token" in log.query(list_tasks=other_order).refusal.message
    assert "not the id of a task" in log.query(list_tasks={"after_task_id": "7"}).refusal.message


def test_the_last_matching_task_ends_the_list():
    log = Log()
    ids = add(log, ["rare", "rare", *["common"] * BLOCK_SIZE])
    assert pages_of(log, task_type="rare", page_size=2) == [ids[:2]]


def test_a_key_finds_its_tasks_in_all_scopes_until_they_are_removed():
    log = Log()
    [plain] = add(log, ["grade"], idempotency_key="essay-7")
    add(log, ["grade"], idempotency_key="essay-70")
    flows = add(log, ["flow", "flow"])
    for flow in log.claim(log.register("worker", capacity=2), 2, task_types=["flow"]):
        child = {"task_type": "mark", "affinity": "general", "idempotency_key": "essay-7"}
        log.do(enqueue_child_tasks=log.held(flow, tasks=[child]))
    found = [plain, *listed(log, task_type="mark")]
    assert listed(log, idempotency_key="essay-7", page_size=1) == found
    assert listed(log, idempotency_key="essay-7", newest_first=True, page_size=2) == found[::-1]
    assert listed(log, idempotency_key="essay-7", parent_task_id=flows[1]) == found[2:]
    assert listed(log, idempotency_key="essay-70", parent_task_id=flows[1]) == []
    assert listed(log, idempotency_key="essay-7", task_type="grade") == [plain]
    while found:
        delete(log, found.pop(len(found) // 2))
        assert listed(log, idempotency_key="essay-7") == found
        loaded = restored(whole(log.machine))
        assert not list(differences(contents_of(log.machine), contents_of(loaded)))
    assert list(log.tasks()._store._lookup._roots._numbers) == ["essay-70"]


def test_the_children_with_one_key_are_listed_from_small_blocks(monkeypatch):
    """A removal from one long list would move the numbers of all flows."""
    monkeypatch.setattr(sorted_keys, "BLOCK_KEYS", 4)
    log = Log()
    add(log, ["flow"] * 11)
    for flow in log.claim(log.register("worker", capacity=11), 11, task_types=["flow"]):
        child = {"task_type": "mark", "affinity": "general", "idempotency_key": "approval"}
        log.do(enqueue_child_tasks=log.held(flow, tasks=[child]))
    found = listed(log, task_type="mark")
    assert listed(log, idempotency_key="approval", page_size=3) == found
    assert listed(log, idempotency_key="approval", page_size=3, newest_first=True) == found[::-1]
    blocks = log.tasks()._store._lookup._children._numbers["approval"]._blocks
    assert max(map(len, blocks)) <= 4 < len(found)


@pytest.mark.parametrize(
    "option", [{"newest_first": True}, {"idempotency_key": "k"}, {"after_task_id": task_id_of(1)}]
)
def test_a_response_confirms_the_options_that_older_peers_ignore(option):
    assert Log().ask(list_tasks=option).list_tasks.options_applied
    assert not Log().ask(list_tasks={}).list_tasks.options_applied


def test_a_page_of_rare_tasks_ends_early_with_a_token(monkeypatch):
    monkeypatch.setattr(queries, "EXAMINED_PER_PAGE", 1)
    log = Log()
    ids = add(log, ["rare", *["common"] * (3 * BLOCK_SIZE), "rare"])
    assert pages_of(log, task_type="rare") == [ids[:1], [], [], ids[-1:]]
    assert pages_of(log, task_type="rare", newest_first=True) == [ids[-1:], [], [], ids[:1]]


def lines_of_page(log, request):
    """Returns the lines of Python that a page of ten tasks takes."""
    lines, before = 0, sys.gettrace()

    def trace(frame, event, argument):
        nonlocal lines
        lines += 1
        return trace

    request = {"page_size": 10, **request}
    log.ask(list_tasks=request)  # fills the caches of the encoder
    sys.settrace(trace)
    try:
        page = log.ask(list_tasks=request).list_tasks
    finally:
        sys.settrace(before)
    assert len(page.tasks) == (1 if "idempotency_key" in request else 10)
    return lines


def test_a_page_looks_at_no_task_that_it_does_not_return():
    log = Log()
    add(log, ["rare"] * 10)
    add(log, ["common"], idempotency_key="first")
    for task_id in add(log, ["common"] * 10):
        log.do(cancel_task={"task_id": task_id})
    add(log, ["common"] * 1_000)
    near = [{}, {"newest_first": True}, {"idempotency_key": "first", "newest_first": True}]
    filters = {"task_type": "rare"}, {"state": CANCELLED}
    filters += ({"state": CANCELLED, "task_type": "common"},)
    far = [{**each, "newest_first": order} for each in filters for order in (False, True)]
    few = [lines_of_page(log, each) for each in near + far]
    for _ in range(10):
        add(log, ["common"] * 1_000)
    for request, before in zip(near + far, few, strict=True):
        # A filter takes a few lines to skip each block, up to EXAMINED_PER_PAGE blocks.
        allowed = 50 if request in near else 40 * 10_000 // BLOCK_SIZE
        assert lines_of_page(log, request) - before < allowed, request


def test_a_list_may_begin_at_either_edge_of_a_block():
    log = Log()
    ids = add(log, ["grade"] * (BLOCK_SIZE + 4))
    for place in range(BLOCK_SIZE - 4, BLOCK_SIZE + 2):
        for task_type in ("", "grade"):
            request = {"after_task_id": ids[place], "page_size": 2, "task_type": task_type}
            pages = [log.ask(list_tasks={**request, "newest_first": at}) for at in (False, True)]
            found = [[each.task_id for each in page.list_tasks.tasks] for page in pages]
            assert found == [ids[place + 1 : place + 3], [ids[place - 1], ids[place - 2]]]


@pytest.mark.parametrize("newest_first", [False, True])
def test_a_later_page_has_the_tasks_that_match_by_then(newest_first):
    log = Log()
    ids = add(log, ["grade"] * 6)[:: -1 if newest_first else 1]
    for task_id in (ids[0], ids[2], ids[4]):
        log.do(cancel_task={"task_id": task_id})
    request = {"state": PENDING, "page_size": 1, "newest_first": newest_first}
    token = log.ask(list_tasks=request).list_tasks.next_page_token
    for task_id in (ids[0], ids[4]):
        log.do(requeue_task={"task_id": task_id})
    log.do(cancel_task={"task_id": ids[3]})
    assert listed(log, **request, page_token=token) == ids[4:]


def test_a_sessions_list_has_its_current_claims_by_id_whatever_else_selects_them():
    log = Log()
    add(log, ["flow"])
    worker, other = log.register("worker", capacity=99), log.register("other")
    [flow] = log.claim(worker)
    children = [{"task_type": "part", "idempotency_key": str(key)} for key in range(12)]
    log.do(enqueue_child_tasks=log.held(flow, tasks=children))
    log.claim(other)
    claimed = log.claim(worker, 11)
    for task in claimed[:5]:
        log.complete(task)
    for task in claimed[5:8]:
        log.do(release_task=log.held(task))
    log.claim(worker)
    held = [claimed[at].task_id for at in (5, 8, 9, 10)]
    assert listed(log, claimed_by=worker, page_size=2) == [flow.task_id, *held]
    assert listed(log, claimed_by=worker, parent_task_id=flow.task_id) == held
    assert [listed(log, claimed_by=worker, idempotency_key=key) for key in "016"] == [
        [],
        [],
        held[:1],
    ]
    assert listed(log, claimed_by="s-000000000099") == []


def test_the_children_of_a_flow_are_listed_in_both_orders_from_any_task_on():
    log = Log()
    add(log, ["flow"])
    [flow] = log.claim(log.register("worker"))
    for key in "abc":
        child = {"task_type": "part", "idempotency_key": key}
        log.do(enqueue_child_tasks=log.held(flow, tasks=[child]))
        add(log, ["between"])
    children, request = listed(log, task_type="part"), {"parent_task_id": flow.task_id}
    assert listed(log, **request, newest_first=True, page_size=1) == children[::-1]
    between = listed(log, task_type="between")[1]
    assert listed(log, **request, after_task_id=between) == children[2:]
    assert listed(log, **request, after_task_id=between, newest_first=True) == children[1::-1]
    assert listed(log, **request, idempotency_key="b") == children[1:2]


def test_a_key_finds_its_newer_task_after_the_older_one_is_removed():
    log = Log()
    delete(log, log.enqueue(idempotency_key="k"))
    newer = log.enqueue(idempotency_key="k")
    assert listed(log, idempotency_key="k") == [newer]


def test_results_and_tracebacks_end_a_page_only_if_it_has_them(monkeypatch):
    monkeypatch.setattr(queries, "MAX_RESULT_BYTES", 10)
    log = Log()
    ids = add(log, ["grade"] * 4)
    first, second, third, _ = log.claim(log.register("worker", capacity=4), 4)
    log.complete(first, result=bytes(6))
    log.fail(second, traceback="line")
    log.complete(third, result=bytes(1))
    assert pages_of(log, with_results=True) == [ids[:3], ids[3:]]
    assert pages_of(log) == [ids]


def test_a_task_is_listed_though_all_tasks_before_it_were_removed():
    log = Log()
    delete(log, log.enqueue())
    newer = log.enqueue()
    assert listed(log) == listed(log, newest_first=True) == [newer]


def test_tasks_in_other_states_do_not_shorten_a_page(monkeypatch):
    monkeypatch.setattr(queries, "EXAMINED_PER_PAGE", 1)
    log = Log()
    ids = add(log, ["grade"] * 3)
    log.do(cancel_task={"task_id": ids[2]})
    assert pages_of(log, state=CANCELLED) == [ids[2:]]
    assert pages_of(log, state=300) == pages_of(log, state=-1) == [[]]


def test_tasks_with_other_keys_do_not_shorten_a_page(monkeypatch):
    monkeypatch.setattr(queries, "EXAMINED_PER_PAGE", 1)
    log = Log()
    ids = [log.enqueue(idempotency_key=key) for key in "abc"]
    assert pages_of(log, idempotency_key="c") == [ids[2:]]


def test_a_key_finds_all_other_tasks_after_one_is_removed():
    log = Log()
    body = {"tasks": [{"task_type": "grade", "idempotency_key": "k"}]}
    ids = [log.do(enqueue_tasks=body, principal=each).tasks.tasks[0].task_id for each in "abc"]
    delete(log, ids[0])
    assert listed(log, idempotency_key="k") == ids[1:]


@pytest.mark.parametrize("fields", [{}, {"idempotency_key": "k", "parent_task_id": task_id_of(1)}])
def test_only_a_list_by_key_alone_has_a_best_match(fields):
    log = Log()
    log.enqueue(idempotency_key="k")
    assert not log.ask(list_tasks={"best_match": True, **fields}).list_tasks.best_match_applied
