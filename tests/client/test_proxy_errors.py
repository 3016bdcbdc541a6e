"""A status that no peer wrote is retried, and is never a rejection."""

import grpc
import pytest
from gaia.batch.v1.batch_pb2_grpc import BatchServiceStub
from gaia.task.v1 import task_pb2

from gaia_grpc import errors
from gaia_grpc.client import Client
from gaia_grpc.client._failover._stream import rpc_error
from gaia_grpc.client.channels import peer_status
from gaia_grpc.client.retry import MAX_SERVER_FAULTS, Attempts, Next
from gaia_grpc.client.rpc_errors import DETAILS_KEY, PROXY_ERROR, check_request_size, to_gaia_error
from gaia_grpc.http2.choice import TRANSPORTS
from gaia_grpc.testing._conformance._error_server import NOT_FOUND, serve_error
from tests.support.patience import PATIENCE_S

Code = grpc.StatusCode
PAGE = b"<!DOCTYPE html><title>Sign in</title>"
GRPC = {":status": "200", "content-type": "application/grpc"}
RESPONSES = [
    *(
        ({":status": str(status), "content-type": "text/html"}, body)
        for status in (200, 302, 400, 401, 403, 404, 500)
        for body in (b"", PAGE)
    ),
    *(({**GRPC, "grpc-status": str(code)}, b"") for code in (2, 3, 5, 7, 8, 9, 12, 16)),
    ({**GRPC, "grpc-status": "7", DETAILS_KEY: "////"}, b""),
]
both_transports = pytest.mark.parametrize("transport", TRANSPORTS)


@both_transports
async def test_every_response_of_a_proxy_is_retried(transport):
    for response in RESPONSES:
        with serve_error(*response) as address:
            client = Client.connect(address, transport=transport)
            peer = client.connection.peers.get(address)
            with pytest.raises(grpc.aio.AioRpcError) as caught:
                await peer.tasks.GetTask(task_pb2.GetTaskRequest(), timeout=PATIENCE_S)
            assert await peer_status(peer, PATIENCE_S) is None, response
            await client.close()
        failure, attempts = to_gaia_error(caught.value), Attempts(lambda: 0)
        assert failure.instance_reason == PROXY_ERROR, (response, failure)
        assert {attempts.after(failure) for _ in range(MAX_SERVER_FAULTS)} == {Next.SILENT_PEER}


@both_transports
async def test_the_error_at_the_deadline_names_the_likely_cause(transport):
    with serve_error(*NOT_FOUND) as address:
        client = Client.connect(address, transport=transport)
        with pytest.raises(errors.OutcomeUnknownError, match=r"attempts .* a proxy has no route"):
            await client.tasks.enqueue("grade", timeout=1.5)
        await client.close()


@pytest.mark.parametrize(
    ("code", "text"),
    [
        (Code.UNIMPLEMENTED, "Method not found!"),
        (Code.UNIMPLEMENTED, "Method not implemented!"),
        (Code.UNIMPLEMENTED, "/gaia.task.v1.TaskService/WatchTasks can't be in a batch"),
        (Code.RESOURCE_EXHAUSTED, "CLIENT: Sent message larger than max (9 vs. 8)"),
        (Code.RESOURCE_EXHAUSTED, "SERVER: Received message larger than max (9 vs. 8)"),
        (Code.RESOURCE_EXHAUSTED, "received metadata size exceeds soft limit (9 vs. 8)"),
        (Code.RESOURCE_EXHAUSTED, "the metadata has 9 bytes, at most 8 are allowed"),
    ],
)
def test_a_missing_method_and_a_size_error_are_final_without_a_reason(code, text):
    failure = to_gaia_error(rpc_error(code, text))
    assert (failure.grpc_code, Attempts(lambda: 0).after(failure)) == (code.name, Next.RAISE)
    assert ("once every peer is upgraded" in failure.message) == (code is Code.UNIMPLEMENTED)


def test_a_rejection_stays_final_if_a_proxy_removes_its_binary_trailer():
    error = rpc_error(Code.FAILED_PRECONDITION, "too late", ("gaia-reason", "STALE_CLAIM"))
    assert isinstance(to_gaia_error(error), errors.StaleClaimError)


async def test_calls_use_plain_rpcs_if_a_proxy_blocks_only_their_stream(peers, connect):
    a, _ = peers
    a.status.writable = True

    async def enqueue(request, context):
        return task_pb2.EnqueueTaskResponse()

    a.answers["EnqueueTask"] = enqueue
    client = await connect(a, discover_peers=False)
    with serve_error(*NOT_FOUND) as address:
        async with grpc.aio.insecure_channel(address) as channel:
            client.connection.peers.get(a.address).batches = BatchServiceStub(channel)
            for _ in range(3):
                await client.tasks.enqueue("grade")
            assert channel.get_state() is grpc.ChannelConnectivity.READY
    assert len(a.of("EnqueueTask")) == 3


@pytest.mark.parametrize("text", [None, "Received message larger than max (900 vs. 800)"])
def test_a_small_request_is_not_blamed_for_a_large_response(text):
    check_request_size(rpc_error(Code.RESOURCE_EXHAUSTED, text), 800)
