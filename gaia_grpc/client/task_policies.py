"""Typed calls for task policies: retries and retention of each task type."""

from __future__ import annotations

from collections.abc import AsyncIterator, Sequence

from gaia.task.v1 import task_pb2

from gaia_grpc.client.calls._arguments import Seconds, checked_api
from gaia_grpc.client.calls.pages import pages
from gaia_grpc.client.connection import Connection
from gaia_grpc.client.resources import LINEARIZABLE, Consistency
from gaia_grpc.client.task_specs import optional_duration


@checked_api
class TaskPolicies:
    """The part of `TasksApi` for policies."""

    def __init__(self, connection: Connection) -> None:
        self._connection = connection

    async def put_policy(
        self,
        task_type: str,
        *,
        max_retries: int | None = None,
        retry_base: Seconds | None = None,
        retry_max_delay: Seconds | None = None,
        retry_jitter: float | None = None,
        claim_timeout: Seconds | None = None,
        final_error_types: Sequence[str] = (),
        retention: Seconds | None = None,
        request_id: str = "",
        timeout: Seconds | None = None,
    ) -> task_pb2.PutTaskPolicyResponse:
        """Sets the policy of a task type; replaces the one that it had.

        The cluster's settings (`task.max_retries` and so on) apply to all values that are None.

        Args:
            task_type: the type.
            max_retries: number of retries, for tasks that have no number of their own.
            retry_base: seconds before the first retry. Each later wait is twice as long.
            retry_max_delay: longest wait before a retry, in seconds.
            retry_jitter: part of a wait, 0 to 1, by which it may be shorter.
            claim_timeout: seconds without a renewal after which a claim expires.
            final_error_types: kinds of errors after which there is no retry: names of exceptions,
                or from `Retry(..., error_type=...)`.
            retention: seconds for which the cluster keeps finished tasks.
            request_id: makes a repeated call of yours safe; by default a new one.
            timeout: seconds for the whole call.
        """
        policy = task_pb2.TaskPolicy(
            task_type=task_type,
            max_retries=max_retries,
            retry_base=optional_duration(retry_base),
            retry_max_delay=optional_duration(retry_max_delay),
            retry_jitter=retry_jitter,
            claim_timeout=optional_duration(claim_timeout),
            final_error_types=final_error_types,
            retention=optional_duration(retention),
        )
        return await self._connection.call(
            lambda peer: peer.tasks.PutTaskPolicy,
            task_pb2.PutTaskPolicyRequest(policy=policy, request_id=request_id),
            timeout=timeout,
        )

    async def delete_policy(
        self, task_type: str, *, request_id: str = "", timeout: Seconds | None = None
    ) -> task_pb2.DeleteTaskPolicyResponse:
        """Deletes the policy of a type; raises `NotFoundError` if it has none."""
        return await self._connection.call(
            lambda peer: peer.tasks.DeleteTaskPolicy,
            task_pb2.DeleteTaskPolicyRequest(task_type=task_type, request_id=request_id),
            timeout=timeout,
        )

    def policies(
        self, *, page_size: int = 1_000, consistency: Consistency = LINEARIZABLE
    ) -> AsyncIterator[task_pb2.TaskPolicy]:
        """Yields all policies, in the order of their types."""
        request = task_pb2.ListTaskPoliciesRequest(page_size=page_size, consistency=consistency)
        return pages(
            self._connection, lambda peer: peer.tasks.ListTaskPolicies, request, "policies"
        )
