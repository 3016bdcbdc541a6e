"""Keeps apart the accounts that two systems have under one name, such as `17` at two home pages.

In each app, the first account with a name is the student with that id. So a sender with one system,
or with names that differ, has the ids that it sends. A later account is a student of its own, under
its full id. Apps do not compete: each vendor has a home page, and takes the ids from the school.
"""

from collections import OrderedDict
from collections.abc import Collection, Sequence
from typing import Final, NamedTuple

from gaia.command.v1 import command_pb2, metrics_record_pb2

from gaia_grpc.state.base.context import Context
from gaia_grpc.state.base.snapshot import Frozen, Part, records_section
from gaia_grpc.state.schools.classrooms import ClassroomTable

MAX_ACCOUNTS: Final = 100_000
"""About 50 MB. The one that was not used for longest goes first."""
ERASED_AT_ONCE: Final = 2_000

type Place = tuple[str, str]
"""(student_id, app_name)."""


class Account(NamedTuple):
    """The account that a student has in an app, with the classroom and time of its last batch."""

    account_id: str
    classroom_id: str
    touched_ms: int


class Accounts:
    """In the order of their last batches. Each stays as long as the student's records may."""

    def __init__(self, context: Context, classrooms: ClassroomTable) -> None:
        self._context = context
        self._classrooms = classrooms
        self._records: OrderedDict[Place, Account] = OrderedDict()
        self._frozen = Frozen(self._records, _encode)
        self.parts: Sequence[Part] = (records_section("account", self._frozen, self._load),)

    def student_of(self, batch: command_pb2.PackedBatch) -> str:
        """Returns the id of the student whose account has sent a batch."""
        account_id, app_name = batch.account_id, batch.app_name
        first = self._records.get((batch.student_id, app_name))
        is_second = first is not None and first.account_id != account_id
        # One that is a student of its own stays so after the first has gone.
        is_known = (account_id, app_name) in self._records
        if is_second or is_known or self._classrooms.classrooms_with(account_id):
            return account_id
        return batch.student_id

    def record(self, batch: command_pb2.PackedBatch) -> None:
        """Keeps the account of a batch that was stored under the id from `student_of`."""
        place = (batch.student_id, batch.app_name)
        self._remove(place)
        self._records[place] = Account(batch.account_id, batch.classroom_id, self._context.now_ms)
        if len(self._records) > MAX_ACCOUNTS:
            self._remove(next(iter(self._records)))

    def of_student(self, student_id: str) -> list[tuple[str, str]]:
        """Returns the app and the id of each account of a student that is in reach, sorted."""
        return sorted(
            (app_name, each.account_id)
            for (owner, app_name), each in self._records.items()
            if owner == student_id and self._context.sees(each.classroom_id, student_id)
        )

    def forget_student(self, student_id: str) -> None:
        for app_name, _ in self.of_student(student_id):
            self._remove((student_id, app_name))

    def forget_classrooms(self, classroom_ids: Collection[str]) -> None:
        gone = [at for at, each in self._records.items() if each.classroom_id in classroom_ids]
        for place in gone:
            self._remove(place)

    def erase_expired(self) -> None:
        """Drops some accounts whose lessons and history have all expired."""
        if not self._records:
            return
        context = self._context
        lengths = ("lesson.retention", "metrics.history_retention")
        kept_ms = max(map(context.settings.milliseconds, lengths))
        for _ in range(min(ERASED_AT_ONCE, len(self._records))):
            place, (_, _, touched_ms) = next(iter(self._records.items()))
            if context.now_ms - touched_ms - context.calendar.spared_ms(touched_ms) < kept_ms:
                break
            self._remove(place)

    def _remove(self, place: Place) -> None:
        self._frozen.changing(place)
        self._records.pop(place, None)

    def _load(self, data: bytes) -> None:
        stored = metrics_record_pb2.AccountRecord.FromString(data)
        account = Account(stored.account_id, stored.classroom_id, stored.touched_ms)
        self._records[stored.student_id, stored.app_name] = account


def _encode(place: Place, account: Account) -> bytes:
    return metrics_record_pb2.AccountRecord(
        student_id=place[0],
        app_name=place[1],
        account_id=account.account_id,
        classroom_id=account.classroom_id,
        touched_ms=account.touched_ms,
    ).SerializeToString(deterministic=True)
