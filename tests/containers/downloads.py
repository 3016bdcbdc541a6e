"""Docker Engine and a stand-in for the base image, from Debian 13 and conda-forge's Python.

Debian 12's engine is too old for `start_interval`. The newer programs run there too, except runc.
"""

from tests.support.pages import ROOT
from tests.systemd.image import PYTHON, bootstrap, install_python

CACHE = ROOT / ".cache/containers"
WHEELS = CACHE / "wheels"
SUITE = "trixie"
BASE_IMAGE = f"python:{PYTHON}-slim"


def download_engine():
    return bootstrap(CACHE, SUITE, "extract", "docker.io,docker-cli,docker-buildx,docker-compose")


def download_base():
    packages = "passwd,tzdata,netbase,ca-certificates"
    return bootstrap(CACHE / PYTHON, SUITE, "minbase", packages, _add_python)


def _add_python(root):
    install_python(root / "opt/python", "--relocate-prefix", "/opt/python")
