"""The memory that the results of a school's sets take once their answers have expired."""

import asyncio
import time

from gaia.answer.v1 import answer_pb2

from gaia_grpc.errors import invariant
from tools.benchmarks.bed import Bed
from tools.benchmarks.figures import Figure

CLASSES, CLASS_SIZE, SETS, QUESTIONS = 40, 25, 200, 10
CLASSES_AT_ONCE = 8


async def measure_results(bed: Bed) -> list[Figure]:
    """Stores the results by ImportResults, which leaves the same records as expired answers do."""
    classes, sets = (2, 3) if bed.quick else (CLASSES, SETS)
    await bed.client.cluster.update_settings({"answer.max_mib": "256"})
    at_once = asyncio.Semaphore(CLASSES_AT_ONCE)

    async def put_sets(number: int) -> list[answer_pb2.QuestionSet]:
        questions = [
            answer_pb2.Question(text=f"Question {place}", references=["An answer"])
            for place in range(QUESTIONS)
        ]
        async with at_once:
            return [
                await bed.client.sets.put(
                    f"results.{number}", "A set", questions, state=answer_pb2.SET_STATE_CLOSED
                )
                for _ in range(sets)
            ]

    async def put_results(number: int, own: list[answer_pb2.QuestionSet]) -> None:
        async with at_once:
            for each in own:
                await bed.client.sets.import_results(each, each, _results(number, each))

    made = await asyncio.gather(*map(put_sets, range(classes)))
    before = await bed.memory_without_log()
    await asyncio.gather(*(put_results(number, own) for number, own in enumerate(made)))
    grown = await bed.memory_without_log() - before
    began_s = time.perf_counter()
    listed = [each async for each in bed.client.sets.results("results.0", page_size=1_000)]
    read_ms = (time.perf_counter() - began_s) * 1e3
    invariant(len(listed) == CLASS_SIZE * sets, f"{len(listed)} results were listed")
    how = (
        f"3 peers, {classes} classes of {CLASS_SIZE} with ids of 36 characters, {sets} sets of "
        f"{QUESTIONS} questions each"
    )
    memory = f"{how}; growth of a peer, without the sets and the log entries that it keeps"
    rows = classes * CLASS_SIZE * sets
    return [
        Figure("memory of a term's results", grown / 2**20, "MB", memory, guide=30, samples=rows),
        Figure("a class's results by the SDK", read_ms, "ms", how, samples=1),
    ]


def _results(number: int, of_set: answer_pb2.QuestionSet) -> list[answer_pb2.Result]:
    questions = [
        answer_pb2.QuestionResult(question_id=each, tries=2, outcome=answer_pb2.OUTCOME_CORRECT)
        for each in of_set.question_ids
    ]
    return [
        answer_pb2.Result(student_id=f"{number:018d}{student:018d}", questions=questions)
        for student in range(CLASS_SIZE)
    ]
