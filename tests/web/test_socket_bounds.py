"""No action of the socket takes more than its share of a web process."""

import asyncio
import json
import math
from types import SimpleNamespace

import pytest
from gaia.answer.v1.answer_pb2 import Question

from gaia_grpc.errors import InvalidArgumentError
from gaia_grpc.web import actions, socket
from gaia_grpc.web.messages import Request
from gaia_grpc.web.shares import Shares
from gaia_grpc.web.signin.names import Names

IDS = dict.fromkeys(("classroom_id", "set_id", "question_id", "alert_id", "text", "title"), "a")
KIM = SimpleNamespace(role="teacher", teacher_id="kim", only_reads=False, credential="")
MANY, MANY_WORDS = [""] * 2_001, dict.fromkeys(map(str, range(2_001)), "")


class NoCluster:
    def __getattr__(self, name):
        return self

    def __call__(self, *arguments, **options):
        pytest.fail("the action has reached the cluster")


@pytest.mark.parametrize(
    ("names", "field", "value"),
    [
        ("write_set put_set", "questions", [{}] * 201),
        ("write_set put_set", "questions", [{"text": "'" + "1" * 32_000 + "x"}]),
        ("write_set put_set", "questions", [{"references": [""] * 200}] * 50),
        ("export_set export_lessons read_set", "words", MANY_WORDS),
        ("export_set export_lessons", "order", MANY),
        ("read_names", "others", MANY),
        ("put_seats free_names", "student_ids", MANY),
        ("put_own_class", "add_names", MANY),
        ("put_own_class", "names", MANY_WORDS),
        ("put_question", "references", MANY),
        ("mark_answers", "answer_ids", MANY),
        ("snooze", "seconds", math.nan),
        ("snooze", "seconds", 1e300),
    ],
)
async def test_too_much_is_refused_before_any_work(names, field, value):
    for name in names.split():
        request = Request({**IDS, "do": name, "verdict": "wrong", field: value})
        with pytest.raises(InvalidArgumentError, match=f"{field}.* at most"):
            await actions.act(NoCluster(), KIM, request, Names(), None)


def test_the_largest_set_is_within_the_bounds():
    lists = {"references": ["a"] * 20, "rubric": ["b"] * 8, "choices": ["c"] * 6}
    others = {each.name: None for each in Question.DESCRIPTOR.fields}
    request = Request({"questions": [others | lists | {"text": "x" * 2_000}] * 50})
    assert len(request.records("questions", Question)) == 50


def test_a_flood_of_text_slows_only_its_sender():
    shares = Shares(lambda: 0.0)
    assert [shares.count_text("kim", 4_000_000) for _ in range(4)] == [0, 0, 2, 6]
    assert shares.count_text("lee", 1_500_000) == 0


async def test_an_export_waits_only_for_those_of_its_own_visitor(monkeypatch):
    running, together = [], []

    async def export(client, request, names):
        running.append(who := request.text("who"))
        await asyncio.sleep(0)
        together.append(sorted(running))
        running.remove(who)
        return {}

    async def send_text(text):
        assert json.loads(text)["type"] == "done"

    monkeypatch.setitem(actions.READINGS, "export_set", export)
    site = SimpleNamespace(cells=NoCluster(), names=Names(), shares=Shares(), config=None)
    line = SimpleNamespace(application_state=socket.WebSocketState.CONNECTED, send_text=send_text)
    talks = {who: socket._Conversation(site, line) for who in ("kim", "lee")}
    async with asyncio.TaskGroup() as group:
        for who in ("kim", "kim", "kim", "lee"):
            group.create_task(talks[who]._act(KIM, "x", Request({"do": "export_set", "who": who})))
    assert (len(together), max(together, key=len)) == (4, ["kim", "lee"])
