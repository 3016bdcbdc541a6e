"""The messages of each task. This index follows from the tasks, so it is in no snapshot.

A message is a signal that came before its wait. A wait for a message names how many the task has
read, so the highest such number shows which are unread.
"""

from bisect import insort
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from typing import Any

from gaia_grpc.common.task_parts import MESSAGE_SUFFIX
from gaia_grpc.state.tasks.record import Task


@dataclass(slots=True)
class _Mailbox:
    messages: list[int] = field(default_factory=list)
    """Their task numbers, ascending."""
    waits: list[tuple[int, int]] = field(default_factory=list)
    """The read count and the task number of each, ascending."""


class Mailboxes:
    def __init__(self) -> None:
        self._by_scope: dict[str, dict[str, _Mailbox]] = {}
        """By the scope of the keys, then by name. Messages and their waits may differ in it."""

    def all_messages(self, parent: Task) -> Mapping[str, Sequence[int]]:
        mailboxes = self._by_scope.get(parent.message_scope, {})
        return {name: each.messages for name, each in mailboxes.items()}

    def messages(self, parent: Task, name: str) -> Sequence[int]:
        mailbox = self._by_scope.get(parent.message_scope, {}).get(name)
        return mailbox.messages if mailbox else ()

    def unread(self, parent: Task, name: str) -> Sequence[int]:
        return self.messages(parent, name)[self._last(parent, name)[0] :]

    def last_wait(self, parent: Task, name: str) -> int:
        """Returns the number of the newest wait with the highest read count, or 0."""
        return self._last(parent, name)[1]

    def _last(self, parent: Task, name: str) -> tuple[int, int]:
        mailbox = self._by_scope.get(parent.child_scope, {}).get(name)
        return mailbox.waits[-1] if mailbox and mailbox.waits else (0, 0)

    def count_unread(self, parent: Task) -> int:
        return len(self.backlog(parent, 0))

    def backlog(self, parent: Task, skipped: int) -> list[int]:
        """Returns the unread messages, without the first `skipped` of each mailbox, in no order."""
        found = list[int]()
        for name in self._by_scope.get(parent.message_scope, ()):
            found += self.unread(parent, name)[skipped:]
        return found

    def unread_before(self, parent: Task, signal: Task) -> int:
        """Returns the message before this newest signal, if no wait has asked for that; else 0."""
        key = signal.key[1] if signal.key else ""
        if not key.endswith(MESSAGE_SUFFIX):
            return 0
        messages = self.messages(parent, name := key.partition("/")[0])
        read_count, wait = self._last(parent, name)
        return messages[-2] if len(messages) - 1 > (read_count + 1 if wait else 0) else 0

    def add(self, wait: Task) -> None:
        if (place := self._place_of(wait)) is not None:
            insort(*place)

    def remove(self, wait: Task) -> None:
        if wait.key is None or (place := self._place_of(wait)) is None:
            return
        (numbers, number), scope, name = place, wait.key[0], wait.key[1].partition("/")[0]
        numbers.remove(number)
        mailboxes = self._by_scope[scope]
        if not mailboxes[name].messages and not mailboxes[name].waits:
            del mailboxes[name]
        if not mailboxes:
            del self._by_scope[scope]

    def _place_of(self, wait: Task) -> tuple[list[Any], Any] | None:
        """Returns the list for a message or a wait for one, and its item there."""
        scope, key = wait.key or ("", "")
        name, detail, *_ = *key.split("/"), ""
        if not detail:
            return None
        mailbox = self._by_scope.setdefault(scope, {}).setdefault(name, _Mailbox())
        if key.endswith(MESSAGE_SUFFIX):
            return mailbox.messages, wait.number
        return mailbox.waits, (int(detail), wait.number)
