"""The wheel has what users of the package need."""

import os
import re
import subprocess
import sys
from email.parser import Parser
from pathlib import Path
from zipfile import ZipFile

import pytest
from packaging.requirements import Requirement

pytestmark = pytest.mark.slow

ROOT = Path(__file__).resolve().parents[2]


@pytest.fixture(scope="module")
def wheel(tmp_path_factory: pytest.TempPathFactory) -> ZipFile:
    pytest.importorskip("hatchling", reason="hatchling is missing: run `make setup`")
    folder = tmp_path_factory.mktemp("wheel")
    build = [sys.executable, "-m", "hatchling", "build", "-t", "wheel", "-d", str(folder)]
    subprocess.run(build, cwd=ROOT, check=True, capture_output=True)
    [path] = folder.glob("*.whl")
    return ZipFile(path)


def test_the_wheel_has_the_protos_beside_their_stubs(wheel: ZipFile) -> None:
    protos = {
        path.relative_to(ROOT / "protos").as_posix(): path.read_bytes()
        for path in (ROOT / "protos" / "gaia").rglob("*.proto")
    }
    packed = {name: wheel.read(name) for name in wheel.namelist() if name.endswith(".proto")}
    assert packed == protos
    stubs = {name.removesuffix(".proto") + "_pb2.py" for name in protos}
    assert stubs <= set(wheel.namelist())
    config = (ROOT / "protos" / "service_config.json").read_bytes()
    assert wheel.read("gaia/service_config.json") == config


def test_the_wheel_has_its_licence_and_all_that_type_checkers_need(wheel: ZipFile) -> None:
    [info] = {name.split("/")[0] for name in wheel.namelist() if ".dist-info/" in name}
    assert wheel.read(f"{info}/licenses/LICENSE") == (ROOT / "LICENSE").read_bytes()
    metadata = Parser().parsestr(wheel.read(f"{info}/METADATA").decode())
    assert metadata["License-Expression"] == "Apache-2.0"
    needed = [line for line in metadata.get_all("Requires-Dist", []) if "extra ==" not in line]
    assert any(line.startswith("types-protobuf") for line in needed)
    assert {"gaia/py.typed", "gaia_grpc/py.typed"} <= set(wheel.namelist())


def test_the_wheel_has_what_servers_need_and_nothing_of_the_workshop(wheel: ZipFile) -> None:
    names = wheel.namelist()
    [shared] = {name.partition("share/")[0] for name in names if ".data/" in name}
    deployed = {name for name in names if name.startswith(f"{shared}share/gaia/")}
    files = [path for path in (ROOT / "deploy").rglob("*") if path.is_file()]
    assert len(deployed) == len(files) > 10
    assert not [name for name in names if re.search(r"^(tests|tools)/|bench|evaluation/", name)]
    assert not [name for name in names if re.search("(storage|transport)/memory", name)]


@pytest.mark.parametrize("folder", ["tools", "tests"])
def test_a_clone_hides_no_folder_of_a_users_program(folder: str, tmp_path: Path) -> None:
    """`make setup` puts the clone on the path, where a regular package would take precedence."""
    (tmp_path / folder).mkdir()
    (tmp_path / folder / "search.py").touch()
    command = [sys.executable, "-c", f"import {folder}.search"]
    subprocess.run(command, cwd=tmp_path, env=os.environ | {"PYTHONPATH": str(ROOT)}, check=True)


def test_the_fixed_versions_fit_what_the_package_needs(wheel: ZipFile) -> None:
    text = (ROOT / "deploy" / "requirements.txt").read_text("utf-8")
    fixed = dict(re.findall(r"^([\w.-]+)==(\S+)", text, re.M))
    [info] = {name.split("/")[0] for name in wheel.namelist() if ".dist-info/" in name}
    metadata = Parser().parsestr(wheel.read(f"{info}/METADATA").decode())
    for line in metadata.get_all("Requires-Dist", []):
        wanted = Requirement(line)
        extras = [{"extra": name} for name in ("", "fast", "web")]
        if wanted.marker is None or any(wanted.marker.evaluate(each) for each in extras):
            assert wanted.specifier.contains(fixed[wanted.name]), line
