"""All AI sessions that the cluster knows."""

from gaia_grpc.client import LOCAL, Client
from gaia_grpc.web.feeds import Feed, Shape, repeat_sparingly
from gaia_grpc.web.json_form import plain

POLL_INTERVAL_S = 1.0


class SessionsFeed(Feed):
    """`sessions` in the order of their ids."""

    sections = frozendict(sessions=Shape.LIST)

    def __init__(self, client: Client) -> None:
        super().__init__()
        self._client = client

    async def run(self) -> None:
        # WatchSessions sends nothing for a heartbeat.
        await repeat_sparingly(POLL_INTERVAL_S, self._read)

    async def _read(self) -> None:
        sessions = self._client.sessions.list(consistency=LOCAL)
        self.replace("sessions", {each.session_id: plain(each) async for each in sessions})
        self.complete()
