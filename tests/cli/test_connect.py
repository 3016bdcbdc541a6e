"""Commands find a peer that answers, whatever the others do."""

import asyncio
from types import SimpleNamespace

import pytest
from gaia.cluster.v1 import cluster_pb2

from gaia_grpc.cli.connect import _find_peer
from gaia_grpc.errors import UnauthenticatedError, UnavailableError


def client(**answers):
    """A client that knows peers by name. Each answers, fails or stays silent."""

    async def status(*, address, timeout):
        if answers[address] == "silent":
            await asyncio.Event().wait()
        if answers[address] == "gone":
            raise UnavailableError("refused")
        if answers[address] == "strange":
            raise UnauthenticatedError("the token is unknown or was revoked")
        return cluster_pb2.GetStatusResponse(node_id=address)

    return SimpleNamespace(addresses=tuple(answers), cluster=SimpleNamespace(status=status))


@pytest.mark.parametrize(
    ("answers", "found"),
    [
        ({"a": "well", "b": "well"}, "a"),
        ({"a": "gone", "b": "well"}, "b"),
        ({"a": "silent", "b": "gone", "c": "well"}, "c"),
    ],
)
async def test_the_first_peer_that_answers_is_asked(answers, found):
    assert await _find_peer(client(**answers), 60) == found


async def test_no_answer_is_an_error_that_says_what_to_do():
    gone = {"127.0.0.1:1": "gone", "127.0.0.1:2": "gone"}
    with pytest.raises(UnavailableError, match=r"no peer answers at .*:1,.*:2; .*`gaia up`"):
        await _find_peer(client(**gone), 60)


async def test_a_revoked_token_is_no_silent_peer(monkeypatch):
    monkeypatch.setenv("GAIA_CREDENTIALS", "kim.json")
    with pytest.raises(UnauthenticatedError, match=r"kim\.json: .* revoked; .* `gaia access renew"):
        await _find_peer(client(a="gone", b="strange"), 60)
