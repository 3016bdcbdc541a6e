"""The limit of open files is raised, kept from clients in part, and watched."""

import asyncio
import resource
from collections.abc import Iterator

import pytest
from structlog.testing import capture_logs

from gaia_grpc.common import open_files
from tests.support.served_peer import eventually


@pytest.fixture
def low_limit() -> Iterator[int]:
    """Lowers the soft limit, as most systems have it; yields the hard one."""
    soft, hard = resource.getrlimit(resource.RLIMIT_NOFILE)
    resource.setrlimit(resource.RLIMIT_NOFILE, (1_024, hard))
    yield hard
    resource.setrlimit(resource.RLIMIT_NOFILE, (soft, hard))


def test_the_limit_is_raised_as_far_as_allowed(low_limit: int) -> None:
    assert open_files.most_clients() == 1_024 - open_files.RESERVED
    open_files.raise_limit()
    most = open_files.MOST
    allowed = most if low_limit == resource.RLIM_INFINITY else min(low_limit, most)
    assert open_files.limit() == allowed


@pytest.mark.usefixtures("low_limit")
async def test_the_log_warns_at_the_start_and_before_descriptors_run_out(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    monkeypatch.setattr(open_files, "WATCH_INTERVAL_S", 0.001)
    lowest_free = 0
    monkeypatch.setattr(open_files, "_lowest_free", lambda: lowest_free)
    with capture_logs() as lines:
        watch = asyncio.create_task(open_files.warn_in_time(wanted_clients=5_000))
        await eventually(lambda: len(lines) == 1)
        lowest_free = 900
        await eventually(lambda: len(lines) == 2)
        watch.cancel()
    assert [line["event"] for line in lines] == ["few_open_files", "open_files_run_out"]
