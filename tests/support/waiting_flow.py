"""A flow that waits, as a client with plain calls makes it."""

DAY_S = 86_400


async def start_waiting_flow(client):
    """Returns the id of a flow that sleeps for a day, and waits three days for `verdict`."""
    await client.tasks.enqueue("review")
    session = (await client.sessions.register("reviewer")).session
    [flow] = (await client.tasks.claim(session.session_id, task_types=["review"])).tasks
    await client.tasks.add_wait(flow, DAY_S, sleep="first-day", signal="verdict")
    await client.tasks.add_wait(flow, 3 * DAY_S, signal="verdict")
    await client.tasks.release(flow, wait_for_children=True)
    await client.sessions.deregister(session.session_id)
    return flow.task_id
