"""All options of `gaia serve`, and the check whether they fit together."""

import re
from dataclasses import dataclass, field

from gaia_grpc.common.addresses import is_wildcard, split_address
from gaia_grpc.common.ids import is_plain_id
from gaia_grpc.config.limits import ConsensusConfig, LimitsConfig, StorageConfig, StreamConfig
from gaia_grpc.errors import ConfigError
from gaia_grpc.http2.choice import AUTO, choose_peer_transport, choose_transport

LOG_LEVELS = ("debug", "info", "warning", "error")
LOG_FORMATS = ("text", "json")


@dataclass(frozen=True, slots=True)
class PeerConfig:
    """All options of `gaia serve`."""

    node_id: str
    listen: str
    """Client address, host:port."""
    peer_listen: str
    """Peer address, host:port."""
    peers: tuple[tuple[str, str], ...]
    """(node id, peer address) of every peer, sorted by node id, including this one."""
    data_dir: str
    advertise: str = ""
    """Address at which clients reach this peer, if that is not `listen`."""
    metrics_listen: str = ""
    """Address of the page /metrics, host:port; without a host only this machine reaches it. Empty:
    there is no such page."""
    cell: str = ""
    """Name of this cluster among the cells of a platform; empty if it is the only one."""
    cells: str = ""
    """TOML file with the addresses of all cells."""
    engine: str = ""
    """Servers of an external stream that orders the log (`nats://HOST:PORT,...`); empty: the peers
    do that themselves."""
    engine_credentials: str = ""
    """File with the credential for these servers."""
    transport: str = AUTO
    """The implementation of gRPC for both ports: grpcio or nghttp2. With `auto`, clients get
    grpcio, and other peers nghttp2 if it is installed."""
    traces: bool = False
    """Whether calls are traced by OpenTelemetry."""
    tls_cert: str = ""
    """File with the school's own certificate for clients, and `tls_key` with its key."""
    tls_key: str = ""
    bootstrap: bool = False
    join: bool = False
    insecure: bool = False
    """Whether an open peer, or the open NATS of a secure one, may be beyond loopback."""
    secure: bool = False
    """Whether a new cluster gets a CA. Later starts see it in the data directory."""
    join_token: str = field(default="", repr=False)
    """Lets this machine into a secure cluster."""
    host: str = ""
    """Name or address of this machine, from which a secure peer derives its addresses."""
    settings: tuple[tuple[str, str], ...] = ()
    """First values of replicated settings, sorted by name; used only to create a cluster."""
    hold_timers: bool = False
    """Whether no timer fires while this peer leads; only for the repair after a bug in a timer."""
    log_level: str = "info"
    log_format: str = "text"
    """`text` or `json`."""
    consensus: ConsensusConfig = field(default_factory=ConsensusConfig)
    limits: LimitsConfig = field(default_factory=LimitsConfig)
    storage: StorageConfig = field(default_factory=StorageConfig)
    stream: StreamConfig = field(default_factory=StreamConfig)

    @property
    def client_address(self) -> str:
        """The address that clients are told; empty if `listen` is a wildcard and nothing else is
        known. They then stay at the addresses that they were given."""
        return self.advertise or ("" if is_wildcard(self.listen) else self.listen)

    @property
    def client_transport(self) -> str:
        return choose_transport(self.transport)

    @property
    def peer_transport(self) -> str:
        """The transport of the peer port; empty with an external stream, which needs none."""
        return "" if self.engine else choose_peer_transport(self.transport)

    @property
    def engine_name(self) -> str:
        """Where the order of the log comes from, as in `GetStatusResponse.engine`."""
        return "jetstream" if self.engine else "raft"

    @property
    def peer_ids(self) -> tuple[str, ...]:
        """Node ids of all peers, sorted."""
        return tuple(node_id for node_id, _ in self.peers)


def check(config: PeerConfig) -> None:
    """Checks everything that needs neither the disk nor the network."""
    if not is_plain_id(config.node_id):
        raise ConfigError("--node-id must match [A-Za-z0-9._:-]{1,128}")
    split_address(config.listen)
    if config.advertise and (
        split_address(config.advertise)[1] == 0 or is_wildcard(config.advertise)
    ):
        raise ConfigError(
            f"--advertise {config.advertise}: clients can't connect to it; give the host and port "
            "at which they reach this peer"
        )
    if config.engine:
        _check_stream_options(config)
    else:
        _check_peers(config)
    if config.metrics_listen:
        split_address(config.metrics_listen)
    if config.cell and not is_plain_id(config.cell):
        raise ConfigError("--cell must match [A-Za-z0-9._:-]{1,128}")
    if config.cells and not config.cell:
        raise ConfigError("--cells needs --cell: the name of this cluster in that file")
    if bool(config.tls_cert) != bool(config.tls_key):
        raise ConfigError("--tls-cert and --tls-key belong together")
    if config.bootstrap and config.join:
        raise ConfigError("--bootstrap and --join exclude each other")
    choose_transport(config.transport, "--transport (or GAIA_TRANSPORT)")
    if config.log_level not in LOG_LEVELS:
        raise ConfigError(f"--log-level must be one of {', '.join(LOG_LEVELS)}")
    if config.log_format not in LOG_FORMATS:
        raise ConfigError(f"--log-format must be one of {', '.join(LOG_FORMATS)}")


def parse_engine(engine: str, cell: str) -> tuple[str, ...]:
    """Returns a URL for each server of `nats://a:4222,b:4222`; checks the name of the cell too."""
    if not cell:
        raise ConfigError("--engine needs --cell: the name of this cluster on those servers")
    if re.fullmatch(r"[A-Za-z0-9_-]{1,64}", cell) is None:
        raise ConfigError("--cell must match [A-Za-z0-9_-]{1,64}: it is a part of names in NATS")
    if "@" in engine:
        raise ConfigError("--engine shows in logs: put the password into --engine-credentials FILE")
    scheme = engine.partition("://")[0]
    places = [each.strip().removeprefix(f"{scheme}://").rstrip("/") for each in engine.split(",")]
    if scheme not in ("nats", "tls") or not places[0] or "/" in "".join(places):
        raise ConfigError(
            f"--engine {engine}: is neither nats://HOST:PORT,... nor tls://HOST:PORT,..."
        )
    addresses = [
        each if ":" in each.rpartition("]")[2] else f"{each}:4222" for each in places if each
    ]
    for address in addresses:
        split_address(address)
    return tuple(f"{scheme}://{address}" for address in addresses)


def _check_stream_options(config: PeerConfig) -> None:
    """Checks a peer whose log comes from an external stream: it knows no other peers."""
    parse_engine(config.engine, config.cell)
    for flag, is_given in (
        ("--peer", config.peers),
        ("--peer-listen", config.peer_listen),
        ("--join", config.join),
        ("--join-token", config.join_token),
    ):
        if is_given:
            raise ConfigError(
                f"--engine and {flag} exclude each other: peers meet on the servers of the engine"
            )
    if config.hold_timers:
        raise ConfigError("--engine and --hold-timers exclude each other: reads would fire timers")
    if config.tls_cert and not config.data_dir:
        raise ConfigError("--tls-cert needs a secure peer: add --secure")


def _check_peers(config: PeerConfig) -> None:
    """Checks a peer that orders the log together with others."""
    if config.engine_credentials:
        raise ConfigError("--engine-credentials needs --engine")
    split_address(config.peer_listen)
    for node_id, address in config.peers:
        if not is_plain_id(node_id):
            raise ConfigError(f"--peer {node_id}: a node id must match [A-Za-z0-9._:-]{{1,128}}")
        if split_address(address)[1] == 0:
            raise ConfigError(f"--peer {node_id}={address}: other peers need a port")
    if config.node_id not in config.peer_ids:
        raise ConfigError(f"--node-id {config.node_id} is not one of --peer")
    if len({address for _, address in config.peers}) < len(config.peers):
        raise ConfigError("--peer: two peers have the same address")
    if config.listen == config.peer_listen:
        raise ConfigError("--listen and --peer-listen must differ")
