"""Ends reference cycles of asyncio, which a peer may have frozen (`node/collecting.py`)."""

from __future__ import annotations

import asyncio

_OWN_METHODS = ("_read_ready_cb", "_write_ready")


def free_transport(transport: asyncio.BaseTransport) -> None:
    """Drops the methods of itself that a closed transport keeps. One of uvloop has none."""
    if transport.is_closing():
        for name in _OWN_METHODS:
            if hasattr(transport, name):
                setattr(transport, name, None)
