"""Tells systemd how this process is, by the protocol of sd_notify(3).

Without systemd the variables are missing, and nothing happens.
"""

import asyncio
import contextlib
import os
import socket


def notify(*lines: str) -> None:
    """Sends lines such as READY=1 or STOPPING=1."""
    address = os.environ.get("NOTIFY_SOCKET", "")
    if not address:
        return
    if address.startswith("@"):  # an abstract socket
        address = f"\0{address[1:]}"
    # Nothing here may stop a peer, not even a manager that is gone.
    with contextlib.suppress(OSError), socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM) as manager:
        manager.sendto("\n".join(lines).encode(), socket.MSG_DONTWAIT, address)


async def feed_watchdog() -> None:
    """Tells the manager that the event loop runs, until it is cancelled.

    A process that stays silent for WatchdogSec= is started again.
    """
    if os.environ.get("WATCHDOG_PID", str(os.getpid())) != str(os.getpid()):
        return
    interval_s = int(os.environ.get("WATCHDOG_USEC") or 0) / 1e6
    while interval_s:
        notify("WATCHDOG=1")
        await asyncio.sleep(interval_s / 3)
