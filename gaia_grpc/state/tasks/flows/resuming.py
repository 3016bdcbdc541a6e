"""Chooses a flow's place in the queue when it resumes. This is a part of the store.

From level 32, a woken flow has no age of its own. It borrows the age of a task that is queued or
running, so it can't outrank an urgent task that those would not outrank too:

- With descendants at work, it takes the age of the oldest. Its path puts it before them, so it can
  cancel them.
- Otherwise it stands directly behind the next new task of its kind. In front of that task, flows
  that never end would keep it from beginning. At the end of the queue, a whole backlog would begin
  before any flow finishes.

A flow that continues as new counts as woken. Its descendants lend it no age, since the cluster is
cancelling them.

A held task returns behind all others, or thousands of them would keep a newer task from its turn.

docs/background/guarantees.md has the promises, and tests/state/tasks/queue_model/ checks them.
"""

from collections.abc import Callable, Sequence

from gaia_grpc.state.base.commands import (
    CONVERSATION_LEVEL,
    HELD_LAST_LEVEL,
    LONG_FLOWS_LEVEL,
    WOKEN_PLACE_LEVEL,
)
from gaia_grpc.state.base.context import Context
from gaia_grpc.state.tasks.age import AgeClock
from gaia_grpc.state.tasks.flows.children import REPEATED_SLEEP_ENDED, ROUND_ENDED, Children
from gaia_grpc.state.tasks.lines import line_share
from gaia_grpc.state.tasks.pending_index import PendingIndex, last_place, place_of
from gaia_grpc.state.tasks.record import BLOCKED, PENDING, Task


class Resuming:
    def __init__(
        self,
        context: Context,
        age: AgeClock,
        children: Children,
        index: PendingIndex,
        changing: Callable[[int], None],
    ) -> None:
        """`changing` is called before a task's record in a snapshot changes."""
        self._context = context
        self._age = age
        self._children = children
        self._index = index
        self._changing = changing

    def place(self, flow: Task) -> None:
        """Chooses the place of a flow that is about to become pending."""
        if self._context.feature_level < WOKEN_PLACE_LEVEL:
            return
        work = [] if flow.rare.news == ROUND_ENDED else self._children.work_of(flow)
        if work:
            self._set_epoch(flow, min(each.epoch for each in work))
        if not _has_woken(flow):
            return  # the time of a map counts, like that of one long task
        above, is_in_line = list(self._children.ancestors(flow)), line_share(flow) is not None
        if not work:
            self._set_epoch(flow, self._age.epoch())
            if not is_in_line:
                self._follow_next_new(flow, above)
        for each in above:  # the wait was no time in the queue for them either
            if each.state == BLOCKED and each.epoch >= 0:
                self._set_epoch(each, flow.epoch)
        if is_in_line and not any(each.state == PENDING for each in work):
            self._set_epoch(flow, self._age.first_epoch())  # without an age, it goes to the end

    def place_held(self, task: Task, last_number: int) -> None:
        """Places a held task that is about to become pending. A line puts it last by itself."""
        if self._context.feature_level >= HELD_LAST_LEVEL and line_share(task) is None:
            self._set_epoch(task, self._age.epoch())
            task.set_rare(behind=last_place(last_number, self._context.now_ms))

    def _follow_next_new(self, flow: Task, above: Sequence[Task]) -> None:
        """Puts the flow behind the next new task of its kind, or of the kind of a flow above it."""
        for each in (flow, *above):
            # A paused backlog may be very old. Only a flow that is paused with it gets that age.
            if (new := self._index.next_new_like(each, include_paused=each is flow)) is not None:
                self._set_epoch(flow, new.epoch)
                flow.set_rare(behind=place_of(new))
                return

    def _set_epoch(self, flow: Task, epoch: int) -> None:
        self._changing(flow.number)
        flow.epoch = epoch

    # --- the rules of earlier levels

    def forget_time_waited(self, flow: Task) -> None:
        """Resets the age of a flow whose wait has ended, and of those above. Only at level 30."""
        if CONVERSATION_LEVEL <= self._context.feature_level < LONG_FLOWS_LEVEL:
            for each in (flow, *self._children.ancestors(flow)):
                if each.state == BLOCKED:
                    self._set_epoch(each, self._age.first_epoch())

    def correct_age(self, flow: Task) -> None:
        """Lets a blocked flow resume with its age, without that of the wait. Only at level 31."""
        level = self._context.feature_level
        if not LONG_FLOWS_LEVEL <= level < WOKEN_PLACE_LEVEL or flow.epoch < 0:
            return
        if not self._children.has_only_waits(flow):
            # The wait of a child flow may have made it younger than its queued children. It must
            # go before them, or it could not cancel them.
            self._set_epoch(flow, self._children.oldest_epoch(flow))
        elif _has_woken(flow):
            # Counting boundaries instead of whole intervals also covers many short waits.
            now = self._age.epoch()
            epoch = min(flow.epoch + now - self._age.epoch_at(flow.update_ms), now)
            for each in (flow, *self._children.ancestors(flow)):
                if each.state == BLOCKED and 0 <= each.epoch < epoch:
                    self._set_epoch(each, epoch)


def _has_woken(flow: Task) -> bool:
    """Returns whether a sleep, another wait or its round has ended since its claim."""
    return flow.rare.news >= REPEATED_SLEEP_ENDED
