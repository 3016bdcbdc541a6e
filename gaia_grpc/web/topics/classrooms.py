"""All classes, or those of one teacher, and whether they have a lesson now."""

from gaia.metrics.v1 import metrics_pb2

from gaia_grpc.client import LOCAL, Client
from gaia_grpc.web.feeds import PolledFeed, Shape
from gaia_grpc.web.json_form import plain
from gaia_grpc.web.signin.names import Names
from gaia_grpc.web.topics.lessons import is_running, read_latest
from gaia_grpc.web.topics.own_classes import read_join

MOST_CLASSROOMS = 1_000
WINDOWS_READ = 10
"""The first student alone may be silent in a lesson."""


async def closed_schools(client: Client) -> set[str]:
    """Returns the schools that have left the cell. Their classes stay, and get no more metrics."""
    return {
        each.school_id async for each in client.schools.list(consistency=LOCAL) if not each.open
    }


class ClassroomsFeed(PolledFeed):
    """Classes in the order of their ids. `active` names those of one teacher that have a lesson,
    and measurements in the window. `allowed` says what teachers may make."""

    sections = frozendict(
        classrooms=Shape.LIST, active=Shape.LIST, names=Shape.BY_KEY, allowed=Shape.ONE
    )
    interval_s = 5.0

    def __init__(self, client: Client, teacher_id: str, names: Names) -> None:
        super().__init__(client)
        self._names = names
        self._teacher_id = teacher_id

    async def _read(self) -> None:
        found = {}
        closed: set[str] | None = None
        async for each in self._client.classrooms.list(
            teacher_id=self._teacher_id, consistency=LOCAL
        ):
            if each.school_id:
                closed = await closed_schools(self._client) if closed is None else closed
                if each.school_id in closed:
                    continue
            found[each.classroom_id] = plain(each)
            if len(found) == MOST_CLASSROOMS:
                break
        teacher_ids = {one for each in found.values() for one in each.get("teacherIds", ())}
        self.replace("names", await self._names.of(teacher_ids))
        self.replace("classrooms", found)
        if self._teacher_id:  # all classes of a cluster would be too many questions
            self.replace("active", {each: each for each in found if await self._is_active(each)})
        join = await read_join(self._client)
        allowed = {"sets": join is not None, "own_classes": bool(join and join.own_classes)}
        self.put("allowed", {"": allowed})
        self.complete()

    async def _is_active(self, classroom_id: str) -> bool:
        answer = await self._client.call(
            lambda peer: peer.metrics.ListAggregates,
            metrics_pb2.ListAggregatesRequest(
                classroom_id=classroom_id, page_size=WINDOWS_READ, consistency=LOCAL
            ),
        )
        if not any(metric.count for each in answer.aggregates for metric in each.metrics):
            return False
        record = await read_latest(self._client, classroom_id, LOCAL)
        return is_running(record) or not record["retention_ms"]
