"""A long life does a task no harm. Users rely on these properties:

1. A task without retries of its own has those of its type's policy, whenever an attempt ends.
   Any other task, and one that level 32 has stored, keeps its number.
2. A reader gets an end of what was written, which begins with a round, at its true offset.
3. The output of the current round stays, and so does all output of a claimed task.
4. While there is room, an ended round's output stays for the retention, and at most 1/8 longer.
5. A full queue refuses no call that the output of ended rounds could make room for. It drops that
   of the longest idle task first, and none for a call that it refuses.
6. A peer that starts from a snapshot has the same state and timers.
"""

import random
from dataclasses import dataclass, field

import pytest

from gaia_grpc.common.task_parts import ROUND_MS
from gaia_grpc.state.base.commands import FEATURE_LEVEL, LONG_LIFE_LEVEL
from gaia_grpc.state.base.sweep import STEP_MS
from gaia_grpc.state.base.work import ENTRY_US
from gaia_grpc.state.tasks import memory
from gaia_grpc.state.tasks.flows import earlier_output
from gaia_grpc.state.tasks.record import task_number_of
from tests.state.alerts.answering import change_setting
from tests.state.base.test_frozen import check_unchanged_by
from tests.state.snapshot_checks import check_equal, restored, whole
from tests.state.tasks.small_queue import DAY_MS, fill
from tests.state.tasks.test_output import read, write
from tests.state.tasks.test_rounds import RoundLog
from tests.support.quick_run import few

SMALL = ("task.max_mib", "16")


def put_policy(log, **fields):
    log.do(put_task_policy={"task_type": "flow", **fields})


def attempts_until_dead(log, task_id):
    count = 0
    while log.state(task_id) != "FAILED":
        log.fail(log.take("flow"))
        log.advance(1)
        count += 1
    return count


def idle_chat(log, text):
    """Returns a chat that waits for a message in its second round."""
    write(log, flow := log.begin(), 0, text)
    log.wait_for(flow := log.next_round(flow), 0)
    log.suspend(flow)
    return flow


def stored(log, flow):
    return log.tasks()._store.numbered(task_number_of(flow.task_id))


def size_of(log, flow):
    return len(stored(log, flow).output or b"")


def enqueue_refusal(log, size_bytes):
    body = {"tasks": [{"task_type": "import", "payload": bytes(size_bytes)}]}
    return log.apply_fields(enqueue_tasks=body).refusal.message


# --- retries


@pytest.mark.parametrize(
    ("level", "spec", "retries"),
    [(FEATURE_LEVEL, {}, 8), (FEATURE_LEVEL, {"max_retries": 3}, 3), (32, {}, 3)],
)
def test_a_policy_reaches_a_task_without_a_number_of_its_own(level, spec, retries):
    log = RoundLog(level=level)
    log.end_round(flow := log.begin(**spec))
    log.do(raise_feature_level={"level": FEATURE_LEVEL})
    put_policy(log, max_retries=8)
    log.machine = restored(whole(log.machine))
    assert log.task(flow.task_id).max_retries == retries
    log.advance(ROUND_MS)
    assert attempts_until_dead(log, flow.task_id) == retries + 1
    put_policy(log, max_retries=1)
    assert log.task(flow.task_id).max_retries == retries


@pytest.mark.parametrize("is_lost", [False, True])
def test_a_policy_without_retries_reaches_a_running_attempt(is_lost):
    log = RoundLog(("task.claim_timeout", "7d"))
    flow, _other = log.begin(), log.begin()
    put_policy(log, max_retries=0)
    log.advance(3 * DAY_MS) if is_lost else log.fail(flow)
    assert log.state(flow.task_id) == "FAILED"


def test_a_policy_without_retries_spares_no_second_loss():
    log = RoundLog(("task.claim_timeout", "7d"))
    flow, _other = log.begin(), log.begin()
    log.advance(3 * DAY_MS)
    assert len(log.claim(log.register("next", capacity=2), 2)) == 2
    put_policy(log, max_retries=0)
    log.advance(3 * DAY_MS)
    assert log.state(flow.task_id) == "FAILED"


def test_a_snapshot_that_has_begun_has_the_retries_as_they_were_before_the_attempt_ended():
    log = RoundLog()
    flow = log.begin()
    put_policy(log, max_retries=8)
    check_unchanged_by(log, "fail_task", **log.held(flow, error="boom"))


@pytest.mark.parametrize("seed", few(range(40), 2))
def test_each_attempt_ends_by_the_present_policy(seed):
    draw, log, own, failures = random.Random(seed), RoundLog(), {}, {}
    policy, setting, claims = None, 3, []

    def retries(task_id):
        return next(each for each in (own[task_id], policy, setting) if each is not None)

    for _ in range(200):
        action = draw.choice(["enqueue", "policy", "setting", "restart", *["claim", "end"] * 4])
        if action == "enqueue":
            number = draw.choice([None, None, 0, 2])
            own[task_id := log.enqueue("flow", max_retries=number)], failures[task_id] = number, 0
        elif action == "policy":
            put_policy(log, max_retries=(policy := draw.choice([None, 0, 1, 4])))
        elif action == "setting":
            change_setting(log, "task.max_retries", str(setting := draw.randrange(4)))
        elif action == "restart":
            log.machine = restored(whole(log.machine))
        elif action == "claim" and log.stats().pending:
            claims.append(flow := log.take("flow"))
            assert flow.max_retries == retries(flow.task_id)
        elif action == "end" and claims:
            task_id = (flow := claims.pop(draw.randrange(len(claims)))).task_id
            failures[task_id] = draw.choice([0, *[failures[task_id] + 1] * 4])
            log.fail(flow) if failures[task_id] else log.end_round(flow)
            assert log.task(task_id).max_retries == retries(task_id)
            assert (log.state(task_id) == "FAILED") == (failures[task_id] > retries(task_id))
            if log.state(task_id) == "FAILED":
                log.do(requeue_task={"task_id": task_id})
                failures[task_id] = 0
        log.advance(ROUND_MS)


# --- expiry


@dataclass
class Chat:
    """A model of one task's output."""

    flow: object
    is_claimed: bool = True
    written: bytes = b""
    ends: list = field(default_factory=list)
    """(time, offset)"""
    offset: int = 0

    def check(self, log, retention_ms, period_ms):
        piece, now_ms = read(log, self.flow), log.machine._context.work_ms
        assert piece.data == self.written[piece.offset :]
        assert piece.offset in (self.offset, *[offset for _, offset in self.ends])
        if self.is_claimed:
            assert piece.offset == self.offset
        elif piece.offset > self.offset:
            first_ms = min(time_ms for time_ms, offset in self.ends if offset == piece.offset)
            assert now_ms - first_ms >= retention_ms
        if not self.is_claimed:
            ages = [now_ms - time_ms for time_ms, offset in self.ends if offset > piece.offset]
            assert max(ages, default=0) <= retention_ms + period_ms + STEP_MS
        self.offset = piece.offset

    def act(self, log, draw):
        """Ends the claim in one of the ways in which a chat does."""
        text = draw.randbytes(draw.choice([0, 1, 30]))
        write(log, self.flow, len(self.written) - self.offset, text)
        self.written, self.is_claimed = self.written + text, False
        if text and draw.random() < 0.3:
            log.suspend(self.flow, seconds=draw.choice([1, 200]))
        else:
            assert not log.end_round(self.flow)
            self.ends.append((log.machine._context.work_ms, len(self.written)))


@pytest.mark.parametrize("seed", few(range(60), 2))
def test_the_output_of_each_round_stays_for_the_retention(seed):
    draw = random.Random(seed)
    log = RoundLog(("task.retention", "80s"), ("task.claim_timeout", "1d"))
    chats = {flow.task_id: Chat(flow) for flow in [log.begin() for _ in range(3)]}
    setting_s, policy_s, longest_s = 80, None, 80
    for _ in range(250):
        action = draw.choice(["policy", "setting", "restart", *["claim", "end", "wait"] * 8])
        claimed = [each for each in chats.values() if each.is_claimed]
        if action == "policy":
            policy_s = draw.choice([None, 40, 160])
            put_policy(log, retention=policy_s and {"seconds": policy_s})
        elif action == "setting":
            change_setting(log, "task.retention", f"{(setting_s := draw.choice([40, 80]))}s")
        elif action == "restart":
            check_equal(log.machine, twin := restored(whole(log.machine)))
            log.machine = twin
        elif action == "claim" and log.stats().pending:
            chat = chats[(flow := log.take("flow")).task_id]
            chat.flow, chat.is_claimed = flow, True
            assert not write(log, flow, flow.kept_output_bytes, repeated(chat))
        elif action == "end" and claimed:
            draw.choice(claimed).act(log, draw)
        log.advance(draw.choice([1, 3_000, 9_000, 50_000]) if action == "wait" else 1)
        longest_s = max(longest_s, policy_s or 0)
        for each in chats.values():
            each.check(log, (policy_s or setting_s) * 1_000, longest_s * 1_000 // 8)
    assert any(each.offset for each in chats.values())
    log.check_indexes()


def repeated(chat):
    """Returns the output of its current round, which each attempt writes again."""
    return chat.written[chat.ends[-1][1] if chat.ends else 0 :]


def test_an_idle_chat_loses_its_output_after_a_day_and_only_a_late_reader_notices():
    log = RoundLog()
    write(log, flow := log.begin(), 0, b"About ice")
    log.end_round(flow)
    log.advance(DAY_MS - STEP_MS)
    assert read(log, flow).data == b"About ice"
    log.now_ms += 2 * STEP_MS
    check_unchanged_by(log, "advance_time")
    pieces = [read(log, flow, claim_token=flow.claim_token, offset=at) for at in (8, 9)]
    assert [(at.restarted, at.offset, at.data) for at in pieces] == [
        (True, 9, b""),
        (False, 9, b""),
    ]
    assert b"About ice" not in whole(log.machine)


def test_a_chat_that_is_always_claimed_loses_its_old_output_when_a_round_ends():
    log = RoundLog(("task.retention", "80s"), ("task.claim_timeout", "1d"))
    flow = log.begin()
    for _ in range(200):
        write(log, flow, flow.kept_output_bytes, b"x")
        log.advance(1_000)
        log.end_round(flow)
        flow = log.take("flow")
    assert 80 <= flow.kept_output_bytes <= 91
    assert len(stored(log, flow).rare.round_ends) <= earlier_output.PERIODS + 2


def test_the_output_that_level_32_has_stored_expires_only_after_the_upgrade():
    log = RoundLog(level=32)
    write(log, flow := log.begin(), 0, b"About ice")
    log.end_round(flow)
    # The level has only stored a log time, which is ahead of work time by all skips.
    log.advance(log.machine._context.calendar.paused_ms + 2 * DAY_MS)
    assert size_of(log, flow) == 9
    log.do(raise_feature_level={"level": LONG_LIFE_LEVEL})
    check_equal(log.machine, restored(whole(log.machine)))
    log.advance(STEP_MS)
    assert size_of(log, flow) == 0


def test_level_32_keeps_old_output_when_a_round_ends():
    log = RoundLog(("task.retention", "80s"), ("task.claim_timeout", "1d"), level=32)
    write(log, flow := log.begin(), 0, b"About ice")
    flow = log.next_round(flow)
    log.advance(100_000)
    log.end_round(flow)
    assert read(log, flow).data == b"About ice"


@pytest.mark.parametrize("change", ["setting", "deleted policy", "policy and restart"])
def test_a_shorter_retention_reaches_the_output_of_an_idle_chat(change):
    log = RoundLog(("task.retention", "80s" if change == "deleted policy" else "1d"))
    if change == "deleted policy":
        put_policy(log, retention={"seconds": 9_000})
    chat = idle_chat(log, b"About ice")
    if change == "setting":
        change_setting(log, "task.retention", "80s")
    elif change == "deleted policy":
        log.do(delete_task_policy={"task_type": "flow"})
    else:
        put_policy(log, retention={"seconds": 80})
        log.machine = restored(whole(log.machine))
    log.advance(80_000 + STEP_MS)
    assert read(log, chat).data == b""


def test_a_chat_that_is_claimed_again_keeps_its_expired_output():
    log = RoundLog(("task.retention", "80s"), ("task.claim_timeout", "1d"))
    write(log, flow := log.begin(), 0, b"About ice")
    flow = log.next_round(flow)
    log.advance(100_000)
    assert read(log, flow).data == b"About ice"


def test_outputs_that_expire_together_go_within_the_work_of_each_entry(monkeypatch):
    monkeypatch.setattr(earlier_output, "TASKS_PER_TIMER", 1)
    monkeypatch.setattr(earlier_output, "DROP_US", ENTRY_US)
    log = RoundLog(("task.retention", "80s"))
    chats = [log.begin() for _ in range(3)]
    for each in chats:
        write(log, each, 0, b"x")
        log.end_round(each)
    log.advance(79_000)
    log.now_ms += 2 * STEP_MS
    for left in (2, 1, 0):
        log.do(advance_time={})
        assert sum(size_of(log, each) for each in chats) == left


def test_a_snapshot_that_has_begun_has_the_output_as_it_was_before_the_round_ended():
    log = RoundLog()
    write(log, flow := log.next_round(log.begin()), 0, b"About ice")
    check_unchanged_by(log, "continue_as_new", **log.held(flow))


# --- a full queue


@pytest.mark.parametrize("seed", few(range(20), 1))
def test_a_full_queue_drops_the_output_of_ended_rounds_only_to_admit_a_call(seed):
    draw, log = random.Random(seed), RoundLog(SMALL)
    log.enqueue("import", payload=bytes(11 << 20))
    limit = (16 << 20) - (16 << 20) // memory.RESERVE_SHARE
    chats = [idle_chat(log, bytes(draw.randrange(1, 200_000))) for _ in range(12)]
    counts, outcomes = log.tasks()._store.counts, set()
    for size_bytes in [draw.choice([50_000, 300_000, 4_000_000]) for _ in range(40)]:
        before = [size_of(log, each) for each in chats]
        excess = counts.total_bytes + memory.TASK_BYTES + size_bytes - limit
        is_refused = bool(enqueue_refusal(log, size_bytes))
        assert is_refused == (excess > sum(before))
        count = 0 if is_refused else next(at for at in range(13) if sum(before[:at]) >= excess)
        assert [size_of(log, each) for each in chats] == [0] * count + before[count:]
        outcomes.add((is_refused, any(before) if is_refused else count > 0))
    assert outcomes >= {(True, True), (False, True)}
    log.check_indexes()
    check_equal(log.machine, restored(whole(log.machine)))


def test_output_and_children_of_running_work_get_that_room_too():
    log = RoundLog(SMALL)
    chats = [idle_chat(log, bytes(500_000)) for _ in range(6)]
    flows = [log.begin() for _ in range(22)]
    assert not any(write(log, each, 0, bytes(850_000)) for each in flows)
    left = sum(size_of(log, each) for each in chats)
    assert 0 < left < 3_000_000
    log.do(cancel_task={"task_id": flows.pop().task_id})
    change_setting(log, "task.max_mib", "19")
    log.spawn(flows[0], 1, payload=bytes(1_000_000))
    assert sum(size_of(log, each) for each in chats) < left


def test_no_output_goes_while_recent_results_keep_the_call_out():
    log = RoundLog(SMALL)
    chat, running = idle_chat(log, bytes(500_000)), [log.begin() for _ in range(3)]
    log.enqueue("import", payload=bytes(14_200_000))
    for each in running:
        log.complete(each, result=bytes(650_000))
    assert "finished tasks make room" in enqueue_refusal(log, 600_000)
    assert size_of(log, chat) == 500_000
    log.advance(memory.RESULT_GRACE_MS + 1)
    assert (enqueue_refusal(log, 600_000), size_of(log, chat)) == ("", 0)


def test_a_call_that_needs_very_many_outputs_gets_in_by_its_retries(monkeypatch):
    monkeypatch.setattr(memory, "MAX_DROPS", 2)
    log = RoundLog(SMALL)
    for _ in range(4):
        idle_chat(log, bytes(100_000))
    log.enqueue("import", payload=bytes(14_600_000))
    assert "the output of ended rounds makes room" in enqueue_refusal(log, 400_000)
    assert not enqueue_refusal(log, 400_000)


def test_children_that_need_very_many_outputs_get_in_by_their_retries(monkeypatch):
    monkeypatch.setattr(memory, "MAX_DROPS", 2)
    log = RoundLog(SMALL)
    for _ in range(4):
        idle_chat(log, bytes(100_000))
    flow = log.begin()
    log.enqueue("import", payload=bytes(14_600_000))
    assert [log.spawn(flow, 1, payload=bytes(3_100_000)) for _ in range(2)] == ["QUEUE_FULL", ""]


def test_a_full_queue_of_level_32_keeps_that_output():
    log = RoundLog(SMALL, level=32)
    chat = idle_chat(log, bytes(500_000))
    fill(log, "import")
    assert size_of(log, chat) == 500_000


def test_a_large_call_gets_the_room_of_as_many_outputs_as_it_needs():
    log = RoundLog(SMALL)
    chats = [idle_chat(log, bytes(500_000)) for _ in range(6)]
    log.enqueue("import", payload=bytes(12_000_000))
    assert "unfinished tasks use" in enqueue_refusal(log, 4_000_000)
    assert not enqueue_refusal(log, 2_400_000)
    assert [size_of(log, each) for each in chats] == [0] * 5 + [500_000]
    assert {at.kind: at.total for at in log.stats().evictions if at.total} == {"output": 5}


def test_a_type_that_holds_little_needs_room_only_within_the_whole_bound():
    log = RoundLog(SMALL)
    chat = idle_chat(log, bytes(500_000))
    log.enqueue("import", payload=bytes(13_400_000))
    for number in range(8):
        assert size_of(log, chat) == 500_000
        log.enqueue(f"small-{number}", payload=bytes(400_000))
    assert size_of(log, chat) == 0
