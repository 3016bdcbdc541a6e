"""The interventions for one student, in any class that the visitor may see."""

from gaia_grpc.client import LOCAL, Client
from gaia_grpc.web.feeds import PolledFeed, Shape
from gaia_grpc.web.json_form import plain

MOST_VISITS = 10


class StudentFeed(PolledFeed):
    """`visits` has the student's newest interventions."""

    sections = frozendict(visits=Shape.LIST)
    interval_s = 30.0

    def __init__(self, client: Client, student_id: str) -> None:
        super().__init__(client)
        self._student_id = student_id

    async def _read(self) -> None:
        found = {}
        async for visit in self._client.alerts.interventions(
            student_id=self._student_id, page_size=MOST_VISITS, consistency=LOCAL
        ):
            found[visit.intervention_id] = plain(visit)
            if len(found) == MOST_VISITS:
                break
        self.replace("visits", found)
        self.complete()
