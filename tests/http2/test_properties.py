"""Whatever frames come in whatever reads, nothing raises, hangs or stays behind.

Each run draws the same inputs. GAIA_LONG=1 draws more and new ones, and `make fuzz` searches.
"""

import asyncio
import gzip
import itertools
import os

import grpc
import pytest
from hypothesis import given, settings
from hypothesis import strategies as st

from gaia_grpc.http2 import headers
from gaia_grpc.http2.server import Server
from gaia_grpc.http2.server_connection import ServerConnection
from tests.http2 import frames as f
from tests.http2 import fuzzing
from tests.http2.interop import Service

EXAMPLES = settings(max_examples=2_000 if os.environ.get("GAIA_LONG") else 60, database=None)
STREAM = st.sampled_from([1, 3, 5])
FLAGS = st.sampled_from([0, f.END_STREAM])
BODY = st.sampled_from(
    [
        *(f.message(content) for content in (b"", b"9 9", b"70000", b"fail now", bytes(2_001))),
        *(
            fuzzing.ZIPPED,
            fuzzing.ZIPPED[:9],
            f.message(gzip.compress(bytes(3_000)), 1),
            b"",
            b"\2",
        ),
    ]
)
EITHER = (
    st.builds(f.data, STREAM, BODY, FLAGS)
    | st.builds(f.trailers, STREAM, st.sampled_from([0, 14]))
    | st.builds(f.reset, STREAM, st.sampled_from([f.NO_ERROR, f.REFUSED, f.CANCEL]))
    | st.builds(f.goaway, st.sampled_from([0, 1, 3]), st.sampled_from([f.NO_ERROR, f.CALM]))
    | st.sampled_from([f.ping(), fuzzing.ROOM, f.frame(f.SETTINGS, f.ACK), f.frame(f.DATA)])
)
METHOD = st.sampled_from(["Unary", "Hang", "Upload", "Download", "Duplex", "None"])
CUTS = st.lists(st.integers(0, 600), max_size=4)


def cut(data, places):
    edges = [0, *sorted(places), len(data)]
    return [part for a, b in itertools.pairwise(edges) if (part := data[a:b])]


@pytest.fixture(scope="module")
def run():
    with fuzzing.running() as function:
        yield function


@EXAMPLES
@given(st.lists(METHOD, min_size=3, max_size=3), st.lists(EITHER, max_size=8), CUTS)
def test_a_server_bears_any_frames(run, methods, frames, places):
    opened = map(f.request, f.numbers(3), methods, [fuzzing.OPTIONS] * 3, strict=False)
    assert run(fuzzing.to_server, cut(b"".join([*opened, *frames]), places)) <= methods.count(
        "Hang"
    )


@EXAMPLES
@given(st.sets(STREAM), st.lists(EITHER, max_size=8), CUTS)
def test_a_client_bears_any_frames_and_succeeds_only_with_a_status(run, begun, frames, places):
    sent = b"".join([*map(f.response, sorted(begun)), *frames])
    codes = run(fuzzing.to_client, cut(sent, places))
    for stream, code in zip(f.numbers(3), codes, strict=True):
        assert code != "OK" or f.trailers(stream) in frames


@EXAMPLES
@given(st.lists(st.tuples(st.binary(max_size=40), st.booleans()), max_size=6), CUTS, CUTS)
def test_messages_arrive_whole_however_frames_and_reads_divide_them(run, sent, in_frames, in_reads):
    body = b"".join(f.message(gzip.compress(each) if flag else each, flag) for each, flag in sent)
    frames = [f.data(1, part) for part in cut(body, in_frames)]
    wire = b"".join([f.request(1, "Keep", fuzzing.OPTIONS), *frames, f.data(1, b"", f.END_STREAM)])

    async def to_keeper(reads, idle):
        kept = asyncio.get_running_loop().create_future()

        async def keep(requests, context):
            kept.set_result([request async for request in requests])
            return b""

        server = Server(fuzzing.LIMITS)
        Service().add_to(server, Keep=grpc.stream_unary_rpc_method_handler(keep))
        await fuzzing.Socket(ServerConnection(server, None), idle).feed([f.PREFACE, *reads])
        await server.stop(None)
        return kept.result()

    assert run(to_keeper, cut(wire, in_reads)) == [each for each, _ in sent]


@EXAMPLES
@given(st.sampled_from(grpc.StatusCode), st.text(), st.binary(), st.floats(0, 1e11))
def test_statuses_metadata_and_timeouts_come_back_from_their_headers(code, text, data, timeout_s):
    status = headers.format_status(code, text)
    assert headers.parse_status(dict(status)) == (code, text)
    assert all(
        value == value.strip() and value.decode("ascii").isprintable() for _, value in status
    )
    assert headers.to_metadata(headers.to_headers([("a-bin", data)])) == (("a-bin", data),)
    parsed_s = headers.parse_timeout(headers.format_timeout(timeout_s))
    assert timeout_s * 0.999_999 <= parsed_s <= timeout_s * 1.000_1 + 0.001


def test_the_inputs_from_which_the_search_begins_get_behind_the_parser():
    with fuzzing.transport_targets() as targets:
        server, client = targets["http2 server"], targets["http2 client"]
        assert sum(map(server.run, server.seeds)) >= 2
        assert [client.run(seed).index("OK") for seed in client.seeds] == [0, 0, 1, 1]
