"""An agent of pydantic-ai as a task, with one step for each model request and tool call.

A retry or another worker runs the agent again from its start. It gets the stored responses and
tool results, so it pays for no request twice, and repeats no finished tool call. Neither
gets a second OpenTelemetry span. Only `invoke_agent` is there once for each attempt.
"""

from typing import Any

from pydantic import TypeAdapter
from pydantic_ai import Agent, RunContext
from pydantic_ai.capabilities import AbstractCapability, CapabilityOrdering, Instrumentation
from pydantic_ai.exceptions import ToolFailedError, ToolRetryError
from pydantic_ai.messages import ModelResponse, ToolCallPart
from pydantic_ai.usage import RequestUsage

from gaia_grpc.app import App, step
from gaia_grpc.client import current_job

INPUT_PRICE, OUTPUT_PRICE = 5.0, 25.0
"""Dollars for a million tokens of a model whose price pydantic-ai does not know. Set your own."""
RESPONSE = TypeAdapter(ModelResponse)

app = App()


def report(usage: RequestUsage) -> None:
    """Charges the task and its budget. An unknown price must not make a model free."""
    tokens_in, tokens_out = usage.input_tokens, usage.output_tokens
    assumed = (tokens_in * INPUT_PRICE + tokens_out * OUTPUT_PRICE) / 1e6
    cost = assumed if usage.cost is None else usage.cost
    current_job().use(input_tokens=tokens_in, output_tokens=tokens_out, cost=cost)


class Steps(AbstractCapability[Any]):
    """Add it to any agent. Its tools must return plain JSON or pydantic models."""

    def __init__(self, name: str) -> None:
        """Each run of an agent in one task needs its own name."""
        self._name = name

    def get_ordering(self) -> CapabilityOrdering:
        """Puts the spans of requests and tools inside their steps, which a replay skips."""
        return CapabilityOrdering(position="outermost", wraps=[Instrumentation])

    async def wrap_model_request(
        self, ctx: RunContext[Any], *, request_context: Any, handler: Any
    ) -> ModelResponse:
        async def request() -> ModelResponse:
            response = await handler(request_context)
            report(response.usage)
            # Untyped fields, such as OpenAI's time in `provider_details`, are stored as JSON.
            return RESPONSE.validate_json(RESPONSE.dump_json(response))

        return await step(f"{self._name}/model-{ctx.run_step}", request)

    async def wrap_tool_execute(
        self, ctx: RunContext[Any], *, call: ToolCallPart, tool_def: Any, args: Any, handler: Any
    ) -> Any:
        has_run = False

        # It takes no argument: a step must not change one, and a tool may change `args` or `ctx`.
        async def execute() -> Any:
            nonlocal has_run
            has_run = True
            try:
                return await handler(args)
            except (ToolRetryError, ToolFailedError) as error:
                # The tool's own error can be stored, and lets a replay count the tool's retries.
                raise (error.__cause__ or error) from None

        result = await step(f"{self._name}/tool-{ctx.run_step}-{call.tool_call_id}", execute)
        if not has_run:  # or each retry would get a new `tool_calls_limit`
            ctx.usage.tool_calls += 1
        return result


def send_mail(to: str) -> str:
    """Sends a reminder to a student."""
    print(f"Reminder for {to}")
    return "sent"


tutor = Agent("test", tools=[send_mail])  # name your own model here


@app.task("tutor")
async def run_tutor(prompt: str) -> str:
    """Its steps store the whole conversation, so enqueue it with `student_id`."""
    return (await tutor.run(prompt, capabilities=[Steps("tutor")])).output
