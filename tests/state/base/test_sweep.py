"""The queue of a sweep, beside a plain list."""

import random

from gaia_grpc.state.base.sweep import BLOCK_ITEMS, _Queue


def test_a_quiet_queue_lets_go_of_its_removed_items():
    queue = _Queue()
    for number in range(BLOCK_ITEMS + 100):
        queue.append(number, number)
        if number >= 10:
            assert queue.pop() == (number - 10, number - 10)
        assert sum(len(items) for _, items in queue._blocks) <= 2 * queue.length


def test_a_snapshot_keeps_its_items_while_the_queue_grows_and_shrinks():
    draw, queue, model, snapshots = random.Random(1), _Queue(), [], []
    for turn in range(60):
        for number in range(draw.choice((0, 3, 40, BLOCK_ITEMS))):
            queue.append(turn, number)
            model.append((turn, number))
        snapshots.append((queue.frozen(), list(model)))
        for _ in range(draw.choice((len(model), draw.randint(0, len(model))))):
            assert queue.pop() == model.pop(0)
    for frozen, expected in snapshots:
        assert list(frozen) == expected
