"""A cluster with a web process, and plain HTTP calls at its doors."""

import asyncio
import hashlib
import http.client
import json
import tempfile
from collections.abc import AsyncIterator, Mapping
from contextlib import asynccontextmanager
from dataclasses import dataclass, replace
from email.message import Message
from pathlib import Path
from typing import Any

from gaia.access.v1 import access_pb2

from gaia_grpc.client import Client
from gaia_grpc.common.credentials import make_token, read_credentials, write_credentials
from gaia_grpc.testing import Cluster, WebProcess
from tests.support.patience import PATIENCE_S

PUBLISH = "/api/gaia.metrics.v1.MetricsService/PublishMetrics"


def batch(sequence: int = 1, source: str = "page", **fields: Any) -> dict[str, Any]:
    """Returns a request of PublishMetrics with one error."""
    identity = {"sourceId": source, "sourceEpoch": 1, "sequence": sequence}
    return {"batches": [{**identity, "metrics": [{"metricType": "error", "value": 1}], **fields}]}


class Chunks(list[bytes]):
    """A body that is sent without a length."""


@dataclass(frozen=True)
class Answer:
    status: int
    headers: Message
    body: bytes

    @property
    def json(self) -> Any:
        return json.loads(self.body)

    @property
    def refusal(self) -> tuple[int, str | None]:
        return self.status, self.headers["Gaia-Reason"]


async def fetch(
    web: WebProcess,
    path: str,
    body: Any = None,
    token: str | None = None,
    *,
    method: str = "POST",
    headers: Mapping[str, str] | None = None,
    patience_s: float = PATIENCE_S,
) -> Answer:
    """Makes one request. A body that is not bytes is sent as JSON."""
    sent = {"Content-Type": "application/json"}
    if token is not None:
        sent["Authorization"] = f"Bearer {token}"
    as_it_is = body is None or isinstance(body, bytes | Chunks)
    data = body if as_it_is else json.dumps(body).encode()

    def ask() -> Answer:
        connection = http.client.HTTPConnection(web.address, timeout=patience_s)
        try:
            connection.request(method, path, data, {**sent, **(headers or {})})
            answer = connection.getresponse()
            return Answer(answer.status, answer.headers, answer.read())
        finally:
            connection.close()

    return await asyncio.to_thread(ask)


class Doors:
    """Peers, an operator's client, and web processes that share a secret file."""

    def __init__(self, cluster: Cluster, client: Client, folder: Path) -> None:
        self.cluster = cluster
        self.client = client
        self.folder = folder
        self.webs: list[WebProcess] = []
        self._credentials: Path | None = None

    @property
    def web(self) -> WebProcess:
        return self.webs[0]

    @property
    def operator_token(self) -> str:
        own = self.cluster.credentials
        return read_credentials(Path(own)).token if own else self.web.tokens.operator

    async def start_web(self, **options: Any) -> WebProcess:
        """Starts one more web process, with options of `WebProcess`."""
        if self.cluster.credentials and self._credentials is None:
            self._credentials = self.folder / "web.json"
            token = await self.add("web", access_pb2.ROLE_DOOR, id_prefixes=["lms:"])
            operator = read_credentials(Path(self.cluster.credentials))
            write_credentials(self._credentials, replace(operator, token=token))
        web = await asyncio.to_thread(
            WebProcess,
            self.cluster.addresses,
            self.folder / "tokens.json",
            credentials=self._credentials,
            **options,
        )
        self.webs.append(web)
        return web

    async def add(self, name: str, role: int, **fields: Any) -> str:
        """Adds a principal to a secure cluster; returns its token."""
        token = make_token()
        put = access_pb2.PutPrincipalRequest(principal_id=name, role=role, **fields)
        await self.client.call(lambda peer: peer.access.PutPrincipal, put)
        digest = hashlib.sha256(token.encode()).digest()
        issue = access_pb2.IssueCredentialRequest(principal_id=name, token_sha256=digest)
        await self.client.call(lambda peer: peer.access.IssueCredential, issue)
        return token

    async def add_class(self, classroom: str, *students: str, teacher: str = "kim") -> str:
        """Adds a roster; returns the token of an app that serves it."""
        await self.client.classrooms.put(classroom, teacher_ids=[teacher], student_ids=students)
        if not self.cluster.credentials:
            return self.web.app_token
        return await self.add(f"app-{classroom}", access_pb2.ROLE_APP, classroom_ids=[classroom])

    async def get_pass(
        self, token: str, student: str, classroom: str, app: str = "math", **more: Any
    ) -> str:
        """Returns a pass, as the backend of an app gets it."""
        asked = {"studentId": student, "classroomId": classroom, "appName": app, **more}
        answer = await fetch(self.web, "/passes", asked, token)
        assert answer.status == 200, answer.body
        return answer.json["pass"]


@asynccontextmanager
async def open_doors(
    *, secure: bool, peers: int = 1, webs: int = 1, **options: Any
) -> AsyncIterator[Doors]:
    """Yields running doors; checks in the end that no web process has logged a bug."""
    with tempfile.TemporaryDirectory(prefix="gaia-doors-") as folder:
        async with Cluster(peers, secure=secure, **options) as cluster, cluster.client() as client:
            doors = Doors(cluster, client, Path(folder))
            try:
                for _ in range(webs):
                    await doors.start_web()
                yield doors
            finally:
                for web in doors.webs:
                    await asyncio.to_thread(web.stop)
            for web in doors.webs:
                assert "Traceback" not in web.output, web.output
                assert "door_failed" not in web.output, web.output
