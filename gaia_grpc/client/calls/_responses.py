"""Gives responses the id of the task or session that they hold: `enqueue(...).task_id`.

The SDK returns the generated messages, which programs compare, copy and serialize. A wrapper would
break that, so the classes themselves get a read-only property.
"""

from operator import attrgetter

from google.protobuf.message import Message


def offer_id(noun: str, *responses: type[Message]) -> None:
    """Makes `response.NOUN_id` return `response.NOUN.NOUN_id`."""
    name = f"{noun}_id"
    for response in responses:
        if name not in response.DESCRIPTOR.fields_by_name:
            setattr(response, name, property(attrgetter(f"{noun}.{name}")))
