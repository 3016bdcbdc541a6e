"""`gaia limits` and `gaia budgets` on real peers."""

import json

from gaia_grpc.cli.output import money_text
from gaia_grpc.client import connect_blocking


def test_a_limit_keeps_the_bounds_that_are_not_given(gaia):
    assert gaia("limits", "set", "key", "--requests", "120", "--max-running", "4")[0] == 0
    gaia("limits", "set", "key", "--max-running", "0", "--output-tokens", "900")
    [limit] = json.loads(gaia("limits", "--json")[1])["limits"]
    assert limit.pop("status")["state"] == "LIMIT_STATE_OPEN"
    assert limit == {"name": "key", "requestsPerMinute": "120", "outputTokensPerMinute": "900"}
    assert gaia("limits", "set", "key", "--requests", "-1")[0] == 2
    assert gaia("limits", "remove", "key")[:2] == (0, "removed the limit key\n")
    code, _, error = gaia("limits", "remove", "key")
    assert (code, "no limit 'key'" in error) == (1, True)
    assert gaia("limits")[1] == "no limits\n"


def test_a_budget_keeps_its_period_unless_it_is_given(gaia):
    def budget(*arguments):
        found = json.loads(gaia("budgets", "set", "oak", *arguments, "--json")[1])
        return found["capMicros"], found.get("period")

    assert budget("20", "--per", "30d") == ("20000000", "2592000s")
    assert budget("0.29") == ("290000", "2592000s")
    assert "oak 0.29 0.00 0.00 0 30d" in " ".join(gaia("budgets")[1].split())
    assert budget("5", "--per", "never") == ("5000000", None)
    for cap in ("20€", "nan", "1e30", "1,50"):
        code, _, error = gaia("budgets", "set", "oak", cap)
        assert (code, "write it like 20 or 0.50" in error) == (2, True)
    assert "budget.period" in gaia("budgets", "set", "oak", "1", "--per", "0s")[2]
    assert gaia("budgets", "remove", "oak")[:2] == (0, "oak has no budget now\n")


def test_the_sdk_corrects_what_was_spent(shared_cluster):
    with connect_blocking(shared_cluster.addresses) as client:
        client.budgets.put("ash", cap=1)
        assert client.budgets.correct("ash", 0.25).budget.status.spent_micros == 250_000
        client.budgets.delete("ash")


def test_an_operator_corrects_what_was_spent(gaia):
    gaia("budgets", "set", "elm", "20")
    assert "elm 20.00 3.25 0.00" in " ".join(gaia("budgets", "correct", "elm", "3.25")[1].split())
    assert "SPENT: '3,25' is no number" in gaia("budgets", "correct", "elm", "3,25")[2]
    gaia("budgets", "remove", "elm")
    assert "no budget 'elm'" in gaia("budgets", "correct", "elm", "0")[2]


def test_money_has_two_decimals_or_as_many_as_it_needs():
    assert [money_text(each) for each in (0, 1, 1_500_000, 2_125_000)] == [
        "0.00", "0.000001", "1.50", "2.125",
    ]  # fmt: skip
