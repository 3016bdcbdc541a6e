"""Text that only people read makes no call fail. Each other text is listed, with its use."""

from unicodedata import category

import pytest
from gaia.answer.v1 import answer_pb2
from gaia.batch.v1 import batch_pb2
from gaia.task.v1 import task_pb2

from gaia_grpc.config import LimitsConfig
from gaia_grpc.services.port.prose import cleaned
from gaia_grpc.services.port.validation import (
    Prose,
    SchoolId,
    SchoolIds,
    optional_id,
    required_id,
)
from gaia_grpc.services.registry import METHODS, build_validator
from tests.services.test_renewal import call, hold, now
from tests.services.test_validation import violations_of
from tests.support.served_peer import TIMEOUT_S

VALIDATOR = build_validator(LimitsConfig())
AWKWARD = "\x1b[31mfirst\x1b[0m\r\n" + "".join(map(chr, range(256))) + "\u2028💥" * 50_000
IDENTIFIERS = """
    page_token task_type task_types depends_on idempotency_key idempotency_keys final_error_types
    follow_types refuse_unread
    awaited_key
    hold_key earlier_key known_version more_keys answer_ids group_ids link_id code lms_id holder
    provider limit metric_type method methods peer_address client_address members_url
    Place.question_id Place.writing_question_ids IssueLinksRequest.address TaskFilter.error_type
    ListTasksRequest.error_type
    ListAuditEventsRequest.target Label.value TaskHeader.value SettingChange.value Schedule.cron
    Schedule.time_zone RegisterSessionRequest.name Limit.name DeleteLimitRequest.name
    SetSchedulePausedRequest.name TriggerScheduleRequest.name DeleteScheduleRequest.name
    PutOwnClassRequest.add_names TypedName.name LmsRegistration IssueCredentialRequest.label
    KeptExport KeptFile PackedRows child_ids
"""
"""Programs compare, parse or look up these, so a changed text would mean something else."""
GRADED = """
    PutQuestionRequest.text Question.text SubmitAnswerRequest.text references rubric choices
    NumberRule
"""
"""A mark depends on all of such a text."""
IGNORED = """
    TaskTypePause LimitStatus ScheduleStatus QuestionSet Question.classroom_id Question.app_name
    Question.set_id Result.classroom_id Result.set_id
"""
"""Only responses fill these."""


def texts(message, rules, path=()):
    """Yields the path and rule of each text in a request, at any depth."""
    for field in message.fields:
        rule = rules.get(field.name)
        if field.message_type is not None:
            yield from texts(field.message_type, getattr(rule, "rules", {}), (*path, field))
        elif field.type == field.TYPE_STRING:
            yield (*path, field), rule


TEXTS = [
    (method.request, path, rule)
    for method in METHODS.values()
    for path, rule in texts(method.descriptor.input_type, method.rules(LimitsConfig()))
]


def test_each_text_is_cleaned_or_an_id_or_listed():
    listed = set(f"{IDENTIFIERS} {GRADED} {IGNORED}".split())
    used, missing = set(), []
    for _, (*_, field), rule in TEXTS:
        is_id = getattr(rule, "rule", rule) in (required_id, optional_id)
        if not is_id and not isinstance(rule, Prose | SchoolId | SchoolIds):
            owner = field.containing_type.name
            used |= (names := {field.name, owner, f"{owner}.{field.name}"} & listed)
            missing += [] if names else [field.full_name]
    assert missing == [], "give it the rule `prose`, or list it here"
    assert used == listed


def test_no_prose_of_any_request_is_rejected():
    found = [(kind, path, rule) for kind, path, rule in TEXTS if isinstance(rule, Prose)]
    assert len(found) >= 18
    for kind, (*parents, field), rule in found:
        part = request = kind()
        for each in parents:
            part = getattr(part, each.name).add() if each.is_repeated else getattr(part, each.name)
        setattr(part, field.name, AWKWARD)
        # The request lacks other fields.
        assert field.name not in [each.field.split(".")[-1] for each in violations_of(request)]
        kept = getattr(part, field.name)
        assert (kept[:5], len(kept)) == ("first", rule.most), field.full_name
        assert {each for each in kept if category(each) == "Cc"} <= {"\n", "\t"}


@pytest.mark.parametrize(
    ("sent", "options", "kept"),
    [
        ("a\r\nb\rc\td", {"lines": True}, "a\nb\nc\td"),
        ("a\r\nb\u2028c\td", {"lines": False}, "a b c d"),
        ("\x1b[1;31mred\x1b[0m\x1b[2J", {"lines": True}, "red"),
        ("\0\x1b]0;t\x07\x9b", {"lines": True}, "??]0;t??"),
        ("\x1b\x1b[0m[2J", {"lines": True}, "?[2J"),
        ("0123456789", {"lines": True}, "0123456789"),
        ("", {"lines": True}, ""),
        ("\x1b[1;31m0123456789\x1b[0m", {"lines": True}, "0123456789"),
        ("\x1b[0m" * 20 + "late", {"lines": True}, "?[0…"),
        ("💥" * 11, {"lines": True}, "💥" * 9 + "…"),
        ("head" + "-" * 1_000 + "cause", {"lines": True, "keeps_end": True}, "head…cause"),
    ],
)
def test_what_is_kept_of_a_text(sent, options, kept):
    assert cleaned(sent, 10, **options) == kept


def test_a_required_text_may_be_only_a_colour_code():
    VALIDATOR.check(request := task_pb2.PauseTaskTypeRequest(task_type="t", reason="\x1b[0m"))
    assert request.reason == "?"


@pytest.mark.parametrize(
    ("sent", "kept"), [("a\r\n\x1b[0m", "a\r\n\x1b[0m"), ("a\r\n\x1b[0m\0", "a\n?")]
)
def test_a_text_is_cleaned_only_if_it_breaks_its_rule(sent, kept):
    violations_of(request := answer_pb2.PutQuestionRequest(hint=sent))
    assert request.hint == kept


@pytest.mark.parametrize("in_batch", [False, True])
async def test_an_awkward_error_ends_its_attempt_once(peer, in_batch):
    session = await peer.register()
    [task] = await hold(peer, session)
    request = task_pb2.FailTaskRequest(
        session_id=session.session_id,
        task_id=task.task_id,
        claim_token=task.claim_token,
        error="<html>\r\n\x1b[31m502\x1b[0m",
        error_type="Bad\nGateway",
        traceback="at main\r\n" * 5_000 + "the cause",
    )
    for _ in range(2):
        if in_batch:
            method, data = "/gaia.task.v1.TaskService/FailTask", request.SerializeToString()
            batch = batch_pb2.RunBatchRequest(calls=[{"method": method, "request": data}])
            run = peer.channel.unary_unary("/gaia.batch.v1.BatchService/RunBatch")
            await run(batch.SerializeToString(), timeout=TIMEOUT_S)
        else:
            await peer.tasks.FailTask(request, timeout=TIMEOUT_S)
    task = await now(peer, task)
    assert (task.retry_count, task.last_error) == (1, "<html>\n502")
    assert task.last_error_type == "Bad Gateway"
    assert task.traceback.startswith("at main\nat main\n")
    assert task.traceback.endswith("at main\nthe cause")
    cancelled = await call(peer, "CancelTask", task_id=task.task_id, reason=AWKWARD)
    assert cancelled.task.state == task_pb2.TASK_STATE_CANCELLED
