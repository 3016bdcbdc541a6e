"""A client may close its half of a stream before it has all responses."""

import grpc
from gaia.task.v1 import task_pb2

from tests.support.served_peer import serve_peer
from tests.support.streamed_calls import message_of, raw_stream, streaming


async def test_a_call_that_waits_is_answered_after_the_last_request():
    async with serve_peer() as peer, streaming(peer) as client:
        session = await client.sessions.register("worker")
        stream = await raw_stream(peer)
        request = task_pb2.ClaimTasksRequest(
            session_id=session.session_id, max_tasks=1, wait={"seconds": 20}
        )
        await stream.write(message_of(request, call_ids=[7]))
        await stream.done_writing()
        await client.tasks.enqueue("grade")
        answered = []
        while (message := await stream.read()) is not grpc.aio.EOF:
            answered += message.call_ids
        assert answered == [7]
