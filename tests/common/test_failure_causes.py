"""The rule that decides which failures have the same cause."""

import pytest
from gaia.task.v1 import task_pb2

from gaia_grpc.client.task_results import outcome_error
from gaia_grpc.common.failure_causes import cause_of, group_failures


def failed(error, error_type="", task_type="mark", **fields):
    return task_pb2.Task(
        task_type=task_type, last_error=error, last_error_type=error_type, **fields
    )


@pytest.mark.parametrize(
    ("error", "text"),
    [
        ("GET https://files.example/anna?x=y returned 503", "GET … returned …"),
        ("no route (url: /essays/anna) and/or host", "no route (url: … and/or host"),
        ("[Errno 2] No such file: '/data/anna.txt'", "[Errno …] No such file: '…'"),
        ("request 123e4567-e89b-12d3-a456-426614174000 is lost", "request … is lost"),
        ("req_XkPbQwRtzLmnAsDf of anna@oak.example", "… of ….example"),
        ("commit deadbeef of ConnectionResetError", "commit … of ConnectionResetError"),
        ("10.0.0.7:443 was slow at 2026-11-22T12:21:46.5Z by -1.5s", "… was slow at … by …"),
        ("no marks for [1, 2, 3] or ['s1', 's2']", "no marks for […] or ['…']"),
        ("第12页是空的", "第…页是空的"),
        ("page 3 is empty\nand more", "page … is empty"),
        ("Traceback (most recent call last):\n  File x\nKeyError: 'rubric'", "KeyError: 'rubric'"),
        ("", ""),
        ("HTTP 401 from provider after 250 ms", "HTTP 401 from provider after … ms"),
        ("Error code: 429 - {'status': 503}", "Error code: 429 - {'status': 503}"),
        ("status code 500, status_code=502", "status code 500, status_code=502"),
        ("HTTP Error 403, HTTP/1.1 404", "HTTP Error 403, HTTP/1.1 404"),
        ("status 4012, status 999, substatus 401", "status …, status …, substatus …"),
    ],
)
def test_a_cause_has_no_ids_numbers_and_urls(error, text):
    assert cause_of(failed(error)).text == text


def test_the_types_are_kept_whole_and_tell_causes_apart():
    assert cause_of(failed("Http503: try 2", "Http503")).text == "Http503: try …"
    assert cause_of(failed("Busy", "Busy")).text == cause_of(failed("", "Busy")).text == "Busy"
    tasks = [failed("no", "Http503"), failed("no", "Http404"), failed("no", "Http503", "hint")]
    assert len({cause_of(each).cause_id for each in tasks}) == 3


def test_flows_whose_children_have_one_cause_have_one_too():
    def flow(number, error):
        child = failed(error, "OSError", task_id=f"t-{number:012}", retry_count=4)
        return cause_of(failed(outcome_error(child).message, "TaskFailedError")).cause_id

    assert flow(1, "GET http://a/b") == flow(2, "GET http://c/d") != flow(3, "the disk is full")


async def test_each_failure_is_counted_and_the_largest_group_comes_first():
    async def tasks():
        for error in ("a bug", "HTTP 503", "essay 1", "essay 2", "HTTP 503", "essay 3"):
            yield failed(error)

    groups = [(each.count, each.error) for each in await group_failures(tasks())]
    assert groups == [(3, "essay …"), (2, "HTTP 503"), (1, "a bug")]
