"""A fixture for tests whose flows keep their code, so that no replay may skip what is stored."""

import pytest

from gaia_grpc.client._typed.waits._children import NO_LONGER_FITS


@pytest.fixture(autouse=True)
def _flows_keep_fitting(caplog):
    yield
    records = caplog.get_records("call")
    assert not [each.getMessage() for each in records if each.msg == NO_LONGER_FITS]
