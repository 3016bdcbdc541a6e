"""Scenarios of a classroom: alerts, written answers, joining, and deleted students."""

import asyncio
from functools import partial
from itertools import count

from gaia.alert.v1 import alert_pb2
from gaia.answer.v1 import answer_pb2
from gaia.metrics.v1 import metrics_pb2

from gaia_grpc import errors
from tests.sim.system.users.scenario import has, listed, refused, same, scenario
from tests.sim.system.world import SCHOOLS


@scenario
async def request_for_help(user):
    name, client, alerts = user.name, user.client, user.client.alerts
    await client.classrooms.put(name, name="5b", teacher_ids=[name], student_ids=[name])
    wanted = {user.draw.choice(("classroom_id", "student_id", "teacher_id")): name}

    async def told(change):
        with user.soon("alert event"):
            event = has(await listener.next(), change=change)
        return has(event.alert, student_id=name, classroom_id=name, app_name="math")

    buffer = client.metrics.buffer(student_id=name, app_name="math", classroom_id=name)
    with user.same_day(), user.lease(60):
        async with alerts.listen(**wanted) as listener, buffer:
            await user.pause(1)
            buffer.record("help")
            if not user.is_quiet:
                await buffer.flush(timeout=300)
                has(buffer.counters, acknowledged=1)
            alert_id = (await told(alert_pb2.ALERT_CHANGE_OPENED)).alert_id
            await user.pause(1)
            await alerts.acknowledge(alert_id, teacher_id=name)
            found = (await user.raw.call("ListAlerts", filter=wanted)).alerts
            same([(each.alert_id, each.acknowledged_by) for each in found], [(alert_id, name)])
            await told(alert_pb2.ALERT_CHANGE_ACKNOWLEDGED)
            await user.pause(1)
            await alerts.resolve(alert_id, teacher_id=name, note="explained")
            has(await told(alert_pb2.ALERT_CHANGE_RESOLVED), resolution_note="explained")
        await alerts.intervene("help", student_id=name, teacher_id=name, note="fractions")
        same(await listed(alerts.interventions(student_id=name), "note"), ["fractions"])


@scenario
async def failing_student(user):
    """Her errors are low among right answers, high in a row, and new trouble after a dismissal."""
    name, client, alerts = user.name, user.client, user.client.alerts

    sequences = count(1)

    async def answer(marks):
        # One batch, because delays can change the order of two batches' live times.
        metrics = [
            {"metric_type": {"x": "error", "o": "correct"}[each], "value": 1} for each in marks
        ]
        batch = metrics_pb2.MetricBatch(
            source_id=name, source_epoch=1, sequence=next(sequences), classroom_id=name,
            student_id=name, app_name="drill", metrics=metrics,
        )  # fmt: skip
        await client.metrics.publish([batch])

    async def severities():
        found = (await user.raw.call("ListAlerts", filter={"student_id": name})).alerts
        return {each.alert_id: each.severity for each in found if not each.resolved_at_ms}

    with user.same_day(), user.lease(10):
        await answer("ooooooxoxoxo")
        same(list((await severities()).values()), [alert_pb2.SEVERITY_LOW])
        for _ in range(2):
            await asyncio.sleep(0.1)
            await answer("oxxxxx")
            same(len(open_alerts := await severities()), 1)  # a weekend may have ended it
            [(alert_id, severity)] = open_alerts.items()
            assert severity >= alert_pb2.SEVERITY_HIGH
            await alerts.resolve(alert_id, teacher_id=name)
            same(await severities(), {})


@scenario
async def written_answer(user):
    name = user.name
    place = name, name, "science"

    async def wait_for_mark():
        while not (mark := await client.answers.get_mark(*place, name, wait=60)).hint:
            pass
        return mark

    async with user.connect(school=SCHOOLS[0]) as client:
        await client.classrooms.put(name, student_ids=[name])
        await client.questions.put(name, "ice", "Why does ice float?", ["Density."])
        submit = partial(client.answers.submit, *place, "ice", "cold", answer_key=name)
        answer_id = (await submit()).answer_id
        waiting = asyncio.create_task(wait_for_mark())
        await user.pause(3)
        has(await submit(), answer_id=answer_id)
        await client.answers.mark(name, [answer_id], correct=False, hint="Weigh it.")
        with user.soon("student sees the mark"):
            has(await waiting, hint="Weigh it.", state=answer_pb2.ANSWER_STATE_MARKED)
        same(await listed(client.answers.list(name), "text"), ["cold"])
        async with user.connect(school=SCHOOLS[1]) as stranger:
            await refused(errors.DomainError, stranger.classrooms.get(name))
        if user.draw.random() < 0.5:
            await client.classrooms.delete_student_data(name)
            same(list((await user.raw.call("ListAnswers", classroom_id=name)).answers), [])
            user.count("deleted students")


@scenario
async def joined_student(user):
    name, client = user.name, user.client
    await client.classrooms.put(name, teacher_ids=[name], student_ids=[f"{name}-b"])
    await client.classrooms.change(name, add_student_ids=[name])
    stored = (await user.raw.call("GetClassroom", classroom_id=name)).classroom
    has(stored, teacher_ids=[name], student_ids=[name, f"{name}-b"])
    await client.classrooms.put_seats(name, [name])
    question = answer_pb2.Question(
        text="When does it boil?", references=["100"], kind="QUESTION_KIND_NUMBER"
    )
    made = await client.sets.put(name, "Water", [question], state=answer_pb2.SET_STATE_OPEN)
    with user.same_day():
        take = partial(client.joining.take, (await client.joining.open(name)).code, name, name)
        await take(key := user.draw.randbytes(16).hex())
        await user.pause(2)
        await refused(errors.DomainError, take(key[::-1]))
        await client.answers.submit(name, name, "gaia", made.question_ids[0], "100", hold_key=key)
        [answer] = (await client.sets.work(name, name)).sets[0].questions[0].answers
        has(answer.mark, verdict=answer_pb2.VERDICT_CORRECT)
        if user.draw.random() < 0.5:
            await client.lessons.end(name)
