"""The role `caller` among tasks of every origin, and after its rights have changed."""

import pytest
from gaia.access.v1.access_pb2 import ROLE_CALLER, ROLE_READER
from gaia.command.v1.command_pb2 import CommandResult

from gaia_grpc.state.base.commands import CALLER_LEVEL
from gaia_grpc.state.base.refusal import PERMISSION_DENIED
from tests.state.access.school import WORKER, School
from tests.state.answers.quiz import REGRADE, Quiz
from tests.state.harness import command
from tests.state.snapshot_checks import merged_calls, restored, whole

MISSING = "t-000000009999"


class Shop(School):
    """The callers `shop` and `other`, the worker `w1`, and a task from before it was secure."""

    def __init__(self, **options):
        super().__init__(**options)
        self.ownerless = self.enqueue("old")
        self.secure()
        for name in ("shop", "other"):
            self.add(name, ROLE_CALLER, task_types=["essay", "mail"])
        self.add("w1", WORKER)
        with self.caller("w1"):
            self.session_id = self.register("w1", capacity=9)

    def task_of(self, token, task_type="essay", **spec):
        with self.caller(token):
            return self.enqueue(task_type, **spec)

    def take(self, task_type):
        with self.caller("w1"):
            return self.claim(self.session_id, task_types=[task_type])[0]

    def child_of(self, task_type, child_type):
        """Lets the worker give the next task of a type a child; returns the child's id."""
        parent, spec = self.take(task_type), {"task_type": child_type, "idempotency_key": "k"}
        with self.caller("w1"):
            self.do(enqueue_child_tasks=self.held(parent, tasks=[spec]))
        return self.listed(parent_task_id=parent.task_id)[0]

    def listed(self, **filters):
        return [each.task_id for each in self.ask(list_tasks=filters).list_tasks.tasks]

    def set_types(self, *task_types):
        body = {"principal_id": "shop", "role": ROLE_CALLER, "task_types": task_types}
        return self.do(put_principal=body).principal.task_types

    def refusals(self, token, task_id, **outer):
        """Makes each call about a task that a caller has. The last one cancels it."""
        about, dependent = {"task_id": task_id}, {"task_type": "mail", "depends_on": [task_id]}
        with self.caller(token):
            results = [
                self.query(watch_tasks={"filter": about}, **outer),
                self.query(get_task=about, **outer),
                self.query(list_tasks={"parent_task_id": task_id}, **outer),
                self.query(watch_output=about, **outer),
                self.apply_fields(enqueue_tasks={"tasks": [dependent]}, **outer),
                self.apply_fields(send_signal=about | {"signal": "go", "value": b"1"}, **outer),
                self.apply_fields(cancel_task=about, **outer),
            ]
        return [each.refusal for each in results]

    def reach(self, token, task_id, **outer):
        """Returns the reasons of the refusals; that of a success is empty."""
        return {each.reason for each in self.refusals(token, task_id, **outer)}


ALL, NONE = {""}, {"NOT_FOUND"}


@pytest.fixture
def shop():
    return Shop()


def of_a_schedule(shop):
    with shop.caller("w1"):
        shop.do(put_schedule={"name": "n", "task": {"task_type": "essay"}, "cron": "0 3 * * *"})
        return shop.do(trigger_schedule={"name": "n"}).tasks.tasks[0].task_id


def of_a_deleted_caller(shop):
    task_id = shop.task_of("other")
    shop.do(delete_principal={"principal_id": "other"})
    return task_id


def of_an_earlier_caller_of_its_name(shop):
    task_id = shop.task_of("shop")
    shop.do(delete_principal={"principal_id": "shop"})
    shop.add("shop", ROLE_CALLER, task_types=["essay", "mail"])
    return task_id


def of_a_flow_of_another_caller(shop):
    shop.task_of("other")
    return shop.child_of("essay", "mail")


def of_an_operator(shop):
    return shop.task_of("pat")


def of_the_open_cluster(shop):
    return shop.ownerless


def of_a_flow_of_the_open_cluster(shop):
    return shop.child_of("old", "essay")


@pytest.mark.parametrize(
    "make",
    [
        *(of_the_open_cluster, of_a_flow_of_the_open_cluster, of_an_operator, of_a_schedule),
        *(of_a_deleted_caller, of_an_earlier_caller_of_its_name, of_a_flow_of_another_caller),
    ],
)
def test_a_task_of_any_other_origin_is_refused_like_one_that_does_not_exist(shop, make):
    task_id = make(shop)
    before = shop.task(task_id)
    assert shop.reach("shop", task_id) == NONE
    # Only a watch may name a task that does not exist yet.
    foreign, missing = (str(shop.refusals("shop", each)[1:]) for each in (task_id, MISSING))
    assert foreign == missing.replace(MISSING, task_id)
    assert shop.task(task_id) == before


def test_an_ownerless_task_is_left_for_a_worker_to_adopt(shop):
    shop.reach("shop", shop.ownerless)
    with shop.caller("w1"):
        shop.do(cancel_task={"task_id": shop.ownerless})
    assert shop.reach("shop", shop.ownerless) == NONE


def test_a_task_that_a_timer_adds_does_not_go_to_the_caller_of_the_entry_before():
    quiz = Quiz(("task.max_retries", "0"), ("task.claim_timeout", "1s"))
    quiz.submit()
    quiz.take()  # when this claim expires, the answer is given to a new task
    quiz.secure().add("shop", ROLE_CALLER, task_types=["essay"])
    with quiz.caller("shop"):
        quiz.enqueue("essay")
    quiz.advance(1_000)
    [added] = quiz.ask(list_tasks={"task_type": REGRADE}).list_tasks.tasks
    with quiz.caller("shop"):
        assert quiz.query(get_task={"task_id": added.task_id}).refusal.reason == "NOT_FOUND"


def test_children_at_any_depth_belong_to_the_caller_and_not_to_the_worker_that_added_them(shop):
    shop.task_of("shop")
    child = shop.child_of("essay", "part")
    grandchild = shop.child_of("part", "leaf")
    shop.machine = restored(whole(shop.machine))
    for task_id in (grandchild, child):
        with shop.caller("w1"):
            assert shop.refuse(cancel_task={"task_id": task_id}).reason == "NOT_YOURS"
        assert shop.reach("other", task_id) == NONE
        with shop.caller("shop"):
            assert shop.task(task_id).task_id == task_id
            shop.do(cancel_task={"task_id": task_id})


def test_a_signal_of_an_operator_leaves_the_flow_and_its_wait_to_the_caller(shop):
    flow = shop.task_of("shop")
    shop.do(send_signal={"task_id": flow, "signal": "early", "value": b"yes"})
    with shop.caller("shop"):
        [wait] = shop.listed(parent_task_id=flow)
        assert shop.task(wait).result == b"yes"


def test_a_task_stays_its_callers_through_attempts_and_a_requeue(shop):
    task_id = shop.task_of("shop", payload=b"text")
    with shop.caller("w1"):
        shop.fail(shop.take("essay"), permanent=True)
        assert shop.refuse(requeue_task={"task_id": task_id}).reason == "NOT_YOURS"
    shop.do(requeue_task={"task_id": task_id})
    with shop.caller("w1"):
        shop.complete(shop.take("essay"), result=b"A")
    with shop.caller("shop"):
        assert (shop.task(task_id).payload, shop.task(task_id).result) == (b"text", b"A")


def test_its_tasks_outlast_the_token_that_made_them(shop):
    task_id = shop.task_of("shop", idempotency_key="k")
    shop.issue("shop", "newer", retire_others_ms=0)
    assert shop.reach("shop", task_id) == {"CREDENTIAL_REVOKED"}
    assert shop.task_of("newer", idempotency_key="k") == task_id
    assert shop.reach("newer", task_id) == ALL


def test_a_type_that_was_taken_away_is_refused_and_its_tasks_stay_in_reach(shop):
    task_id = shop.task_of("shop")
    assert shop.set_types("mail", "audio", "mail") == ["audio", "mail"]
    for machine in (shop.machine, restored(whole(shop.machine))):
        shop.machine = machine
        with shop.caller("shop"):
            for task_type in ("essay", "mai", "mail.send"):
                refusal = shop.refuse(enqueue_tasks={"tasks": [{"task_type": task_type}]})
                assert (refusal.kind, refusal.reason) == (PERMISSION_DENIED, "NOT_YOURS")
        assert shop.task_of("shop", "audio")
    assert shop.reach("shop", task_id) == ALL
    assert shop.task_of("other")


def test_a_known_key_does_not_bring_back_a_type_that_was_taken_away(shop):
    shop.task_of("shop", idempotency_key="k")
    shop.set_types("mail")
    with shop.caller("shop"):
        spec = {"task_type": "essay", "affinity": "general", "idempotency_key": "k"}
        assert shop.refuse(enqueue_tasks={"tasks": [spec]}).reason == "NOT_YOURS"


def test_a_batch_is_refused_whole_and_names_its_first_fault(shop):
    own, foreign = shop.task_of("shop"), shop.task_of("other")
    good, before = {"task_type": "essay", "depends_on": [own]}, shop.listed()
    dependent = {"task_type": "mail", "depends_on": [own, "#0", foreign, own]}
    with shop.caller("shop"):
        for tasks, field in (
            ([good, {"task_type": "audio"}, good], "tasks[1].task_type"),
            ([good, dependent, good], "tasks[1].depends_on[2]"),
        ):
            assert shop.refuse(enqueue_tasks={"tasks": tasks}).field == field
    assert shop.listed() == before
    assert shop.task_of("shop", depends_on=[own])


def test_keys_and_request_ids_of_two_callers_do_not_meet(shop):
    sent = {"tasks": [{"task_type": "essay", "idempotency_key": "k"}]}
    found = {}
    for token in ("shop", "other"):
        with shop.caller(token):
            found[token] = shop.do(enqueue_tasks=sent, request_id="r").tasks.tasks[0].task_id
    assert shop.reach("other", found["shop"]) == NONE
    assert shop.reach("other", found["other"]) == ALL


def test_no_filter_widens_a_list_or_a_watch(shop):
    foreign, flow = shop.task_of("other", "mail", idempotency_key="k"), shop.task_of("shop")
    child = shop.child_of("essay", "part")
    shop.take("mail")
    with shop.caller("shop"):
        assert shop.listed(parent_task_id=flow, idempotency_key="k") == [child]
        assert shop.listed(parent_task_id=flow, claimed_by=shop.session_id) == []
        assert shop.listed(parent_task_id=flow, after_task_id=foreign) == [child]
        assert shop.listed(idempotency_key="k") == []
        refusals = [
            shop.query(list_tasks={"task_type": "mail"}).refusal,
            shop.query(list_tasks={"after_task_id": flow}).refusal,
            shop.query(watch_tasks={"filter": {"task_type": "mail"}}).refusal,
        ]
    assert {(each.kind, each.reason) for each in refusals} == {(PERMISSION_DENIED, "NOT_YOURS")}
    assert [each.field for each in refusals] == ["parent_task_id", "parent_task_id", "task_id"]


@pytest.mark.parametrize(
    ("token", "changes", "size_bytes", "is_shown"),
    [
        ("shop", {}, 16 << 10, True),
        ("shop", {}, (16 << 10) + 1, False),
        ("shop", {"with_result": False}, 1, False),
        ("w1", {"task_id": ""}, 1, False),
        ("audit", {}, 1, False),
    ],
)
def test_a_watch_of_one_task_has_a_small_result_for_those_who_may_read_it(
    shop, token, changes, size_bytes, is_shown
):
    shop.add("audit", ROLE_READER)
    wanted = {"task_id": shop.task_of("shop"), "task_type": "essay", "with_result": True}
    task, result = shop.take("essay"), b"x" * size_bytes
    with shop.caller("w1"):
        shop.complete(task, result=result)
    with shop.caller(token):
        found = shop.ask(watch_tasks={"filter": wanted | changes, "limit": 9}).watch_tasks
    assert [each.result for each in found.messages[0].tasks] == [result if is_shown else b""]


def test_a_watch_of_its_task_shows_no_other_of_that_type(shop):
    wanted = {"task_id": shop.task_of("shop"), "task_type": "essay"}
    foreign = shop.task_of("other")
    with shop.caller("shop"):
        first = shop.ask(watch_tasks={"filter": wanted, "limit": 9}).watch_tasks
    for task_id in (foreign, wanted["task_id"]):
        shop.do(cancel_task={"task_id": task_id})
    with shop.caller("shop"):
        later = shop.ask(watch_tasks={"filter": wanted, "limit": 9, "place": first.place})
    for found in (first, later.watch_tasks):
        shown = {at.task_id for each in found.messages for at in (each.task, *each.tasks)}
        assert shown - {""} == {wanted["task_id"]}


def test_a_task_belongs_to_its_caller_whatever_school_a_call_names(shop):
    for school_id in ("oak", "elm"):
        shop.do(put_school={"school_id": school_id})
    with shop.caller("shop"):
        made = shop.do(enqueue_tasks={"tasks": [{"task_type": "essay"}]}, school_id="oak")
    task_id = made.tasks.tasks[0].task_id
    for school_id in ("oak", "elm", ""):
        assert shop.reach("other", task_id, school_id=school_id) == NONE
    assert shop.reach("shop", task_id, school_id="oak") == ALL


def test_each_merged_call_is_judged_by_itself(shop):
    bodies = [{"enqueue_tasks": {"tasks": [{"task_type": each}]}} for each in ("audio", "essay")]
    with shop.caller("shop"):
        merged = shop.do(merged_calls=merged_calls([(each, "") for each in bodies])).merged
    denied, done = map(CommandResult.FromString, merged.results)
    assert denied.refusal.reason == "NOT_YOURS"
    assert shop.reach("shop", done.tasks.tasks[0].task_id) == ALL


def test_the_tasks_of_one_entry_belong_to_the_callers_of_their_commands(shop):
    body = {"tasks": [{"task_type": "essay"}]}
    sent = [
        command(enqueue_tasks=body, credential=shop.credentials[at]) for at in ("shop", "other")
    ]
    shop.do(bundle={"commands": [each.SerializeToString() for each in sent]})
    first, second = shop.listed(task_type="essay")
    assert [shop.reach("shop", second), shop.reach("other", first)] == [NONE, NONE]
    assert [shop.reach("shop", first), shop.reach("other", second)] == [ALL, ALL]


def test_a_caller_reads_no_principal_but_itself(shop):
    with shop.caller("shop"):
        assert shop.principal("").task_types == ["essay", "mail"]
        assert shop.query(get_principal={"principal_id": "other"}).refusal.reason == "ROLE"


def test_a_caller_becomes_no_worker_and_keeps_at_least_one_type(shop):
    def refusal(name, role, *task_types):
        body = {"principal_id": name, "role": role, "task_types": task_types}
        return shop.refuse(put_principal=body)

    assert refusal("shop", WORKER).reason == refusal("w1", ROLE_CALLER, "a").reason == "ROLE_FIXED"
    assert refusal("shop", ROLE_CALLER).field == refusal("w1", WORKER, "a").field == "task_types"
    assert shop.principal("shop").task_types == ["essay", "mail"]


def test_below_its_level_apply_knows_neither_the_role_nor_task_types():
    school, body = (
        School(level=CALLER_LEVEL - 1).secure(),
        {"principal_id": "x", "task_types": ["a"]},
    )
    assert school.refuse(put_principal=body | {"role": ROLE_CALLER}).field == "role"
    assert not school.do(put_principal=body | {"role": WORKER}).principal.task_types
    school.do(raise_feature_level={"level": CALLER_LEVEL})
    school.add("shop", ROLE_CALLER, task_types=["essay"])
