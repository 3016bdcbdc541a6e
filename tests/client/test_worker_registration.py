"""A worker does not mistake its own earlier registration for another worker's."""

import pytest

from gaia_grpc.client import Worker
from gaia_grpc.errors import OutcomeUnknownError, UnavailableError
from tests.support.twin_cluster import TwinCluster


async def test_a_registration_with_an_unknown_outcome_is_repeated_with_its_id(monkeypatch):
    async with TwinCluster() as cluster, cluster.client() as client:
        register = client.sessions.register
        errors = [
            UnavailableError("no quorum"),
            OutcomeUnknownError("no response", metadata={"request_id": "first"}),
        ]

        async def lose_responses(name, **options):
            if not errors:
                return await register(name, **options)
            await register(name, **options | {"request_id": "first"})
            raise errors.pop()

        monkeypatch.setattr(client.sessions, "register", lose_responses)
        worker = Worker(client, name="w", handler=lambda job: b"done")
        for kind in (OutcomeUnknownError, UnavailableError):
            with pytest.raises(kind):
                await worker.start()
        async with worker:
            assert await client.tasks.run("any") == b"done"
