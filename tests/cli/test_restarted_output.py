"""`gaia tasks output` when the output begins again, with a stand-in for the client."""

from contextlib import nullcontext
from unittest.mock import MagicMock

from gaia_grpc.cli.tasks import output as task_output
from gaia_grpc.client import OutputChunk


def test_a_note_says_that_the_output_begins_again_on_a_new_line(monkeypatch, capsys):
    client, chunks = MagicMock(), MagicMock()
    chunks.__aiter__.return_value = [
        OutputChunk(b"one", "one", False, 0, 1),
        OutputChunk(b"two", "two", True, 600, 2),
    ]
    client.tasks.output.return_value = nullcontext(chunks)
    monkeypatch.setattr(task_output, "connect", lambda _: nullcontext(client))
    task_output.show_output("t-1")
    printed = capsys.readouterr()
    assert printed.out == "one\ntwo\n"
    assert printed.err.count("a new attempt or round has begun") == 1
