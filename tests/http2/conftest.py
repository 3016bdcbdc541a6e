from __future__ import annotations

import asyncio

import pytest

from tests.support.certificates import Authority


@pytest.fixture
async def no_loop_errors():
    """Fails a test in which a callback of the loop has raised; asyncio would only log that."""
    errors = []
    asyncio.get_running_loop().set_exception_handler(lambda _, context: errors.append(context))
    yield
    assert errors == []


@pytest.fixture
def authority(tmp_path):
    return Authority(tmp_path / "cluster")
