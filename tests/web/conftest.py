"""One cluster, two web processes and one browser for all tests of a module."""

from __future__ import annotations

from collections.abc import AsyncIterator
from dataclasses import dataclass

import pytest
import pytest_asyncio

from gaia_grpc.client import Client
from gaia_grpc.testing import Cluster
from tests.web.support import WebProcess, web_processes

pytest.register_assert_rewrite(
    "tests.web.sets.two_lessons.devices", "tests.web.sets.two_lessons.figures"
)


@dataclass(frozen=True, slots=True)
class Site:
    """What a test of the pages needs. A student has one class, so each test has its own ids."""

    cluster: Cluster
    client: Client
    webs: list[WebProcess]
    browser: object

    def link(self, path: str, web: int = 0) -> str:
        """Returns the address of a page with the token that it needs."""
        tokens = self.webs[web].tokens
        token = tokens.operator if path.startswith("/cluster") else tokens.teacher
        return f"{self.webs[web].origin}{path}#{token}"


@pytest_asyncio.fixture(scope="module", loop_scope="module")
async def site(tmp_path_factory: pytest.TempPathFactory) -> AsyncIterator[Site]:
    pytest.importorskip("playwright.async_api")
    from tests.web.browser import open_browser

    async with open_browser() as browser, Cluster(3) as cluster:
        with web_processes(cluster.addresses, tmp_path_factory.mktemp("web"), 2) as webs:
            async with Client.connect(cluster.addresses) as client:
                yield Site(cluster, client, webs, browser)
