"""An operator's open socket ends with its token, also without a majority."""

import signal

import pytest
from gaia.access.v1 import access_pb2

from gaia_grpc.web.socket import TRY_LATER
from tests.support.doors import open_doors
from tests.web.support import open_socket

pytestmark = pytest.mark.e2e


async def test_a_socket_ends_once_the_last_peer_does_not_accept_its_token():
    async with open_doors(secure=True, peers=3) as doors:
        token, cluster = await doors.add("former", access_pb2.ROLE_OPERATOR), doors.cluster.aio
        async with open_socket(doors.web, token, max_queue=None, ping_interval=None) as socket:
            assert not (await socket.receive("welcome"))["only_status"]
            doors.web.process.send_signal(signal.SIGSTOP)  # so that it looks only in the outage
            try:
                request = access_pb2.DeletePrincipalRequest(principal_id="former")
                await doors.client.call(lambda peer: peer.access.DeletePrincipal, request)
                await cluster.wait_applied_equal()
                await cluster.kill(await cluster.leader(), await cluster.follower())
            finally:
                doors.web.process.send_signal(signal.SIGCONT)
            assert await socket.closed_with() == TRY_LATER
