"""Two lessons on three real peers, with a night between them in which the peers are off."""

from collections import Counter
from random import Random

from gaia.lesson.v1.lesson_pb2 import LESSON_STATE_ENDED, LESSON_STATE_ENDED_BY_TEACHER

from gaia_grpc.state.windows.packing import pack_batch
from tests.state.metrics.lessons import ROOM, make_batch
from tests.year.peers import Peers
from tests.year.school import DAY, MINUTE

MONDAY_MS = 1_788_163_200_000
STUDENTS = ("ana", "ben", "cem", "dua")
OFFLINE = "dua"
"""Her tablet sends both lessons after the second."""


class Class:
    """Students who answer once a minute, and a list of all that they did."""

    def __init__(self, peers):
        self._peers, self._draw, self._sequence = peers, Random(1), 0
        self.done, self.unsent = [], []

    async def send(self, samples_by_student):
        self._sequence += 1
        fields = {"sequence": self._sequence, "sent_at_ms": self._peers.clock.now_ms}
        batches = [
            pack_batch(make_batch(samples, student=student, **fields), max_future_ms=0).batch
            for student, samples in samples_by_student.items()
        ]
        await self._peers.propose(publish_metrics={"batches": batches})

    async def hold_lesson(self, minutes):
        """Ana asks in minute 2 and gets a visit in minute 5; ben asks in minute 6, in vain."""
        peers = self._peers
        self.done.append({student: [] for student in STUDENTS})
        for minute in range(minutes):
            samples = {}
            for student in STUDENTS:
                kinds = self._draw.choice([[], ["correct"], ["correct", "error"], ["hint"]])
                kinds += ["help"] * ((student, minute) in (("ana", 2), ("ben", 6)))
                samples[student] = [(kind, 1, peers.clock.now_ms) for kind in kinds]
                self.done[-1][student] += samples[student]
            self.unsent += samples.pop(OFFLINE)
            await self.send(samples)
            if minute == 5:
                visit = {"student_id": "ana", "teacher_id": "kim", "kind": "guidance"}
                await peers.do(0, record_intervention={**visit, "app_name": "reading"})
            await peers.run_for(MINUTE)


async def test_each_figure_equals_what_the_students_did(tmp_path, monkeypatch):
    peers = Peers(tmp_path, MONDAY_MS, (), monkeypatch)
    room = Class(peers)
    try:
        await peers.switch_on(MONDAY_MS)
        await peers.do(0, put_classroom={"classroom_id": ROOM, "student_ids": STUDENTS})
        await room.hold_lesson(8)
        await peers.compact()
        await peers.switch_off()
        await peers.switch_on(MONDAY_MS + DAY)
        [yesterday] = (await peers.ask(0, list_lessons={"classroom_id": ROOM})).lessons
        assert (yesterday.state, yesterday.totals.students) == (LESSON_STATE_ENDED, 3)
        await room.hold_lesson(9)
        await peers.do(0, end_lesson={"classroom_id": ROOM})
        await room.send({OFFLINE: room.unsent})
        found = (await peers.ask(0, list_lessons={"classroom_id": ROOM})).lessons[::-1]
        await peers.switch_off()  # compares the snapshots of all peers
    finally:
        await peers.cluster.close()
    assert [each.state for each in found] == [LESSON_STATE_ENDED, LESSON_STATE_ENDED_BY_TEACHER]
    for lesson, done in zip(found, room.done, strict=True):
        assert tuple(row.student_id for row in lesson.students) == STUDENTS
        for row in lesson.students:
            kinds = Counter(kind for kind, _, _ in done[row.student_id])
            minutes = {time_ms // MINUTE for _, _, time_ms in done[row.student_id]}
            asked = sum(alert.asked for alert in row.alerts)
            assert (row.minutes, row.right, row.wrong, row.hints, asked) == (
                len(minutes), kinds["correct"], kinds["error"], kinds["hint"], kinds["help"],
            )  # fmt: skip
        ana, ben, *others = lesson.students
        assert (ana.wait_ms, [visit.kind for visit in ana.visits]) == (3 * MINUTE, ["guidance"])
        assert (ana.waited_in_vain, ben.waited_in_vain) == (False, True)
        assert not [row for row in (ben, *others) if row.visits]
