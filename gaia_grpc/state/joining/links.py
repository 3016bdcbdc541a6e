"""Personal links, with which students work at home on any number of devices.

A link needs no hold, so it never takes a name away from a device in the classroom. Its id is no
secret: the address that a student gets also has a tag, which only web processes can make.
"""

from base64 import b32encode
from bisect import bisect_left, insort
from collections.abc import Callable, Collection, Iterator, Mapping
from hashlib import sha256
from typing import Final, NamedTuple

from gaia.command.v1 import command_pb2, join_record_pb2, query_pb2
from gaia.command.v1.join_record_pb2 import HoldRecord
from gaia.join.v1 import join_pb2

from gaia_grpc.common.roster_limits import LINK_CHARACTERS, MAX_JOINED
from gaia_grpc.state.base import refusal, topics
from gaia_grpc.state.base.commands import HOME_LEVEL
from gaia_grpc.state.base.context import Context
from gaia_grpc.state.base.refusal import refused
from gaia_grpc.state.base.snapshot import Section
from gaia_grpc.state.joining.names import Names
from gaia_grpc.state.schools.classrooms import ClassroomTable

LIFETIME_MS: Final = 180 * 86_400_000
"""Printed cards must outlast the longest homework, and the weeks until the next one."""
ERASED_AT_ONCE: Final = 20
LINK_US: Final = 10


class Link(NamedTuple):
    """See `LinkRecord`."""

    link_id: str
    sign_outs: int = 0

    @property
    def hold_key(self) -> str:
        return sha256(f"{self.link_id}/{self.sign_outs}".encode()).hexdigest()[:32]


class Record(NamedTuple):
    """See `LinksRecord`. It is replaced, never changed."""

    links: Mapping[str, Link]
    used_ms: int
    address: str = ""


NO_LINKS: Final = Record({}, 0)


class Links:
    """By classroom and student."""

    def __init__(self, context: Context, classrooms: ClassroomTable, names: Names) -> None:
        self._context = context
        self._classrooms = classrooms
        self._names = names
        self._records: dict[str, Record] = {}
        self._by_use: list[tuple[int, str]] = []
        self._by_id: dict[str, tuple[str, str]] = {}
        self._ended: set[str] = set()
        """Classrooms whose printed links all stopped working, and that have no new ones."""
        self.on_end: Callable[[str, str], None] = lambda *_: None
        """Gets classroom and student whenever the devices of a link are signed out."""
        self.part = Section("links", self._freeze, self._load)
        classrooms.followers.append(self._follow_roster)

    # --- reading

    def has_link(self, classroom_id: str, student_id: str) -> bool:
        return student_id in self._records.get(classroom_id, NO_LINKS).links

    def _valid(self, classroom_id: str, now_ms: int) -> Record:
        record = self._records.get(classroom_id, NO_LINKS)
        is_alive = record.used_ms + LIFETIME_MS > now_ms + self._context.calendar.token_lag_ms
        return record if is_alive else NO_LINKS

    def hold_of(
        self, classroom_id: str, student_id: str, digest: bytes, now_ms: int
    ) -> HoldRecord | None:
        """Returns the rights of a device that has the key of a link, as a confirmed hold."""
        links, used_ms, _ = self._valid(classroom_id, now_ms)
        if student_id not in links:
            return None
        if sha256(links[student_id].hold_key.encode()).digest() != digest:
            return None
        hold = join_pb2.Hold(start_ms=used_ms, end_ms=used_ms + LIFETIME_MS)
        return HoldRecord(student_id=student_id, key_sha256=digest, hold=hold)

    def describe(self, into: join_pb2.GetJoinResponse, classroom_id: str, now_ms: int) -> None:
        links, used_ms, into.links_address = self._valid(classroom_id, now_ms)
        if links:
            into.links_end_ms = used_ms + LIFETIME_MS
        else:
            into.links_ended = classroom_id in self._ended or classroom_id in self._records

    def list_all(self, body: join_pb2.ListLinksRequest, now_ms: int) -> query_pb2.QueryResult:
        self._classrooms.visible(body.classroom_id)
        links, used_ms, _ = self._valid(body.classroom_id, now_ms)
        found = join_pb2.ListLinksResponse(end_ms=used_ms + LIFETIME_MS if links else 0)
        for student_id in sorted(links):
            found.links.add(student_id=student_id, link_id=links[student_id].link_id)
        return query_pb2.QueryResult(list_links=found)

    def look_up(self, body: join_pb2.LookUpLinkRequest, now_ms: int) -> query_pb2.QueryResult:
        classroom_id, student_id = self._by_id.get(body.link_id, ("", ""))
        link = self._valid(classroom_id, now_ms).links.get(student_id)
        if link is None or not self._context.sees(classroom_id):
            text = "the link is wrong, was replaced, or has expired"
            raise refused(refusal.NOT_FOUND, "NO_SUCH_LINK", text)
        roster = self._classrooms.visible(classroom_id)
        found = join_pb2.LookUpLinkResponse(
            classroom_id=classroom_id,
            name=roster.name,
            school_id=roster.school_id,
            student_id=student_id,
            typed_name=self._names.of(classroom_id).get(student_id, ""),
            hold_key=link.hold_key,
        )
        return query_pb2.QueryResult(look_up_link=found)

    # --- changing

    def issue(self, body: join_record_pb2.IssueLinks) -> command_pb2.CommandResult:
        """Makes the missing links and replaces the named ones; counts the new links."""
        context, classroom_id = self._context, body.classroom_id
        student_ids = self._classrooms.visible(classroom_id).student_ids
        if len(student_ids) > MAX_JOINED:
            text = f"only a classroom of up to {MAX_JOINED:,} students can have links"
            raise refused(refusal.RESOURCE_EXHAUSTED, "TOO_MANY_STUDENTS", text)
        links, _, address = self._valid(classroom_id, context.now_ms)
        if body.address and context.feature_level >= HOME_LEVEL:
            address = body.address
        replaced = {*body.replace_student_ids}
        new = {
            each: Link(self._new_id(classroom_id, each))
            for each in student_ids
            if each in replaced or each not in links
        }
        self._replace(classroom_id, Record({**links, **new}, context.now_ms, address))
        self._ended.discard(classroom_id)
        self._names.put(classroom_id, {})
        audited = context.audited(new)
        return command_pb2.CommandResult(changed_count=len(new), audited_student_ids=audited)

    def _new_id(self, classroom_id: str, student_id: str) -> str:
        """It differs from every earlier id of the student, also from those before a restore."""
        context = self._context
        last = self._records.get(classroom_id, NO_LINKS).links.get(student_id, Link("")).link_id
        seed = "\n".join([context.cluster_id, str(context.index), classroom_id, student_id, last])
        return b32encode(sha256(seed.encode()).digest()).decode()[:LINK_CHARACTERS]

    def renew(self, classroom_id: str) -> None:
        """Lets valid links last for their whole lifetime from now on."""
        known = self._valid(classroom_id, self._context.now_ms)
        if known.links:
            self._replace(classroom_id, known._replace(used_ms=self._context.now_ms))
            self._names.put(classroom_id, {})

    def sign_out(self, classroom_id: str, student_ids: Collection[str] | None) -> None:
        """Signs out the devices of these students, or of all. Their links stay valid."""
        if known := self._records.get(classroom_id):
            links = dict(known.links)
            for each in sorted(links if student_ids is None else links.keys() & student_ids):
                links[each] = Link(links[each].link_id, links[each].sign_outs + 1)
            self._replace(classroom_id, known._replace(links=links))

    def drop_all(self) -> None:
        for classroom_id in sorted(self._records):
            self._end(classroom_id)

    def erase_expired(self) -> None:
        """Drops some expired links. Until then they work again if a wrong skip is taken back."""
        context = self._context
        for used_ms, classroom_id in self._by_use[:ERASED_AT_ONCE]:
            if used_ms + context.calendar.spared_ms(used_ms) + LIFETIME_MS > context.now_ms:
                break
            self._end(classroom_id)

    def _end(self, classroom_id: str) -> None:
        self._replace(classroom_id, NO_LINKS)
        if self._context.feature_level >= HOME_LEVEL:
            self._ended.add(classroom_id)

    def _follow_roster(self, classroom_id: str, left: Collection[str], is_deleted: bool) -> None:
        if is_deleted:
            self._ended.discard(classroom_id)
        if left and (known := self._records.get(classroom_id)):
            links = {at: link for at, link in known.links.items() if at not in left}
            self._replace(classroom_id, known._replace(links=links))

    def _replace(self, classroom_id: str, record: Record) -> None:
        known = self._records.pop(classroom_id, NO_LINKS)
        if known.links:
            del self._by_use[bisect_left(self._by_use, (known.used_ms, classroom_id))]
        for student_id, link in sorted(known.links.items()):
            del self._by_id[link.link_id]
            if record.links.get(student_id) != link:
                self._context.touch(topics.student_marks(student_id))
                self.on_end(classroom_id, student_id)
        self._context.touch(topics.joining(classroom_id))
        self._context.work.spent_us += len(record.links) * LINK_US
        self._insert(classroom_id, record)

    def _insert(self, classroom_id: str, record: Record) -> None:
        if record.links:
            self._records[classroom_id] = record
            insort(self._by_use, (record.used_ms, classroom_id))
        for student_id, link in record.links.items():
            self._by_id[link.link_id] = classroom_id, student_id

    # --- snapshots

    def _freeze(self) -> Iterator[bytes]:
        # Copied now and not in the generator's first step: the table may have changed by then.
        records = [(each, self._records[each]) for _, each in self._by_use]
        records += [(each, NO_LINKS) for each in sorted(self._ended)]
        return (_encode(*each) for each in records)

    def _load(self, data: bytes) -> None:
        stored = join_record_pb2.LinksRecord.FromString(data)
        links = {each.student_id: Link(each.link_id, each.sign_outs) for each in stored.links}
        self._insert(stored.classroom_id, Record(links, stored.used_ms, stored.address))
        if not links:
            self._ended.add(stored.classroom_id)


def _encode(classroom_id: str, record: Record) -> bytes:
    stored = join_record_pb2.LinksRecord(
        classroom_id=classroom_id, used_ms=record.used_ms, address=record.address
    )
    for student_id, link in sorted(record.links.items()):
        stored.links.add(student_id=student_id, **link._asdict())
    return stored.SerializeToString(deterministic=True)
