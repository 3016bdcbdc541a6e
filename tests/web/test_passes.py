"""Passes at a real web process of a secure cluster."""

from __future__ import annotations

import pytest
import pytest_asyncio
from gaia.access.v1 import access_pb2

from tests.support.doors import PUBLISH, fetch, open_doors

pytestmark = [pytest.mark.e2e, pytest.mark.slow, pytest.mark.asyncio(loop_scope="module")]


@pytest_asyncio.fixture(scope="module", loop_scope="module")
async def doors():
    async with open_doors(secure=True) as doors:
        yield doors


def batch(sequence=1, source="page", **fields):
    identity = {"sourceId": source, "sourceEpoch": 1, "sequence": sequence}
    return {"batches": [{**identity, "metrics": [{"metricType": "error", "value": 1}], **fields}]}


async def test_a_pass_sends_for_its_student_once(doors):
    ana = await doors.get_pass(await doors.add_class("1a", "ana"), "ana", "1a")
    first = (await fetch(doors.web, PUBLISH, batch(), ana)).json["results"][0]
    again = (await fetch(doors.web, PUBLISH, batch(), ana)).json["results"][0]
    assert (first["status"], first["sourceId"]) == ("BATCH_STATUS_ACCEPTED", "page")
    assert again["status"] == "BATCH_STATUS_DUPLICATE"
    found = (await doors.client.metrics.aggregate("ana", "math")).aggregate
    assert (found.classroom_id, found.metrics[0].count) == ("1a", 1)


async def test_a_pass_ends_with_its_app(doors):
    ben = await doors.get_pass(await doors.add_class("1b", "ben"), "ben", "1b")
    assert (await fetch(doors.web, PUBLISH, batch(), ben)).status == 200
    delete = access_pb2.DeletePrincipalRequest(principal_id="app-1b")
    await doors.client.call(lambda peer: peer.access.DeletePrincipal, delete)
    assert (await fetch(doors.web, PUBLISH, batch(2), ben)).refusal == (401, "CREDENTIAL_REVOKED")
