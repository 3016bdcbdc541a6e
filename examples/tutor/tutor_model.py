"""A mock of OpenAI's API on loopback, so that the example needs no key and costs nothing."""

import json
import threading
import time
from collections.abc import Iterator
from contextlib import suppress
from functools import cache
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from typing import Any

HINT = "What do you know about it already? Tell me your first idea, and we will test it."


def words(messages: list[dict[str, Any]]) -> Iterator[str]:
    last = messages[-1]
    text = last["content"] if last["role"] == "tool" else f"You ask “{last['content']}” {HINT}"
    for word in text.split(" "):
        time.sleep(0.1)
        yield f"{word} "


def deltas(request: dict[str, Any]) -> Iterator[dict[str, Any]]:
    """It calls the first tool if the student asks for the solution."""
    last = request["messages"][-1]
    yield {"role": "assistant"}
    if last["role"] == "user" and "solution" in last["content"].lower():
        function = {"name": request["tools"][0]["function"]["name"], "arguments": "{}"}
        yield {"tool_calls": [{"index": 0, "id": "1", "type": "function", "function": function}]}
    else:
        yield from ({"content": each} for each in words(request["messages"]))


class Handler(BaseHTTPRequestHandler):
    def do_POST(self) -> None:
        request = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
        self.send_response(200)
        self.send_header("Content-Type", "text/event-stream")
        self.end_headers()
        with suppress(ConnectionError):  # the student has stopped the reply
            for delta in deltas(request):
                self.send_chunk(choices=[{"index": 0, "delta": delta}])
            self.send_chunk(choices=[{"index": 0, "delta": {}, "finish_reason": "stop"}])
            usage = {"prompt_tokens": 400, "completion_tokens": 50, "total_tokens": 450}
            self.send_chunk(choices=[], usage=usage)

    def send_chunk(self, **fields: Any) -> None:
        chunk = {"id": "1", "object": "chat.completion.chunk", "created": 0, "model": "mock"}
        self.wfile.write(f"data: {json.dumps(chunk | fields)}\n\n".encode())

    def log_message(self, *_: Any) -> None:
        pass


@cache
def start() -> str:
    """Returns its URL. It runs until the process ends."""
    server = ThreadingHTTPServer(("127.0.0.1", 0), Handler)
    threading.Thread(target=server.serve_forever, daemon=True).start()
    return f"http://127.0.0.1:{server.server_port}/v1"
