"""The names that peers show to Prometheus."""

import http.client
from collections.abc import Iterable

from prometheus_client.parser import text_string_to_metric_families

from gaia_grpc.testing import free_ports
from tests.support.patience import PATIENCE_S


class MetricsPages:
    """A page /metrics for each peer. Give `variables` to the cluster as its `environment_of`."""

    def __init__(self, node_ids: Iterable[str]) -> None:
        node_ids = list(node_ids)
        self._addresses = [f"127.0.0.1:{port}" for port in free_ports(len(node_ids))]
        self.variables = {
            node_id: {"GAIA_METRICS_LISTEN": address}
            for node_id, address in zip(node_ids, self._addresses, strict=True)
        }

    def series(self) -> list[str]:
        """Returns each kind of series that some peer has, like `counter name{label,label}`."""
        return sorted(
            {
                f"{family.type} {sample.name}{{{','.join(sorted(sample.labels))}}}"
                for address in self._addresses
                for family in text_string_to_metric_families(_read(address))
                for sample in family.samples
                if sample.name.startswith("gaia_")
            }
        )


def _read(address: str) -> str:
    connection = http.client.HTTPConnection(address, timeout=PATIENCE_S)
    try:
        connection.request("GET", "/metrics")
        return connection.getresponse().read().decode()
    finally:
        connection.close()
