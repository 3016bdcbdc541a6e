"""Hides from a Python process what Linux has and macOS lacks.

`like-macos` loads it into every process of a virtual environment. C libraries are not affected, and
`sys.platform` stays as it is, because packages would then load libraries of macOS.
"""

import errno
import os
import resource
import select
import socket
import sys
from typing import Any

MISSING_PATHS = ("/proc/", "/sys/", "/dev/shm/", "/dev/full/")
MISSING_NAMES = {
    os: ("fdatasync", "posix_fadvise", "posix_fallocate", "sched_getaffinity", "sched_setaffinity"),
    resource: ("prlimit", "RUSAGE_THREAD"),
    select: ("POLLRDHUP",),
    socket: ("SO_PEERCRED", "TCP_KEEPIDLE", "TCP_QUICKACK", "TCP_USER_TIMEOUT"),
}
linux_stat = os.stat


def check_path(path: object) -> None:
    if f"{path}/".startswith(MISSING_PATHS):
        raise FileNotFoundError(errno.ENOENT, os.strerror(errno.ENOENT), str(path))


def audit(event: str, arguments: tuple[Any, ...]) -> None:
    if event in {"open", "os.listdir", "os.scandir"}:
        check_path(arguments[0])
    elif event in {"socket.bind", "socket.connect"} and isinstance(arguments[1], tuple):
        host = str(arguments[1][0])
        if host.startswith("127.") and host != "127.0.0.1":
            raise OSError(errno.EADDRNOTAVAIL, os.strerror(errno.EADDRNOTAVAIL))


def stat(path: Any, **options: Any) -> os.stat_result:
    """`os.stat` raises no audit event."""
    check_path(path)
    return linux_stat(path, **options)


for module, names in MISSING_NAMES.items():
    for name in names:
        vars(module).pop(name, None)
        if name in getattr(module, "__all__", ()):  # trio reads each name in this list
            module.__all__.remove(name)
if hasattr(os, "process_cpu_count"):  # it would call sched_getaffinity
    os.process_cpu_count = os.cpu_count
for functions in (os.supports_dir_fd, os.supports_fd, os.supports_follow_symlinks):
    functions.add(stat)
os.stat = stat
sys.addaudithook(audit)
