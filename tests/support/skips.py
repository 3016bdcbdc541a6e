"""In CI a skipped test fails, unless its reason is listed here.

So all that `.ci/run` and `make test` install is required, however a test looks for it. The quick
run is left alone, since it must work without those programs.
"""

import os
import re
import shutil

import pytest

from tests.support.quick_run import is_quick

ALLOWED = [
    # Data or a model that is no part of the project.
    r"GAIA_DATA|the recorded log of real students",
    r"`make llama`",
    r"needs the commit \w+ in this clone",
    # Programs that `.ci/run` does not install.
    r"no systemd-analyze",
    r"built without discovery for Kubernetes",
    # Rights that a container may lack.
    r"needs a mount namespace|mounting a small file system is not allowed",
    r"needs network namespaces|can't boot containers here",
    r"only root can give files away",
]
if not shutil.which("micromamba"):
    ALLOWED.append(r"grpcurl|conda-forge")  # `.ci/run` gets these by micromamba


def fail_if_skipped(report, config):
    if not report.skipped or hasattr(report, "wasxfail"):
        return report
    _, _, reason = report.longrepr
    is_allowed = any(re.search(pattern, reason) for pattern in ALLOWED)
    if os.environ.get("CI") and not is_quick(config) and not is_allowed:
        report.outcome = "failed"
        report.longrepr = f"{reason}\nCI allows only the skips in tests/support/skips.py."
    return report


@pytest.hookimpl(wrapper=True, tryfirst=True)
def pytest_runtest_makereport(item):
    return fail_if_skipped((yield), item.config)


@pytest.hookimpl(wrapper=True)
def pytest_make_collect_report(collector):
    return fail_if_skipped((yield), collector.config)
