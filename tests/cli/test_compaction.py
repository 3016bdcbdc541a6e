"""`gaia tasks delete` compacts the logs, which may hold tasks that have expired."""

import pytest

from gaia_grpc.cli import compaction


@pytest.mark.parametrize(("words", "code"), [("--type gone", 0), ("t-000000999999", 2)])
def test_a_deletion_that_matches_nothing_compacts_unless_it_is_a_dry_run(
    gaia, monkeypatch, words, code
):
    indexes = []
    monkeypatch.setattr(compaction, "compact_all", lambda _, index: indexes.append(index))
    assert (gaia("tasks", "delete", *words.split(), "--dry-run")[0], indexes) == (code, [])
    assert gaia("tasks", "delete", *words.split())[0] == code
    assert [index > 0 for index in indexes] == [True]
