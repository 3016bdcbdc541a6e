"""Fixtures for the tests of the state machine."""

import pytest

from tests.state.harness import Log


@pytest.fixture
def no_outage(monkeypatch):
    """Lets logs start without an outage, for comparisons with what a release has recorded."""
    monkeypatch.setattr(Log, "outage_ms", 0)
