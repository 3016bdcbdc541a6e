"""Different faults in a row, and each error that a library has for one kind of wrong input."""

import asyncio
from types import SimpleNamespace
from unittest.mock import AsyncMock

import pytest
from gaia.answer.v1.answer_pb2 import ReportPlacesResponse, WatchAnswersResponse
from gaia.metrics.v1.metrics_pb2 import PublishMetricsRequest
from joserfc.jwk import ECKey, RSAKey
from structlog.testing import capture_logs

from gaia_grpc import errors
from gaia_grpc.client.calls.answer_changes import Changes
from gaia_grpc.web.doors import codecs
from gaia_grpc.web.feeds import insist
from gaia_grpc.web.join.places import Student, Told, read_place
from gaia_grpc.web.join.reporter import RENEW_S, Reporter
from gaia_grpc.web.messages import MAX_JOINED, parse_request
from gaia_grpc.web.signin.config import DoorsConfig, load_doors
from gaia_grpc.web.signin.pages import RefusalError
from gaia_grpc.web.signin.platforms import Platforms
from gaia_grpc.web.signin.provider import Remote
from gaia_grpc.web.topics import marks
from tests.support.virtual_time import in_virtual_time
from tests.web.signin.test_provider import FILE
from tests.web.test_alert_topic import OPEN, Alerts, alert

PASSING = (errors.UnavailableError, errors.OutcomeUnknownError, errors.OverloadedError)


@in_virtual_time
async def test_a_first_read_outlasts_each_passing_fault_but_no_refusal():
    kinds = (*PASSING, errors.ResourceExhaustedError, errors.PermissionDeniedError)
    with pytest.raises(errors.PermissionDeniedError):
        await insist(AsyncMock(side_effect=[kind("no") for kind in kinds]))


@in_virtual_time
async def test_alerts_outlast_each_passing_fault():
    alerts = Alerts([], [*(kind("no") for kind in PASSING), alert("a", OPEN, 1)])
    assert [each["type"] for each in await alerts.messages()] == ["snapshot", "alert"]


@in_virtual_time
async def test_marks_are_followed_again_after_a_refusal_and_after_an_outage(monkeypatch):
    faults, has_read = [errors.PermissionDeniedError, errors.UnavailableError], asyncio.Event()

    async def watch(*_):
        if faults:
            raise faults.pop(0)("no")
        yield Changes(True, WatchAnswersResponse(questions=[{"question_id": "q"}]))

    monkeypatch.setattr(marks, "watch_changes", watch)
    client, read = SimpleNamespace(connection=None), AsyncMock(side_effect=has_read.set)
    following = asyncio.create_task(marks.on_marks(client, "5b", read))
    await has_read.wait()
    following.cancel()
    await asyncio.wait([following])


async def test_each_refusal_of_places_has_its_warning_and_pause_and_an_outage_has_neither():
    faults = [
        errors.UnauthenticatedError("revoked"),
        errors.UnavailableError("no quorum"),
        errors.PermissionDeniedError("no door", reason="ROLE"),
    ]
    call = AsyncMock(side_effect=[*faults, ReportPlacesResponse()])
    reporter, student, times_s = Reporter(SimpleNamespace(call=call)), Student(), []
    reporter.students["5b", "ana"] = student
    reporter.changed.add(("5b", "ana"))
    student.hear(Told("q"), "key", 0).waits = 1
    with capture_logs() as logs:
        for now_s in range(35):
            await reporter.report(now_s)
            times_s += [now_s] * (call.await_count - len(times_s))
    assert times_s == [0, RENEW_S, RENEW_S + 1, 2 * RENEW_S + 1]
    assert [each["reason"] for each in logs] == ["UNAUTHENTICATED", "ROLE"]


@pytest.mark.parametrize("read", [parse_request, read_place])
@pytest.mark.parametrize("text", ["{", "[]", "[" * MAX_JOINED], ids=len)
def test_json_that_is_broken_or_no_object_or_too_deep_is_refused(read, text):
    with pytest.raises(errors.InvalidArgumentError):
        read(text)


@pytest.mark.parametrize(
    "data",
    [b"\x0f" * 12, b"\x08\x01" * 6 + b"\x08", b"\x80" * 12],
    ids=["unknown type", "cut", "endless number"],
)
def test_a_large_binary_body_that_is_no_message_is_refused(data, monkeypatch):
    monkeypatch.setattr(codecs, "MAX_VALUES", 5)
    with pytest.raises(errors.InvalidArgumentError, match="the body is no"):
        codecs.BinaryCodec().parse(data, PublishMetricsRequest)


def test_each_wrong_kind_of_key_file_is_named(tmp_path):
    key, path = RSAKey.generate_key(2048), tmp_path / "key.pem"
    for content in (
        b"no key",
        ECKey.generate_key("P-256").as_pem(private=True),
        key.as_pem(private=False),
        key.as_pem(private=True, password="secret"),
    ):
        path.write_bytes(content)
        with pytest.raises(errors.ConfigError, match="holds no private RSA key"):
            _ = Platforms(DoorsConfig(key_file=path), None).key


def test_a_client_secret_in_another_encoding_is_named(tmp_path):
    (tmp_path / "secret").write_text("secret", encoding="utf-16")
    (tmp_path / "doors.toml").write_text(FILE.replace("doors.toml", "secret"))
    with pytest.raises(errors.ConfigError, match="client_secret_file can't be read"):
        load_doors(tmp_path / "doors.toml")


@pytest.mark.parametrize(
    ("path", "token", "cause"),
    [("x" * 70_000, "a", "InvalidURL"), ("", "ä", "UnicodeEncodeError")],
    ids=["address", "token"],
)
async def test_what_an_lms_names_and_httpx_can_not_send_is_a_refusal(path, token, cause):
    remote = Remote()
    try:
        with pytest.raises(RefusalError) as raised:
            await remote.ask(f"http://127.0.0.1:0/{path}", authorization=f"Bearer {token}")
    finally:
        await remote.close()
    assert raised.value.detail.endswith(cause)
