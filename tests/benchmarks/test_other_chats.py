"""The chats on DBOS and Temporal, with stand-ins for their libraries, which no extra installs."""

import importlib
import json
import os
import sys
from types import SimpleNamespace
from unittest.mock import AsyncMock, MagicMock, Mock

import pytest

from tools.benchmarks import others
from tools.benchmarks.others import turns


def unchanged(function):
    return function


@pytest.fixture
def load(monkeypatch):
    """Imports a program with the given libraries, and forgets all of them afterwards."""

    def load(name, libraries):
        for each in libraries.items():
            monkeypatch.setitem(sys.modules, *each)
        return importlib.import_module(f"{others.__name__}.{name}")

    yield load
    for name in ("dbos_app", "dbos_chat", "temporal_app"):
        sys.modules.pop(f"{others.__name__}.{name}", None)
        vars(others).pop(name, None)


@pytest.fixture
def dbos(load, monkeypatch):
    library = MagicMock()
    library.DBOS.step = library.DBOS.workflow = lambda *_, **__: unchanged
    monkeypatch.setenv("BENCH_POSTGRES_URL", "postgresql://127.0.0.1:1")
    return library.DBOS, load("dbos_chat", {"dbos": library})


@pytest.mark.parametrize("is_async", [True, False])
async def test_a_chat_on_dbos_replies_to_each_message_with_its_history(dbos, is_async):
    """The workflow reads all messages so far whenever the caller waits for a reply."""
    (library, program), messages, events = dbos, [], {}

    def get_event(chat_id, message_id):
        library.recv.side_effect = [*messages, None]
        program.chat_blocking()
        return events[message_id]

    async def get_event_async(chat_id, message_id):
        library.recv_async = AsyncMock(side_effect=[*messages, None])
        await program.chat()
        return events[message_id]

    library.send = lambda chat_id, message, **_: messages.append(message)
    library.set_event, library.get_event = events.__setitem__, get_event
    library.send_async, library.get_event_async = AsyncMock(wraps=library.send), get_event_async
    library.set_event_async = AsyncMock(wraps=library.set_event)
    library.start_workflow_async = AsyncMock()
    chat = await turns.Chat.start(program._start if is_async else program._start_blocking)
    await chat.talk(3)
    assert len(events) == 3


async def test_dbos_gets_its_better_figures_and_no_telemetry(dbos, monkeypatch, capsys):
    library, program = dbos
    both = [{turns.RATE: [rate, 32], turns.LONE: [ms, 2]} for rate, ms in ((80, 9), (70, 8))]
    monkeypatch.setattr(turns, "measure_turns", AsyncMock(side_effect=both))
    monkeypatch.setattr(program, "os", system := Mock())
    await program.main(0, 32, 2)
    assert json.loads(capsys.readouterr().out) == {turns.RATE: [80, 32], turns.LONE: [8, 2]}
    config = library.call_args.kwargs["config"]
    assert (config["enable_otlp"], config["notification_coalesce_sec"]) == (False, 0.001)
    system._exit.assert_called_once_with(0)


async def test_the_tasks_on_dbos_are_measured_after_its_launch(dbos, load, monkeypatch, capsys):
    (library, _), program = dbos, load("dbos_app", {})
    monkeypatch.setattr(sys, "argv", ["dbos_app"])
    monkeypatch.setattr(program, "_measure", AsyncMock(wraps=lambda: library.launch.call_count))
    await program.main()
    assert capsys.readouterr().out == "1\n"


@pytest.fixture
def temporal(load):
    library = MagicMock()
    workflow = library.workflow
    library.activity.defn = workflow.defn = workflow.init = unchanged
    workflow.run = workflow.update = unchanged
    workflow.execute_activity = lambda activity, argument, **_: activity(argument)
    workflow.wait_condition, library.Client.connect = AsyncMock(), AsyncMock()
    names = ("", ".client", ".worker", ".worker.workflow_sandbox")
    return library, load("temporal_app", {f"temporalio{name}": library for name in names})


@pytest.mark.parametrize("is_tuned", [0, 1])
async def test_chats_on_temporal_keep_their_history_and_only_tuned_ones_lack_the_sandbox(
    temporal, monkeypatch, capsys, is_tuned
):
    library, program = temporal

    async def start_workflow(run, history, **_):
        chat = program.Chat(history)
        return SimpleNamespace(execute_update=lambda update, text, **_: update(chat, text))

    library.Client.connect.return_value.start_workflow = start_workflow
    await program.main(1, os.getpid(), is_tuned, 64, 1)
    assert json.loads(capsys.readouterr().out)[turns.RATE][1] == 64
    runner = library.UnsandboxedWorkflowRunner if is_tuned else library.SandboxedWorkflowRunner
    assert library.Worker.call_args.kwargs["workflow_runner"] is runner()


async def test_a_chat_on_temporal_continues_as_new_when_advised_and_between_turns(temporal):
    library, program = temporal
    workflow = library.workflow
    await program.Chat(["Why?"]).run(["Why?"])
    workflow.continue_as_new.assert_called_once_with(["Why?"])
    [may_continue] = workflow.wait_condition.call_args.args
    for is_advised, is_idle in ((True, True), (True, False), (False, True)):
        workflow.info().is_continue_as_new_suggested.return_value = is_advised
        workflow.all_handlers_finished.return_value = is_idle
        assert may_continue() == (is_advised and is_idle)
