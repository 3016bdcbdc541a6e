"""Deliberate bugs in streamed and merged calls, and in the end of their outcomes."""

from tests.mutants.catalogue import Mutant

SERIES = "gaia_grpc/state/requests/series.py"
STATE = "tests/state/test_merged_calls.py::"
MERGING = "tests/services/streams/test_merging.py::"
STREAM = "tests/services/streams/test_stream.py::"

MUTANTS = (
    Mutant(
        "merged",
        "a late copy of an ended call is applied",
        "gaia_grpc/state/machine.py",
        "number < series.below:",
        "number < 0:",
        (STATE + "test_a_late_copy_of_an_ended_call_is_refused",),
    ),
    Mutant(
        "merged",
        "a receipt ends calls that were given up",
        SERIES,
        "frozenset(receipt.kept)",
        "frozenset()",
        (STATE + "test_a_call_that_was_given_up_keeps_its_15_minutes",),
    ),
    Mutant(
        "merged",
        "a restored series has no outcomes",
        SERIES,
        "        series.outcomes[int(number)] = key\n",
        "",
        (STATE + "test_snapshots_of_series_restore_at_any_point_and_while_applying_goes_on",),
    ),
    Mutant(
        "merged",
        "any stored receipt counts for all calls given up",
        "gaia_grpc/client/_failover/_series.py",
        "[number for number in self._kept if number >= below]",
        "[]",
        (STATE + "test_lost_repeated_and_reordered_receipts_end_no_call_without_an_answer",),
    ),
    Mutant(
        "merged",
        "a cancelled call counts as answered",
        "gaia_grpc/client/_failover/_unary.py",
        "series.close(call.number, answered=answered)",
        "series.close(call.number, answered=True)",
        (MERGING + "test_the_sdks_outcomes_end_when_their_callers_have_them",),
    ),
    Mutant(
        "merged",
        "calls of two tokens share a stream",
        "gaia_grpc/client/_failover/_supervisor.py",
        "self._current.get((peer, metadata))",
        "next(iter(self._current.values()), None)",
        (MERGING + "test_calls_of_two_tokens_are_not_merged",),
    ),
    Mutant(
        "merged",
        "a cancelled claim keeps its tasks",
        "gaia_grpc/client/_tasks/_claims.py",
        "for task in answer.tasks]",
        "for task in ()]",
        (MERGING + "test_a_cancelled_claim_loses_no_task",),
    ),
    Mutant(
        "merged",
        "merged calls count as one for the rate limit",
        "gaia_grpc/services/port/calls.py",
        "len(methods) if place == len(distinct) else 0",
        "1 if place == len(distinct) else 0",
        (STREAM + "test_each_call_counts_once_for_the_rate_of_its_principal",),
    ),
    Mutant(
        "merged",
        "a drain ends a stream that owes answers",
        "gaia_grpc/services/port/drain.py",
        " and not self.owes_answers()",
        "",
        (STREAM + "test_a_drain_answers_what_has_begun_and_refuses_the_rest",),
    ),
)
