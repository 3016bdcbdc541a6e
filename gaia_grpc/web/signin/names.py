"""Names of students and teachers. They stay in the memory of this process.

A name leaves it only for an id that the cluster has just shown to the visitor in a roster. Errors
of the file's reader may quote a row, so none of their texts is passed on.
"""

from __future__ import annotations

import asyncio
import time
from collections import Counter, OrderedDict, defaultdict
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from pathlib import Path
from typing import Final, NamedTuple

import structlog

from gaia_grpc.common.file_state import signature
from gaia_grpc.errors import ConfigError, GaiaError
from gaia_grpc.files.exports import DELETED, INACTIVE, STUDENT, TEACHER, Files, word
from gaia_grpc.files.rows import CellError, Row, checked_id
from gaia_grpc.files.sources import find_sources
from gaia_grpc.files.tables import Table
from gaia_grpc.web.signin.config import NameFile

LOOK_INTERVAL_S: Final = 2.0
LMS_LIFETIME_S: Final = 12 * 3_600
MAX_LMS_NAMES: Final = 200_000
MAX_CHARACTERS: Final = 100
_GIVEN: Final = ("preferredGivenName", "preferredFirstName", "givenName", "First Name")
_FAMILY: Final = ("preferredFamilyName", "preferredLastName", "familyName", "Last Name")
_EMAIL: Final = ("email", "Secondary Email", "username")
_COLUMNS: Final = (*_GIVEN, *_FAMILY, *_EMAIL, "status", "enabledUser")

log: structlog.typing.FilteringBoundLogger = structlog.get_logger("gaia.web")


class Name(NamedTuple):
    """A person's name. `family` may be empty."""

    given: str
    family: str

    @property
    def full(self) -> str:
        return f"{self.given} {self.family}".strip()


def make_name(given: str, family: str, whole: str = "") -> Name | None:
    """Returns the name of these parts; without a given name, that of `Ana Berg` or `Berg, Ana`."""
    given, family, whole = (
        " ".join(each[:MAX_CHARACTERS].split()) for each in (given, family, whole)
    )
    if not given and "," in whole:
        family, _, given = (each.strip() for each in whole.partition(","))
    elif not given and whole:
        given, _, family = whole.partition(" ")
    if not given:
        given, family = family, ""
    return Name(given, family) if given else None


def short_names(names: Mapping[str, Name]) -> dict[str, str]:
    """Returns the given name of each id, with as much more as tells it from the others."""
    groups: defaultdict[str, list[str]] = defaultdict(list)
    for person_id in sorted(names):
        groups[names[person_id].given.casefold()].append(person_id)
    found = {}
    for ids in groups.values():
        # In this order, the name that shares the most letters is a neighbour.
        ids.sort(key=lambda each: names[each].family.lower())
        families = [names[each].family.lower() for each in ids]
        for place, person_id in enumerate(ids):
            name, own = names[person_id], families[place]
            near = [*families[max(place - 1, 0) : place], *families[place + 1 : place + 2]]
            length = max((_shared_letters(own, each) + 1 for each in near), default=0)
            if not near:
                found[person_id] = name.given
            elif own in near:
                found[person_id] = f"{name.full} {place - families.index(own) + 1}"
            elif length + 1 < len(name.family) and name.family[length - 1].isalpha():
                found[person_id] = f"{name.given} {name.family[:length]}."
            else:
                found[person_id] = name.full
    return found


def _shared_letters(first: str, second: str) -> int:
    """Returns with how many equal letters two texts begin."""
    same = [one == other for one, other in zip(first, second, strict=False)]
    return [*same, False].index(False)


@dataclass(slots=True)
class People:
    """The people of a file. Students and teachers with files of their own may share an id."""

    students: dict[str, Name] = field(default_factory=dict)
    teachers: dict[str, Name] = field(default_factory=dict)
    by_email: dict[str, str] = field(default_factory=dict)
    """The ids of those who could be teachers, by their addresses and user names in lower case."""


def read_people(path: Path, id_column: str = "") -> People:
    """Reads an export, or a table with the columns `id` and `name`. Raises `ConfigError`."""
    try:
        return _gather(_rows(path, id_column))
    except OSError as error:
        raise ConfigError(f"names: can't read {path}: {error.strerror}") from None
    except GaiaError:
        key = f" and the column {id_column}" if id_column else ""
        raise ConfigError(
            f"names: {path} is neither an export with its file of people{key}, nor a table with "
            "the columns id and name"
        ) from None


def read_all(files: Sequence[NameFile]) -> People:
    """Reads the files of all schools. Raises `ConfigError`."""
    return _joined(files, [read_people(each.path, each.id_column) for each in files])


def _joined(files: Sequence[NameFile], parts: Sequence[People]) -> People:
    """Gives the ids of each file its prefix. An address that two files have signs nobody in."""
    people = People()
    addresses = Counter(email for part in parts for email in part.by_email)
    for file, part in zip(files, parts, strict=True):
        people.students |= {file.prefix + key: name for key, name in part.students.items()}
        people.teachers |= {file.prefix + key: name for key, name in part.teachers.items()}
        for email, person_id in part.by_email.items():
            if addresses[email] == 1:
                people.by_email[email] = file.prefix + person_id
    return people


def _rows(path: Path, id_column: str) -> Iterator[tuple[str, str, str, Row]]:
    """Yields each person's file, id, whole name and row."""
    sources = find_sources(path)
    if len(sources) == 1:
        for row in Table(sources[0], ("id", "name"), _COLUMNS):
            yield "", row["id"], row["name"], row
        return
    files = Files(path, delta=False)
    form = files.format()
    key = id_column or form.id_column
    for file in [each for each in form.people if files.find(each)] or form.people:
        optional = [each for each in _COLUMNS if word(each) != word(key)]
        spelling = next((each for each in _COLUMNS if each not in optional), key)
        for row in files.table(file, (spelling,), optional):
            yield file, row[spelling], "", row


def _gather(rows: Iterable[tuple[str, str, str, Row]]) -> People:
    people = People()
    owners: defaultdict[str, set[str]] = defaultdict(set)
    rows_of: Counter[str] = Counter()
    for file, key, whole, row in rows:
        try:
            person_id = checked_id(key, "id")
        except CellError:
            continue
        if word(row["status"]) in (DELETED, INACTIVE):
            continue
        name = make_name(_first(row, _GIVEN), _first(row, _FAMILY), whole)
        if name is not None and file != TEACHER:
            people.students[person_id] = name
        if file == STUDENT:
            continue
        if name is not None:
            people.teachers[person_id] = name
        rows_of[person_id] += 1
        if word(row["enabledUser"]) != "false":
            for column in _EMAIL:
                if "@" in row[column] or (row[column] and column == "username"):
                    owners[row[column].lower()].add(person_id)
    # An address or an id that two people share must not sign one in as the other.
    for email, (person_id, *others) in owners.items():
        if not others and rows_of[person_id] == 1:
            people.by_email[email] = person_id
    return people


def _first(row: Row, columns: Iterable[str]) -> str:
    return next((row[each] for each in columns if row[each]), "")


class Names:
    """All names that this process knows."""

    def __init__(
        self, files: Sequence[NameFile] = (), now_s: Callable[[], float] = time.monotonic
    ) -> None:
        """Reads the files. Raises `ConfigError`."""
        self._files = files
        self._now_s = now_s
        self._look_s = now_s() + LOOK_INTERVAL_S
        self._versions = [_version(each.path) for each in files]
        self._parts = [read_people(each.path, each.id_column) for each in files]
        self._people = _joined(files, self._parts)
        self._reading: asyncio.Task[None] | None = None
        self._from_lms: OrderedDict[str, tuple[Name, float]] = OrderedDict()
        """With their ends, in that order."""

    async def of(
        self, teacher_ids: Iterable[str], student_ids: Iterable[str] = ()
    ) -> dict[str, dict[str, str]]:
        """Returns `name` and `short` of the members of one class whose names are known."""
        people = await self._current()
        self._drop_ended()
        teachers = self._find(teacher_ids, people.teachers)
        students = self._find(student_ids, people.students)
        short = short_names(students)
        return {
            person_id: {"name": name.full, "short": short.get(person_id, name.full)}
            for person_id, name in (teachers | students).items()
        }

    async def id_of(self, email: str) -> str:
        """Returns the id of whoever has this address or user name in the file, or nothing."""
        return (await self._current()).by_email.get(email.lower(), "")

    def remember(self, names: Mapping[str, Name]) -> None:
        """Keeps names from an LMS for 12 hours."""
        for person_id, name in names.items():
            self._from_lms[person_id] = name, self._now_s() + LMS_LIFETIME_S
            self._from_lms.move_to_end(person_id)
        self._drop_ended()

    def _find(self, ids: Iterable[str], in_file: Mapping[str, Name]) -> dict[str, Name]:
        return {
            each: in_file.get(each) or self._from_lms[each][0]
            for each in ids
            if each in in_file or each in self._from_lms
        }

    def _drop_ended(self) -> None:
        kept, now_s = self._from_lms, self._now_s()
        while kept and (len(kept) > MAX_LMS_NAMES or next(iter(kept.values()))[1] <= now_s):
            kept.popitem(last=False)

    async def _current(self) -> People:
        idle = self._reading is None or self._reading.done()
        if self._files and idle and self._now_s() >= self._look_s:
            self._look_s = self._now_s() + LOOK_INTERVAL_S
            self._reading = asyncio.create_task(asyncio.to_thread(self._read_again))
            # The caller's socket may close, and the others still need the names.
            await asyncio.shield(self._reading)
        return self._people

    def _read_again(self) -> None:
        versions = [_version(each.path) for each in self._files]
        if versions == self._versions:
            return
        for place, file in enumerate(self._files):
            if versions[place] == self._versions[place]:
                continue
            try:
                self._parts[place] = read_people(file.path, file.id_column)
            except ConfigError as error:
                # Half a file is soon whole. A file that was removed takes its names along.
                if not file.path.exists():
                    self._parts[place] = People()
                log.warning("names_unreadable", error=error.message)
        self._versions, self._people = versions, _joined(self._files, self._parts)


def _version(path: Path) -> list[tuple[int, ...]]:
    return [signature(each) for each in (path, *sorted(path.rglob("*")))]
