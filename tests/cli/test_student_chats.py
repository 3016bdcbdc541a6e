"""Chats on the page to print."""

import asyncio
import re
from html import unescape

import pytest
from gaia.classroom.v1.student_data_pb2 import StudentData
from gaia.task.v1 import task_pb2

from gaia_grpc.app import App, Dialog, Signal, step
from gaia_grpc.cli.schools.student_chats import readable
from gaia_grpc.cli.schools.student_page import page_of
from gaia_grpc.client import Client, Fail, Worker, current_job
from gaia_grpc.common.task_parts import WAIT_TYPE, mailbox_wait_key, message_key, wait_key
from gaia_grpc.errors import TaskFailedError
from gaia_grpc.testing import Cluster

WICKED = '<script>"Zoë"</script> & {"a": 1}'
DAY_S = 86_400
app, tutor, verdict = App(), Dialog("tutor", str, reply=str), Signal("verdict", bool)


async def call_model() -> dict:
    return {"provider_url": "http://model.example"}


@app.task("look-up")
async def look_up(word: str) -> str:
    await step("model", call_model)
    return word.upper()


@app.flow("answer")
async def answer(history: list[str]) -> str:
    await step("model", call_model)
    if history[-1] == "Fail":
        current_job().write("Well,")
        raise Fail("no model")
    if history[-1] == "May I?":
        await look_up.map("tool", ["ice"])
        await verdict.wait(timeout=DAY_S)
    current_job().write(text := f"Reply {len(history)}")
    return text


@app.flow("chat")
async def chat(history: list[str]) -> None:
    turn = await tutor.next(timeout=DAY_S)
    reply = await turn.reply(answer, [*history, turn.message])
    return chat.continue_as_new([reply] if isinstance(reply, str) else history)


def rows(data, title):
    """Returns the rows of each table with this title, without their times."""
    page = page_of(data, [], "today")
    tables = re.findall(rf"<h2>{title}</h2><p>[^<]*</p><div.*?<tbody>(.*?)</tbody>", page, re.S)
    return [
        [
            tuple(map(unescape, re.findall(r"<td>(.*?)</td>", row)[1:]))
            for row in table.strip().splitlines()
        ]
        for table in tables
    ]


async def test_a_chat_is_its_messages_and_replies():
    async with Cluster(1) as cluster, Client.connect(cluster.addresses) as client:
        await app.register(worker := Worker(client, name="tutor", concurrency=4))
        async with worker, asyncio.timeout(50):
            handle = await chat.ensure("ana", [], student_id="ana")
            await (await handle.ask(tutor, WICKED)).result()
            with pytest.raises(TaskFailedError):
                await (await handle.ask(tutor, "Fail")).result()
            approved = await handle.ask(tutor, "May I?")
            await approved.send(verdict, True)
            await approved.result()
            await handle.ask(tutor, "May I?")
            data = await client.classrooms.export_student_data("ana")
    assert rows(data, "Chat") == [
        [
            ("Remembered", "Reply 2"),
            ("Message to tutor", WICKED),
            ("Reply", "Reply 1"),
            ("Message to tutor", "Fail"),
            ("Reply (failed)", "Well,"),
            ("Reply (failed)", "no model"),
            ("Message to tutor", "May I?"),
            ("Reply", "Reply 2"),
            ("Message to tutor", "May I?"),
            ("Reply (not finished)", "-"),
        ]
    ]
    assert rows(data, "Approvals and other signals")[0][0] == ("verdict", "no", "-", "true")
    assert rows(data, "Tasks")[0][0] == ("look-up", "ice", "-", "-", "ICE", "-")
    page = page_of(data, [], "today")
    assert not re.findall("<script|provider_url|message or wait|gaia wait", page)


def wait(task_id, key, **fields):
    return task_pb2.Task(
        task_id=task_id, task_type=WAIT_TYPE, parent_task_id="gone", idempotency_key=key, **fields
    )


def test_a_reply_follows_its_own_message_and_outlives_it():
    data = StudentData(
        tasks=[wait(each, message_key("m", each), result=f'"{each}?"'.encode()) for each in "bc"]
    )
    for each in "cab":
        done = {"state": task_pb2.TASK_STATE_COMPLETED, "result": f"{each}!".encode()}
        done["payload"] = f"about {each}".encode()
        data.tasks.add(task_id=f"to-{each}", parent_task_id="gone", **done)
        data.task_replies.add(task_id=f"to-{each}", message_key=message_key("m", each))
    assert [text for _, text in rows(data, "Chat")[0]] == ["b?", "b!", "c?", "c!", "about a", "a!"]


def flow(**fields):
    return task_pb2.Task(task_id="gone", task_type="chat", **fields)


def test_a_chat_whose_messages_have_all_expired_is_still_a_chat():
    idle = wait("a", mailbox_wait_key("tutor", 0, 0), state=task_pb2.TASK_STATE_SCHEDULED)
    data = StudentData(tasks=[flow(payload=b'["Why?", "Ice"]', round=2), idle])
    assert rows(data, "Chat") == [[("Remembered", "Why?"), ("Remembered", "Ice")]]
    assert rows(data, "Tasks") == []
    data.tasks[0].round = 0  # it has had no message
    assert (rows(data, "Chat"), len(rows(data, "Tasks"))) == ([], 1)


def test_a_chat_that_returns_its_state_prints_it_once():
    done = {"state": task_pb2.TASK_STATE_COMPLETED, "payload": b'["Ice"]', "result": b'["Ice"]'}
    data = StudentData(tasks=[flow(**done), wait("a", message_key("m", "a"), result=b'"Bye"')])
    assert rows(data, "Chat") == [[("Remembered", "Ice"), ("Message to m", "Bye")]]


def test_a_chat_without_replies_keeps_the_values_of_its_steps():
    journal = b'{"step":"answer-0","value":"It is lighter","at":0.5}\n'
    message = wait("a", message_key("m", "a"), result=b'"Why?"')
    data = StudentData(tasks=[flow(checkpoint=journal), message])
    assert rows(data, "Chat") == [[("Message to m", "Why?"), ("Steps", "answer-0: It is lighter")]]


def test_a_text_keeps_its_lines():
    data = StudentData(tasks=[wait("a", message_key("m", "a"), result=rb'"12\r\n345\n<br>"')])
    assert "<td>12<br>345<br>&lt;br&gt;</td>" in page_of(data, [], "today")


def test_an_open_wait_says_what_it_waits_for_and_a_sleep_has_no_row():
    about = b'{"tool":"mail","to":["<b>Zo\\u00eb</b>"]}'
    is_open = {"state": task_pb2.TASK_STATE_SCHEDULED}
    data = StudentData(
        tasks=[
            wait("a", wait_key("", "verdict"), checkpoint=about, **is_open),
            wait("b", wait_key("nap", ""), **is_open),
        ]
    )
    shown = ("verdict", "yes", "tool: mail; to: (<b>Zoë</b>)", "-")
    assert rows(data, "Approvals and other signals") == [[shown]]
    assert rows(data, "Tasks") == []


def test_a_task_outside_a_chat_keeps_the_values_of_its_steps():
    journal = b'{"step":"draft","value":"Ice","at":0.5,"call":[7]}\n'
    data = StudentData(tasks=[{"task_id": "a", "task_type": "essay", "checkpoint": journal}])
    data.tasks.add(task_id="b", task_type="essay", checkpoint=b"page 7")
    assert [row[2] for row in rows(data, "Tasks")[0]] == ["draft: Ice", "page 7"]


@pytest.mark.parametrize(
    ("content", "text"),
    [
        (b"1.50", "1.50"),
        (b'"[1, 2]"', "[1, 2]"),
        (b"{no json", "{no json"),
        (b"\xff", "\ufffd"),
        (b"[false, null, 0]", "false; -; 0"),
        (b"[" * 900 + b"]" * 900, "(" * 100 + "nested too deeply to print" + ")" * 100),
    ],
    ids=range(6),
)
def test_text_stays_text(content, text):
    assert readable(content) == text
