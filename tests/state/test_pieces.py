"""A large command arrives in pieces, and is applied once, by the last of them."""

from random import Random

import pytest
from gaia.command.v1 import command_pb2, query_pb2
from gaia.task.v1 import task_pb2

from gaia_grpc.raft.types import EntryKind
from gaia_grpc.state.base.snapshot_codec import SnapshotEncoder
from gaia_grpc.state.machine import StateMachine
from gaia_grpc.state.restore import SnapshotDecoder
from tests.state.harness import Log
from tests.support.quick_run import few


def enqueue(count: int, request_id: str = "r1") -> bytes:
    specs = [command_pb2.TaskSpec(task_type="t", payload=b"x" * 50) for _ in range(count)]
    return command_pb2.Command(
        principal="ana",
        request_id=request_id,
        request_digest=b"same",
        enqueue_tasks=command_pb2.EnqueueTasks(tasks=specs),
    ).SerializeToString()


def split(command: bytes, count: int, number: int = 1, oldest: int = 0) -> list[dict[str, object]]:
    size = -(-len(command) // count)
    return [
        {
            "number": number,
            "position": position,
            "data": command[position * size : (position + 1) * size],
            "last": position == count - 1,
            "oldest_number": oldest,
        }
        for position in range(count)
    ]


def tasks(log: Log) -> int:
    found = log.ask(list_tasks=task_pb2.ListTasksRequest(page_size=1_000))
    return len(found.list_tasks.tasks)


def encoded(machine: StateMachine) -> bytes:
    encoder: SnapshotEncoder = machine.begin_snapshot()
    parts = []
    while data := encoder.take(100):
        parts.append(data)
    encoder.close()
    return b"".join(parts)


def restored(content: bytes) -> StateMachine:
    decoder = SnapshotDecoder()
    decoder.feed(content)
    return decoder.finish()


def test_nothing_is_applied_before_the_last_piece_and_all_of_it_by_that() -> None:
    log, whole = Log(), Log()
    *first, last = split(enqueue(9), 4)
    for piece in first:
        assert log.do(add_piece=piece).WhichOneof("body") == "done"
        assert tasks(log) == 0
    result = log.do(add_piece=last)
    assert tasks(log) == 9
    expected = command_pb2.CommandResult.FromString(whole.apply_raw(EntryKind.COMMAND, enqueue(9)))
    assert len(result.tasks.tasks) == len(expected.tasks.tasks) == 9


def test_a_repeated_request_gets_the_first_answer_however_it_arrives() -> None:
    log = Log()
    for piece in split(enqueue(3), 3):
        first = log.do(add_piece=piece)
    again = command_pb2.CommandResult.FromString(log.apply_raw(EntryKind.COMMAND, enqueue(3)))
    assert again.repeated_from_index == log.machine.applied_index - 1
    for piece in split(enqueue(3), 2, number=2):
        repeated = log.do(add_piece=piece)
    assert repeated.tasks == again.tasks == first.tasks
    assert tasks(log) == 3


def test_commands_take_turns_and_do_not_mix() -> None:
    log = Log()
    for pair in zip(split(enqueue(2, "a"), 3, 1), split(enqueue(3, "b"), 3, 2), strict=True):
        for piece in pair:
            log.do(add_piece=piece)
    assert tasks(log) == 5


def test_a_new_leader_drops_the_pieces_of_the_last_one() -> None:
    log = Log()
    bare = encoded(log.machine)
    first, second, last = split(enqueue(5), 3)
    log.do(add_piece=first)
    log.do(add_piece=second)
    assert len(encoded(log.machine)) > len(bare) + len(enqueue(5)) // 2
    log.apply_raw(EntryKind.NOOP, b"")
    assert len(encoded(log.machine)) < len(bare) + 20
    assert log.refuse(add_piece=last).reason == "PIECES_LOST"
    assert tasks(log) == 0


def test_a_command_that_its_leader_gave_up_is_dropped_with_the_next_piece() -> None:
    log = Log()
    log.do(add_piece=split(enqueue(50), 2, 1)[0])
    size = len(encoded(log.machine))
    for piece in split(enqueue(1, "b"), 2, 2, oldest=2):
        log.do(add_piece=piece)
    assert len(encoded(log.machine)) < size - len(enqueue(50)) // 3
    assert tasks(log) == 1


def test_a_snapshot_between_two_pieces_holds_what_came() -> None:
    log = Log()
    pieces = split(enqueue(6), 5)
    for position, piece in enumerate(pieces):
        content = encoded(log.machine)
        copy = restored(content)
        assert encoded(copy) == content, position
        log.do(add_piece=piece)
        for kind, data in log.entries[copy.applied_index :]:
            copy.apply(copy.applied_index + 1, kind, data)
        assert copy.state_hash() == log.machine.state_hash()
        for later in pieces[position + 1 :]:
            data = command_pb2.Command(add_piece=later).SerializeToString()
            copy.apply(copy.applied_index + 1, EntryKind.COMMAND, data)
        wanted = query_pb2.Query(list_tasks=task_pb2.ListTasksRequest(page_size=100))
        answer = query_pb2.QueryResult.FromString(copy.query(wanted.SerializeToString(), 0))
        assert len(answer.list_tasks.tasks) == 6


def test_below_its_feature_level_a_piece_is_refused() -> None:
    log = Log(level=4)
    assert log.refuse(add_piece=split(enqueue(1), 1)[0]).reason == "FEATURE_LEVEL"
    assert tasks(log) == 0


@pytest.mark.slow
@pytest.mark.parametrize("seed", few(range(20), 4))
def test_whatever_happens_each_command_is_applied_once(seed: int) -> None:
    """Leaders change between pieces, callers repeat their requests, and a follower restarts from
    snapshots that hold some pieces."""
    draw = Random(seed)
    log, follower = Log(), restored(encoded(Log().machine))
    counts = {f"r{number}": draw.randint(1, 9) for number in range(10)}
    waiting, repeats = list(counts), dict.fromkeys(counts, 1)
    sending: dict[int, tuple[str, list[dict[str, object]]]] = {}
    number = with_pieces = 0
    while waiting or sending:
        if draw.random() < 0.05:  # another leader: its callers send everything again
            log.apply_raw(EntryKind.NOOP, b"")
            waiting += [name for name, _ in sending.values()]
            sending.clear()
            number = 0
        elif waiting and len(sending) < 3:
            name, number = waiting.pop(0), number + 1
            sending[number] = name, split(enqueue(counts[name], name), draw.randint(2, 6), number)
        else:
            chosen = draw.choice(list(sending))
            name, pieces = sending[chosen]
            log.do(add_piece={**pieces.pop(0), "oldest_number": min(sending)})
            if not pieces:
                del sending[chosen]
                if repeats[name] and draw.random() < 0.3:  # its caller has not got the answer
                    repeats[name] -= 1
                    waiting.append(name)
        if draw.random() < 0.1:
            with_pieces += any(pieces for _, pieces in sending.values())
            follower = restored(encoded(log.machine))
        for kind, data in log.entries[follower.applied_index :]:
            follower.apply(follower.applied_index + 1, kind, data)
        assert follower.state_hash() == log.machine.state_hash()
    assert with_pieces
    assert tasks(log) == sum(counts.values())
    assert encoded(follower) == encoded(log.machine)
