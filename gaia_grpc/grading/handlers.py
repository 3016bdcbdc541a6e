"""The handlers of the tasks `gaia.grade` and `gaia.regrade`. They keep nothing between tasks."""

import asyncio
import logging
from collections.abc import Mapping
from dataclasses import dataclass

from gaia.answer.v1 import answer_pb2

from gaia_grpc.client import Client, Fail, Job, Pause, Retry
from gaia_grpc.client._worker._hold import Hold
from gaia_grpc.errors import DomainError, GaiaError, StaleClaimError
from gaia_grpc.grading.embedded import EmbeddedGrader
from gaia_grpc.grading.marks import Mark, Marked, Question
from gaia_grpc.grading.model import ModelGrader, Remedy

GRADE, REGRADE = "gaia.grade", "gaia.regrade"
EMBEDDED = "embedded"
"""Name of the embedded grader in proposals, and the provider of its sessions."""
REPORT_TIMEOUT_S = 60.0
"""Outlasts a failover: a mark that is lost has to be paid for again."""

LOG = logging.getLogger("gaia_grpc.worker")


@dataclass(frozen=True, slots=True)
class EmbeddedHandler:
    """Grades the answers of either type of task with the embedded grader."""

    client: Client

    async def grade(self, job: Job) -> None:
        """The handler."""
        work = await _fetch(self.client, job)
        # In a thread, because 200 long answers take a second, and heartbeats must go on.
        await _report(self.client, job, await asyncio.to_thread(_embedded_proposals, work))


@dataclass(frozen=True, slots=True)
class ModelHandler:
    """Grades the answer of a `gaia.grade` task with a language model."""

    client: Client
    grader: ModelGrader
    trust: bool = False
    """Whether a mark counts without the teacher, unless the model is unsure."""

    async def grade(self, job: Job) -> None:
        """The handler."""
        work = await _fetch(self.client, job)
        proposals = {}
        if not work.answers:  # the teacher was quicker
            job.use()
        elif work.has_budget and not self.grader.is_priced:
            job.use()
            raise Hold(
                f"its account has a budget, so the grader {self.grader.name} needs --price; write "
                "0,0 for a free model"
            )
        for answer in work.answers:  # at most one
            mark = await self._ask(job, work, answer.text)
            if mark is not None:
                proposal = _proposal(mark, answer_pb2.MARKER_MODEL, self.grader.name)
                proposal.sure &= self.trust
                proposals[answer.answer_id] = proposal
        await _report(self.client, job, proposals)

    async def _ask(
        self, job: Job, work: answer_pb2.GetGradingWorkResponse, text: str
    ) -> Mark | None:
        graded = await self.grader.grade(_question(work), _marks(work), text)
        usage, why = graded.usage, graded.why_not
        job.use(input_tokens=usage.input_tokens, output_tokens=usage.output_tokens, cost=usage.cost)
        if graded.remedy is Remedy.PAUSE:
            LOG.warning("all calls to %s fail: %s", self.grader.name, why)
            raise Pause(why, after=graded.after_s)
        if graded.remedy is Remedy.RETRY:
            LOG.warning("a call to %s failed: %s", self.grader.name, why)
            raise Retry(why, after=graded.after_s, error_type="ModelError")
        if graded.mark is None:
            LOG.warning("task %s is left to the teacher: %s", job.task_id, why)
        return graded.mark


async def _fetch(client: Client, job: Job) -> answer_pb2.GetGradingWorkResponse:
    try:
        return await client.answers.work(job.task_id, job.claim_token, job.task.claimed_by)
    except GaiaError as error:
        job.use()  # nothing was billed
        if isinstance(error, DomainError) and not isinstance(error, StaleClaimError):
            raise Fail(error.message) from error  # such as a task that is no answer's
        raise


async def _report(client: Client, job: Job, proposals: Mapping[str, answer_pb2.Proposal]) -> None:
    await client.answers.report(
        job.task_id,
        job.claim_token,
        job.task.claimed_by,
        proposals,
        usage=job.usage,
        timeout=REPORT_TIMEOUT_S,
    )


def _embedded_proposals(work: answer_pb2.GetGradingWorkResponse) -> dict[str, answer_pb2.Proposal]:
    if not work.answers:
        return {}
    grader = EmbeddedGrader(_question(work), _marks(work))
    return {
        answer.answer_id: _proposal(grader.grade(answer.text), answer_pb2.MARKER_EMBEDDED, EMBEDDED)
        for answer in work.answers
    }


def _question(work: answer_pb2.GetGradingWorkResponse) -> Question:
    return Question(work.question, list(work.references), list(work.rubric), work.spelling_counts)


def _marks(work: answer_pb2.GetGradingWorkResponse) -> list[Marked]:
    return [Marked(each.text, each.verdict == answer_pb2.VERDICT_CORRECT) for each in work.examples]


def _proposal(mark: Mark, marker: answer_pb2.Marker.ValueType, name: str) -> answer_pb2.Proposal:
    return answer_pb2.Proposal(
        verdict=answer_pb2.VERDICT_CORRECT if mark.correct else answer_pb2.VERDICT_WRONG,
        sure=mark.sure,
        hint=mark.hint,
        chance_micro=None if mark.chance is None else round(mark.chance * 1_000_000),
        points=mark.points,
        marker=marker,
        grader=name,
    )
