"""Typed calls for the rules of the queue: policies of task types, limits and budgets."""

from collections.abc import AsyncIterator, Sequence

from gaia.task.v1 import task_pb2

from gaia_grpc.client._tasks._usage import Money, micros_of
from gaia_grpc.client.calls._api import Api
from gaia_grpc.client.calls._arguments import Seconds, checked_api
from gaia_grpc.client.resources import LINEARIZABLE, Consistency
from gaia_grpc.client.task_specs import optional_duration
from gaia_grpc.common.usage_bounds import MOST_CAP_MICROS


@checked_api
class TaskPolicies(Api):
    """The part of `TasksApi` for policies."""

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
        no_student_data: bool = False,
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
            no_student_data: declares that its tasks hold no data of a student unless they name one.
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
            no_student_data=no_student_data,
        )
        request = task_pb2.PutTaskPolicyRequest(policy=policy, request_id=request_id)
        return await self._call(lambda peer: peer.tasks.PutTaskPolicy, request, timeout)

    async def delete_policy(
        self, task_type: str, *, request_id: str = "", timeout: Seconds | None = None
    ) -> task_pb2.DeleteTaskPolicyResponse:
        """Deletes the policy of a type; raises `NotFoundError` if it has none."""
        request = task_pb2.DeleteTaskPolicyRequest(task_type=task_type, request_id=request_id)
        return await self._call(lambda peer: peer.tasks.DeleteTaskPolicy, request, timeout)

    async def pause(
        self,
        task_type: str,
        reason: str,
        *,
        duration: Seconds | None = None,
        request_id: str = "",
        timeout: Seconds | None = None,
    ) -> task_pb2.PauseTaskTypeResponse:
        """Pauses a type until `resume`, or for `duration` seconds. Running tasks finish."""
        request = task_pb2.PauseTaskTypeRequest(
            task_type=task_type,
            reason=reason,
            duration=optional_duration(duration),
            request_id=request_id,
        )
        return await self._call(lambda peer: peer.tasks.PauseTaskType, request, timeout)

    async def resume(
        self, task_type: str, *, request_id: str = "", timeout: Seconds | None = None
    ) -> task_pb2.ResumeTaskTypeResponse:
        """Ends the pause of a type; raises `NotFoundError` if it is not paused."""
        request = task_pb2.ResumeTaskTypeRequest(task_type=task_type, request_id=request_id)
        return await self._call(lambda peer: peer.tasks.ResumeTaskType, request, timeout)

    def policies(
        self, *, page_size: int = 1_000, consistency: Consistency = LINEARIZABLE
    ) -> AsyncIterator[task_pb2.TaskPolicy]:
        """Yields all policies, in the order of their types."""
        request = task_pb2.ListTaskPoliciesRequest(page_size=page_size, consistency=consistency)
        return self._pages(lambda peer: peer.tasks.ListTaskPolicies, request, "policies")


@checked_api
class LimitsApi(Api):
    """Limits: the rates that all workers with the same `limit` share."""

    async def put(
        self,
        name: str,
        *,
        requests_per_minute: int = 0,
        input_tokens_per_minute: int = 0,
        output_tokens_per_minute: int = 0,
        max_running: int = 0,
        request_id: str = "",
        timeout: Seconds | None = None,
    ) -> task_pb2.PutLimitResponse:
        """Sets all bounds of a limit, and ends its pause. 0 is no bound.

        Args:
            name: the `limit` of the workers.
            requests_per_minute: tasks that they may claim in a minute.
            input_tokens_per_minute: tokens that they may send in a minute.
            output_tokens_per_minute: tokens that they may receive in a minute.
            max_running: tasks that they may hold at once.
            request_id: makes a repeated call of yours safe; by default a new one.
            timeout: seconds for the whole call.
        """
        limit = task_pb2.Limit(
            name=name,
            requests_per_minute=requests_per_minute,
            input_tokens_per_minute=input_tokens_per_minute,
            output_tokens_per_minute=output_tokens_per_minute,
            max_running=max_running,
        )
        request = task_pb2.PutLimitRequest(limit=limit, request_id=request_id)
        return await self._call(lambda peer: peer.tasks.PutLimit, request, timeout)

    async def delete(
        self, name: str, *, request_id: str = "", timeout: Seconds | None = None
    ) -> task_pb2.DeleteLimitResponse:
        """Deletes a limit; raises `FailedPreconditionError` while a live session names it."""
        request = task_pb2.DeleteLimitRequest(name=name, request_id=request_id)
        return await self._call(lambda peer: peer.tasks.DeleteLimit, request, timeout)

    def list(
        self, *, page_size: int = 1_000, consistency: Consistency = LINEARIZABLE
    ) -> AsyncIterator[task_pb2.Limit]:
        """Yields all limits with their state, in the order of their names."""
        request = task_pb2.ListLimitsRequest(page_size=page_size, consistency=consistency)
        return self._pages(lambda peer: peer.tasks.ListLimits, request, "limits")


@checked_api
class BudgetsApi(Api):
    """Budgets: caps on the cost of the tasks of an account."""

    async def put(
        self,
        account: str,
        cap: Money,
        *,
        period: Seconds | None = None,
        request_id: str = "",
        timeout: Seconds | None = None,
    ) -> task_pb2.PutBudgetResponse:
        """Sets the budget of an account. An existing one keeps what it has spent.

        Args:
            account: the `account` of the tasks, usually a school.
            cap: highest cost in one period, in the currency in which workers report.
            period: seconds after which spending begins at 0 again; None is never.
            request_id: makes a repeated call of yours safe; by default a new one.
            timeout: seconds for the whole call.
        """
        budget = task_pb2.Budget(
            account=account,
            cap_micros=micros_of("cap", cap, MOST_CAP_MICROS),
            period=optional_duration(period),
        )
        request = task_pb2.PutBudgetRequest(budget=budget, request_id=request_id)
        return await self._call(lambda peer: peer.tasks.PutBudget, request, timeout)

    async def correct(
        self, account: str, spent: Money, *, request_id: str = "", timeout: Seconds | None = None
    ) -> task_pb2.CorrectBudgetResponse:
        """Sets what an account has spent in this period. It must have a budget."""
        request = task_pb2.CorrectBudgetRequest(
            account=account,
            spent_micros=micros_of("spent", spent, MOST_CAP_MICROS),
            request_id=request_id,
        )
        return await self._call(lambda peer: peer.tasks.CorrectBudget, request, timeout)

    async def delete(
        self, account: str, *, request_id: str = "", timeout: Seconds | None = None
    ) -> task_pb2.DeleteBudgetResponse:
        """Deletes the budget of an account; raises `NotFoundError` if it has none."""
        request = task_pb2.DeleteBudgetRequest(account=account, request_id=request_id)
        return await self._call(lambda peer: peer.tasks.DeleteBudget, request, timeout)

    def list(
        self, *, page_size: int = 1_000, consistency: Consistency = LINEARIZABLE
    ) -> AsyncIterator[task_pb2.Budget]:
        """Yields all budgets with what they have spent, in the order of their accounts."""
        request = task_pb2.ListBudgetsRequest(page_size=page_size, consistency=consistency)
        return self._pages(lambda peer: peer.tasks.ListBudgets, request, "budgets")
