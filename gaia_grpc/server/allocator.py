"""Keeps glibc from giving the buffers of large messages back to the kernel after each use.

A peer copies a large payload several times. Each copy in new pages costs a page fault for every
4 KiB, which can take a quarter of a busy leader's CPU time.
"""

import ctypes
import os
import platform
from typing import Final

_M_TRIM_THRESHOLD: Final = -1
_M_MMAP_THRESHOLD: Final = -3
KEPT_BYTES: Final = 64 << 20
"""Free memory at the end of a heap that is kept for the next messages."""
OWN_PAGES_FROM_BYTES: Final = 16 << 20


def keep_freed_buffers() -> bool:
    """Does nothing with another C library, or if the operator has tuned it; returns whether."""
    is_tuned = any(name.startswith(("MALLOC_", "GLIBC_TUNABLES")) for name in os.environ)
    if is_tuned or platform.libc_ver()[0] != "glibc":
        return False
    mallopt = ctypes.CDLL(None).mallopt
    return bool(
        mallopt(_M_TRIM_THRESHOLD, KEPT_BYTES) and mallopt(_M_MMAP_THRESHOLD, OWN_PAGES_FROM_BYTES)
    )
