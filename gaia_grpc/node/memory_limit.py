"""Finds how much memory this process may use."""

import os
import resource
from collections.abc import Iterator
from contextlib import suppress
from pathlib import Path, PurePosixPath

_LIMIT_FILES = {
    "": ("sys/fs/cgroup", "memory.max"),
    "memory": ("sys/fs/cgroup/memory", "memory.limit_in_bytes"),
}
"""By controller, as /proc/self/cgroup names it: version 2 of control groups, and version 1."""


def memory_limit_bytes(root: Path = Path("/")) -> int:
    """Returns the least of the machine's memory, the control groups' limits and `ulimit`."""
    limits = [os.sysconf("SC_PHYS_PAGES") * resource.getpagesize(), *_group_limits(root)]
    for kind in (resource.RLIMIT_DATA, resource.RLIMIT_AS):
        if (soft := resource.getrlimit(kind)[0]) != resource.RLIM_INFINITY:
            limits.append(soft)
    return min(limits)


def _group_limits(root: Path) -> Iterator[int]:
    """Yields the limits of this process's groups and their parents, as in a container."""
    try:
        lines = (root / "proc/self/cgroup").read_text(encoding="utf-8").splitlines()
    except OSError:
        return
    for line in lines:
        _, controllers, group = line.split(":", 2)
        own = PurePosixPath(group.lstrip("/"))
        for mount, name in (
            _LIMIT_FILES[at] for at in controllers.split(",") if at in _LIMIT_FILES
        ):
            for folder in (own, *own.parents):
                with suppress(OSError, ValueError):  # a group without a limit has "max", or no file
                    yield int((root / mount / folder / name).read_text(encoding="ascii"))
