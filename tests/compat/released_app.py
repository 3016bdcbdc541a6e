"""An app on the SDK of a release: `python -P released_app.py ADDRESSES FILE`.

It works in rounds until its input ends, and prints a line of JSON after each. Any error ends it.
While FILE exists, it rests between rounds. It may use only what the oldest supported release had.
"""

import asyncio
import itertools
import json
import os
import sys

import gaia_grpc
from gaia_grpc.client import Client, Worker

PATIENCE_S = 60.0
REST_S = 0.25
CLASSROOM = "room"
ERRORS = 12
"""Enough for an alert."""


async def grade(job):
    return b"graded " + job.payload


async def run_task(client, number):
    answer = await client.tasks.enqueue("grade", b"essay %d" % number)
    result = await client.tasks.result(answer.task.task_id, timeout=PATIENCE_S)
    return {"task_id": answer.task.task_id, "result": result.decode()}


async def raise_alert(client, listener, student_id):
    """Sends the errors of a new student; returns the events up to that student's alert."""
    options = {"student_id": student_id, "app_name": "math", "classroom_id": CLASSROOM}
    async with client.metrics.buffer(**options) as buffer:
        for _ in range(ERRORS):
            buffer.record("error")
        await buffer.flush(PATIENCE_S)
    events = []
    while not events or events[-1][1] != student_id:
        event = await listener.next(PATIENCE_S)
        events.append((event.sequence, event.alert.student_id))
    return {"student_id": student_id, "events": events}


async def main(addresses, rest_file):
    ended = asyncio.ensure_future(asyncio.to_thread(sys.stdin.read))
    async with (
        Client.connect(addresses) as client,
        Worker(client, name="grader", handler=grade),
        client.alerts.listen(classroom_id=CLASSROOM, after_sequence=0) as listener,
        client.locks.hold("grades", owner="app", lease=600) as held,
    ):
        for number in itertools.count():
            task, alert, renewed = await asyncio.gather(
                run_task(client, number),
                raise_alert(client, listener, f"pupil-{number}"),
                client.locks.renew(held.lock),
            )
            held.check()
            done = {"sdk": gaia_grpc.__file__, "token": renewed.lock.fencing_token}
            print(json.dumps(done | task | alert), flush=True)
            if ended.done():
                return
            if os.access(rest_file, os.F_OK):
                await asyncio.wait([ended], timeout=REST_S)


if __name__ == "__main__":
    asyncio.run(main(*sys.argv[1:]))
