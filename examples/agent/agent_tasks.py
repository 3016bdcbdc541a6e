"""An agent of pydantic-ai as a task, with one step for each model request and tool call.

A retry or another worker runs the agent again from its start. It gets the stored responses and
tool results, so it pays for no request twice, and repeats no finished tool call.
"""

from dataclasses import dataclass
from typing import Any

from pydantic_ai import Agent, RunContext
from pydantic_ai.capabilities import AbstractCapability
from pydantic_ai.messages import ModelResponse
from pydantic_ai.toolsets import AbstractToolset, WrapperToolset

from gaia_grpc.app import App, step

app = App()


@dataclass
class ToolSteps(WrapperToolset[Any]):
    prefix: str

    async def call_tool(
        self, name: str, tool_args: dict[str, Any], ctx: RunContext[Any], tool: Any
    ) -> Any:
        key = f"{self.prefix}/tool-{ctx.run_step}-{ctx.tool_call_id}"
        return await step(key, self.wrapped.call_tool, name, tool_args, ctx, tool)


class Steps(AbstractCapability[Any]):
    """Add it to any agent. Its tools must return plain JSON or pydantic models."""

    def __init__(self, name: str) -> None:
        """Each run of an agent in one task needs its own name."""
        self._name = name

    async def wrap_model_request(
        self, ctx: RunContext[Any], *, request_context: Any, handler: Any
    ) -> ModelResponse:
        async def request() -> ModelResponse:
            response: ModelResponse = await handler(request_context)
            return response

        return await step(f"{self._name}/model-{ctx.run_step}", request)

    def get_wrapper_toolset(self, toolset: AbstractToolset[Any]) -> AbstractToolset[Any]:
        return ToolSteps(toolset, self._name)


def send_mail(to: str) -> str:
    """Sends a reminder to a student."""
    print(f"Reminder for {to}")
    return "sent"


tutor = Agent("test", tools=[send_mail])  # name your own model here


@app.task("tutor")
async def run_tutor(prompt: str) -> str:
    """Its steps store the whole conversation, so enqueue it with `student_id`."""
    return (await tutor.run(prompt, capabilities=[Steps("tutor")])).output
