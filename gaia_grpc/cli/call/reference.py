"""Describes the services and methods of this version, as the reference in the manual does."""

import json
import re
import shutil
import textwrap
from collections.abc import Iterator, Mapping
from importlib import resources
from typing import Any

from gaia_grpc.errors import NotFoundError

MIN_WIDTH = 40
MAX_WIDTH = 100


class Reference:
    """The content of reference.json."""

    def __init__(self) -> None:
        data = json.loads(resources.files(__package__).joinpath("reference.json").read_bytes())
        self._terms: Mapping[str, str] = data["terms"]
        self._types: Mapping[str, Any] = data["types"]
        self._services: Mapping[str, Any] = data["services"]

    def has(self, service_name: str) -> bool:
        return any(service_name in (name, _short(name)) for name in self._services)

    def methods(self, service_name: str) -> str:
        """Returns a line for each method of a service: its full name and its first sentence."""
        name, service = self._service(service_name)
        width = max(map(len, service["methods"]))
        return "\n".join(
            f"{name}/{each:{width}}  {method['summary']}"
            for each, method in service["methods"].items()
        )

    def help(self, service_name: str, method_name: str) -> str:
        """Returns the description of a method, or of the service if `method_name` is empty."""
        name, service = self._service(service_name)
        if not method_name:
            return f"{_wrap(service['about'])}\n\n{self.methods(name)}"
        if method_name not in service["methods"]:
            known = ", ".join(service["methods"])
            raise NotFoundError(f"{_short(name)} has no method {method_name}; it has {known}")
        method = service["methods"][method_name]
        parts = [
            f"Usage: gaia call {_short(name)}/{method_name} [JSON]",
            _wrap(method["about"], 2),
            "\n".join(_wrap(f"{key}: {text}", 2, 4) for key, text in method["facts"].items()),
            _message("Request: ", method["request"]),
            _message("Response: ", method["response"]),
            *(_message("", self._types[each]) for each in method["uses"]),
        ]
        return "\n\n".join([*parts, "\n".join(self._explain("\n".join(parts)))]).rstrip()

    def _service(self, service_name: str) -> tuple[str, Any]:
        for name, service in self._services.items():
            if service_name in (name, _short(name)):
                return name, service
        known = ", ".join(map(_short, self._services))
        raise NotFoundError(f"the reference has no service {service_name}; there are {known}")

    def _explain(self, text: str) -> Iterator[str]:
        """Yields the meaning of each term that the text uses."""
        for term, meaning in self._terms.items():
            if re.search(r"\s+".join(term.split()), text):
                yield _wrap(f"{term}: {meaning}", 0, 4)


def _short(full_name: str) -> str:
    return full_name.rpartition(".")[2]


def _message(title: str, message: Mapping[str, Any]) -> str:
    lines = [title + message["name"], _wrap(message["about"], 2)]
    for field in message["fields"]:
        lines.append(f"  {field['name']} ({field['type']})")
        lines.append(_wrap(field["about"], 6))
        if "limits" in field:
            lines.append(_wrap(f"Limits: {field['limits']}", 6))
    return "\n".join(lines)


def _wrap(text: str, indent: int = 0, hanging: int | None = None) -> str:
    wrapper = textwrap.TextWrapper(
        max(MIN_WIDTH, min(shutil.get_terminal_size().columns, MAX_WIDTH)),
        initial_indent=" " * indent,
        subsequent_indent=" " * (indent if hanging is None else hanging),
        break_long_words=False,
        break_on_hyphens=False,
    )
    return "\n".join(wrapper.fill(line) for line in text.splitlines())
