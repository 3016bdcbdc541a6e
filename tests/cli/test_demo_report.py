"""The checks and timings that `gaia demo` prints at its end."""

from gaia_grpc.classroom.audit import row
from gaia_grpc.classroom.observe import quantiles
from gaia_grpc.classroom.school import ClassReport
from gaia_grpc.cli.demo_report import SECTIONS, print_report


def printed(capsys, *rows, **figures):
    print_report(ClassReport(list(rows), **figures))
    lines = capsys.readouterr().out.splitlines()
    assert [line for line in lines if len(line) > 80] == []
    return [" ".join(line.split()) for line in lines]


def test_each_check_of_a_large_class_takes_one_line(capsys):
    labels = {what: label for each in SECTIONS.values() for what, label in each.items()}
    lines = printed(capsys, *(row(what, 12_000_000, 12_000_000) for what in labels))
    assert [line for line in lines if line.startswith("ok")] == [
        f"ok {label} 12,000,000 12,000,000" for label in labels.values()
    ]
    assert lines[-1] == "All 21 checks passed."


def test_a_failed_check_shows_both_values_and_its_whole_note(capsys):
    note = "wrong: student-07/comprehension/response_time has 11 of 12, sum 48211.5 of 51873.2"
    lines = printed(
        capsys,
        row("count and sum of each (student, app, type)", "360 keys equal", "359 keys equal", note),
        row("peers with equal state hashes", 3, 3, "b8f51cb8"),
    )
    assert f"FAIL correct sums by student, app and metric 360 359 ({note})" in " ".join(lines)
    assert "(b8f51cb8)" not in lines
    assert lines[-1] == "1 of 2 checks failed."


def test_a_peer_that_is_down_is_named_although_the_others_agree(capsys):
    assert "(down: a:1)" in printed(capsys, row("peers with equal logs", 2, 2, "down: a:1"))


def test_a_check_without_a_label_is_shown_by_its_name(capsys):
    lines = printed(capsys, row("peers that answer", "at least 1", 0))
    assert "FAIL peers that answer at least 1 0" in lines


def test_a_latency_without_measurements_is_not_shown_as_zero(capsys):
    lines = printed(capsys, enqueue=quantiles([0.002, 0.004, 1.5]))
    assert "storing a written answer 4.0 ms 1,500.0 ms" in lines
    assert "grading a written answer - -" in lines
