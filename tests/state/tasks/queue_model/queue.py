"""The queue as an observer sees it. It never reads the place or the epoch of a task."""

from collections import Counter
from dataclasses import dataclass, field

from gaia_grpc.state.tasks.record import CLAIMED, COMPLETED, PENDING
from tests.state.tasks.queue_model.jobs import Job


@dataclass(eq=False)
class Stay:
    """The time of a job in the queue, until its next claim."""

    job: Job
    moment: int
    """Orders the stays by their beginning. Those that began together have the same."""
    epoch: int
    """The ageing interval in which it began."""
    is_woken: bool
    """Whether the end of a wait or of a round began it."""
    queued_below: list[Job]
    """The descendants that were queued at its beginning."""
    passed_by: list[Job] = field(default_factory=list)
    """The job of each claim since then."""
    counts: Counter = field(default_factory=Counter)
    """A check that tolerates some of these claims counts them here."""


class ObservedQueue:
    def __init__(self) -> None:
        self.jobs: dict[str, Job] = {}
        """The unfinished ones, by id."""
        self.stays: dict[Job, Stay] = {}
        self.oldest_epochs: dict[Job, int] = {}
        """The earliest interval from which each job may count its age."""
        self.epoch = 0
        self._moment = 0

    def observe(self, epoch: int) -> None:
        """Begins a stay for each job that has become pending."""
        self._moment, self.epoch = self._moment + 1, epoch
        pending = (each for each in self.jobs.values() if each.record.state == PENDING)
        entered = [each for each in pending if each not in self.stays]
        for job in sorted(entered, key=lambda each: not each.is_new):  # children before their flow
            below = [] if job.is_new else [at for at in self.jobs.values() if job in at.above]
            at_work = [each for each in below if each.record.state in (PENDING, CLAIMED)]
            queued = [each for each in at_work if each.record.state == PENDING]
            is_woken = job.has_continued or (job.wait is not None and job.wait.state == COMPLETED)
            self.stays[job] = Stay(job, self._moment, epoch, is_woken, queued)
            if is_woken:
                self._borrow_age(job, at_work)
            else:
                self._keep_age(job, at_work)

    def _keep_age(self, job: Job, at_work: list[Job]) -> None:
        """A child is as old as its flow, and a flow ages with its maps."""
        oldest = self.oldest_epochs
        if not job.is_new:
            oldest[job] = min(oldest[each] for each in (job, *at_work))
        else:
            oldest[job] = oldest[job.above[0]] if job.is_child else self.epoch

    def _borrow_age(self, flow: Job, at_work: list[Job]) -> None:
        """A woken flow may be as old as its descendants at work, or as a new task of its kind."""
        oldest, lines = self.oldest_epochs, flow.lines_up_to_root
        lenders = at_work or [each for each in self.stays if each.is_new and each.line in lines]
        oldest[flow] = min([self.epoch, *(oldest[each] for each in lenders)])
        for each in flow.above:  # one that is queued keeps its place
            oldest[each] = min(oldest[each], oldest[flow]) if each in self.stays else oldest[flow]
