"""Tests without a provider: `pytest examples/agent`."""

import asyncio
import json
from http.server import BaseHTTPRequestHandler, HTTPServer
from threading import Thread

import pytest
from agent_tasks import Steps, app, run_tutor, tutor
from openai import AsyncOpenAI
from opentelemetry.sdk.trace import TracerProvider
from opentelemetry.sdk.trace.export import SimpleSpanProcessor
from opentelemetry.sdk.trace.export.in_memory_span_exporter import InMemorySpanExporter
from pydantic_ai import ModelRetry, ToolFailed
from pydantic_ai.messages import ModelResponse, TextPart, ToolCallPart
from pydantic_ai.models.function import FunctionModel
from pydantic_ai.models.instrumented import InstrumentationSettings
from pydantic_ai.models.openai import OpenAIChatModel
from pydantic_ai.providers.openai import OpenAIProvider

from gaia_grpc.app import App
from gaia_grpc.client import Client, Worker
from gaia_grpc.testing import Cluster


@pytest.fixture(autouse=True)
def _offline(monkeypatch):
    monkeypatch.setenv("PYDANTIC_AI_NO_VERSION_CHECK", "1")
    monkeypatch.setenv("no_proxy", "127.0.0.1")


def test_a_retry_repeats_only_the_request_that_failed():
    requests, mails, store = [], [], {}

    def send_mail(to: str) -> str:
        mails.append(to)
        if to == "nobody":
            raise ModelRetry("no such student")
        return "sent"

    async def model(messages, info):
        requests.append(turn := len(messages) // 2)
        if turn < 2:
            names = [["nobody"], ["s1", "s2"]][turn]
            return ModelResponse([ToolCallPart("send_mail", {"to": each}) for each in names])
        if requests.count(turn) == 1:
            raise ConnectionError
        return ModelResponse([TextPart(" ".join(each.content for each in messages[-1].parts))])

    with tutor.override(model=FunctionModel(model), tools=[send_mail]):
        with pytest.raises(ConnectionError):
            asyncio.run(run_tutor.local("Remind them", store))
        assert asyncio.run(run_tutor.local("Remind them", store)) == "sent sent"
    assert (requests, sorted(mails)) == ([0, 1, 2, 2], ["nobody", "s1", "s2"])


def test_a_replay_has_the_same_usage_and_tool_results():
    seen, store = [], {}

    def send_mail(to: str) -> str:
        if to == "nobody":
            raise ToolFailed("no such student")
        return "sent"

    async def model(messages, info):
        if len(messages) > 1:
            return ModelResponse([TextPart("Done")])
        return ModelResponse([ToolCallPart("send_mail", {"to": to}) for to in ("nobody", "s1")])

    @App().task("count")
    async def count(_: None) -> None:
        run = await tutor.run("Remind them", capabilities=[Steps("tutor")])
        results = [each.content for each in run.all_messages()[2].parts]
        seen.append((run.usage.requests, run.usage.tool_calls, results, run.usage.input_tokens))
        raise ConnectionError

    with tutor.override(model=FunctionModel(model), tools=[send_mail]):
        for _ in range(2):
            with pytest.raises(ConnectionError):
                asyncio.run(count.local(None, store))
    assert seen[0][:3] == (2, 1, ["no such student", "sent"])
    assert seen[1] == seen[0]


class MockProvider(BaseHTTPRequestHandler):
    """Asks for a tool, fails once, and then answers."""

    def do_POST(self):
        request = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
        self.server.requests += 1
        function = {"name": "send_mail", "arguments": '{"to": "s1"}'}
        message = {"tool_calls": [{"id": "c1", "type": "function", "function": function}]}
        if request["messages"][-1]["role"] == "tool":
            message = {"content": "Done"}
        choice = {"index": 0, "finish_reason": "stop", "message": {"role": "assistant", **message}}
        response = {
            "id": "r", "object": "chat.completion", "created": 1_800_000_000, "choices": [choice],
            "model": request["model"],
            "usage": {"prompt_tokens": 1_000, "completion_tokens": 100, "total_tokens": 1_100},
        }  # fmt: skip
        self.send_response(503 if self.server.requests == 2 else 200)
        self.send_header("Content-Type", "application/json")
        self.end_headers()
        self.wfile.write(json.dumps(response).encode())


@pytest.fixture
def provider():
    with HTTPServer(("127.0.0.1", 0), MockProvider) as server:
        server.requests = 0
        Thread(target=server.serve_forever).start()
        yield server
        server.shutdown()


async def run_on_a_cluster(provider, model_name):
    url = f"http://127.0.0.1:{provider.server_port}/v1"
    async with (
        AsyncOpenAI(base_url=url, api_key="none", max_retries=0) as openai,
        Cluster(1, settings={"task.retry_base": "10ms"}) as cluster,
        Client.connect(cluster.addresses) as client,
    ):
        model = OpenAIChatModel(model_name, provider=OpenAIProvider(openai_client=openai))
        with tutor.override(model=model):
            await app.register(worker := Worker(client, name="tutor"))
            async with worker:
                handle = await run_tutor.enqueue("Remind s1", student_id="s1")
                assert await handle.result(timeout=50) == "Done"
        return (await client.tasks.get(handle.task_id)).task


@pytest.mark.parametrize(("model_name", "micros"), [("gpt-4o", 7_000), ("our-own", 15_000)])
def test_each_request_is_charged_and_traced_once(provider, model_name, micros, monkeypatch, caplog):
    tracing, exporter = TracerProvider(), InMemorySpanExporter()
    tracing.add_span_processor(SimpleSpanProcessor(exporter))
    monkeypatch.setattr(tutor, "instrument", InstrumentationSettings(tracer_provider=tracing))
    task = asyncio.run(run_on_a_cluster(provider, model_name))
    assert (task.retry_count, provider.requests) == (1, 3)
    usage = task.usage
    assert (usage.input_tokens, usage.output_tokens, usage.cost_micros) == (2_000, 200, micros)
    spans = [each.name.split()[0] for each in exporter.get_finished_spans()]
    assert spans == ["chat", "execute_tool", "chat", "invoke_agent", "chat", "invoke_agent"]
    assert "does not arrive unchanged" not in caplog.text
