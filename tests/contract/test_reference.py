"""The reference says what the protos, the declarations and the SDK's source say."""

import re

import pytest

from gaia_grpc import client, testing
from gaia_grpc.services.port.validation import describe, duration, each, text, whole
from gaia_grpc.services.registry import METHODS
from tests.reference.__main__ import update
from tests.reference.rpc_page import escape, rpc_page
from tests.reference.rpcs import collect
from tests.reference.sdk_page import sdk_page
from tests.reference.service_config import RETRY_UNKNOWN, retry_rule
from tests.support.pages import ROOT


@pytest.fixture(scope="module")
def rpcs():
    return collect()


@pytest.fixture(scope="module")
def methods(rpcs):
    return {name: m for each in rpcs["services"].values() for name, m in each["methods"].items()}


def test_the_page_has_every_rpc_and_every_type_of_a_response(rpcs, methods):
    headings = re.findall(r"^### (.+)$", rpc_page(rpcs), re.M)
    assert {path.rpartition("/")[2] for path in METHODS} <= set(headings)
    messages = [*(m["response"] for m in methods.values()), *rpcs["types"].values()]
    types = {field["type"].split()[-1] for each in messages for field in each["fields"]}
    named = {name for name in types if name != name.lower()}
    assert named - set(headings) == {"Duration", "Timestamp"}


@pytest.mark.parametrize(
    ("method", "field", "limits"),
    [
        ("EnqueueTask", "task_type", "Required. A plain id."),
        ("EnqueueTask", "deadline", "If set: 1ms to 30d."),
        ("SnoozeAlert", "duration", "Required. 1ms to 1d."),
        ("ListTasks", "page_size", "0 to 1,000. Set by `GAIA_LIMITS_MAX_PAGE_SIZE`."),
        ("ListLogEntries", "page_size", "0 to 10,000."),
        ("RunBatch", "calls", "Required. 1 to 1,000 items."),
        ("StreamMetrics", "batch.student_id", "Required. A roster id."),
        (
            "BatchEnqueueTasks",
            "tasks[].payload",
            "At most 1,048,576 bytes. Set by `GAIA_LIMITS_MAX_PAYLOAD_SIZE_BYTES`.",
        ),
    ],
)
def test_limits_come_from_the_rules(methods, method, field, limits):
    found = {each["name"]: each.get("limits") for each in methods[method]["request"]["fields"]}
    assert found[field] == limits


def test_each_rule_describes_its_own_bounds():
    small, large = whole(0, 5), whole(1, 5_000)
    assert (describe(small), describe(large)) == ("0 to 5.", "1 to 5,000.")
    assert describe(duration(60_000)) == "At most 1m."
    assert describe(each(text(3, least=1), 2)).startswith("At most 2 items. Each: 1 to 3 char")
    assert describe(lambda value: "") == ""


@pytest.mark.parametrize(
    ("method", "how"),
    [
        ("GetTask", "changes nothing"),
        ("CancelTask", "`request_id`"),
        ("BatchCompleteTasks", "`claim_token`"),
        ("StreamMetrics", "`sequence`"),
        ("EnqueueTask", "`idempotency_key`"),
        ("RemovePeer", "NOT_FOUND"),
    ],
)
def test_retry_says_what_makes_it_safe(methods, method, how):
    assert how in methods[method]["facts"]["Retry"]


def test_each_call_that_a_role_may_make_says_how_to_retry():
    called = {path: method for path, method in METHODS.items() if method.rights.roles}
    assert [path for path, method in called.items() if retry_rule(method) == RETRY_UNKNOWN] == []


def test_comments_stay_text_in_markdown():
    assert escape("<id> of GAIA_* in `a<b*`") == r"\<id> of GAIA_\* in `a<b*`"


@pytest.mark.slow
@pytest.mark.uncounted
@pytest.mark.usefixtures("no_collections")
def test_the_page_of_the_sdk_has_every_public_name():
    page = sdk_page(ROOT)
    headings = set(re.findall(r"^#+ (.+)$", page, re.M))
    assert {*client.__all__, *testing.__all__, "StaleClaimError", "cluster3"} <= headings
    assert "TasksApi.result" in headings  # inherited from a class that is not exported
    assert not [name for name in headings if re.search(r"(^|\.)_", name)]
    assert "    connect_timeout: Seconds = 10.0," in page


def test_check_fails_for_a_stale_file_and_writes_nothing(tmp_path, capsys):
    assert update(tmp_path, {"a.md": "old"}, check=True) == 1
    assert update(tmp_path, {"a.md": "old"}, check=False) == 0
    assert update(tmp_path, {"a.md": "old"}, check=True) == 0
    capsys.readouterr()
    assert update(tmp_path, {"a.md": "new"}, check=True) == 1
    assert capsys.readouterr().out == "stale: a.md\n"
    assert (tmp_path / "a.md").read_text() == "old"
