"""Streams of the SDK that last for a whole run, and must end up with what the cluster has."""

import asyncio

from gaia.command.v1 import query_pb2
from gaia.task.v1 import task_pb2

from tests.sim.system.kernel import KERNEL
from tests.sim.system.users.scenario import listed, same
from tests.sim.system.world import until

RECENT_MS = 240_000
"""Less than the length of a window."""


class Subscribers:
    def __init__(self, world):
        self._world, self._draw = world, world.random("subscribers")
        world.add_user("subscribers", self._run())

    async def _run(self):
        world, draw = self._world, self._draw
        state = draw.choice((0, task_pb2.TASK_STATE_PENDING, task_pb2.TASK_STATE_CLAIMED))
        async with world.connect(draw, timeout=300) as client:
            await asyncio.gather(
                *(self._listen(client, address) for address in world.addresses[:3]),
                self._show_class(client),
                self._mirror(client.tasks, "task", ("state", "claim_token"), state=state),
                self._mirror(client.sessions, "session", ("health", "incarnation")),
            )

    async def _listen(self, client, address):
        world, sequences = self._world, []
        async with client.alerts.listen(after_sequence=0, address=address) as listener:
            while not world.is_stopping:
                if event := await listener.next(world.plan.pace):
                    sequences.append(event.sequence)
            expected = self._stored_sequences()
            with world.progress.of("listener catches up", address):
                while sequences[-1:] < expected[-1:]:
                    sequences.append((await listener.next()).sequence)
        same(sequences[: len(expected)], expected)
        world.timeline.counts["alert events in order"] += len(expected)

    async def _show_class(self, client):
        """Each student sends once, so a board that misses a change never shows that student."""
        world, sent = self._world, {}
        boards = {address: set() for address in world.addresses[:3]}

        async def show(address):
            async for message in client.metrics.watch_classroom("hall", address=address):
                if message.resync:
                    boards[address].clear()
                boards[address].update(each.student_id for each in message.aggregates)

        watches = [KERNEL.process.machine.start(show(address)) for address in boards]
        while not world.is_stopping:
            student_id = f"guest-{len(sent)}"
            sent[student_id] = world.wall_ms()
            app = client.metrics.buffer(
                student_id=student_id, app_name="chess", classroom_id="hall"
            )
            app.record("move")
            await app.close(timeout=300)
            await world.think(self._draw, 2 * world.plan.pace)
        recent = {each for each, at_ms in sent.items() if world.wall_ms() - at_ms < RECENT_MS}
        with world.progress.of("boards show every student", "hall"):
            await until(lambda: all(recent <= shown for shown in boards.values()))
        for each in watches:
            each.cancel()

    def _stored_sequences(self):
        machine = self._world.peers[0].engine.applier.machine
        query = query_pb2.Query(alert_events={"limit": 1_000}).SerializeToString()
        events = query_pb2.QueryResult.FromString(machine.query(query, 0)).alert_events.events
        return [each.sequence for each in events]

    async def _mirror(self, api, noun, fields, **wanted):
        """Keeps a copy of the records by a watch. The kinds of both watches have equal numbers."""
        world, copy, told = self._world, {}, set()

        def rows(records):
            key = f"{noun}_id"
            return {getattr(at, key): [getattr(at, name) for name in fields] for at in records}

        def take(message):
            changed = rows([getattr(message, noun)])
            if message.kind == task_pb2.WATCH_KIND_RESYNC:
                copy.clear()
                told.clear()
                world.timeline.counts["resynchronized watches"] += 1
            elif message.kind == task_pb2.WATCH_KIND_REMOVED:
                copy.pop(*changed, None)
            elif message.kind == task_pb2.WATCH_KIND_CHANGED:
                assert (*changed, message.applied_index) not in told, "a change comes twice"
                told.add((*changed, message.applied_index))
                copy.update(changed)
            copy.update(rows(getattr(message, f"{noun}s")))

        async with api.watch(address=self._draw.choice(world.addresses), **wanted) as watch:
            while not world.is_stopping:
                if message := await watch.next(world.plan.pace):
                    take(message)
            with world.progress.of("watch has the state", noun):
                while copy != (stored := rows(await listed(api.list(**wanted)))):
                    while copy != stored and (message := await watch.next(0.3)):
                        take(message)
                    if copy == stored:
                        break
