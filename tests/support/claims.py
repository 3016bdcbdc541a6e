"""Claims for tests in which the peer of a waiting call fails."""


async def claim_one(client, session_id, task_type):
    """Calls once more, like a worker, if the failed peer did not accept the task in time."""
    response = await client.tasks.claim(session_id, task_types=[task_type], wait=60)
    if not response.tasks:
        response = await client.tasks.claim(session_id, task_types=[task_type])
    [task] = response.tasks
    return task
