"""NATS servers with JetStream as child processes on loopback, set up as GAIA needs them."""

import json
import os
import shutil
import sys
from collections.abc import Sequence
from pathlib import Path

from gaia_grpc.errors import StartupError
from gaia_grpc.testing.process import ServerProcess

STOP_TIMEOUT_S = 10.0


def find_nats_server() -> str:
    """Returns the program in this environment or on PATH; raises `StartupError`."""
    beside_python = str(Path(sys.executable).parent)
    program = shutil.which("nats-server", path=beside_python) or shutil.which("nats-server")
    if program is None:
        raise StartupError(
            "nats-server is missing: put version 2.15 or newer on PATH, or run `make setup`"
        )
    return program


class NatsServers:
    """Servers s1, s2, ... that form one cluster. Peers that start wait for them."""

    def __init__(self, root: Path, ports: Sequence[int], settings: str = "") -> None:
        """Each server takes two of the `ports`. `settings` are more lines for their files."""
        self.settings = settings
        self.servers = {
            f"s{number}": ServerProcess(f"s{number}", root, pair)
            for number, pair in enumerate(zip(ports[::2], ports[1::2], strict=True), start=1)
        }
        self._program = find_nats_server()

    @property
    def url(self) -> str:
        """The value of --engine."""
        return "nats://" + ",".join(server.address for server in self.servers.values())

    def start(self) -> None:
        """Starts all servers that do not run, on their data."""
        for name, server in self.servers.items():
            if server.running:
                continue
            store = json.dumps(str(server.data_dir), ensure_ascii=False)
            lines = [f"server_name: {name}", f"listen: {server.address}", "max_payload: 8MB"]
            lines.append(f"jetstream {{ store_dir: {store}, sync_interval: always }}")
            if len(self.servers) > 1:
                lines.append(f"cluster: {json.dumps(self.cluster_settings(name))}")
            file = server.log_path.with_suffix(".conf")
            file.write_text("\n".join([*lines, self.settings, ""]), encoding="utf-8")
            server.run([self._program, "-c", str(file)], os.environ)

    def cluster_settings(self, name: str) -> dict[str, object]:
        """Returns how a server reaches the others."""
        routes = [f"nats://{server.peer_address}" for server in self.servers.values()]
        address = self.servers[name].peer_address
        # Without the pings, a leader that hears nobody keeps its place for half a minute.
        pings = {"ping_interval": "1s", "ping_max": 2}
        return {"name": "gaia", "listen": address, "routes": routes, **pings}

    def stop(self) -> None:
        """Ends all servers in order; their data stays."""
        for server in self.servers.values():
            server.stop(STOP_TIMEOUT_S)
