"""Keeps what the service learnt about each app (detector/app_rate.py), on each timeline.

An app gets a record when its first answers or hints arrive. A replay learns for itself alone, so it
gives the same alerts at any time. If there are too many apps, the one that taught nothing for the
longest time is dropped, those of replays first.
"""

from collections.abc import Iterator, Sequence
from typing import Final

from gaia.command.v1 import metrics_record_pb2

from gaia_grpc.state.base.context import Context
from gaia_grpc.state.base.snapshot import Frozen, Part, records_section
from gaia_grpc.state.detector.app_rate import SENT_BY, AppRate, outcome_after
from gaia_grpc.state.detector.patterns import Touched
from gaia_grpc.state.models import any_1
from gaia_grpc.state.windows.packing import MICRO
from gaia_grpc.state.windows.student_window import StudentWindow
from gaia_grpc.state.windows.timelines import LIVE

MOST_APPS: Final = 1_000

type Place = tuple[str, str]
"""(timeline_id, app_name)."""
UNKNOWN: Final = AppRate(round(any_1.MODEL.base_rate * MICRO))
"""An app that has sent nothing yet. Never changed."""


class AppRates:
    """The records by timeline and app."""

    def __init__(self, context: Context) -> None:
        self._context = context
        self._rates: dict[Place, AppRate] = {}
        self._frozen = Frozen(self._rates, _encode)
        self.parts: Sequence[Part] = (records_section("app_rate", self._frozen, self._load),)

    def get(self, timeline_id: str, app_name: str) -> AppRate:
        """Returns the rates of one app."""
        return self._rates.get((timeline_id, app_name), UNKNOWN)

    def live(self) -> Iterator[tuple[str, AppRate]]:
        """The apps of live metrics, by name."""
        for timeline_id, app_name in sorted(self._rates):
            if timeline_id == LIVE:
                yield app_name, self._rates[timeline_id, app_name]

    def note(self, timeline_id: str, app_name: str, touched: Touched) -> bool:
        """Remembers what an app sends; returns whether there are answers or hints among it."""
        sent = 0
        for name, _, _ in touched:
            sent |= SENT_BY.get(name, 0)
        if not sent:
            return False
        place = (timeline_id, app_name)
        app = self._rates.get(place)
        if app is None:
            self._make_room()
            self._frozen.changing(place)
            app = self._rates[place] = AppRate(UNKNOWN.rate_micro)
        if app.sends | sent != app.sends:
            self._frozen.changing(place)
            app.sends |= sent
            app.changed_ms = self._context.now_ms
        return True

    def learn(self, window: StudentWindow, from_ms: int, confidence_micro: int) -> None:
        """Compares an estimate with the 5 minutes that followed."""
        outcome = outcome_after(window, from_ms)
        place = (window.timeline_id, window.key[1])
        app = self._rates.get(place)
        if outcome is not None and app is not None:
            self._frozen.changing(place)
            app.learn(confidence_micro, outcome)
            app.changed_ms = self._context.now_ms

    def end_timeline(self, timeline_id: str) -> None:
        """Drops the apps of a timeline that is dropped."""
        for place in [place for place in self._rates if place[0] == timeline_id]:
            self._drop(place)

    def _make_room(self) -> None:
        if len(self._rates) >= MOST_APPS:
            self._context.work.spent_us += MOST_APPS // 2
            self._drop(min(self._rates, key=self._rank))

    def _rank(self, place: Place) -> tuple[bool, int, Place]:
        return place[0] == LIVE, self._rates[place].changed_ms, place

    def _drop(self, place: Place) -> None:
        self._frozen.changing(place)
        del self._rates[place]

    def _load(self, data: bytes) -> None:
        stored = metrics_record_pb2.AppRateRecord.FromString(data)
        place = (stored.timeline_id, stored.app_name)
        if place in self._rates:
            raise ValueError(f"the app {place} is there twice")
        self._rates[place] = AppRate(
            stored.rate_micro,
            stored.shift_micro,
            stored.sends,
            stored.outcomes,
            stored.changed_ms,
        )


def _encode(place: Place, app: AppRate) -> bytes:
    return metrics_record_pb2.AppRateRecord(
        timeline_id=place[0],
        app_name=place[1],
        rate_micro=app.rate_micro,
        shift_micro=app.shift_micro,
        sends=app.sends,
        outcomes=app.outcomes,
        changed_ms=app.changed_ms,
    ).SerializeToString(deterministic=True)
