"""Writes `generated/` from the proto files.

    python protos/generate.py            write generated/
    python protos/generate.py --check    list outdated files; exit with 1 if there are any

It needs only the standard library. The first run installs the extra `proto` of pyproject.toml into
an environment of its own.

The generated code works with the generator's versions of grpcio and protobuf, and with newer ones.
"""

import argparse
import fcntl
import filecmp
import os
import re
import shutil
import subprocess
import sys
import tempfile
import tomllib
from pathlib import Path

ROOT = Path(__file__).resolve().parent.parent
PROJECT = tomllib.loads((ROOT / "pyproject.toml").read_text(encoding="utf-8"))["project"]
GENERATOR = PROJECT["optional-dependencies"]["proto"]
PINS = (*GENERATOR, "grpcio==1.86.1", "protobuf==7.37.1", "setuptools==84.2.1")
SERVICE = re.compile(r"^\s*service\s+\w+\s*\{", re.MULTILINE)
GRPC_OUTPUT = "quiet,generate_concrete_servicer_stubs"


def generator_python(cache: Path) -> Path:
    """Returns the Python of the generator's environment; creates it again if `PINS` change."""
    cache.mkdir(parents=True, exist_ok=True)
    environment = cache / "proto-venv"
    stamp = environment / "pins.txt"
    python = environment / "bin" / "python"
    # Programs in an environment know its path, so it works only where it was made.
    version = f"python {sys.version_info[0]}.{sys.version_info[1]}"
    wanted = "\n".join((version, str(environment), *PINS))
    with (cache / "proto-venv.lock").open("w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        if stamp.exists() and stamp.read_text() == wanted and python.exists():
            return python
        print(f"installing the proto generator ({', '.join(GENERATOR)}) ...", flush=True)
        shutil.rmtree(environment, ignore_errors=True)
        subprocess.run([sys.executable, "-m", "venv", str(environment)], check=True)
        pip = [str(python), "-m", "pip", "install", "--quiet", "--disable-pip-version-check"]
        subprocess.run([*pip, *PINS], check=True)
        stamp.write_text(wanted)
    return python


def run_protoc(python: Path, protos: Path, output: Path) -> None:
    """Writes stubs for the messages of all files, and for their services.

    `NAME.binpb` beside the stubs describes NAME.proto to tools, with comments and JSON names, which
    the stubs lack. Each file has its own, so that changes of different files do not conflict.
    """
    files = sorted(path.relative_to(protos).as_posix() for path in protos.rglob("*.proto"))
    if not files:
        raise SystemExit(f"error: no .proto files under {protos}")
    services = [name for name in files if SERVICE.search((protos / name).read_text())]
    path = f"{python.parent}{os.pathsep}{os.environ.get('PATH', '')}"
    protoc = [str(python), "-m", "grpc_tools.protoc", f"-I{protos}"]
    calls = [[f"--python_out={output}", f"--mypy_out=quiet:{output}", *files]]
    if services:
        grpc_outputs = [f"--grpc_python_out={output}", f"--mypy_grpc_out={GRPC_OUTPUT}:{output}"]
        calls.append([*grpc_outputs, *services])
    for name in files:
        described = output / Path(name).with_suffix(".binpb")
        calls.append(["--include_source_info", f"--descriptor_set_out={described}", name])
    for arguments in calls:
        finished = subprocess.run([*protoc, *arguments], env={**os.environ, "PATH": path})
        if finished.returncode:
            raise SystemExit(f"error: protoc failed with {finished.returncode}")
    package = output / "gaia"
    for folder in (package, *(item for item in package.rglob("*") if item.is_dir())):
        (folder / "__init__.py").touch()
    (package / "py.typed").touch()


def tree(root: Path) -> set[Path]:
    """Returns the relative paths of all files below `root`, except byte code."""
    found = (item for item in root.rglob("*") if item.is_file() and item.suffix != ".pyc")
    return {item.relative_to(root) for item in found}


def differences(fresh: Path, kept: Path) -> list[Path]:
    """Returns the files that are missing in `kept`, different, or no longer needed."""
    new, old = tree(fresh), tree(kept)
    changed = {p for p in new & old if not filecmp.cmp(fresh / p, kept / p, shallow=False)}
    return sorted((new ^ old) | changed)


def write(fresh: Path, kept: Path, stale: list[Path]) -> None:
    """Updates the `stale` files in `kept`. Others keep their time, so no tool rebuilds them."""
    for path in stale:
        target = kept / path
        if (fresh / path).exists():
            target.parent.mkdir(parents=True, exist_ok=True)
            scratch = target.with_name(target.name + ".new")
            shutil.copyfile(fresh / path, scratch)
            scratch.replace(target)
        else:
            target.unlink()
    for folder in sorted((p for p in kept.rglob("*") if p.is_dir()), reverse=True):
        if not any(item.name != "__pycache__" for item in folder.iterdir()):
            shutil.rmtree(folder)


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__.splitlines()[0] if __doc__ else None)
    parser.add_argument(
        "--check", action="store_true", help="write nothing; exit with 1 if files are outdated"
    )
    parser.add_argument("--protos", type=Path, default=ROOT / "protos")
    parser.add_argument("--output", type=Path, default=ROOT / "generated")
    arguments = parser.parse_args()
    python = generator_python(ROOT / ".cache")
    with tempfile.TemporaryDirectory(prefix="gaia-proto-") as scratch:
        fresh = Path(scratch)
        run_protoc(python, arguments.protos.resolve(), fresh)
        stale = differences(fresh, arguments.output)
        if arguments.check:
            for path in stale:
                print(f"stale: {arguments.output.name}/{path}")
            if stale:
                print("error: run `make proto` and commit generated/", file=sys.stderr)
            return 1 if stale else 0
        write(fresh, arguments.output, stale)
    print(f"{arguments.output.name}/: {len(stale)} files changed" if stale else "up to date")
    return 0


if __name__ == "__main__":
    sys.exit(main())
