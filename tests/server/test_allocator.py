"""A peer uses the buffers of large messages again, instead of asking the kernel for new pages."""

import platform
import subprocess
import sys

import pytest

from gaia_grpc.testing import peer_environment

COPIES = """
import resource
from gaia_grpc.server.allocator import keep_freed_buffers

keep_freed_buffers()
before = resource.getrusage(resource.RUSAGE_SELF).ru_minflt
for _ in range(50):
    copies = [b"x" * 1_000_000 for _ in range(8)]
    del copies
print(resource.getrusage(resource.RUSAGE_SELF).ru_minflt - before)
"""


def page_faults(**variables):
    command = [sys.executable, "-c", COPIES]
    return int(subprocess.check_output(command, env=peer_environment(variables)))


@pytest.mark.skipif(platform.libc_ver()[0] != "glibc", reason="it concerns only glibc")
def test_freed_buffers_are_used_again_unless_the_operator_has_tuned_the_allocator():
    assert 10 * page_faults() < page_faults(MALLOC_ARENA_MAX="8")
