"""The pages in WebKit and Firefox. Each scenario runs in a network that has only loopback."""

import shutil
import subprocess
import sys

import pytest

from tests.support.patience import PATIENCE_S

TIMEOUT_S = 10 * PATIENCE_S
pytestmark = [pytest.mark.e2e, pytest.mark.timeout(TIMEOUT_S + PATIENCE_S)]

# The namespace for processes ends all helpers of a browser, also after a failure.
ISOLATED = ["unshare", "--map-root-user", "--net", "--pid", "--kill-child", "--mount-proc"]


def run_isolated(module, *arguments, needs):
    if missing := [each for each in ("unshare", "ip", *needs) if not shutil.which(each)]:
        pytest.skip(f"needs {', '.join(missing)}; .ci/run lists the packages")
    if subprocess.run([*ISOLATED, "true"], check=False).returncode:
        pytest.skip("needs network namespaces")
    # The shell stays process 1, and reaps the orphans.
    shell = ["sh", "-c", 'ip link set lo up && "$@"; exit $?', "-"]
    program = [*ISOLATED, *shell, sys.executable, "-m", f"tests.web.engines.{module}", *arguments]
    done = subprocess.run(program, capture_output=True, text=True, timeout=TIMEOUT_S, check=False)
    assert done.returncode == 0, done.stderr


def test_a_lesson_and_its_homework_in_webkit(tmp_path):
    run_isolated("lesson", "webkit", tmp_path, needs=["WebKitWebDriver", "Xvfb"])


@pytest.mark.skipif(not shutil.which("geckodriver"), reason="needs geckodriver from conda-forge")
def test_a_lesson_and_its_homework_in_firefox(tmp_path):
    run_isolated("lesson", "firefox", tmp_path, needs=["firefox-esr"])


def test_webkit_prints_each_card_with_its_name_and_code(tmp_path):
    run_isolated("cards", tmp_path, needs=["WebKitWebDriver", "Xvfb", "pdftoppm", "zbarimg"])
