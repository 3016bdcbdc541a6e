"""A follower counts as behind by what the leader has applied, and does not flap."""

from itertools import groupby

from gaia_grpc.node.loop.apply_lag import BEHIND_S, FIRST_WAIT_S, LONGEST_WAIT_S, ApplyLag

STEP_S = 0.1


def follow(lags_s):
    """The leader applies ten entries a second. Returns whether the peer is behind, at each step."""
    lag, behind, applied = ApplyLag(), [], 0
    lag.note_loading(is_restoring=False, has_entries=False)
    for step, lag_s in enumerate(lags_s):
        applied = max(applied, step - round(lag_s / STEP_S))
        lag.note_leader(step, step * STEP_S)
        lag.check(applied, step * STEP_S)
        behind.append(lag.is_behind)
    return behind


def spans_s(behind):
    return [round(len(list(steps)) * STEP_S) for value, steps in groupby(behind) if value]


def test_a_steady_small_lag_is_healthy_and_a_growing_one_is_not():
    assert not any(follow([BEHIND_S - 0.2] * 100))
    behind = follow([step * STEP_S / 2 for step in range(1000)])
    assert BEHIND_S < behind.index(True) * STEP_S / 2 < BEHIND_S + 0.5
    assert all(behind[behind.index(True) :])


def test_a_lag_around_the_limit_does_not_flap():
    behind = follow(([BEHIND_S + 1] * 20 + [BEHIND_S - 1] * 20) * 20)
    assert [value for value, _ in groupby(behind)] == [False, True]


def test_a_peer_that_falls_behind_again_must_keep_up_for_longer():
    waits_s = spans_s(follow(([9] * 25 + [0] * 700) * 5))
    assert waits_s == [FIRST_WAIT_S, 8, 32, LONGEST_WAIT_S, LONGEST_WAIT_S]
    assert spans_s(follow(([9] * 25 + [0] * 7000) * 2)) == [FIRST_WAIT_S] * 2


def test_a_pause_of_the_process_is_no_lag():
    lag = ApplyLag()
    lag.note_loading(is_restoring=False, has_entries=False)
    lag.note_leader(7, 0.0)
    lag.check(6, 60.0)
    lag.check(7, 60.01)
    assert not lag.is_behind
    for index in range(8, 20):
        lag.note_leader(index, 60.0 * index)
        lag.check(index - 1, 60.0 * index + 30)
        lag.check(index, 60.0 * index + 30.01)
        assert not lag.is_behind


def test_a_flood_of_reports_does_not_hide_the_oldest():
    lag = ApplyLag()
    lag.note_loading(is_restoring=False, has_entries=False)
    for index in range(1, 3_000):
        lag.note_leader(index, index / 1_000)
        lag.check(0, index / 1_000)
    assert lag.is_behind


def test_it_is_behind_from_its_start_or_a_snapshot_until_it_has_applied_its_log():
    lag, seen = ApplyLag(), []
    for is_restoring, has_entries in [(0, 1), (0, 0), (0, 1), (1, 1), (0, 1), (0, 0)]:
        lag.note_loading(is_restoring=bool(is_restoring), has_entries=bool(has_entries))
        seen.append(lag.is_behind)
    assert seen == [True, False, False, True, True, False]
