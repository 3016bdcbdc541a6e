"""Docker Engine and a stand-in for the base image, both from Debian 13's packages.

Debian 12's engine is too old for `start_interval`. The newer programs run there too, except runc.
"""

from tests.support.pages import ROOT
from tests.systemd.image import bootstrap

CACHE = ROOT / ".cache/containers"
WHEELS = CACHE / "wheels"
SUITE, PYTHON = "trixie", "3.13"
BASE_IMAGE = "python:3.15-slim"
"""Its stand-in has the older Python of `SUITE`."""


def download_engine():
    return bootstrap(CACHE, SUITE, "extract", "docker.io,docker-cli,docker-buildx,docker-compose")


def download_base():
    packages = "python3,python3-venv,python-is-python3,passwd,tzdata,netbase,ca-certificates"
    return bootstrap(CACHE, SUITE, "minbase", packages)
