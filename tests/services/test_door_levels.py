"""A limit of a door that older peers would drop is refused until every peer is upgraded."""

import pytest
from gaia.access.v1.access_pb2 import ROLE_APP, ROLE_DOOR

from gaia_grpc.state.base.commands import DOORS_LEVEL, SHARES_LEVEL
from tests.support.secure_peer import add, serve_school
from tests.support.served_peer import failure_of


@pytest.mark.parametrize(
    ("level", "fields"),
    [
        (DOORS_LEVEL, {"role": ROLE_APP, "id_prefixes": ["lms:"]}),
        (SHARES_LEVEL, {"role": ROLE_DOOR, "id_prefixes": ["lms:"], "lms_only": True}),
    ],
)
async def test_a_limit_needs_its_level(level, fields):
    async with serve_school() as school:
        school.node.set_status(feature_level=level - 1)
        failed = await failure_of(add(school, "new", **fields))
    assert failed.metadata["required_feature_level"] == str(level)
