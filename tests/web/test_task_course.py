"""The order and the names of a task's steps, waits and children."""

from gaia.task.v1 import task_pb2

from gaia_grpc.common.task_parts import WAIT_TYPE
from gaia_grpc.web.topics.task_course import MOST_ROWS, course_of, group_children


async def groups_of(*children):
    async def tasks():
        for number, (key, state, end_s) in enumerate(children):
            yield task_pb2.Task(
                task_id=key,
                idempotency_key=key,
                task_type=WAIT_TYPE if "//" in key else "mark",
                state=f"TASK_STATE_{state}",
                create_time={"nanos": (number + 1) * 10_000_000},
                update_time={"seconds": end_s},
            )

    return await group_children(tasks())


def event(kind, name):
    return {"step": f"{name}#{kind}", "value": None, "event": kind, "name": name}


async def test_the_checkpoint_gives_the_order_and_what_it_lacks_follows_by_its_end():
    groups = await groups_of(
        ("marks/0/a", "CANCELLED", 1),
        ("marks:after-1/0/a", "COMPLETED", 2),
        ("marks:after-1/1/b", "FAILED", 3),
        ("marks:after-1/2/c", "CANCELLED", 8),
        ("marks:after-1/3/d", "FAILED", 7),
        ("marks:after-1/4/e", "CANCELLED", 6),
        ("marks:after-1/5/f", "CANCELLED", 4),
        ("verdict//signal", "SCHEDULED", 4),
        ("slow/0/a", "COMPLETED", 9),
        ("nap//sleep", "COMPLETED", 5),
    )
    entries = [{"step": "load", "value": 1}, event("map", "marks"), event("error", "mail")]
    rows = course_of([event("retry", ""), *entries], groups)["rows"]
    assert [(at["kind"], at["name"], at["state"].removeprefix("TASK_STATE_")) for at in rows] == [
        ("step", "load", "COMPLETED"),
        ("children", "marks:after-1", "FAILED"),
        ("step", "mail", "FAILED"),
        ("children", "marks", "CANCELLED"),
        ("sleep", "nap", "COMPLETED"),
        ("children", "slow", "COMPLETED"),
        ("signal", "verdict", "SCHEDULED"),
    ]
    marks = rows[1]
    assert (marks["count"], marks["failed"], marks["open"]) == (6, 2, 0)
    assert (marks["begin_ms"], marks["end_ms"]) == (20, 8_000)
    assert marks["task_id"] == "marks:after-1/1/b"


async def test_open_groups_have_no_end_and_follow_by_their_begin():
    groups = await groups_of(
        ("marks/0/a", "FAILED", 9),
        ("marks/1/b", "PENDING", 2),
        ("marks/2/c", "CLAIMED", 3),
        ("marks/3/d", "BLOCKED", 4),
        ("marks/4/e", "COMPLETED", 5),
        ("inbox//signal", "SCHEDULED", 1),
    )
    marks, inbox = course_of([], groups)["rows"]
    assert (marks["count"], marks["failed"], marks["open"]) == (5, 1, 3)
    assert (marks["task_id"], marks["begin_ms"], marks["end_ms"]) == ("marks/2/c", 10, 0)
    assert (inbox["name"], inbox["begin_ms"], inbox["end_ms"]) == ("inbox", 60, 0)


async def test_a_mailbox_has_rows_for_its_messages_and_its_waits():
    groups = await groups_of(
        ("inbox/m1//message", "COMPLETED", 1), ("inbox/1/0//signal", "SCHEDULED", 2)
    )
    rows = [(each["kind"], each["name"]) for each in course_of([], groups)["rows"]]
    assert rows == [("message", "inbox"), ("mailbox", "inbox")]


def test_a_long_or_odd_checkpoint_gives_its_last_rows():
    steps = [{"step": f"\ud800{number}", "value": 0} for number in range(MOST_ROWS + 3)]
    odd = {"step": "x", "value": 0, "event": [], "name": {}}
    course = course_of([odd, event("error", "mail"), *steps], {})
    assert (course["earlier"], course["rows"][0]["name"]) == (4, "?3")
