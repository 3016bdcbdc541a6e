"""The place of one student, from what the tabs of her page tell this process.

A tab posts its place when that changes, and repeats it in a header of each GetWork that waits. So
a process that has just started knows all places once the pages are back.
"""

import json
from dataclasses import dataclass
from typing import Final, NamedTuple

from gaia_grpc.common.ids import is_plain_id
from gaia_grpc.errors import InvalidArgumentError

SILENCE_S: Final = 40.0
"""A page asks again after 25 s."""
RETURN_S: Final = 5.0
"""A page that has left its wait may only be reloading."""
KEPT_TABS: Final = 4
KEPT_WRITING: Final = 10
FORM: Final = 'a place is {"questionId": ID, "writing": [ID], "tab": ID, "serial": NUMBER}'


class Told(NamedTuple):
    """One message of a tab. `serial` counts its messages to all web processes; 0 is no count."""

    question_id: str = ""
    writing: tuple[str, ...] = ()
    tab: str = ""
    serial: int = 0


class Place(NamedTuple):
    """A student's place, as the cluster gets it."""

    question_id: str = ""
    writing: tuple[str, ...] = ()
    hold_key: str = ""
    online: bool = True


def read_place(text: str | bytes) -> Told:
    """Raises `InvalidArgumentError`, also for an id that would spoil a whole report."""
    try:
        given = {"questionId": "", "writing": [], "tab": "", "serial": 0} | json.loads(text)
    except ValueError, RecursionError, TypeError:
        raise InvalidArgumentError(FORM) from None
    match given:
        case {"questionId": str(at), "writing": list(ids), "tab": str(tab), "serial": int(serial)}:
            ids = ids[:KEPT_WRITING]
            named = [*ids, *filter(None, (at, tab))]
            if all(isinstance(each, str) and is_plain_id(each) for each in named):
                return Told(at, tuple(sorted(set(ids))), tab, serial)
    raise InvalidArgumentError(FORM)


@dataclass(slots=True)
class Tab:
    """One open page."""

    place: Place
    serial: int = 0
    until_s: float = 0.0
    waits: int = 0
    has_left: bool = False
    was_elsewhere: bool = False
    """Whether another web process got the message before its last one."""


class Student:
    """She is where she has moved last, and online while any of her tabs is."""

    __slots__ = ("last", "reported", "tabs")

    def __init__(self) -> None:
        self.tabs: dict[str, Tab] = {}
        """In the order of their last moves."""
        self.last = Place()
        self.reported: Place | None = None
        """None if the cluster may have another place."""

    def hear(self, told: Told | None, hold_key: str, now_s: float) -> Tab:
        """Takes a sign of life. Without `told` the place stays."""
        name, tabs = told.tab if told else "", self.tabs
        if hold_key:
            self._drop([at for at in tabs if tabs[at].place.hold_key not in ("", hold_key)])
        tab = tabs.setdefault(name, Tab(Place(hold_key=hold_key)))
        tab.until_s, tab.has_left = now_s + SILENCE_S, False
        if told and told.serial >= tab.serial:
            # Twice, since the other process's report may arrive after our first one.
            was_elsewhere = told.serial > tab.serial + 1
            if was_elsewhere or tab.was_elsewhere:
                self.reported = None
            tab.serial, tab.was_elsewhere = told.serial, was_elsewhere
            if (place := Place(told.question_id, told.writing, hold_key)) != tab.place:
                tab.place = place
                tabs[name] = tabs.pop(name)
        self._drop(list(tabs)[:-KEPT_TABS])
        return tab

    def end_hold(self, hold_key: str) -> None:
        """Forgets the tabs of a hold. The cluster has removed its place."""
        self._drop([at for at, tab in self.tabs.items() if tab.place.hold_key == hold_key])
        self.reported = None

    def expire(self, now_s: float) -> bool:
        """Forgets the silent tabs; returns whether there were any."""
        silent = [at for at, tab in self.tabs.items() if tab.until_s <= now_s]
        self._drop(silent)
        return bool(silent)

    def _drop(self, names: list[str]) -> None:
        for name in names:
            self.last = self.tabs.pop(name).place

    def news(self) -> Place | None:
        """Returns the place, if the cluster should get it."""
        if not self.tabs:
            return self.last._replace(online=False)
        # A tab that has left may be at another process, whose report this one must not replace.
        here = [tab.place for tab in self.tabs.values() if not tab.has_left]
        return here[-1] if here and here[-1] != self.reported else None
