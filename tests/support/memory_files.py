"""A file system in memory, for tests: it loses unsynced data, tears writes, fails and fills up.

The model (Rebello et al., ATC'20; Pillai et al., OSDI'14); only `draw` decides by chance:

- A write is visible at once, and durable after `sync` of that file. Of the unsynced writes a crash
  keeps any subset, each of them whole or as a prefix.
- Names (created, renamed, removed) become durable with `sync_names`. Of the others a crash keeps
  any prefix. So a rename may vanish, and a name may point to a file whose content was lost.
- After a failed sync the content stays visible, but never becomes durable, even if a second sync
  reports success.
- A full disk accepts a part of a write.
"""

import errno
import os
from collections.abc import Callable

type Draw = Callable[[int, int], int]
"""`draw(low, high)` returns a number between both, included; seeded by the simulation."""

type Hook = Callable[[str, str], None]
"""Called with (operation, name) before it happens. To inject a fault, it raises."""


def os_error(code: int) -> OSError:
    """Returns an `OSError` with the system's message."""
    return OSError(code, os.strerror(code))


class _Inode:
    def __init__(self, name: str) -> None:
        self.name = name
        self.content = bytearray()
        self.durable = bytearray()
        self.pending: list[tuple[int, bytes | None]] = []

    def change(self, offset_bytes: int, data: bytes | None) -> None:
        self.pending.append((offset_bytes, data))
        _change(self.content, offset_bytes, data)

    def sync(self) -> None:
        for offset_bytes, data in self.pending:
            _change(self.durable, offset_bytes, data)
        self.pending.clear()

    def crash(self, draw: Draw | None) -> None:
        for offset_bytes, data in self.pending:
            fate = 0 if draw is None else draw(0, 2)
            if fate == 2 and draw is not None and data is not None:
                data = data[: draw(0, len(data))]
            if fate:
                _change(self.durable, offset_bytes, data)
        self.pending.clear()
        self.content = bytearray(self.durable)


def _change(content: bytearray, offset_bytes: int, data: bytes | None) -> None:
    """Writes `data`; if that is None, cuts or pads the content at the offset."""
    if data is None:
        del content[offset_bytes:]
        content.extend(bytes(offset_bytes - len(content)))
        return
    if offset_bytes > len(content):
        content.extend(bytes(offset_bytes - len(content)))
    content[offset_bytes : offset_bytes + len(data)] = data


class MemoryFile:
    """A `File`. After a crash, files that were opened before can't be used."""

    def __init__(self, files: MemoryFiles, inode: _Inode) -> None:
        self._files = files
        self._inode = inode
        self._life = files.life
        self._open = True

    @property
    def size_bytes(self) -> int:
        self._check()
        return len(self._inode.content)

    def read(self, offset_bytes: int, size_bytes: int) -> bytes:
        """Returns the visible content; after `corrupt`, with the flipped bits."""
        self._check()
        return bytes(self._inode.content[offset_bytes : offset_bytes + size_bytes])

    def write(self, offset_bytes: int, data: bytes) -> None:
        """Writes the data; if the disk is full, only half of it."""
        self._check()
        self._files.step("write", self._inode.name)
        grows = offset_bytes + len(data) > len(self._inode.content)
        if self._files.full and grows:
            self._inode.change(offset_bytes, data[: len(data) // 2])
            raise os_error(errno.ENOSPC)
        self._inode.change(offset_bytes, data)

    def truncate(self, size_bytes: int) -> None:
        self._check()
        self._files.step("truncate", self._inode.name)
        self._inode.change(size_bytes, None)

    def sync(self) -> None:
        self._check()
        try:
            self._files.step("sync", self._inode.name)
        except OSError:
            self._inode.pending.clear()
            raise
        self._inode.sync()

    def close(self) -> None:
        self._open = False

    def _check(self) -> None:
        if not self._open or self._life != self._files.life:
            raise os_error(errno.EBADF)


class MemoryFiles:
    """`Files`. One object outlives the crashes of its peer, as a disk does."""

    def __init__(self) -> None:
        self.life = 0
        self.full = False
        self.failing = False
        self.hook: Hook | None = None
        self.operations = 0
        self._inodes: list[_Inode] = []
        self._names: dict[str, _Inode] = {}
        self._durable_names: dict[str, _Inode] = {}
        self._pending_names: list[tuple[str, _Inode | None]] = []
        self._groups: list[int] = []

    @property
    def where(self) -> str:
        return "memory"

    def names(self) -> list[str]:
        return sorted(self._names)

    def free_bytes(self) -> int | None:
        return 0 if self.full else None

    def create(self, name: str) -> MemoryFile:
        self.step("create", name)
        if self.full:
            raise os_error(errno.ENOSPC)
        inode = _Inode(name)
        self._inodes.append(inode)
        self._rename([(name, inode)])
        return MemoryFile(self, inode)

    def open(self, name: str, *, writable: bool = False) -> MemoryFile:
        return MemoryFile(self, self._inode(name))

    def rename(self, old: str, new: str) -> None:
        """Changes both names together, before and after a crash."""
        inode = self._inode(old)
        self.step("rename", new)
        inode.name = new
        self._rename([(old, None), (new, inode)])

    def remove(self, name: str) -> None:
        if name in self._names:
            self.step("remove", name)
            self._rename([(name, None)])

    def sync_names(self) -> None:
        try:
            self.step("sync_names", "")
        except OSError:
            self._pending_names.clear()
            self._groups.clear()
            raise
        self._keep(len(self._groups))

    # --- faults ----------------------------------------------------------------------------------

    def step(self, operation: str, name: str) -> None:
        """Counts an operation. `failing` and the hook may raise here, before anything changes."""
        self.operations += 1
        if self.failing:
            raise os_error(errno.EIO)
        if self.hook is not None:
            self.hook(operation, name)

    def crash(self, draw: Draw | None = None) -> None:
        """Simulates a power failure. Without `draw` all unsynced data is lost."""
        for inode in self._inodes:
            inode.crash(draw)
        self._keep(0 if draw is None else draw(0, len(self._groups)))
        self._pending_names.clear()
        self._groups.clear()
        self._names = dict(self._durable_names)
        self._inodes = [each for each in self._inodes if each in self._names.values()]
        for name, inode in self._names.items():
            inode.name = name
        self.full = self.failing = False
        self.life += 1

    def corrupt(self, name: str, offset_bytes: int, mask: int = 1) -> None:
        """Flips bits of one stored byte."""
        inode = self._inode(name)
        for content in (inode.content, inode.durable):
            if offset_bytes < len(content):
                content[offset_bytes] ^= mask

    # --- inside ----------------------------------------------------------------------------------

    def _inode(self, name: str) -> _Inode:
        try:
            return self._names[name]
        except KeyError:
            raise FileNotFoundError(errno.ENOENT, os.strerror(errno.ENOENT), name) from None

    def _rename(self, changes: list[tuple[str, _Inode | None]]) -> None:
        for name, inode in changes:
            _point(self._names, name, inode)
        self._pending_names += changes
        self._groups.append(len(changes))

    def _keep(self, groups: int) -> None:
        """Makes the first `groups` of the pending name changes durable."""
        for size in self._groups[:groups]:
            for name, inode in self._pending_names[:size]:
                _point(self._durable_names, name, inode)
            del self._pending_names[:size]
        del self._groups[:groups]


def _point(names: dict[str, _Inode], name: str, inode: _Inode | None) -> None:
    if inode is None:
        names.pop(name, None)
    else:
        names[name] = inode
