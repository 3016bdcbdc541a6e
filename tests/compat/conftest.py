"""The recorded flows of earlier releases run with their own code."""

from tests.support.unchanged_flows import _flows_keep_fitting

__all__ = ["_flows_keep_fitting"]
