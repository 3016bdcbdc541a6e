"""Time slots of browsers and gathered answers, with a clock and a load that the test sets."""

import asyncio
from collections import Counter
from types import SimpleNamespace

import pytest

from gaia_grpc.web.cells import open_cell
from gaia_grpc.web.doors import pacing
from tests.support.doors import PUBLISH, batch, fetch, open_doors
from tests.support.ports import free_port


class Server:
    def __init__(self, max_delay_ms=2_750):
        self.now_s = self.cpu_s = 0.0
        self.period_s = 1
        self.pacing = pacing.Pacing(lambda: max_delay_ms, lambda: self.now_s, lambda: self.cpu_s)

    def advance(self, seconds, load):
        self.now_s += seconds
        self.cpu_s += seconds * load

    def serve(self, browsers, load, class_size=25):
        """Lets each browser call once; returns their headers. `load` is that at a period of 1 s."""
        turns = [self.pacing.next_turn(f"c{n // class_size}", f"s{n}") for n in range(browsers)]
        self.period_s = int(turns[-1].partition("/")[2] or 1000) // 1000
        self.advance(self.period_s, min(load / self.period_s, 1))
        return turns

    def periods(self, browsers, load):
        return [self.serve(browsers, load) and self.period_s for _ in range(6)]

    async def count_waiting(self, answers, load):
        """Returns how many of one second's answers are held back."""
        calls = [asyncio.create_task(self.pacing.gather_answer()) for _ in range(answers)]
        await asyncio.sleep(0)
        waiting = sum(not each.done() for each in calls)
        await asyncio.gather(*calls)
        self.advance(1, load)
        return waiting


@pytest.mark.parametrize(
    ("browsers", "load", "max_delay_ms", "periods"),
    [
        (1_000, 5.0, 3_000, [1, 2, 3, 3, 3, 3]),
        (1_000, 0.41, 2_750, [1, 2, 2, 2, 2, 2]),
        (1_000, 0.3, 2_750, [1] * 6),
        (30, 5.0, 2_750, [1] * 6),
        (1_000, 5.0, 1_500, [1, 2, 2, 2, 2, 2]),
    ],
)
def test_load_stretches_the_period_without_oscillation(browsers, load, max_delay_ms, periods):
    assert Server(max_delay_ms).periods(browsers, load) == periods


def test_the_period_shrinks_with_the_load_and_is_reset_by_a_break():
    server = Server()
    server.periods(1_000, 5.0)
    assert server.periods(1_000, 0.1) == [3, 2, 1, 1, 1, 1]
    server.periods(1_000, 5.0)
    server.advance(600, 0.0)
    assert server.periods(30, 0.1) == [1] * 6


def test_a_class_shares_a_slot_and_the_slots_are_even(monkeypatch):
    monkeypatch.setattr(pacing, "time", SimpleNamespace(time_ns=lambda: 123_000_000))
    one, other = Server(), Server()
    one.periods(750, 5.0)
    other.periods(750, 5.0)
    turns = one.serve(750, 5.0)
    assert len(set(turns[:25])) == 1
    assert set(Counter(turns).values()) == {25}
    assert other.serve(750, 5.0) == turns
    one.serve(1_000, 5.0, class_size=1_000)
    assert max(Counter(one.serve(1_000, 5.0, class_size=1_000)).values()) < 80


@pytest.mark.parametrize(
    ("answers", "load", "max_delay_ms", "waiting"),
    [(70, 0.5, 1, 70), (70, 0.1, 1, 0), (30, 1.0, 1, 0), (70, 0.5, 0, 0)],
)
async def test_only_many_answers_at_a_busy_server_wait(answers, load, max_delay_ms, waiting):
    server = Server(max_delay_ms)
    assert await server.count_waiting(answers, load) == 0
    assert await server.count_waiting(answers, load) == waiting
    server.advance(10, 0.0)
    assert await server.count_waiting(answers, load) == 0


@pytest.mark.e2e
async def test_the_peers_setting_turns_the_slots_off():
    environment = {"GAIA_LIMITS_MAX_METRIC_DELAY_MS": "0"}
    async with open_doors(secure=True, environment=environment) as doors:
        given = await doors.get_pass(await doors.add_class("5b", "ana"), "ana", "5b")
        response = await fetch(doors.web, PUBLISH, batch(1), given)
        assert (response.status, response.headers["Gaia-Turn"]) == (200, None)


@pytest.mark.parametrize(("chosen", "used"), [("auto", "nghttp2"), ("grpcio", "grpcio")])
async def test_the_peers_are_reached_over_nghttp2_by_default(monkeypatch, chosen, used):
    monkeypatch.setenv("GAIA_TRANSPORT", chosen)
    async with open_cell([f"127.0.0.1:{free_port()}"]) as cell:
        assert cell.client.connection.transport == used
