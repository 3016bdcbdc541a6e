"""`gaia doctor`: checks a cluster and this machine, a line each."""

import time
from collections.abc import Iterable, Iterator
from dataclasses import asdict
from datetime import UTC, datetime
from pathlib import Path
from typing import Annotated, NamedTuple

import typer
from gaia.cluster.v1 import cluster_pb2

from gaia_grpc.cli.connect import addresses_of, peer_statuses
from gaia_grpc.cli.options import (
    DEFAULT_CLUSTER,
    ClusterOption,
    JsonOption,
    TimeoutOption,
    parse_cluster,
    run_async,
)
from gaia_grpc.cli.output import print_plain_json
from gaia_grpc.cli.upkeep import programs
from gaia_grpc.cli.upkeep.backups import (
    check_backups,
    check_dates,
    check_files,
)
from gaia_grpc.cli.upkeep.certificates import check_certificates, find_misdated
from gaia_grpc.cli.upkeep.finding import Finding
from gaia_grpc.cli.upkeep.machine import (
    check_directory,
    check_grpcio,
    check_open_files,
    check_ports,
)
from gaia_grpc.cli.upkeep.memory import check_memory
from gaia_grpc.cli.upkeep.nats_config import check_nats
from gaia_grpc.cli.upkeep.passphrase import PassphraseOption, read_passphrase
from gaia_grpc.cli.upkeep.peers import (
    STUCK_PAUSE_S,
    Answers,
    check_peers,
    check_slow,
    find_slow,
    find_stuck,
)
from gaia_grpc.cli.upkeep.people import check_people
from gaia_grpc.cli.upkeep.queue import check_queue
from gaia_grpc.cli.upkeep.stopped_peers import check_log, check_timers
from gaia_grpc.common.credentials import find_credentials
from gaia_grpc.errors import ConfigError


class Files(NamedTuple):
    """What the doctor checks on this machine."""

    data_dir: Path | None
    backups: Path | None
    passphrase: bytes
    nats_config: Path | None


def doctor(
    cluster: ClusterOption = DEFAULT_CLUSTER,
    data_dir: Annotated[
        Path | None,
        typer.Option(
            "--data-dir",
            metavar="DIR",
            help="Measure the disk of this directory too; after an outage, also check its log.",
        ),
    ] = None,
    backups: Annotated[
        Path | None,
        typer.Option("--backups", metavar="DIR", help="The folder of `gaia backup --keep`."),
    ] = None,
    passphrase_file: PassphraseOption = None,
    pages: Annotated[
        str,
        typer.Option(
            "--pages",
            metavar="URL",
            help="URL of the web pages; by default the one from `gaia init`.",
        ),
    ] = "",
    timeout: TimeoutOption = 2.0,
    json_output: JsonOption = False,
    nats_config: Annotated[
        Path | None,
        typer.Option(
            "--nats-config",
            metavar="FILE",
            help="With JetStream: the configuration file of a NATS server.",
        ),
    ] = None,
) -> int:
    """Check a cluster and this machine, and suggest fixes. Exits with 1 on a problem."""
    found: list[Finding] = []
    passphrase = read_passphrase(passphrase_file, backups)
    if pages and not pages.startswith(("http://", "https://")):
        raise ConfigError(f"--pages: {pages!r} does not begin with https:// or http://")
    files = Files(data_dir, backups, passphrase, nats_config)
    for finding in _check_all(parse_cluster(cluster), files, pages, timeout):
        found.append(finding)
        if not json_output:
            print(finding.line(), flush=True)
    if json_output:
        print_plain_json([asdict(finding) for finding in found])
    return 0 if all(finding.well for finding in found) else 1


def _check_all(
    addresses: list[str], files: Files, pages: str, timeout_s: float
) -> Iterator[Finding]:
    data_dir, backups, passphrase, nats_config = files
    began_ms = time.time_ns() // 1_000_000
    answers = peer_statuses(addresses, timeout_s)
    ended_ms, now = time.time_ns() // 1_000_000, datetime.now(UTC)
    living = addresses_of(target for target, answer in answers.items() if answer)
    silent = [address for address, answer in answers.items() if not answer]
    credentials = find_credentials(None)
    alone = [address for address in addresses_of(silent) if address not in living]
    misdated = find_misdated(alone, now) if credentials and alone else {}

    def ask_again() -> Answers:
        time.sleep(STUCK_PAUSE_S)
        return peer_statuses(living, timeout_s)

    is_writable = any(each.writable for each in answers.values() if each)
    if not is_writable:
        yield from check_log(data_dir, answers)
    stuck = [] if silent else find_stuck(answers, ask_again)
    yield from check_peers(answers, began_ms, ended_ms, misdated, stuck)
    yield from check_timers(answers)
    if not stuck:
        yield from check_slow(find_slow(answers, ask_again))
    if any(each.engine == "jetstream" for each in answers.values() if each):
        yield check_nats(nats_config)
    if credentials is not None:
        yield from check_certificates(living, credentials, now)
    if is_writable:
        yield from check_memory(living, [each for each in answers.values() if each], timeout_s)
        yield from run_async(check_queue(living, timeout_s))
    yield from _check_programs(living if is_writable else [], pages, timeout_s)
    known = {address for each in answers.values() if each for address in _addresses(each.peers)}
    yield check_ports(known or addresses)
    yield check_open_files()
    yield from check_grpcio()
    if data_dir is not None:
        yield check_directory(data_dir)
    yield check_backups(backups, now, passphrase)
    if backups is not None and backups.is_dir():
        yield from check_dates(backups, now)
        running = (each.cluster_id for each in answers.values() if each and each.cluster_id)
        yield from check_files(backups, next(running, None), passphrase)


def _addresses(members: Iterable[cluster_pb2.PeerStatus]) -> Iterator[str]:
    for member in members:
        yield from (member.client_address, member.peer_address)


def _check_programs(living: list[str], pages: str, timeout_s: float) -> Iterator[Finding]:
    """`living` is empty unless the cluster accepts writes."""
    try:
        settings = programs.find_settings()
    except ConfigError as error:
        settings = None
        yield Finding("pages", True, f"not checked: {error.message}", warning=True)
    if urls := [pages] if pages else programs.find_urls(settings) if settings else []:
        yield from programs.check_pages(urls, timeout_s, datetime.now(UTC))
    if living:
        yield from programs.check_grader(living, timeout_s, expected=settings is not None)
        has_provider = settings is not None and bool(settings.signin_issuer)
        yield from check_people(living, timeout_s, has_provider=has_provider)
