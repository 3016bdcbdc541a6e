"""The recipes of the guide, as they are printed."""

import re
from pathlib import Path
from types import ModuleType

import pytest

from gaia_grpc.client import Retry

httpx = pytest.importorskip("httpx")
pytest.importorskip("openai")

GUIDE = Path(__file__).parents[2] / "docs/workers/typed-tasks.md"


@pytest.fixture
def recipes(monkeypatch):
    monkeypatch.setattr("gaia_grpc.client._typed.replay._retrying.FIRST_DELAY_S", 0)
    [code] = re.findall(r"(?s)## Recipes\s+```python(.*?)```", GUIDE.read_text(encoding="utf-8"))
    module = ModuleType("recipes")
    exec(code, vars(module))
    return module


async def test_a_model_call_is_retried_within_one_attempt_and_then_stored(recipes):
    statuses, store = [], {}

    def respond(request):
        statuses.append(200 if statuses else 503)
        choice = {"index": 0, "message": {"role": "assistant", "content": "It floats."}}
        return httpx.Response(statuses[-1], json={"id": "1", "choices": [choice]})

    async with httpx.AsyncClient(transport=httpx.MockTransport(respond)) as provider:
        recipes.client = recipes.client.with_options(http_client=provider)
        for _ in range(2):
            assert await recipes.answer.local("Does ice sink?", store) == "It floats."
    assert statuses == [503, 200]


async def test_a_retry_reserves_the_seat_that_it_had_released(recipes):
    statuses, store = [503, 503, 503, 200], {}

    def respond(request):
        choice = {"index": 0, "message": {"role": "assistant", "content": "Welcome"}}
        return httpx.Response(statuses.pop(0), json={"id": "1", "choices": [choice]})

    async with httpx.AsyncClient(transport=httpx.MockTransport(respond)) as provider:
        recipes.client = recipes.client.with_options(http_client=provider)
        with pytest.raises(Retry):
            await recipes.book.local("s1", store)
        assert recipes.seats == set()
        assert await recipes.book.local("s1", store) == "Welcome"
    assert recipes.seats == {"s1"}
