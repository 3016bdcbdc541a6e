"""Steps, flows, children and waits."""

from tests.mutants.catalogue import Mutant


def _mutant(name, module, old, new, test):
    path, test = f"gaia_grpc/state/tasks/{module}.py", f"tests/state/tasks/{test}"
    return Mutant("flows", name, path, old, new, (test,))


MUTANTS = (
    _mutant(
        "the headers of a task are written out of order",
        "encoding",
        "parts.append(task.headers)",
        "parts.insert(0, task.headers)",
        "test_encoding.py::test_every_field_of_a_task_has_the_bytes_of_protobuf",
    ),
    _mutant(
        "children join the end of the queue",
        "flows/children",
        "child.ancestry = parent.path",
        "pass",
        "test_flow_order.py::test_a_nested_flow_finishes_before_its_siblings",
    ),
    _mutant(
        "a snapshot forgets the children that are still to be requeued",
        "codec",
        "= rare.used_children, rare.requeue_from",
        "= rare.used_children, 0",
        "test_child_outcomes.py::test_ten_thousand_children_are_requeued_in_batches",
    ),
    _mutant(
        "a waiting result is accepted with an older token",
        "table",
        "may_wait and is_last_holder and",
        "may_wait and",
        "test_waiting_results.py::test_a_new_claim_or_a_requeue_makes_it_stale",
    ),
    _mutant(
        "a parent resumes after its first child",
        "dependencies",
        "and not self._store.children.must_wait(task)",
        "and True",
        "test_children.py::test_a_parent_resumes_when_its_last_child_has_finished_in_any_way",
    ),
    _mutant(
        "only the first batch of children is cancelled",
        "dependencies",
        "if len(numbers) > CHILDREN_PER_ENTRY:",
        "if False:",
        "test_children.py::test_a_requeue_may_come_before_all_children_are_cancelled",
    ),
    _mutant(
        "a lost session retries a child that has ended with its parent",
        "endings",
        "task.state != CLAIMED:  # it has",
        "False:  # it has",
        "test_children.py::test_a_lost_session_may_hold_a_parent_and_its_child",
    ),
    _mutant(
        "waiting flows fill the queue with their events",
        "history",
        "while events and (",
        "while False and (",
        "test_full_of_flows.py::test_flows_that_fill_the_bytes_all_end",
    ),
    _mutant(
        "a snapshot forgets the usage of finished steps",
        "codec",
        "reported=share.reported.message(),",
        "reported=None,",
        "test_steps.py::test_reported_usage_is_booked_once_however_the_attempt_ends",
    ),
    _mutant(
        "a reader lists results",
        "queries",
        "body.with_results and not self._context.slim",
        "body.with_results",
        "test_steps.py::test_a_reader_gets_no_headers_traceback_or_result",
    ),
    _mutant(
        "an early signal counts as the flow's progress",
        "flows/child_outcomes",
        "if not each.is_early_signal)",
        "if each)",
        "test_signals.py::test_only_the_flows_own_wait_shows_that_it_has_used_a_failure",
    ),
    _mutant(
        "a requeued wait becomes pending",
        "dependencies",
        "elif task.is_wait or (is_undo",
        "elif (is_undo",
        "test_signals.py::test_a_wait_that_an_operator_cancels_wakes_its_flow_and_is_requeued_with_it",
    ),
    _mutant(
        "a cancelled wait accepts a signal after its end",
        "flows/signals",
        "== COMPLETED or is_over:",
        "== COMPLETED:",
        "test_signals.py::test_a_signal_may_come_before_a_requeued_flow_waits_again",
    ),
    _mutant(
        "waits fill the queue",
        "counts",
        "return self.open - waits[SCHEDULED] if waits else self.open",
        "return self.open",
        "test_signals.py::test_waits_take_no_place_in_a_full_queue",
    ),
)
