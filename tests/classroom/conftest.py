"""Clusters for the tests of this folder."""

from __future__ import annotations

from tests.support.patient_clusters import _shared_clusters

__all__ = ["_shared_clusters"]
