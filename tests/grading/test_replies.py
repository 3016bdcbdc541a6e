"""Each reply of the table of providers' replies, through both SDKs."""

import json
import threading
from contextlib import aclosing
from datetime import UTC, datetime

import pytest

from gaia_grpc.cli.workers import choices
from gaia_grpc.client import Usage
from gaia_grpc.common.retry_after import retry_after_s
from gaia_grpc.errors import ConfigError, StartupError
from gaia_grpc.grading.corpus import Exercise
from gaia_grpc.grading.failures import NO_STORE, Trouble, status_error
from gaia_grpc.grading.marks import Marked, Question
from gaia_grpc.grading.model import Graded, Remedy, hold_trial
from tests.support.ports import free_port
from tests.support.replies import DIALECTS, FAILURES, SUCCESSES
from tests.support.stand_in import APIS, KEY, Says

pytestmark = pytest.mark.slow

QUESTION = Question("Why does a puddle dry?", ["It evaporates."])


async def grade(grader):
    return await grader.grade(QUESTION, (), "Pixies drink it")


def rows(table, api):
    return [(name, row) for name, row in table.items() if api in row.apis]


@pytest.mark.parametrize("api", APIS)
async def test_a_failure_of_all_calls_asks_for_a_pause_with_its_reason(stand_in, api):
    grader = stand_in.grader(api)
    async with aclosing(grader.provider):
        for name, row in rows(FAILURES, api):
            stand_in.usual = row.says
            found = await grade(grader)
            assert (found.remedy, found.after_s) == (Remedy.PAUSE, row.pause_s), name
            assert found.why_not.endswith(row.reason), name
            assert found.usage == row.booked(grader, example_fails=True), name


@pytest.mark.parametrize("api", APIS)
async def test_a_failure_of_one_text_pauses_nobody_whatever_the_status(stand_in, api):
    grader = stand_in.grader(api)
    async with aclosing(grader.provider):
        for name, row in rows(FAILURES, api):
            stand_in.script = [row.says]
            found = await grade(grader)
            remedy = Remedy.RETRY if row.retried else Remedy.NONE
            assert (found.mark, found.remedy) == (None, remedy), name
            assert found.usage == row.booked(grader, example_fails=False), name
            assert not any(secret in found.why_not for secret in ("Pixies", KEY)), name


@pytest.mark.parametrize("api", APIS)
async def test_a_good_reply_is_a_mark_and_books_all_billed_tokens(stand_in, api):
    grader = stand_in.grader(api)
    async with aclosing(grader.provider):
        for name, row in rows(SUCCESSES, api):
            stand_in.script = [row.says]
            found = await grade(grader)
            assert found.mark is not None, name
            assert (found.mark.correct, found.usage) == (False, row.booked(grader)), name
    assert len(stand_in.calls) == len(rows(SUCCESSES, api))


@pytest.mark.parametrize("api", APIS)
async def test_silence_books_the_estimate_and_no_connection_nothing(stand_in, api):
    stand_in.usual, grader = Says(gate=threading.Event()), stand_in.grader(api, timeout_s=0.1)
    async with aclosing(grader.provider):
        why = "the provider did not reply in 0.05 s"
        assert await grade(grader) == Graded(None, grader.estimate, why, Remedy.PAUSE, 90)
    stand_in.usual.gate.set()
    stand_in.url = f"http://127.0.0.1:{free_port()}"
    grader = stand_in.grader(api)
    async with aclosing(grader.provider):
        why = "the provider can't be reached"
        assert await grade(grader) == Graded(None, Usage(), why, Remedy.PAUSE)


@pytest.mark.parametrize("server", DIALECTS)
async def test_the_example_finds_the_fields_that_a_server_takes(stand_in, server):
    stand_in.unknown, fields = DIALECTS[server]
    grader = stand_in.grader("openai")
    async with aclosing(grader.provider):
        await grader.check()
        stand_in.script = [FAILURES["rejected"].says]  # a refused text changes nothing
        await grade(grader)
        stand_in.calls.clear()
        assert (await grade(grader)).mark
    [call] = stand_in.calls
    assert call.body.keys() - {"model", "messages", "response_format"} == fields
    assert call.body.get("store", False) is False


async def test_a_grader_follows_each_change_of_the_server_behind_its_address(stand_in):
    grader = stand_in.grader("openai")
    async with aclosing(grader.provider):
        for unknown, _ in [*DIALECTS.values()] * 2:
            stand_in.unknown = unknown
            assert (await grade(grader)).remedy is Remedy.NONE
            assert (await grade(grader)).mark, unknown


@pytest.mark.parametrize("server", ["OpenAI", "OpenAI, reasoning"])
@pytest.mark.parametrize("error", [{}, {"message": "Could not store the request."}], ids=str)
async def test_no_unrelated_error_lets_the_provider_keep_answers(stand_in, server, error):
    """Without a message, the stand-in's error quotes the request, and so the field."""
    stand_in.unknown, _ = DIALECTS[server]
    grader = stand_in.grader("openai")
    async with aclosing(grader.provider):
        await grader.check()
        for errors in range(1, 6):
            stand_in.script = [Says(status=400, error=error)] * errors
            while not (await grade(grader)).mark:
                pass
    assert {call.body.get("store") for call in stand_in.calls} == {False}


async def test_each_example_asks_again_that_nothing_is_kept(stand_in):
    stand_in.unknown, _ = DIALECTS["Gemini"]
    grader = stand_in.grader("openai")
    async with aclosing(grader.provider):
        await grader.check()
        stand_in.unknown, stand_in.script = {}, [FAILURES["failed"].says]
        await grade(grader)
        assert (await grade(grader)).mark
    assert stand_in.calls[-1].body.get("store") is False


@pytest.mark.parametrize("api", APIS)
async def test_a_start_without_money_may_be_repeated_and_one_with_a_wrong_key_not(stand_in, api):
    """The unit of systemd starts a worker again unless it ends with a `ConfigError`."""
    passing = ("spending limit", "low credit", "payment", "project's limit", "no credit")
    ends = dict.fromkeys(passing, StartupError) | {"key": ConfigError, "rejected": ConfigError}
    grader = stand_in.grader(api)
    async with aclosing(grader.provider):
        for name, kind in ends.items():
            stand_in.usual = FAILURES[name].says
            with pytest.raises((StartupError, ConfigError)) as raised:
                await grader.check()
            assert raised.type is kind, name
        stand_in.usual = Says(mark="no JSON")
        with pytest.raises(ConfigError, match="not the JSON asked for"):
            await grader.check()
        stand_in.usual = FAILURES["failed"].says
        with pytest.raises(StartupError, match="has failed"):
            await grader.check()


async def test_a_start_ends_if_the_server_blames_the_field_store_even_without_it(stand_in):
    """After these replies the server would grade, so a search that goes on passes the check."""
    stand_in.script, grader = [DIALECTS["Gemini"][0]["store"]] * 6, stand_in.grader("openai")
    async with aclosing(grader.provider):
        with pytest.raises(ConfigError, match=NO_STORE):
            await grader.check()
    assert ["store" in call.body for call in stand_in.calls] == [True, False, False]


async def test_the_options_for_azure_and_for_thinking_reach_the_server(stand_in):
    url = f"{stand_in.url}/openai/deployments/m?api-version=2024-10-21"
    options = {"call_timeout": "2m", "max_tokens": 8_000, "reasoning": "low"}
    grader = choices.model("openai:m", "0,1", url, None, None, **options)
    async with aclosing(grader.provider):
        await grader.check()
    [call] = stand_in.calls
    assert call.path == "/openai/deployments/m/chat/completions?api-version=2024-10-21"
    assert (call.headers["api-key"], "temperature" in call.body) == (KEY, False)
    assert (call.body["max_tokens"], call.body["reasoning_effort"]) == (8_000, "low")
    assert (grader.estimate.cost, grader.provider.endpoint.timeout_s) == (0.008, 120)


@pytest.mark.parametrize(
    ("reasoning", "effort", "thinking"),
    [(None, None, None), ("low", "low", None), ("none", None, {"type": "disabled"})],
)
async def test_claude_is_told_how_much_to_think(stand_in, reasoning, effort, thinking):
    grader = choices.model("anthropic:m", "1,5", stand_in.url, None, None, reasoning=reasoning)
    async with aclosing(grader.provider):
        await grader.check()
    [call] = stand_in.calls
    output = call.body["output_config"]
    assert (output.get("effort"), call.body.get("thinking")) == (effort, thinking)
    assert output["format"]["type"] == "json_schema"


async def test_a_trial_goes_on_after_a_refused_text_and_ends_if_all_are_refused(stand_in):
    exercises = [Exercise(QUESTION, "c", "m", [Marked("Birds", False), Marked("Sun", True)])]
    stand_in.script, grader = [FAILURES["rejected"].says], stand_in.grader("anthropic")
    async with aclosing(grader.provider):
        assert (await hold_trial(grader, exercises, 2, 1)).unmarked == 1
        stand_in.usual = FAILURES["spending limit"].says
        with pytest.raises(ExceptionGroup) as raised:
            await hold_trial(grader, exercises, 2, 1)
    assert raised.group_contains(StartupError, match="spending limit")


@pytest.mark.parametrize(
    ("header", "seconds"),
    [
        ("5", 5),
        ("0.5", 0.5),
        ("86400", 3_600),
        ("Thu, 01 Jan 2026 00:00:30 GMT", 30),
        ("Thu, 01 Jan 2026 00:00:30 -0000", 30),
        ("Thursday, 01-Jan-26 00:00:30 GMT", 30),
        ("Thu Jan  1 00:00:30 2026", 30),
        ("Thu, 01 Jan 2026 01:00:30 +0100", 30),
        ("Fri, 01 Jan 2027 00:00:00 GMT", 3_600),
        (" 5 ", 5),
        ("0", None),
        ("Wed, 31 Dec 2025 00:00:00 GMT", None),
        *((nonsense, None) for nonsense in ("", "soon", "-1", "nan", "inf")),
    ],
)
def test_retry_after_is_seconds_or_a_date_or_counts_as_none(header, seconds):
    headers = {"retry-after": header, "retry-after-ms": "soon"}
    assert retry_after_s(headers, datetime(2026, 1, 1, tzinfo=UTC)) == seconds


@pytest.mark.parametrize("api", APIS)
async def test_the_headers_of_a_wait_count_in_any_case_and_milliseconds_come_first(stand_in, api):
    grader = stand_in.grader(api)
    async with aclosing(grader.provider):
        for status, headers, seconds in [
            (429, {"Retry-After": "7"}, 7),
            (503, {"RETRY-AFTER": "7", "Retry-After-Ms": "6500"}, 6.5),
            (429, {"retry-after": "7", "retry-after-ms": "0"}, 7),
            (429, {}, None),
        ]:
            stand_in.script = [Says(status=status, headers=headers)]
            found = await grade(grader)
            assert (found.remedy, found.after_s) == (Remedy.RETRY, seconds), headers


@pytest.mark.parametrize(
    ("status", "body", "text"),
    [
        (429, '{"error": {"code": "billing_not_active"}}', "has no credit left"),
        (403, '{"error": {"type": "billing_error"}}', "has no credit left"),
        (400, '{"message": "This organization has been disabled."}', "has disabled the account"),
        (400, '[{"error": {"message": "API key not valid."}}]', "refuses the key"),
        (429, '{"error": {"code": "rate_limit_exceeded", "message": "see /billing"}}', None),
        (429, '[{"error": {"message": "Quota exceeded for requests per minute"}}]', None),
        (500, '{"message": "the upstream reported insufficient_quota"}', None),
    ],
)
def test_a_refused_account_is_told_from_a_busy_provider(status, body, text):
    error = status_error(status, {}, body)
    assert error.trouble is (Trouble.REJECTED if text else Trouble.TRANSIENT)
    assert error.text.startswith(text or "")


@pytest.mark.parametrize(
    ("text", "names_store"),
    [
        ("store: Extra inputs are not permitted", True),
        ("extraneous key [store] is not permitted", True),
        ("Argument not supported: store", True),
        ("Unsupported parameter: store", True),
        ("does not support parameters: {'store': False}", True),
        ("Unsupported parameter: temperature. We could not store the request.", False),
        ("Unsupported parameter: seed, in {'seed': 1, 'store': False}", False),
    ],
)
def test_only_a_refusal_of_the_field_store_drops_it(text, names_store):
    error = status_error(400, {}, json.dumps({"error": {"message": text}}))
    assert (error.text == NO_STORE) == names_store


@pytest.mark.parametrize("status", [401, 429, 500])
def test_only_an_invalid_request_can_be_a_refusal_of_the_field_store(status):
    assert status_error(status, {}, "Unsupported parameter: store").text != NO_STORE


@pytest.mark.parametrize("status", [400, 401, 403, 404])
def test_a_refusal_is_final_even_if_it_names_a_time_to_wait(status):
    assert status_error(status, {"retry-after": "5"}, "").trouble is Trouble.REJECTED
