"""Reads one xAPI statement: its metrics, its student and its time.

`gaia replay` and the door `/xapi/` both use this. A statement may be any JSON value; whatever is
missing or has the wrong type counts as not given. docs/apps/xapi.md lists the rules.

In a score, `raw`, `min` and `max` take precedence over `scaled`. A duration from H5P produces no
`response_time`, because it accumulates over all attempts. These statements are totals:

- an answer with the `interactionType` `compound`;
- the answer to an H5P set, or to an Open edX problem with several questions;
- an answer without an `interactionType`, whose object is the `parent` of another answer in the same
  request or file.

An answer gives no metric if it has neither `success` nor a score, or a `max` of 0. Nor does a blank
one: it has no points and an empty `response`, with `completion` false or Moodle's empty answer.
"""

import math
import re
import zlib
from collections.abc import Container, Iterator, Mapping
from decimal import Decimal
from typing import Any, Final, NamedTuple

from gaia_grpc.files.rows import CellError, checked_id
from gaia_grpc.files.times import MAX_RESPONSE_MS, iso_to_ms

EVALUATED: Final = "https://w3id.org/xapi/acrossx/verbs/evaluated"
"""Open edX's verb for a graded answer. Its `attempted` tells of the same answer."""
H5P_SETS: Final = frozenset(
    {
        "BranchingScenario", "Column", "CoursePresentation", "GameMap", "InteractiveBook",
        "InteractiveVideo", "QuestionSet", "SingleChoiceSet", "Summary",
    }
)  # fmt: skip
"""Content types whose questions have statements of their own. Others, such as Arithmetic Quiz,
report only their total, so it counts."""

_MOODLE_RESPONSE = "http://learninglocker.net/xapi/cmi/"
_H5P_LIBRARY = re.compile(r"h5p\.org/libraries/(?:H5P\.)?(\w*)")
_H5P_CONTENT = "http://h5p.org/x-api/h5p-local-content-id"
_AMOUNT = r"(\d{1,12}(?:[.,]\d{1,30})?)"
_DURATION = re.compile(
    "P(?=.)(?:{0}Y)?(?:{0}M)?(?:{0}W)?(?:{0}D)?(?:T(?:{0}H)?(?:{0}M)?(?:{0}S)?)?".format(_AMOUNT)  # noqa: UP032
)
_UNITS_S = (31_536_000, 2_592_000, 604_800, 86_400, 3_600, 60, 1)


class Skipped(CellError):  # noqa: N818  # most statements are skipped, and rightly so
    """A statement gives no metric. `outcome` is the word for that in `Gaia-Outcome`."""

    def __init__(self, outcome: str, reason: str, text: str = "") -> None:
        super().__init__(reason, text)
        self.outcome = outcome


class Answer(NamedTuple):
    """An answer or a hint."""

    metrics: tuple[tuple[str, float], ...]
    """Types and values."""
    parents: tuple[str, ...]
    """The activities that its question is a part of."""
    whole: str
    """Its activity, if that is not said to be a question: it may be the parent of others."""
    bad_duration: bool
    question: str
    """The id of its object; empty for a hint."""

    def check_no_total(self, parents: Container[str]) -> None:
        """Raises `Skipped` if it sums up other answers, which name it as one of their `parents`."""
        if self.whole and self.whole in parents:
            raise _total()


class Actor(NamedTuple):
    """A student. Names are not unique, so the id is the actor's identifier."""

    student_id: str
    home_page: str
    """The system that an account belongs to; empty for identifiers that are unique everywhere."""

    def account_id(self, prefix: str = "") -> str:
        """Returns an id that no account of another system has."""
        try:
            return checked_id(f"{prefix}{self.home_page}:{self.student_id}", "the actor's id")
        except CellError:  # too long, or with characters that no id has
            return f"{prefix}account-{zlib.crc32(ascii(self).encode()):08x}"


def read_answer(statement: Any) -> Answer:
    """Returns the metrics of a statement, or raises `Skipped`."""
    verb = verb_of(statement)
    evaluated = text_at(statement, "verb", "id") == EVALUATED
    if "hint" in verb or (verb == "asked" and _is_hint(part_at(statement, "object"))):
        return _answer(statement, ("hint", 1.0), (), "", "")
    if verb not in ("answered", "responded") and not evaluated:
        raise Skipped("no_answer", "its verb is neither `answered` nor a hint", verb)
    kind = text_at(statement, "object", "definition", "interactionType")
    if (
        kind == "compound"
        or (not kind and _h5p_library(statement) in H5P_SETS)
        # Open edX's problem with several questions.
        or (evaluated and kind == "other" and part_at(statement, "result", "response") is None)
    ):
        raise _total()
    activity = text_at(statement, "object", "id")
    parents = (text_at(parent, "id") for parent in _activities(statement, "parent"))
    others = tuple(parent for parent in parents if parent != activity)
    result = part_at(statement, "result")
    grade = _grade(result)
    if grade[0] == "error" and _is_blank(result):
        raise Skipped("no_answer", "the question was left blank")
    return _answer(statement, grade, others, "" if kind else activity, activity)


def unwrap(record: Any) -> Any:
    """Returns the statement in a record of Learning Locker, or else the value itself."""
    inner = part_at(record, "statement")
    return inner if isinstance(inner, Mapping) else record


def read_actor(statement: Any) -> Actor:
    """Returns the student of a statement, or raises `Skipped`."""
    actor = part_at(statement, "actor")
    if text_at(actor, "objectType") == "Group":
        raise Skipped("no_student", "its actor is a group")
    mailbox = text_at(actor, "mbox").removeprefix("mailto:")
    account = "" if mailbox else _account_name(part_at(actor, "account", "name"))
    found = mailbox or account or text_at(actor, "mbox_sha1sum") or text_at(actor, "openid")
    try:
        student_id = checked_id(found, "the actor's id")
    except CellError as error:
        raise Skipped("no_student", error.reason, error.text) from None
    home_page = text_at(actor, "account", "homePage") if account else ""
    return Actor(student_id, home_page.rpartition("://")[2].rstrip("/").casefold())


def read_time_ms(statement: Any, *, default_ms: int | None = None) -> int:
    """Returns the time of a statement, or the default if it has none. Else raises `Skipped`."""
    time = text_at(statement, "timestamp") or text_at(statement, "stored")
    if not time and default_ms is not None:
        return default_ms
    try:
        return iso_to_ms(time.upper())
    except ValueError, OverflowError:
        raise Skipped("invalid", "timestamp is no time", time) from None


def course_of(statement: Any) -> str:
    """Returns the id that the statement's course has in its LMS; empty if it names none."""
    for activity in (*_activities(statement, "parent"), *_activities(statement, "grouping")):
        if text_at(activity, "definition", "type").endswith("/course"):
            # Moodle has `course/view.php?id=2`, and Open edX `course/course-v1:Oak+Math+2026`.
            address = text_at(activity, "id")
            found = re.search(r"[?&]id=([^&#]+)", address)
            return found[1] if found else address.rstrip("/").rpartition("/")[2]
    return ""


def verb_of(statement: Any) -> str:
    """Returns the last word of the verb's id, in lower case."""
    verb_id = text_at(statement, "verb", "id").replace("#", "/")
    return verb_id.rstrip("/").rpartition("/")[2].casefold()


def part_at(value: Any, *names: str) -> Any:
    """Returns a nested value, or None if there is none."""
    for name in names:
        value = value.get(name) if isinstance(value, Mapping) else None
    return value


def text_at(value: Any, *names: str) -> str:
    """Returns a nested text without spaces around it; empty if there is none."""
    found = part_at(value, *names)
    return found.strip() if isinstance(found, str) else ""


def _answer(
    statement: Any, metric: tuple[str, float], parents: tuple[str, ...], whole: str, question: str
) -> Answer:
    """Adds the response time. H5P's duration is none: it runs on over all tries."""
    duration = text_at(statement, "result", "duration")
    if not duration or _is_from_h5p(statement):
        return Answer((metric,), parents, whole, bad_duration=False, question=question)
    found = _DURATION.fullmatch(duration)
    amounts = found.groups("0") if found else ()
    seconds = sum(
        float(amount.replace(",", ".")) * unit
        for amount, unit in zip(amounts, _UNITS_S, strict=False)
    )
    response_ms = round(seconds * 1_000)
    timed = (("response_time", float(response_ms)),) if 0 < response_ms <= MAX_RESPONSE_MS else ()
    return Answer((metric, *timed), parents, whole, bad_duration=found is None, question=question)


def _grade(result: Any) -> tuple[str, float]:
    least, most, raw, scaled = (
        _number(part_at(result, "score", name)) for name in ("min", "max", "raw", "scaled")
    )
    least = least or 0.0
    if most == 0 and least == 0:
        raise Skipped("not_graded", "the answer is worth no points")
    success = part_at(result, "success")
    if isinstance(success, bool):
        return ("correct" if success else "error", 1.0)
    # Points come first: Moodle scales from -1 to 1, and most others from 0 to 1.
    if raw is not None and most is not None and most > least:
        scaled = _number((raw - least) / (most - least))
    if scaled is None:
        raise Skipped("not_graded", "the answer has neither `success` nor a scaled score")
    if 0 < scaled < 1:
        return ("accuracy", scaled)
    return ("correct" if scaled >= 1 else "error", 1.0)


def _is_blank(result: Mapping[str, Any]) -> bool:
    """Whether the student gave no answer. An empty `response` alone does not say so.

    Moodle's plugin drops all letters but a to z from it, and has the whole text in an extension.
    It calls some blanks complete.
    """
    if result.get("response", "not sent") not in ("", None):
        return False
    extensions = result.get("extensions")
    named = extensions.items() if isinstance(extensions, Mapping) else ()
    whole = [text for name, text in named if name.startswith(_MOODLE_RESPONSE)]
    if result["response"] is None and whole:
        return True  # of a numerical question, whose extension is 0 then
    return result.get("completion") is False or whole == [""]


def _number(value: Any) -> float | None:
    if isinstance(value, bool) or not isinstance(value, int | float | Decimal):
        return None
    try:
        return float(value) if math.isfinite(value) else None
    except OverflowError:
        return None


def _account_name(value: Any) -> str:
    """Returns the name of an account. Some senders write a user's number as a number."""
    return str(value) if type(value) is int else text_at(value)


def _is_hint(thing: Any) -> bool:
    """Whether the object of `asked` is a hint. Open edX also says `asked` for the solution."""
    kind = text_at(thing, "definition", "type")
    return kind.endswith(("/supplemental-info", "/hint"))


def _is_from_h5p(statement: Any) -> bool:
    extensions = part_at(statement, "object", "definition", "extensions")
    return part_at(extensions, _H5P_CONTENT) is not None or _h5p_library(statement) is not None


def _h5p_library(statement: Any) -> str | None:
    for category in _activities(statement, "category"):
        if found := _H5P_LIBRARY.search(text_at(category, "id")):
            return found[1]
    return None


def _activities(statement: Any, relation: str) -> Iterator[Any]:
    """Yields the related activities. xAPI allows one instead of a list."""
    found = part_at(statement, "context", "contextActivities", relation)
    if found is not None:
        yield from found if isinstance(found, list) else (found,)


def _total() -> Skipped:
    return Skipped("no_answer", "it is the total of other answers")
