"""/sdk/v1/: the files of the JavaScript SDK, for script tags and modules of any site."""

import gzip
import hashlib
from pathlib import Path
from typing import Final

from gaia_grpc.errors import NotFoundError
from gaia_grpc.web.doors.exchange import Exchange

FOLDER: Final = Path(__file__).parent.parent / "sdk"
PREFIX: Final = "/sdk/v1/"
CACHE: Final = "max-age=300, stale-if-error=86400"
"""A class loads the script at once, and an upgrade reaches it within a lesson."""


class ScriptDoor:
    """Serves the scripts in `FOLDER`, as they were when the process started."""

    def __init__(self) -> None:
        self._files: dict[str, tuple[bytes, bytes, str]] = {}
        for file in (*FOLDER.glob("*.js"), *FOLDER.glob("*.mjs")):
            text = file.read_bytes()
            tag = f'W/"{hashlib.sha256(text).hexdigest()[:16]}"'
            self._files[PREFIX + file.name] = text, gzip.compress(text), tag

    async def __call__(self, exchange: Exchange) -> None:
        exchange.require_method("GET", "HEAD")
        if exchange.path not in self._files:
            raise NotFoundError(f"no such file; there are {', '.join(sorted(self._files))}")
        text, packed, tag = self._files[exchange.path]
        headers = [("ETag", tag), ("Cache-Control", CACHE), ("Vary", "Accept-Encoding")]
        if tag in exchange.header("if-none-match"):
            await exchange.answer(304, headers=headers)
            return
        if "gzip" in exchange.header("accept-encoding"):
            text = packed
            headers.append(("Content-Encoding", "gzip"))
        await exchange.answer(200, text, "text/javascript; charset=utf-8", headers)
