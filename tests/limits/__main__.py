"""`make fuzz`: lets atheris look for input on which a reader, a door or the transport nghttp2
raises a foreign error.

It goes on after a finding, and saves the first input for each place in the code. The inputs that
reached new code stay in .cache/fuzz, so the next run begins where this one has ended.

`ONLY` selects `readers` (file parsers), `doors` (HTTP endpoints of `gaia web`) or `http2`.
"""

import argparse
import os
import random
import resource
import sys
import tempfile
import time
import traceback
import zlib
from collections import Counter
from contextlib import ExitStack
from pathlib import Path

import atheris

with atheris.instrument_imports(
    include=["gaia_grpc"],
    exclude=["gaia_grpc.state", "gaia_grpc.testing", "gaia_grpc.client", "gaia_grpc.raft"],
):
    from tests.http2.fuzzing import transport_targets
    from tests.limits.doors import door_targets
    from tests.limits.mutation import changed
    from tests.limits.readers import Target, reader_targets, try_input

FOLDER = Path(".cache/fuzz")
MEMORY_BYTES = 3 << 30
SLOW_S = 5.0
GROUPS = {"readers": reader_targets, "doors": door_targets, "http2": lambda _: transport_targets()}


class Run:
    """An input's first byte chooses its target."""

    def __init__(self, targets: dict[str, Target], minutes: float, stack: ExitStack) -> None:
        self._targets = list(targets.items())
        self._end_s = time.monotonic() + minutes * 60
        self._stack = stack
        self._counts: Counter[str] = Counter()
        self._spent_s: Counter[str] = Counter()
        self._findings: set[str] = set()

    def write_seeds(self, corpus: Path) -> None:
        corpus.mkdir(parents=True, exist_ok=True)
        for number, (name, target) in enumerate(self._targets):
            for place, seed in enumerate(target.seeds):
                (corpus / f"{name}-{place}").write_bytes(bytes([number]) + seed)

    def one(self, data: bytes) -> None:
        if time.monotonic() > self._end_s:
            self._finish()
        if not data:
            return
        name, target = self._targets[data[0] % len(self._targets)]
        if self._spent_s[name] > 5 + self._spent_s.total() / min(10, len(self._targets)):
            return  # a slow target must leave time to the others
        begin_s = time.monotonic()
        try:
            try_input(target, data[1:])
        except Exception as error:
            last = traceback.extract_tb(error.__traceback__)[-1]
            # The doors' checks all fail in one place, with the place of the bug as their text.
            told = str(error) if isinstance(error, AssertionError) else type(error).__name__
            self._found(f"{name}: {last.filename}:{last.lineno}: {told[:1_000]}", data)
        spent_s = time.monotonic() - begin_s
        if spent_s > SLOW_S:
            self._found(f"{name}: slow", data)
        self._counts[name] += 1
        self._spent_s[name] += spent_s

    def _found(self, what: str, data: bytes) -> None:
        if what not in self._findings:
            self._findings.add(what)
            file = FOLDER / f"finding-{zlib.crc32(what.encode()):08x}"
            file.write_bytes(data[1:])
            print(f"FOUND {what}: {file}\n{traceback.format_exc(-4)[:1_500]}", flush=True)

    def _finish(self) -> None:
        """libFuzzer would exit without stopping the peer."""
        self._stack.close()
        print(*(f"{count:>9,} {name}" for name, count in self._counts.items()), sep="\n")
        print(f"{self._counts.total():,} inputs, {len(self._findings)} findings", flush=True)
        os._exit(bool(self._findings))


def mutate(data: bytes, most: int, seed: int) -> bytes:
    chance = random.Random(seed)
    if chance.random() < 0.5:
        return data[:1] + atheris.Mutate(data[1:], most - 1)
    change = (chance.getrandbits(8), chance.getrandbits(16), chance.getrandbits(16))
    return (data[:1] + changed(data[1:], [change]))[:most]


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--minutes", type=float, default=15)
    parser.add_argument("--only", choices=GROUPS, help="one group of targets")
    chosen = parser.parse_args()
    stack = ExitStack()
    folder = Path(stack.enter_context(tempfile.TemporaryDirectory(prefix="gaia-fuzz-")))
    targets: dict[str, Target] = {}
    for name in [chosen.only] if chosen.only else GROUPS:
        targets |= stack.enter_context(GROUPS[name](folder))
    corpus = FOLDER / (f"corpus-{chosen.only}" if chosen.only else "corpus")
    resource.setrlimit(resource.RLIMIT_AS, (MEMORY_BYTES, MEMORY_BYTES))
    run = Run(targets, chosen.minutes, stack)
    run.write_seeds(corpus)
    options = ["-max_len=16384", "-timeout=120", "-verbosity=0", f"-artifact_prefix={FOLDER}/"]
    atheris.Setup([sys.argv[0], *options, str(corpus)], run.one, custom_mutator=mutate)
    atheris.Fuzz()


main()
