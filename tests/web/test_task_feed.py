"""The output on the page of a task, with a stand-in for the client."""

from unittest.mock import MagicMock, Mock

from gaia_grpc.client import OutputChunk
from gaia_grpc.web.topics.tasks import TaskFeed


async def test_the_page_joins_the_chunks_since_the_last_restart():
    pieces = [(b"dropped ", False, 0), (b"the newest ", True, 600), (b"answer", False, 611)]
    client, chunks = MagicMock(), MagicMock()
    chunks.__aiter__.return_value = [OutputChunk(data, "", *rest, 1) for data, *rest in pieces]
    client.tasks.output.return_value.__aenter__.return_value = chunks
    feed = TaskFeed(client, "t-1")
    feed.put = Mock()
    await feed._read_output()
    section, records = feed.put.call_args.args
    assert (section, records[""]["text"]) == ("output", "the newest answer")
