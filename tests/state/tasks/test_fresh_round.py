"""A task that begins anew differs from a new one only in the fields that are listed here."""

from gaia_grpc.state.tasks.record import Task, task_number_of
from tests.state.tasks.test_holds import hold
from tests.state.tasks.test_output import write
from tests.state.tasks.test_rounds import RoundLog

IDENTITY = {"number", "create_ms", "available_ms", "claim_token", "history", "share", "size_bytes"}
OF_THE_ROUND = {"round", "round_ms", "read_scope", "children_after", "used_children", "idle_ms"}
OF_THE_OUTPUT = {
    "output",
    "output_token",
    "kept_output_bytes",
    "earlier_output_bytes",
    "round_ends",
}
OF_THE_QUEUE = {"epoch", "timer"}


def fields_of(log, claim):
    task = log.tasks()._store.numbered(task_number_of(claim.task_id))
    return {name: getattr(task, name) for name in Task.__slots__ if name != "rare"} | (
        task.rare._asdict()
    )


def differences(one, other):
    return {name for name, value in one.items() if value != other[name]}


def worn_flow(log):
    """Returns a claimed flow that has failed, waited, been held and lost its worker."""
    log.fail(log.begin())
    flow = log.take("flow")
    log.post(flow.task_id, "a")
    log.wait_for(flow, 0)
    log.add_wait(flow, 1)
    log.advance(1)
    log.fail(flow, error_type="ValueError", traceback="a line")
    hold(log, log.take("flow"))
    log.advance(10_000)
    flow = log.take("flow")
    log.do(extend_claim=log.held(flow, checkpoint=b"steps", progress_micro=5))
    write(log, flow, 0, b"Hello")
    log.tasks()._store.numbered(task_number_of(flow.task_id)).lost_sessions = 1
    return flow


def test_a_new_round_keeps_only_the_identity_and_the_output():
    log = RoundLog()
    flow = worn_flow(log)
    before = fields_of(log, flow)
    after = fields_of(log, log.next_round(flow, b"next", chat=1))
    new = fields_of(log, log.begin(payload=b"next"))
    assert differences(before, new) >= {
        "checkpoint", "hold_delay_ms", "hold_reason", "last_error", "lost_sessions", "payload",
        "progress_micro", "retry_count", "traceback", "waited_retries",
    }  # fmt: skip
    assert differences(after, new) - OF_THE_QUEUE == IDENTITY | OF_THE_ROUND | OF_THE_OUTPUT
