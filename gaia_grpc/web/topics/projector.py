"""What the whole class may see: the code, and counts of answers. It has no student's name or id.

Its wrong numbers are up to three values that at least two students gave, the most frequent first.

Fields on the socket:

- `projector`: takes `classroom_id`, `address` of the web pages; optional `set_id`, `answer_ids`;
  has `door`, `presence` and `set`. No student's name or id, and only the texts of `answer_ids`.
- `door` describes how students join. It has the class's `name`, the numbers of `students` and of
  those who have `joined`, `may_join`, the join `code` or `""`, the code's `end_ms` and `week`, and
  the `address` for students. `qr` is the QR code as rows of `0` and `1`, or null on loopback.
- `presence` of `projector` has numbers of students: by their `states`, `at` each question, and
  `writing` at each question.
- `set` of `projector` is null for a draft. Otherwise it has `title`, `open`, `paused`,
  `paced_question_id`, `revealed_question_ids` and `questions`. Each question has `id`, `kind`,
  `text`, `right`, `answered`, `choices` with their counts, `outcomes` with one try of each student,
  `wrong_numbers` with their counts, and `texts`.
"""

from collections import Counter, defaultdict
from collections.abc import Mapping, Sequence
from ipaddress import ip_address
from typing import Any, ClassVar, NamedTuple
from urllib.parse import urlsplit

from gaia.answer.v1 import answer_pb2
from gaia.join.v1 import join_pb2
lazy import segno

from gaia_grpc.client import Client
from gaia_grpc.client.calls.answer_changes import Changes
from gaia_grpc.errors import ConfigError, InvalidArgumentError
from gaia_grpc.files.answer_tables import counted_try, outcome_of, outcome_with_deleted
from gaia_grpc.web.config import WebConfig, parse_base
from gaia_grpc.web.feeds import Shape
from gaia_grpc.web.join.codes import scan_path
from gaia_grpc.web.messages import Request
from gaia_grpc.web.pulse import LogClock
from gaia_grpc.web.topics.presence import Presence, count_presence
from gaia_grpc.web.topics.sets import SetWatch, Students, value_of

MAX_ADDRESS = 500
MAX_WRONG_NUMBERS = 3


class Screen(NamedTuple):
    """What one projector asks for."""

    classroom_id: str
    set_id: str
    answer_ids: frozenset[str]
    """The answers whose texts the teacher has chosen. Any other might name its writer."""
    address: str
    """Where students reach the pages."""


def students_address(request: Request, config: WebConfig) -> str:
    """Students get the operator's address, or else the one at which the teacher has the pages."""
    try:
        return config.students_base or parse_base(
            "address", request.text("address", longest=MAX_ADDRESS, required=True)
        )
    except ConfigError as error:
        raise InvalidArgumentError(error.message) from None


def read_screen(request: Request, config: WebConfig) -> Screen:
    address = students_address(request, config)
    return Screen(
        request.text("classroom_id", required=True),
        request.text("set_id"),
        frozenset(request.texts("answer_ids")),
        address,
    )


class ProjectorFeed(SetWatch):
    """`door` says how to join. `set` has the questions of a set that is no draft."""

    sections: ClassVar[Mapping[str, Shape]] = dict.fromkeys(("door", "presence", "set"), Shape.ONE)

    def __init__(self, client: Client, screen: Screen, clock: LogClock, pass_key: str) -> None:
        super().__init__(client, screen.classroom_id, screen.set_id, clock)
        self._screen = screen
        self._pass_key = pass_key
        self._square: tuple[str, list[str] | None] = "", None
        self._presence: dict[str, Presence] = {}
        self._questions: dict[str, answer_pb2.Question] = {}
        self._answers: defaultdict[str, dict[str, answer_pb2.Answer]] = defaultdict(dict)
        """By question and id."""
        self._results: dict[str, answer_pb2.Result] = {}
        self._counted: dict[str, dict[str, Any]] = {}

    async def _show_students(self, students: Students) -> None:
        roster, join = students
        address, code = self._screen.address, join.code.code
        if self._square[0] != code:
            is_useful = code and not is_local(address)
            link = address + scan_path(self._pass_key, code)
            self._square = code, qr_rows(link) if is_useful else None
        door = {
            "name": (roster and roster.name) or self._classroom_id,
            "students": len(join.members),
            "joined": sum(each.HasField("hold") for each in join.members),
            "may_join": join.join_codes,
            "code": code,
            "end_ms": join.code.end_ms,
            "week": join.code.stay == join_pb2.STAY_WEEK,
            "address": f"{address}/join",
            "qr": self._square[1],
        }
        self.put("door", {"": door})

    def _show_presence(self, students: Mapping[str, Presence], *, are_all: bool) -> None:
        self._presence = {**students} if are_all else {**self._presence, **students}
        self.put("presence", {"": count_presence(self._presence.values())})

    def _take(self, update: Changes) -> None:
        """Forgets the counts of the questions that the changes concern."""
        update.apply("questions", self._questions)
        update.apply("results", self._results)
        if update.is_whole:
            self._answers.clear()
        if update.message.results or update.removed("results"):
            self._counted.clear()
        for key, each in update.changed("answers").items():
            self._answers[each.question_id][key] = each
            self._counted.pop(each.question_id, None)
        for key in update.changed("questions"):
            self._counted.pop(key, None)
        if (removed := set(update.removed("answers"))) or update.message.sets:
            self._counted.clear()
            for answers in self._answers.values():
                for key in answers.keys() & removed:
                    del answers[key]

    def _show_sets(self, update: Changes) -> None:
        self._take(update)
        self._show_set()

    def _show_leads(self) -> None:
        if self._set_id in self._led_sets():
            self._show_set()

    def _show_set(self) -> None:
        found = self._sets.get(self._set_id)
        if found is None or found.state == answer_pb2.SET_STATE_DRAFT:
            self.replace("set", {})
            return
        # A watch reads sets and questions one after the other, so one may be gone already.
        ids = [each for each in found.question_ids if each in self._questions]
        for key in {*ids} - self._counted.keys():
            answers = [each for _, each in sorted(self._answers[key].items())]
            self._counted[key] = self._count(self._questions[key], answers)
        questions = [self._counted[each] for each in ids]
        shown = self._led_sets().get(self._set_id, found)
        self.put("set", {"": {**_heading(shown), "questions": questions}})

    def _count(
        self, question: answer_pb2.Question, answers: Sequence[answer_pb2.Answer]
    ) -> dict[str, Any]:
        tries = defaultdict(list)
        for each in answers:
            tries[each.student_id].append(each)
        last = list(map(counted_try, tries.values()))
        deleted = {
            student_id: each
            for student_id, result in self._results.items()
            for each in result.questions
            if each.question_id == question.question_id
        }
        outcomes = [
            outcome_with_deleted(deleted.get(each), tries.get(each, ()))
            for each in {*tries, *deleted}
        ]
        texts = Counter(each.text for each in last)
        right, unit = next(iter(question.references), ""), question.number.unit
        return {
            "id": question.question_id,
            "kind": answer_pb2.QuestionKind.Name(question.kind),
            "text": question.text,
            "right": right if right.endswith(unit) else f"{right} {unit}",
            "answered": len(outcomes),
            "deleted": len(deleted),
            "choices": [[each, texts[each]] for each in question.choices],
            "outcomes": Counter(outcomes),
            "wrong_numbers": _wrong_numbers(question, answers),
            # In the order of the hand-ins they would tell who was quick.
            "texts": sorted({e.text for e in answers if e.answer_id in self._screen.answer_ids}),
        }


def _heading(found: answer_pb2.QuestionSet) -> dict[str, Any]:
    return {
        "title": found.title,
        "open": found.state == answer_pb2.SET_STATE_OPEN,
        "paused": found.paused,
        "paced_question_id": found.paced_question_id,
        "revealed_question_ids": list(found.revealed_question_ids),
    }


def _wrong_numbers(
    question: answer_pb2.Question, answers: Sequence[answer_pb2.Answer]
) -> list[tuple[str, int]]:
    """Returns the wrong values that most students tried. That of one alone would point at her."""
    if question.kind != answer_pb2.QUESTION_KIND_NUMBER:
        return []
    writers: defaultdict[str, set[str]] = defaultdict(set)
    for each in answers:
        if outcome_of(each) == "wrong":
            writers[each.text.strip()].add(each.student_id)
    values: dict[str, tuple[str, set[str]]] = {}
    for text in sorted(writers, key=lambda each: (-len(writers[each]), len(each), each)):
        if value := value_of(text, question):
            values.setdefault(value, (text, set()))[1].update(writers[text])
    shared = Counter({text: len(ids) for text, ids in values.values() if len(ids) > 1})
    return shared.most_common(MAX_WRONG_NUMBERS)


def is_local(address: str) -> bool:
    """Returns whether the address would lead a phone to itself."""
    host = urlsplit(address).hostname or ""
    try:
        return ip_address(host).is_loopback or ip_address(host).is_unspecified
    except ValueError:
        return host.rpartition(".")[2] == "localhost"


def qr_rows(text: str) -> list[str]:
    """Returns the rows of a QR, with 1 for a dark module."""
    return ["".join(map(str, row)) for row in segno.make_qr(text, error="m").matrix]
