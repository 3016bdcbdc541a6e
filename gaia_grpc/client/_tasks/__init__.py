"""Parts of the API for tasks, and of the worker that runs them.

_bulk.py           cancels, requeues and deletes tasks by a filter
_claims.py         calls that claim tasks, or need a claim
_schedules.py      schedules
_dialogs.py        finds the flow of a key, asks it, and reads its state
_headers.py        the headers of a task, with the OpenTelemetry context
_output_order.py   repeats the output of concurrent steps in its first order
_output_reader.py  reads the output of a task
_output_writer.py  batches and sends what a handler writes
_refusals.py       tells a proxy's refusal of a worker's call from an outage
_step_effects.py   collects the output and cost of a durable step
_usage.py          `Usage`: tokens and money of calls to a model
"""
