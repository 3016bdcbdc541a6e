"""A class that meets once a week, and a model of its scores that keeps every hand-in."""

import asyncio
import random
import time
from collections import defaultdict

import pytest
from gaia.answer.v1.answer_pb2 import SET_STATE_CLOSED, SET_STATE_OPEN

from gaia_grpc.cli.main import main
from gaia_grpc.errors import FailedPreconditionError
from gaia_grpc.testing import Cluster
from tests.web.sets.ice import QUESTIONS, SETTINGS

NAMES = ("Ana Berg", "Ben Özdemir", "Carla", "Dario", "Elif", "Finn")
TOPICS = (
    "Density", "Ice and water", "Salt water", "Floating", "Pressure", "Air", "Heat", "Melting",
    "Boiling", "Clouds", "Rain", "Rivers", "Tides", "Review",
)  # fmt: skip
SHIFTED = ("-m", "tests.support.shifted_peer")
DAY_S = 86_400
WEEKS, HOLIDAY, HOMEWORK_WEEK = 14, (6, 7), 5
ANA, BEN, FINN = NAMES[0], NAMES[1], NAMES[-1]


class WeeklyClass:
    """Each set has a choice, a number, a text and a free question, so it is out of 3."""

    def __init__(self, client):
        self.client, self.draw = client, random.Random(14)
        self.sets = []
        self.with_texts = set()
        """Titles of the sets whose answers can still be marked."""
        self.verdicts = defaultdict(dict)
        """By title and name, then by question: True, False, or None for an unmarked answer."""

    async def found(self):
        self.id = await self.client.own_classes.create("7a", NAMES, teacher_id="kim")
        members = (await self.client.joining.get(self.id)).members
        self.ids = {each.name: each.student_id for each in members}

    async def open_set(self):
        title = TOPICS[len(self.sets)]
        self.sets.append(
            await self.client.sets.put(self.id, title, QUESTIONS[1:], state=SET_STATE_OPEN)
        )
        return self.sets[-1]

    async def close(self, of_set):
        await self.client.sets.set_state(self.id, of_set.set_id, SET_STATE_CLOSED)

    async def hand_in(self, name, of_set, place, text, verdict):
        who = self.id, self.ids[name], "gaia"
        stored = await self.client.answers.submit(*who, of_set.question_ids[place], text)
        self.verdicts[of_set.title, name][place] = verdict
        return stored.answer_id

    async def works(self, name, of_set):
        """A student does some of a set, and the teacher marks most texts."""
        draw = self.draw
        is_right = draw.random() < 0.6
        await self.hand_in(
            name, of_set, 0, "It floats higher" if is_right else "It sinks", is_right
        )
        for text in draw.choice([[], ["92"], ["0.92"], ["92", "9.2", "0,92"]]):
            await self.hand_in(name, of_set, 1, text, text in ("0.92", "0,92"))
        if draw.random() < 0.7:
            verdict = draw.choice([True] * 6 + [False] * 3 + [None])
            answer_id = await self.hand_in(name, of_set, 2, "It is less dense", verdict)
            if verdict is not None:
                await self.client.answers.mark(self.id, [answer_id], verdict)

    def counts(self, title, name):
        """Returns the right and the unmarked questions; nothing if she has not done the set."""
        verdicts = list(self.verdicts.get((title, name), {}).values())
        return (verdicts.count(True), verdicts.count(None)) if verdicts else None

    def on_page(self, name):
        def text(title):
            if (counts := self.counts(title, name)) is None:
                return "not done"
            right, unmarked = counts
            if unmarked and title not in self.with_texts:
                return f"{right}/3 {unmarked} never marked"
            if unmarked and not right:
                return "not marked yet"
            return f"{right}/3 {unmarked} to mark" if unmarked else f"{right}/3"

        return [text(each.title) for each in self.sets]

    def in_file(self, name):
        return [
            each.replace("/3 ", " + ").replace("/3", "").replace("to mark", "not marked yet")
            for each in self.on_page(name)
        ]


def clock_of(week):
    """The last week is today, so that the browser's clock needs no moving."""
    return {"PEER_WALL_SHIFT_S": str((week - WEEKS + 1) * 7 * DAY_S)}


def past_cluster():
    """Returns a peer whose clock shows the first week."""
    return Cluster(1, settings=SETTINGS, program=SHIFTED, environment_of={"n1": clock_of(0)})


async def gaia(cluster, *words):
    assert await asyncio.to_thread(main, [*words, "--cluster", cluster.addresses[0]]) == 0


async def walk(cluster, term, stays_on):
    """A skip that is confirmed at once has the effect of a week in which the peer ran."""
    client = term.client
    for week in range(WEEKS):
        if week in HOLIDAY:
            continue
        if week:
            await cluster.aio.terminate("n1")
            cluster.set_environment("n1", clock_of(week))
            await cluster.aio.restart("n1")
            now_ms = (await client.joining.open(term.id)).end_ms - 15 * 60_000
            assert abs(now_ms / 1000 - time.time() - int(*clock_of(week).values())) < 600
            if stays_on:
                await gaia(cluster, "clock", "confirm", "--yes")
        if week == HOLIDAY[-1] + 1:  # the homework has outlasted the holiday
            await term.works(FINN, term.sets[-1])
        if week == HOLIDAY[-1] + 2:
            with pytest.raises(FailedPreconditionError, match="closed"):
                await term.hand_in(FINN, term.sets[HOMEWORK_WEEK], 3, "Late", None)
        today = await term.open_set()
        for name in NAMES[:-1] if week == HOMEWORK_WEEK else NAMES:
            if name == ANA or term.draw.random() < 0.85:
                await term.works(name, today)
        if week == WEEKS - 2:  # a student who comes late hands in only a text, which nobody marks
            await client.sets.remove_answers(term.id, today.set_id, term.ids[FINN])
            term.verdicts.pop((today.title, FINN), None)
            await term.hand_in(FINN, today, 2, "It is cold", None)
        if week == HOMEWORK_WEEK:
            await client.sets.assign(term.id, today.set_id, due_ms=now_ms + 22 * DAY_S * 1000)
        elif week:  # the first set is left open all term
            await term.close(today)
