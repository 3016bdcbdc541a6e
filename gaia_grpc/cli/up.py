"""`gaia up`: a local cluster in one terminal."""

from contextlib import suppress
from pathlib import Path
from queue import Empty, SimpleQueue
from typing import Annotated, Literal

import typer

from gaia_grpc.cli.options import SettingsOption, TransportOption, parse_pairs, use_transport
from gaia_grpc.cli.output import counted
from gaia_grpc.cli.secure.credentials import use_none
from gaia_grpc.cli.secure.secret_output import protect_output
from gaia_grpc.errors import ConfigError
lazy from gaia_grpc.cli.local_cluster import LocalCluster, last_line, plan_cluster
lazy from gaia_grpc.cli.local_room import room_host, turn_on_joining
lazy from gaia_grpc.cli.local_web import LocalPages
lazy from gaia_grpc.cli.workers.local import LocalGrader
lazy from gaia_grpc.client.process.signals import on_stop_signals

READY_TIMEOUT_S = 30.0
WATCH_INTERVAL_S = 0.25
RESTART_DELAY_S = 1.0
Peers = Annotated[int, typer.Option("--peers", help="How many peers: 1, 3, 5 or any odd number.")]
Engine = Annotated[
    Literal["raft", "jetstream"] | None,
    typer.Option("--engine", help="jetstream also starts three NATS servers, which keep the log."),
]
MetricsPort = Annotated[
    int, typer.Option("--metrics-port", help="Port of n1's metrics endpoint; n2 has the next one.")
]
Secure = Annotated[
    bool, typer.Option("--secure", help="Create the cluster with TLS and credentials.")
]
Restart = Annotated[bool, typer.Option("--restart", help="Restart peers that exit.")]
NoGrader = Annotated[bool, typer.Option("--no-grader", help="Do not start the built-in grader.")]
DataDir = Annotated[
    Path,
    typer.Option(
        "--data-dir", metavar="DIR", help="Directory for the peers' data; the next run reuses it."
    ),
]
BasePort = Annotated[
    int, typer.Option("--base-port", help="First client port; peer ports are 100 higher.")
]
WebPort = Annotated[
    int, typer.Option("--web-port", help="Port of the web pages, or the next free one.")
]
Room = Annotated[
    bool, typer.Option("--room", help="Serve the web pages to the local network, without TLS.")
]
RoomAddress = Annotated[
    str,
    typer.Option(
        "--room-address", metavar="HOST", help="Like --room, but with this address of this machine."
    ),
]
RESTART_HINT = (
    "to start it again, stop with Ctrl-C and run `gaia up`; --restart would do it for you"
)


class StopRequest:
    """An event that a signal handler may set.

    `threading.Event.set` deadlocks in a handler that has interrupted `wait` under its lock.
    """

    def __init__(self) -> None:
        self._is_set = False
        self._wakeups: SimpleQueue[None] = SimpleQueue()  # its `put` is reentrant

    def set(self) -> None:
        """Asks for the stop, and ends a wait."""
        self._is_set = True
        self._wakeups.put(None)

    def is_set(self) -> bool:
        """Returns whether the stop was requested."""
        return self._is_set

    def wait(self, timeout_s: float) -> bool:
        """Returns whether the stop was requested before the time had passed."""
        if not self._is_set:
            with suppress(Empty):
                self._wakeups.get(timeout=timeout_s)
        return self._is_set


def up(
    context: typer.Context,
    peers: Peers = 3,
    data_dir: DataDir = Path(".gaia"),
    base_port: BasePort = 50_051,
    no_web: Annotated[bool, typer.Option("--no-web", help="Serve no web pages.")] = False,
    web_port: WebPort = 8_080,
    room: Room = False,
    room_address: RoomAddress = "",
    no_grader: NoGrader = False,
    metrics_port: MetricsPort = 0,
    settings: SettingsOption = None,
    restart: Restart = False,
    secure: Secure = False,
    engine: Engine = None,
    transport: TransportOption = None,
) -> int:
    """Run a cluster on this machine until Ctrl-C. Its data stays for the next run."""
    given = settings or []
    named = dict(parse_pairs("--set", given))
    if (room or room_address) and no_web:
        raise ConfigError("--room needs the web pages: leave out --no-web")
    host = room_host(room_address) if room or room_address else ""
    if not no_web:
        protect_output()
    use_none()
    use_transport(context, transport)
    cluster = plan_cluster(data_dir, peers, base_port, given, secure=secure, engine=engine or "")
    cluster.metrics_port = metrics_port
    pages = None if no_web else LocalPages(data_dir, cluster.addresses, web_port, None, host)
    grader = None if no_grader else LocalGrader(data_dir, cluster.addresses)
    stopping, code = StopRequest(), 0
    with on_stop_signals(stopping.set):
        try:
            cluster.claim()
            print(f"starting {counted(len(cluster.peers), 'peer')} ...", flush=True)
            if leader := _start(cluster, pages, stopping):
                if grader is not None:
                    grader.start(cluster.authority.credentials if cluster.authority else None)
                if warning := turn_on_joining(data_dir, cluster.addresses, named):
                    print(warning)
                _print_started(cluster, leader, data_dir, pages, grader)
                code = _watch_peers(cluster, grader, stopping, restart)
            print("stopping ...", flush=True)
        finally:
            for companion in (grader, pages):
                if companion is not None:
                    companion.stop()
            cluster.stop()
    print("stopped; the next `gaia up` continues with the same data", flush=True)
    return code


def _start(cluster: LocalCluster, pages: LocalPages | None, stopping: StopRequest) -> str:
    """Starts peers and pages; returns the leader, or nothing if the user has stopped it."""
    cluster.start()
    if pages is not None and cluster.authority is None:
        pages.start()
    leader = cluster.wait_ready(READY_TIMEOUT_S, stopping.is_set)
    if leader and pages is not None:
        if cluster.authority is not None:  # only a running cluster gives them their token
            pages.start(cluster.authority.credentials)
        pages.wait_ready(stopping.is_set)
    return leader


def _print_started(
    cluster: LocalCluster,
    leader: str,
    data_dir: Path,
    pages: LocalPages | None,
    grader: LocalGrader | None,
) -> None:
    for peer in cluster.processes:
        if cluster.nats is not None:
            role = "replica" if peer in cluster.peers else "nats-server"
            print(f"{peer.node_id}  clients {peer.address}  pid {peer.pid}  {role}")
            continue
        role = "leader" if peer.node_id == leader else "follower"
        print(
            f"{peer.node_id}  clients {peer.address}  peers {peer.peer_address}  "
            f"pid {peer.pid}  {role}"
        )
    for place in range(len(cluster.peers) if cluster.metrics_port else 0):
        print(f"metrics at http://127.0.0.1:{cluster.metrics_port + place}/metrics")
    if grader is not None:
        print(grader.line())
    print(f"data and logs in {data_dir}/")
    print(f"export GAIA_CLUSTER={','.join(cluster.addresses)}")
    if cluster.authority is not None:
        print(f"export GAIA_CREDENTIALS={cluster.authority.credentials.resolve()}")
    for line in (*pages.lines(), *pages.student_lines()) if pages is not None else ():
        print(line)
    print("ready; Ctrl-C stops the cluster", flush=True)


def _watch_peers(
    cluster: LocalCluster, grader: LocalGrader | None, stopping: StopRequest, restart: bool
) -> int:
    """Prints which peers end, until stopped. Returns 1 if all of them end by themselves."""
    warned = False
    while not stopping.wait(WATCH_INTERVAL_S):
        for peer in cluster.newly_ended():
            code = peer.exit_code or 0
            how = f"signal {-code}" if code < 0 else f"exit code {code}"
            reason = f": {last_line(peer)}" if code > 0 else ""
            hint = "" if restart else f"; {RESTART_HINT}"
            print(f"{peer.node_id} ended ({how}){reason}{hint}", flush=True)
            if restart and not stopping.wait(RESTART_DELAY_S):
                cluster.start_peer(peer)
                print(f"{peer.node_id} started again, pid {peer.pid}", flush=True)
        if grader is not None and (news := grader.news()):
            print(news, flush=True)
        living = sum(peer.running for peer in cluster.peers)
        if living < cluster.majority and not warned:
            print(
                f"{living} of {counted(len(cluster.peers), 'peer')} left, "
                f"{cluster.majority} {'is' if cluster.majority == 1 else 'are'} needed: "
                "reads and writes have stopped, unless peers run elsewhere too; nothing is lost",
                flush=True,
            )
        warned = living < cluster.majority
        if not living:
            return 1
    return 0
