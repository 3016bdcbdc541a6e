"""Clusters for the tests of this folder."""

from __future__ import annotations

import os

import pytest

from tests.support.patient_clusters import _shared_clusters

__all__ = ["_shared_clusters"]


@pytest.fixture
def cluster(request):
    return request.getfixturevalue("cluster3" if os.environ.get("GAIA_LONG") else "cluster1")
