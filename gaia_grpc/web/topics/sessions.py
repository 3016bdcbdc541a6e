"""All AI sessions that the cluster knows."""

from gaia_grpc.client import LOCAL
from gaia_grpc.web.feeds import PolledFeed, Shape
from gaia_grpc.web.json_form import plain


class SessionsFeed(PolledFeed):
    """`sessions` in the order of their ids."""

    sections = frozendict(sessions=Shape.LIST)
    interval_s = 1.0  # WatchSessions sends nothing for a heartbeat.
    may_be_large = True

    async def _read(self) -> None:
        sessions = self._client.sessions.list(consistency=LOCAL)
        self.replace("sessions", {each.session_id: plain(each) async for each in sessions})
        self.complete()
