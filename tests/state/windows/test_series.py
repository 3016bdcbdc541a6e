"""The metrics of one type in the order of time."""

import random
from array import array

from gaia_grpc.state.windows.codec import encode_window
from gaia_grpc.state.windows.packing import MICRO
from gaia_grpc.state.windows.series import Series
from gaia_grpc.state.windows.student_window import StudentWindow


def test_a_range_of_ones_is_known_whatever_came_before_it() -> None:
    draw = random.Random(5)
    seen = {True: 0, False: 0}
    for _ in range(200):
        series = Series()
        for step in range(40):
            begin_ms = max(step * 10 - draw.choice([0, 0, 0, 25]), 0)
            times = [begin_ms + draw.randrange(10) for _ in range(draw.randint(1, 5))]
            odd = draw.random() < 0.1
            values = array("q", [draw.choice([0, 2 * MICRO]) if odd else MICRO for _ in times])
            series.extend(times, values)
            if draw.random() < 0.1:
                series.cut(series.times[len(series.times) // 2])
            first, last = sorted(draw.randrange(len(series.times) + 1) for _ in range(2))
            truth = set(series.values[first:last]) <= {MICRO}
            assert series.all_ones(first, last) == truth
            seen[truth] += 1
    assert min(seen.values()) > 500


def test_batches_that_overlap_keep_each_value_at_its_time():
    draw, series, sent = random.Random(3), Series(), []
    for now_ms in range(0, 2_000, 5):
        times = [now_ms - draw.randrange(draw.choice([9, 9, 9, 200])) for _ in range(3)]
        values = [now_ms if draw.random() < 0.05 else MICRO for _ in times]
        series.extend(times, array("q", values))
        sent += zip(times, values, strict=True)
    assert list(series.times) == sorted(series.times)
    assert sorted(zip(series.times, series.values, strict=True)) == sorted(sent)


def test_a_copy_shares_the_columns_and_no_change_reaches_it():
    draw, window, copies = random.Random(7), StudentWindow("", ("ana", "math")), []
    series = window.series["key"] = Series()

    def extend(now_ms):
        times = [now_ms - draw.choice([0, 0, 0, 15, 900]) + draw.randrange(10)] * 5
        series.extend(times, array("q", [draw.choice([MICRO, now_ms]) for _ in times]))

    changes = {
        "extend": extend,
        "cut": lambda now_ms: series.cut(now_ms - 1_000),
        "remove_one": lambda _: series.remove_one(draw.choice(series.times or [0])),
    }
    methods = {name for name, each in vars(Series).items() if callable(each) and name[0] != "_"}
    assert methods - {"all_ones", "copy", "is_cut", "range"} == {*changes}, "add the new change"
    for now_ms in range(1_000, 20_000, 10):
        if draw.random() < 0.3:
            copies.append((window.copy(), [*encode_window(window)]))
            assert copies[-1][0].series["key"].times is series.times
        draw.choice([*changes.values()])(now_ms)
    assert all([*encode_window(copied)] == at_rest for copied, at_rest in copies)
