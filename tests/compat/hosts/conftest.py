"""The tests of this folder use real peers, and their subject runs in other processes."""

from pathlib import Path

import pytest

from tests.support.patient_clusters import _shared_clusters

__all__ = ["_shared_clusters"]


def pytest_collection_modifyitems(items):
    for item in items:
        if item.path.is_relative_to(Path(__file__).parent):
            item.add_marker(pytest.mark.e2e)
            item.add_marker(pytest.mark.uncounted)
