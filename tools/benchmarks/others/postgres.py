"""One server of Debian's PostgreSQL on loopback, which syncs each commit."""

import asyncio
import os
import pwd
import secrets
import shutil
from collections.abc import AsyncIterator
from contextlib import asynccontextmanager, suppress
from pathlib import Path

from gaia_grpc.testing.process import free_ports
from tools.benchmarks.figures import CLOCK_TICKS, PROC
from tools.benchmarks.others.install import MissingError, fetch_package, with_libraries
from tools.benchmarks.others.system import run_program, run_server, wait_until_it_works

SYSTEM_ROOT = Path("/")
PROGRAM = "usr/lib/postgresql/*/bin/postgres"
SETTINGS = (
    "--listen_addresses=127.0.0.1",
    "--unix_socket_directories=",
    "--fsync=on",
    "--synchronous_commit=on",
)


def _link_or_copy(source: str, target: str) -> None:
    try:
        os.link(source, target)
    except OSError:
        shutil.copy(source, target)


def _find_programs(folder: Path) -> tuple[list[str], Path]:
    """Returns the start of a command line, and the folder of the programs."""
    root, prefix, is_root = SYSTEM_ROOT, ["env", f"--chdir={folder}"], os.geteuid() == 0
    if not any(root.glob(PROGRAM)):
        root = fetch_package("postgresql", PROGRAM)
        if is_root:  # no other user can read root's cache
            shutil.copytree(
                root / "usr", folder / "usr", symlinks=True, copy_function=_link_or_copy
            )
            root = folder
        prefix += with_libraries(root)
    if is_root:  # PostgreSQL refuses to run as root
        user = pwd.getpwnam("nobody")
        folder.chmod(0o711)
        for name in ("data", "password"):
            os.chown(folder / name, user.pw_uid, user.pw_gid)
        prefix += ["setpriv", f"--reuid={user.pw_uid}", f"--regid={user.pw_gid}", "--clear-groups"]
    return prefix, max(root.glob(PROGRAM)).parent


@asynccontextmanager
async def start_postgres(folder: Path) -> AsyncIterator[tuple[str, int]]:
    """Yields the server's URL and process id."""
    # Without a password, any user of this machine could run programs through the server.
    password, log, (port,) = secrets.token_hex(), folder / "postgres.log", free_ports(1)
    (folder / "data").mkdir()
    (folder / "password").touch(0o600)
    (folder / "password").write_text(password)
    prefix, programs = _find_programs(folder)
    access = ["--username=bench", "--pwfile=password", "--auth=scram-sha-256"]
    await run_program(
        "initdb", [*prefix, str(programs / "initdb"), *access, "--no-locale", "-E", "UTF8", "data"]
    )

    async def require_ready() -> None:
        if b"ready to accept connections" not in await asyncio.to_thread(log.read_bytes):
            raise MissingError("PostgreSQL is still starting")

    command = [*prefix, str(programs / "postgres"), "-D", "data", "-p", str(port), *SETTINGS]
    async with run_server(command, port, log) as pid:
        await wait_until_it_works(require_ready)
        yield f"postgresql://bench:{password}@127.0.0.1:{port}/postgres", pid


def cpu_seconds_with_children(pid: int) -> float:
    """Counts running and ended children too: PostgreSQL has one for each connection."""
    ticks = 0
    for process in PROC.glob("[0-9]*"):
        with suppress(OSError):  # it has just ended
            fields = (process / "stat").read_bytes().rpartition(b")")[2].split()
            if pid in (int(process.name), int(fields[1])):
                ticks += sum(map(int, fields[11:15]))
    return ticks / CLOCK_TICKS
