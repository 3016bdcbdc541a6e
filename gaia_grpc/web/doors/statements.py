"""Turns the body of an xAPI request into batches of metrics, one for each answer or hint.

Only ids, numbers and times leave this file. A statement that can't be used is counted by its
outcome, and never fails the others: many senders give up a whole request after an error.
"""

import json
import re
import uuid
from collections import Counter
from contextlib import suppress
from dataclasses import dataclass, field
from hashlib import sha256
from typing import Any, Final

from gaia.metrics.v1 import metrics_pb2

from gaia_grpc.common.ids import normalize_school_id
from gaia_grpc.files import xapi
from gaia_grpc.files.reported_together import Reported, Reports
from gaia_grpc.web.doors.codecs import check_json_size
from gaia_grpc.web.doors.permits import MAX_AGE_MS
from gaia_grpc.web.doors.refusals import HttpError

MAX_STATEMENTS: Final = 10_000
MAX_BODY_BYTES: Final = 16 << 20
"""With a token. Moodle sends up to 30 quizzes at once, with 2 kB or more for each question."""
MAX_AHEAD_MS: Final = 86_400_000
"""A timestamp further ahead is no hint at the time of a device, if the request has others."""
_BOUNDARY: Final = re.compile(r'boundary="?([^";]{1,70})', re.IGNORECASE)
_DERIVED_IDS: Final = uuid.UUID("0f6b1d52-7c3e-4a89-b1f4-2e9d6a50c7b3")


@dataclass(frozen=True, slots=True)
class Sender:
    """The sender of all statements of a request, as its credential and address tell."""

    app_name: str
    classroom_id: str = ""
    lms: str = ""
    """Stands before the ids of students and courses."""
    student_id: str = ""
    """The student of a pass. Then the sender is a device, whose clock may be wrong."""
    same_people: bool = False
    """Whether accounts with one name are one student, whatever their home pages."""


@dataclass(slots=True)
class Converted:
    """The statements of a request, without their texts."""

    ids: list[str] = field(default_factory=list)
    request: metrics_pb2.PublishMetricsRequest = field(
        default_factory=metrics_pb2.PublishMetricsRequest
    )
    skipped: Counter[str] = field(default_factory=Counter)
    """Statements without a batch, by their outcome."""


def parse(body: bytes, content_type: str, most: int = MAX_STATEMENTS) -> list[Any]:
    """Returns the statements of a body. Raises `HttpError` if it has none, or too many."""
    if content_type.lower().startswith("multipart/"):
        body = _first_part(body, content_type)
    check_json_size(body)
    try:
        # A broken character or a huge number in one answer must not fail the others.
        text = body.decode("utf-8-sig", "replace")
        found = json.loads(text, strict=False, parse_int=_integer)
    except json.JSONDecodeError as error:
        raise _no_statements(f"the body is no JSON: {error}") from None
    except RecursionError:
        raise _no_statements("the body is nested too deeply") from None
    statements = found if isinstance(found, list) else [found]
    if len(statements) > most:
        raise HttpError(413, "TOO_LARGE", f"send at most {most:,} statements at once")
    statements = list(map(xapi.unwrap, statements))
    if statements and not any(map(xapi.verb_of, statements)):
        raise _no_statements("the body must be a statement or a list of them, with `verb.id`")
    return statements


def convert(statements: list[Any], sender: Sender, now_ms: int, reports: Reports) -> Converted:
    """Returns the id of each statement, and a batch or an outcome for it."""
    converted = Converted([_id_of(statement) for statement in statements])
    answers: list[tuple[str, Any, xapi.Answer]] = []
    for statement_id, statement in zip(converted.ids, statements, strict=True):
        try:
            if not xapi.verb_of(statement):
                raise xapi.Skipped("invalid", "it has no verb")
            answers.append((statement_id, statement, xapi.read_answer(statement)))
        except xapi.Skipped as skipped:
            converted.skipped[skipped.outcome] += 1
    parents = {parent for _, _, answer in answers for parent in answer.parents}
    clock_ms = _device_time_ms(statements, now_ms) if sender.student_id else now_ms
    reported, batches = [], []
    for statement_id, statement, answer in answers:
        try:
            answer.check_no_total(parents)
            time_ms = xapi.read_time_ms(statement, default_ms=clock_ms)
            if clock_ms - time_ms > MAX_AGE_MS:
                raise xapi.Skipped("too_old", "it is too old")
            student_id, account_id, classroom_id = _ids_in(statement, sender)
        except xapi.Skipped as skipped:
            converted.skipped[skipped.outcome] += 1
            continue
        who = (sender.app_name, classroom_id, account_id or student_id)
        reported.append(Reported(who, answer, time_ms))
        batch = metrics_pb2.MetricBatch(
            # Some senders' ids are no UUIDs, and may hold any text.
            event_id=sha256(ascii(statement_id.casefold()).encode()).hexdigest()[:32],
            sent_at_ms=now_ms,
            classroom_id=classroom_id,
            student_id=student_id,
            account_id=account_id,
            app_name=sender.app_name,
        )
        batches.append(batch)
    moved = reports.earlier_ms(reported)
    # What is moved least goes first: it finds the running lesson, which the rest only lengthen.
    for place in sorted(range(len(moved)), key=moved.__getitem__):
        batch, (_, answer, time_ms) = batches[place], reported[place]
        age_ms = min(max(clock_ms - time_ms, 0) + moved[place], MAX_AGE_MS)
        for metric_type, value in answer.metrics:
            batch.metrics.add(metric_type=metric_type, value=value, event_time_ms=now_ms - age_ms)
        converted.request.batches.append(batch)
    return converted


def _id_of(statement: Any) -> str:
    """Returns the statement's id, or one that is the same when it is sent again."""
    if given := xapi.text_at(statement, "id"):
        return given
    if xapi.text_at(statement, "timestamp"):
        facts = [statement.get(name) for name in ("actor", "verb", "object", "result", "timestamp")]
        with suppress(RecursionError):
            return str(uuid.uuid5(_DERIVED_IDS, json.dumps(facts, sort_keys=True)))
    # Nothing tells a repetition from a second try with the same result.
    return str(uuid.uuid4())


def _device_time_ms(statements: list[Any], now_ms: int) -> int:
    """Returns the present time by a device's clock: that of its newest statement."""
    times_ms = []
    for statement in statements:
        with suppress(xapi.Skipped):
            times_ms.append(xapi.read_time_ms(statement))
    likely_ms = [time_ms for time_ms in times_ms if time_ms < now_ms + MAX_AHEAD_MS]
    return max(likely_ms or times_ms, default=now_ms)


def _ids_in(statement: Any, sender: Sender) -> tuple[str, str, str]:
    """Returns those of the student, of the account if it has a home page, and of the classroom."""
    if sender.student_id:
        return sender.student_id, "", sender.classroom_id
    actor, prefix = xapi.read_actor(statement), sender.lms and f"{sender.lms}:"
    account_id = actor.account_id(prefix) if actor.home_page and not sender.same_people else ""
    if not prefix:
        return actor.student_id, account_id, sender.classroom_id
    course = xapi.course_of(statement)
    try:
        return (
            normalize_school_id(prefix + actor.student_id),
            account_id and normalize_school_id(account_id),
            course and normalize_school_id(prefix + course),
        )
    except ValueError:
        raise xapi.Skipped("no_student", "the student or the course has no valid id") from None


def _first_part(body: bytes, content_type: str) -> bytes:
    """Returns the statements of a multipart body. The other parts are attachments."""
    boundary = _BOUNDARY.search(content_type)
    parts = (b"\n" + body).split(b"\n--" + boundary[1].strip().encode(), 2) if boundary else []
    if len(parts) < 3:
        raise _no_statements("the multipart body has no part between two boundaries")
    return parts[1].replace(b"\r\n", b"\n").partition(b"\n\n")[2]


def _integer(digits: str) -> int | float:
    return int(digits) if len(digits) <= 100 else float(digits)


def _no_statements(message: str) -> HttpError:
    return HttpError(400, "NO_STATEMENTS", message)
