"""A unit test, without a cluster or a provider: `pytest examples/agent`."""

import asyncio

import pytest
from agent_tasks import run_tutor, tutor
from pydantic_ai import ModelRetry
from pydantic_ai.messages import ModelResponse, TextPart, ToolCallPart
from pydantic_ai.models.function import FunctionModel


def test_a_retry_repeats_only_the_request_that_failed(monkeypatch):
    monkeypatch.setenv("PYDANTIC_AI_NO_VERSION_CHECK", "1")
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
