"""What a window keeps from one read to the next never outlasts a change.

Each test reads, changes and reads again. A twin that was never read has the right answer.
"""

from array import array
from itertools import product

import pytest

from gaia_grpc.state.base.commands import FEATURE_LEVEL
from gaia_grpc.state.windows.falls import FallSearch
from gaia_grpc.state.windows.packing import MICRO
from gaia_grpc.state.windows.rolling import RollingSum
from gaia_grpc.state.windows.spellings import Spellings
from gaia_grpc.state.windows.student_window import StudentWindow
from tests.state.access.school import with_class
from tests.state.metrics.lessons import ROOM
from tests.state.snapshot_checks import restored, whole

END_MS, WINDOW_MS = 10_000, 1_000
CUT_MS = END_MS - 2 * WINDOW_MS


def add(window, metric_type, *metrics):
    """Adds metrics as (time_ms, value)."""
    values = array("q", [value * MICRO for _, value in metrics])
    window.add(metric_type, [time_ms for time_ms, _ in metrics], values, CUT_MS)


def new_window():
    window = StudentWindow(spellings=Spellings(lambda: FEATURE_LEVEL))
    add(window, "error", (9_200, 3), (9_400, 1), (9_600, 1), (9_700, 1))
    add(window, "wrong", (9_500, 1))
    add(window, "mistake", (7_000, 2))
    window.omit("error", 9_300, 4, 1, CUT_MS)
    return window


CHANGES = {
    "a newer metric": lambda window: add(window, "error", (9_900, 5)),
    "a newer 1": lambda window: add(window, "error", (9_800, 1)),
    "a late metric": lambda window: add(window, "error", (9_650, 7)),
    "a late 1": lambda window: add(window, "error", (9_100, 1)),
    "metrics at both ends": lambda window: add(window, "error", (9_000, 11), (END_MS, 13)),
    "metrics around the end": lambda window: add(window, "error", (9_950, 31), (10_100, 17)),
    "a metric of the future": lambda window: add(window, "error", (10_100, 17)),
    "a new spelling": lambda window: add(window, "Error", (9_550, 19)),
    "the type of one metric": lambda window: add(window, "wrong", (9_450, 23)),
    "the type of an old metric": lambda window: add(window, "mistake", (9_350, 29)),
    "one of several removed": lambda window: window.remove_one("error", 9_600),
    "the last of its type removed": lambda window: window.remove_one("wrong", 9_500),
    "more missing metrics": lambda window: window.omit("error", 9_300, 2, 1, CUT_MS),
    "a missing type": lambda window: window.omit("hint", 9_750, 6, 1, CUT_MS),
    "a sweep": lambda window: window.sweep(CUT_MS, WINDOW_MS),
    "a sweep while the window was shorter": lambda window: window.sweep(9_450, WINDOW_MS),
}


def summaries(window, end_ms):
    return window.summaries(end_ms, WINDOW_MS)


def spellings(window, _):
    return [list(each.times) for each in window.series_of(("error", "mistake"))]


def sums_of_the_window(window, end_ms):
    sums = {}
    for name, series in window.series.items():
        rolling = window.rolling.setdefault((name, 0, WINDOW_MS), RollingSum(list))
        sums[name] = rolling.over(series, end_ms - WINDOW_MS, end_ms)
    return sums


def sums_of_the_series(window, end_ms):
    return {
        name: each.rolling.setdefault(list, RollingSum(list)).over(each, end_ms - WINDOW_MS, end_ms)
        for name, each in window.series.items()
    }


def ones(window, _):
    series = window.series["error"]
    count = len(series.times)
    return [series.all_ones(first, count) for first in range(count)]


READS = [summaries, spellings, sums_of_the_window, sums_of_the_series, ones]


@pytest.mark.parametrize("read", READS)
def test_a_read_sees_any_two_changes_since_earlier_reads(read):
    seen = []
    for names in product(CHANGES, repeat=2):
        window, twin = new_window(), new_window()
        for name in names:
            read(window, END_MS)
            CHANGES[name](window)
            CHANGES[name](twin)
        seen.append(read(twin, END_MS))
        assert read(window, END_MS) == seen[-1], names
    assert any(each != seen[0] for each in seen)


@pytest.mark.parametrize("read", [summaries, sums_of_the_window])
def test_a_read_sees_time_go_on_and_back(read):
    def changed_window():
        window = new_window()
        add(window, "error", (10_100, 17))
        window.omit("hint", 10_050, 6, 1, CUT_MS)
        return window

    # Each is the last time before, or the first after, a metric or a mark enters or leaves.
    ends_ms = [10_049, 10_050, 10_099, 10_100, 10_199, 10_200, 10_299, 10_300, 11_049, 11_050]
    expected = {end_ms: read(changed_window(), end_ms) for end_ms in ends_ms}
    for first_ms, second_ms in product(ends_ms, repeat=2):
        window = changed_window()
        read(window, first_ms)
        assert read(window, second_ms) == expected[second_ms], first_ms


def test_each_method_of_a_window_that_changes_it_is_among_the_changes():
    methods = {name for name, each in vars(StudentWindow).items() if callable(each)}
    reads = {"copy", "measure", "ranges", "series_of", "summaries"}
    changes = {name for name in methods - reads if not name.startswith("_")}
    assert changes == {"add", "omit", "remove_one", "sweep"}, "add the new one to CHANGES"


def test_a_swept_type_leaves_no_sums_behind():
    window = new_window()
    sums_of_the_window(window, END_MS)
    window.sweep(CUT_MS, WINDOW_MS)
    assert sorted(name for name, _, _ in window.rolling) == ["error", "wrong"]


def test_other_spellings_are_read_as_soon_as_the_feature_level_allows_it():
    window, level = new_window(), 0
    window.spellings = Spellings(lambda: level)
    assert len(window.series_of(("error",))) == 1
    level = FEATURE_LEVEL
    assert len(window.series_of(("error",))) == 2


@pytest.mark.parametrize(("oldest_ms", "is_current"), [(9_701, True), (9_700, False)])
def test_the_search_for_falls_gets_its_own_new_values_and_notices_a_late_one(oldest_ms, is_current):
    window = new_window()
    search = window.falls = FallSearch(window.series["error"], 2, WINDOW_MS)
    search.feed([(9_700, -MICRO)], 0, MICRO)
    add(window, "wrong", (9_100, 2))
    add(window, "error", (9_800, 3))
    assert (search.take_new(), search.take_new()) == ([(9_800, 3 * MICRO)], [])
    add(window, "error", (9_900, 4), (oldest_ms, 5))
    add(window, "error", (9_950, 6))
    assert search.is_current(9_950) == is_current


COMMANDS = {
    "metric": lambda school: school.errors(3),
    "new type": lambda school: school.publish([("hint", 2, school.now_ms)]),
    "missing metrics": lambda school: school.omit(("error", 4, school.now_ms)),
    "new app": lambda school: school.errors(0, app="math"),
    "other classroom": lambda school: school.errors(0, classroom_id="room-2"),
    "time": lambda school: school.advance(295_000),
    "shorter window": lambda school: school.do(
        update_settings={"changes": [{"name": "metrics.window", "value": "1m"}]}
    ),
    "deleted student": lambda school: school.do(delete_student_data={"student_id": "ana"}),
    "deleted classroom": lambda school: school.do(delete_classroom={"classroom_id": ROOM}),
}


@pytest.mark.parametrize("command", COMMANDS)
def test_a_peer_that_was_read_before_a_command_answers_like_a_restored_one(command):
    def read():
        timelines = school.metrics_table()._timelines
        rooms = [school.windows(room) for room in (ROOM, "room-2")]
        return rooms, timelines.window_count, timelines.size_bytes

    school = with_class()
    school.errors(10, 2)
    school.errors(1, student="ben")
    before = read()
    COMMANDS[command](school)
    after = read()
    school.machine = restored(whole(school.machine))
    assert before != after == read()
