"""Random lessons with shared and lost devices, against a model that keeps plain sets of answers."""

import random
from collections import Counter

import pytest

from tests.state.answers.sets import CLOSED, NUMBER, OPEN, OwnClass
from tests.state.snapshot_checks import check_frozen, check_restored
from tests.state.snapshots import restored, whole_snapshot
from tests.support.quick_run import few

NAMES = ("Ana", "Ben")
ACTIONS = {
    "joins": 8, "answers": 8, "moves": 4, "bell": 2, "holiday": 1, "leaves": 1, "is_freed": 0.5,
    "is_confirmed": 1, "starts_again": 0.3, "is_led": 1.5, "closes": 1.5, "waits": 2,
}  # fmt: skip


class Lessons(OwnClass):
    def __init__(self, seed):
        settings = ("answer.max_attempts", "100"), ("answer.retention", "365d")
        super().__init__(*settings, questions=[NUMBER])
        self.draw, self.happened = random.Random(seed), Counter()
        self.held, self.remembered = {}, {}
        """By name: the key of a device, and the texts that it sees."""
        self.written = {name: set() for name in NAMES}
        self.own = set()
        """The keys that were taken with a code for the students' own devices."""
        self.keys = {name: [""] for name in NAMES}

    def step(self):
        [action] = self.draw.choices(list(ACTIONS), list(ACTIONS.values()))
        getattr(self, action)(self.draw.choice(NAMES))

    def joins(self, name):
        if name not in self.held:
            key, earlier = f"key-{len(self.entries)}", self.draw.choice(self.keys[name][-2:])
            self.own |= {key} if self.draw.random() < 0.3 else set()
            assert not self.join(key, name, earlier, own=key in self.own)
            is_known = self.remembered.get(name, [None])[0] == earlier
            texts = self.remembered.pop(name)[1] if is_known else set()
            goes_on = is_known and bool({key, earlier} & self.own)
            self.held[name] = key, texts if goes_on else set()
            self.keys[name].append(key)
            self.happened["goes on" if goes_on else "is shared"] += is_known

    def answers(self, name):
        text = str(len(self.entries))
        if name in self.held and isinstance(self.hand_in(text, name=name), int):
            self.written[name].add(text)
            self.held[name][1].add(text)

    def moves(self, name):
        place = self.place(name, self.held.get(name, [""])[0], online=self.draw.random() < 0.7)
        self.report(place, reporter=self.draw.choice("ab"))

    def bell(self, _):
        self.do(end_lesson=self.room)
        self._run_out([name for name, each in self.held.items() if each[0] not in self.own])

    def holiday(self, _):
        self.advance(8 * 86_400_000)
        self._run_out([*self.held])

    def _run_out(self, names):
        ended = {name: self.held.pop(name) for name in names}
        self.remembered |= {name: each for name, each in ended.items() if each[1]}

    def leaves(self, name):
        self.leave(self.held.pop(name, ["none"])[0], name)

    def is_freed(self, name):
        self.do(free_names={**self.room, "student_ids": [self.ids[name]]})
        for each in (self.held, self.remembered):
            each.pop(name, None)

    def is_confirmed(self, name):
        self.confirm(self.member(name))
        if name in self.held:
            self.held[name][1].update(self.written[name])
            self.remembered.pop(name, None)

    def starts_again(self, name):
        self.do(remove_answers=self.set_ids | self.student(name))
        self.written[name].clear()
        self.held.get(name, ("", set()))[1].clear()
        self.remembered.pop(name, None)

    def is_led(self, _):
        lead = {"paused": self.draw.random() < 0.3, "paced_question_id": self.set.question_ids[0]}
        self.apply_fields(lead_set=self.set_ids | lead)

    def closes(self, _):
        self.do(put_set=self.revised(state=self.draw.choice([OPEN, OPEN, CLOSED])))

    def waits(self, _):
        self.advance(25_000)

    def check(self, name):
        key, texts = self.held[name]
        work = self.work(name, key, set_id=self.set.set_id, with_closed=True)
        assert {at.text for each in work.sets for at in each.questions[0].answers} == texts
        assert self.member(name).waits == (texts != self.written[name])
        self.happened["waits"] += texts != self.written[name]
        if work.closed_sets and self.draw.random() < 0.2:
            cached, self.machine = self.machine, restored(whole_snapshot(self.machine))
            assert self.work(name, key, set_id=self.set.set_id, with_closed=True) == work
            self.machine = cached


@pytest.mark.slow
@pytest.mark.parametrize("seed", few(range(4), 1))
def test_each_device_sees_its_own_and_snapshots_hold_it_all(seed):
    lessons = Lessons(seed)
    for _ in range(400):
        lessons.step()
        for name in lessons.held:
            lessons.check(name)
    assert lessons.happened["goes on"]
    assert lessons.happened["is shared"]
    assert lessons.happened["waits"]
    assert check_frozen(lessons.entries, 20, lambda: lessons.draw.randrange(12))
    check_restored(lessons.entries, len(lessons.entries) // 2)
