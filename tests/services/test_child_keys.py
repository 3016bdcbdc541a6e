"""Two children with one key in a request are the same child, or the request is rejected."""

import pytest

from tests.services.test_renewal import call, hold
from tests.support.served_peer import failure_of

pytestmark = pytest.mark.twin_only
GRADE = {"task_type": "grade", "idempotency_key": "ana", "payload": b"essay"}
OTHER = {"task_type": "grade", "idempotency_key": "ben"}


async def test_children_with_one_key_need_the_same_content(peer):
    session = await peer.register()
    [parent] = await hold(peer, session)
    claim = {"task_id": parent.task_id, "claim_token": parent.claim_token}

    async def add(*tasks):
        await call(peer, "EnqueueChildTasks", session_id=session.session_id, **claim, tasks=tasks)

    async def keys():
        children = (await call(peer, "ListTasks", parent_task_id=parent.task_id)).tasks
        return [each.idempotency_key for each in children]

    for change in ({"task_type": "notify"}, {"payload": b"mail"}, {"priority": 1}):
        failure = await failure_of(add(GRADE, OTHER, GRADE | change))
        assert failure.violations == {
            "tasks[2].idempotency_key": "is also the key of tasks[0], which has other content"
        }
    assert await keys() == []
    same = {"affinity": "general", "headers": [{"key": "traceparent", "value": "another"}]}
    await add(GRADE, OTHER, GRADE, GRADE | same)
    assert await keys() == ["ana", "ben"]
