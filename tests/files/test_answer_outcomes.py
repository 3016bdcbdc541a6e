"""The outcome of a question counts the tries whose texts were deleted."""

from gaia.answer.v1.answer_pb2 import Answer, QuestionResult

from gaia_grpc.files.answer_tables import outcome_with_deleted


def test_a_later_wrong_try_hides_no_right_one_that_was_deleted():
    deleted = QuestionResult(tries=1, outcome="OUTCOME_CORRECT")
    assert outcome_with_deleted(deleted, [Answer(mark={"verdict": "VERDICT_WRONG"})]) == "correct"
