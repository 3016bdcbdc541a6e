"""ContinueAsNew: what a task keeps for its next round, and what begins anew."""

import random

import pytest
from gaia.command.v1 import command_pb2
from gaia.task.v1 import task_pb2

from gaia_grpc.common.task_parts import PARENT_ENDED, ROUND_MS, message_key
from gaia_grpc.state.base.commands import CHATS_LEVEL, FEATURE_LEVEL, TASK_SCHOOL_LEVEL
from gaia_grpc.state.tasks import dependencies, enqueue
from gaia_grpc.state.tasks.flows import rounds, signals
from gaia_grpc.state.tasks.flows.restarts import RESCOPE_US
from gaia_grpc.state.tasks.memory import task_bytes
from gaia_grpc.state.tasks.record import task_number_of
from tests.state.base.test_frozen import check_unchanged_by
from tests.state.snapshot_checks import DIGEST, restored, whole
from tests.state.tasks.flows import bulk
from tests.state.tasks.queue_model.jobs import INTERVAL_MS
from tests.state.tasks.small_queue import fill, is_kept, run
from tests.state.tasks.test_mailboxes import MailLog
from tests.state.tasks.test_output import read, write
from tests.state.tasks.test_signals import HOUR_MS
from tests.state.tasks.test_woken_place import claim_all


class RoundLog(MailLog):
    def __init__(self, *settings, **options):
        super().__init__(("task.retry_base", "0ms"), *settings, **options)

    def end_round(self, flow, payload=b"next", usage=None, **read_counts):
        """Returns the reason of a refusal, or else the empty string."""
        counts = [{"mailbox": name, "count": count} for name, count in read_counts.items()]
        body = self.held(flow, payload=payload, read_counts=counts, usage=usage)
        return self.apply_fields(continue_as_new=body).refusal.reason

    def next_round(self, flow, payload=b"next", **read_counts):
        """Returns the claim of the next round."""
        assert not self.end_round(flow, payload, **read_counts)
        self.advance(ROUND_MS)
        return self.take("flow")

    def keys(self, flow):
        return [each.idempotency_key for each in self.children(flow.task_id).tasks]

    def check_indexes(self):
        """What follows from the tasks must be what a restarted peer builds."""
        store = self.tasks()._store
        live, self.machine = self.machine, restored(whole(self.machine))
        loaded, self.machine = self.tasks()._store, live
        assert store.children._carried == loaded.children._carried
        assert store.children.mailboxes._by_scope == loaded.children.mailboxes._by_scope
        assert store.removable._references == loaded.removable._references
        assert store.counts.needed.total == loaded.counts.needed.total
        assert store.counts.total_bytes == sum(task_bytes(each, 0) for each in store.after(0))


@pytest.fixture
def log():
    return RoundLog()


def test_a_round_keeps_the_identity_and_the_deadline(log):
    spec = {"idempotency_key": "ana", "account": "oak", "payload": b"first", "deadline_ms": HOUR_MS}
    flow = log.begin(**spec)
    assert not log.end_round(flow, usage={"cost_micros": 7})
    log.advance(ROUND_MS)
    again = log.take("flow")
    assert (again.round, again.payload, log.task(flow.task_id).usage.cost_micros) == (1, b"next", 7)
    for name in ("task_id", "idempotency_key", "account", "deadline_time", "create_time"):
        assert getattr(again, name) == getattr(flow, name)
    assert log.enqueue("flow", **spec) == flow.task_id
    log.advance(HOUR_MS)
    assert log.state(flow.task_id) == "FAILED"


def test_steps_children_waits_retries_and_the_last_error_begin_anew(log):
    log.fail(log.begin(), error_type="ValueError", traceback="quotes a message")
    flow = log.take("flow")
    log.do(extend_claim=log.held(flow, checkpoint=b"steps"))
    log.post(flow.task_id, "a")
    log.wait_for(flow, 0)
    log.add_wait(flow, 1)
    log.advance(1)
    log.fail(flow, error_type="ValueError", traceback="quotes a message")
    flow = log.take("flow")
    assert (flow.retry_count, flow.waited_retries, flow.child_count) == (1, 1, 3)
    assert log.send(flow.task_id) == "SIGNAL_EXPIRED"
    flow = log.next_round(flow, chat=1)
    assert (flow.retry_count, flow.waited_retries, flow.child_count) == (0, 0, 0)
    assert (flow.checkpoint, flow.last_error, flow.last_error_type) == (b"", "", "")
    assert b"quotes a message" not in whole(log.machine)
    assert log.send(flow.task_id) == "stored"


def test_the_limits_begin_anew_but_count_what_is_carried(log, monkeypatch):
    monkeypatch.setattr(signals, "MAX_MESSAGES", 3)
    monkeypatch.setattr(enqueue, "MAX_CHILDREN", 4)
    flow = log.begin()
    assert [log.post(flow.task_id, each) for each in "abcd"][2:] == ["stored", "MAILBOX_FULL"]
    flow = log.next_round(flow, chat=2)
    assert [log.post(flow.task_id, each) for each in "def"] == ["stored", "stored", "MAILBOX_FULL"]
    assert (log.spawn(flow, 2), log.spawn(flow, 1)) == ("INVALID_ARGUMENT", "")


@pytest.mark.slow
def test_signals_and_unread_messages_stay_in_their_order(log):
    flow = log.begin()
    log.add_wait(flow, signal="awaited")
    for each in "ab":
        log.post(flow.task_id, each)
    log.send(flow.task_id, signal="early")
    log.post(flow.task_id, "a", mailbox="other")
    log.send(flow.task_id, signal="awaited")
    log.post(flow.task_id, "c")
    log.wait_for(flow, 0)
    flow = log.next_round(flow, chat=1, empty=5)
    kept = ["awaited//signal", "chat/b//message", "early//signal", "other/a//message"]
    assert log.keys(flow) == [*kept, "chat/c//message"]
    assert log.task(flow.task_id).unread_messages == 3
    log.check_indexes()
    flow = log.next_round(flow, chat=1, other=9)
    assert log.keys(flow) == ["awaited//signal", "early//signal", "chat/c//message"]
    for read_count in (0, 1):
        log.wait_for(flow, read_count)
    states = [log.waits(flow.task_id)[f"chat/{at}/0//signal"][0] for at in (0, 1)]
    assert states == ["COMPLETED", "SCHEDULED"]
    again = [log.send(flow.task_id, each, signal="early") for each in (b"yes", b"no")]
    assert again == ["existing", "SIGNAL_ALREADY_SENT"]
    log.check_indexes()
    log.check_snapshots()


def test_a_snapshot_in_progress_keeps_the_old_round(log):
    log.wait_for(flow := log.begin(), 0)
    for each in "abc":
        log.post(flow.task_id, each)
    write(log, flow, 0, b"answer")
    body = log.held(flow, read_counts=[{"mailbox": "chat", "count": 2}])
    check_unchanged_by(log, "continue_as_new", **body)


def test_an_awaited_signal_then_looks_like_an_early_one_and_no_other_child_is_a_signal(log):
    log.add_wait(flow := log.begin())
    log.advance(5)
    log.send(flow.task_id)
    log.spawn(flow, 1, idempotency_key="part//signal")
    log.complete(log.take("part"), result=b"done")
    [signal] = log.children(log.next_round(flow).task_id).tasks
    assert signal.available_time.ToMilliseconds() == signal.create_time.ToMilliseconds() + 1


def test_the_worker_gets_another_task_and_books_its_estimate_without_a_usage(log):
    session_id = log.worker(limit="", cost_micros=5)
    log.enqueue("flow")
    [flow] = log.claim(session_id)
    waiter_id = log.claim_result(session_id, wait_ms=60_000).waiter_id
    other_id = log.enqueue("other")
    log.end_round(flow)
    assert [each.task_id for each in log.waited(waiter_id).tasks] == [other_id]
    assert log.task(flow.task_id).usage.cost_micros == 5


def test_a_larger_payload_evicts_finished_tasks():
    log = RoundLog(("task.max_mib", "16"))
    flow = log.begin()
    for _ in range(15):
        run(log, log.session_id, bytes(1 << 20))
    assert not log.end_round(flow, bytes(2 << 20))
    assert log.tasks().size_bytes() <= 16 << 20


def test_a_child_between_its_rounds_lends_its_parent_no_age(log, monkeypatch):
    monkeypatch.setattr(rounds, "ROUND_MS", HOUR_MS)
    log.enqueue("outer")
    log.add_wait(outer := log.take("outer"))
    log.map(outer, 1, task_type="flow")
    log.end_round(log.take("flow"))
    log.advance(3 * INTERVAL_MS)
    log.send(outer.task_id)
    urgent = log.enqueue("outer", priority=1)
    assert log.take("outer").task_id == urgent


def test_an_id_is_known_for_the_retention_and_an_unread_message_for_ever():
    log = RoundLog(("task.retention", "1m"))
    flow = log.begin()
    for each in "ab":
        log.post(flow.task_id, each)
    flow = log.next_round(log.next_round(log.next_round(flow, chat=1)))
    sent = [log.post(flow.task_id, "a", each) for each in (b"yes", b"no")]
    assert sent == ["existing", "SIGNAL_ALREADY_SENT"]
    log.advance(60_000)
    assert [log.post(flow.task_id, each) for each in "ab"] == ["stored", "existing"]
    log.next_round(flow, chat=2)
    log.check_indexes()


def test_a_task_whose_key_is_from_before_schools_is_no_read_message():
    log = RoundLog(level=TASK_SCHOOL_LEVEL - 1)
    log.enqueue("other", idempotency_key=message_key("chat", "a"))
    log.do(raise_feature_level={"level": FEATURE_LEVEL})
    assert log.post(log.enqueue("flow"), "a") == "stored"


@pytest.mark.parametrize("read_count", [0, 3])
def test_messages_whose_keys_move_count_as_work_of_the_entry(read_count):
    def work_of_ending_us(message_count):
        log = RoundLog(level=FEATURE_LEVEL if read_count else CHATS_LEVEL - 1)
        flow = log.begin()
        for number in range(message_count):
            log.post(flow.task_id, f"m{number}")
        assert not log.end_round(flow, chat=min(read_count, message_count))
        return log.machine._context.work.spent_us

    assert work_of_ending_us(3) >= work_of_ending_us(1) + 2 * RESCOPE_US


def test_unfinished_children_are_cancelled_in_steps(log, monkeypatch):
    monkeypatch.setattr(dependencies, "CHILDREN_PER_ENTRY", 2)
    log.spawn(flow := log.begin(), 5)
    done, running = log.take("part"), log.take("part")
    log.complete(done)
    log.add_wait(flow)
    log.spawn(flow := log.next_round(flow), 1)
    assert log.states() == "CLAIMED COMPLETED " + "CANCELLED " * 5 + "PENDING"
    child = log.task(running.task_id)
    assert child.last_error == f"its parent {flow.task_id} has continued as new"
    assert child.last_error_type == PARENT_ENDED


def test_a_parent_and_a_dependent_wait_for_the_last_round(log):
    log.enqueue("outer")
    outer_id = log.map(log.take("outer"), 1, task_type="flow")
    flow = log.take("flow")
    dependent_id = log.enqueue("after", depends_on=[flow.task_id])
    flow = log.next_round(flow)
    assert (log.state(outer_id), log.state(dependent_id)) == ("BLOCKED", "BLOCKED")
    log.complete(flow)
    assert (log.state(outer_id), log.state(dependent_id)) == ("PENDING", "PENDING")


def test_a_repeated_call_begins_no_second_round(log):
    for each in "ab":
        log.post(first_id := log.enqueue("flow", idempotency_key="ana"), each)
    first = log.take("flow")
    assert [log.end_round(first, chat=1) for _ in range(2)] == ["", ""]
    second = log.take("flow")
    assert not log.end_round(first, chat=1)
    assert (log.task(first_id).round, log.keys(first)) == (1, ["chat/b//message"])
    log.do(release_task=log.held(second))
    assert log.end_round(second) == "STALE_CLAIM"


def test_the_task_of_an_answer_has_no_rounds_that_could_outlive_its_student(log):
    own = log.tasks().add_own(command_pb2.TaskSpec(task_type="flow"))
    assert log.end_round(log.take("flow")) == "INVALID_ARGUMENT"
    assert log.task(own.task_id).round == 0


def test_a_full_queue_refuses_a_larger_payload_and_changes_nothing():
    log = RoundLog(("task.max_mib", "16"))
    flow = log.begin(payload=b"first")
    fill(log, "other")
    assert log.end_round(flow, bytes(8 << 20)) == "QUEUE_FULL"
    assert (log.state(flow.task_id), log.task(flow.task_id).round) == ("CLAIMED", 0)
    assert not log.end_round(flow, b"small")


def test_rounds_begin_a_second_apart_unless_they_read_a_message(log):
    flow = log.begin()
    for length_ms, delay_ms in ((0, 1_000), (300, 700), (1_000, 0)):
        log.advance(length_ms)
        log.end_round(flow, chat=1)
        if delay_ms:
            log.advance(delay_ms - 1)
            assert log.state(flow.task_id) == "SCHEDULED"
            log.advance(1)
        flow = log.take("flow")
    log.post(flow.task_id, "a")
    log.end_round(flow, chat=1)
    assert log.state(flow.task_id) == "PENDING"


def test_a_skip_that_is_taken_back_moves_the_start_of_the_round(log):
    flow = log.begin()
    log.off_for(100 * 24 * HOUR_MS)
    log.end_round(flow)
    log.do(catch_up={"to_ms": log.now_ms - 100 * 24 * HOUR_MS, "clocks": 2, "agreed": True})
    log.do(take_back_skips={})
    log.advance(ROUND_MS)
    log.end_round(log.take("flow"))
    assert log.state(flow.task_id) == "PENDING"


@pytest.mark.parametrize("delay_ms", [0, INTERVAL_MS])
def test_a_new_round_waits_for_one_new_task_of_its_kind(log, delay_ms, monkeypatch):
    monkeypatch.setattr(rounds, "ROUND_MS", 3 * INTERVAL_MS + delay_ms)
    flow, first, second = log.begin(), log.enqueue("flow"), log.enqueue("flow")
    log.advance(3 * INTERVAL_MS)
    log.end_round(flow)
    assert log.state(flow.task_id) == ("SCHEDULED" if delay_ms else "PENDING")
    log.advance(delay_ms)
    assert claim_all(log) == [first, flow.task_id, second]


def test_children_that_are_still_to_be_cancelled_lend_no_age(log, monkeypatch):
    monkeypatch.setattr(dependencies, "DEPENDENTS_PER_ENTRY", 1)
    monkeypatch.setattr(dependencies, "CHILDREN_PER_ENTRY", 1)
    log.spawn(flow := log.begin(), 3)
    log.advance(3 * INTERVAL_MS)
    log.end_round(flow)
    urgent = log.enqueue("flow", priority=1)
    assert log.take("flow").task_id == urgent


def test_the_output_continues_and_no_attempt_repeats_an_earlier_round(log):
    write(log, flow := log.begin(), 0, b"one ")
    position = {"claim_token": flow.claim_token, "offset": 4}
    flow = log.next_round(flow)
    write(log, flow, flow.kept_output_bytes, b"two")
    log.do(extend_claim=log.held(flow, checkpoint=b"steps"))
    log.fail(flow)
    write(log, flow := log.take("flow"), flow.kept_output_bytes, b"two three")
    piece = read(log, flow, **position)
    assert (flow.kept_output_bytes, piece.restarted, piece.data) == (4, False, b"two three")


def test_what_the_last_attempt_has_not_repeated_ends_with_the_round(log):
    write(log, flow := log.begin(), 0, b"one two")
    log.suspend(flow)
    write(log, flow := log.take("flow"), 0, b"one")
    assert read(log, log.next_round(flow)).data == b"one"


@pytest.mark.parametrize(
    ("sizes", "kept"), [((200, 312), 512), ((200, 313), 313), ((1, 512), 512), ((1, 513), 0)]
)
def test_earlier_rounds_leave_half_of_the_output_to_the_next(sizes, kept):
    log = RoundLog(("task.max_output_kib", "1"))
    first = flow = log.begin()
    for size, letter in zip(sizes, (b"a", b"b"), strict=True):
        write(log, flow, flow.kept_output_bytes, letter * size)
        flow = log.next_round(flow)
    assert flow.kept_output_bytes == kept
    write(log, flow, kept, b"c" * 512)
    dropped = sum(sizes) - kept
    expected = (b"a" * sizes[0] + b"b" * sizes[1] + b"c" * 512)[dropped:]
    for piece in read(log, flow), read(log, flow, claim_token=first.claim_token, offset=dropped):
        assert (piece.restarted, piece.offset, piece.data) == (False, dropped, expected)
    piece = read(log, flow, claim_token=first.claim_token, offset=sum(sizes) + 500)
    assert (piece.restarted, piece.offset, piece.data) == (False, sum(sizes) + 500, b"c" * 12)
    assert read(log, flow, claim_token=flow.claim_token + 1, offset=dropped + 1).data == expected
    if dropped:
        piece = read(log, flow, claim_token=first.claim_token, offset=dropped - 1)
        assert (piece.restarted, piece.offset, piece.data) == (True, dropped, expected)
    log.check_indexes()


@pytest.mark.parametrize("from_start", [False, True])
def test_a_requeue_resumes_the_round_or_begins_with_the_newest_payload(from_start):
    log = RoundLog(("task.max_output_kib", "1"))
    flow = log.begin()
    for each in "ab":
        log.post(flow.task_id, each)
    log.send(flow.task_id)
    write(log, flow, 0, bytes(600))
    write(log, flow := log.next_round(flow, chat=1), 0, b"one")
    flow = log.next_round(flow, b"newest")
    log.do(extend_claim=log.held(flow, checkpoint=b"steps"))
    log.cancel_and_requeue(flow.task_id, from_start=from_start)
    flow = log.take("flow")
    piece = read(log, flow)
    found = (flow.round, flow.checkpoint, flow.child_count, piece.offset, piece.data)
    assert found == ((3, b"", 1, 0, b"") if from_start else (2, b"steps", 2, 600, b"one"))
    assert flow.payload == b"newest"
    log.check_indexes()
    sent = [*(log.post(flow.task_id, each) for each in "ab"), log.send(flow.task_id)]
    assert sent == (["stored", "existing", "stored"] if from_start else ["existing"] * 3)


def chat_round(log, flow, number):
    """Answers one question with a child, and leaves the next question unread."""
    log.post(flow.task_id, f"q{number + 1:04}", b"secret question")
    log.wait_for(flow, 0)
    log.spawn(flow, 2, payload=b"secret part")
    log.complete(log.take("part"))
    write(log, flow, flow.kept_output_bytes, b"secret answer " * 10)
    return log.next_round(flow, b"secret state", chat=1)


@pytest.mark.parametrize("is_by_id", [False, True])
def test_deleting_a_flow_covers_all_its_rounds(log, is_by_id):
    log.post((flow := log.begin(fair_key="ana")).task_id, "q0", b"secret question")
    for number in range(3):
        flow = chat_round(log, flow, number)
    carried = log.children(flow.task_id).tasks[0]
    body = {"action": "BULK_ACTION_DELETE", "filter": {"task_id": carried.task_id}}
    assert "delete the flow" in log.refuse(bulk_update_tasks=body).message
    bulk(log, "CANCEL", fair_key="ana")
    wanted = {"task_id": flow.task_id} if is_by_id else {"fair_key": "ana"}
    assert bulk(log, "DELETE", **wanted)[0] == (1, 13)
    assert log.states() == ""
    assert b"secret" not in whole(log.machine)
    log.check_indexes()


def test_a_deletion_in_steps_removes_the_carried_values_one_by_one(log, monkeypatch):
    monkeypatch.setattr("gaia_grpc.state.tasks.bulk.MAX_CHANGED", 1)
    flow = log.begin()
    for each in "ab":
        log.post(flow.task_id, each)
    log.end_round(flow)
    log.do(cancel_task={"task_id": flow.task_id})
    body = {"action": "BULK_ACTION_DELETE", "filter": {"task_id": flow.task_id}}
    log.do(bulk_update_tasks=body)
    assert log.keys(flow) == ["chat/b//message"]
    log.check_indexes()


@pytest.mark.parametrize("end", ["complete", "cancel"])
def test_the_retention_of_an_ended_flow_covers_what_it_has_carried(end):
    log = RoundLog(("task.retention", "1m"))
    log.send((flow := log.begin()).task_id)
    signal_id = log.children(flow.task_id).tasks[0].task_id
    flow = log.next_round(flow)
    log.advance(120_000)
    assert is_kept(log, signal_id)
    if end == "complete":
        log.complete(flow)
    else:
        log.do(cancel_task={"task_id": flow.task_id})
    for _ in range(2):
        log.advance(61_000)
    assert log.states() == ""
    log.check_indexes()


@pytest.mark.slow
def test_nothing_grows_with_the_rounds_beyond_its_retention():
    settings = ("task.retention", "10s"), ("request.retention", "1m"), ("task.max_output_kib", "1")
    log, sizes = RoundLog(*settings), []
    log.post((flow := log.begin()).task_id, "q0")
    log.send(flow.task_id)
    store = log.tasks()._store
    for number in range(450):
        flow = chat_round(log, flow, number)
        if number % 150 == 149:
            scopes = store.children.mailboxes._by_scope
            tables = (store._tasks, store._lookup._by_key, store.expiry.finished, scopes)
            tables += (
                store.removable._references,
                store.children.by_parent[task_number_of(flow.task_id)],
            )
            sizes.append((len(whole(log.machine)), store.counts.total_bytes, *map(len, tables)))
    assert sizes[0][1:] == sizes[1][1:] == sizes[2][1:]
    assert sizes[2][0] < 1.02 * sizes[1][0]  # numbers get longer
    assert log.task(flow.task_id).state == task_pb2.TASK_STATE_CLAIMED
    log.check_indexes()


def test_a_restart_keeps_the_readers_offsets_and_the_output_of_earlier_rounds():
    log = RoundLog(("task.max_output_kib", "1"))
    write(log, flow := log.begin(), 0, bytes(600))
    write(log, flow := log.next_round(flow), 0, b"one")
    flow = log.next_round(flow)
    log.machine = restored(whole(log.machine))
    log.do(extend_claim=log.held(flow, checkpoint=b"steps"))
    log.fail(flow)
    piece = read(log, flow := log.take("flow"))
    assert (flow.kept_output_bytes, piece.offset, piece.data) == (3, 600, b"one")


def test_the_child_of_a_cancelled_flow_is_not_told_of_a_new_round(log):
    log.spawn(flow := log.next_round(log.begin()), 1)
    log.do(cancel_task={"task_id": flow.task_id})
    [child] = log.children(flow.task_id).tasks
    assert log.task(child.task_id).last_error.endswith("has failed or was cancelled")


def test_a_child_that_a_requeue_discards_is_not_told_of_a_new_round(log):
    log.spawn(flow := log.begin(), 1)
    child = log.take("part")
    log.fail(flow, permanent=True)
    log.do(requeue_task={"task_id": child.task_id})
    log.do(requeue_task={"task_id": flow.task_id, "from_start": True})
    assert log.task(child.task_id).last_error.endswith("has failed or was cancelled")


def test_the_first_round_has_the_scope_that_earlier_releases_have_stored(log):
    log.spawn(flow := log.begin(), 1)
    [_, child] = log.tasks()._store.after(0)
    assert child.key == (f"\0{task_number_of(flow.task_id)} 0", "0")


def test_a_requeue_from_the_start_gives_no_round_to_a_task_that_had_none(log):
    log.cancel_and_requeue(log.begin().task_id, from_start=True)
    assert log.take("flow").round == 0


def test_the_first_round_counts_from_the_creation_of_the_task(log):
    task_id = log.enqueue("flow", delay_ms=300)
    log.advance(300)
    log.end_round(log.take("flow"))
    log.advance(ROUND_MS - 301)
    assert log.state(task_id) == "SCHEDULED"
    log.advance(1)
    assert log.state(task_id) == "PENDING"


def test_a_round_ends_although_the_table_of_requests_is_full():
    log = RoundLog(("request.max_entries", "1"))
    flow, named = log.begin(), {"client_id": "app", "request_digest": DIGEST}
    body = {"tasks": [{"task_type": "other"}]}
    log.do(enqueue_tasks=body, request_id="first", **named)
    assert log.refuse(enqueue_tasks=body, request_id="next", **named).reason == "REQUEST_TABLE_FULL"
    log.do(continue_as_new=log.held(flow), request_id="last", **named)
    assert log.task(flow.task_id).round == 1


def test_children_are_still_cancelled_after_their_flow_has_expired(monkeypatch):
    monkeypatch.setattr(dependencies, "DEPENDENTS_PER_ENTRY", 1)
    monkeypatch.setattr(dependencies, "CHILDREN_PER_ENTRY", 1)
    log = RoundLog(("task.retention", "1m"))
    log.spawn(flow := log.next_round(log.begin()), 9)
    oldest_id = log.children(flow.task_id).tasks[0].task_id
    log.apply_fields(cancel_task={"task_id": flow.task_id})
    log.now_ms += 61_000
    for _ in range(10):
        log.advance(1)
    assert not is_kept(log, flow.task_id)
    assert log.task(oldest_id).last_error.endswith("has failed or was cancelled")


@pytest.mark.parametrize("seed", range(30))
def test_requeues_from_the_start_keep_exactly_the_unread_messages(seed):
    draw, log, unread = random.Random(seed), RoundLog(), []
    flow_id = log.enqueue("flow")
    for number in range(25):
        action = draw.choice(["post", "post", "read", "round", "keep", "keep", "discard"])
        if action == "post":
            unread.append(name := f"m{number}")
            assert log.post(flow_id, name) == "stored"
            continue
        if action == "round" and unread and seed % 2:
            log.do(release_task=log.held(log.next_round(log.take("flow"), chat=1)))
            del unread[0]
        elif action == "read" and unread:
            log.wait_for(log.take("flow"), 1)
            del unread[0]
        log.cancel_and_requeue(flow_id, from_start=True, discard_messages=action == "discard")
        unread = [] if action == "discard" else unread
        log.check_indexes()
        assert log.keys(log.task(flow_id)) == [f"chat/{each}//message" for each in unread]
    log.do(cancel_task={"task_id": flow_id})
    log.advance(15 * 24 * HOUR_MS)
    log.check_indexes()
