"""The messages among a flow's children.

A run first lists only the next unread ones, so that a turn does not pay for a backlog. It reads the
others before the function could notice that they are missing.
"""

from functools import partial
from typing import Any

from gaia.task.v1.task_pb2 import ListTasksRequest, Task

from gaia_grpc.client.held_claim import HeldClaim, _through_outages
from gaia_grpc.common.task_parts import MESSAGE_SUFFIX, WAIT_TYPE

NEXT_MESSAGES = 8


def is_message(child: Task) -> bool:
    return child.task_type == WAIT_TYPE and child.idempotency_key.endswith(MESSAGE_SUFFIX)


class Messages:
    def __init__(self) -> None:
        self.by_mailbox: dict[str, list[Task]] = {}
        """In their order."""
        self.omitted_count = 0

    def add(self, message: Task) -> None:
        self.by_mailbox.setdefault(message.idempotency_key.partition("/")[0], []).append(message)

    def at(self, mailbox: str, index: int) -> Task | None:
        messages = self.by_mailbox.get(mailbox, ())
        return messages[index] if index < len(messages) else None

    def may_be_cut(self, mailbox: str) -> bool:
        return len(self.by_mailbox.get(mailbox, ())) >= NEXT_MESSAGES

    def are_needed(self, mailbox: str, sent: Task | None, *, has_ended: bool) -> bool:
        """Returns whether a wait needs the omitted ones; `sent` is its known message or signal.

        Once a wait has returned, the function gets each older message without an `await`.
        """
        if not self.omitted_count:
            return False
        if mailbox and sent:
            lists = (each for name, each in self.by_mailbox.items() if self.may_be_cut(name))
            return any(each[-1].task_id < sent.task_id for each in lists)
        return has_ended or sent is not None or self.may_be_cut(mailbox)

    async def read_omitted(self, claim: HeldClaim) -> list[Task]:
        """Returns no newer message, since a wait that has ended before it would be missing."""
        listed, _ = await _through_outages(partial(list_children, claim, task_type=WAIT_TYPE))
        known = {each.task_id for messages in self.by_mailbox.values() for each in messages}
        found = [each for each in listed if is_message(each) and each.task_id not in known]
        count, self.omitted_count = self.omitted_count, 0
        return found[:count]


async def list_children(claim: HeldClaim, **fields: Any) -> tuple[list[Task], int]:
    """Returns them, and the number of messages that the list leaves out."""
    request = ListTasksRequest(
        parent_task_id=claim.task.task_id, with_results=True, page_size=1_000, **fields
    )
    children = list[Task]()
    while True:
        page = await claim.client.connection.call(lambda peer: peer.tasks.ListTasks, request)
        children += page.tasks
        if not page.next_page_token:
            return children, page.omitted_messages
        request.page_token = page.next_page_token
